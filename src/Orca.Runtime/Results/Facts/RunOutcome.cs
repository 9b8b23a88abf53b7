using System.Collections.Immutable;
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

    public JudgedWork Judged => _judged ??= new(Plan, planned, totals, series.LastFinished, ending.RunTime, new(started, members, !Lost.IsEmpty || !Unfinished.IsEmpty)) { IsDone = ending.IsDone };

    public int IndexOf(string scenario) => Plan.Scenarios.Index().First(each => each.Item.Name == scenario).Index;
}
