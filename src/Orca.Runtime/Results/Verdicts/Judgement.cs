using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>Collects the facts of a run, and applies the <see cref="VerdictRule"/>. Findings and advice come afterwards.</summary>
internal sealed class Judgement
{
    private readonly RunOutcome _run;

    public Judgement(RunOutcome run)
    {
        _run = run;
        Thresholds = [.. run.Plan.Thresholds.Zip(run.Thresholds, (planned, result) => Weigh(run, planned, result))];
        Violations =
        [
            .. Rules.Check(run).Select(one => Weigh(run, one)),
            .. Thresholds.Where(one => Rules.Counts(run, one)),
        ];
        Held = HeldArrivals.Find(run).FindAll(held => VerdictRule.IsMissing(held.Load, run.Plan.Limits));
        Facts = new()
        {
            Broken = [.. Violations.Select(one => one.Facts).OfType<ViolatedLimit>()],
            Shortfalls = [.. run.Shortfalls],
            Incidents = [.. FindIncidents(run)],
            Limits = run.Plan.Limits,
        };
    }

    /// <summary>Gets each threshold of the plan, also if it is no violation.</summary>
    public List<Violation> Thresholds { get; }

    public List<Violation> Violations { get; }

    /// <summary>Gets the arrivals that slow drones held up, where they are as many as count as missing load.</summary>
    public List<HeldArrivals> Held { get; }

    public VerdictFacts Facts { get; }

    // A threshold that ends the load is a violation, and no abort.
    public Verdict Verdict => _run.Ending is { Aborted: not null } or { Interrupted: true } ? Verdict.Aborted : VerdictRule.Decide(Facts);

    public int ExitCode => Verdict switch
    {
        Verdict.Aborted => _run.Ending.Interrupted ? Orca.ExitCode.Interrupted : Orca.ExitCode.Aborted,
        Verdict.Invalid => Orca.ExitCode.Invalid,
        Verdict.Failed => Orca.ExitCode.Failed,
        _ => Orca.ExitCode.Passed,
    };

    /// <summary>Weighs a threshold while the load runs. If it is in doubt, it doesn't end the run.</summary>
    /// <remarks>Failures end the run whatever has caused them, because they don't go away as the delays of a busy moment do.</remarks>
    public static Violation WeighSoFar(RunOutcome run, Violation threshold) =>
        Weigh(run, threshold) is var weighed && weighed.Facts?.Type is LimitType.Failures or LimitType.Observation ? threshold : weighed;

    public Violation? Find(Rule rule, string scenario = JudgedWork.SwarmName) =>
        Violations.Find(violation => violation.Rule == rule && violation.Scenario == scenario);

    // The worst match of a wildcard may be in doubt, while another is sure to have failed.
    private static Violation Weigh(RunOutcome run, Threshold planned, ThresholdResult result)
    {
        if (result.Wildcard?.Matches is not [_, ..] matches || result.EndedRun)
        {
            return Weigh(run, Violation.Of(planned, result));
        }

        var all = matches.ConvertAll(match => Weigh(run, Violation.Of(match.Planned, match.Result)));
        var decisive = all.Find(one => one is { Rule: Rule.ThresholdBroken, IsInDoubt: false }) ?? all.Find(one => one.IsInDoubt)
            ?? all[0];
        var ofAll = Wildcards.Summarize(planned, matches, (decisive.Planned!, decisive.Result!));
        return Weigh(run, Violation.Of(planned, ofAll with { FirstFailedAt = result.FirstFailedAt })) with { Matches = all };
    }

    private static Violation Weigh(RunOutcome run, Violation one)
    {
        if (one.Rule is Rule.ArrivalsMissing or Rule.UserTimeMissing or Rule.LoadDelayed)
        {
            return one with { Trouble = GeneratorTrouble.MissingLoad };
        }

        one = one with { Gap = new DataGaps(run, one).Find() };
        if (one is { Rule: Rule.ThresholdHeld, Gap: null })
        {
            return one;
        }

        var facts = new LimitFacts(run, one).Collect();
        return one with { Facts = facts, Trouble = VerdictRule.FindTrouble(facts, run.Plan.Limits) };
    }

    private IEnumerable<string> FindIncidents(RunOutcome run)
    {
        (string Code, bool HasHappened)[] incidents =
        [
            ("generator-limit", run.MachineLimits.Count > 0),
            ("drones-gave-up", run.Ending.GaveUp.Count > 0),
            ("drone-unreachable", run.Unreachable.Count > 0),
            ("drone-lost", run.CutOff.Exists(drone => drone.HasLostRequests)),
            ("drone-behind", Held.Count > 0),
            ("token-missing", run.Judged.Swarm.Tokens?.Lapsed > 0),
            ("target-unused", UnseenTarget.WasMissed(run)),
            ("target-silent", UnseenTarget.WasSilent(run)),
            ("clients-unwatched", UnseenTarget.FindUnwatched(run).Any()),
        ];
        return incidents.Where(incident => incident.HasHappened).Select(incident => incident.Code);
    }
}
