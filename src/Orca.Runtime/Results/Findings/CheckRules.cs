using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>The rule about checks that failed.</summary>
internal static class CheckRules
{
    /// <summary>Warns of the check that failed most often, among those that no threshold decides on.</summary>
    /// <remarks>A limit on the number of passed checks says nothing about the failed ones.</remarks>
    public static IEnumerable<RunFinding> ChecksShouldPass(RunOutcome run)
    {
        var failed = (
            from scenario in run.Plan.Scenarios.Index()
            let name = scenario.Item.Name
            from check in run.Totals.Measured[scenario.Index].Checks.OrderBy(check => check.Key, StringComparer.Ordinal)
            where check.Value.Failed > CountDecided(run, name, check.Key)
            select new FailedCheck(check.Value.Failed, check.Value.Failed + check.Value.Passed) { Scenario = name, Subject = check.Key })
            .ToList();
        if (failed.MaxBy(check => check.Failed) is { } worst)
        {
            var isAdvised = NotationRules.ThresholdsShouldSayWhatIsMeant(run)
                .Any(finding => finding is MisreadThreshold { Planned.Statistic.Kind: StatisticKind.Checks });
            var advice = isAdvised ? null : SuggestedThreshold.ToFail(run, worst.Scenario!, "checks");
            yield return worst with { Others = failed.Count - 1, Advice = advice is null ? null : new("limit-checks", advice) };
        }
    }

    private static long CountDecided(RunOutcome run, string scenario, string check)
    {
        var limits = run.Plan.Thresholds.Where(limit => limit.InPercent
            && limit.IsAbout(scenario) && limit.Statistic.Kind == StatisticKind.Checks && (limit.Statistic.Name ?? check) == check);
        return limits.DistinctBy(limit => limit.Location)
            .Sum(limit => run.Judged.For(limit).FindScenario(scenario)!.Checks.GetValueOrDefault(check)?.Failed ?? 0);
    }
}

internal sealed record FailedCheck(long Failed, long Made) : RunFinding("checks-failed", Severity.Warning)
{
    public int Others { get; init; }

    public override (string, double?)[] Values => [("failed", Failed), ("checks", Made), ("otherChecks", Others)];

    public override string Describe() => $"The check '{Subject}' failed {Figures.Count(Failed)} of {Figures.Count(Made, "time")}"
        + (Others > 0 ? $", and {Figures.Count(Others, "other check")} failed too." : ".");
}
