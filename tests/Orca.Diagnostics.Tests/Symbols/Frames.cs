using Orca.Diagnostics.Symbols;

namespace Orca.Tests.Diagnostics.Symbols;

internal static class Frames
{
    /// <summary>Reads frames such as <c>Shop.Cart:Add:7</c>, with an optional line. Those of <c>Shop</c> are the application's.</summary>
    public static List<CallFrame> Parse(string stack) =>
    [
        .. stack.Split(' ').Select(frame => frame.Split(':')).Select(parts => new CallFrame(parts[0], parts[1])
        {
            IsOwn = parts[0].StartsWith("Shop.", StringComparison.Ordinal),
            Line = parts is [_, _, var line] ? $"A.cs:{line}" : null,
        }),
    ];
}
