using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Findings;

/// <summary>Puts the decisive finding first, and leaves out what another finding or a diagnosis says already.</summary>
internal static class Ranking
{
    private static readonly Advice FixCause =
        new("fix-cause", "Fix the cause that Orca found. If requests still fail or hang, check the target's log.");

    public static List<RunFinding> Rank(RunOutcome run, List<RunFinding> findings)
    {
        List<RunFinding> kept = [];
        foreach (var finding in findings.Where(finding => !kept.Exists(earlier => Yields(finding, earlier))))
        {
            kept.Add(finding);
        }

        var hasPassed = !kept.Exists(finding => finding.IsReason);
        var ranked = kept.Where(finding => !hasPassed || finding is not OwnDelay { CanMatter: false })
            .OrderByDescending(finding => (finding.Severity == Severity.Aborted, finding is MetLimit, finding.Severity))
            .ThenBy(IsOfEarlyEnd).ToList();
        var firstLate = ranked.FindIndex(finding => finding.Because is LateDrones);
        HashSet<Advice> given = [];
        return
        [
            .. ranked.Select((finding, rank) => finding with
            {
                Because = finding.Because is LateDrones late ? late with { IsTold = rank > firstLate } : finding.Because,
                Advice = Unfollowed(finding.Advice)?.For(run.Plan.Kind) is { } advice
                    && (given.Add(advice with { Text = "" }) || !finding.IsReason)
                    ? advice
                    : null,
            }),
        ];

        Advice? Unfollowed(Advice? advice) => advice?.Code switch
        {
            Advice.RunOnce when run.Plan.IsOnce => advice.Rest,
            Advice.CheckLogin when run.Plan is { Kind: not TestKind.Code, Scenarios: [{ Http.Auth.Scheme: AuthScheme.OAuth2 }] } =>
                TokenRules.CheckToken,
            _ => advice,
        };
    }

    // The limit that ended the run says more than the amounts that it left too low.
    private static bool IsOfEarlyEnd(RunFinding finding) => finding is { Violation.Trouble: GeneratorTrouble.MissingLoad, Because: null };

    // What failed a run must not hide behind a finding that is in doubt.
    private static bool Yields(RunFinding finding, RunFinding earlier) =>
        finding.YieldsTo(earlier) && (finding.Severity != Severity.Failed || earlier.Severity >= Severity.Failed);

    /// <summary>Removes the leads from a report whose diagnosis knows better. A step is often slow because of another one.</summary>
    public static RunReport YieldToDiagnosis(RunReport report)
    {
        if (report.Diagnosis is not { First: { } first } diagnosis)
        {
            return report;
        }

        report = diagnosis.Causes.Any(cause => cause.IsOfService) ? AdviseOnCause(report) : report;
        var blamesNoStep = !diagnosis.Causes.IsEmpty || first.Kind is Diagnosing.StallPattern.Kind or Diagnosing.ColdStartPattern.Kind;
        return report with
        {
            Sentence = IsOutdone(report.Sentence.AdviceCode) ? report.Sentence with { Advice = null, AdviceCode = null } : report.Sentence,
            Reasons = [.. report.Reasons.Select(one => IsOutdone(one.AdviceCode) ? one with { Advice = null, AdviceCode = null } : one)],
        };

        bool IsOutdone(string? code) =>
            code is ThresholdAdvice.SeeCharts or ThresholdAdvice.LookAtEndpoint || (blamesNoStep && code == ThresholdAdvice.LookAtStep);
    }

    // The sentence repeats the first reason, and a report gives each advice once.
    private static RunReport AdviseOnCause(RunReport report)
    {
        var sentence = report.Sentence;
        var first = report.Reasons.FirstOrDefault(reason => IsGeneral(reason.AdviceCode));
        var reasons =
            from reason in report.Reasons
            let advice = ReferenceEquals(reason, first) ? FixCause : null
            select IsGeneral(reason.AdviceCode) ? reason with { Advice = advice?.Text, AdviceCode = advice?.Code } : reason;
        return report with
        {
            Sentence = IsGeneral(sentence.AdviceCode) ? sentence with { Advice = FixCause.Text, AdviceCode = FixCause.Code } : sentence,
            Reasons = [.. reasons],
        };

        static bool IsGeneral(string? code) =>
            code is "check-log" or "speed-up-or-raise-timeout" || code?.StartsWith("check-log-", StringComparison.Ordinal) == true;
    }
}
