using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.Results.Thresholds;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>Names the drones behind the findings that the run wouldn't have without that trouble.</summary>
/// <remarks>
/// For each trouble in turn, it judges the run again, without the troubled work so far. A finding that is then gone stays as severe as
/// it was, but names the drones and gets their advice.
/// </remarks>
internal sealed class DroneBlame(RunOutcome run, Judgement judged, Func<RunOutcome, Judgement, List<RunFinding>> applyRules)
{
    // Each costs a merge of all snapshots.
    private const int MostTroubles = 8;

    private readonly Dictionary<LedgerMember, Snapshot?> _kept = [];
    private readonly List<RunFinding> _findings = applyRules(run, judged).FindAll(finding => !Blame.IsReplaced(finding));

    private IEnumerable<RunFinding> Unexplained => _findings.Where(
        finding => finding is { Severity: Severity.Failed or Severity.Warning, Drones.IsEmpty: true } and not EndedByThreshold);

    public List<RunFinding> Assign()
    {
        var troubles = DroneRules.FindTroubles(run).Take(MostTroubles).Select(one => (Trouble: one, Explained: ExplainOrDoubt(one)))
            .ToList();

        // The advice of the lead replaces all other advice, so it must be about all that failed.
        // A threshold on a location already says where the trouble was, so it leads by itself.
        var isLocated = _findings.TrueForAll(one => one is { IsReason: false } or EndedByThreshold
            or BrokenThreshold { Planned.Location: not null });
        var lead = isLocated || Unexplained.Any(finding => finding.IsReason) ? null
            : troubles.Find(one => one is { Trouble.CastsDoubt: false, Explained: Severity.Failed }).Trouble;
        var named = troubles.Where(one => one.Explained is not null).SelectMany(one => one.Trouble.Drones).ToHashSet();
        var sides = troubles.Where(one => one.Explained is not null || (one.Trouble.IsNotable && !named.IsSupersetOf(one.Trouble.Drones)))
            .ToLookup(one => one.Explained is not null, one => Weigh(one.Trouble, one.Explained, one.Trouble == lead));
        return [.. sides[true], .. _findings.Select(AdviseOnLocalhost).Select(AdviseOnUnreachable), .. sides[false]];
    }

    private static RunFinding Weigh(DroneTrouble trouble, Severity? explained, bool leads) => (explained, trouble.CastsDoubt) switch
    {
        (null, false) => trouble is FailingDrones ? trouble with { Mention = Mention.Aside } : trouble with { Advice = null },
        (Severity.Failed, true) => trouble with { Severity = Severity.Invalid, Mention = Mention.Aside },
        _ => trouble with { Severity = Severity.Warning, Cause = null, Mention = leads ? Mention.Lead : Mention.Aside },
    };

    private Severity? ExplainOrDoubt(DroneTrouble trouble)
    {
        var explained = Explain(trouble);
        var hasDoubts = trouble.CastsDoubt && judged.Violations.Exists(one => one.Trouble == GeneratorTrouble.CutOff);
        return hasDoubts || trouble is UnreachableDrones or CutOffDrones { HaveLostRequests: true } ? Severity.Failed : explained;
    }

    /// <summary>Changes the findings that a trouble explains, and returns their highest severity; null if there are none.</summary>
    private Severity? Explain(DroneTrouble trouble)
    {
        trouble.Work.ForEach(drone => _kept[drone.Member] = trouble.Keep(drone));
        var suspects = Unexplained.Where(finding => MayBeOfDrones(finding) && trouble.WorkBehind(finding).Any())
            .Where(finding => trouble.CanCause(finding, run) && (!trouble.CastsDoubt || !finding.IsReason)).ToList();
        if (suspects.Count == 0 || _kept.Values.Count(kept => kept is null) == run.Drones.Count)
        {
            return null;
        }

        var rest = ThresholdJudge.JudgeRest(run.Without(_kept));
        var again = new Judgement(rest);
        var remaining = applyRules(Blame.WithUndecided(rest, again), again);
        var explained = suspects.FindAll(finding => !remaining.Exists(other => Repeats(other, finding)));
        explained.ForEach(finding => _findings[_findings.IndexOf(finding)] = Attribute(finding, trouble));
        return explained.Max(finding => (Severity?)finding.Severity);
    }

    // A threshold that ended the run may hold over the whole run, with or without these drones.
    private bool MayBeOfDrones(RunFinding finding) => finding.Limit == LimitOwner.Target
        && (finding is not BrokenThreshold { Result.EndedRun: true } broken || !ThresholdJudge.Judge(broken.Planned, run.Judged).Passed);

    // A lost drone makes percentiles unknown, and the work that was left out leaves iterations undone.
    private static bool Repeats(RunFinding other, RunFinding finding) => other switch
    {
        UndecidedThreshold { Result: { Unknown: true, Margin: < 0 } } => other.Threshold == finding.Threshold,
        UnfinishedIterations => false,
        _ => (other.Code, other.Threshold) == (finding.Code, finding.Threshold) && other.Severity >= finding.Severity,
    };

    private static RunFinding Attribute(RunFinding finding, DroneTrouble trouble) => finding with
    {
        IsOfDrones = true,
        Drones = trouble.DronesBehind(finding),
        Advice = finding.IsReason ? trouble.Advice : finding.Advice,
    };

    // The other drones' failures can fail the run, while its most frequent error is still one that the target never saw.
    private RunFinding AdviseOnUnreachable(RunFinding finding)
    {
        var cause = (finding as FailedIterations)?.Failure ?? (finding as FailedRequests)?.Failure;
        if (cause is null || !finding.IsReason || 2 * CountErrors(run.Unreachable) <= CountErrors(run.Drones))
        {
            return finding;
        }

        return finding with { Advice = DroneRules.FindUnreachable(run).Advice };

        long CountErrors(List<DroneWork> drones) =>
            drones.SelectMany(drone => drone.Requests).Sum(http => http.CountErrors(kind => kind == cause.Kind));
    }

    private RunFinding AdviseOnLocalhost(RunFinding finding) =>
        finding.Advice?.Code == Advice.StartTarget && DroneRules.AdviseOnLocalhost(run, run.Started.Drones) is { } advice
            ? finding with { Advice = advice }
            : finding;
}
