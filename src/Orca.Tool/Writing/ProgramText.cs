using System.Text.RegularExpressions;
using Orca.Execution.Requests;
using Orca.Tool.Scripts;

namespace Orca.Tool.Writing;

/// <summary>Collects the lines of a program, with the namespaces and the functions of <see cref="RequestValues"/> that they need.</summary>
internal sealed partial class ProgramText
{
    /// <summary>Marks where a long line may break. No quoted text has it, because that escapes control characters.</summary>
    public const string Break = "\u0001";

    /// <summary>Marks where a line may break if it is too long even between two <see cref="Break"/>s.</summary>
    public const string LastBreak = "\u0002";

    public const string Comma = $", {Break}";

    private const string Start = "    public static ";
    private const int Width = 128;

    // By which words the source of RequestValues uses a namespace.
    private static readonly (string Name, string[] Words)[] Namespaces =
    [
        ("System.Globalization", ["CultureInfo"]),
        ("System.Net.Http.Headers", ["HttpHeaders"]),
        ("System.Text", ["Encoding.UTF8"]),
        ("System.Text.Encodings.Web", ["JavaScriptEncoder"]),
        ("System.Text.Json", ["JsonElement", "JsonValueKind", "JsonException", "JsonSerializer."]),
        ("System.Text.Json.Nodes", ["JsonNode"]),
        ("System.Text.RegularExpressions", ["Regex."]),
    ];

    private readonly OrderedDictionary<string, string> _sources = ReadSources();
    private readonly HashSet<string> _used = [];
    private readonly SortedSet<string> _imports = new(StringComparer.Ordinal);
    private readonly List<CodeLine> _lines = [];

    /// <summary>Gets or sets how far new lines are indented.</summary>
    public int Depth { get; set; }

    /// <summary>Gets or sets what new lines belong to, so that messages can name their line.</summary>
    public Position? Position { get; set; }

    public int Count => _lines.Count;

    public Dictionary<Variable, string> Names { get; } = [];

    /// <summary>Gets the sources of the types at the end of the program.</summary>
    public HashSet<string> Types { get; } = [];

    /// <summary>Writes invocations in a row, each of which begins with its dot.</summary>
    public static string Chain(string start, IEnumerable<string> links) => start + string.Join(Break, links);

    public static IEnumerable<string> Block(IEnumerable<string> lines, string end = "}") =>
        ["{", .. lines.Select(line => $"    {line}"), end];

    public static string Quote(string text) => '"' + string.Concat(text.Select(c => c switch
    {
        '"' or '\\' => $"\\{c}",
        '\n' => "\\n",
        '\r' => "\\r",
        _ => char.IsControl(c) || c is '\u2028' or '\u2029' or '\uFEFF' ? $"\\u{(int)c:X4}" : $"{c}",
    })) + '"';

    public void Add(params IEnumerable<string> statements) =>
        _lines.AddRange(statements.SelectMany(Wrap).Select(line => new CodeLine(line, Depth, Position)));

    public List<CodeLine> LinesFrom(int line) => _lines[line..];

    public void Append(IEnumerable<CodeLine> lines) => _lines.AddRange(lines);

    public void RemoveFrom(int line) => _lines.RemoveRange(line, Count - line);

    public void Open(string head)
    {
        Add(head, "{");
        Depth++;
    }

    public void Close(string end)
    {
        Depth--;
        Add(end);
    }

    public void Comment(string text)
    {
        var words = string.Concat(text.Select(c => char.IsControl(c) || c is '\u2028' or '\u2029' ? ' ' : c)).Split(' ');
        Add([.. Wrap(string.Join($" {Break}", words)).Select(line => $"// {line.TrimStart()}")]);
    }

    /// <summary>Returns the name of a type, whose namespace the program then uses.</summary>
    public string Import(Type type)
    {
        _imports.Add(type.Namespace!);
        return type.Name;
    }

    /// <summary>Writes a call to a function of <see cref="RequestValues"/>.</summary>
    public string Call(string function, params string[] arguments)
    {
        Use(function);
        return $"{function}({string.Join(", ", arguments)})";
    }

    public WrittenProgram Finish(params string[] packages)
    {
        string[] head = [$"#:sdk Orca.Sdk@{OrcaVersion.Number}", .. packages, .. _imports.Select(name => $"using {name};"), ""];
        var members = _sources.Where(source => _used.Contains(source.Key)).Select(source => source.Value).Concat(Types);
        var lines = _lines.Select(line => line.Text is "" ? "" : new string(' ', 4 * line.Depth) + line.Text);
        var text = string.Join('\n', [.. head, .. lines, .. members.Select(member => $"\n{member.ReplaceLineEndings("\n")}"), ""]);
        var placed = _lines.Index().Where(line => line.Item.Position is not null).DistinctBy(line => line.Item.Position);
        return new(text, placed.ToDictionary(line => line.Item.Position!, line => head.Length + line.Index + 1), Names);
    }

    private static IEnumerable<string> Wrap(string statement)
    {
        var line = "";
        foreach (var piece in statement.Split(Break).SelectMany(Pieces))
        {
            if (line.Length > 0 && line.Length + piece.Length > Width)
            {
                yield return line.TrimEnd();
                line = new(' ', 4 + statement.AsSpan().IndexOfAnyExcept(' '));
            }

            line += piece;
        }

        yield return line;

        static string[] Pieces(string piece) => piece.Length > Width - 4 ? piece.Split(LastBreak) : [piece.Replace(LastBreak, "")];
    }

    private void Use(string function)
    {
        if (_used.Add(function))
        {
            var source = _sources[function];
            _imports.UnionWith(Namespaces.Where(space => space.Words.Any(source.Contains)).Select(space => space.Name));
            Called().Matches(source).Select(call => call.Value).Where(_sources.ContainsKey).ToList().ForEach(Use);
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

internal sealed record CodeLine(string Text, int Depth, Position? Position);
