using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Comparing;

/// <summary>Finds reasons why runs can't be compared. Each method returns null if there is none.</summary>
internal static class Comparability
{
    public static string? FindObstacle(IReadOnlyList<RunReport> baseline, IReadOnlyList<RunReport> candidate)
    {
        RunReport[] all = [.. baseline, .. candidate];
        return baseline.Count == 0 || candidate.Count == 0 ? "Each build needs at least one complete run."
            : all.GroupBy(run => (run.RunId, run.StartTime)).FirstOrDefault(same => same.Count() > 1) is { } twice ? $"Run {twice.Key.RunId} is given twice."
            : all.Select(run => FindFlaw(run) ?? FindDifference(all[0], run)).FirstOrDefault(reason => reason is not null)
                ?? FindBrokenBaseline(baseline) ?? FindUnusedTarget(all);
    }

    // A client with its own address sends the requests of both sides to one server.
    private static string? FindUnusedTarget(RunReport[] runs) => runs.DistinctBy(run => run.Target).Skip(1).Any()
        ? runs.SelectMany(run => run.Remarks).FirstOrDefault(remark => remark.Code == "target-unused")?.Text
            ?? runs.SelectMany(run => runs.Select(other => FindCrossing(run, other.Target))).FirstOrDefault(text => text is not null)
        : null;

    /// <summary>Finds a request of a run to the target of the other side. The name of its endpoint has that host.</summary>
    private static string? FindCrossing(RunReport run, Uri? other) => (
        from endpoint in run.Scenarios.SelectMany(scenario => scenario.Measured.Endpoints.Concat(scenario.Measured.OtherClients ?? []))
        where other is not null && run.Target is not null && endpoint.Name.Split(' ') is [_, [not '/', ..] address]
            && Uri.TryCreate($"{other.Scheme}://{address}", UriKind.Absolute, out var sentTo) && Hosts.AreSame(sentTo, other)
            && address.Contains('/', StringComparison.Ordinal)
        select $"Run {run.RunId} of {run.Target!.Authority} sent {endpoint.Name} to the other side's target. "
            + "Give that client the address user.Context.Target.").FirstOrDefault();

    /// <summary>Finds why a run says nothing about its target.</summary>
    public static string? FindFlaw(RunReport run) =>
        run.Verdict is Verdict.Aborted or Verdict.Invalid ? $"Run {run.RunId} is {run.Verdict.ToString().ToLowerInvariant()}: {run.Sentence}"
        : run.Reasons.FirstOrDefault(reason => reason is { Verdict: Verdict.Invalid, Threshold: null }) is { } gap ? $"Run {run.RunId} didn't deliver its load: {gap.Text}"
        : OwnLimit.Find(run) is { } limit ? $"Run {run.RunId} met a limit that isn't the target's: {limit.Text}"
        : !run.LoadChanges.IsEmpty ? $"The load of run {run.RunId} was changed by hand."
        : run.Scenarios.All(scenario => Failures.Of(scenario).Worst.All == 0) ? $"Run {run.RunId} measured nothing."
        : null;

    /// <summary>Finds what differs between two runs, other than their target.</summary>
    public static string? FindDifference(RunReport one, RunReport other) =>
        FindOtherPlan(one, other) is { } setting ? $"Runs {one.RunId} and {other.RunId} have different plans: {setting}."
        : ChangedRules.Between(one, other)?.FindObstacle() is { } change ? change
        : DescribeDrones(one) != DescribeDrones(other) ? $"Run {one.RunId} had {DescribeDrones(one)}, but run {other.RunId} had {DescribeDrones(other)}."
        : null;

    /// <summary>Returns whether the requests of some runs were timed by different clocks.</summary>
    public static bool ClocksDiffer(IEnumerable<RunReport> runs) =>
        runs.Select(run => RunSetup.ClockOf(run.Setup)).OfType<RequestClock>().Distinct().Skip(1).Any();

    private static string? FindOtherPlan(RunReport one, RunReport other) =>
        PlanFingerprint.FindDifference(one.Plan, other.Plan, ChangedRules.Between(one, other)?.IdleKeys);

    /// <summary>Two targets that are both down must not pass as the same.</summary>
    public static string? FindBrokenBaseline(IReadOnlyList<RunReport> baseline) =>
        baseline.FirstOrDefault(MostlyFailed) is { } run ? $"The baseline mostly fails in run {run.RunId}: {run.Sentence.Text}" : null;

    /// <summary>Returns whether more than half of any scenario failed.</summary>
    public static bool MostlyFailed(RunReport run) => run.Scenarios.Any(scenario => Failures.Of(scenario).Worst.IsMost);

    private static string DescribeDrones(RunReport run) => string.Join(" and ", run.Drones.Where(drone => drone.Rank is not null).CountBy(drone => drone.Processors).OrderBy(kind => kind.Key)
        .Select(kind => $"{Figures.Count(kind.Value, "drone")} with {Figures.Count(kind.Key, "CPU")}").DefaultIfEmpty("no drones"));
}
