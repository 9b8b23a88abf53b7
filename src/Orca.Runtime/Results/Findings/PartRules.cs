using Orca.Results.Facts;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>The rules about the parts of a test around its iterations, and about how its run was asked for.</summary>
internal static class PartRules
{
    public const string TearDownFailed = "teardown-failed";
    public const string InputIgnored = "input-ignored";

    public static IEnumerable<RunFinding> ServiceMustKeepRunning(RunOutcome run, Judgement judged) =>
        from failure in run.Ending.Failures
        where failure.Code == ProblemCode.ServiceExited
        select new PlainFinding("service-exited", Severity.Failed, failure.Text)
        {
            Violation = judged.Find(Rule.PartFailed),
            Advice = new("read-service-log", failure.Advice!),
        };

    /// <summary>Makes one finding of each kind of failure, in the words of the first.</summary>
    /// <remarks>An exception that nothing awaited usually stops the run, and is then its reason already.</remarks>
    public static IEnumerable<RunFinding> PartsMustSucceed(RunOutcome run, Judgement judged) =>
        from failure in run.Ending.Failures
        where failure.Code != ProblemCode.ServiceExited
        where failure.Code != ProblemCode.Unhandled || run.Ending.Aborted is null
        group failure by (Code: CodeOf(failure), IsFatal: run.Ending.IsFatal(failure)) into kind
        let texts = kind.Select(failure => failure.Text).Distinct().Take(kind.Key.Code == TearDownFailed ? 3 : 1)
        let text = string.Join(' ', texts.Select(one => $"{one.TrimEnd('.')}."))
        select new PlainFinding(kind.Key.Code, kind.Key.IsFatal ? Severity.Failed : Severity.Warning, text)
        {
            Violation = kind.Key.IsFatal ? judged.Find(Rule.PartFailed) : null,
            Drones = [.. kind.Select(failure => failure.Drone).OfType<string>().Distinct()],
            Advice = kind.First().Advice is { } advice ? new("mend-test", advice) { Subject = kind.Key.Code } : null,
            Mention = Mention.Aside,
        };

    /// <summary>Names the failed requests of <c>--once</c>, unless another rule says more about them.</summary>
    public static IEnumerable<RunFinding> OnceAllRequestsMustSucceed(RunOutcome run, Judgement judged) =>
        from failed in run.Failed
        let violation = judged.Find(Rule.RequestsFailedOnce, failed.Name)
        where violation is not null && FailureRules.FewIterationsMayFail(run, judged).All(other => other.Violation is { IsInDoubt: true })
        let finding = FailedRequests.Among([.. failed.Work.Requests], failed.Work)
        where finding is not null
        select finding with
        {
            Scenario = failed.Name,
            Violation = violation,
            NamesScenario = run.Plan.Scenarios.Length > 1,
            Advice = FailureRules.AdviseToExpect(run, finding.Failure) is { } advice ? new("expect-or-limit-errors", advice) : null,
        };

    public static IEnumerable<RunFinding> NoteUnusedSettings(RunOutcome run) =>
        run.Plan.Warnings.Select(text => new PlainFinding("setting-unused", Severity.Note, text));

    public static IEnumerable<RunFinding> InputShouldBeUsed(RunOutcome run) =>
        run.Plan.IgnoredInput is { } text ? [new PlainFinding(InputIgnored, Severity.Warning, text) { Mention = Mention.Aside }] : [];

    private static string CodeOf(PartFailure failure) => failure switch
    {
        { Code: ProblemCode.FailedSetUp } => "setup-failed",
        { Code: ProblemCode.FailedStop } => "stop-failed",
        { Code: ProblemCode.UnknownTearDown } => "teardown-unknown",
        { Code: ProblemCode.Unhandled } => "unhandled-exception",
        _ => TearDownFailed,
    };
}
