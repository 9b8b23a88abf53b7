using System.Globalization;
using System.Text.RegularExpressions;
using Orca.Execution.Requests;
using Orca.Tool.Scripts;
using static Orca.Tool.Writing.ProgramText;

namespace Orca.Tool.Writing;

/// <summary>Writes values as C#, and names and declares the variables of a start or an iteration.</summary>
internal sealed partial class ValueWriter(ProgramText code)
{
    private const int LongestPiece = 100;

    private static readonly HashSet<string> Keywords =
    [
        .. """
        abstract as async await base bool break byte case catch char checked class const continue decimal default delegate do double else
        enum event explicit extern false finally fixed float for foreach goto if implicit in int interface internal is lock long namespace
        new null object operator out override params private protected public readonly ref return sbyte sealed short sizeof stackalloc
        static string struct switch this throw true try typeof uint ulong unchecked unsafe ushort using var virtual void volatile while
        from
        """.Split(),
    ];

    private readonly HashSet<string> _taken =
        ["args", "test", "users", "answers", "user", "ct", "page", "session", "name", "password", .. Keywords];

    private readonly Dictionary<Variable, string> _names =
        new() { [Variable.Name] = "name", [Variable.Password] = "password", [CapturedValues] = "values" };

    private readonly Dictionary<Variable, (string Code, bool IsMember)> _inSession = [];
    private readonly Dictionary<TestParameter, string> _ofParameters = [];
    private (Variable? Variable, string Definition, int Line, int End) _lastDeclared;

    /// <summary>Gets the variable that has all <see cref="Captured"/> values.</summary>
    public static Variable CapturedValues { get; } = new("values", null);

    /// <summary>Gets the C# for the response of each step that is written, by its number.</summary>
    public Dictionary<int, string> Replies { get; } = [];

    public IEnumerable<Variable> Declared => _names.Keys;

    public string NewName(string hint)
    {
        var words = Word().Matches(hint).Select(word => word.Value.ToLowerInvariant())
            .Where(word => word is not "x" && word.Length < 25).TakeLast(3).DefaultIfEmpty("value");
        var stem = string.Concat(words.Select((word, index) => index == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]));
        stem = stem == "name" ? "newName" : stem;
        return Enumerable.InfiniteSequence(2, 1).Select(number => $"{stem}{number}").Prepend(stem).First(_taken.Add);
    }

    /// <summary>Declares those of the values that are new variables.</summary>
    public void Declare(IEnumerable<Value> values)
    {
        foreach (var variable in values.OfType<Variable>().Where(variable => !_names.ContainsKey(variable)))
        {
            Declare(variable, Write(variable.Definition!));
        }
    }

    public void Declare(Variable variable, string definition)
    {
        var line = code.Count;
        code.Add($"var {code.Names[variable] = _names[variable] = NewName(variable.Hint)} = {definition};");
        _lastDeclared = (variable, definition, line, code.Count);
    }

    public void Declare(TestParameter parameter)
    {
        code.Comment(parameter.Comment);
        var name = _ofParameters[parameter] = NewName(parameter.Name);
        code.Add($"var {name} = test{Link("Parameter", parameter.Name, parameter.Default)};");
    }

    /// <summary>Writes the end of a start, which hands variables to the iteration. Returns the name of their parameter.</summary>
    public string HandOver(List<Variable> kept, ValueWriter iteration, bool changes)
    {
        var names = kept.ConvertAll(variable => _names[variable]);
        iteration._taken.UnionWith(names);
        kept.ForEach(variable => iteration._names[variable] = _names[variable]);
        if (kept is [var only] && !changes)
        {
            // A variable of the line before is of no use.
            var isLast = _lastDeclared.Variable == only && _lastDeclared.End == code.Count;
            code.RemoveFrom(isLast ? _lastDeclared.Line : code.Count);
            code.Add($"return {(isLast ? _lastDeclared.Definition : names[0])};");
            return names[0];
        }

        foreach (var (variable, name) in kept.Zip(names))
        {
            iteration._inSession[variable] = changes ? ($"session[{Quote(name)}]", IsMember: false) : ($"session.{name}", IsMember: true);
        }

        code.Add(changes
            ? $"return new Dictionary<string, string> {Braces(names.Select(name => $"[{Quote(name)}] = {name}"))};"
            : $"return ({string.Join(Comma, names)});");
        return "session";
    }

    public string Link(string method, params Value[] arguments) => $".{method}({Write(arguments)})";

    public string WriteHeader(NamedValue header) =>
        header.Name == CallStep.Caller ? Link("From", header.Value) : Link("Header", header.Name, header.Value);

    public IEnumerable<string> Within(Value? selector) => selector is null ? [] : [Link("Within", selector)];

    public string Write(params Value[] values) => string.Join($", {LastBreak}", values.Select(WriteOne));

    private string WriteOne(Value value) => value switch
    {
        Literal { Text: { Length: > LongestPiece } text } => string.Join($" {Break}+ ", Split(text).Select(piece => WriteOne(piece))),
        Literal { Text: var text } => text.Contains('\\') && text.All(c => c is >= ' ' and <= '~') ? Verbatim(text) : Quote(text),
        Constant constant => WriteConstant(constant.Json),
        Variable variable => _inSession.GetValueOrDefault(variable).Code ?? _names[variable],
        Secret secret => $"user.Context.Parameters[{Quote(secret.Name)}]!",
        TestParameter parameter => _ofParameters[parameter],
        Computed computed => code.Write(computed.Function, [.. computed.Arguments.Select(WriteOne)]),
        Generated generated => code.Write(generated.Description),
        Encoded(var text, PartEncoding.Percent) => $"Uri.EscapeDataString({Write(text)})",
        Encoded(var text, var encoding) => code.Call($"Encode{encoding}", Write(text)),
        Captured captured => WriteCaptured(Quote(captured.Name), captured.Fallback),
        Extraction extraction => WriteExtraction(extraction, Replies[extraction.Step]),
        SentFile file => $"{(file.Name is null ? "null" : Write(file.Name))}, {Write(file.Bytes, file.Type)}",
        Structure structure => WriteStructure(structure),
        _ => WriteJoined(value.Pieces),
    };

    /// <summary>Cuts a long text into pieces that fit into a line, if possible after a separator.</summary>
    private static IEnumerable<string> Split(string text)
    {
        while (text.Length > LongestPiece || Quote(text).Length > LongestPiece)
        {
            var most = Enumerable.Range(1, Math.Min(LongestPiece, text.Length - 1))
                .Last(length => Quote(text[..length]).Length <= LongestPiece);
            var afterSeparator = text.AsSpan(0, most).LastIndexOfAny(" &,/>\n") + 1;
            var end = afterSeparator > most / 2 ? afterSeparator : most - (most > 1 && char.IsHighSurrogate(text[most - 1]) ? 1 : 0);
            yield return text[..end];
            text = text[end..];
        }

        yield return text;
    }

    private string WriteJoined(Value[] pieces)
    {
        List<List<Value>> lines = [[]];
        foreach (var part in pieces.SelectMany(piece => piece is Literal literal ? Split(literal.Text).Select(AsValue) : [piece]))
        {
            if (lines[^1] is not [] && lines[^1].Append(part).Sum(each => WriteInText(each).Length) > LongestPiece)
            {
                lines.Add([]);
            }

            lines[^1].Add(part);
        }

        return string.Join($" {Break}+ ", lines.Select(WriteLine));

        string WriteLine(List<Value> parts) =>
            Value.Join(parts) is Literal plain ? Quote(plain.Text) : $"$\"{string.Concat(parts.Select(WriteInText))}\"";

        static Value AsValue(string text) => text;
    }

    private static string WriteConstant(string json) => json switch
    {
        "null" or "true" or "false" => json,
        _ => long.TryParse(json, CultureInfo.InvariantCulture, out _) ? json : $"{json}m",
    };

    private static string Verbatim(string text) => $"@\"{text.Replace("\"", "\"\"")}\"";

    private static string Braces(IEnumerable<string> items) =>
        string.Join(Comma, items) is not "" and var list ? $"{{ {LastBreak}{list} }}" : "{ }";

    private static bool IsIdentifier(string name) => name is [not (>= '0' and <= '9'), ..] and not ['_', '_', ..]
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_') && name is not ("Equals" or "GetHashCode" or "ToString");

    private string WriteCaptured(string name, Value? fallback) => fallback is null
        ? code.Call(nameof(RequestValues.Require), "values", name)
        : code.Call(nameof(RequestValues.AsText), $"values.GetValueOrDefault({name}) ?? {Write(fallback)}");

    private string WriteExtraction(Extraction value, string reply) => value.Kind switch
    {
        ExtractionKind.MatchInPath => $"{reply}.Match({Write(value.Arguments)}, {reply}.Address.AbsolutePath)",
        ExtractionKind.MatchInHeader => $"{reply}.Match({Write(value.Arguments[0])}, {reply}{Link("Header", value.Arguments[1])})",
        var kind => Chain(reply, [.. Within(value.Within), Link(kind == ExtractionKind.Attribute ? "Read" : $"{kind}", value.Arguments)]),
    };

    private string WriteInText(Value part) => part switch
    {
        Literal { Text: var text } => Quote(text)[1..^1].Replace("{", "{{").Replace("}", "}}"),
        Computed { Arguments: [] } computed => $"{{{code.Write(computed.Function, [], isInText: true)}}}",
        _ => $"{{{Write(part).Replace(Break, "").Replace(LastBreak, "")}}}",
    };

    private string WriteStructure(Structure structure)
    {
        if (structure.Names is not { } keys)
        {
            return $"new object?[] {Braces(structure.Items.Select(WriteOne))}";
        }

        // The serializer refuses an object with members that differ only in case, and C# one with a member that is null.
        var names = keys.Select(key => key is Literal literal ? literal.Text : "").ToList();
        var hasNull = Array.Exists(structure.Items, item => item is Constant { Json: "null" });
        return !hasNull && names.TrueForAll(IsIdentifier) && names.Distinct(StringComparer.OrdinalIgnoreCase).Count() == names.Count
            ? $"new {Braces(names.Zip(structure.Items, WriteMember))}"
            : $"new Dictionary<string, object?> {Braces(keys.Zip(structure.Items, (key, item) => $"[{Write(key)}] = {Write(item)}"))}";
    }

    // C# takes the name of a member from a variable, or from an element of a tuple.
    private string WriteMember(string name, Value value)
    {
        var isImplied = value is Variable variable && _names[variable] == name
            && _inSession.GetValueOrDefault(variable) is { Code: null } or { IsMember: true };
        return isImplied ? Write(value) : $"{(Keywords.Contains(name) ? "@" : "")}{name} = {Write(value)}";
    }

    // A hint is recorded text, of which only letters may become code.
    [GeneratedRegex("[A-Z]+(?![a-z])|[A-Z]?[a-z]+")]
    private static partial Regex Word();
}
