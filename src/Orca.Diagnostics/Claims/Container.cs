using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Claims;

/// <summary>How close an instance came to the limits of its container, which are its machine.</summary>
internal static class Container
{
    public const double Throttling = 0.25, NearMemoryLimit = 0.9;

    public static string? Word(ServiceView view, double from, double to)
    {
        var (throttled, memory) = (view.Mean(Signal.Throttled, from, to), view.Max(Signal.MemoryUse, from, to));
        var quota = view.Max(Signal.CpuLimit, 0, to) is > 0 and var limit ? $" of {Count(limit, "processor")}" : "";
        var cpu = throttled >= Throttling ? $"A CPU quota{quota} throttled {view.Name} in {Share(throttled.Value)} of its periods." : null;
        return memory >= NearMemoryLimit ? Join(cpu, $"{view.Name} used up to {Share(memory.Value)} of its memory limit.") : cpu;
    }
}
