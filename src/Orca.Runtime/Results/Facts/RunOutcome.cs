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
    private JudgedWork? _judged;

    public RunStarted Started => started;

    public RunPlan Plan => started.Plan;

    public RunEnding Ending => ending;

    public MeasuredWork Totals => totals;

    public ImmutableArray<PlannedLoad> Planned => planned;

    public ImmutableArray<LoadChange> Changes { get; init; } = [];

    public IntervalSeries Series => series;

    /// <summary>The members by rank. Those without a rank are last.</summary>
    public IReadOnlyList<LedgerMember> Members => members;

    /// <summary>Gets the members that have sent measurements.</summary>
    public List<DroneWork> Drones => field ??=
    [
        .. from member in members
           where member.Newest is not null
           join entry in started.Drones on member.Key equals new MemberKey(entry.Id, entry.Life) into roster
           select new DroneWork(this, member, roster.FirstOrDefault()),
    ];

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

    /// <summary>Gets or sets the results of the plan's thresholds. They follow from the other facts, and the rules need them.</summary>
    public ImmutableArray<ThresholdResult> Thresholds { get; set; } = [];

    /// <summary>Gets what failed in each scenario.</summary>
    public List<FailedWork> Failed => field ??= [.. Plan.Scenarios.Select((_, scenario) => new FailedWork(this, Thresholds, scenario))];

    public JudgedWork Judged => _judged ??= new(Plan, planned, totals, series.LastFinished, ending.RunTime, new(started, members, LacksDrones)) { IsDone = ending.IsDone };

    private bool IsPart { get; init; }

    private bool LacksDrones => IsPart || !Lost.IsEmpty || !Unfinished.IsEmpty || ending.GaveUp.Count > 0;

    /// <summary>Returns the run as if some members had been lost after these snapshots, or, for null, at once.</summary>
    public RunOutcome With(IReadOnlyDictionary<LedgerMember, Snapshot?> snapshots)
    {
        var work = new MeasuredWork(Plan);
        foreach (var snapshot in members.Select(member => snapshots.GetValueOrDefault(member, member.Newest)).OfType<Snapshot>())
        {
            work.Add(snapshot);
        }

        var rest = members.Where(member => !snapshots.ContainsKey(member)).ToList();
        return new(started, ending, work, planned, series, rest, events) { Changes = Changes, IsPart = true };
    }

    public int IndexOf(string scenario) => Plan.Scenarios.Index().First(each => each.Item.Name == scenario).Index;
}
