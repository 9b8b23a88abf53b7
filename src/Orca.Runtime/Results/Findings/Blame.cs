using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Thresholds;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>Words why a limit is in doubt, in thresholds and findings. The <see cref="Judgement"/> has decided it.</summary>
internal sealed class Blame(RunOutcome run)
{
    /// <summary>Returns the run with the thresholds as its report shows them.</summary>
    public static RunOutcome WithUndecided(RunOutcome run, Judgement judged) =>
        run.With([.. judged.Thresholds.Select(new Blame(run).WordWithMatches)]);

    public ThresholdResult Word(Violation threshold)
    {
        if (!threshold.IsInDoubt)
        {
            return threshold.Result!;
        }

        var result = threshold.Result! with { Undecided = true, Passed = false };
        return (threshold.Trouble, threshold.Gap) switch
        {
            (GeneratorTrouble.OutOfResource, _) =>
                result.Adding($"The load generator ran out of {GeneratorLimits.NameOf(run.MachineLimits[0].Kind)}."),
            (GeneratorTrouble.CutOff, _) => result.Adding($"The trouble of {Phrases.Names(DronesOf(threshold))} may have broken it."),
            (_, DataGap.Clocks) => But($"the drones' clocks can differ by {Figures.Time(new DataGaps(run, threshold).ClockError)}"),
            (_, DataGap.TooManySenders) => But($"a receiver follows only {Figures.Count(DeliveryMeasurement.MostSenders)} senders"),
            (_, DataGap.MetricValues) => But("not all values were recorded as they were").Adding(MetricNotes.Explain(threshold, run).Text),
            _ when result is { Value: null } or { Unknown: true, IsBrokenAnyway: false } => result,
            (_, DataGap.MissingMessages) => But(QueueRules.ExplainMissing(QueueThresholds.QueueOf(threshold.Planned, run.Judged)!).Why),
            (_, DataGap.MissingSamples) => But(TargetThresholds.FindGap(threshold.Planned!, threshold.Result, run.Judged)!),
            (_, DataGap.Uncounted) => But("the counts are incomplete").Adding(CountThresholds.FindGap(threshold.Planned!, run.Judged)!),
            (_, DataGap.LostRows) => But("the other drones ran out of unique rows"),
            (_, DataGap.StarvedUsers) => But($"up to {Figures.Time(new DataGaps(run, threshold).WithWaits)} with the waits inside Orca, "
                + "which kept the users from sending their whole load"),
            (GeneratorTrouble.ExpiredToken, _) => But("some requests had no valid token"),
            (GeneratorTrouble.Busy, _) => But(DescribeBusy(threshold.Facts!)),
            _ => But(LimitFacts.LacksLoad(run) ? "the drones didn't deliver the whole load" : "the run ended early"),
        };

        ThresholdResult But(string why) => result.Saying($"{ThresholdJudge.Was(result)}, but {why}.");
    }

    /// <summary>Returns whether a finding in doubt is left out, because that of its trouble counts the same failures.</summary>
    public static bool IsReplaced(RunFinding finding) => finding.Violation is
    {
        Planned: null,
        Rule: not Rule.PartFailed,
        Trouble: GeneratorTrouble.OutOfResource or GeneratorTrouble.CutOff,
    };

    public RunFinding Assign(RunFinding finding)
    {
        if (finding.Violation is not { IsInDoubt: true } violation)
        {
            return finding;
        }

        finding = finding with { Severity = Severity.Invalid };
        return (violation.Trouble, violation.Gap) switch
        {
            (_, DataGap.MissingSamples) => finding with { Advice = ThresholdAdvice.ForMissingSamples(violation.Planned!, run.Plan) },
            (GeneratorTrouble.OutOfResource, _) => finding with { Cause = InvalidCause.Generator, Limit = LimitOwner.Generator },
            (GeneratorTrouble.CutOff, _) when violation.Rule == Rule.PartFailed =>
                finding with { Cause = DroneRules.FindCutOff(run, violation).First().Cause },
            (GeneratorTrouble.CutOff, _) when DroneRules.FindCutOff(run, violation).First() is var trouble =>
                finding with { Drones = DronesOf(violation), Cause = trouble.Cause, Advice = trouble.Advice },
            (GeneratorTrouble.ExpiredToken, _) => finding with { Advice = null },
            (GeneratorTrouble.MissingLoad, _) when FindFaultOfLoad(violation) is { } fault => Because(finding, fault),
            (GeneratorTrouble.MissingLoad, _) => finding with { Advice = null },
            (GeneratorTrouble.Busy, _) => Because(finding, LateDrones.Of(run, violation)),
            (_, DataGap.StarvedUsers) => Because(finding, LateDrones.Of(run)),
            (_, DataGap.LostRows) => Because(finding, LostDrones.Of(run)),
            (_, DataGap.StageInWarmUp) => finding with { Advice = new("shorten-warm-up", "Shorten the warm-up, or name a later stage.") },
            (_, DataGap.Clocks) =>
                finding with { Advice = new("use-one-clock", "Use one drone, or a Redis that is nearer to the drones.") },
            (_, DataGap.TooManySenders) => finding with { Advice = new("fewer-senders", "Let fewer users stamp their messages.") },
            (_, DataGap.MissingMessages) when QueueThresholds.QueueOf(violation.Planned, run.Judged) is { } queue =>
                finding with { Advice = QueueRules.ExplainMissing(queue).Advice },
            (_, DataGap.MetricValues) => finding with { Advice = new("mend-metric", MetricNotes.Explain(violation, run).Advice) },
            (_, DataGap.CutThinking) => finding with { Advice = ThresholdAdvice.RaiseGrace },
            _ => finding,
        };
    }

    private ThresholdResult WordWithMatches(Violation threshold)
    {
        var result = Word(threshold);
        var broken = threshold.Matches.Select(Word).Where(match => !match.Passed)
            .Select(match => new BrokenMatch(match.Text, match.Undecided, match.Unknown, match.Value, match.Reason));
        return result.Wildcard is { } wildcard ? result with { Wildcard = wildcard with { Broken = [.. broken] } } : result;
    }

    private string DescribeBusy(ViolatedLimit limit) => limit.Delay!.IsLong(run.Plan.Limits)
        ? $"Orca's own delay reached {Figures.Time(limit.Delay.Own)}"
        : $"Orca used {Figures.Percent(Math.Round(limit.Delay.Cpu, 2))} of its CPU time";

    /// <summary>Returns why load is missing, or null if the run has only ended early.</summary>
    private SwarmFault? FindFaultOfLoad(Violation violation)
    {
        var scenarios = Enumerable.Range(0, run.Plan.Scenarios.Length)
            .Where(index => violation.Scenario is JudgedWork.SwarmName || index == run.IndexOf(violation.Scenario));
        var wereMostMissed = violation.Rule == Rule.ArrivalsMissing
            && run.Judged.GetLoad(scenarios.Single()) is var load && load.Missed > Math.Max(0, load.ArrivalsUnaccounted);
        return violation.Rule switch
        {
            Rule.LoadDelayed => LateDrones.Of(run),
            _ when run.Ending.GaveUp.Count > 0 => new NoLeader(),
            _ when scenarios.Any(run.Outages.AccountFor) => new RedisAway(run),
            _ when run.Judged.Delays.LostDrone && !wereMostMissed => LostDrones.Of(run),
            _ => LimitFacts.LacksLoad(run) ? LateDrones.Of(run) : null,
        };
    }

    private static RunFinding Because(RunFinding finding, SwarmFault fault)
    {
        // Faster drones wouldn't make up for too few users.
        if (finding is DroppedArrivals { Limit: LimitOwner.Test } && fault is LateDrones)
        {
            return finding with { Because = fault, Cause = fault.Cause };
        }

        return finding with
        {
            Because = fault,
            Cause = fault.Cause,
            Advice = finding is LostRows ? LostRows.Extend(fault.Advice) : fault.Advice,
            Drones = fault is LateDrones ? finding.Drones : fault.Drones,
            Limit = LimitOwner.Target,
        };
    }

    private ImmutableArray<string> DronesOf(Violation violation) => DroneWork.NamesOf(
        DroneRules.FindCutOff(run, violation).SelectMany(trouble => trouble.Work).Where(drone => drone.IsIn(violation.Planned?.Location)));
}
