using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Rules;

/// <summary>Sums up the captures of each service's instances to its profile, in milliseconds for each request.</summary>
internal sealed class Profiler(RunFigures run, (double From, double To)[] periods)
{
    // Clicks on a circuit aren't requests.
    private readonly bool _hasRequests = !run.HasCircuits && run.Intervals.Any(interval => interval.Requests > 0);

    /// <summary>Prefers the captures of the slow period, and then those after the cold start. Returns null if there are none.</summary>
    public static ServiceProfile[]? Sum(IEnumerable<ServiceView> instances, RunFigures run, Excess? excess, Trouble trouble)
    {
        (double, double)[] slow = excess is null ? [] : [(excess.From, Math.Min(excess.To, run.RunTime))];
        var profiler = new Profiler(run, [.. slow, (trouble.From, run.RunTime), (0, double.MaxValue)]);
        var services = instances.Where(one => one.Captures.Any(capture => capture.Calls is not null)).GroupBy(one => one.Service).ToList();
        var profiles = services.Select(service => profiler.Sum(service.Key, [.. service], CallTree.MaxBytes / services.Count));
        return profiles.Where(profile => profile.Calls is not []).ToArray() is [_, ..] all ? all : null;
    }

    private ServiceProfile Sum(string service, List<ServiceView> instances, int maxBytes)
    {
        var threads = instances.ConvertAll(one =>
            Choose(one.Captures.Where(capture => capture.Calls is not null)
                .Select(capture => new Taken(capture.From, capture.To, Stacks.FindWaits(capture, one).ListPaths()))));
        var awaits = instances.ConvertAll(one =>
            Choose(one.Awaits.Where(capture => capture.Calls is not null)
                .Select(capture => new Taken(capture.From, capture.To, CallTree.Paths(capture.Calls)))));
        var all = threads.Concat(awaits).Where(captures => captures is not []).ToList();
        var isCounted = all.TrueForAll(captures => captures.Sum(Count) > 0);
        var paths = from captures in all
                    let units = isCounted ? captures.Sum(Count) : captures.Sum(capture => capture.Seconds)
                    from capture in captures
                    from path in capture.Paths
                    select path with { Time = 1e3 * path.Time * capture.Seconds / units };
        return new()
        {
            Service = service,
            Per = (isCounted, _hasRequests) switch { (false, _) => "second", (_, true) => "request", _ => "iteration" },
            Sampled = Longest(threads),
            AwaitsSampled = Longest(awaits),
            Count = (long)Math.Round(threads.Max(captures => captures.Sum(Count))),
            Calls = CallTree.Sum(paths, maxBytes),
        };

        static TimeSpan Longest(List<List<Taken>> each) =>
            TimeSpan.FromSeconds(Math.Round(each.Max(captures => captures.Sum(capture => capture.Seconds)), 2));
    }

    private List<Taken> Choose(IEnumerable<Taken> captures) => periods
        .Select(period => captures.Where(one => one.Seconds > 0 && one.Middle >= period.From && one.Middle <= period.To).ToList())
        .FirstOrDefault(chosen => chosen is not [], []);

    // What finished in the seconds around a capture tells the rate during it, also if the load is light or uneven.
    private double Count(Taken capture)
    {
        var near = run.Intervals.Where(one => one.To > capture.From - Instance.Tick && one.From < capture.To + Instance.Tick)
            .Where(one => one.From < run.RunTime).ToList();
        var finished = near.Sum(one => _hasRequests ? one.Requests : one.Finished);
        return finished > 0 ? capture.Seconds * finished / near.Sum(one => one.To - one.From) : 0;
    }

    private sealed record Taken(double From, double To, IEnumerable<CallPath> Paths)
    {
        public double Seconds => To - From;

        public double Middle => (From + To) / 2;
    }
}
