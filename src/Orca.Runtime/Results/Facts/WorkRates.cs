using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans.Schedule;
using Orca.Results.Merging;

namespace Orca.Results.Facts;

/// <summary>Counts the work of one scenario that belongs to its measured time, so that a rate is what the target finished.</summary>
/// <remarks>
/// Under closed load, an iteration across an edge of its user's time counts by the part that lies inside. Under open load, all work of
/// the measured arrivals counts, however late think time or a slow answer makes it. But if the backlog grew, only what was finished in
/// time counts, which is neither in a pause nor after the end. What timed out or was interrupted never counts.
/// </remarks>
internal sealed class WorkRates(ScenarioMeasurement work, ScenarioMeasurement warmUp, PlannedLoad planned, RunWindow measured)
{
    private const double UsualPercentile = 90;
    private const double NotableShare = 0.01;

    // A rise of the mean time is notable from this share of the measured time, and certain from this many standard errors.
    private const double NotableRise = 0.05, CertainRise = 2.5;

    private readonly EdgeMeasurement _edges = work.Edges ?? new(work.Precision);
    private bool? _hasBacklogGrown;
    private long? _usualTime;

    /// <summary>Gets whether clearly more arrivals were left at the end than the times of the first ones explain.</summary>
    public bool HasBacklogGrown => _hasBacklogGrown ??= planned.IsOpen && (AreTooManyLeft() || HaveLongTimesRisen(CertainRise));

    /// <summary>Gets whether the times rose as in a backlog, but there are too few to rule out chance.</summary>
    public bool MayBacklogHaveGrown => planned.IsOpen && !HasBacklogGrown && HaveLongTimesRisen(errors: 0);

    private LoadTimes Times => field ??= planned.Times.Within(measured.From, measured.To);

    // Two slow answers make no backlog, unless they are more than a tenth of all.
    private int Outliers => work.Started < 20 ? 1 : 2;

    // The first arrivals show the times without a backlog, unless the warm-up shows that the target had frozen by then.
    private Histogram Undisturbed => field ??= work.FirstArrivals.Count > 0 && warmUp.Active(ok: true) is { Count: >= 10 } before
        && work.FirstArrivals.ValueAt(UsualPercentile) > Math.Max(1e9, 10.0 * before.ValueAt(UsualPercentile))
        ? before
        : work.FirstArrivals;

    // A load that begins very slowly has no first arrivals.
    private long UsualTime => _usualTime ??= Undisturbed.Count == 0
        ? 2 * work.Active(ok: true).Min
        : (long)(Undisturbed.ValueAt(UsualPercentile) * Margin);

    // The fewer first arrivals there are, the less they show of the slow ones. But times that rose all along are no matter of chance.
    private double Margin => warmUp.Active(ok: true) is { Count: >= 3 } before && before.Max < Undisturbed.Min
        && Undisturbed.Max < work.Active(ok: true).ValueAt(50) ? 1 : 1 + (1 / Math.Sqrt(Undisturbed.Count));

    /// <summary>Returns how many iterations, or occurrences of a step, endpoint, or metric, belong to the measured time.</summary>
    public double Count(Counted kind, string name) => Count(kind, name, HasBacklogGrown);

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
        var count = hasBacklogGrown ? Math.Min(all, (all - backlog.AtEnd) / ShareWithAnswers(kind, name)) : own;

        // A counter can go below zero.
        return kind == Counted.Metric ? count : Math.Max(0, count);
    }

    /// <summary>Returns how often something ended, other than by a timeout.</summary>
    public static long CountFinished(ScenarioMeasurement work, Counted kind, string name) => kind switch
    {
        Counted.Iterations => work.Finished - CountTimeouts(work.Errors),
        Counted.Step when work.Steps.GetValueOrDefault(name) is { } step => step.Ok + step.Failed - CountTimeouts(step.Errors),
        Counted.Endpoint when work.Endpoints.GetValueOrDefault(name)?.Http is { } http =>
            http.Requests - http.CountErrors(error => error == HttpMeasurement.Interrupted || HttpMeasurement.IsTimeout(error)),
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

    private static long CountTimeouts(Dictionary<string, ErrorCount> errors) =>
        errors.Where(error => HttpMeasurement.IsTimeout(error.Key)).Sum(error => error.Value.Count);

    // Once the first arrivals are back, one that takes longer than all of them is in a backlog.
    private long CountRunningWithoutBacklog()
    {
        var first = planned.Scenario.FirstArrivals(measured.From);
        if (!planned.IsOpenOnly || work.Thinking is not null
            || work.FirstArrivals.Count < Math.Max(1, planned.Arrivals(first.From, first.To)))
        {
            return long.MaxValue;
        }

        return CountArrivalsInLast(2 * work.FirstArrivals.ValueAt(50), (measured.From, measured.To)) + 1;
    }

    private bool AreTooManyLeft() =>
        CountLeftOver() is var left && left > NotableShare * work.Started && left > Outliers + (2 * ExpectLeftOver());

    // A full link or processor is shared by all open requests, so the later arrivals hold up the first ones too. If these outlast
    // their part of the run, they don't show the time without a backlog. Then only the rise of the times does.
    private bool HaveLongTimesRisen(double errors)
    {
        var first = planned.Scenario.FirstArrivals(measured.From);
        if (_edges.Overdue.Count <= Outliers || UsualTime <= (first.To - first.From).TotalNanoseconds)
        {
            return false;
        }

        var all = work.Active();
        return HasRisenSince(work.FirstArrivals) || (warmUp.Active() is { Count: >= 10 } before && HasRisenSince(before));

        bool HasRisenSince(Histogram earlier) => earlier.Count > 0 && all.Mean - earlier.Mean is var rise
            && rise > NotableRise * Times.Length.TotalNanoseconds
            && rise > errors * Math.Sqrt(Math.Max(Variance(all), Variance(earlier)) / earlier.Count);
    }

    private static double Variance(Histogram times) =>
        times.Buckets.Sum(bucket => bucket.Count * Math.Pow(bucket.Lowest - times.Mean, 2)) / times.Count;

    // An arrival isn't in a backlog because the drone started it late, or because its user was new and had to log in.
    private long CountLeftOver()
    {
        var start = work.Steps.GetValueOrDefault(StepMeasurement.StartUser)?.Service is { Count: > 0 } starts ? starts.ValueAt(25) : 0;
        var usual = UsualTime + start + (work.Lateness.Count == 0 ? 0 : work.Lateness.ValueAt(99));
        var late = _edges.Overdue.Buckets.Where(bucket => bucket.Lowest > usual).Sum(bucket => bucket.Count);
        var timeouts = Math.Max(CountTimeouts(work.Errors), work.Requests.Sum(http => CountTimeouts(http.Errors)));
        return late + _edges.OverdueCut + timeouts + work.Dropped;
    }

    // Each hundredth of the first arrivals that took longer than usual stands for as many of the last ones.
    private double ExpectLeftOver() => Undisturbed.Count == 0 ? 0 : Enumerable.Range(0, 100 - (int)UsualPercentile)
        .Select(i => Math.Max(0, Undisturbed.ValueAt(UsualPercentile + i + 0.5) - UsualTime))
        .Sum(longer => Times.Periods.Sum(period => CountArrivalsInLast(longer, period)) / 100.0);

    private long CountArrivalsInLast(long nanoseconds, (TimeSpan From, TimeSpan To) period) =>
        planned.Arrivals(TimeSpan.FromTicks(Math.Max(period.From.Ticks, period.To.Ticks - (nanoseconds / 100))), period.To);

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
