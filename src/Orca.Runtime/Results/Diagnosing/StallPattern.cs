using Orca.Measurement;
using Orca.Results.Text;

namespace Orca.Results.Diagnosing;

/// <summary>Finds whole intervals in which nothing finished, although work was waiting for the target.</summary>
internal static class StallPattern
{
    public const string Kind = "stall";

    // One or two slow requests are outliers.
    private const int FewestWaiting = 3;

    // At the earlier pace, so much would have finished that none is no accident.
    private const int FewestExpected = 8;

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(0.5);

    public static DiagnosisFinding? Find(Course course)
    {
        var gaps = FindGaps(course).Where(gap => IsUnusual(course, gap) && !MayBeOwn(course, gap)).OrderByDescending(gap => gap.Length)
            .ToList();
        if (gaps.Find(gap => HasWaited(course, gap)) is not { } stall)
        {
            return null;
        }

        var (from, to) = (Figures.Clock(stall.From), Figures.Clock(stall.To));
        var isEverywhere = course.Report.Scenarios.Length == 1
            || stall.Moments.TrueForAll(one => one.Interval.Scenarios.All(other => other is { Ok: 0, Steps.IsEmpty: true, Http: null }));
        var where = isEverywhere ? "" : course.Of(course.Iterations, "in");
        var what = stall.Moments.Exists(moment => moment.Finished > 0 || moment.Figures.Http?.Failed > 0) ? "got a response" : "finished";
        var anyStep = course.Steps.Count > 1 ? ", in any step" : "";
        var waited = Waiting(course, stall).Select(request => request.Time).DefaultIfEmpty(stall.Next?.Times?.Max ?? 0).Max();
        var others = gaps.Where(gap => gap != stall && gap.Next?.Times?.Max >= gap.Length).OrderBy(gap => gap.From).ToList();
        string?[] evidence =
        [
            waited >= stall.Length / 2 ? $"Users waited for up to {Figures.Time(waited)}." : null,
            others.Count > 0
                ? $"It also happened at {Figures.Windows([.. others.Select(gap => new RunWindow(gap.From, gap.To))])}."
                : null,
            $"Just before, {Figures.Rate(Math.Round(stall.RateBefore, 1))} {(HasRequests(course) ? "got a response" : "passed")}.",
        ];
        return new()
        {
            Kind = Kind,
            Scenario = isEverywhere ? null : course.Scenario.Name,
            Text = $"Nothing {what}{where} from {from} {(stall.Next is null ? "on" : $"to {to}")}{anyStep}.",
            Evidence = [.. evidence.OfType<string>()],
            From = stall.From,
            To = stall.To,
        };
    }

    private static bool HasRequests(Course course) => !course.Scenario.Measured.Endpoints.IsEmpty;

    private static IEnumerable<Gap> FindGaps(Course course)
    {
        var moments = course.Moments;
        for (var start = 1; start < moments.Count; start++)
        {
            var end = start;
            while (end < moments.Count && Progress(moments[end]) == 0)
            {
                end++;
            }

            // Without load, there is nothing to finish.
            var figures = moments[start].Figures;
            if (end > start && Progress(moments[start - 1]) > 0 && figures.ArrivalsAsked + figures.UserTime.Ticks + figures.Users > 0)
            {
                var before = moments[Math.Max(0, start - 5)..start];
                yield return new(moments[start..end], moments.ElementAtOrDefault(end),
                    before.Sum(Progress) / before.Sum(one => one.Interval.Seconds));
            }

            start = end;
        }

        long Progress(Moment moment) => HasRequests(course) ? moment.Answered : moment.Passed;
    }

    // Users in step with each other leave a gap whenever all of them wait for something that is always slow.
    private static bool IsUnusual(Course course, Gap gap)
    {
        var (work, isOpen) =
            (course.Scenario.Measured, gap.Moments[0].Figures.UsersAsked == 0 && gap.Moments[0].Figures.ArrivalsAsked > 0);
        var times = HasRequests(course) ? work.Endpoints.Select(endpoint => endpoint.Times) : [work.Active ?? work.Response];
        var usual = times.Max(time => isOpen ? time?.Min : time?.P50) ?? 0;
        return gap.To - gap.From >= Shortest && gap.RateBefore * gap.Length / 1e3 >= FewestExpected && 3 * usual < gap.Length;
    }

    // A drone that stood still skips intervals, or is late afterwards.
    private static bool MayBeOwn(Course course, Gap gap) =>
        gap.Moments.Append(gap.Next).OfType<Moment>().Any(moment => !moment.IsWhole || 4 * moment.OwnDelay > gap.Length)
        || course.Report.Drones.Any(drone => 2 * drone.SchedulingDelay?.Max > gap.Length);

    // Otherwise, the users thought or paused, or their requests failed at once.
    private static bool HasWaited(Course course, Gap gap)
    {
        var errors = gap.Moments.SelectMany(moment => moment.Figures.Errors).ToList();
        if (errors.Sum(error => error.Count) >= FewestWaiting)
        {
            return errors.TrueForAll(error => HttpMeasurement.IsTimeout(error.Kind));
        }

        if (gap.Next is null && course.Scenario.Measured is { Stuck: > 0, Interrupted: >= FewestWaiting })
        {
            return true;
        }

        if (HasRequests(course))
        {
            return Waiting(course, gap).Count() >= FewestWaiting;
        }

        var running = course.Moments.TakeWhile(moment => moment.To <= gap.To).Sum(moment => moment.Figures.Started - moment.Finished);
        return running >= FewestWaiting && gap.Next?.Times is { Count: >= FewestWaiting } times && times.Max >= gap.Length;
    }

    /// <summary>Returns those of the slowest requests that waited through at least half of a gap.</summary>
    private static IEnumerable<SlowRequest> Waiting(Course course, Gap gap) =>
        from endpoint in course.Scenario.Measured.Endpoints
        from request in endpoint.Slowest
        let start = request.At.TotalMilliseconds
        where Math.Min(start + request.Time, gap.To.TotalMilliseconds) - Math.Max(start, gap.From.TotalMilliseconds) >= gap.Length / 2
        select request;

    /// <summary>Intervals without progress, the interval after them, and the progress per second before them.</summary>
    private sealed record Gap(List<Moment> Moments, Moment? Next, double RateBefore)
    {
        public TimeSpan From => Moments[0].From;

        public TimeSpan To => Moments[^1].To;

        public double Length => (To - From).TotalMilliseconds;
    }
}
