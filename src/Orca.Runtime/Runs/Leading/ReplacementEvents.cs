using Orca.Results;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>The events about spare drones. Drones can return under the same name, so such a name gets a run time.</summary>
internal static class ReplacementEvents
{
    public static IEnumerable<RunEvent> GetAll(RunStatus run)
    {
        var document = run.Document;
        if (document.NoSpares is { } why && document.Roster.Any(entry => entry.State == RosterState.Lost))
        {
            yield return RunEvents.Create(RunEventKind.Phase, "no-spares", $"No other drone joins this run, because {why}.");
        }

        foreach (var spare in document.Spares ?? [])
        {
            var text = $"{spare.Drone} prepares to replace {NameOf(document, document.PredecessorOf(spare))}.";
            yield return RunEvents.Create(RunEventKind.Phase, "spare-prepares", text, spare.Drone);
        }

        foreach (var member in run.Members.Values.Where(member => member.Record is { IsSpare: true, State: MemberState.Failed }))
        {
            if (document.Find(member.Name) is null && member.Record is { Drone: var drone, Reason: var reason })
            {
                yield return RunEvents.Create(RunEventKind.DroneDeclined, "spare-failed", $"{drone} can't join: {reason}", drone, reason);
            }
        }

        if (document is { EmptyFromMs: { } empty, Ended: null })
        {
            var text = $"No drone is left at run time {empty / 1000:0.0} s. The run waits for a spare one, up to its joinTimeout.";
            yield return RunEvents.Create(RunEventKind.Warning, "waiting-for-spare", text);
        }

        foreach (var entry in document.LateEntries)
        {
            var before = document.PredecessorOf(entry);
            var action = entry.Drone == before.Drone ? "has restarted, and takes its share again" : $"replaces {before.Drone}";
            var text = $"{entry.Drone} {action} from run time {document.FirstShareOf(entry).FromMs / 1000:0.0} s on.";
            var happened = RunEvents.Create(RunEventKind.DroneJoined, "drone-replaced", text, entry.Drone);
            yield return happened with { Replaces = before.Drone, Host = entry.Host };
        }
    }

    /// <summary>Returns a member's name, with the time of its joining if an earlier member has the same.</summary>
    public static string NameOf(RunDocument document, RosterEntry entry) =>
        document.LateEntries.Contains(entry) && document.Roster.First(other => other.Drone == entry.Drone) != entry
            ? $"{entry.Drone} (since run time {document.FirstShareOf(entry).FromMs / 1000:0.0} s)"
            : entry.Drone;
}
