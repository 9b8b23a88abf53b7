using Orca.Plans.Schedule;

namespace Orca.Plans;

/// <summary>The limits of a plan. They are high enough for any swarm, and low enough that the integer arithmetic of schedules can't overflow.</summary>
/// <remarks>
/// <see cref="RateSegment"/> counts rates in millionths per second (a, b ≤ 10¹²) and time in ticks (D ≤ 7 days &lt; 6.05·10¹²).
/// The integral of the rate is at most (a + b)·D &lt; 1.21·10²⁵ units. The largest product is that times D, below 7.4·10³⁷ &lt; 2¹²⁷ ≈ 1.7·10³⁸.
/// User time is at most 10⁶ users · 6.05·10¹² ticks &lt; 2⁶³ ≈ 9.2·10¹⁸.
/// </remarks>
internal static class PlanLimits
{
    /// <summary>The highest rate, in arrivals per second.</summary>
    public const decimal MaxRate = 1_000_000m;

    /// <summary>Rates have at most six decimals, so they are whole numbers of millionths.</summary>
    public const int MicrosPerUnit = 1_000_000;

    /// <summary>The most users of a users or iterations stage.</summary>
    public const int MaxUsers = 1_000_000;

    /// <summary>The most users that rate stages can use: the arrivals of 2 s at the highest rate.</summary>
    public const int MaxRateUsers = 2_000_000;

    /// <summary>The lowest default for <see cref="Scenario.MaxUsers"/>.</summary>
    public const int MinDefaultRateUsers = 100;

    /// <summary>The highest default for <see cref="Scenario.MaxUsers"/>.</summary>
    public const int MaxDefaultRateUsers = 20_000;

    public const long MaxIterations = 1_000_000_000_000;

    public const int MaxDrones = 10_000;

    public const int MaxLocations = 100;

    public const int MaxStages = 1_000;

    public const int MaxScenarios = 100;

    public const decimal MinWeight = 0.001m, MaxWeight = 1_000_000m;

    public const int MaxTargetMetrics = 20;

    /// <summary>The most series that the query of one target metric can give.</summary>
    public const int MaxTargetSeries = 50;

    public const int MaxThresholds = 1_000;

    public const int MaxParameters = 1_000;

    public const int MaxTags = 100;

    /// <summary>The most characters in a name.</summary>
    public const int MaxNameLength = 100;

    /// <summary>The most characters in a parameter, a tag, a threshold, or the target.</summary>
    public const int MaxTextLength = 16_384;

    public const int MaxLinkLength = 2_000;

    /// <summary>The most characters in a layer.</summary>
    public const int MaxLayerLength = 4 * 1024 * 1024;

    /// <summary>The longest time from the start of the run to the end of a scenario.</summary>
    public static TimeSpan MaxScenarioDuration { get; } = TimeSpan.FromDays(7);
}
