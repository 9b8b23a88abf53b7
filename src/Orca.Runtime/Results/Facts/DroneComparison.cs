using Orca.Measurement;
using Orca.Measurement.Histograms;

namespace Orca.Results.Facts;

/// <summary>Finds the drones that have nearly all failures or slow times of a kind, while others do well in the same place.</summary>
internal sealed class DroneComparison(RunOutcome run)
{
    // The share of the slow requests, or of one kind of failure, that the named drones must have.
    private const double NearlyAll = 0.9;
    private const int FewestTimes = 20;

    /// <summary>How often chance alone may single out drones.</summary>
    private const double MostChance = 0.01;

    // A request is slow if it takes this many times as long as usual, and this many milliseconds more.
    private const double SlowFactor = 3, SlowExcess = 100, FarSlower = 10;

    /// <summary>The milliseconds from which a difference in distance is no noise.</summary>
    private const double LeastDistance = 20;

    /// <summary>The share of their work during which other drones must have worked too.</summary>
    private const double LeastOverlap = 0.75;

    /// <summary>Gets the failures that belong to some drones, the most frequent first.</summary>
    public List<Concentration> Failures => field ??= FindFailures();

    /// <summary>Gets the slow requests of some drones that their distance doesn't explain, the most frequent first.</summary>
    public List<Concentration> SlowTimes => field ??= FindSlowTimes();

    /// <summary>Returns whether the times above some milliseconds belong to some drones, for whatever reason.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="name">An endpoint or a step.</param>
    /// <param name="milliseconds">The bound.</param>
    public bool AreOfSomeDrones(int scenario, string name, double milliseconds)
    {
        var shares =
            from drone in run.Peers
            let work = drone.Measured(scenario)
            let times = work?.Endpoints.GetValueOrDefault(name)?.Times ?? work?.Steps.GetValueOrDefault(name)?.Service
            where times is not null
            select new Share(drone, new(times.CountAbove((long)(milliseconds * 1e6)), times.Count));

        // A pattern needs only five slow times, and none is better than a wrong one.
        return Concentrate(shares, 10 * MostChance, needsWitness: false) is not null;
    }

    /// <summary>Returns the drones whose distance adds half or more to the usual request of the nearest one.</summary>
    public List<DroneWork> FindFar()
    {
        if (run.Drones.Where(drone => drone.Distance > 0).MinBy(drone => drone.Distance) is not { } nearest)
        {
            return [];
        }

        var usual = nearest.Requests.MaxBy(http => http.Requests)?.FirstByte.ValueAt(50) / 1e6 ?? 0;
        var least = nearest.Distance + Math.Max(LeastDistance, usual / 2);
        return [.. run.Drones.Where(drone => drone.Distance >= least && drone.Host != nearest.Host)];
    }

    private List<Concentration> FindFailures()
    {
        var places = run.Totals.Measured.SelectMany((all, i) => ListRequestPlaces(all, i).Concat(ListTestPlaces(all, i))).ToList();
        return
        [
            .. from place in places
               let shares =
                   run.Peers.Select(drone => new Share(drone, drone.Measured(place.Scenario) is { } own ? place.Count(own) : default))
               let found = Concentrate(shares, MostChance / places.Count)
               where found is not null
               orderby found.Count descending
               select found with { Where = place.Where, Scenario = place.Scenario, IsWaiting = place.IsWaiting },
        ];
    }

    private List<Concentration> FindSlowTimes()
    {
        // Failures are often quick, and so is a proxy that answers by itself. Beside them, healthy drones would look slow.
        var mayDiffer = run.Drones.Exists(drone => !drone.HasNote(ScenarioMeasurement.ProxyNote));
        var drones = run.Peers.Except(Failures.Where(found => !found.IsWaiting).SelectMany(found => found.Drones))
            .Where(drone => !drone.NeverConnected && !(mayDiffer && drone.HasNote(ScenarioMeasurement.ProxyNote))).ToList();
        var endpoints = run.Totals.Measured.SelectMany((work, scenario) => work.Endpoints
            .Where(one => one.Value.Times.Max - one.Value.Times.Min > SlowExcess * 1e6).Select(one => (Scenario: scenario, Name: one.Key)))
            .ToList();
        return [.. endpoints.Select(one => FindSlowTimes(drones, one.Scenario, one.Name, MostChance / endpoints.Count))
            .OfType<Concentration>().OrderByDescending(found => found.Count)];
    }

    private Concentration? FindSlowTimes(List<DroneWork> compared, int scenario, string name, double chance)
    {
        var drones = (from drone in compared
                      let endpoint = drone.Measured(scenario)?.Endpoints.GetValueOrDefault(name)
                      where endpoint?.Times.Count > 0
                      select (Drone: drone, endpoint.Http, endpoint.Times)).ToList();

        // Failures don't show the usual time, because they are often quick.
        var served = drones.FindAll(one => 2 * one.Http.Failed < one.Http.Requests);
        if (drones.Count < 2 || served.Count == 0)
        {
            return null;
        }

        var usual = served.Select(one => (one.Times.ValueAt(50) / 1e6) - one.Drone.Distance).Order().ElementAt(served.Count / 4);
        var slow = Math.Max(SlowFactor * usual, usual + SlowExcess);

        // On a busy target, all drones have some slow requests. These must not hide a drone whose requests are far slower still.
        if ((Above(slow) ?? Above(FarSlower * slow)) is not { Of: >= FewestTimes, Others.Of: >= FewestTimes } found)
        {
            return null;
        }

        var sides = drones.ToLookup(one => found.Drones.Contains(one.Drone), one => one.Times);
        return found with
        {
            Where = $" to {name}",
            Scenario = scenario,
            Times = (ValueAt(sides[true], 100 - (50.0 * found.Count / found.Of)), ValueAt(sides[false], 50)),
        };

        Concentration? Above(double milliseconds) => Concentrate(
            from one in drones
            let bound = (long)((milliseconds + one.Drone.AllowanceFor(scenario, one.Http)) * 1e6)
            select new Share(one.Drone, new(one.Times.CountAbove(bound), one.Times.Count)),
            chance);

        double ValueAt(IEnumerable<Histogram> parts, double percentile)
        {
            var sum = new Histogram(run.Plan.Precision);
            parts.ToList().ForEach(sum.Add);
            return TimeStatistics.Milliseconds(sum.ValueAt(percentile));
        }
    }

    /// <summary>Lists each kind of failure of each endpoint.</summary>
    private static IEnumerable<Place> ListRequestPlaces(ScenarioMeasurement all, int scenario)
    {
        foreach (var (name, endpoint) in all.Endpoints.OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            foreach (var kind in endpoint.Http.Errors.Keys.Where(kind => !HttpMeasurement.IsUnanswered(kind) && !LimitKind.Contains(kind)))
            {
                yield return new(scenario, $" of {name}", work => CountKind(work, name, kind));
            }

            // The end of the load interrupts more requests of a far drone, but they aren't stuck.
            if (endpoint.Http.Errors.Keys.Any(HttpMeasurement.IsUnanswered))
            {
                yield return new(scenario, $" to {name}",
                    work => CountRequests(work, name, Stuck(work) > 0 ? HttpMeasurement.IsUnanswered : HttpMeasurement.IsTimeout),
                    IsWaiting: true);
            }
        }

        static Tally CountRequests(ScenarioMeasurement work, string endpoint, Func<string, bool> isCounted) =>
            work.Endpoints.GetValueOrDefault(endpoint)?.Http is { } http ? new(http.CountErrors(isCounted), http.Requests) : default;

        // A request that failed in another way, or got no answer, doesn't show that its drone is spared this failure.
        static Tally CountKind(ScenarioMeasurement work, string endpoint, string kind)
        {
            var own = CountRequests(work, endpoint, other => other == kind);
            return own.Count > 0 ? own : own with { Of = own.Of - CountRequests(work, endpoint, _ => true).Count };
        }
    }

    /// <summary>Lists each check, and what failed in the test without a request.</summary>
    private static IEnumerable<Place> ListTestPlaces(ScenarioMeasurement all, int scenario)
    {
        foreach (var name in all.Checks.Where(check => check.Value.Failed > 0).Select(check => check.Key))
        {
            yield return new(scenario, $" of the check '{name}'",
                work => work.Checks.GetValueOrDefault(name) is { } check ? new(check.Failed, check.Passed + check.Failed) : default);
        }

        foreach (var kind in all.Errors.Keys.Where(IsOfTest))
        {
            yield return new(scenario, $" with {kind}", work => new(work.Errors.GetValueOrDefault(kind)?.Count ?? 0, work.Started));
        }

        if (all.Steps.GetValueOrDefault(StepMeasurement.StartUser)?.Errors.Keys.Any(IsOfTest) == true)
        {
            yield return new(scenario, " to start a user", work => work.Steps.GetValueOrDefault(StepMeasurement.StartUser) is { } start
                ? new(start.Failed, start.Ok + start.Failed)
                : default);
        }

        if (all.Endpoints.Count == 0 && Stuck(all) > 0)
        {
            yield return new(scenario, "", work => new(Stuck(work), work.Started), IsWaiting: true);
        }

        bool IsOfTest(string kind) => kind != DroneDelays.NoRowLeft && !LimitKind.Contains(kind)
            && (all.Endpoints.Count == 0 || !(HttpMeasurement.IsOfRequest(kind) || HttpMeasurement.IsUnanswered(kind)));
    }

    private static long Stuck(ScenarioMeasurement work) => work.Stuck.Values.Sum(step => step.Since.Count);

    /// <summary>
    /// Splits the drones into those with a high share of bad events, and the others. Returns null unless that split is clear.
    /// </summary>
    private Concentration? Concentrate(IEnumerable<Share> shares, double chance, bool needsWitness = true)
    {
        var all = shares.Where(one => one.Bad.Of > 0).ToList();
        var highest = all.Select(one => one.Bad.Share).DefaultIfEmpty().Max();
        var odd = all.FindAll(one => one.Bad.Count > 0 && 4 * one.Bad.Share >= highest);

        // A drone that was gone for a part of the run says nothing about that part.
        var others = all.Except(odd).Where(one => !needsWitness || one.Bad.Count > 0 || !run.Lost.Contains(one.Drone.Name)).ToList();
        var (own, rest) = (Sum(odd), Sum(others));
        if (own.Count == 0 || rest.Of == 0 || own.Count < NearlyAll * (own.Count + rest.Count) || rest.Share > (1 - NearlyAll) * own.Share)
        {
            return null;
        }

        // An upper bound of Fisher's exact test, for any choice of as many drones.
        var logChance = LogChoose(all.Count, odd.Count) + LogChoose(own.Count + rest.Count, own.Count)
            + LogChoose(own.Of, own.Count) - LogChoose(own.Of + rest.Of, own.Count);
        var found = new Concentration([.. odd.Select(one => one.Drone)], own.Count, own.Of, rest, others.Count);
        return logChance <= Math.Log(chance) && (!needsWitness || WorkedAlongside(found.Drones, others)) ? found : null;

        static Tally Sum(List<Share> some) => new(some.Sum(one => one.Bad.Count), some.Sum(one => one.Bad.Of));
    }

    // In a ramp, the first drone has all users for a while, and meets alone whatever happens then.
    private bool WorkedAlongside(List<DroneWork> odd, List<Share> others)
    {
        var (named, witnesses) = (odd.Select(drone => drone.Name).ToHashSet(), others.Select(one => one.Drone.Name).ToHashSet());
        var intervals = run.Series.Closed.Where(interval => !interval.Correction).Select(interval => interval.Drones).ToList();
        var busy = intervals.ConvertAll(drones => drones.Any(one => one.Started + one.Finished > 0 && witnesses.Contains(one.Drone)));
        var (first, last) = (busy.IndexOf(true) - 1, busy.LastIndexOf(true) + 1);
        var own = intervals.ConvertAll(drones => drones.Where(one => named.Contains(one.Drone)).ToList());

        // Timeouts are counted when they end, which can be long after the load.
        return OverlapsBy(one => one.Started)
            || (own.Exists(drones => drones.Exists(one => one.Failed > 0)) && OverlapsBy(one => one.Failed));

        bool OverlapsBy(Func<DroneFigures, long> count) =>
            own.Where((_, i) => i >= first && i <= last).Sum(drones => drones.Sum(count)) >= LeastOverlap * own.Sum(drones =>
                drones.Sum(count));
    }

    private static double LogChoose(long all, long some) => LogFactorial(all) - LogFactorial(some) - LogFactorial(all - some);

    // Stirling's series.
    private static double LogFactorial(double n) => n < 2 ? 0 : (n * Math.Log(n)) - n + (Math.Log(2 * Math.PI * n) / 2) + (1 / (12 * n));

    private sealed record Share(DroneWork Drone, Tally Bad);

    private sealed record Place(int Scenario, string Where, Func<ScenarioMeasurement, Tally> Count, bool IsWaiting = false);
}

/// <summary>Bad events of one kind, nearly all of which belong to some drones.</summary>
/// <param name="Drones">Those drones.</param>
/// <param name="Count">Their bad events.</param>
/// <param name="Of">All their events in that place.</param>
/// <param name="Others">The same figures of the other drones.</param>
/// <param name="OtherDrones">The number of the other drones.</param>
internal sealed record Concentration(List<DroneWork> Drones, long Count, long Of, Tally Others, int OtherDrones)
{
    /// <summary>Gets the words that follow their name, such as <c> of GET /home</c>.</summary>
    public string Where { get; init; } = "";

    public int Scenario { get; init; }

    /// <summary>Gets whether most of their events in that place are bad.</summary>
    public bool IsMajority => 2 * Count > Of;

    /// <summary>Gets whether the events are timeouts or stuck users.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>Gets, for slow requests, their median and that of the other drones, in milliseconds.</summary>
    public (double Slow, double Usual)? Times { get; init; }
}
