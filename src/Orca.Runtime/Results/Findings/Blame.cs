using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Thresholds;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>Words the excuses, in the results of thresholds and in findings. <see cref="Excuses"/> has decided them.</summary>
internal sealed class Blame(RunOutcome run)
{
    private readonly Excuses _excuses = new(run);

    /// <summary>Returns the run with the thresholds as its report shows them.</summary>
    public static RunOutcome WithUndecided(RunOutcome run, Judgement judged) =>
        run.With([.. judged.Thresholds.Select(new Blame(run).Word)]);

    public ThresholdResult Word(Violation threshold)
    {
        var result = threshold.Excuse is null ? threshold.Result! : threshold.Result! with { Undecided = true, Passed = false };
        return threshold.Excuse switch
        {
            null => result,
            Excuse.MachineLimit => result.Adding($"The load generator ran out of {GeneratorLimits.NameOf(run.MachineLimits[0].Kind)}."),
            Excuse.Unreachable or Excuse.CutOff =>
                result.Adding($"The trouble of {Phrases.Names(DronesOf(threshold))} may have broken it."),
            Excuse.Clocks => But($"the drones' clocks can differ by {Figures.Time(_excuses.ClockError(threshold))}"),
            Excuse.TooManySenders => But($"a receiver follows only {Figures.Count(DeliveryMeasurement.MostSenders)} senders"),
            Excuse.MetricValues => But("not all values were recorded as they were").Adding(MetricNotes.Explain(threshold, run).Text),
            _ when result is { Value: null } or { Unknown: true } => result,
            Excuse.MissingMessages => But(QueueRules.ExplainMissing(QueueThresholds.QueueOf(threshold.Planned, run.Judged)!).Why),
            Excuse.Uncounted => But("the counts are incomplete").Adding(CountThresholds.FindGap(threshold.Planned!, run.Judged)!),
            Excuse.OwnDelay when Math.Min(_excuses.OwnDelay(threshold), result.Value.Value) is var delay =>
                But($"up to {Figures.Time(delay)} of that was the drones' own delay"),
            Excuse.Swamped => But("the responses may have waited inside the drones"),
            Excuse.NoToken => But("some requests had no valid token"),
            Excuse.EndedEarly => But("an undecided threshold ended the run"),
            Excuse.LostRows => But("the other drones ran out of unique rows"),
            _ when threshold.Planned!.Statistic.Kind == StatisticKind.Dropped =>
                But("the drones didn't keep up, which keeps virtual users busy for longer"),
            _ when _excuses.WithWholeLoad(threshold) is < double.PositiveInfinity and var whole =>
                But("the drones didn't deliver the whole load. Otherwise, it could have been "
                    + Figures.Beside(whole, result.Limit, ThresholdJudge.GetUnit(threshold.Planned)).Value),
            _ => But("the drones didn't deliver the whole load"),
        };

        ThresholdResult But(string why) => result.Saying($"{ThresholdJudge.Was(result)}, but {why}.");
    }

    /// <summary>Returns whether an excused finding is left out, because that of its limit or its drones says all.</summary>
    public static bool IsReplaced(RunFinding finding) =>
        finding.Violation is { Planned: null, Excuse: Excuse.MachineLimit or Excuse.Unreachable or Excuse.CutOff };

    public RunFinding Assign(RunFinding finding)
    {
        if (finding.Violation?.Excuse is not { } excuse)
        {
            return finding;
        }

        finding = finding with { Severity = Severity.Invalid };
        return excuse switch
        {
            Excuse.MachineLimit => finding with { Cause = InvalidCause.Generator, Limit = LimitOwner.Generator },
            Excuse.StageInWarmUp => finding with { Advice = new("shorten-warm-up", "Shorten the warm-up, or name a later stage.") },
            Excuse.Clocks => finding with { Advice = new("use-one-clock", "Use one drone, or a Redis that is nearer to the drones.") },
            Excuse.TooManySenders => finding with { Advice = new("fewer-senders", "Let fewer users stamp their messages.") },
            Excuse.MissingMessages when QueueThresholds.QueueOf(finding.Violation.Planned, run.Judged) is { } queue =>
                finding with { Advice = QueueRules.ExplainMissing(queue).Advice },
            Excuse.MetricValues => finding with { Advice = new("mend-metric", MetricNotes.Explain(finding.Violation, run).Advice) },
            Excuse.NoToken => finding with { Advice = null },
            Excuse.EndedEarly => Assign(finding with { Violation = _excuses.ExcusedEnd }) with { Violation = finding.Violation },
            Excuse.CutThinking => finding with { Advice = ThresholdAdvice.RaiseGrace },
            Excuse.NoLeader => Because(finding, new NoLeader()),
            Excuse.RedisAway => Because(finding, new RedisAway(run)),
            Excuse.LostDrone or Excuse.LostRows => Because(finding, LostDrones.Of(run)),
            Excuse.OwnDelay or Excuse.Swamped when _excuses.IsOfCongestedStarts(finding.Violation) =>
                Because(finding, LateDrones.InStarts),
            Excuse.LateDrones or Excuse.OwnDelay or Excuse.Swamped => Because(finding, LateDrones.Of(run)),
            Excuse.Unreachable or Excuse.CutOff when DroneRules.FindTrouble(run, excuse) is var trouble =>
                finding with { Drones = DronesOf(finding.Violation), Cause = trouble.Cause, Advice = trouble.Advice },
            _ => finding,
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
            Scenario = finding.UnansweredIn ?? finding.Scenario,
            Limit = LimitOwner.Target,
            Requests = default,
        };
    }

    private ImmutableArray<string> DronesOf(Violation threshold) => DroneWork.NamesOf(
        (threshold.Excuse == Excuse.CutOff ? run.CutOff : run.Unreachable).Where(drone => drone.IsIn(threshold.Planned!.Location)));
}
