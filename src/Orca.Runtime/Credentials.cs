using System.Text;
using System.Text.RegularExpressions;

namespace Orca;

/// <summary>Recognizes credentials by their place in a text: in addresses, headers, cookies, connection strings, and fields such as <c>password</c>.</summary>
internal static partial class Credentials
{
    public const string Hidden = "***";

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.Multiline;

    // How the name of a credential ends. "accessToken" is one, and "tokenType" isn't.
    private const string Name =
        "(pass(word|wd|phrase)|pwd|secret|token|credentials?|signature|authorization|authentication|x-session|cookie|jwt|[cx]srf|sess(ion)?[-_]?id"
        + "|(api|auth|master|application|access|account|private|secret|signing|subscription|functions|encryption|customer)[-_ ]?key"
        + "|client_assertion|(?<![a-z])(pass|pw|auth|sig|otp))"
        + @"(\d|[-_]?confirm(ation)?)?(\]|%5D)?";

    private const string NoSwitch = @"(?!(true|false|null)\b)";

    // A quote at the end of a word closes a quotation around the whole setting.
    private const string NoClosingQuote = """(?!['"][.,:)}\]]*(\s|$)|",")""";

    // In each pattern, the group "v" captures what is hidden. A value may be cut, so none needs its closing quote.
    private static readonly Regex[] Places = [InAddress(), InHeader(), InSetting(), InJson(), InArgument(), InMarkup(), ByShape()];

    /// <summary>Returns whether the name of a parameter, field, or header says that its value is a credential.</summary>
    public static bool IsName(string name) => NameAtEnd().IsMatch(name);

    public static string Hide(string text) => Hide(text, Find(text));

    /// <summary>Replaces parts of a text, which may overlap.</summary>
    public static string Hide(string text, IEnumerable<Range> parts)
    {
        var shown = new StringBuilder();
        var done = 0;
        foreach (var part in parts.OrderBy(part => part.Start.Value))
        {
            if (part.Start.Value > done || shown.Length == 0)
            {
                shown.Append(text, done, part.Start.Value - done).Append(Hidden);
            }

            done = Math.Max(done, part.End.Value);
        }

        return done == 0 ? text : shown.Append(text, done, text.Length - done).ToString();
    }

    /// <summary>Finds the credentials in a text, in a time that is proportional to its length.</summary>
    public static IEnumerable<Range> Find(string text) => IsWord(text) ? [] : FindNamed(text).Concat(PathKeys.Find(text));

    /// <summary>Finds all but the keys in paths. In a link for the readers of a report, such a segment names a commit or a page.</summary>
    public static IEnumerable<Range> FindNamed(string text) => IsWord(text) ? [] : Places
        .SelectMany(place => place.Matches(text))
        .SelectMany(match => match.Groups["v"].Captures)
        .Where(value => value.Length > 0)
        .Select(value => new Range(value.Index, value.Index + value.Length));

    // Each place has a character that no word has. This spares the patterns for every key of a plan.
    private static bool IsWord(string text) => text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    [GeneratedRegex(Name + "$", Options)]
    private static partial Regex NameAtEnd();

    [GeneratedRegex(
        """://(?<v>[^/?#\s"]*)@""" // Up to the last @, because a password can contain one.
        + """|://(?<v>[^/?#\s":@\[]*:(?!\d*[/?#])[^\s"@]{1,200})@""" // A password with an unescaped / ? or #.
        + """|'(?<v>[\w.-]+:(?!//)[^\s']{1,200})@""" // A rejected address without a scheme.
        + """|[?&](code|key|session|ticket)=(?<v>[^&#\s"'<]+)""",
        Options)]
    private static partial Regex InAddress();

    // The names of cookies and the scheme of an authorization help to debug, so they stay.
    [GeneratedRegex(
        @"\bset-cookie: *([^=;\s]{1,200}=)?(?<v>[^;\r\n]*)"
        + @"|\bcookie: *(([^=;\s]{1,200}=)?(?<v>[^;\r\n]+)(; *)?)+"
        + @"|\bauthorization: *((basic|bearer|digest|negotiate|ntlm|token|apikey) )?(?<v>[^\r\n]+)"
        + @"|(^ {0,8}[<>] |\bx-)[\w-]{0,60}" + Name + "(?<!cookie|authorization): " + NoSwitch + @"(?<v>[^\r\n]+)",
        Options)]
    private static partial Regex InHeader();

    [GeneratedRegex(
        Name + "(=| = )" + NoSwitch
        + """("(?<v>(""|[^"\r\n])*)|'(?![\s.])(?<v>(''|[^'\r\n])*)|\{(?<v>(\}\}|[^}\r\n])*)"""
        + @"|(?<=;[\w ]{1,40}= ?)(?<v>(" + NoClosingQuote + @"[^;\r\n])+)" // In a connection string, a value can contain spaces.
        + @"|(?<v>[^;&\r\n]{1,100})(?=;[\w ]{1,40}=)"
        + "|(?<v>(" + NoClosingQuote + @"(?![&,;][\w.%\[\]-]{1,80}=|; )\S)+))",
        Options)]
    private static partial Regex InSetting();

    // The second form is JSON inside a JSON string.
    [GeneratedRegex(
        Name + """("\s{0,9}:\s{0,9}("(?<v>(\\.|[^"\\\r\n])*)|(?<v>\d+))|\\": ?\\"(?<v>(\\\\\\.|\\[^"]|[^"\\\r\n])*)|': ?'(?<v>(\\.|[^'\\\r\n])*))""",
        Options)]
    private static partial Regex InJson();

    // GraphQL, JavaScript, and YAML have no quotes around the name. The second and third forms are inside a JSON string.
    [GeneratedRegex(
        Name + """: ?("(?<v>(\\.|[^"\\\r\n])*)|\\"(?<v>(\\\\\\.|\\[^"]|[^"\\\r\n])*)|\\u0022(?<v>(\\\\\\.|(?!\\u0022)[^"\r\n])*))""",
        Options)]
    private static partial Regex InArgument();

    // An XML element, a field of an HTML form, and a part of a multipart body.
    [GeneratedRegex(
        @"(<|name=[""']?)[\w:.\[-]{0,60}" + Name
        + """(>(?<v>[^<\r\n]+)(?=</|(?<=…))|["'][^<>]{0,100}? (value|content)=["'](?<v>[^"']+)|"?[ \r]?\n([<>] ?)?[ \r]?\n([<>] )?(?<v>[^\r\n]+))""",
        Options)]
    private static partial Regex InMarkup();

    // A JSON Web Token, a bearer token, and a rejected option.
    [GeneratedRegex(
        @"\b(?<v>(?-i:eyJ)[\w-]{8,2000}\.[\w.-]+)|\bbearer (?=[a-z._-]{0,40}\d)(?<v>[\w.~+/-]{8,}=*)|'--[\w-]{0,60}" + Name + " (?<v>[^']+)",
        Options)]
    private static partial Regex ByShape();
}
