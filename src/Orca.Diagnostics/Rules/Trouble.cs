using System.Collections.Immutable;
using Orca.Diagnostics.Model;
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

    public static Trouble? Of(RunFigures run)
    {
        var limits = run.Limits;
        var hasOtherSigns = run.IsRateLow || run.LacksUsers || run.HasPattern;
        if (limits is [] && !hasOtherSigns)
        {
            return null;
        }

        return new()
        {
            Limit = limits.Min(limit => (double?)limit.Limit),
            Measured = limits.Max(limit => (double?)(limit.Measured * 1.1 ?? double.MaxValue)) ?? double.MaxValue,
            Endpoints = limits.Any(limit => limit.Endpoint is null) ? [] : [.. limits.Select(limit => limit.Endpoint!)],
            HasOtherSigns = hasOtherSigns,
            IsRateBound = run.LacksUsers || (run.IsRateLow && run.IsClosed && !run.Thinks),
            From = Math.Max(run.WarmUp, run.ColdUntil ?? Math.Min(ColdSeconds, run.RunTime / 5)),
            RequestsPerIteration = Math.Max(1, (double)run.Intervals.Sum(interval => interval.Requests) / Math.Max(1, run.Iterations)),
            OrcaDelay = run.OrcaDelay,
        };
    }
}
