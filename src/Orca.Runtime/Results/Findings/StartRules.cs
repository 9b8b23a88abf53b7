using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about users that couldn't start.</summary>
internal static class StartRules
{
    /// <summary>A few such users are a warning, and so are starts that succeeded at a later attempt.</summary>
    public static IEnumerable<RunFinding> UsersMustStart(RunOutcome run, Judgement judged) =>
        from scenario in run.Plan.Scenarios.Index()
        let starts = new StartWork(run, scenario.Index)
        where starts.HaveFailed
        select Create(run, starts, judged.Find(Rule.StartsFailed, scenario.Item.Name)) with { Scenario = scenario.Item.Name };

    private static RunFinding Create(RunOutcome run, StartWork starts, Violation? violation)
    {
        if (violation is { Gap: DataGap.LostRows })
        {
            return new LostRows(starts.Failed, Iterations: null) { Violation = violation };
        }

        var (users, cause) = (starts.Users, FailureCause.Find(starts.Errors, starts.Steps, starts.Failed, isDown: starts.Step?.Ok == 0));
        var finding = new FailedStarts(cause, starts.Failed, users.Tried - users.Started, users.Tried);
        return starts.AreAllowed ? finding : finding with
        {
            Severity = violation is null ? Severity.Warning : Severity.Failed,
            Violation = violation,
            Mention = Mention.Aside,
            Advice = Advise(run, cause, starts),
            Requests = (cause.Request ?? FailedRequest.From(users.Request), cause.Request is null ? 0 : cause.Count),
            Limit = cause.IsOutOfRows ? LimitOwner.Test : LimitOwner.Target,
        };
    }

    // If others have started, the data is the likely difference, and --once would try only the first row.
    private static Advice Advise(RunOutcome run, FailureCause cause, StartWork starts) => starts switch
    {
        { Users: { Started: > 0, Rows: { } rows } } when cause.Advice.Code is Advice.RunOnce or Advice.CheckLogin =>
            new("check-row", $"Check {rows}, which a failed start took."),

        // An exception has another kind, and expecting the status wouldn't keep it from being thrown.
        _ when starts.Errors.ContainsKey(HttpMeasurement.StatusPrefix + cause.Kind) => FailureRules.WithExpectation(run, cause),
        _ => cause.Advice,
    };
}

internal sealed record FailedStarts(FailureCause Failure, long Attempts, long NotStarted, long Users)
    : RunFinding("starts-failed", Severity.Note)
{
    public override (string, double?)[] Values => [("failed", Attempts), ("notStarted", NotStarted), ("users", Users)];

    public override string Describe()
    {
        var starts = NotStarted > 0
            ? $"the start of {Figures.Count(NotStarted)} of {Figures.Count(Users, "user")} of '{Scenario}' failed"
            : $"starting a user of '{Scenario}' failed {Figures.Count(Attempts, "time")}";
        return Failure is { Request: null, IsOutOfRows: false } ? $"{Capitalize(starts)} {Failure.What}." : $"{Failure.What}: {starts}.";
    }

    // Under a rate, a failed start is also a failed iteration.
    public override bool YieldsTo(RunFinding earlier) => earlier.Scenario == Scenario && earlier switch
    {
        FailedIterations { Failure.Request: not null } same => (same.Failure.Kind, same.Failure.Where) == (Failure.Kind, Failure.Where),
        _ => base.YieldsTo(earlier),
    };
}
