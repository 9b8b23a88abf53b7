using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about polls without a result, and about work that the end of the grace period cut.</summary>
internal static class UnfinishedRules
{
    public static readonly Advice FinishPolling =
        new("finish-polling", "Check that the target finishes the job. To wait for it, raise 'grace' above the poll's timeout.");

    // The plan asks for each arrival, but only for the time of its users. They are usually in an iteration when that ends.
    private const double NotableShare = 0.01, NotableShareOfUsers = 0.1;

    public static IEnumerable<RunFinding> PollsMustBeDone(RunOutcome run, Judgement judged) =>
        from scenario in run.Plan.Scenarios.Index()
        from polls in run.Judged.PollsOf(scenario.Index)
        let violation = Rules.WasNeverDone(run, scenario.Item.Name, polls) ? judged.Find(Rule.PollsUnfinished, scenario.Item.Name) : null
        where violation is not null || (polls.TimedOut > 0 && WereCaught(run, scenario.Index, polls))
        select new UnfinishedJobs(polls)
        {
            Scenario = scenario.Item.Name,
            Subject = polls.Step,
            Violation = violation,
            Severity = violation is null ? Severity.Warning : Severity.Failed,
            Advice = polls.TimedOut == 0
                ? FinishPolling
                : new("limit-poll-errors", $"To set a limit, add a threshold such as '{scenario.Item.Name}/{polls.Step} errors < 1%'."),
        };

    public static IEnumerable<RunFinding> GraceShouldSuffice(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let work = run.Totals.Measured[scenario.Index]
        let polls = run.Judged.PollsOf(scenario.Index).Where(polls => polls.Cut > 0).MaxBy(polls => polls.Cut)
        let notable = run.Planned[scenario.Index].IsOpen || polls is not null ? NotableShare : NotableShareOfUsers
        where !run.EndedEarly && work is { Finished: > 0, Listening: null } && work.Interrupted > notable * work.Started
        select new CutByGrace(work.Interrupted, work.Started, run.Plan.Grace)
        {
            Scenario = scenario.Item.Name,
            Subject = polls?.Step,
            Usual = run.Judged.RatesOf(scenario.Index).Cut.Count,
            Advice = new("lengthen-grace", "To let them finish, raise 'grace'.")
            {
                WithoutCode = "To let them finish, add --set grace=TIME.",
            },
        };

    // A timeout that fails its iteration, or that a threshold counts, is named there.
    private static bool WereCaught(RunOutcome run, int scenario, UnfinishedPolls polls) =>
        !run.Totals.Measured[scenario].Errors.ContainsKey(UnfinishedPolls.TimeoutKind)
        && !run.Plan.Thresholds.Any(one => one.CountsFailures && one.Covers(polls.Step));
}

internal sealed record UnfinishedJobs(UnfinishedPolls Polls) : RunFinding("polls-unfinished", Severity.Warning)
{
    public override (string, double?)[] Values => [("canceled", Polls.Cut), ("timedOut", Polls.TimedOut), ("done", Polls.Done)];

    public static string Say(UnfinishedPolls polls, string? scenario)
    {
        var some = polls.Done == 0
            ? All(polls.All, "job")
            : $"{Figures.Count(polls.Cut + polls.TimedOut)} of {Figures.Count(polls.All, "job")}";
        return $"{Capitalize(some)} that '{scenario}' polled in step '{polls.Step}' never finished";
    }

    public override string Describe() => $"{Say(Polls, Scenario)}.";

    public override bool YieldsTo(RunFinding earlier) => earlier.Scenario == Scenario
        && (earlier is StuckWork { IsReason: true } ? earlier.Subject == Subject : earlier is FailedIterations && Polls.TimedOut > 0);
}

internal sealed record CutByGrace(long Cut, long Started, TimeSpan Grace) : RunFinding("grace-cut", Severity.Warning)
{
    /// <summary>Gets how many of them had taken no longer than usual.</summary>
    public long Usual { get; init; }

    public override (string, double?)[] Values =>
        [("cut", Cut), ("started", Started), ("usual", Usual), ("grace", Grace.TotalMilliseconds)];

    public override string Describe() =>
        $"The grace period of {Figures.Time(Grace.TotalMilliseconds)} cut {Figures.Count(Cut)} of {Figures.Count(Started, "iteration")} "
        + $"of '{Scenario}'{(Subject is null ? "" : $", which still polled in step '{Subject}'")}."
        + (Usual >= Cut ? $" {(Cut == 1 ? "It" : "They")} had taken no longer than usual." : "");

    public override bool YieldsTo(RunFinding earlier) => earlier.Scenario == Scenario && earlier switch
    {
        StuckWork or UnfinishedIterations or UnfinishedJobs { IsReason: true } => true,
        GrownBacklog => Subject is null,
        _ => false,
    };
}
