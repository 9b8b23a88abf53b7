using Orca.Diagnostics.Model;
using Orca.Results.Merging;

namespace Orca.Diagnostics.Counting;

/// <summary>Adds up what the services' counters say that they allocated after the warm-up.</summary>
internal static class AllocatedBytes
{
    // In seconds: the clocks of a watcher and its leader can differ by that much.
    private const double Slack = 0.05;

    /// <summary>Returns the bytes, or why they are unknown.</summary>
    public static (double Bytes, string? Why) Find(IReadOnlyList<ServiceView> services, EndedLoad load)
    {
        var from = load.Plan.WarmUp.TotalSeconds;
        var to = load.Intervals.Select(interval => interval.To).Append(load.Ending.RunTime).Max().TotalSeconds;
        var bytes = 0.0;
        foreach (var service in services)
        {
            if (service.SharesProcess)
            {
                return (0, $"{service.Name} shares Orca's process, so its bytes can't be told from Orca's.");
            }

            var samples = service.Series.GetValueOrDefault(Signal.Allocated, []).Where(one => one.To > from && one.From < to).ToList();
            if (samples is not [var first, ..] || first.From > from + Slack || samples[^1].To < to - Slack)
            {
                return (0, $"{service.Name} didn't report its allocated bytes for the whole run.");
            }

            // The counter is read once a second. The service is idle before and after the load, so those seconds count whole.
            bytes += service.Total(Signal.Allocated, from > 0 ? from : first.From, samples[^1].To);
        }

        return (bytes, null);
    }
}
