using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Claims;

/// <summary>How close an instance came to the limits of its container, which are its machine.</summary>
internal sealed record Container(string Instance, double? Throttled, double? Quota, double? Memory)
{
    public const double Throttling = 0.25, NearMemoryLimit = 0.9;

    public static Container Measure(ServiceView view, double from, double to) => new(
        view.Name, view.Mean(Signal.Throttled, from, to), view.Max(Signal.CpuLimit, 0, to), view.Max(Signal.MemoryUse, from, to));

    public string? Word()
    {
        var quota = Quota > 0 ? $" of {Count(Quota.Value, "CPU")}" : "";
        var cpu = Throttled >= Throttling
            ? $"A CPU quota{quota} throttled {Instance} in {Share(Throttled.Value)} of its periods."
            : null;
        return Memory >= NearMemoryLimit ? Join(cpu, $"{Instance} used up to {Share(Memory.Value)} of its memory limit.") : cpu;
    }
}
