using Orca.Diagnostics.Model;
using Orca.Results;

namespace Orca.Diagnostics.Claims;

/// <summary>What is wrong in a run, by Orca's own figures. Without that, no cause is named. Times are in seconds.</summary>
internal sealed class Trouble(RunFigures run)
{
    // A service compiles code and opens connections for its first requests.
    private const double ColdSeconds = 1.5, ColdShareOfRun = 0.2;
    private const double BeyondMeasured = 1.1, FailingBeyondSlow = 3;

    private readonly List<BrokenLimit> _limits = [.. run.Limits.Where(limit => !limit.IsBrokenByPauses)];

    public bool Exists => _limits is not [] || HasOtherSigns;

    public bool HasOtherSigns => run.IsRateLow || run.LacksUsers || run.HasPattern;

    public double? Limit => _limits.Min(limit => (double?)limit.Limit);

    /// <summary>Gets a little more than the most that the thresholds measured. They aren't about what always takes longer.</summary>
    public double Measured => _limits.Max(limit => (double?)(BeyondMeasured * limit.Measured ?? double.MaxValue)) ?? double.MaxValue;

    public double RequestsPerLimit =>
        NamesEndpoints ? 1 : Math.Max(1, (double)run.Intervals.Sum(interval => interval.Requests) / Math.Max(1, run.Iterations));

    /// <summary>Gets whether the rate was too low because all users were busy, so that all time counts, not only its rise.</summary>
    public bool IsRateBound => run.LacksUsers || run is { IsRateLow: true, IsClosed: true, Thinks: false };

    /// <summary>Gets the run time from which requests count.</summary>
    public double From => Math.Max(run.WarmUp, run.ColdUntil ?? Math.Min(ColdSeconds, ColdShareOfRun * run.RunTime));

    public double OrcaDelay => run.OrcaDelay;

    private bool NamesEndpoints => _limits is not [] && _limits.TrueForAll(limit => limit.Endpoint is not null);

    /// <summary>Returns whether a run that goes on is too slow in an interval, and would fail if it ended there.</summary>
    public static bool IsLikely(RunInterval interval, TimeSpan slowFrom)
    {
        var slowest = interval.Detail?.Traces.Max(request => (TimeSpan?)request.Time);
        var limits = interval.Thresholds.Where(threshold => threshold.Unit is "ms" or "/s").ToList();
        var isStuck = interval.Total is { Response: null, Started: > 0 };
        var fails = limits is [] ? slowest >= FailingBeyondSlow * slowFrom : slowest >= slowFrom && limits.Exists(limit => !limit.Passed);
        return isStuck || (fails && interval.To.TotalSeconds > ColdSeconds);
    }

    public bool IsAbout(string endpoint) => !NamesEndpoints || _limits.Exists(limit => limit.Endpoint == endpoint);
}
