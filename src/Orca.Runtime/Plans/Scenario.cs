using System.Collections.Immutable;
using Orca.Plans.Schedule;

namespace Orca.Plans;

/// <summary>A scenario: one test with its load.</summary>
public sealed record Scenario
{
    /// <summary>The name that stands for all scenarios with a weight, in a plan that has any.</summary>
    internal const string WorkloadName = "workload";

    private readonly int? _maxUsers;

    /// <summary>Gets the scenario's name, unique in the plan. <c>swarm</c> is reserved.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the name of the test. Default: the name of the scenario.</summary>
    public required string Test { get; init; }

    /// <summary>Gets the stages, at least one, in their order. With a weight, they are the scenario's share of the workload.</summary>
    public required ImmutableArray<LoadStage> Load { get; init; }

    /// <summary>Gets the most users in the swarm that rate stages can use. Default: the arrivals of 30 s at the peak rate, from 100 to 20,000.</summary>
    public int MaxUsers
    {
        get => _maxUsers ?? FileFormat.ScenarioReader.DefaultMaxUsers(Load.IsDefault ? [] : Load);
        init => _maxUsers = value;
    }

    /// <summary>Gets the scenario's weight in the workload, or <see langword="null"/> if it has its own stages.</summary>
    public decimal? Weight => Share?.Weight;

    /// <summary>Gets the run time at which the first stage starts. For a follower, it is the latest start. Default: 0.</summary>
    public TimeSpan StartAfter { get; init; }

    /// <summary>Gets the scenario that must have ended before this one starts, or <c>workload</c>. Default: none.</summary>
    public string? Follows { get; internal init; }

    /// <summary>Gets the shortest time from the start of a user's iteration to the start of its next, also after a failure. Rate stages ignore it. Default: 0.</summary>
    public TimeSpan Pace { get; init; }

    /// <summary>Gets how the users send requests. Default: the plan's settings.</summary>
    public HttpSettings Http { get; init; } = new();

    /// <summary>Gets the scenario's parameters by configuration key. They override those of the plan.</summary>
    public ImmutableSortedDictionary<string, ParameterValue> Parameters { get; init; } = ParameterValue.None;

    /// <summary>Gets the run time at which the last stage ends.</summary>
    public TimeSpan End => StartAfter + TimeSpan.FromTicks(Load.Sum(stage => stage.Duration.Ticks));

    internal WorkloadShare? Share { get; init; }

    internal bool IsFollowed { get; init; }

    /// <summary>Gets the name of its longest named stage, or null. A stage that replaces all gets its limits.</summary>
    internal string? MainStageName =>
        Load.Where(stage => stage is { Name: not null, HasLoad: true }).MaxBy(stage => stage.Duration)?.Name;

    /// <summary>Gets whether it is a fixed job before or after others, such as creating data. Warm-up and load options skip it.</summary>
    internal bool IsChore { get; init; }

    /// <summary>Gets the slot of the first user and arrival. See <see cref="Placement"/>.</summary>
    internal int Shift { get; init; }

    /// <summary>Gets the number of slots that arrivals go round, or null for all. See <see cref="Placement"/>.</summary>
    internal int? ArrivalSlots { get; init; }

    /// <summary>Gets the last second of the last <c>users</c> stage that has any. Its users are those at the scenario's end.</summary>
    internal (TimeSpan From, TimeSpan To) LastUsers
    {
        get
        {
            var after = Load.Reverse().TakeWhile(stage => stage is not UsersStage users || users.From + users.To == 0);
            var to = End - TimeSpan.FromTicks(after.Sum(stage => stage.Duration.Ticks));
            return (TimeSpan.FromTicks(Math.Max(StartAfter.Ticks, to.Ticks - TimeSpan.TicksPerSecond)), to);
        }
    }

    /// <summary>Gets the stage that says most about the load: the longest one that has any.</summary>
    internal LoadStage MainStage => Load.MaxBy(stage => stage.HasLoad ? stage.Duration : TimeSpan.Zero)!;

    /// <summary>Returns the run time at which the scenario's warm-up ends, or 0. That of a follower counts from its start.</summary>
    internal TimeSpan WarmUpEnd(TimeSpan warmUp) => this switch
    {
        _ when warmUp == TimeSpan.Zero || IsChore => TimeSpan.Zero,
        { Follows: not null } => StartAfter + warmUp,
        _ => warmUp,
    };

    /// <summary>Returns whether it is a follower that the leader hasn't started yet.</summary>
    internal bool IsWaiting(IEnumerable<LoadChange> changes) => Follows is not null && !changes.Any(IsMovedBy);

    /// <summary>Returns the scenario with stages of its own, outside any workload and order.</summary>
    internal Scenario WithLoad(ImmutableArray<LoadStage> load, TimeSpan startAfter = default) => this with
    {
        Load = load,
        MaxUsers = FileFormat.ScenarioReader.MaxUsersUnder(this, load),
        StartAfter = startAfter,
        Follows = null,
        IsFollowed = false,
        IsChore = false,
        Share = null,
    };

    internal bool HasTimesOf(Scenario other) => StartAfter == other.StartAfter && Load.SequenceEqual(other.Load);

    /// <summary>Returns the scenario with its real start, and the times that its iterations stages took. Later stages move up.</summary>
    internal Scenario After(IEnumerable<LoadChange> changes)
    {
        var ends = changes.Where(IsMovedBy).Select(change => change.From).Order().ToList();
        if (ends.Count == 0)
        {
            return this;
        }

        var start = Follows is null ? StartAfter : TimeSpan.Min(StartAfter, ends[0]);
        var (stages, from) = (Load.ToBuilder(), start);
        for (var i = 0; i < stages.Count; from += stages[i++].Duration)
        {
            if (stages[i] is IterationsStage stage && ends.Find(end => end > from) - from is { Ticks: > 0 } took && took < stage.Duration)
            {
                stages[i] = stage with { Duration = took };
            }
        }

        return this with { StartAfter = start, Load = stages.ToImmutable() };
    }

    /// <summary>
    /// Returns the first quarter of the measured time, up to 10 s or halfway to a pause.
    /// Its arrivals show how long one takes without a backlog.
    /// </summary>
    internal (TimeSpan From, TimeSpan To) FirstArrivals(TimeSpan warmUp)
    {
        var measured = LoadTimes.Of(this).Within(warmUp, End);
        var (from, to) = measured.Periods.FirstOrDefault((warmUp, warmUp));
        var length = TimeSpan.Min(measured.Length / 4, TimeSpan.FromSeconds(10));
        if (to - from >= TimeSpan.FromSeconds(2))
        {
            return (from, from + TimeSpan.Min(length, (to - from) / 2));
        }

        // A brief period has too few arrivals to halve it. If it is shorter than the quarter, the next one adds to them.
        var missing = length - (to - from);
        var next = measured.Periods.ElementAtOrDefault(1);
        return (from, missing > TimeSpan.Zero ? next.From + TimeSpan.Min(missing, (next.To - next.From) / 2) : from + length);
    }

    private bool IsMovedBy(LoadChange change) => !change.IsByHand && change.AppliesTo(this);
}
