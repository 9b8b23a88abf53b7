using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Measurement;

namespace Orca.Results;

/// <summary>The merged measurements of all drones in one interval of a run. The intervals of a report add up to its totals.</summary>
public sealed record RunInterval
{
    /// <summary>Gets the interval's number, from 0.</summary>
    public int Number { get; init; }

    /// <summary>Gets the run time at the start of the interval.</summary>
    public required TimeSpan From { get; init; }

    /// <summary>Gets the run time at the end of the interval.</summary>
    public required TimeSpan To { get; init; }

    /// <summary>Gets whether this interval replaces several regular ones, because a drone's measurements were missing between them, or the run had no leader at that time.</summary>
    public bool Wide { get; init; }

    /// <summary>Gets how many intervals, from <see cref="Number"/> on, this one replaces in the report of a long run; otherwise 0.</summary>
    /// <remarks>The delays in <see cref="Drones"/> are then the highest among those intervals.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Merged { get; init; }

    /// <summary>Gets whether this interval contains measurements that arrived after their own intervals had closed. Each leader adds at most one, at the end.</summary>
    public bool Correction { get; init; }

    /// <summary>Gets the drones whose measurements had not arrived when the interval closed.</summary>
    public ImmutableArray<string> Missing { get; init; } = [];

    /// <summary>Gets the figures of all scenarios together, including the warm-up.</summary>
    public IntervalFigures Total { get; init; } = IntervalFigures.None;

    /// <summary>Gets the figures of each scenario, excluding the warm-up, in the order of the plan.</summary>
    public ImmutableArray<IntervalFigures> Scenarios { get; init; } = [];

    /// <summary>Gets the warm-up figures of each scenario that had a warm-up in this interval.</summary>
    public ImmutableArray<IntervalFigures> WarmUp { get; init; } = [];

    /// <summary>Gets the load and health of each drone that reported in this interval. Empty in the first interval after another leader took over.</summary>
    public ImmutableArray<DroneFigures> Drones { get; init; } = [];

    /// <summary>Gets the values of the named series, such as checks and custom metrics, including the warm-up.</summary>
    /// <remarks>A series without a value in this interval is left out. The figures in <see cref="Drones"/> aren't repeated here.</remarks>
    public ImmutableArray<SeriesValue> Series { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets the results of the thresholds at the end of the interval, based on all intervals so far. Only available during the run; empty in reports.</summary>
    [JsonIgnore]
    public ImmutableArray<ThresholdResult> Thresholds { get; init; } = [];

    /// <summary>Gets all measurements of the interval. Not available in reports.</summary>
    internal IntervalDetail? Detail { get; init; }

    internal int NextNumber => Number + Math.Max(1, Merged);

    /// <summary>Gets the length of the interval in seconds. Never zero, so you can divide by it.</summary>
    [JsonIgnore]
    public double Seconds => Math.Max((To - From).TotalSeconds, 1e-7);

    /// <summary>Gets the seconds in which work could finish. The last interval of a run can last longer than that.</summary>
    internal double WorkSeconds =>
        (Total.Ok + Total.Failed) / Total.Rate is > 0 and var seconds && seconds < 0.999 * Seconds ? seconds : Seconds;

    /// <summary>Computes all figures of a scenario in this interval, with steps, checks, metrics, and the histograms of all times.</summary>
    /// <param name="scenario">An item of <see cref="Scenarios"/> or <see cref="WarmUp"/>.</param>
    /// <returns>The figures, or <see langword="null"/> if the interval is part of a report. Only sinks get the details.</returns>
    public WorkStatistics? GetDetails(IntervalFigures scenario)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        return Find(scenario) is { } measured ? WorkStatistics.Create(measured, To - From, withSteps: true, withBuckets: true) : null;
    }

    /// <summary>Computes the figures of each location. Empty if the interval is part of a report: only sinks get them.</summary>
    public IEnumerable<LocationFigures> GetLocations() => (Detail?.Locations ?? []).Select(work => new LocationFigures
    {
        Name = work.Name,
        IsWarmUp = work.IsWarmUp,
        Finished = work.Response.Count,
        Failed = work.Failed,
        Requests = work.Requests,
        FailedRequests = work.FailedRequests,
        Response = TimeStatistics.Create(work.Response, withBuckets: true),
    });

    /// <summary>Gets the <see cref="StepStatistics.Order"/> of a step, which a report doesn't repeat in each interval.</summary>
    internal int GetOrder(IntervalFigures scenario, StepStatistics step) => Find(scenario)?.Steps.GetValueOrDefault(step.Name)?.Order ?? 0;

    /// <summary>Counts the failed starts of users, in one scenario or in all. In closed load, they are no iterations.</summary>
    internal long CountFailedStarts(string? scenario = null) => Scenarios.Concat(WarmUp)
        .Where(figures => scenario is null || figures.Name == scenario).SelectMany(figures => figures.Steps)
        .Where(step => step.Name == StepMeasurement.StartUser).Sum(step => step.Failed);

    private ScenarioMeasurement? Find(IntervalFigures scenario)
    {
        var index = Scenarios.Select(figures => figures.Name).ToList().IndexOf(scenario.Name);
        return (WarmUp.Any(figures => ReferenceEquals(figures, scenario)) ? Detail?.WarmUp : Detail?.Measured)?[index];
    }
}
