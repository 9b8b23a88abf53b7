using Orca.Results;
using Orca.Results.Findings;
using Orca.Results.Text;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>The events that follow from the state of a run. So a leader that takes over also tells what the previous one couldn't tell any more.</summary>
internal static class RunEvents
{
    private const string CompilerWait =
        "Waiting up to 10 s for the JIT compiler, because this load would leave it no CPU time. With a warmUp, the run starts at once.";

    // Drones that are ready join within this time.
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(2);

    /// <summary>Returns everything that has happened so far. Each text stays the same, so a leader can tell it once.</summary>
    public static IEnumerable<RunEvent> GetAll(RunStatus run) =>
        OfTerms(run).Concat(OfDrones(run)).Concat(run.Overlaps).Concat(run.TestLog.Select(Quote));

    private static IEnumerable<RunEvent> OfTerms(RunStatus run)
    {
        if (run.Document.Terms?.StartedBy is { } user)
        {
            yield return Create(RunEventKind.Phase, "started-by", $"{user} started the run.");
        }

        if (run is { Document: { Phase: RunPhase.Announcing, Terms: not null }, Place: { IsHeldUp: true } or { CanBeServed: false } })
        {
            yield return Create(RunEventKind.Phase, "waiting-in-line", $"{run.Place}");
        }
    }

    // The text doesn't name the drone, so a message that all drones log appears once.
    private static RunEvent Quote(TestLogEntry entry) => entry.IsError
        ? Create(RunEventKind.Warning, "test-error", $"The test logged an error: {entry.Text}", entry.Drone)
        : Create(RunEventKind.Warning, "test-warning", $"The test logged a warning: {entry.Text}", entry.Drone);

    private static IEnumerable<RunEvent> OfDrones(RunStatus run)
    {
        var document = run.Document;
        if (run.Stop is { } stop)
        {
            yield return Create(RunEventKind.StopRequested, "stop-requested", stop.Reason) with { Request = stop.Request };
        }

        foreach (var member in run.Members.Values.OrderByDescending(member => member.Known))
        {
            var drone = member.Record.Drone;
            if (member.Record.MovesTo is { } other)
            {
                yield return Create(RunEventKind.Phase, "drone-moved", $"{drone} takes part in run {other} first.", drone);
            }
            else if (member.State == MemberState.Declined && !run.Plan.AcceptsDroneIn(member.Record.Location))
            {
                var text = $"{drone} takes no part, because it {DronePolicy.SayWhere(member.Record.Location)}.";
                yield return Create(RunEventKind.Phase, "drone-elsewhere", text, drone);
            }
            else if (member.State == MemberState.Declined)
            {
                var refusal = member.Record.Reason;
                yield return Create(RunEventKind.DroneDeclined, "drone-declined", $"{drone} declined: {refusal}", drone, refusal);
            }
            else if (member is { State: MemberState.Finished, Record.Reason: { } reason })
            {
                // Its measurements are valid, even if a teardown failed.
                yield return Create(RunEventKind.DroneFailed, "drone-failed", $"{drone} did not end well: {reason}", drone, reason);
            }
            else if (document.Phase == RunPhase.Announcing)
            {
                yield return Create(RunEventKind.DroneJoined, "drone-joined", $"{drone} joined.", drone);
            }

            if (member is { State: not MemberState.Declined, Record.NotIsolated: { } why })
            {
                yield return Create(RunEventKind.Warning, IsolationWarning.Code, IsolationWarning.Describe(drone, why), drone, why);
            }
        }

        foreach (var warning in run.Members.Values.SelectMany(member => member.Record.Warnings ?? []).OfType<string>().Distinct())
        {
            yield return Create(RunEventKind.Warning, "test-services", warning);
        }

        var checks = run.Members.Values.Select(member => member.Record).Where(record => record.Check is not null)
            .ToLookup(record => record.Check!.Failure is null);
        foreach (var record in checks.Contains(true) ? checks[false] : [])
        {
            var text = $"{record.Drone} can't connect to the target, but other drones can: {record.Check!.Failure}.";
            yield return Create(RunEventKind.Warning, "drone-unreachable", text, record.Drone, record.Check.Failure);
        }

        foreach (var drone in run.Mismatched)
        {
            yield return Create(RunEventKind.Warning, "version-mismatch", drone.Mismatch!, drone.Drone);
        }

        if (document.StartTime is null && run.Members.Values.Any(member => member.Record.WaitsForCompiler == true))
        {
            yield return Create(RunEventKind.Phase, "waiting-for-compiler", CompilerWait);
        }

        var joined = run.Members.Values.Where(member => member.State != MemberState.Declined).Select(one => one.Record.Location).ToList();
        if (document.Phase == RunPhase.Announcing && run.LocalDrones is null && run.WaitedForQuorum >= QuietFor
            && !LocationRules.HasQuorum(run.Plan, joined))
        {
            var waiting = LocationRules.FindMissing(run.Plan, joined) is [_, ..] missing
                ? $"Waiting for a drone in {LocationRules.Name(missing)}"
                : $"{joined.Count} of {Figures.Count(run.Plan.Quorum.Min, "drone")} joined";
            yield return Create(RunEventKind.Phase, "waiting-for-quorum", $"{waiting}, at most {Figures.Clock(GetTimeToJoin(run))} left.");
            foreach (var other in run.Busy.Select(drone => drone.Run).Distinct())
            {
                yield return Create(RunEventKind.Phase, "waiting-for-run", $"Waiting for the drones of run {other}.");
            }
        }

        foreach (var (name, count) in document.FirstEntries.CountBy(entry => entry.Drone).Where(name => name.Value > 1))
        {
            yield return Create(RunEventKind.Warning, "name-shared",
                $"{count} drones are named {name}, so metrics by drone can mix them up. Give each its own --name.", name);
        }

        if (document.StartTime is not null)
        {
            yield return Create(RunEventKind.Phase, "load-started",
                $"The load starts on {Figures.Count(document.FirstEntries.Count(entry => entry.State != RosterState.Dropped), "drone")}.");
        }

        foreach (var entry in document.Roster.Where(entry => entry is { State: not RosterState.Active, HasHandedOver: false }))
        {
            yield return entry.State == RosterState.Dropped
                ? Exclude(entry) with { Request = run.Find(entry.Member)?.Record.Request }
                : Create(RunEventKind.DroneLost, "drone-lost", $"{ReplacementEvents.NameOf(document, entry)} {entry.Reason}.", entry.Drone,
                    run.Find(entry.Member) is { Leaves: true } ? RunEvent.AskedToStop : null);
        }

        foreach (var happened in LocationRules.GetEvents(run.Plan, document).Concat(ReplacementEvents.GetAll(run)))
        {
            yield return happened;
        }

        foreach (var shares in document.Shares.Where(share => share is { Epoch: > 0, IsForSpare: false }).GroupBy(share => share.Epoch))
        {
            var (drones, from) = (Figures.Count(shares.Count(), "drone"), shares.First().FromMs / 1000);
            yield return Create(RunEventKind.EpochChanged, "slots-reassigned",
                $"The lost slots go to {drones} from run time {from:0.0} s on (epoch {shares.Key}).");
        }

        foreach (var (index, end) in document.StageEnds.Index())
        {
            var scenario = run.Plan.Scenarios.Concat(run.Plan.Loads).FirstOrDefault(one => one.Name == end.Scenario);
            var at = $"at run time {end.From.TotalSeconds:0.0#} s";
            if (scenario?.IsWaiting(document.StageEnds[..index]) == true)
            {
                yield return Create(RunEventKind.Phase, "follower-started",
                    $"'{scenario.Follows}' has ended; '{end.Scenario}' starts {at}.");
            }
            else if (scenario?.After(document.StageEnds[..(index + 1)]).End != end.From)
            {
                yield return Create(RunEventKind.Phase, "stage-ended",
                    $"The iterations of '{end.Scenario}' are done; its next stage begins {at}.");
            }
        }

        foreach (var (index, change) in document.Changes.Index())
        {
            yield return Create(RunEventKind.Phase, "load-changed", $"{change} Change {index + 1}, by {change.By.TrimEnd('.')}.");
        }

        if (document.Active.Any(entry => run.Find(entry.Member) is { Record.GaveUpAtMs: not null }))
        {
            yield return Create(RunEventKind.Warning, "drones-gave-up", "Drones have ended their load, because they had no leader.");
        }
        else if (document.Ended is { IsDone: true } done)
        {
            yield return Create(RunEventKind.Phase, "iterations-done", done.Reason);
        }
        else if (document.Ended is { ByThreshold: true } ended)
        {
            yield return Create(RunEventKind.StopRequested, "ended-by-threshold", ended.Reason);
        }
        else if (document is { Phase: RunPhase.Draining, Ended: null })
        {
            yield return Create(RunEventKind.Phase, "load-ended", "The last stage is over; running iterations end.");
        }
    }

    /// <summary>Creates an event that gets its time when it is noted.</summary>
    public static RunEvent Create(RunEventKind kind, string code, string text, string? drone = null, string? reason = null) =>
        new(kind, default, text) { Code = code, Drone = drone, Reason = reason };

    private static RunEvent Exclude(RosterEntry entry) =>
        Create(RunEventKind.DroneDropped, "drone-dropped", $"{entry.Drone} is left out: {entry.Reason}", entry.Drone, entry.Reason);

    /// <summary>Rounds the time that drones have left to join up to 10 s, 20 s, 40 s, and so on, so that a long wait has few events.</summary>
    private static TimeSpan GetTimeToJoin(RunStatus run)
    {
        var time = TimeSpan.FromSeconds(10);
        while (time < run.Plan.JoinTimeout - run.WaitedForQuorum)
        {
            time *= 2;
        }

        return time < run.Plan.JoinTimeout ? time : run.Plan.JoinTimeout;
    }
}
