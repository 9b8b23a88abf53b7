using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Finds the thresholds on all scenarios that only concern those that <c>--scenario</c> has left out.</summary>
/// <remarks>A plan doesn't say which scenario has a step. A name counts as another's if only code outside the chosen ones has it.</remarks>
internal static class SkippedThresholds
{
    public static bool Contains(RunOutcome run, Threshold planned, ThresholdResult result)
    {
        // A scenario without a passed iteration may not have come as far as the name.
        if (result.Value is not null || planned.Statistic.IsOfTarget || !ScenarioChoice.MayBeOfOthers(planned, run.Plan)
            || run.Totals.Measured.Any(work => work.ResponseOk.Count == 0)
            || ThresholdEvaluator.FindUnknownLocation(planned, run.Judged) is not null)
        {
            return false;
        }

        if ((planned.Step ?? planned.Statistic.Name) is not { } name)
        {
            return planned.Statistic.Kind is StatisticKind.Checks or StatisticKind.Dropped;
        }

        return run.Judged.Swarm.NamesInCode.ContainsKey(name) && !run.Totals.Measured.Concat(run.Totals.WarmUp).Any(HasName);

        bool HasName(ScenarioMeasurement work) => planned.Statistic switch
        {
            { Kind: StatisticKind.Checks } => work.Checks.ContainsKey(name),
            { Kind: StatisticKind.Metric } => work.Metrics.ContainsKey(name),
            { Of: not null } => work.Streams.ContainsKey(name) || work.Deliveries.ContainsKey(name),
            _ => work.Steps.ContainsKey(name) || work.Endpoints.ContainsKey(name) || work.OtherClients.ContainsKey(name),
        };
    }

    /// <summary>Returns the results that the report shows. While the run goes on, any name can still occur.</summary>
    public static ImmutableArray<ThresholdResult> RemoveFrom(RunOutcome run) =>
        [.. run.Thresholds.Where((result, i) => run.Ending.IsProvisional || !Contains(run, run.Plan.Thresholds[i], result))];
}
