using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Verdicts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>What went wrong in the swarm, and so explains a finding.</summary>
internal abstract record SwarmFault(string Code, InvalidCause Cause, Advice Advice, ImmutableArray<string> Drones)
{
    /// <summary>Returns the start of a sentence.</summary>
    public abstract string Describe();

    public virtual (string Text, string? Effect) Explain(string effect) => ($"{Describe()}, so {effect}", null);

    /// <summary>Returns the sentence that follows a broken limit, or null if an earlier finding has it.</summary>
    public virtual string? DescribeAsCause() => $"{Describe()}, which may be why.";
}

internal sealed record LostDrones(ImmutableArray<string> Drones, Advice Advice)
    : SwarmFault("drone-lost", InvalidCause.DroneLost, Advice, Drones)
{
    public bool WereStopped { get; private init; }

    public static SwarmFault Of(RunOutcome run)
    {
        var drones = run.Lost.IsEmpty ? run.Unfinished : run.Lost;
        if (drones.IsEmpty && run.Ending.WithoutPredecessors.Count > 0)
        {
            return new LostPredecessors([.. run.Ending.WithoutPredecessors.Order(StringComparer.Ordinal)]);
        }

        if (run.Unfinished.IsEmpty && !drones.IsEmpty && drones.All(drone => run.Events.Any(happened => happened.IsStopOf(drone))))
        {
            return new LostDrones(drones, new("keep-drones", "Run again, and let all drones run until the end.")) { WereStopped = true };
        }

        return new LostDrones(drones, run.Ending.Outages.Any(outage => drones.Contains(outage.Drone))
            ? new Advice("check-drone-connection", "Check its connection to Redis, which was interrupted.")
            : new Advice("check-drone-log", "Check the log of the drone."));
    }

    public override string Describe() => $"{(WereStopped ? "Someone stopped" : "Orca lost")} {Names(Drones)}";
}

internal sealed record LostPredecessors(ImmutableArray<string> Successors)
    : SwarmFault("drone-lost", InvalidCause.DroneLost, new("run-again", "Run again. Redis and the leader failed at the same time."), [])
{
    public override string Describe() => $"Redis lost the measurements of the predecessors of {Names(Successors)}";
}

/// <summary>The drones gave up. That is a finding too, which says when and why.</summary>
internal sealed record NoLeader() : SwarmFault("drones-gave-up", InvalidCause.Generator, KeepLeader, [])
{
    public static readonly Advice KeepLeader = new(
        "keep-leader", "Keep the leader awake and connected, start a standby leader, or raise 'leaderTimeout'.")
    {
        WithoutCode = "Keep the leader awake and connected, start a standby leader, or wait longer for it with --set leaderTimeout=TIME.",
    };

    public override string Describe() => "The drones stopped early";
}

internal sealed record LateDrones(string Why, Advice Advice) : SwarmFault("drones-late", InvalidCause.Generator, Advice, [])
{
    /// <summary>Gets whether an earlier finding of the report says why.</summary>
    public bool IsTold { get; init; }

    /// <summary>Says why the drones were busy. If they kept up with the load, they were so only while their users started.</summary>
    public static LateDrones Of(RunOutcome run, Violation violation)
    {
        var (delays, facts) = (violation.FindWork(run).Delays, violation.Facts!.Delay!);
        var isOfStarts = !facts.IsSaturated && facts.Own > delays.Measure(violation.FindSet(run), facts.Judged, share: 0).Own
            && violation.FindSet(run).Steps.ContainsKey(StepMeasurement.StartUser);
        return isOfStarts ? new("The drones were busy while their users started.", DroneDelays.RampUsers) : Of(run);
    }

    public static LateDrones Of(RunOutcome run)
    {
        var (why, advice) = run.Judged.Delays.Diagnose(run.Judged.Swarm);
        return new(why, advice);
    }

    public override string Describe() => Why;

    public override (string Text, string? Effect) Explain(string effect) => IsTold ? ($"So {effect}", null) : (Why, $"So {effect}");

    public override string? DescribeAsCause() => IsTold ? null : $"Orca may be the cause. {Why}";
}
