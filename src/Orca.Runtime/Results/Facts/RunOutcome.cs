using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Merging;

namespace Orca.Results.Facts;

/// <summary>All data of a finished run, for the verdict and the report.</summary>
internal sealed class RunOutcome(
    RunStarted started,
    RunEnding ending,
    MeasuredWork totals,
    ImmutableArray<PlannedLoad> planned,
    IntervalSeries series,
    IReadOnlyList<LedgerMember> members,
    IReadOnlyList<RunEvent> events)
{
    private Dictionary<string, RunOutcome> _locations = [];
    private JudgedWork? _judged;

    public RunStarted Started => started;

    public RunPlan Plan => started.Plan;

    public RunEnding Ending => ending;

    public MeasuredWork Totals => totals;

    public ImmutableArray<PlannedLoad> Planned => planned;

    public ImmutableArray<LoadChange> Changes { get; init; } = [];

    /// <summary>Gets the leader's own changes: the ends of iterations stages, and the starts of followers.</summary>
    public ImmutableArray<LoadChange> StageEnds { get; init; } = [];

    public IntervalSeries Series => series;

    /// <summary>The members by rank. Those without a rank are last.</summary>
    public IReadOnlyList<LedgerMember> Members => members;

    /// <summary>Gets the members that have sent measurements.</summary>
    public List<DroneWork> Drones => field ??=
    [
        .. from member in members
           where member.Newest is not null
           join entry in started.Drones on member.Key equals new MemberKey(entry.Id, entry.Life) into roster
           select new DroneWork(this, member, roster.FirstOrDefault() ?? member.Standing?.Drone),
    ];

    /// <summary>Gets the drones that can be compared. One that ran only for a while would be blamed for what the target did then.</summary>
    public List<DroneWork> Peers =>
        field ??= Drones.FindAll(drone => drone.Member.Standing is null or { Replaces: null, HasHandedOver: false });

    public DroneComparison Comparison => field ??= new(this);

    /// <summary>Gets the drones that never connected, while others got through. Drones in one process share their network.</summary>
    public List<DroneWork> Unreachable =>
        field ??= !started.IsLocal && Peers.Exists(drone => drone.HasGotThrough) ? Peers.FindAll(drone => drone.NeverConnected) : [];

    /// <summary>Gets the drones that worked on after their loss. They may have been cut off from the target too.</summary>
    /// <remarks>A drone that was killed has reported nothing after it.</remarks>
    public List<DroneWork> CutOff => field ??= started.IsLocal ? [] : Drones.FindAll(drone => drone.HasOutlivedLoss);

    public List<LoadShortfall> Shortfalls => field ??= Facts.Shortfalls.Find(this);

    /// <summary>Gets the limits that drones met. One in the warm-up changes no figure, unless the run never got further.</summary>
    public List<MachineLimit> MachineLimits => field ??=
        MachineLimit.Find([.. totals.Measured, .. totals.WarmUp.Where((_, i) => totals.Measured[i].Finished == 0)], ending.Limit);

    public RedisOutages Outages => field ??= new(this);

    /// <summary>Gets whether measurements came too late again and again, for a tenth of the run, although Redis answered.</summary>
    public bool ReportingFellBehind => series.Widened >= 5 && series.Missing * started.Interval >= series.ClosedTo / 10
        && !events.Any(happened => happened.Code == "redis-away");

    public IReadOnlyList<RunEvent> Events => events;

    public bool EndedEarly =>
        ending is { AbortedByThreshold: true } or { Interrupted: true } or { Aborted: not null } or { Limit: not null };

    /// <summary>The drones that were lost during the load.</summary>
    public ImmutableArray<string> Lost { get; } =
        [.. events.Where(happened => happened is { Kind: RunEventKind.DroneLost, Drone: not null }).Select(happened => happened.Drone!).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>The drones whose final measurements didn't arrive.</summary>
    public ImmutableArray<string> Unfinished { get; } =
    [
        .. members.Where(member => !ending.IsProvisional && member.Newest is not { Header.Final: true }).Select(member => member.Key.Drone)
            .Concat(ending.Unfinished.Select(member => member.Drone)).Distinct().Order(StringComparer.Ordinal),
    ];

    public bool LacksDrones => !Lost.IsEmpty || !Unfinished.IsEmpty || ending.GaveUp.Count > 0 || ending.WithoutPredecessors.Count > 0;

    /// <summary>Gets the results of the plan's thresholds. They follow from the other facts, and the rules need them.</summary>
    public ImmutableArray<ThresholdResult> Thresholds { get; private init; } = [];

    /// <summary>Gets the thresholds with their results, and in place of a wildcard its matches.</summary>
    public IEnumerable<(Threshold Planned, ThresholdResult Result)> Limits => WithMatches(Plan.Thresholds.Zip(Thresholds));

    /// <summary>Gets what failed in each scenario.</summary>
    public List<FailedWork> Failed => field ??= [.. Plan.Scenarios.Select((_, scenario) => new FailedWork(this, Thresholds, scenario))];

    public JudgedWork Judged => _judged ??= new(
        Plan, planned, totals, ending.RunTime, new(started, Drones, LacksDrones))
    {
        IsDone = ending.IsDone,
        IsProvisional = ending.IsProvisional,
        Target = ending.Work,
        TargetReadings = ending.TargetReadings,
        Intervals = series.Closed,
        Queues = TallyQueues(),
        DistanceSpread = Drones.Count == 0 ? 0 : Drones.Max(drone => drone.Distance) - Drones.Min(drone => drone.Distance),
        Drones = [.. Drones.Select(drone => drone.Member.Newest!)],
        Locate = Whole is null ? location => In(location).Judged : null,
        Part = Whole is null ? null : new(Whole.Judged, Share, LacksDrones || Cut.Count > 0, Whole.Locations),
        Uncut = Uncut?.Judged,
    };

    /// <summary>Gets the locations of the drones: in the order of the plan, or else by name.</summary>
    public List<string> Locations => field ??=
    [
        .. Plan.Locations.Select(location => location.Name).Intersect(AllMembers.Select(member => member.Location))
            .Union(AllMembers.Select(member => member.Location).Order(StringComparer.Ordinal)).OfType<string>(),
    ];

    /// <summary>Gets the share of the load that was planned for these members.</summary>
    public double Share { get; private init; } = 1;

    /// <summary>Gets the run of which this is one location, or null.</summary>
    private RunOutcome? Whole { get; init; }

    /// <summary>Gets the run from which some work is left out here, or null.</summary>
    private RunOutcome? Uncut { get; init; }

    /// <summary>Gets the members whose work is left out, each with its last snapshot that counts.</summary>
    private Dictionary<LedgerMember, Snapshot?> Cut { get; init; } = [];

    private IEnumerable<LedgerMember> AllMembers => members.Concat(Cut.Keys);

    public static IEnumerable<(Threshold Planned, ThresholdResult Result)> WithMatches(
        IEnumerable<(Threshold Planned, ThresholdResult Result)> limits) =>
        limits.SelectMany(limit => limit.Result.Wildcard?.Matches ?? [limit]);

    /// <summary>Returns the run with these results of its thresholds.</summary>
    public RunOutcome With(ImmutableArray<ThresholdResult> thresholds) => new(started, ending, totals, planned, series, members, events)
    {
        Changes = Changes,
        StageEnds = StageEnds,
        Cut = Cut,
        Uncut = Uncut,
        Thresholds = thresholds,
        _judged = Judged,
        _locations = _locations,
    };

    /// <summary>Returns the run without what some members did after these snapshots, or, for null, at all.</summary>
    public RunOutcome Without(IReadOnlyDictionary<LedgerMember, Snapshot?> snapshots)
    {
        var cut = Cut.Concat(snapshots).ToDictionary();
        var rest = members.Where(member => !cut.ContainsKey(member)).ToList();
        return new(started, ending, Add(rest, cut), planned, series, rest, events) { Changes = Changes, Cut = cut, Uncut = Uncut ?? this };
    }

    /// <summary>Returns what the drones of one location did. It is empty if the run has none there.</summary>
    public RunOutcome In(string location) =>
        _locations.TryGetValue(location, out var part) ? part : _locations[location] = Narrow(location);

    /// <summary>Returns the run without the locations in which some of its thresholds decide, and hold.</summary>
    public RunOutcome Outside(Func<Threshold, bool> decides)
    {
        var held = Plan.Thresholds.Where((limit, i) => limit.Location is not null && Thresholds[i].Passed && decides(limit)).ToList();
        var inside = members.Where(member => held.Exists(limit => limit.Location == member.Location));
        return held.Count == 0 ? this : Without(inside.ToDictionary(member => member, _ => (Snapshot?)null));
    }

    /// <summary>Returns whether a member was lost. The one that replaces it may have the same name.</summary>
    public bool HasLost(LedgerMember member) => Lost.Contains(member.Key.Drone) && member.Standing is not { IsLost: false };

    public int IndexOf(string scenario) => Plan.Scenarios.Index().First(each => each.Item.Name == scenario).Index;

    private RunOutcome Narrow(string location)
    {
        var own = members.Where(member => member.Location == location).ToList();
        var cut = Cut.Where(one => one.Key.Location == location).ToDictionary();
        var names = own.Concat(cut.Keys).Select(member => member.Key.Drone).ToHashSet();
        var ownEnding = ending with
        {
            Unfinished = [.. ending.Unfinished.Where(member => names.Contains(member.Drone))],
            WithoutPredecessors = [.. ending.WithoutPredecessors.Where(names.Contains)],
            GaveUp = [.. ending.GaveUp.Where(one => names.Contains(one.Drone))],
        };
        var ownEvents = events.Where(happened => happened.Drone is null || names.Contains(happened.Drone)).ToList();
        var share = started.ShareOf(location);
        return new(started, ownEnding, Add(own, cut), [.. planned.Select(load => load.WithArrivals(share))], series, own, ownEvents)
        {
            Changes = Changes,
            Cut = cut,
            Uncut = Uncut?.In(location),
            Whole = this,
            Share = share,
        };
    }

    // During the run, the totals can be those of the closed intervals. A part of them must end at the same time.
    private MeasuredWork Add(List<LedgerMember> some, Dictionary<LedgerMember, Snapshot?> cut)
    {
        var (work, isClosed) = (new MeasuredWork(Plan), totals == series.ClosedWork);
        foreach (var snapshot in some.Select(member => isClosed ? member.LastClosed : member.Newest).Concat(cut.Values).OfType<Snapshot>())
        {
            work.Add(snapshot);
        }

        return work;
    }

    private List<Queues.QueueTally> TallyQueues()
    {
        if (ending.WithoutPredecessors.Count > 0)
        {
            return series.Queues.TallyWithForgottenDrone();
        }

        // A spare's services consume from its setup on, but it reports only once it has slots.
        var waitingSince = Events.Where(happened => happened.Code is "spare-prepares" or "drone-replaced")
            .GroupBy(happened => happened.Drone, (_, ofDrone) => ofDrone.Last())
            .Where(last => last.Kind != RunEventKind.DroneJoined).Min(last => last.RunTime);
        return waitingSince is { } since ? series.Queues.TallyWithSpare(since) : series.Queues.Tallies;
    }
}
