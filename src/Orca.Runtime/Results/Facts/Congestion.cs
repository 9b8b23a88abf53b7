using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;

namespace Orca.Results.Facts;

/// <summary>Says what congested drones can have added to the times of some work, and how much of its load that cost.</summary>
/// <remarks>
/// A slow target's time passes on the drones' <see cref="CongestionClock"/> too. So that clock is only one bound. The other is how often
/// the work waited inside a drone, times the wait of the drones' probes.
/// </remarks>
/// <param name="probes">For how many nanoseconds the probes of all drones waited for their turn.</param>
internal sealed class Congestion(Histogram probes)
{
    /// <summary>How many times their time on the clock the starts can have waited. It misses parts of so short a burst.</summary>
    public const int MarginOfStarts = 3;

    // Below this share, a slow target's times only overlap with the drones' busy moments.
    private const double MostOfTheTime = 0.5;

    // From this share of the work on, the timeouts are no accident of one stall.
    private const double ManyTimeouts = 0.1;

    // A new connection waits once for TCP, and up to twice for TLS. A long body waits whenever a socket's buffer is full.
    private const int WaitsOfConnection = 3, BytesOfWait = 64 * 1024;

    /// <summary>Returns whether a scenario's users ask for a rate, because they think or keep a pace.</summary>
    public static bool HasPauses(Scenario scenario, ScenarioMeasurement work, ScenarioMeasurement warmUp) =>
        scenario.Pace > TimeSpan.Zero || work.Paces > 0
        || work.Thinking is not null || warmUp.Thinking is not null || work.InterruptedThinking > 0;

    /// <summary>Returns whether congestion can explain most of the time in which the iterations were active.</summary>
    public bool Prevails(ScenarioMeasurement work) =>
        Math.Min(work.CongestedTicks, work.Actives * CountMostWaits(work) * probes.ValueAt(95) / 100) > MostOfTheTime * work.ActiveTicks;

    /// <summary>Returns whether congestion delayed a user's start for longer than it can have delayed an iteration.</summary>
    public bool WasWorstInStarts(ScenarioMeasurement work) => FindLongestInStart(work) > CountMostWaits(work) * probes.Max;

    /// <summary>Returns for how many nanoseconds congestion delayed a user's start at most.</summary>
    public static long FindLongestInStart(ScenarioMeasurement work) =>
        work.Steps.GetValueOrDefault(StepMeasurement.StartUser)?.Congested?.Times.Max ?? 0;

    /// <summary>Counts the starts that congestion can have delayed for as long as the slowest failed one took.</summary>
    public static long CountHeldUpStarts(ScenarioMeasurement work) =>
        work.Steps.GetValueOrDefault(StepMeasurement.StartUser) is { Congested.Times: { } delays, NotOk: { Count: > 0 } failed }
            ? delays.CountAbove(failed.Max / MarginOfStarts)
            : 0;

    /// <summary>Estimates for how long users only waited for the drones: for a thread, and inside their iterations.</summary>
    public TimeSpan FindLostTime(ScenarioMeasurement work)
    {
        var waited = work.Actives * Math.Max(1, CountWaits(work)) * probes.ValueAt(95) / 100;
        return new(work.QueuedTicks + (Prevails(work) ? (long)Math.Min(waited, work.CongestedTicks - work.PacedTicks) : 0));
    }

    /// <summary>Returns the largest share of their time that users can have lost in the drones.</summary>
    public static double BoundLostShare(ScenarioMeasurement work)
    {
        // A fixed number of iterations has no planned user time.
        var all = work.UserTime > TimeSpan.Zero ? work.UserTime.Ticks : (double)(work.ServiceOk.Sum + work.ServiceFailed.Sum) / 100;
        return Math.Min(1, (work.QueuedTicks + work.CongestedTicks) / Math.Max(1, all));
    }

    /// <summary>Returns whether congestion caused so many timeouts that it can explain all that stayed unanswered.</summary>
    public bool ExplainsTimeouts(ScenarioMeasurement work) => CountByKind(work) is var (iterations, requests)
        && (iterations > ManyTimeouts * work.Started || requests > ManyTimeouts * work.Requests.Sum(http => http.Requests));

    /// <summary>Counts the timeouts whose time congestion can mostly explain.</summary>
    /// <param name="work">The work of a scenario.</param>
    /// <param name="ofIteration">How many timeouts to count for an iteration that timed out.</param>
    public double CountTimeouts(ScenarioMeasurement work, double ofIteration = 1)
    {
        var (iterations, requests) = CountByKind(work);
        return Math.Max(iterations * ofIteration, requests);
    }

    /// <summary>Estimates the nanoseconds that congestion can have added to a threshold's time.</summary>
    /// <param name="work">The work of the threshold's scenario.</param>
    /// <param name="subject">Whose times they are.</param>
    /// <param name="time">The statistic.</param>
    public double EstimateDelay(ScenarioMeasurement work, (Counted Kind, string Name) subject, Statistic time) =>
        time.Of is not null || subject.Kind == Counted.Metric
            ? 0
            : Math.Min(ReadClock(work, subject, time), BoundDelay(work)) + FindLateness(work, subject, time);

    // A test can catch the timeout of a request. And a client can time out while a complete response waits for its turn.
    private (long Iterations, long Requests) CountByKind(ScenarioMeasurement work)
    {
        var longest = (long)(BoundDelay(work) / MostOfTheTime);
        return (CountOwn(work.CongestedTimeouts), work.Requests.Sum(http => CountOwn(http.CongestedTimeouts)));

        long CountOwn(DelayMeasurement? timeouts) => timeouts?.Times is { } times ? times.Count - times.CountAbove(longest) : 0;
    }

    // Drones don't send the probes from before the load, when most users start.
    private double BoundDelay(ScenarioMeasurement work) => Math.Max(CountMostWaits(work) * probes.Max, FindLongestInStart(work));

    // Of an average iteration.
    private static double CountWaits(ScenarioMeasurement work)
    {
        var ofRequests = work.Requests.Sum(http => http.Requests + ((double)(http.BytesSent + http.BytesReceived) / BytesOfWait));
        return (ofRequests + (WaitsOfConnection * (work.Connections?.Connect.Count ?? 0))) / Math.Max(1, work.Started);
    }

    // Any iteration can be one that connects.
    private static double CountMostWaits(ScenarioMeasurement work) => Math.Max(1, CountWaits(work)) + WaitsOfConnection;

    // A time with think time in it also has the late ends of that.
    private static double FindLateness(ScenarioMeasurement work, (Counted Kind, string Name) subject, Statistic time) =>
        subject.Kind == Counted.Iterations && time is { OfActive: false, OfRequests: null }
            ? 100.0 * work.QueuedTicks / Math.Max(1, work.Finished)
            : 0;

    private static double ReadClock(ScenarioMeasurement work, (Counted Kind, string Name) subject, Statistic time)
    {
        if (subject.Kind == Counted.Endpoint || time.OfRequests is not null)
        {
            var requests = FindRequests(work, subject);
            var delays = new Histogram(work.Precision);
            requests.ForEach(http => delays.Add(http.Congested?.Times ?? new(work.Precision)));
            return At(delays, requests.Sum(http => http.Requests - http.Cut), time);
        }

        if (subject.Kind == Counted.Step)
        {
            return work.Steps[subject.Name] is { Congested: { } ofStep } step ? At(ofStep.Times, step.Ok + step.Failed, time) : 0;
        }

        return work.Congested is { } ofIterations ? At(ofIterations.Times, work.Finished, time) : 0;
    }

    private static List<HttpMeasurement> FindRequests(ScenarioMeasurement work, (Counted Kind, string Name) subject) => subject.Kind switch
    {
        Counted.Endpoint => work.Endpoints.TryGetValue(subject.Name, out var endpoint) ? [endpoint.Http] : [],
        Counted.Step => [.. work.Steps.Keys.Where(step => work.PathOf(step).Contains(subject.Name)).SelectMany(work.RequestsOf)],
        _ => [.. work.Requests],
    };

    // The others had no delay.
    private static double At(Histogram delays, long all, Statistic time)
    {
        var above = all * (100 - time.Percentile) / 100;
        return time.Kind switch
        {
            _ when delays.Count == 0 => 0,
            StatisticKind.Mean => (double)delays.Sum / Math.Max(all, delays.Count),
            StatisticKind.Max => delays.Max,
            StatisticKind.Min => delays.Count >= all ? delays.Min : 0,
            _ => above < delays.Count ? delays.ValueAt(100 * (1 - (above / delays.Count))) : 0,
        };
    }
}
