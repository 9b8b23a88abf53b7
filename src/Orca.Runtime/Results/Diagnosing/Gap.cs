using Orca.Measurement;

namespace Orca.Results.Diagnosing;

/// <summary>Intervals in which a scenario got no response or, if it doesn't use HTTP, in which no step or iteration passed.</summary>
/// <param name="Timeline">The scenario.</param>
/// <param name="Moments">The intervals.</param>
/// <param name="Next">The interval after them, or null if the gap lasts to the latest one.</param>
/// <param name="RateBefore">The progress per second before them.</param>
internal sealed record Gap(ScenarioTimeline Timeline, List<Moment> Moments, Moment? Next, double RateBefore)
{
    // One or two slow requests are outliers.
    private const int FewestWaiting = 3;

    // At the earlier pace, so much would have finished that none is no accident.
    private const int FewestExpected = 8;

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan ShortestWhileRunning = TimeSpan.FromSeconds(2);

    public TimeSpan From => Moments[0].From;

    public TimeSpan To => Moments[^1].To;

    /// <summary>Gets the length in milliseconds.</summary>
    public double Length => (To - From).TotalMilliseconds;

    /// <summary>Gets whether nothing finished although users waited for the target. Reports and the dashboard both go by this.</summary>
    public bool IsStall => (IsUnusual && HaveUsersWaited()) || AreUsersStillWaiting();

    /// <summary>Gets whether it is too long for the scenario's pace, and for its usual times.</summary>
    public bool IsUnusual
    {
        get
        {
            // Users in step with each other leave a gap whenever all of them wait for something that is always slow.
            var isOpen = Moments[0].Figures is { UsersAsked: 0, ArrivalsAsked: > 0 };
            var times = Timeline.UsesHttp ? Work.Endpoints.Select(endpoint => endpoint.Times) : [Work.Active ?? Work.Response];
            var usual = times.Max(time => isOpen ? time?.Min : time?.P50) ?? 0;
            return To - From >= Shortest && RateBefore * Length / 1e3 >= FewestExpected && 3 * usual < Length;
        }
    }

    /// <summary>Gets those of the slowest requests that waited through at least half of the gap.</summary>
    public IEnumerable<SlowRequest> Waiting =>
        from endpoint in Work.Endpoints
        from request in endpoint.Slowest
        let start = request.At.TotalMilliseconds
        where Math.Min(start + request.Time, To.TotalMilliseconds) - Math.Max(start, From.TotalMilliseconds) >= Length / 2
        select request;

    /// <summary>Gets how many iterations haven't ended yet. That is none after a run.</summary>
    public long Running => Work.Started - Work.Finished - Work.Interrupted;

    private WorkStatistics Work => Timeline.Scenario.Measured;

    // A drone that stood still skips intervals, or is late afterwards.
    private bool MayBeOwn => Moments.Append(Next).OfType<Moment>().Any(moment => !moment.IsWhole || 4 * moment.OwnDelay > Length)
        || Timeline.Report.Drones.Any(drone => 2 * drone.SchedulingDelay?.Max > Length);

    /// <summary>Returns the gaps of a scenario in order, except those that its drones may have caused.</summary>
    public static IEnumerable<Gap> FindAll(ScenarioTimeline timeline)
    {
        var moments = timeline.Moments;
        var load = timeline.Report.Completeness.Scenarios.FirstOrDefault(one => one.Name == timeline.Scenario.Name);
        var isOpen = load is not { IterationsPlanned: > 0 } && moments.Exists(moment => moment.Figures.ArrivalsAsked > 0);
        for (var start = 1; start < moments.Count; start++)
        {
            var end = start;
            while (end < moments.Count && Progress(moments[end]) == 0)
            {
                end++;
            }

            if (Progress(moments[start - 1]) > 0 && moments[start..end].Exists(HasLoad))
            {
                var before = moments[Math.Max(0, start - 5)..start];
                var rate = before.Sum(Progress) / before.Sum(one => one.Interval.Seconds);
                if (new Gap(timeline, moments[start..end], moments.ElementAtOrDefault(end), rate) is { MayBeOwn: false } gap)
                {
                    yield return gap;
                }
            }

            start = end;
        }

        long Progress(Moment moment) => timeline.UsesHttp ? moment.Answered : moment.Passed;

        // After the last arrival, users only wait for what they have sent. Fixed iterations show in nothing but their users.
        bool HasLoad(Moment moment) =>
            moment.Figures.ArrivalsAsked + moment.Figures.UserTime.Ticks > 0 || (moment.Figures.Users > 0 && !isOpen);
    }

    // Otherwise, the users thought or paused, or their requests failed at once.
    private bool HaveUsersWaited()
    {
        var errors = Moments.SelectMany(moment => moment.Figures.Errors).ToList();
        if (errors.Sum(error => error.Count) >= FewestWaiting)
        {
            return errors.TrueForAll(error => HttpMeasurement.IsTimeout(error.Kind));
        }

        if (Next is null && Work is { Stuck: > 0, Interrupted: >= FewestWaiting })
        {
            return true;
        }

        if (Timeline.UsesHttp)
        {
            return Waiting.Count() >= FewestWaiting;
        }

        var running = Timeline.Moments.TakeWhile(moment => moment.To <= To).Sum(moment => moment.Figures.Started - moment.Finished);
        return running >= FewestWaiting && Next?.Times is { Count: >= FewestWaiting } times && times.Max >= Length;
    }

    // A wait has no figures until it ends. But a user isn't just thinking if its iteration takes twice as long as any did before.
    private bool AreUsersStillWaiting()
    {
        if (Next is not null || Work.Response is not { } times)
        {
            return false;
        }

        var since = Moments.FindLastIndex(moment => To - moment.From >= ShortestWhileRunning
            && (To - moment.From).TotalMilliseconds > 2 * times.Max);
        return since >= 0 && Running > Moments[since..].Sum(moment => moment.Figures.Started);
    }
}
