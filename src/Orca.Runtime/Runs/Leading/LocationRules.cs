using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results;
using Orca.Results.Text;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Decides which drones a run needs, and which get the load of a lost one.</summary>
/// <remarks>Without locations in the plan, all drones are alike.</remarks>
internal static class LocationRules
{
    // A share that is further from the plan's gets a warning.
    private const double OnePoint = 0.010001;

    /// <summary>Returns where a member's load stays if it is lost: in its location, or anywhere (null) if the plan has none.</summary>
    public static string? AreaOf(RunPlan plan, RosterEntry entry) => plan.Locations.IsEmpty ? null : entry.Location;

    /// <summary>Lists the locations of the plan that have none of these drones.</summary>
    public static ImmutableArray<string> FindMissing(RunPlan plan, IEnumerable<string?> drones) =>
        plan.Locations.IsEmpty ? [] : [.. plan.Locations.Select(one => one.Name).Except(drones).OfType<string>()];

    /// <summary>Returns whether drones in these locations suffice to start.</summary>
    public static bool HasQuorum(RunPlan plan, IEnumerable<string?> drones)
    {
        var counted = drones.Where(location => plan.AcceptsDroneIn(location)).ToList();
        return counted.Count >= plan.Quorum.Min && FindMissing(plan, counted).IsEmpty;
    }

    /// <summary>Returns for how long the members that joined have been a quorum.</summary>
    public static TimeSpan GetQuorumTime(RunPlan plan, List<MemberView> joined) => plan.Locations
        .Select(location => joined.Where(member => member.Record.Location == location.Name).Max(member => member.Known))
        .Append(joined.Select(member => member.Known).OrderDescending().ElementAt(plan.Quorum.Min - 1))
        .Min();

    /// <summary>Chooses as many members as the quorum allows, by name: one in each location, and the rest by the shares.</summary>
    public static IEnumerable<MemberView> Choose(RunPlan plan, List<MemberView> joined)
    {
        var byName = joined.OrderBy(member => member.Record.Drone, StringComparer.Ordinal).ToList();
        var byTurn = plan.Locations.IsEmpty
            ? byName
            : from location in plan.Locations
              from member in byName.Where(member => member.Record.Location == location.Name).Index()
              orderby SlotDeal.GetTurn(location, member.Index)
              select member.Item;
        return byTurn.Take(plan.Quorum.Max).OrderBy(member => member.Record.Drone, StringComparer.Ordinal);
    }

    /// <summary>Adds the rounded shares to a run that starts, and a warning for each scenario whose users can't keep the plan's.</summary>
    public static RunDocument AddShares(RunPlan plan, RunDocument document, int slots)
    {
        if (plan.Locations.IsEmpty)
        {
            return document;
        }

        var placed = Placement.Apply(plan, document.Placements);
        var rounded = new RoundedShares(placed, slots);
        var warnings =
            from scenario in placed.Scenarios
            let users = scenario.ArrivalSlots ?? ScenarioSchedule.CountUsers(scenario)
            where users > 0
            let shares = scenario.ArrivalSlots is null ? rounded.OfUsers(scenario) : rounded.OfFewUsers(scenario)
            let miss = shares.Zip(plan.Locations).Max(one => Math.Abs(one.First.Share - one.Second.Share))
            where miss > OnePoint
            orderby miss descending
            let stages = scenario.ArrivalSlots is null && scenario.Load.Any(one => one is RateStage) ? " in its stages without a rate" : ""
            select $"With {Figures.Count(users, "user")}{stages}, '{scenario.Name}' runs {Describe(shares)}. "
                + "More users come closer to the shares of the plan.";
        return document with { Locations = rounded.OfRun(), ShareWarnings = [.. warnings] };
    }

    /// <summary>Says how the load is split, and names the locations that have lost all their drones during it.</summary>
    public static IEnumerable<RunEvent> GetEvents(RunPlan plan, RunDocument document)
    {
        if (document.Locations is not { } shares)
        {
            yield break;
        }

        yield return RunEvents.Create(RunEventKind.Phase, "load-split", $"The load is split into {Describe(shares)}.");
        foreach (var warning in document.ShareWarnings ?? [])
        {
            yield return RunEvents.Create(RunEventKind.Warning, "shares-rounded", warning);
        }

        var isLoading = document is { Phase: RunPhase.Running, Ended: null };
        foreach (var location in isLoading ? FindMissing(plan, document.Active.Select(entry => entry.Location)) : [])
        {
            var text = $"Location '{location}' lost its last drone. Its load is missing until a drone there replaces that one.";
            yield return RunEvents.Create(RunEventKind.Warning, "location-lost", text);
        }
    }

    /// <summary>Splits the slots of lost members among the active ones of their location. If it has none, no one gets them.</summary>
    /// <returns>The slots that each member gains.</returns>
    public static IEnumerable<(string Member, SlotSet Slots)> Split(
        RunPlan plan, IEnumerable<(RosterEntry Entry, SlotSet Slots)> lost, List<RosterEntry> left) =>
        from place in lost.GroupBy(one => AreaOf(plan, one.Entry), one => one.Slots)
        let heirs = left.FindAll(entry => AreaOf(plan, entry) == place.Key)
        where heirs.Count > 0
        from gain in heirs.Select(heir => heir.Member).Zip(place.Aggregate((all, more) => all.Union(more)).Split(heirs.Count))
        select gain;

    /// <summary>Returns why a run can't start if no drone has joined in some location, or null.</summary>
    public static Problem? FindNotJoined(RunStatus run, List<MemberView> joined)
    {
        if (FindMissing(run.Plan, joined.Select(member => member.Record.Location)) is not [var first, ..] missing)
        {
            return null;
        }

        var records = run.Members.Values.Select(member => member.Record).OrderBy(record => record.Drone, StringComparer.Ordinal).ToList();
        var when = run.LocalDrones is null ? $" within {run.Plan.JoinTimeout.TotalSeconds:0} s" : "";
        var what = $"No drone joined in {Name(missing)}{when}";
        if (records.Find(record => record.State == MemberState.Declined && missing.Contains(record.Location!)) is { } declined)
        {
            return new($"{what}; {declined.Drone} declined: {declined.Reason}") { Code = ProblemCode.MissingLocation };
        }

        if (run.Busy.FirstOrDefault(drone => missing.Contains(drone.Location!)) is { } busy)
        {
            return new($"{what}, because run {busy.Run} holds {busy.Drone}.")
            {
                Code = ProblemCode.MissingLocation,
                Advice = $"Wait until the drones are idle, raise {run.Plan.NameSetting("joinTimeout")}, or start more drones.",
            };
        }

        var others = records.Select(record => record.Location).OfType<string>().Except(missing).Order(StringComparer.Ordinal).ToList();
        return new(others.Count == 0 ? $"{what}." : $"{what}; the swarm has drones in {List(others)}.")
        {
            Code = ProblemCode.MissingLocation,
            Advice = $"Start one with 'orca drone --location {(first.Contains(' ') ? $"\"{first}\"" : first)}', or change the locations.",
        };
    }

    /// <summary>Returns why a run can't start if all drones of some location were left out, or null.</summary>
    public static Problem? FindEmptied(RunPlan plan, ImmutableArray<RosterEntry> roster)
    {
        var missing = FindMissing(plan, roster.Where(entry => entry.State == RosterState.Active).Select(entry => entry.Location));
        var dropped = roster.Where(entry => missing.Contains(entry.Location!)).Select(entry => $"{entry.Drone}: {entry.Reason}");
        return missing.IsEmpty
            ? null
            : new($"No drone is ready in {Name(missing)}; left out: {string.Join("; ", dropped)}") { Code = ProblemCode.MissingLocation };
    }

    /// <summary>Such as <c>location 'eu'</c>, or <c>locations 'eu' and 'asia'</c>.</summary>
    public static string Name(ImmutableArray<string> locations) => $"location{(locations.Length == 1 ? "" : "s")} {List(locations)}";

    private static string Describe(ImmutableArray<LocationShare> shares) =>
        Phrases.List(shares.Select(location => $"{Figures.Percent(location.Share)} in '{location.Name}'"));

    private static string List(IEnumerable<string> locations) => Phrases.List(locations.Select(location => $"'{location}'"));
}
