using Orca.Measurement;
using Orca.Results.Console;

namespace Orca.Results.Judging;

/// <summary>Finds the limits of the drones' processes and machines that a run has met, and says how to raise them.</summary>
internal static class GeneratorLimits
{
    /// <summary>Returns the limits that were met: first the one that ended the load, then by their number of failures.</summary>
    /// <param name="work">The measurements that the verdict is about.</param>
    /// <param name="ended">The <see cref="LimitKind"/> that ended the load, or null.</param>
    public static List<MetLimit> Find(IReadOnlyCollection<ScenarioMeasurement> work, string? ended) =>
    [
        .. from kind in work.SelectMany(KindsOf).Where(LimitKind.Contains).Union(ended is null ? [] : [ended], StringComparer.Ordinal)
           let limit = new MetLimit(kind, work.Sum(scenario => CountFailures(scenario, kind)), EndedLoad: kind == ended)
           where limit.EndedLoad || limit.Failures > 0
           orderby limit.EndedLoad descending, limit.Failures descending, kind
           select limit,
    ];

    /// <summary>Returns how many of some errors the limits have caused.</summary>
    public static long Count(Dictionary<string, ErrorCount> errors) =>
        errors.Where(error => LimitKind.Contains(error.Key)).Sum(error => error.Value.Count);

    /// <summary>Returns what a drone has run out of.</summary>
    public static string NameOf(string kind) => kind switch
    {
        LimitKind.OpenFiles => "open files",
        LimitKind.Ports => "local ports",
        LimitKind.Threads => "threads",
        LimitKind.Memory => "memory",
        LimitKind.Disk => "disk space",
        _ => kind,
    };

    public static string AdviceFor(string kind) => kind switch
    {
        LimitKind.OpenFiles => "Each connection needs one. Raise the hard limit (ulimit -n, or LimitNOFILE), or add drones.",
        LimitKind.Ports => "Reuse connections, allow more ports (net.ipv4.ip_local_port_range on Linux), or use more machines.",
        LimitKind.Threads => "Await instead of blocking, raise the limit (ulimit -u, or the pids limit of a container), or add drones.",
        LimitKind.Memory => "Keep less in the test, raise the limit (--memory-limit of a drone, or that of a container), or add drones.",
        LimitKind.Disk => "Free space on the disk that the test writes to.",
        _ => "Raise that limit, or add drones.",
    };

    private static IEnumerable<string> KindsOf(ScenarioMeasurement work) => work.Errors.Keys
        .Concat(work.Steps.Values.SelectMany(step => step.Errors.Keys))
        .Concat(work.Requests.SelectMany(http => http.Errors.Keys));

    // One failure can count in a request, in its steps, and in its iteration, and the test can catch it anywhere on that way.
    private static long CountFailures(ScenarioMeasurement work, string kind)
    {
        var requests = work.Requests.Sum(http => Of(http.Errors));
        var steps = work.Steps.Values.Select(step => Of(step.Errors)).DefaultIfEmpty().Max();
        return Math.Max(Of(work.Errors), Math.Max(requests, steps));

        long Of(Dictionary<string, ErrorCount> errors) => errors.GetValueOrDefault(kind)?.Count ?? 0;
    }
}

/// <summary>A limit that a run has met.</summary>
/// <param name="Kind">Its <see cref="LimitKind"/>.</param>
/// <param name="Failures">How often a request, a step, or an iteration failed at it.</param>
/// <param name="EndedLoad">Whether a drone ended the load, because its process couldn't have continued.</param>
internal sealed record MetLimit(string Kind, long Failures, bool EndedLoad)
{
    public string Advice => GeneratorLimits.AdviceFor(Kind);

    /// <summary>Returns the sentence for a run whose load ended at a run time.</summary>
    public string Describe(TimeSpan runTime) => EndedLoad
        ? $"The load generator ran out of {GeneratorLimits.NameOf(Kind)}, so Orca ended the load after {Figures.Clock(runTime)}."
        : $"The load generator ran out of {GeneratorLimits.NameOf(Kind)}, which caused {Figures.Count(Failures, "failure")}.";
}
