using System.Collections.Immutable;
using Orca.Plans.Schedule;

namespace Orca.Plans;

/// <summary>A scenario: one test with its load.</summary>
public sealed record Scenario
{
    private readonly int? _maxUsers;

    /// <summary>Gets the scenario's name, unique in the plan. <c>swarm</c> is reserved.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the name of the test. Default: the name of the scenario.</summary>
    public required string Test { get; init; }

    /// <summary>Gets the stages, at least one. They run one after the other.</summary>
    public required ImmutableArray<LoadStage> Load { get; init; }

    /// <summary>Gets the most users in the swarm that rate stages can use. Default: the arrivals of 30 s at the peak rate, from 100 to 20,000.</summary>
    public int MaxUsers
    {
        get => _maxUsers ?? FileFormat.ScenarioReader.DefaultMaxUsers(Load.IsDefault ? [] : Load);
        init => _maxUsers = value;
    }

    /// <summary>Gets the run time at which the first stage starts. Default: 0.</summary>
    public TimeSpan StartAfter { get; init; }

    /// <summary>Gets the shortest time from the start of a user's iteration to the start of its next, also after a failure. Rate stages ignore it. Default: 0.</summary>
    public TimeSpan Pace { get; init; }

    /// <summary>Gets how the users send requests. Default: the plan's settings.</summary>
    public HttpSettings Http { get; init; } = new();

    /// <summary>Gets the scenario's parameters by configuration key. They override those of the plan.</summary>
    public ImmutableSortedDictionary<string, ParameterValue> Parameters { get; init; } = ParameterValue.None;

    /// <summary>Gets the run time at which the last stage ends.</summary>
    public TimeSpan End => StartAfter + TimeSpan.FromTicks(Load.Sum(stage => stage.Duration.Ticks));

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

    /// <summary>Returns the scenario with the times that its iterations stages took. The stages after them move up.</summary>
    internal Scenario After(IEnumerable<LoadChange> changes)
    {
        var ends = changes.Where(change => !change.IsByHand && change.Scenario == Name).Select(change => change.From).Order().ToList();
        if (ends.Count == 0)
        {
            return this;
        }

        var (stages, from) = (Load.ToBuilder(), StartAfter);
        for (var i = 0; i < stages.Count; from += stages[i++].Duration)
        {
            if (stages[i] is IterationsStage stage && ends.Find(end => end > from) - from is { Ticks: > 0 } took && took < stage.Duration)
            {
                stages[i] = stage with { Duration = took };
            }
        }

        return this with { Load = stages.ToImmutable() };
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
}
