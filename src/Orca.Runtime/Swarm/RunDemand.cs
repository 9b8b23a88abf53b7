using System.Text.Json.Serialization;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Swarm;

/// <summary>The drones that a run wants, and its target. Its leader writes this into the hash <c>line</c> every second.</summary>
/// <param name="Run">The run ID.</param>
/// <param name="Name">The plan's name.</param>
/// <param name="Phase">The run's phase.</param>
/// <param name="Announced">When the run was announced.</param>
/// <param name="Seen">When its leader wrote this, on the store's clock.</param>
/// <param name="Expires">When its drones give up if it has no leader from now on.</param>
/// <param name="Drones">The quorum of a waiting run, and later the size of its roster.</param>
internal sealed record RunDemand(
    string Run, string Name, RunPhase Phase, DateTimeOffset Announced, DateTimeOffset Seen, DateTimeOffset Expires, int Drones)
{
    /// <summary>What stands for the name of a run that the reader may not see.</summary>
    public const string HiddenName = "another team's run";

    /// <summary>The version of the protocol, which <see cref="RunHeader"/> reads.</summary>
    public int V => RunDocument.ProtocolVersion;

    /// <summary>The drones for each location of the plan, or null if any drone will do.</summary>
    public Dictionary<string, int>? Locations { get; init; }

    /// <summary>The members that can't or may not run it, or null.</summary>
    public HashSet<string>? Declined { get; init; }

    /// <inheritdoc cref="RunDocument.IsHandedOver"/>
    public bool IsHandedOver { get; init; }

    /// <inheritdoc cref="RunTerms.Team"/>
    public string? Team { get; init; }

    /// <inheritdoc cref="RunTerms.IsPrivate"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPrivate { get; init; }

    /// <summary>Its load, once the start is known; null if the plan has no target.</summary>
    public TargetLoad? Load { get; init; }

    /// <summary>When its plan ends the load, once the start is known.</summary>
    public DateTimeOffset? Ends { get; init; }

    /// <summary>Describes a run whose leader was alive at a time.</summary>
    public static RunDemand Of(RunDocument document, RunPlan plan, DateTimeOffset seen)
    {
        var isWaiting = document.Phase == RunPhase.Announcing;
        var roster = document.FirstEntries.Where(entry => entry.State != RosterState.Dropped)
            .Select(entry => entry.Location ?? "").ToList();
        var drones = isWaiting ? Math.Max(plan.Quorum.Min, plan.Locations.Length) : roster.Count;
        var locations = isWaiting ? [.. SlotDeal.PlaceDrones(plan, drones)] : roster;
        var expires = document.IsOver ? seen : seen + plan.LeaderTimeout;
        var expected = ScenarioOrder.Expect(plan, document.StageEnds).Duration;
        var length = document.Ended is { } ended ? TimeSpan.FromMilliseconds(ended.AtMs) : expected;
        return new(document.Run, plan.Name, document.Phase, document.Announced, seen, expires, drones)
        {
            Locations = plan.Locations.IsEmpty ? null : locations.CountBy(name => name).ToDictionary(),
            IsHandedOver = document.IsHandedOver,
            Team = document.Terms?.Team,
            IsPrivate = document.Terms is { IsPrivate: true },
            Ends = document.StartTime + length,
            Load = document.StartTime is { } start && TargetLoad.NameOf(plan) is { } target
                ? new(target, start, new[] { start + length, expires }.Min())
                : null,
        };
    }

    public bool IsHiddenFrom(RunDemand other) => IsPrivate && (Team is null || Team != other.Team);

    public bool Accepts(ListedDrone drone) => drone.Mismatch is null
        && Locations?.ContainsKey(drone.Location ?? "") != false
        && Declined?.Contains(MemberRecord.NameOf(drone.Drone, drone.Life ?? "")) != true;

    /// <summary>Returns how many drones the quorum needs in addition to these.</summary>
    public int CountMissing(IEnumerable<ListedDrone> drones)
    {
        var locations = drones.Where(Accepts).Select(drone => drone.Location).ToList();
        return Math.Max(Drones - locations.Count, Locations?.Keys.Count(name => !locations.Contains(name)) ?? 0);
    }

    /// <summary>Returns whether a drone can be in a location that suits both runs.</summary>
    public bool CompetesWith(RunDemand other) =>
        Locations is null || other.Locations is null || Locations.Keys.Any(other.Locations.ContainsKey);
}

/// <summary>When a run loads a target, on the store's clock.</summary>
/// <param name="Target">The target, as <c>host:port</c>.</param>
/// <param name="From">The start of the load.</param>
/// <param name="To">Its end, as far as it's known.</param>
internal sealed record TargetLoad(string Target, DateTimeOffset From, DateTimeOffset To)
{
    public static string? NameOf(RunPlan plan) => plan.Target is { } target ? $"{target.Host}:{target.Port}" : null;

    public bool HasOverlapped(TargetLoad other, DateTimeOffset now)
    {
        var both = From > other.From ? From : other.From;
        return Target == other.Target && both < To && both < other.To && both < now;
    }
}
