using Orca.Diagnostics.Model;
using Orca.Results;

namespace Orca.Diagnostics.Rules;

/// <summary>What is wrong in a run, by Orca's own figures. Without that, no cause is named. Times are in seconds.</summary>
internal sealed class Trouble(RunFigures run)
{
    // A service compiles code and opens connections for its first requests: for so long, or this share of a short run.
    private const double ColdSeconds = 1.5, ColdShare = 0.2;

    // A threshold isn't about what always takes so many times its value.
    private const double BeyondMeasured = 1.1;

    // Without a threshold, a request fails from so many times the time from which it is slow.
    private const double BeyondSlow = 3;

    private readonly List<BrokenLimit> _limits = [.. run.Limits.Where(limit => !limit.IsBrokenByPauses)];

    public bool Exists => _limits is not [] || HasOtherSigns;

    /// <summary>Gets whether there is a pattern, or too little work was done.</summary>
    public bool HasOtherSigns => run.IsRateLow || run.LacksUsers || run.HasPattern;

    /// <summary>Gets the lowest limit of the thresholds on time that failed, or null.</summary>
    public double? Limit => _limits.Min(limit => (double?)limit.Limit);

    /// <summary>Gets a little more than the highest time that they measured.</summary>
    public double Measured => _limits.Max(limit => (double?)(BeyondMeasured * limit.Measured ?? double.MaxValue)) ?? double.MaxValue;

    /// <summary>Gets how many requests share that limit.</summary>
    public double RequestsPerLimit =>
        NamesEndpoints ? 1 : Math.Max(1, (double)run.Intervals.Sum(interval => interval.Requests) / Math.Max(1, run.Iterations));

    /// <summary>Gets whether the rate was too low because all users were busy, so that all time counts, not only its rise.</summary>
    public bool IsRateBound => run.LacksUsers || run is { IsRateLow: true, IsClosed: true, Thinks: false };

    /// <summary>Gets the run time from which requests count.</summary>
    public double From => Math.Max(run.WarmUp, run.ColdUntil ?? Math.Min(ColdSeconds, ColdShare * run.RunTime));

    public double OrcaDelay => run.OrcaDelay;

    private bool NamesEndpoints => _limits is not [] && _limits.TrueForAll(limit => limit.Endpoint is not null);

    /// <summary>Returns whether a run that goes on is too slow in an interval, and would fail if it ended there.</summary>
    public static bool IsLikely(RunInterval interval, TimeSpan slowFrom)
    {
        var slowest = interval.Detail?.Traces.Max(request => (TimeSpan?)request.Time);
        var limits = interval.Thresholds.Where(threshold => threshold.Unit is "ms" or "/s").ToList();
        var isStuck = interval.Total is { Response: null, Started: > 0 };
        var fails = limits is [] ? slowest >= BeyondSlow * slowFrom : slowest >= slowFrom && limits.Exists(limit => !limit.Passed);
        return isStuck || (fails && interval.To.TotalSeconds > ColdSeconds);
    }

    public bool IsAbout(string endpoint) => !NamesEndpoints || _limits.Exists(limit => limit.Endpoint == endpoint);
}
