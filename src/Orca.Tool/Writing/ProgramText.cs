using System.Text.RegularExpressions;
using Orca.Execution.Requests;

namespace Orca.Tool.Writing;

/// <summary>Writes pieces of C#, and collects the functions of <see cref="RequestValues"/> and the namespaces that they need.</summary>
internal sealed partial class ProgramText
{
    private const string Start = "    public static ";

    private static readonly (string Name, string[] Words)[] Namespaces =
    [
        ("System.Globalization", ["CultureInfo"]),
        ("System.Net.Http.Headers", ["HttpHeaders"]),
        ("System.Security.Cryptography", ["RandomNumberGenerator"]),
        ("System.Text", ["Encoding.UTF8"]),
        ("System.Text.Encodings.Web", ["JavaScriptEncoder"]),
        ("System.Text.Json", ["JsonElement", "JsonValueKind", "JsonException", "JsonSerializer."]),
        ("System.Text.Json.Nodes", ["JsonNode"]),
        ("System.Text.RegularExpressions", ["Regex."]),
    ];

    private readonly OrderedDictionary<string, string> _sources = ReadSources();
    private readonly HashSet<string> _used = [];

    /// <summary>Gets the source of each function that was called.</summary>
    public IEnumerable<string> Functions => _sources.Where(source => _used.Contains(source.Key)).Select(source => source.Value);

    public static IEnumerable<string> FindNamespaces(string code) =>
        Namespaces.Where(space => space.Words.Any(word => code.Contains(word, StringComparison.Ordinal))).Select(space => space.Name);

    public static IEnumerable<string> Indent(IEnumerable<string> lines) => lines.Select(line => line.Length == 0 ? "" : $"    {line}");

    public static IEnumerable<string> Block(IEnumerable<string> lines, string end = "}") => ["{", .. Indent(lines), end];

    public static string Quote(string text) => '"' + string.Concat(text.Select(c => c switch
    {
        '"' or '\\' => $"\\{c}",
        '\n' => "\\n",
        '\r' => "\\r",
        _ => char.IsControl(c) || c is '\u2028' or '\u2029' or '\uFEFF' ? $"\\u{(int)c:X4}" : $"{c}",
    })) + '"';

    /// <summary>Writes a call to a function of <see cref="RequestValues"/>.</summary>
    public string Call(string function, params string[] arguments)
    {
        Use(function);
        return $"{function}({string.Join(", ", arguments)})";
    }

    private void Use(string function)
    {
        if (_used.Add(function))
        {
            Called().Matches(_sources[function]).Select(call => call.Value).Where(_sources.ContainsKey).ToList().ForEach(Use);
        }
    }

    private static OrderedDictionary<string, string> ReadSources()
    {
        using var file = new StreamReader(typeof(ProgramText).Assembly.GetManifestResourceStream($"{nameof(RequestValues)}.cs")!);
        return new(Function().Matches(file.ReadToEnd().ReplaceLineEndings("\n")).Select(function => KeyValuePair.Create(
            function.Groups["name"].Value,
            string.Join('\n', function.Value.Replace(Start, "    static ", StringComparison.Ordinal).Split('\n')
                .Select(line => line.Length == 0 ? "" : line[4..])))));
    }

    // A function with its comment. It ends before the next one, or before the end of the class.
    [GeneratedRegex(@"^(    //.*\n)*" + Start + @"\S+ (?<name>\w+)\((?s:.*?)(?=\n\n    \S|\n\})", RegexOptions.Multiline)]
    private static partial Regex Function();

    [GeneratedRegex(@"(?<![.\w])\w+(?=\()")]
    private static partial Regex Called();
}
