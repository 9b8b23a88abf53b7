using Orca.Measurement;
using Orca.Plans.Schedule;
using Orca.Results.Merging;

namespace Orca.Results.Facts;

/// <summary>Counts the work of one scenario that belongs to its measured time, so that a rate is what the target finished.</summary>
/// <remarks>
/// Under closed load, an iteration across an edge of its user's time counts by the part that lies inside. Under open load, all work of
/// the measured arrivals counts, however late think time or a slow answer makes it. But if the backlog grew, only what was finished in
/// time counts, which is neither in a pause nor after the end. What timed out never counts, and what was interrupted only if it
/// had taken no longer than usual.
/// </remarks>
internal sealed class WorkRates(ScenarioMeasurement work, ScenarioMeasurement warmUp, PlannedLoad planned, RunWindow measured)
{
    private readonly EdgeMeasurement _edges = work.Edges ?? new(work.Precision);
    private FellBehind? _fellBehind;

    /// <inheritdoc cref="JudgedWork.DistanceSpread"/>
    public double DistanceSpread { get; init; }

    /// <summary>Gets each drone's part of the work, if there are several.</summary>
    public List<ScenarioSnapshot> Drones { get; init; } = [];

    public CutWork Cut { get; init; }

    public FellBehind FellBehind => _fellBehind ??= planned.IsOpen && Times.Length > TimeSpan.Zero
        ? new BacklogGrowth(work, warmUp, planned, measured, UsualShareOfOverdue) { Grace = Cut.Grace }.Judge(DistanceSpread, Drones)
        : FellBehind.No;

    /// <summary>Gets the share of the interrupted arrivals, and of the steps and requests that they were in, that rates count.</summary>
    public double CountedShareOfCut => planned.IsOpenOnly && Cut.InRate > 0 ? Cut.InRate / work.Interrupted : 0;

    private double UsualShareOfOverdue => planned.IsOpenOnly && Cut.Count > 0 && _edges.OverdueCut > 0
        ? Math.Clamp(1 - ((double)(work.Interrupted - Cut.Count) / _edges.OverdueCut), 0, 1)
        : 0;

    private LoadTimes Times => field ??= planned.Times.Within(measured.From, measured.To);

    /// <summary>Returns how many iterations, or occurrences of a step, endpoint, or metric, belong to the measured time.</summary>
    public double Count(Counted kind, string name) => Count(kind, name, FellBehind == FellBehind.Yes);

    /// <summary>Returns the same, for a backlog that has grown or not.</summary>
    public double Count(Counted kind, string name, bool hasBacklogGrown)
    {
        var backlog = _edges.Backlogs.GetValueOrDefault(EdgeMeasurement.KeyOf(kind, name)) ?? new();
        var own = (double)CountFinished(work, kind, name) - backlog.Carried;
        if (kind == Counted.Iterations)
        {
            own += (_edges.IterationsCarried - _edges.IterationsOver) / EdgeMeasurement.Whole;
        }
        else if (_edges.EventsOver > 0)
        {
            own *= Math.Max(0, 1 - (_edges.EventsOver / EdgeMeasurement.Whole / Math.Max(1, CountEvents())));
        }

        var all = own + backlog.AtStart;
        var count = hasBacklogGrown ? Math.Min(all, (all - backlog.AtEnd) / ShareWithAnswers(kind, name)) : own + CountCut(kind, name);

        // A counter can go below zero.
        return kind == Counted.Metric ? count : Math.Max(0, count);
    }

    /// <summary>Returns how often something ended, other than by a timeout.</summary>
    public static long CountFinished(ScenarioMeasurement work, Counted kind, string name) => kind switch
    {
        Counted.Iterations => work.Finished - CountTimeouts(work.Errors),
        Counted.Step when work.Steps.GetValueOrDefault(name) is { } step => step.Ok + step.Failed - CountTimeouts(step.Errors),
        Counted.Endpoint when work.Endpoints.GetValueOrDefault(name)?.Http is { } http =>
            http.Requests - http.CountErrors(HttpMeasurement.IsUnanswered),
        Counted.Metric when work.Metrics.GetValueOrDefault(name) is { } metric => metric.Values?.Count ?? metric.Count,
        _ => 0,
    };

    /// <summary>Estimates, during the run, how many iterations the whole measured time can still get.</summary>
    /// <param name="running">The iterations that have started and not ended.</param>
    public double CountReachable(long running)
    {
        var (from, now, end) = (measured.From, measured.To, planned.Scenario.End);
        var soFar = Count(Counted.Iterations, "") + Math.Min(running, CountRunningWithoutBacklog());
        if (planned.IsOpenOnly)
        {
            return soFar + planned.Arrivals(now, end);
        }

        // Closed load goes on at the speed that its users have had.
        var (done, whole) = planned.HasUsers
            ? (planned.UserTime(from, now), planned.UserTime(from, end))
            : (Times.Length, planned.Times.Between(from, end));
        return done > TimeSpan.Zero ? (soFar * (whole / done)) + planned.Arrivals(now, end) : double.PositiveInfinity;
    }

    public static long CountTimeouts(Dictionary<string, ErrorCount> errors) =>
        errors.Where(error => HttpMeasurement.IsTimeout(error.Key)).Sum(error => error.Value.Count);

    private double CountCut(Counted kind, string name) => kind switch
    {
        Counted.Iterations => Cut.InRate,
        Counted.Step => CountedShareOfCut * (work.Steps.GetValueOrDefault(name)?.Interrupted ?? 0),
        Counted.Endpoint when work.Endpoints.GetValueOrDefault(name)?.Http is { } http => CountedShareOfCut * http.Cut,
        _ => 0,
    };

    // Once the first arrivals are back, one that takes longer than all of them is in a backlog.
    private long CountRunningWithoutBacklog()
    {
        var first = planned.Scenario.FirstArrivals(measured.From);
        if (!planned.IsOpenOnly || work.Thinking is not null
            || work.FirstArrivals.Count < Math.Max(1, planned.Arrivals(first.From, first.To)))
        {
            return long.MaxValue;
        }

        var usual = TimeSpan.FromTicks(2 * work.FirstArrivals.ValueAt(50) / 100);
        return planned.Arrivals(measured.To - usual > measured.From ? measured.To - usual : measured.From, measured.To) + 1;
    }

    // Nothing can finish before the quickest of its kind has had its time.
    private double ShareWithAnswers(Counted kind, string name)
    {
        var times = kind switch
        {
            Counted.Iterations => work.Active(ok: true),
            Counted.Step => work.Steps.GetValueOrDefault(name)?.Service,
            Counted.Endpoint => work.Endpoints.GetValueOrDefault(name)?.Http.FirstByte,
            _ => null,
        };
        var quickest = TimeSpan.FromTicks((times?.Min ?? 0) / 100);
        var hadWarmUp = planned.Times.Between(TimeSpan.Zero, measured.From) > TimeSpan.Zero;
        return hadWarmUp || Times.Length == TimeSpan.Zero ? 1 : Math.Max(0.5, 1 - (quickest / Times.Length));
    }

    private long CountEvents() => work.Steps.Keys.Sum(step => CountFinished(work, Counted.Step, step))
        + work.Endpoints.Keys.Sum(endpoint => CountFinished(work, Counted.Endpoint, endpoint))
        + work.Metrics.Values.Sum(metric => metric.Recorded);
}
