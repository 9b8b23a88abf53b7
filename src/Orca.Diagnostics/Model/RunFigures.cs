using System.Collections.Immutable;
using Orca.Results;
using Orca.Results.Diagnosing;
using Orca.Results.Findings;

namespace Orca.Diagnostics.Model;

/// <summary>What the rules read of a report: Orca's own figures. Times are in seconds.</summary>
internal sealed record RunFigures
{
    public double RunTime { get; init; }

    public double WarmUp { get; init; }

    /// <summary>Gets the end of the pattern <c>cold-start</c>, or null.</summary>
    public double? ColdUntil { get; init; }

    /// <summary>Gets whether there is another pattern.</summary>
    public bool HasPattern { get; init; }

    /// <summary>Gets the thresholds on time that failed.</summary>
    public ImmutableArray<BrokenLimit> Limits { get; init; } = [];

    /// <summary>Gets whether a threshold failed because a rate was too low.</summary>
    public bool IsRateLow { get; init; }

    /// <summary>Gets whether arrivals were dropped because all users were busy.</summary>
    public bool LacksUsers { get; init; }

    /// <summary>Gets whether the load was a number of users, and not a rate.</summary>
    public bool IsClosed { get; init; }

    /// <summary>Gets whether most of an iteration is think time.</summary>
    public bool Thinks { get; init; }

    /// <summary>Gets whether the test opened circuits of Blazor Server.</summary>
    public bool HasCircuits { get; init; }

    public long Iterations { get; init; }

    /// <summary>Gets the p99 of how long Orca's own work waited.</summary>
    public double OrcaDelay { get; init; }

    public ImmutableArray<IntervalFigures> Intervals { get; init; } = [];

    public static RunFigures Of(RunReport report)
    {
        var failed = report.Thresholds.Where(threshold => !threshold.Passed).ToList();
        var patterns = (report.Diagnosis?.Patterns ?? []).ToLookup(pattern => pattern.Kind == ColdStartPattern.Kind);
        return new()
        {
            RunTime = report.RunTime.TotalSeconds,
            WarmUp = report.WarmUpEnd.TotalSeconds,
            ColdUntil = patterns[true].Max(pattern => pattern.To?.TotalSeconds),
            HasPattern = patterns[false].Any(),
            Limits = [.. failed.Select(threshold => ReadLimit(threshold, report)).OfType<BrokenLimit>()],
            IsRateLow = failed.Exists(threshold => threshold.Unit == "/s" && threshold.Value <= threshold.Limit),
            LacksUsers = report.Reasons.Any(reason => reason.Cause == InvalidCause.UsersExhausted),
            IsClosed = report.Intervals.Any(interval => interval.Total.UsersAsked > 0),
            Thinks = report.Totals is { Active: { } active, Response: { } response } && active.Mean < response.Mean / 2,
            HasCircuits = report.Scenarios.SelectMany(scenario => scenario.Measured.Endpoints)
                .Any(endpoint => endpoint.Name.EndsWith("/_blazor/negotiate", StringComparison.Ordinal)),
            Iterations = report.Intervals.Sum(interval => interval.Total.Started),
            OrcaDelay = (report.Drones.Max(drone => drone.SchedulingDelay?.P99) ?? 0) / 1e3,
            Intervals = [.. report.Intervals.Select(ReadInterval)],
        };
    }

    /// <summary>Ties the thresholds of steps to the traced actions on circuits, whose endpoints are named after their steps.</summary>
    public RunFigures WithActions(IEnumerable<RequestPath> requests)
    {
        var names = requests.Select(request => (string?)request.Endpoint).ToHashSet();
        return this with { Limits = [.. Limits.Select(one => names.Contains(one.Step) ? one with { Endpoint = one.Step } : one)] };
    }

    private static BrokenLimit? ReadLimit(ThresholdResult threshold, RunReport report)
    {
        var isUnknown = threshold.Unknown || (threshold.Value is null && report.Totals.Interrupted > 0);
        var isTooSlow = isUnknown || threshold.Value >= threshold.Limit;
        if (threshold.Unit != "ms" || !isTooSlow)
        {
            return null;
        }

        var endpoints = report.Scenarios.SelectMany(scenario => scenario.Measured.Endpoints);
        var advice = report.Reasons.FirstOrDefault(reason => reason.Threshold == threshold.Text)?.AdviceCode;
        return new(threshold.Limit / 1e3, isUnknown ? null : threshold.Value / 1e3)
        {
            Endpoint = endpoints.Select(endpoint => endpoint.Name).FirstOrDefault(name => name == threshold.Step),
            Step = threshold.Step,
            IsBrokenByPauses = advice == ThresholdAdvice.UseActiveTime || advice == ThresholdAdvice.RaiseGrace.Code,
        };
    }

    private static IntervalFigures ReadInterval(RunInterval interval)
    {
        var figures = new IntervalFigures(interval.From.TotalSeconds, interval.To.TotalSeconds, interval.Total.Http?.Requests ?? 0);
        return (interval.Total.Active ?? interval.Total.Response) is { } times
            ? figures with { Finished = times.Count, P50 = times.P50 / 1e3, P99 = times.P99 / 1e3 }
            : figures;
    }
}

/// <summary>A threshold on time that failed.</summary>
/// <param name="Limit">Its limit.</param>
/// <param name="Measured">Its value, or null if that is unknown.</param>
internal sealed record BrokenLimit(double Limit, double? Measured)
{
    /// <summary>Gets the endpoint that it is about, or null.</summary>
    public string? Endpoint { get; init; }

    /// <summary>Gets the step or the endpoint that it names, or null.</summary>
    public string? Step { get; init; }

    /// <summary>Gets whether the test's think time breaks it, as the report's advice says.</summary>
    public bool IsBrokenByPauses { get; init; }
}

/// <summary>The requests of an interval, and the times of its iterations without think time.</summary>
internal sealed record IntervalFigures(double From, double To, long Requests)
{
    public long Finished { get; init; }

    public double P50 { get; init; }

    public double P99 { get; init; }
}
