using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>The rule about a run that ended early.</summary>
internal static class EndRules
{
    public static IEnumerable<RunFinding> RunMustNotBeAborted(RunOutcome run)
    {
        var ending = run.Ending;
        if (ending.Aborted is not { } problem)
        {
            var text = $"The run was interrupted after {Figures.Clock(ending.RunTime)}.";
            return ending.Interrupted ? [new PlainFinding("interrupted", Severity.Aborted, text)] : [];
        }

        // Why drones didn't take part says more than how many are missing.
        var refusal = run.Events.Any(one => one.Kind == RunEventKind.DroneDropped) ? RunEventKind.DroneDropped : RunEventKind.DroneDeclined;
        IEnumerable<RunFinding> refusals =
            from happened in run.Events
            where happened is { Drone: not null, Reason: not null } && happened.Kind == refusal && problem.Code == ProblemCode.NoQuorum
            group happened.Drone! by happened.Reason! into drones
            orderby drones.Count() descending
            select new RefusingDrones(drones.Key) { Drones = [.. drones] };
        var what = problem.Where is null ? problem.What : $"{problem.Where}: {problem.What}";
        var code = ending switch
        {
            { Interrupted: true } => "interrupted",
            { IsProvisional: true } => "unfinished",
            { Aborted.Code: ProblemCode.NoQuorum } => "no-quorum",
            _ => "aborted",
        };
        return refusals.DefaultIfEmpty(new PlainFinding(code, Severity.Aborted, what.EndsWith('.') ? what : $"{what}.")
        {
            Advice = problem.Advice is { } advice ? new("after-abort", advice) : null,
        });
    }
}

internal sealed record RefusingDrones(string Reason) : RunFinding("drones-not-ready", Severity.Aborted)
{
    public override (string, double?)[] Values => [("drones", Drones.Length)];

    public override string Describe() => Drones.Length == 1 ? Reason : $"{Reason} This kept {Drones.Length} drones from taking part.";
}
