using System.Globalization;
using System.Text.RegularExpressions;
using Orca.Measurement;

namespace Orca.Diagnostics.Model;

/// <summary>Makes text from a target safe to keep and to show: short, on one line, and without values or credentials.</summary>
internal static partial class TargetText
{
    public const int MaxLength = 200;

    /// <summary>The most characters that are read of any text.</summary>
    public const int MaxInput = 16_384;

    public static string Name(string text)
    {
        var hidden = ConnectionSetting().Replace(Credentials.Hide(Cut(text, MaxLength * 5)), $"$1={Credentials.Hidden}");
        return Clean(hidden);
    }

    /// <summary>Replaces the literals of a query with <c>?</c>, so that it also has the same text for all values.</summary>
    /// <param name="text">The query.</param>
    /// <param name="system">The kind of database, such as <c>postgresql</c>, or null.</param>
    /// <param name="collection">The collection, or null. It precedes a query in JSON, which has it at most as a value.</param>
    public static string Query(string text, string? system = null, string? collection = null) =>
        Shorten(Statement(text, system, collection));

    /// <summary>Returns the name of a masked query. Its table and condition tell it apart, and the columns would leave no room.</summary>
    public static string Shorten(string statement)
    {
        var from = FindOuterFrom(statement);
        var hasManyColumns = from > 50 && statement.StartsWith("SELECT ", StringComparison.OrdinalIgnoreCase);
        return Clean(hasManyColumns ? $"SELECT …{statement[from..]}" : statement);
    }

    /// <summary>Masks a query as <see cref="Query"/> does, but keeps all of it.</summary>
    public static string Statement(string text, string? system, string? collection = null)
    {
        text = text[..Math.Min(text.Length, MaxInput)];
        if (system is "redis" or "valkey" or "memcached")
        {
            return Name(text.TrimStart().Split(' ')[0]);
        }

        var tokens = system switch
        {
            "postgresql" or "oracle" or "oracle.db" => StandardToken(),
            "mssql" or "microsoft.sql_server" or "sqlite" => BracketToken(),
            "mysql" or "mariadb" or "tidb" => MySqlToken(),
            _ when system is "mongodb" || text.AsSpan().TrimStart() is ['{' or '[', ..] => DocumentToken(),
            _ => OtherToken(),
        };

        // Only the dialect tells whether a backslash escapes a quote, and so which of the text after it is inside literals.
        if (tokens == OtherToken() && EscapedQuote().Match(text) is { Success: true } escape)
        {
            text = text[..escape.Index];
        }

        var masked = tokens.Replace(text, token => token switch
        {
            _ when token.Groups["name"].Success => token.Value,
            _ when token.Groups["comment"].Success => " ",
            _ => "?",
        });
        masked = SignOrBoolean().Replace(Spaces().Replace(masked, " ").Trim(), "?");
        masked = LiteralList().Replace(masked, "$1(?, …)");
        masked = RepeatedTuple().Replace(ValueList().Replace(masked, "?, …"), "$1");
        masked = ParameterList().Replace(masked, "$1(…)");
        return Clean(collection is not null && masked is ['{' or '[', ..] ? $"{Name(collection)} {masked}" : masked, MaxInput);
    }

    /// <summary>Names an outgoing call as Orca names an endpoint, such as <c>POST payments/charges/{id}</c>.</summary>
    public static string Call(string method, string address) =>
        address.Length <= MaxInput && Uri.TryCreate(address, UriKind.Absolute, out var uri) && !uri.IsFile
            ? Name(TextSegment().Replace(EndpointTable.Name(Cut(method, 20), uri), "/{id}"))
            : Name(method);

    /// <summary>Puts a text on one line, and cuts it.</summary>
    public static string Clean(string text, int length = MaxLength) =>
        Cut(string.Concat(text.Select(c => IsInvisible(c) ? ' ' : c)).Trim(), length);

    private static int FindOuterFrom(string query)
    {
        for (var (at, depth) = (0, 0); at < query.Length; at++)
        {
            depth += query[at] switch { '(' => 1, ')' => -1, _ => 0 };
            if (depth == 0 && query.AsSpan(at).StartsWith(" FROM ", StringComparison.OrdinalIgnoreCase))
            {
                return at;
            }
        }

        return -1;
    }

    private static bool IsInvisible(char c) => char.IsControl(c) || char.IsSurrogate(c)
        || char.GetUnicodeCategory(c) is UnicodeCategory.Format or UnicodeCategory.LineSeparator;

    private static string Cut(string text, int length) => text.Length <= length ? text : PlainText.Cut(text, length - 1);

    // Cassandra's UUIDs have no quotes, and Oracle's q'[…]' can contain some.
    // A literal that isn't closed, because the text was cut, reaches to the end.
    private const string Tokens = """
        (?<comment>--[^\n]*|/\*.*?(?:\*/|\z))
        |\$(?<tag>[a-z_]\w{0,62}|)\$.*?(?:\$\k<tag>\$|\z)
        |[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}
        |n?q'(?:\[.*?\]'|\{.*?\}'|\(.*?\)'|<.*?>'|(?<mark>[^\[{(<]).*?\k<mark>'|.*)
        |(?<name>`[^`]*`|[$@:]?[^\W\d]\w*|[$@:]\d+)
        |\d(?:[\w.]|(?<=e)[+-])*
        """;

    private const RegexOptions Options = RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.Singleline
        | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    // In MySQL and in JSON, double quotes enclose values, and a backslash escapes a quote.
    private const string EscapedStrings = """'(?>[^'\\]|\\.?|'')*(?:'|\z)|"(?>[^"\\]|\\.?)*(?:"|\z)|""";

    // In PostgreSQL and SQL Server, a comment can have another one inside it.
    private const string NestedComment = @"(?<comment>/\*(?>(?:/\*(?<open>)|\*/(?<-open>)|(?!\*/).)*)(?:\*/|\z))|";

    // In SQLite and SQL Server, double quotes enclose a name or a value. The text stays only where its place shows a name.
    private const string Quoted = """
        (?=")(?<name>
            (?<=\.|\b(?:(?<!distinct\s+)from|join|into|update|table|as)\s+)(?>(?:"[^"]*")+)
            |(?>(?:"[^"]*")+)(?=\.|\s*=\s*@|(?>[\w\s",]{0,1000})\)\s*values\b))
        |(?>(?:"[^"]*(?:"|\z))+)|
        """;

    // A key that doesn't look like the name of a field, such as an e-mail address or a number, is data.
    private const string Key = """(?<name>(?<quote>["'])[$@]?[^\W\d][\w$]*(?:\.(?:[$\w-[\d]][\w$]*|\d\d?))*\k<quote>(?=\s*:))|""";

    [GeneratedRegex("""e'(?>[^'\\]|\\.?|'')*(?:'|\z)|n?'(?>[^']|'')*(?:'|\z)|(?<name>"[^"]*")|""" + NestedComment + Tokens, Options)]
    private static partial Regex StandardToken();

    // A name in brackets can have a quote, which begins no literal.
    [GeneratedRegex(Quoted + """n?'(?>[^']|'')*(?:'|\z)|(?<name>\[(?>(?:[^\]]|\]\]){0,256})\])|""" + NestedComment + Tokens, Options)]
    private static partial Regex BracketToken();

    [GeneratedRegex(EscapedStrings + @"(?<comment>\#[^\n]*)|" + Tokens, Options)]
    private static partial Regex MySqlToken();

    // MongoDB's shell also has literals such as /pattern/.
    [GeneratedRegex(Key + EscapedStrings + @"(?<comment>//[^\n]*)|/(?!\*)(?>[^/\\]|\\.?)+(?:/|\z)|" + Tokens, Options)]
    private static partial Regex DocumentToken();

    // The dialect is unknown, so # may begin a name or an operator, as in #temp and #>. Cassandra and Neo4j have // for comments.
    [GeneratedRegex(EscapedStrings + @"(?<comment>(?:\#(?![\w>\#-])|//)[^\n]*)|" + Tokens, Options)]
    private static partial Regex OtherToken();

    [GeneratedRegex(@"\?(?: ?, ?\?){2,}")]
    private static partial Regex ValueList();

    [GeneratedRegex(@"(?<=[=<>(,] ?)(?:-\?|(?:true|false)\b)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SignOrBoolean();

    // The length of a list doesn't make it another query.
    [GeneratedRegex(@"\b(IN ?)\((?>[?, ]|\([?, ]+\))+\)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex LiteralList();

    [GeneratedRegex(@"(\([?, …]+\))(?: ?, ?\1)+")]
    private static partial Regex RepeatedTuple();

    // EF Core and Dapper give each value of a list its own parameter.
    [GeneratedRegex(@"\b(IN ?)\((?> ?[$@:]\w+ ?,?)+\)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ParameterList();

    [GeneratedRegex("""\\['"]""")]
    private static partial Regex EscapedQuote();

    // An address, or text that had to be escaped or quoted, is data and not a part of the route.
    [GeneratedRegex(@"/[^/@%' ]*[@%' ][^/]*")]
    private static partial Regex TextSegment();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"\b(host|server|data source|user ?id|user ?name|uid|password|pwd) ?=[^;]*", RegexOptions.IgnoreCase)]
    private static partial Regex ConnectionSetting();
}
