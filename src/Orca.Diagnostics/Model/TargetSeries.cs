using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Series;

namespace Orca.Diagnostics.Model;

/// <summary>The signals that pages and stores get as series.</summary>
internal static class TargetSeries
{
    private static readonly (Signal Signal, string Name, string Unit, string? Figure)[] Shown =
    [
        (Signal.Cpu, "processors used", "", "service"),
        (Signal.OthersCpu, "processors used", "", "other processes"),
        (Signal.Throttled, "throttled by its CPU quota", RunSeries.Share, null),
        (Signal.MemoryUse, "memory limit in use", RunSeries.Share, null),
        (Signal.EventLoop, "event loop busy", RunSeries.Share, null),
        (Signal.EventLoopDelay, "event loop delay", "ms", "p99"),
        (Signal.AllThreads, "threads or goroutines", "", null),
        (Signal.GcPause, "paused for garbage collection", RunSeries.Share, null),
        (Signal.Memory, "memory", RunSeries.Bytes, "process"),
        (Signal.Heap, "memory", RunSeries.Bytes, "heap"),
        (Signal.Circuits, "circuits", "", null),
        (Signal.LockWait, "threads waiting for a lock", "", null),
        (Signal.Threads, "thread pool", "", "threads"),
        (Signal.ThreadQueue, "thread pool", "", "queued"),
        (Signal.DatabaseUsed, "database connections", "", "in use"),
        (Signal.DatabaseWaiters, "database connections", "", "waiting"),
        (Signal.HttpCalls, "outgoing calls", "", "in progress"),
        (Signal.HttpWaiters, "outgoing calls", "", "waiting for a connection"),
    ];

    public static string NameOf(Signal signal) => Array.Find(Shown, shown => shown.Signal == signal).Name;

    public static IEnumerable<SeriesValue> From(IEnumerable<(string Service, Signal Signal, double Mean)> values) =>
        from shown in Shown
        join value in values on shown.Signal equals value.Signal
        select new SeriesValue(RunSeries.Target, shown.Name, shown.Unit, SeriesKind.Level, Math.Round(value.Mean, 4))
        {
            Owner = value.Service,
            Figure = shown.Figure,
        };

    /// <summary>Returns each service's CPU as a share of what it may use: its container's quota, or its processors.</summary>
    public static IEnumerable<SeriesValue> ListCpuShares(IEnumerable<(string Service, Signal Signal, double Mean)> values) =>
        from service in values.GroupBy(value => value.Service)
        let allowed = service.Where(value => value.Signal is Signal.CpuLimit or Signal.Processors).Min(value => (double?)value.Mean)
        where allowed > 0
        from used in service.Where(value => value.Signal == Signal.Cpu)
        select new SeriesValue(RunSeries.Target, TargetMetricReader.Cpu, RunSeries.Share, SeriesKind.Level, used.Mean / allowed.Value)
        {
            Owner = service.Key,
        };
}
