using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results.Facts;

/// <summary>What failed in one scenario, and which thresholds cover it.</summary>
internal sealed class FailedWork
{
    /// <summary>The maximum share of failed iterations, unless the plan sets a limit.</summary>
    public const double DefaultLimit = 0.01;

    private readonly List<(Threshold Planned, ThresholdResult Result)> _limits;

    // The failures within thresholds on stages that held.
    private readonly long _iterationsInStages;
    private readonly long _requestsInStages;

    // Each location with limits of its own: its failures under the limits of the whole run, and under all that apply to it.
    private readonly List<(FailedWork Plain, FailedWork Limited)> _locations = [];
    private readonly Func<FailedWork>? _withoutExcusedLocations;

    public FailedWork(RunOutcome run, ImmutableArray<ThresholdResult> results, int scenario, ImmutableArray<Threshold>? thresholds = null)
        : this(run, scenario, FindLimits(run, scenario, (thresholds ?? run.Plan.Thresholds).Zip(results))[""])
    {
        var limits = FindLimits(run, scenario, (thresholds ?? run.Plan.Thresholds).Zip(results));
        foreach (var own in limits.Where(own => own.Key.Length > 0))
        {
            var part = run.In(own.Key);
            _locations.Add((new(part, scenario, limits[""]), new(part, scenario, [.. limits[""], .. own.Where(one => one.Result.Passed)])));
        }

        _withoutExcusedLocations = _locations.Count == 0 || thresholds is not null ? null : () => new(
            run.Outside(limit => limit is { CountsFailures: true, Step: null, IsOfStage: false } && limit.IsAbout(Name)), scenario,
                limits[""]);
    }

    private FailedWork(RunOutcome run, int scenario, IEnumerable<(Threshold Planned, ThresholdResult Result)> limits)
    {
        var (measured, warmUp) = (run.Totals.Measured[scenario], run.Totals.WarmUp[scenario]);
        var isOnlyWarmUp = Tally.OfIterations(measured).Of == 0 && !warmUp.IsEmpty && (run.EndedEarly || warmUp.Finished > 0);
        (Index, Name, Work) = (scenario, run.Plan.Scenarios[scenario].Name, isOnlyWarmUp ? warmUp : measured);
        _limits = [.. limits.Where(limit => !limit.Planned.IsOfStage)];
        var ofStages = limits.Where(one => one is { Planned.IsOfStage: true, Result.Passed: true }).Select(one => one.Planned);
        foreach (var held in ofStages.GroupBy(limit => limit.FindStage(run.Plan, run.Plan.Scenarios[scenario])))
        {
            if (run.Judged.FindStage(held.First(), scenario)?.Measured is not { } stage)
            {
                continue;
            }

            // Drones don't say why the iterations of a stage failed, so all other causes can have been in it.
            var others = Work.Errors.Where(error => !HttpMeasurement.IsOfRequest(error.Key)).Sum(error => error.Value.Count);
            var requests = Math.Max(
                Count(held.Where(limit => !limit.CountsFailures), stage.FailedRequests, stage, part => part.FailedRequests),
                held.Where(limit => limit is { CountsFailures: true, Step: not null }).Select(limit => limit.Step!).Distinct()
                    .Sum(name => stage.Endpoints.GetValueOrDefault(name)?.Failed ?? 0));
            var failed = Count(held.Where(limit => limit.CountsFailures), stage.Failed, stage, part => part.Failed);
            _iterationsInStages += Math.Max(failed, Math.Clamp(stage.Failed - others, 0, requests));
            _requestsInStages += requests;
        }
    }

    public int Index { get; }

    public string Name { get; }

    /// <summary>Gets the work after the warm-up or, if no iteration ended there, that of the warm-up.</summary>
    public ScenarioMeasurement Work { get; }

    public Tally Iterations => Tally.OfIterations(Work);

    /// <summary>Gets the iterations with a failure that no threshold on a step, a stage, a location, or requests counts.</summary>
    public Tally Uncovered => Tally.Among(
        Work,
        Math.Max(0, WithLocations(work => work.EndedUncovered, IsExcused)),
        Math.Max(0, WithLocations(work => work.Work.InterruptedUncovered, IsExcused)));

    private long EndedUncovered
    {
        get
        {
            var ended = Math.Max(0, Work.Failed + Work.CarriedFailed - Work.Covered);
            var inOtherStages = _iterationsInStages == 0 ? ended : Work.Failed + Work.CarriedFailed - _iterationsInStages;
            return Math.Min(ended, inOtherStages);
        }
    }

    /// <summary>Gets whether a threshold counts all failed iterations, so that it replaces the default limit.</summary>
    public bool HasOwnLimit => _limits.Exists(limit => limit.Planned is { CountsFailures: true, Step: null });

    public bool HasBrokenLimit => _limits.Exists(limit => limit.Result is { Passed: false, Undecided: false, Value: not null });

    /// <summary>Gets whether every request got no response, or an unexpected status from 500 on.</summary>
    public bool NoRequestSucceeded =>
        RequestsOfLoad > 0 && !HasOnlyStarts
            && RequestsBeforeStop.Sum(http => http.CountErrors(IsMissingOrServerError)) >= RequestsOfLoad;

    /// <summary>Gets whether all failed iterations ran to their end, and only requests failed in them.</summary>
    public bool HaveAllSurvived => Work.Survived >= Iterations.Count;

    /// <summary>Gets how many failed requests are within thresholds that held.</summary>
    public long AllowedRequests => WithLocations(work => Math.Max(work._requestsInStages, work.CountCoveredRequests()));

    // The errors of an endpoint are its failed requests.
    private IEnumerable<(Threshold Planned, ThresholdResult Result)> RequestLimits => _limits.Where(limit =>
        limit.Planned.Statistic.Kind == StatisticKind.HttpErrors || (limit.Planned.Step is { } name && Work.Endpoints.ContainsKey(name)));

    // A successful login or logout must not hide that nothing else worked.
    private IEnumerable<HttpMeasurement> RequestsBeforeStop =>
        Work.Steps.Where(step => step.Key != StepMeasurement.StopUser).Select(step => step.Value.Http).OfType<HttpMeasurement>();

    // If some users started and then sent nothing, the failed attempts of the others are all the requests of the load.
    private bool HasOnlyStarts => Work.Starting is { Started: > 0, Errors.Count: > 0 }
        && Work.RequestsWithin(StepMeasurement.StartUser).Sum(http => http.Requests) == RequestsBeforeStop.Sum(http => http.Requests);

    private long RequestsOfLoad => RequestsBeforeStop.Sum(http => http.Requests) - Work.AnsweredBeforeLoad;

    /// <summary>Returns whether the failures are too many without some of them. Thresholds on them are judged separately.</summary>
    public bool AreTooMany(long excused) =>
        HasNothingWorked(excused) || (!HasOwnLimit && Uncovered.Without(excused).Share > DefaultLimit);

    /// <summary>Returns whether too many requests that belong to no iteration failed, without some of them.</summary>
    public bool AreTooManyStrays(long excused) =>
        Work.Strays - excused - _requestsInStages > DefaultLimit * Work.Requests.Sum(http => http.Requests);

    /// <summary>Returns whether all iterations or all requests failed.</summary>
    /// <remarks>An iteration has worked if it ran to its end, and a threshold above the default covers its failed requests.</remarks>
    public bool HasNothingWorked(long excused)
    {
        var allowsMore = _limits.Exists(limit => limit.Planned is { InPercent: false } or { Value: > DefaultLimit });
        var allowed = allowsMore ? Math.Min(Work.Survived, Work.Covered) : 0;
        return (Work.Finished > 0 && Work.Passed + allowed == 0 && Iterations.Of > excused) || NoRequestSucceeded;
    }

    /// <summary>Returns the requests to other hosts, without the endpoints whose errors are within a threshold that held.</summary>
    public List<HttpMeasurement> FindOthersWithoutLimit() =>
    [
        .. from row in Work.OtherClients
           where Work.Endpoints.ContainsKey(row.Key) || !_limits.Exists(limit => limit.Planned.Step == row.Key && limit.Result.Passed)
           select row.Value.Http,
    ];

    /// <summary>Finds the requests that broke a threshold on them, or returns null.</summary>
    public List<HttpMeasurement>? FindOverLimit() => RequestLimits
        .Where(limit => limit.Result is { Passed: false, Undecided: false } && limit.Result.Value >= limit.Result.Limit)
        .Select(limit => Work.RequestsWithin(limit.Planned.Step).ToList())
        .FirstOrDefault(requests => requests.Exists(http => http.Failed > 0));

    /// <summary>
    /// Explains why iterations failed, except for one error kind and the drones' limits.
    /// While all thresholds hold, it looks past what they cover.
    /// </summary>
    public FailureCause Explain(string? excused)
    {
        if (!HasBrokenLimit && _withoutExcusedLocations?.Invoke() is { Iterations.Count: > 0 } rest)
        {
            return rest.Explain(excused);
        }

        var isPart = Work.Uncovered.Count > 0 && Work.Covered > 0 && !HasBrokenLimit;
        var errors = (isPart ? Work.Uncovered : Work.AllErrors)
            .Where(error => error.Key != excused && !LimitKind.Contains(error.Key))
            .GroupBy(error => error.Key, error => error.Value)
            .ToDictionary(kind => kind.Key, kind => kind.First() with { Count = kind.Sum(error => error.Count) });
        var covered = _limits.Where(_ => isPart).Select(limit => limit.Planned.Step).ToHashSet();
        var places = Work.Endpoints.Keys.Any(covered.Contains)
            ? Work.Endpoints.ToDictionary(place => place.Key, place => new StepMeasurement(Work.Precision) { Http = place.Value.Http })
            : Work.Steps;
        var steps = places.Where(place => !covered.Contains(place.Key)).Select(place => place.Value).ToList();
        var failed = errors.Values.Sum(error => error.Count);
        return FailureCause.Find(errors, steps, failed, isDown: Iterations.Count == Iterations.Of, Work);
    }

    /// <summary>Returns the limits on a scenario's failures by their location, which is empty for those of the whole run.</summary>
    private static ILookup<string, (Threshold Planned, ThresholdResult Result)> FindLimits(
        RunOutcome run, int scenario, IEnumerable<(Threshold Planned, ThresholdResult Result)> all) => RunOutcome.WithMatches(all)
        .Where(limit => limit.Planned.IsAbout(run.Plan.Scenarios[scenario].Name))
        .Where(limit => limit.Planned.CountsFailures || limit.Planned.Statistic.Kind == StatisticKind.HttpErrors)
        .ToLookup(limit => limit.Planned.Location ?? "");

    /// <summary>Counts the failures of a stage that some thresholds are about. A step's are often its endpoint's too.</summary>
    private static long Count(IEnumerable<Threshold> limits, long all, StageMeasurement stage, Func<StagePart, long> count)
    {
        var names = limits.Select(limit => limit.Step).ToHashSet();
        return names.Contains(null) ? all : Math.Min(all, Math.Max(Sum(stage.Steps), Sum(stage.Endpoints)));

        long Sum(Dictionary<string, StagePart> parts) => parts.Where(part => names.Contains(part.Key)).Sum(part => count(part.Value));
    }

    private static bool IsMissingOrServerError(string kind) =>
        !HttpMeasurement.IsRejection(kind) && kind is not (HttpMeasurement.GraphQl or HttpMeasurement.TooManyRedirects);

    private static bool IsExcused(FailedWork location) => location.HasOwnLimit;

    /// <summary>Counts in all the work, but in each location with limits of its own under those.</summary>
    private long WithLocations(Func<FailedWork, long> count, Func<FailedWork, bool>? isLeftOut = null) =>
        count(this) + _locations.Sum(one => (isLeftOut?.Invoke(one.Limited) == true ? 0 : count(one.Limited)) - count(one.Plain));

    // Each request is in the scenario, in a step, and under an endpoint, so only limits of the same kind add up.
    private long CountCoveredRequests() => RequestLimits.Where(limit => limit.Result.Passed)
        .Select(limit => limit.Planned.Step).Distinct().GroupBy(name => name is null ? (bool?)null : Work.Steps.ContainsKey(name))
        .Select(names => names.Where(name => name is null || !Work.PathOf(name).Skip(1).Any(names.Contains)))
        .Select(outermost => outermost.SelectMany(Work.RequestsWithin).Sum(http => http.Failed)).DefaultIfEmpty().Max();
}

/// <summary>How many of some iterations failed.</summary>
internal readonly record struct Tally(long Count, long Of)
{
    public double Share => Of == 0 ? 0 : (double)Count / Of;

    /// <summary>Counts the iterations that failed after the warm-up, whenever they began.</summary>
    public static Tally OfIterations(ScenarioMeasurement work) =>
        Among(work, work.Failed + work.CarriedFailed, work.InterruptedFailed);

    /// <summary>Counts failures among the iterations that ended. Interrupted ones join them if they failed more often before.</summary>
    public static Tally Among(ScenarioMeasurement work, long ofEnded, long ofInterrupted)
    {
        var ended = new Tally(ofEnded, work.Finished + work.CarriedOk + work.CarriedFailed);
        var all = new Tally(ofEnded + ofInterrupted, ended.Of + Math.Max(ofInterrupted, work.Interrupted));
        return all.Share > ended.Share ? all : ended;
    }

    public Tally Without(long failed) => new(Count - failed, Of - failed);
}
