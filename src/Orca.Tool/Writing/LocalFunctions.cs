using System.Text.RegularExpressions;
using Orca.Tool.Scripts;

namespace Orca.Tool.Writing;

/// <summary>Moves runs of reading calls out of a long block, so that it shows what the person did.</summary>
internal sealed partial class LocalFunctions(ProgramText code, ValueWriter values)
{
    private const int LongBlock = 30;
    private const int ShortestFunction = 4;

    private readonly int _start = code.Count;
    private readonly List<Part> _parts = [];

    /// <summary>Writes steps that are sent together, and notes their lines.</summary>
    public void Add(List<ScriptStep> steps, Action write)
    {
        var from = code.Count;
        write();
        _parts.Add(new(steps, code.LinesFrom(from)));
    }

    /// <summary>Replaces the runs by calls, and returns their functions.</summary>
    public List<CodeLine> Extract()
    {
        List<CodeLine> functions = [];
        if (_parts.Sum(part => part.Lines.Count) <= LongBlock)
        {
            return functions;
        }

        code.RemoveFrom(_start);
        for (var at = 0; at < _parts.Count;)
        {
            var run = _parts.Skip(at).TakeWhile((part, index) => (index == 0 || part.Steps[0].Pause is null) && CanMove(part)).ToList();
            var lines = run.SelectMany(part => part.Lines).ToList();
            if (lines.Count < ShortestFunction || run.Count == _parts.Count)
            {
                code.Append(_parts[at++].Lines);
                continue;
            }

            var name = values.NewName($"load {((CallStep)run[0].Steps[0]).Topic ?? "data"}");
            name = $"{char.ToUpperInvariant(name[0])}{name[1..]}Async";
            code.Add($"await {name}();");
            functions.AddRange([Line(""), Line($"async Task {name}()"), Line("{"), .. lines.Select(Indent), Line("}")]);
            at += run.Count;
        }

        return functions;

        CodeLine Line(string text) => new(text, code.Depth, Position: null);

        static CodeLine Indent(CodeLine line) => line with { Depth = line.Depth + 1 };
    }

    // What it declares would be unknown outside the function.
    private bool CanMove(Part part)
    {
        var declared = part.Lines.Select(line => Declaration().Match(line.Text)).Where(match => match.Success).Select(match => match.Value);
        var later = _parts.SkipWhile(each => each != part).Skip(1).SelectMany(each => each.Lines);
        return part.Steps.TrueForAll(step => step is CallStep { Method: "GET", OpensPage: false })
            && !part.Lines.Exists(line => line.Position?.Part == StepPart.Values)
            && !declared.Any(name => later.Any(line => Regex.IsMatch(line.Text, $@"\b{name}\b")));
    }

    [GeneratedRegex(@"(?<=^var )\w+")]
    private static partial Regex Declaration();

    private sealed record Part(List<ScriptStep> Steps, List<CodeLine> Lines);
}
