using Orca.Diagnostics.Symbols;

namespace Orca.Diagnostics.Profiling;

/// <summary>Gives a method one line for each thing that it calls: the most common one. Otherwise, a loop would be many places.</summary>
internal sealed class CommonLines
{
    private readonly Dictionary<(CallFrame Method, string Callee), string?> _lines;

    /// <param name="stacks">All stacks of a run, each as often as it was seen.</param>
    public CommonLines(IEnumerable<IReadOnlyList<CallFrame>> stacks) => _lines = stacks
        .CountBy(stack => stack)
        .Select(same => (Stack: same.Key, Count: same.Value, CallFrame.FindOwn(same.Key)?.Line))
        .Where(seen => seen.Line is not null)
        .GroupBy(seen => FindKey(seen.Stack))
        .ToDictionary(same => same.Key, same => same.GroupBy(seen => seen.Line).MaxBy(line => line.Sum(seen => seen.Count))!.Key);

    /// <summary>Returns a stack in which the application's innermost method has that line.</summary>
    public IReadOnlyList<CallFrame> Apply(IReadOnlyList<CallFrame> stack)
    {
        if (CallFrame.FindOwn(stack) is not { } own)
        {
            return stack;
        }

        var common = own with { Line = _lines.GetValueOrDefault(FindKey(stack)) };
        return [.. stack.Select(frame => frame == own ? common : frame)];
    }

    private static (CallFrame, string) FindKey(IReadOnlyList<CallFrame> stack) =>
        (CallFrame.FindOwn(stack)!.WithoutLine, CallFrame.Locate(stack).Call);
}
