using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about a target that finished less than the rate asked for.</summary>
internal static class BacklogRules
{
    public static IEnumerable<RunFinding> TargetShouldKeepUp(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        where run.Planned[scenario.Index].IsOpenOnly && run.Judged.RatesOf(scenario.Index).FellBehind == FellBehind.Yes
        let edges = run.Totals.Measured[scenario.Index].Edges
        where edges?.Overdue.Count + edges?.OverdueCut > 0
        let name = scenario.Item.Name
        let asked = run.Judged.ArrivalsDue(name) / run.Judged.GetSpan(name).TotalSeconds
        let finished = run.Judged.GetRate(name)
        where Throughput.FallsShort(finished, asked)
            && LoadRules.WhoseLimit(run, scenario.Index, run.Judged.ArrivalsDue(name), run.Planned[scenario.Index].MaxUsers) is var limit
            && (limit == LimitOwner.Target || run.Totals.Measured[scenario.Index].Dropped == 0)
        let isOpaque = run.Plan.Kind == TestKind.Code && IsMostlyOpaque(run.Totals.Measured[scenario.Index])
        select new GrownBacklog(finished, asked, run.Plan.Scenarios.Length > 1, isOpaque)
        {
            Scenario = name,
            WasOrcaBehind = run.ReportingFellBehind || !run.Judged.Delays.KeptUp(run.Totals.Measured[scenario.Index]),
            Mention = Mention.Context,
            Advice = isOpaque && run.Plan.WarmUp == TimeSpan.Zero
                ? new("warm-up-clients", "If a client library starts slowly, as EF Core does, give the plan a warmUp.")
                : null,
        };

    public static IEnumerable<RunFinding> RunShouldShowABacklog(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let rates = run.Judged.RatesOf(scenario.Index)
        where run.Planned[scenario.Index].IsOpenOnly && rates.FellBehind == FellBehind.Possibly
        let name = scenario.Item.Name
        let inTime = rates.Count(Counted.Iterations, "", hasBacklogGrown: true) / run.Judged.GetSpan(name).TotalSeconds
        let reported = run.Judged.GetRate(name)
        where Throughput.FallsShort(inTime, reported)
        select new PossibleBacklog(inTime, reported, run.Plan.Scenarios.Length > 1)
        {
            Scenario = name,
            Advice = new("lengthen-load", "Run the load several times as long as its slowest iterations take."),
        };

    // Whether most of the iterations' time passed outside requests, streams, polls, think time, and the wait for their start.
    private static bool IsMostlyOpaque(ScenarioMeasurement work) => work.Streams.Count == 0 && work.Polls.Count == 0
        && 2 * work.Requests.Sum(http => (double)(http.Total.Sum + http.Waited.Sum)) <= (double)(work.Active().Sum - work.Lateness.Sum)
        && !work.Requests.Any(http => http.Broken > 0);
}

internal sealed record GrownBacklog(double Finished, double Asked, bool NamesScenario, bool IsOpaque)
    : RunFinding("backlog", Severity.Warning)
{
    public bool WasOrcaBehind { get; init; }

    public override (string, double?)[] Values => [("finishedRate", Finished), ("askedRate", Asked)];

    public override string Describe() =>
        $"{(IsOfDrones || IsOpaque || WasOrcaBehind ? "The run" : "The target")} finished {Rate(Finished)} of the {Rate(Asked)} asked"
        + $"{(NamesScenario ? $" by '{Scenario}'" : "")}."
        + (IsOpaque ? " Orca can't see whether its steps spent their time in the target or in the test's own code." : "");

    public override bool YieldsTo(RunFinding earlier) =>
        earlier is StuckWork || (earlier is DroppedArrivals { UsualTime: not null } or DelayedArrivals && earlier.Scenario == Scenario);
}

internal sealed record PossibleBacklog(double InTime, double Reported, bool NamesScenario)
    : RunFinding("backlog-possible", Severity.Warning)
{
    public override (string, double?)[] Values => [("finishedRate", InTime), ("reportedRate", Reported)];

    public override string Describe() =>
        $"The run was too short to show whether the target kept up{(NamesScenario ? $" with '{Scenario}'" : "")}. "
        + $"Its rate of {Rate(Reported)} includes iterations that ended after the load, and is {Rate(InTime)} without them.";

    public override bool YieldsTo(RunFinding earlier) => earlier is CutByGrace cut && cut.Usual >= cut.Cut && cut.Scenario == Scenario;
}
