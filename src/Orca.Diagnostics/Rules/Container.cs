using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>How close an instance came to the limits of its container, which are its machine.</summary>
internal sealed record Container(string Instance, double Throttled, double? Quota, double Memory)
{
    /// <summary>The share of the quota's periods from which throttling matters.</summary>
    public const double Throttling = 0.25;

    private const double NearlyFull = 0.9;

    public static Container Measure(ServiceView view, double from, double to) => new(
        view.Name, view.Mean(Signal.Throttled, from, to) ?? 0, view.Max(Signal.CpuLimit, 0, to), view.Max(Signal.MemoryUse, from, to) ?? 0);

    public string? Word()
    {
        var quota = Quota > 0 ? $" of {Count(Quota.Value, "processor")}" : "";
        var throttled = Throttled >= Throttling ? $"A CPU quota{quota} throttled {Instance} in {Share(Throttled)} of its periods." : null;
        return Memory >= NearlyFull ? Join(throttled, $"{Instance} used up to {Share(Memory)} of its memory limit.") : throttled;
    }
}
