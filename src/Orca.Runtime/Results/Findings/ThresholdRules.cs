using Orca.Plans;
using Orca.Results.Counts;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Thresholds;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>The rules about thresholds.</summary>
internal static class ThresholdRules
{
    private const double FullShare = 0.8;

    public static IEnumerable<RunFinding> ThresholdsMustHold(RunOutcome run, Judgement judged)
    {
        foreach (var (violation, result) in judged.Thresholds.Zip(run.Thresholds).Where(one => judged.Violations.Contains(one.First)))
        {
            var planned = violation.Planned!;
            var advice = result.Undecided ? null : ThresholdAdvice.For(planned, result, run.Judged);
            var own = result with { Text = result.Wildcard?.Worst ?? result.Text };
            RunFinding finding = result.Undecided ? new UndecidedThreshold(planned, own) : new BrokenThreshold(planned, own);
            var subject = advice?.Subject ?? planned.Step;
            yield return finding with { Violation = violation, Threshold = result.Text, Subject = subject, Advice = advice };
        }

        if (judged.Find(Rule.EndedByThreshold) is { } ended)
        {
            yield return new EndedByThreshold { Violation = ended };
        }
    }

    public static IEnumerable<RunFinding> NoteWaitingFollowers(RunOutcome run) =>
        from follower in run.Plan.Loads
        where run.Ending.AbortedByThreshold && follower.Follows is not null
        where run.Planned[run.IndexOf(run.Plan.FindAll(follower.Name).First().Name)].Scenario.StartAfter >= run.Ending.RunTime
        let text = $"'{follower.Name}' was to follow '{follower.Follows}', and didn't start."
        select new PlainFinding("follower-not-started", Severity.Note, text) { Mention = Mention.Aside };

    public static IEnumerable<RunFinding> NoteSkipped(RunOutcome run)
    {
        if (run.Thresholds.Except(SkippedThresholds.RemoveFrom(run)).Select(result => $"'{result.Text}'").ToList() is [_, ..] skipped)
        {
            var text = $"With --scenario, this run skips {string.Join(", ", skipped)}, for which its scenarios measured nothing. "
                + "Orca guesses that only the other scenarios would: to be sure, begin a threshold with its scenario.";
            yield return new PlainFinding("thresholds-skipped", Severity.Warning, text);
        }
    }

    /// <summary>A target on the drones' machine has to share its processors with them.</summary>
    public static IEnumerable<RunFinding> NameFullMachine(RunOutcome run)
    {
        var hasTimeFailed = run.Thresholds.Any(result => result is { Passed: false, Undecided: false, Value: not null, Unit: "ms" });
        if (hasTimeFailed && run.Plan.Target is { IsLoopback: true }
            && run.Members.Max(member => member.Newest?.Health.MachineShare) is >= FullShare and var inUse)
        {
            yield return new FullMachine(inUse) { Mention = Mention.Aside };
        }
    }
}

internal sealed record BrokenThreshold(Threshold Planned, ThresholdResult Result) : RunFinding("threshold-failed", Severity.Failed)
{
    public override (string, double?)[] Values => [("value", Result.Value), ("limit", Result.Limit)];

    public override string Describe() => Result switch
    {
        { Value: null } => Result.Reason!,
        { Unknown: true } => $"{Result.Subject} {Result.Predicate}",
        _ => $"{DescribeValue()} It must be {Name(Planned.Operator)}{Figures.Limit(Result)}.{OfOtherMatches}",
    };

    private string OfOtherMatches => Result.Wildcard?.Broken.Count(match => !match.Undecided) - 1 is > 0 and var others
        ? $" {Figures.Count(others)} more of {Figures.Count(Result.Wildcard!.Count)} broke that limit."
        : "";

    private string DescribeValue() => Planned.Statistic.Work is { } kind
        ? $"{Planned.Step ?? "The target"} {CountText.Did(kind, Figures.Value(Result))} for each request{OfScenario}."
        : $"{Result.Subject}{OfSeries} {Result.Predicate}";

    private string OfSeries => Planned.Statistic.IsOfTarget && Result.Note is { } series ? $" of {series}" : "";

    private string OfScenario => Planned is { Step: null, Scenario: not JudgedWork.SwarmName } ? $" of '{Planned.Scenario}'" : "";

    private static string Name(string comparison) => comparison switch
    {
        "<" => "less than ",
        "<=" => "at most ",
        ">" => "more than ",
        ">=" => "at least ",
        "!=" => "other than ",
        _ => "",
    };
}

/// <summary>A threshold that the swarm or the test may have broken.</summary>
internal sealed record UndecidedThreshold(Threshold Planned, ThresholdResult Result) : RunFinding("threshold-undecided", Severity.Invalid)
{
    public override (string, double?)[] Values => [("value", Result.Value), ("limit", Result.Limit)];

    /// <summary>Gets whether its value is known to be beyond its limit, and only a trouble of the drones keeps it from failing.</summary>
    public bool IsBroken =>
        Violation!.Trouble is not null && Result is { Value: not null } and ({ Unknown: false } or { IsBrokenAnyway: true });

    public string DescribeValue() => $"'{Result.Text}' is undecided: it {ThresholdJudge.Was(Result)}.";

    // The result already says that the drones may be the cause.
    public override (string Text, string? Effect) Word() =>
        Because is LateDrones late ? (Describe(), late.IsTold ? null : late.Why) : base.Word();

    public override string Describe() => Result.Value is null || Limit == LimitOwner.Generator
        ? $"'{Result.Text}' is undecided. {Result.Reason}"
        : $"'{Result.Text}' is undecided: it {Result.Predicate}";
}

internal sealed record EndedByThreshold() : RunFinding("ended-by-threshold", Severity.Failed)
{
    public override string Describe() => "An aborting threshold ended the run.";

    public override bool YieldsTo(RunFinding earlier) => earlier.Severity == Severity.Failed;
}

internal sealed record FullMachine(double Share) : RunFinding("machine-full", Severity.Note)
{
    public override (string, double?)[] Values => [("share", Share)];

    public override string Describe() =>
        $"The machine was saturated: the target, Orca, and other programs used {Figures.Percent(Math.Round(Share, 2))} of its CPU time.";
}
