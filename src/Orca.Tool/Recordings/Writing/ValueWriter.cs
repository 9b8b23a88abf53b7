using System.Globalization;
using Orca.Tool.Recordings.Selecting;
using Orca.Tool.Recordings.Tracing;
using Orca.Tool.Recordings.Words;
using static Orca.Tool.Writing.ProgramText;

namespace Orca.Tool.Recordings.Writing;

/// <summary>Writes values as C#, and gives variables their names.</summary>
internal sealed class ValueWriter
{
    /// <summary>Marks where a long line may break. No quoted text has it, because that escapes control characters.</summary>
    public const string Break = "\u0001";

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
        ["args", "test", "users", "user", "ct", "page", "session", "name", "password", .. Keywords];

    private readonly Dictionary<Variable, string> _inSession = [];
    private readonly Dictionary<Variable, string> _names = new() { [Variable.Name] = "name", [Variable.Password] = "password" };

    /// <summary>Gets the C# for the response of each step that is written.</summary>
    public Dictionary<VisitStep, string> Replies { get; } = [];

    public HashSet<Variable> Declared { get; } = [Variable.Name, Variable.Password];

    public string NewName(string hint)
    {
        var words = Shapes.WordsOf(hint).Where(word => word is not "x" && word.Length < 25).TakeLast(3).DefaultIfEmpty("value");
        var stem = string.Concat(words.Select((word, index) => index == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]));
        stem = stem == "name" ? "newName" : stem;
        return Enumerable.InfiniteSequence(2, 1).Select(number => $"{stem}{number}").Prepend(stem).First(_taken.Add);
    }

    public string NameOf(Variable variable) => _names[variable] = _names.GetValueOrDefault(variable) ?? NewName(variable.Hint);

    /// <summary>Takes over a variable of the user's start, with its name and the code that reads it.</summary>
    public void Inherit(Variable variable, string name, string code)
    {
        (_names[variable], _inSession[variable]) = (name, code);
        _taken.Add(name);
        Declared.Add(variable);
    }

    public string Write(Value value) => value switch
    {
        Literal { Text: var text } => text.Contains('\\') && text.All(c => c is >= ' ' and <= '~') ? Verbatim(text) : Quote(text),
        Variable variable => _inSession.GetValueOrDefault(variable) ?? NameOf(variable),
        Reply reply => Replies[reply.Step],
        Secret secret => $"user.Context.Parameters[{Quote(secret.Name)}]!",
        Code code => string.Format(CultureInfo.InvariantCulture, code.Format, [.. code.Parts.Select(Write)]),
        Invocation call => WriteInvocation(call),
        Structure { Names: { } names } => WriteObject(names, value.Parts),
        Structure => $"new object?[] {Braces(value.Parts.Select(Write))}",
        _ => $"$\"{string.Concat(value.Parts.Select(WriteInText))}\"",
    };

    private static string Verbatim(string text) => $"@\"{text.Replace("\"", "\"\"")}\"";

    private static string Braces(IEnumerable<string> items) =>
        string.Join($", {Break}", items) is not "" and var list ? $"{{ {list} }}" : "{ }";

    private static bool IsIdentifier(string name) => name is [not (>= '0' and <= '9'), ..] and not ['_', '_', ..]
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_') && name is not ("Equals" or "GetHashCode" or "ToString");

    private string WriteInvocation(Invocation call)
    {
        var arguments = string.Join(call.Method is "Form" or "Multipart" ? $", {Break}" : ", ", call.Parts.Skip(1).Select(Write));
        return $"{Write(call.Parts[0])}{(call.Parts[0] is Invocation ? Break : "")}.{call.Method}({arguments})";
    }

    private string WriteInText(Value part) => part switch
    {
        Literal { Text: var text } => Quote(text)[1..^1].Replace("{", "{{").Replace("}", "}}"),
        Code { Parts: [], Format: var code } => $"{{{code.Replace(".ToString()", "").Replace(".ToString(\"N\")", ":N")}}}",
        _ => $"{{{Write(part).Replace(Break, "")}}}",
    };

    private string WriteObject(List<string> names, Value[] values)
    {
        var members = names.Zip(values.Select(Write), (name, value) => (Name: name, Value: value));
        if (!names.TrueForAll(IsIdentifier))
        {
            return $"new Dictionary<string, object?> {Braces(members.Select(member => $"[{Quote(member.Name)}] = {member.Value}"))}";
        }

        return "new " + Braces(members.Select(member => member switch
        {
            _ when Keywords.Contains(member.Name) => $"@{member.Name} = {member.Value}",
            _ when member.Value == member.Name || member.Value == $"session.{member.Name}" => member.Value,
            _ => $"{member.Name} = {member.Value}",
        }));
    }
}
