using System.Text.Json;
using System.Text.RegularExpressions;

namespace Orca.Hosting.Services;

/// <summary>Reads the settings of a file, each by its whole name, such as <c>ConnectionStrings:Shop</c>.</summary>
/// <remarks>It chooses too many rather than too few, because a match can only stop a run.</remarks>
internal static partial class DatabaseSettings
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    private static readonly JsonDocumentOptions Leniently =
        new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    // Launch profiles, Compose files, and Azure Functions list variables in these sections.
    private static readonly string[] OfVariables = ["environmentVariables", "environment", "Values"];

    /// <summary>Reads all settings. <see cref="Choose"/> says which of them matter.</summary>
    public static ILookup<string, string> Read(string text) => ReadAll(text.ReplaceLineEndings("\n"))
        .Where(setting => setting.Value is not "")
        .ToLookup(setting => Normalize(setting.Key), setting => setting.Value, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the names of the settings that can name a database, and of the variables in their values.</summary>
    public static HashSet<string> Choose(IEnumerable<ILookup<string, string>> files)
    {
        var all = files.SelectMany(file => file).SelectMany(values => values, (values, value) => (values.Key, Value: value))
            .ToLookup(setting => setting.Key, setting => setting.Value, StringComparer.OrdinalIgnoreCase);
        var open = new Queue<string>(all.Where(values => values.Any(value => CanNameDatabase(values.Key, value))).Select(one => one.Key));
        var chosen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        while (open.TryDequeue(out var key))
        {
            foreach (var variable in chosen.Add(key) ? all[key].SelectMany(value => Variable().Matches(value)) : [])
            {
                open.Enqueue(Normalize(variable.Groups["name"].Value));
            }
        }

        return chosen;
    }

    /// <summary>Returns the name of the setting that an environment variable sets.</summary>
    public static string Normalize(string name) => name.Replace("__", ":", StringComparison.Ordinal);

    private static bool CanNameDatabase(string key, string value) =>
        ByValue().IsMatch(value) || (ByName().IsMatch(key) && !key.Contains("LogLevel:", StringComparison.OrdinalIgnoreCase));

    private static List<(string Key, string Value)> ReadAll(string text)
    {
        try
        {
            return [.. Flatten("", JsonElement.Parse(text, Leniently))];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return text.TrimStart().StartsWith('<')
                ? [.. InXml().Matches(text).Select(match => (match.Groups["key"].Value, match.Groups["value"].Value.Trim()))]
                : [.. ReadLines(text)];
        }
    }

    private static IEnumerable<(string Key, string Value)> Flatten(string key, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => Flatten(Enter(key, member.Name), member.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany((item, index) => Flatten(Enter(key, $"{index}"), item)),
        JsonValueKind.String or JsonValueKind.Number => [(key, value.ToString())],
        _ => [],
    };

    // The lines of .env, INI, and YAML files. A section has brackets, or is a name without a value above indented lines.
    private static IEnumerable<(string Key, string Value)> ReadLines(string text)
    {
        Stack<(int Indent, string Key)> sections = new([(-2, "")]);
        foreach (Match line in InLine().Matches(text))
        {
            var isBracketed = line.Groups["section"].Success;
            var indent = isBracketed ? -1 : line.Groups["indent"].Length;
            while (sections.Peek().Indent >= indent)
            {
                sections.Pop();
            }

            var key = Enter(sections.Peek().Key, line.Groups[isBracketed ? "section" : "key"].Value);
            var value = line.Groups["value"].Value.Trim().Trim('"', '\'');
            if (isBracketed || (value is "" && line.Groups["colon"].Success))
            {
                sections.Push((indent, key));
            }

            yield return (key, value);
        }
    }

    private static string Enter(string section, string name) => OfVariables.Contains(name) ? "" : $"{section}:{name}".TrimStart(':');

    // A connection string, or a part of one, as in PGDATABASE, DB_HOST, DbPath, and Mongo:Port.
    [GeneratedRegex(
        @"connection_?string|(database|catalog|data_?source|(^|[:_])db)([:_]?(name|path|file))?$"
        + @"|(database|sql|postgres|mongo|redis|(^|[:_])(db|pg)|(?-i:Db))[\w:]*(host|server|port|schema|url|uri)$",
        Options)]
    private static partial Regex ByName();

    [GeneratedRegex(
        @"(^|;)\s*(host|server|data ?source|database|initial catalog|filename|accountendpoint)\s*=|\.(db|sqlite3?|mdf)$"
        + @"|^[\w.-]+:\d{4,5}(,|$)"
        + @"|^(jdbc|postgres(ql)?|mysql|mariadb|sqlserver|mssql|sqlite|mongodb(\+srv)?|rediss?):(?!\w[\w.-]*(@sha256:\w+)?$)",
        Options)]
    private static partial Regex ByValue();

    [GeneratedRegex(@"(\$\{?|%)(?<name>\w+)", Options)]
    private static partial Regex Variable();

    [GeneratedRegex(
        @"^[ \t]*\[(?<section>[^\]\n]+)\]"
        + @"|^(?<indent>[ \t-]*)(export )?[""']?(?<key>[\w.-]+(:[\w.-]+)*)[""']?[ \t]*(=|(?<colon>:)(?=\s|$))(?<value>.*)",
        Options | RegexOptions.Multiline)]
    private static partial Regex InLine();

    [GeneratedRegex(
        @"\b(name|key)=""(?<key>[^""]*)""[^>]*?\b(connectionString|value)=""(?<value>[^""]*)""|<(?<key>[\w.]+)>(?<value>[^<]*)</",
        Options)]
    private static partial Regex InXml();
}
