using System.Collections.Immutable;
using Orca.Results;

namespace Orca.Diagnostics.Rules;

/// <summary>What is wrong in a run, by Orca's own figures. Without that, no cause is named. Times are in seconds.</summary>
internal sealed record Trouble
{
    // A service compiles code and opens connections for its first requests.
    private const double ColdSeconds = 1.5;

    /// <summary>Gets the lowest limit of the thresholds on time that failed, or null.</summary>
    public double? Limit { get; init; }

    /// <summary>Gets a little more than the highest time that they measured. They aren't about what always takes longer.</summary>
    public double Measured { get; init; } = double.MaxValue;

    /// <summary>Gets the endpoints that they name, or none if one of them is about more.</summary>
    public ImmutableArray<string> Endpoints { get; init; } = [];

    /// <summary>Gets whether there is a pattern, or too little work was done.</summary>
    public bool HasOtherSigns { get; init; }

    /// <summary>Gets whether the rate was too low because all users were busy, so that all time counts, not only its rise.</summary>
    public bool IsRateBound { get; init; }

    /// <summary>Gets the run time from which requests count.</summary>
    public double From { get; init; }

    public double RequestsPerIteration { get; init; } = 1;

    /// <summary>Gets the p99 of how long Orca's own work waited.</summary>
    public double OrcaDelay { get; init; }

    /// <summary>Returns whether a run that goes on is too slow in an interval, and would fail if it ended there.</summary>
    public static bool IsLikely(RunInterval interval, TimeSpan slowFrom)
    {
        var slowest = interval.Detail?.Traces.Max(request => (TimeSpan?)request.Time);
        var limits = interval.Thresholds.Where(threshold => threshold.Unit is "ms" or "/s").ToList();
        var isStuck = interval.Total is { Response: null, Started: > 0 };
        var fails = limits is [] ? slowest >= 3 * slowFrom : slowest >= slowFrom && limits.Exists(limit => !limit.Passed);
        return isStuck || (fails && interval.To.TotalSeconds > ColdSeconds);
    }

    public static Trouble? Of(RunReport report)
    {
        var failed = report.Thresholds.Where(threshold => !threshold.Passed).ToList();
        bool IsUnknown(ThresholdResult threshold) => threshold.Unknown || (threshold.Value is null && report.Totals.Interrupted > 0);

        var slow = failed.FindAll(threshold => threshold.Unit == "ms" && (IsUnknown(threshold) || threshold.Value >= threshold.Limit));
        var isRateLow = failed.Exists(threshold => threshold.Unit == "/s" && threshold.Value <= threshold.Limit);
        var lacksUsers = report.Reasons.Any(reason => reason.Cause == InvalidCause.UsersExhausted);
        var patterns = (report.Diagnosis?.Patterns ?? []).ToLookup(pattern => pattern.Kind == "cold-start");
        var hasOtherSigns = isRateLow || lacksUsers || patterns[false].Any();
        if (slow is [] && !hasOtherSigns)
        {
            return null;
        }

        var endpoints = report.Scenarios.SelectMany(scenario => scenario.Measured.Endpoints).Select(endpoint => endpoint.Name).ToList();
        var named = slow.ConvertAll(threshold => endpoints.Find(name => name == threshold.Step));
        var requests = report.Intervals.Sum(interval => interval.Total.Http?.Requests ?? 0);
        var iterations = report.Intervals.Sum(interval => interval.Total.Started);
        var isClosed = report.Intervals.Any(interval => interval.Total.UsersAsked > 0);
        var thinks = report.Totals is { Active: { } active, Response: { } response } && active.Mean < response.Mean / 2;
        var cold = patterns[true].Max(pattern => pattern.To?.TotalSeconds) ?? Math.Min(ColdSeconds, report.RunTime.TotalSeconds / 5);
        return new()
        {
            Limit = slow.Min(threshold => (double?)threshold.Limit) / 1e3,
            Measured = slow.Exists(IsUnknown) ? double.MaxValue : (slow.Max(threshold => threshold.Value) * 1.1 / 1e3) ?? double.MaxValue,
            Endpoints = named.Contains(null) ? [] : [.. named!],
            HasOtherSigns = hasOtherSigns,
            IsRateBound = lacksUsers || (isRateLow && isClosed && !thinks),
            From = Math.Max(report.WarmUp.TotalSeconds, cold),
            RequestsPerIteration = Math.Max(1, (double)requests / Math.Max(1, iterations)),
            OrcaDelay = (report.Drones.Max(drone => drone.SchedulingDelay?.P99) ?? 0) / 1e3,
        };
    }
}
