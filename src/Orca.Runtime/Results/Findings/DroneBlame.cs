using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.Results.Text;
using Orca.Results.Thresholds;

namespace Orca.Results.Findings;

/// <summary>Decides which findings are the trouble of some drones: those that the run wouldn't have without that trouble.</summary>
/// <remarks>
/// For each trouble in turn, it judges the run again, without the troubled work so far. A finding that is then gone stays as severe as
/// it was, but names the drones and gets their advice. Only a trouble that <see cref="DroneTrouble.Excuses"/> replaces it.
/// </remarks>
internal sealed class DroneBlame(RunOutcome run, Func<RunOutcome, IEnumerable<RunFinding>> applyRules)
{
    // Each costs a merge of all snapshots.
    private const int MostTroubles = 8;

    private readonly Dictionary<LedgerMember, Snapshot?> _kept = [];
    private readonly List<RunFinding> _findings = [.. applyRules(run)];

    private IEnumerable<RunFinding> Unexplained => _findings.Where(
        finding => finding is { Severity: Severity.Failed or Severity.Warning, Drones.IsEmpty: true } and not EndedByThreshold);

    public List<RunFinding> Assign()
    {
        var troubles = DroneRules.FindTroubles(run).Take(MostTroubles).Select(one => (Trouble: one, Explained: Explain(one))).ToList();

        // The advice of the lead replaces all other advice, so it must be about all that failed.
        // A threshold on a location already says where the trouble was, so it leads by itself.
        var isLocated = _findings.TrueForAll(one => one is { IsReason: false } or EndedByThreshold
            or BrokenThreshold { Planned.Location: not null });
        var lead = isLocated || Unexplained.Any(finding => finding.IsReason) ? null
            : troubles.Find(one => one is { Trouble.Excuses: false, Explained: Severity.Failed }).Trouble;
        var named = troubles.Where(one => one.Explained is not null).SelectMany(one => one.Trouble.Drones).ToHashSet();
        var sides = troubles.Where(one => one.Explained is not null || (one.Trouble.IsNotable && !named.IsSupersetOf(one.Trouble.Drones)))
            .ToLookup(one => one.Explained is not null, one => Weigh(one.Trouble, one.Explained, one.Trouble == lead));
        return [.. sides[true], .. _findings.Select(AdviseOnLocalhost), .. sides[false]];
    }

    private static RunFinding Weigh(DroneTrouble trouble, Severity? explained, bool leads) => (explained, trouble.Excuses) switch
    {
        (null, false) => trouble is FailingDrones ? trouble with { Mention = Mention.Aside } : trouble with { Advice = null },
        (Severity.Failed, true) => trouble with { Severity = Severity.Invalid, Mention = Mention.Aside },
        _ => trouble with { Severity = Severity.Warning, Cause = null, Mention = leads ? Mention.Lead : Mention.Aside },
    };

    /// <summary>Changes the findings that a trouble explains, and returns their highest severity; null if there are none.</summary>
    private Severity? Explain(DroneTrouble trouble)
    {
        trouble.Work.ForEach(drone => _kept[drone.Member] = trouble.Keep(drone));
        var suspects = Unexplained.Where(finding => MayBeOfDrones(finding) && trouble.WorkBehind(finding).Any())
            .Where(finding => trouble.CanCause(finding, run)).ToList();
        if ((suspects.Count == 0 && trouble is not UnreachableDrones) || _kept.Values.Count(kept => kept is null) == run.Drones.Count)
        {
            return null;
        }

        var rest = run.With(_kept);
        rest.Thresholds = [.. run.Plan.Thresholds.Select(threshold => JudgeRest(threshold, rest))];
        var remaining = applyRules(rest).ToList();
        var explained = suspects.FindAll(finding => !remaining.Exists(other => Repeats(other, finding)));
        foreach (var finding in explained)
        {
            var index = _findings.IndexOf(finding);
            _findings.RemoveAt(index);
            _findings.InsertRange(index, trouble.Excuses && finding.IsReason ? Excuse(finding, trouble) : [Attribute(finding, trouble)]);
        }

        if (trouble is UnreachableDrones)
        {
            remaining.OfType<BrokenThreshold>().Where(one => IsHidden(one, rest)).ToList().ForEach(one => Reveal(one, trouble));
        }

        // It would fail the run in place of the threshold.
        _findings.RemoveAll(finding =>
            finding is EndedByThreshold && explained.Exists(one => one is BrokenThreshold { Result.EndedRun: true }));

        return explained.Max(finding => (Severity?)finding.Severity);
    }

    // Refused connections fail at once, and many of them lower every percentile.
    private bool IsHidden(BrokenThreshold inRest, RunOutcome rest) => inRest.Result is { Unit: "ms", Value: not null, Unknown: false }
        && (inRest.Planned.Location is not { } name || !rest.In(name).Totals.IsEmpty)
        && run.Thresholds[run.Plan.Thresholds.IndexOf(inRest.Planned)].Passed;

    private void Reveal(BrokenThreshold inRest, DroneTrouble trouble)
    {
        var result = inRest.Result.Adding($"That is without the quick failures of {Phrases.Names(trouble.Drones)}.");
        run.Thresholds = run.Thresholds.SetItem(run.Plan.Thresholds.IndexOf(inRest.Planned), result);
        _findings.Add(inRest with { Result = result });
    }

    // If a location has no healthy drone left, those of the others show whether its threshold would have held.
    private static ThresholdResult JudgeRest(Threshold threshold, RunOutcome rest) => ThresholdJudge.Judge(
        threshold.Location is { } name && rest.Locations.Contains(name) && rest.In(name).Totals.IsEmpty
            ? threshold with { Location = null }
            : threshold,
        rest.Judged);

    // A threshold that ended the run may hold over the whole run, with or without these drones.
    private bool MayBeOfDrones(RunFinding finding) => finding.Limit == LimitOwner.Target
        && (finding is not BrokenThreshold { Result.EndedRun: true } broken || !ThresholdJudge.Judge(broken.Planned, run.Judged).Passed);

    // The work that was left out is missing in the rest of the run. That makes percentiles unknown, and leaves iterations undone.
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

    private IEnumerable<RunFinding> Excuse(RunFinding finding, DroneTrouble trouble)
    {
        if (finding is not BrokenThreshold broken)
        {
            return [];
        }

        var drones = trouble.DronesBehind(finding);
        var result = broken.Result.Adding($"Only the trouble of {Phrases.Names(drones)} broke it.") with { Undecided = true };
        run.Thresholds = run.Thresholds.Replace(broken.Result, result);
        return
        [
            new UndecidedThreshold(broken.Planned, result)
            {
                Threshold = finding.Threshold, Drones = drones, Cause = trouble.Cause, Advice = trouble.Advice,
            },
        ];
    }

    private RunFinding AdviseOnLocalhost(RunFinding finding) =>
        finding.Advice?.Code == Advice.StartTarget && DroneRules.AdviseOnLocalhost(run, run.Started.Drones) is { } advice
            ? finding with { Advice = advice }
            : finding;
}
