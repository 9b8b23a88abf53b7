using Orca.Measurement;
using Orca.Results.Text;

namespace Orca.Results.Diagnosing;

/// <summary>How one scenario went after the warm-up, interval by interval. Times are in milliseconds.</summary>
internal sealed class ScenarioTimeline(RunReport report, int index)
{
    private const int MostSteps = 20;

    private bool? _usesHttp;

    public RunReport Report => report;

    public int Index => index;

    public ScenarioReport Scenario => report.Scenarios[index];

    /// <inheritdoc cref="ScenarioPeriod.WarmUpFrom"/>
    public TimeSpan WarmUpFrom => Scenario.Period?.WarmUpFrom ?? TimeSpan.Zero;

    public List<Moment> Moments => field ??=
    [
        .. report.Intervals
            .Where(interval => !interval.Correction && index < interval.Scenarios.Length)
            .Where(interval => interval.From >= (Scenario.Period?.MeasuredFrom ?? report.WarmUp))
            .Select(interval => new Moment(interval, interval.Scenarios[index])),
    ];

    /// <summary>Gets whether iterations send requests. A scenario that only logs in or connects with one doesn't count.</summary>
    public bool UsesHttp => _usesHttp ??= Scenario.Measured is { Endpoints.IsEmpty: false } work
        && 2 * work.Endpoints.Sum(endpoint => endpoint.Http.Requests) >= work.Finished;

    /// <summary>Gets the times of iterations, without think time.</summary>
    public Track Iterations => field ??=
        new(null, [.. Moments.Where(moment => moment.IsWhole && moment.Times is not null).Select(one => new Point(one, one.Times!))]);

    /// <summary>Gets the round trip of the farthest drone.</summary>
    public double Farthest => Report.Drones.Max(drone => drone.ConnectTime) ?? 0;

    /// <summary>Gets by how much an iteration's time can depend on the distance of the drone that runs it.</summary>
    public double DistanceSpread => (Farthest - (Report.Drones.Min(drone => drone.ConnectTime) ?? 0))
        * Math.Max(1, Scenario.Measured.Endpoints.Sum(endpoint => endpoint.Http.Requests) / Math.Max(1.0, Scenario.Measured.Started));

    /// <summary>Gets the times of the most frequent steps.</summary>
    public List<Track> Steps => field ??= FindSteps();

    /// <summary>Returns words such as <c> of 'shop/pay'</c>, or nothing for the iterations of the only scenario.</summary>
    public string Of(Track track, string preposition = "of") => (track.Step, Report.Scenarios.Length) switch
    {
        (null, 1) => "",
        (null, _) => $" {preposition} '{Scenario.Name}'",
        (_, 1) => $" {preposition} step '{track.Step}'",
        _ => $" {preposition} step '{Scenario.Name}/{track.Step}'",
    };

    /// <summary>Returns a sentence about the endpoints that a delay has spared, if it has clearly hit all others.</summary>
    public string? DescribeSpared(double delay)
    {
        var endpoints = Scenario.Measured.Endpoints.Where(endpoint => endpoint.Times is not null).ToList();

        // A rare request, such as a login, may not have been sent in the slow period.
        var spared = endpoints.FindAll(endpoint => Growth(endpoint) < 0.05 * delay
            && 2 * endpoint.Http.Requests >= Scenario.Measured.Finished);
        var slowed = endpoints.Except(spared).ToList();
        if (spared.Count == 0 || slowed.Count == 0 || slowed.Exists(endpoint => Growth(endpoint) < 0.25 * delay / slowed.Count))
        {
            return null;
        }

        var p99 = Figures.Time(spared.Max(endpoint => endpoint.Times!.P99));
        return spared.Count <= slowed.Count
            ? $"All endpoints slowed down except {Phrases.List(spared.Select(endpoint => endpoint.Name))}, with a p99 of {p99}."
            : $"Only {Phrases.List(slowed.Select(endpoint => endpoint.Name))} slowed down. The other endpoints had a p99 of at most {p99}.";

        static double Growth(EndpointStatistics endpoint) => endpoint.Times!.P99 - endpoint.Times.Min;
    }

    /// <summary>Returns the value below which a share of some values lies.</summary>
    public static double Quantile(IEnumerable<double> values, double share)
    {
        var sorted = values.Order().ToArray();
        return sorted[Math.Min(sorted.Length - 1, (int)(share * sorted.Length))];
    }

    private List<Track> FindSteps()
    {
        var tracks = Scenario.Measured.Steps.Where(step => step.Name is not (StepMeasurement.StartUser or StepMeasurement.StopUser))
            .Where(step => step.Service is not null).OrderByDescending(step => step.Ok + step.Failed).Take(MostSteps)
            .Select(step => new Track(step.Name, [])).ToList();
        var byName = tracks.ToDictionary(track => track.Step!, StringComparer.Ordinal);
        foreach (var moment in Moments.Where(moment => moment.IsWhole))
        {
            foreach (var step in moment.Figures.Steps.Where(step => step.Service is not null))
            {
                byName.GetValueOrDefault(step.Name)?.Points.Add(new(moment, step.Service!));
            }
        }

        return tracks;
    }
}

/// <summary>One interval of a scenario.</summary>
internal sealed class Moment(RunInterval interval, IntervalFigures figures)
{
    // What began in the warm-up is counted apart, also if it ends later.
    private readonly IntervalFigures _carried =
        interval.WarmUp.FirstOrDefault(other => other.Name == figures.Name) ?? IntervalFigures.None;

    public RunInterval Interval => interval;

    public IntervalFigures Figures => figures;

    public TimeSpan From => interval.From;

    public TimeSpan To => interval.To;

    /// <summary>Gets whether the figures are those of all drones, and of this time only.</summary>
    public bool IsWhole => !interval.Wide && interval.Missing.IsEmpty;

    public TimeStatistics? Times => figures.Active ?? figures.Response;

    public long Finished => figures.Ok + figures.Failed + _carried.Ok + _carried.Failed;

    /// <summary>Gets how many requests got a response.</summary>
    public long Answered => Answers(figures) + Answers(_carried);

    /// <summary>Gets how many iterations and steps passed.</summary>
    public long Passed => Passes(figures) + Passes(_carried);

    /// <summary>Gets how long the drones themselves may have held up work.</summary>
    public double OwnDelay => interval.Drones
        .Select(drone => Math.Max(Math.Max(drone.LatenessP99 ?? 0, drone.SchedulingDelayP99 ?? 0), drone.GcPause.TotalMilliseconds))
        .DefaultIfEmpty().Max();

    /// <summary>Gets whether a drone had no processor time to spare, so that any time may be its own.</summary>
    public bool IsDroneFull => interval.Drones.Any(drone => drone.Cpu >= 0.9);

    private static long Answers(IntervalFigures part) => part.Http is { } http ? http.Requests - http.Broken : 0;

    private static long Passes(IntervalFigures part) => part.Ok + part.Steps.Sum(step => step.Ok);
}

/// <summary>The times of a step or, without one, of iterations, in the whole intervals in which any ended.</summary>
internal sealed record Track(string? Step, List<Point> Points);

internal sealed record Point(Moment Moment, TimeStatistics Times);
