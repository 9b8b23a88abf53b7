using Orca.Diagnostics.Symbols;

namespace Orca.Diagnostics.Profiling;

/// <summary>Gives a method one line for each thing that it calls: the most common one. Otherwise, a loop would be many places.</summary>
internal sealed class CommonLines
{
    private readonly Dictionary<(Frame Method, string Callee), string?> _lines;

    /// <param name="stacks">All stacks of a run, each as often as it was seen.</param>
    public CommonLines(IEnumerable<IReadOnlyList<Frame>> stacks) => _lines = stacks
        .CountBy(stack => stack)
        .Select(same => (Stack: same.Key, Count: same.Value, Frame.FindOwn(same.Key)?.Line))
        .Where(seen => seen.Line is not null)
        .GroupBy(seen => FindKey(seen.Stack))
        .ToDictionary(same => same.Key, same => same.GroupBy(seen => seen.Line).MaxBy(line => line.Sum(seen => seen.Count))!.Key);

    /// <summary>Returns a stack in which the application's innermost method has that line.</summary>
    public IReadOnlyList<Frame> Apply(IReadOnlyList<Frame> stack)
    {
        if (Frame.FindOwn(stack) is not { } own)
        {
            return stack;
        }

        var common = own with { Line = _lines.GetValueOrDefault(FindKey(stack)) };
        return [.. stack.Select(frame => frame == own ? common : frame)];
    }

    private static (Frame, string) FindKey(IReadOnlyList<Frame> stack) => (Frame.FindOwn(stack)!.WithoutLine, Frame.Locate(stack).Call);
}
