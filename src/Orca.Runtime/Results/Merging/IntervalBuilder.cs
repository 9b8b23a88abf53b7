using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Results.Series;

namespace Orca.Results.Merging;

/// <summary>Computes the figures of an interval from its merged measurements.</summary>
internal sealed class IntervalBuilder(RunStarted started)
{
    public ImmutableArray<PlannedLoad> Planned { get; } = PlannedLoad.CreateAll(started.Plan);

    public SeriesLimit Limit { get; } = new();

    private RunPlan Plan => started.Plan;

    /// <summary>Adds the figures of all scenarios to an interval that has its times, drones, and other series already.</summary>
    public RunInterval Build(RunInterval bounds, MeasuredWork work, ImmutableArray<int> users)
    {
        var seconds = GetRateSeconds(bounds, work);
        var scenarios = ImmutableArray.CreateBuilder<IntervalFigures>(Plan.Scenarios.Length);
        var warmUp = ImmutableArray.CreateBuilder<IntervalFigures>();
        var all = (Response: new Histogram(Plan.Precision), Service: new Histogram(Plan.Precision), Lateness: new Histogram(Plan.Precision), Http: new HttpMeasurement(Plan.Precision));
        for (var i = 0; i < Plan.Scenarios.Length; i++)
        {
            scenarios.Add(BuildScenario(bounds, seconds, i, work.Measured[i], MeasuredPart.Measured, users[i], all));
            if (Plan.WarmUp > TimeSpan.Zero && (IsInWarmUp(bounds, Planned[i].Scenario) || HasWork(work.WarmUp[i])))
            {
                warmUp.Add(BuildScenario(bounds, seconds, i, work.WarmUp[i], MeasuredPart.WarmUp, users[i], all));
            }
        }

        var series = Plan.Scenarios.SelectMany((scenario, i) => WorkSeries.Of(scenario.Name, work.WarmUp[i], work.Measured[i]))
            .Concat(LocationSeries.Of(work.Locations));
        return bounds with
        {
            Series = [.. series.Concat(bounds.Series.Where(value => !WorkSeries.Has(value))).Where(Limit.Admits)],
            Total = BuildTotal(seconds, scenarios, warmUp, all.Response, all.Service, all.Lateness, all.Http) with
            {
                Active = BuildActive([.. work.Measured, .. work.WarmUp]),
            },
            Scenarios = scenarios.MoveToImmutable(),
            WarmUp = warmUp.ToImmutable(),
            Detail = work.ToDetail(),
        };
    }

    /// <summary>Counts the virtual users of each scenario that run now.</summary>
    public ImmutableArray<int> CountUsers(MeasuredWork work, IReadOnlyCollection<LedgerMember> members) =>
    [
        .. Enumerable.Range(0, Plan.Scenarios.Length).Select(scenario =>
            members.Where(member => member is { IsLive: true, LastClosed: not null }).Sum(member => work.FindScenario(member.LastClosed!, scenario)?.Users ?? 0)),
    ];

    public IEnumerable<SeriesValue> CountOpenStreams(MeasuredWork work, IReadOnlyCollection<LedgerMember> members)
    {
        var snapshots = members.Where(member => member.IsLive).Select(member => member.LastClosed).OfType<Snapshot>().ToList();
        return Plan.Scenarios
            .Select((scenario, i) =>
                StreamSeries.CountOpen(scenario.Name, snapshots.Select(one => work.FindScenario(one, i)).OfType<ScenarioSnapshot>()))
            .OfType<SeriesValue>();
    }

    private static bool HasWork(ScenarioMeasurement set) =>
        set.Started + set.Finished + set.Dropped + set.Missed + set.Interrupted > 0 || set.UserTime > TimeSpan.Zero;

    private bool IsInWarmUp(RunInterval bounds, Scenario scenario) =>
        bounds.From < scenario.WarmUpEnd(Plan.WarmUp) && (scenario.Follows is null || bounds.To > scenario.StartAfter);

    private IntervalFigures BuildScenario(
        RunInterval bounds, double seconds, int scenario, ScenarioMeasurement set, MeasuredPart part, int users, (Histogram Response, Histogram Service, Histogram Lateness, HttpMeasurement Http) all)
    {
        var response = set.ResponseOk.Plus(set.ResponseFailed);
        var service = set.ServiceOk.Plus(set.ServiceFailed);
        all.Response.Add(response);
        all.Service.Add(service);
        all.Lateness.Add(set.Lateness);
        var http = HttpMeasurement.Sum(set.Requests, Plan.Precision);
        HttpMeasurement.Figures.AddSince(all.Http, http, null, Plan.Precision);
        var planned = Planned[scenario];
        var warmUpEnd = planned.Scenario.WarmUpEnd(Plan.WarmUp);
        var (from, to) = part == MeasuredPart.WarmUp
            ? (bounds.From, TimeSpan.Min(bounds.To, warmUpEnd))
            : (TimeSpan.Max(bounds.From, warmUpEnd), bounds.To);
        var hasPlan = !bounds.Correction && from < to;
        return new()
        {
            Name = Plan.Scenarios[scenario].Name,
            UsersAsked = bounds.Correction ? 0 : planned.UsersAt(bounds.To - TimeSpan.FromTicks(1)),
            Users = bounds.Correction ? 0 : users,
            ArrivalsAsked = hasPlan ? planned.Arrivals(from, to) : 0,
            Arrivals = planned.ArrivalsStarted(set),
            UserTimeAsked = hasPlan ? planned.UserTime(from, to) : TimeSpan.Zero,
            UserTime = set.UserTime,
            Started = set.Started,
            Dropped = set.Dropped,
            Missed = set.Missed,
            Interrupted = set.Interrupted,
            Ok = set.ResponseOk.Count,
            Failed = set.ResponseFailed.Count,
            Rate = set.Finished / seconds,
            Response = TimeStatistics.CreateForInterval(response),
            Service = TimeStatistics.CreateForInterval(service),
            Active = BuildActive([set]),
            Spread = TimeSpread.Create(response),
            LatenessP99 = P99(set.Lateness),
            Http = BuildHttp(http),
            Errors = [.. ErrorStatistics.Create(set.Errors).Select(error => error with { Sample = null, Drone = null })],
            Steps =
            [
                .. set.Steps.Where(step => step.Value.Ok + step.Value.Failed > 0).OrderBy(step => step.Key, StringComparer.Ordinal).Select(step => new StepStatistics
                {
                    Name = step.Key,
                    Ok = step.Value.Ok,
                    Failed = step.Value.Failed,
                    Rate = (step.Value.Ok + step.Value.Failed) / seconds,
                    Service = TimeStatistics.CreateForInterval(step.Value.Service),
                }),
            ],
            ResponseHistogram = Compress(response),
            ServiceHistogram = Compress(service),
        };
    }

    private IntervalFigures BuildTotal(
        double seconds,
        IReadOnlyList<IntervalFigures> scenarios,
        IReadOnlyList<IntervalFigures> warmUp,
        Histogram response,
        Histogram service,
        Histogram lateness,
        HttpMeasurement http)
    {
        var parts = scenarios.Concat(warmUp).ToList();
        return new()
        {
            Name = "swarm",
            UsersAsked = scenarios.Sum(part => part.UsersAsked),
            Users = scenarios.Sum(part => part.Users),
            ArrivalsAsked = parts.Sum(part => part.ArrivalsAsked),
            Arrivals = parts.Sum(part => part.Arrivals),
            UserTimeAsked = TimeSpan.FromTicks(parts.Sum(part => part.UserTimeAsked.Ticks)),
            UserTime = TimeSpan.FromTicks(parts.Sum(part => part.UserTime.Ticks)),
            Started = parts.Sum(part => part.Started),
            Dropped = parts.Sum(part => part.Dropped),
            Missed = parts.Sum(part => part.Missed),
            Interrupted = parts.Sum(part => part.Interrupted),
            Ok = parts.Sum(part => part.Ok),
            Failed = parts.Sum(part => part.Failed),
            Rate = parts.Sum(part => part.Ok + part.Failed) / seconds,
            Response = TimeStatistics.CreateForInterval(response),
            Service = TimeStatistics.CreateForInterval(service),
            Spread = TimeSpread.Create(response),
            LatenessP99 = P99(lateness),
            Http = BuildHttp(http),
            Errors = [.. parts.SelectMany(part => part.Errors).GroupBy(error => error.Kind, StringComparer.Ordinal)
                .Select(errors => new ErrorStatistics(errors.Key, errors.Sum(error => error.Count), null))
                .OrderByDescending(error => error.Count).ThenBy(error => error.Kind, StringComparer.Ordinal)],
        };
    }

    private static TimeStatistics? BuildActive(ScenarioMeasurement[] sets) => sets.All(set => set.Thinking is null)
        ? null
        : TimeStatistics.CreateForInterval(sets.Select(set => set.Active()).Aggregate((sum, times) => sum.Plus(times)));

    private static HttpStatistics? BuildHttp(HttpMeasurement http) =>
        http.Requests == 0 ? null : HttpStatistics.Create(http)! with { Waited = null, FirstByte = null, Total = null, Errors = [] };

    /// <summary>Computes the figures of one drone from what it did between two snapshots.</summary>
    public DroneFigures BuildDrone(SnapshotDelta delta)
    {
        var health = delta.Health;
        return new()
        {
            Drone = delta.Later.Header.Drone,
            Started = Change(delta, set => set.Started),
            Finished = Change(delta, set => set.Finished),
            Failed = Change(delta, set => set.ResponseFailed.Count),
            Dropped = Change(delta, set => set.Dropped),
            Missed = Change(delta, set => set.Missed),
            Cpu = health.ProcessorShare,
            GcPause = health.GcPause,
            WorkingSet = health.WorkingSet,
            LatenessP99 = P99(MergeLateness(delta)),
            SchedulingDelayP99 = P99(health.SchedulingDelay),
        };
    }

    private static long Change(SnapshotDelta delta, Func<ScenarioMeasurement, long> figure) => Sum(delta.Later, figure) - (delta.Earlier is { } earlier ? Sum(earlier, figure) : 0);

    private static long Sum(Snapshot snapshot, Func<ScenarioMeasurement, long> figure) =>
        snapshot.Scenarios.Sum(scenario => figure(scenario.Measured) + figure(scenario.WarmUp));

    private Histogram MergeLateness(SnapshotDelta delta)
    {
        var lateness = new Histogram(Plan.Precision);
        for (var i = 0; i < delta.Later.Scenarios.Length; i++)
        {
            var now = delta.Later.Scenarios[i];
            var before = delta.Earlier?.Scenarios.FirstOrDefault(scenario => scenario.Name == now.Name);
            lateness.Add(before is null ? now.Measured.Lateness : now.Measured.Lateness.Since(before.Measured.Lateness));
            lateness.Add(before is null ? now.WarmUp.Lateness : now.WarmUp.Lateness.Since(before.WarmUp.Lateness));
        }

        return lateness;
    }

    /// <summary>The seconds to compute rates with.</summary>
    /// <remarks>
    /// A short interval after the load counts as a full one, and so does the sliver that a stop just after a boundary leaves.
    /// Otherwise, their few iterations would look like a burst. The last interval also lasts through the stops of users and the teardown,
    /// in which nothing can finish.
    /// </remarks>
    private double GetRateSeconds(RunInterval bounds, MeasuredWork work)
    {
        var (length, end) = (bounds.To - bounds.From, Planned.Max(load => load.Scenario.End));
        var sets = work.Measured.Concat(work.WarmUp).ToList();
        var longest = TimeSpan.FromMicroseconds(sets.Max(set => Math.Max(set.ResponseOk.Max, set.ResponseFailed.Max)) / 1000);
        var lastEnd = TimeSpan.FromMicroseconds(sets.Max(set => set.Edges?.LastEnds.Max ?? 0));
        var isLast = !bounds.Correction && bounds.To.Ticks % started.Interval.Ticks != 0;
        if (isLast && Plan.Iterations is not null && lastEnd > bounds.From && sets.TrueForAll(set => set.Interrupted == 0))
        {
            return TimeSpan.Max(TimeSpan.Min(lastEnd - bounds.From, length), TimeSpan.Min(longest, started.Interval)).TotalSeconds;
        }

        if (isLast && bounds.From < end && bounds.To > end)
        {
            return TimeSpan.Min(length, end + longest - bounds.From).TotalSeconds;
        }

        var isSliver = bounds.To < end && length < started.Interval / 10;
        return bounds.From >= end || isSliver ? TimeSpan.Max(length, started.Interval).TotalSeconds : bounds.Seconds;
    }

    private static ReadOnlyMemory<byte> Compress(Histogram times) => times.Count == 0 ? default : HdrEncoding.EncodeCompressed(times);

    private static double? P99(Histogram times) => times.Count == 0 ? null : TimeStatistics.Milliseconds(times.ValueAt(99));
}
