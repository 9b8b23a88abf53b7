using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rule about work that never ended.</summary>
internal static class StuckRules
{
    private static readonly Advice CheckLog = new(
        "check-log-or-allow-stuck",
        "Check the target's log from that time on. If the test means to wait that long, allow it with a threshold on 'stuck'.");

    public static IEnumerable<RunFinding> FewUsersMayBeStuck(RunOutcome run, Judgement judged)
    {
        var most = run.Judged.Stuck.MaxBy(stuck => stuck.Share);
        foreach (var stuck in run.Judged.Stuck)
        {
            var violation = judged.Find(Rule.StuckUsers, stuck.Scenario);
            var breaksThreshold = judged.Violations.Exists(one => one is { IsInDoubt: false, Planned: { Location: null } limit }
                && limit.Statistic.Kind == StatisticKind.Stuck && limit.IsAbout(stuck.Scenario) && stuck.Share >= limit.Value);
            var finding = new StuckWork(stuck)
            {
                ShortGrace = WasCutBeforeTimeout(run, stuck) ? run.Plan.Grace : null,
                HasCode = run.Plan.Kind == TestKind.Code,
                Scenario = stuck.Scenario,
                Subject = stuck.Step,
                Mention = stuck == most ? Mention.Context : Mention.None,
            };
            if (violation is not null || breaksThreshold)
            {
                var advice = stuck.Polls is null ? CheckLog : UnfinishedRules.FinishPolling;
                yield return finding with { Severity = Severity.Failed, Violation = violation, Advice = advice };
            }
            else if (stuck == most)
            {
                yield return finding;
            }
        }
    }

    private static bool WasCutBeforeTimeout(RunOutcome run, StuckUsers stuck)
    {
        var scenario = run.IndexOf(stuck.Scenario);
        var kinds = run.Totals.Measured[scenario].Requests.SelectMany(http => http.Errors.Keys).ToList();
        return stuck.Polls is null && run.Plan.Scenarios[scenario].Http.Timeout > run.Plan.Grace
            && kinds.Contains(HttpMeasurement.Interrupted) && !kinds.Exists(HttpMeasurement.IsTimeout);
    }
}

internal sealed record StuckWork(StuckUsers Users) : RunFinding("stuck-users", Severity.Warning)
{
    /// <summary>Gets the grace, if it canceled requests that their timeout still allowed.</summary>
    public TimeSpan? ShortGrace { get; init; }

    public bool HasCode { get; init; } = true;

    public override (string, double?)[] Values =>
    [
        ("since", Users.Since.TotalMilliseconds), ("times", Users.Times), ("share", Users.Share),
        ("atEnd", Users.AtEnd.Stuck), ("canceled", Users.Canceled.Stuck), ("grace", ShortGrace?.TotalMilliseconds),
    ];

    public override (string Text, string? Effect) Word() => Because is null && ShortGrace is { } grace
        ? (Describe(), $"The grace period of {Figures.Time(grace.TotalMilliseconds)} ended before http.timeout: to wait longer, "
            + (HasCode ? "raise 'grace'." : "add --set grace=TIME."))
        : base.Word();

    public override string Describe()
    {
        var (since, of) = (Figures.Clock(Users.Since), $"of '{Scenario}'");
        var stuck = Users.Step == StepMeasurement.OutsideSteps ? "stuck" : $"stuck in step '{Users.Step}'";
        if (Users.AfterEndOf is { } ended)
        {
            return $"Users {of} were {stuck} from {since} on, when '{ended}' ended.";
        }

        if (Users.Polls is { } polls)
        {
            return $"{UnfinishedJobs.Say(polls, Scenario)}, from {since} on.";
        }

        if (Users.AreMostStuckAtEnd)
        {
            return $"{SomeWere(Users.AtEnd, "user")} {stuck} from {since} on.";
        }

        if (Users.Canceled.Stuck > 0)
        {
            return $"{SomeWere(Users.Canceled, "iteration")} {stuck} from {since} on, until canceled.";
        }

        var share = Users.TimeShare > 0 ? $", for {Figures.Percent(Math.Min(1, Users.TimeShare))} of the users' time" : "";
        return $"A user {of} was {stuck} {(Users.Times == 1 ? "at" : $"{Figures.Count(Users.Times, "time")}, first at")} {since}{share}.";

        string SomeWere((long Stuck, long Of) users, string one)
        {
            var some = users.Stuck >= users.Of ? All(users.Stuck, one) : $"{Figures.Count(users.Stuck)} of {Figures.Count(users.Of, one)}";
            return $"{Capitalize(some)} {of} {(users.Stuck == 1 ? "was" : "were")}";
        }
    }
}
