using Orca.Results.Merging;

namespace Orca.Results.Facts;

/// <summary>Finds the drones that ended their load because they had no leader.</summary>
internal static class GivingUp
{
    /// <summary>How much earlier than the leader a drone may see the end of the load.</summary>
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(2);

    /// <summary>Returns the ending with those drones. The whole plan then counts, also if the leader found all drones done.</summary>
    public static RunEnding AddTo(
        RunEnding ending, IEnumerable<LedgerMember> members, IReadOnlyList<PlannedLoad> planned, IEnumerable<RunEvent> events)
    {
        if (ending is not { Started: true, Aborted: null, Interrupted: false, AbortedByThreshold: false, Limit: null })
        {
            return ending with { GaveUp = [] };
        }

        // A drone that was stopped counts too, if no leader was there to hand its load to another.
        var end = ending.IsDone ? planned.Max(load => load.Scenario.End) : ending.RunTime;
        var known = events.Where(one => one.Kind == RunEventKind.DroneLost).Select(one => one.Drone)
            .Concat(ending.GaveUp.Select(one => one.Drone)).ToHashSet();
        var stopped = members.Where(member => ending.LeftUnnoticed.Contains(member.Key.Drone))
            .Where(member => member.Newest is { Header.Final: true } && !known.Contains(member.Key.Drone))
            .Where(member => member.Standing is not { HasHandedOver: true })
            .Where(member => planned.Any(load => HasLoad(load, member.MeasuredTo + Slack, end)))
            .Select(member => (member.Key.Drone, member.MeasuredTo));
        ending = ending with { GaveUp = [.. ending.GaveUp, .. stopped] };
        if (ending.GaveUp.Count == 0)
        {
            return ending;
        }

        // The time of fixed iterations is only a limit.
        var timed = planned.Where(load => HasLoad(load, ending.RunTime, end)).Select(load => load.Scenario.End);
        return ending with { RunTime = timed.Append(ending.RunTime).Max() };
    }

    private static bool HasLoad(PlannedLoad load, TimeSpan from, TimeSpan to) =>
        from < to && (load.Arrivals(from, to) > 0 || load.UserTime(from, to) > TimeSpan.Zero);
}
