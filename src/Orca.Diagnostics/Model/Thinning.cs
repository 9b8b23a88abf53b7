using System.Globalization;

namespace Orca.Diagnostics.Model;

/// <summary>Each step halves what watchers send. Leader and watchers choose the same traces, because their IDs decide.</summary>
internal readonly record struct Thinning(int Steps)
{
    public const int MaxSteps = 10;

    /// <summary>Gets how many traces each kept one stands for.</summary>
    public int Factor => 1 << Math.Clamp(Steps, 0, MaxSteps);

    public bool Keeps(string traceId) => Factor == 1 || (traceId.Length == 32
        && uint.TryParse(traceId.AsSpan(^8), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var end)
        && end % Factor == 0);
}
