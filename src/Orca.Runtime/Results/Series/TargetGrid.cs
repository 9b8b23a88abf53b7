using Orca.Plans;

namespace Orca.Results.Series;

/// <summary>The times at which the target's metrics are sampled: the end of each step of run time.</summary>
internal static class TargetGrid
{
    /// <summary>Prometheus answers with at most 11,000 points for a series.</summary>
    public const int MostPoints = 10_000;

    public static TimeSpan StepOf(RunPlan plan) => TimeSpan.FromSeconds(Math.Ceiling(plan.Duration.TotalSeconds / MostPoints));
}
