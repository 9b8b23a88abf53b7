using System.Collections.Immutable;

namespace Orca.Plans.Schedule;

/// <summary>The schedule of a scenario for the whole swarm: when each arrival is due, and how many users are active at a time.</summary>
/// <remarks>Uses exact integer arithmetic, so every drone computes the same times. Immutable and thread-safe.</remarks>
internal sealed class ScenarioSchedule
{
    private readonly Scenario _planned;
    private readonly long _seed;

    private ScenarioSchedule(Scenario planned, Scenario scenario, long seed, ImmutableArray<ScheduleStretch> stretches)
    {
        (_planned, Scenario, _seed, Stretches) = (planned, scenario, seed, stretches);
        End = scenario.End;
        TimedEnd = TimedEndOf(scenario);
        MaxUsers = stretches.Max(stretch => stretch.MaxUsers);
        IterationBlocks = GetIterationBlocks(scenario);
        TotalIterations = IterationBlocks.Sum(block => block.Count);
        PeakUsers = CountUsers(scenario);
    }

    public static int CountUsers(Scenario scenario) => scenario.Load.Max(stage => stage switch
    {
        UsersStage users => Math.Max(users.From, users.To),
        IterationsStage iterations => iterations.Users,
        _ => 0,
    });

    /// <summary>Creates the schedule for a scenario of a valid plan.</summary>
    public static ScenarioSchedule Create(Scenario scenario, long seed) => scenario.End <= PlanLimits.MaxScenarioDuration
        ? new ScenarioSchedule(scenario, scenario, seed, [ScheduleStretch.Create(scenario, seed)])
        : throw new ArgumentException($"Scenario '{scenario.Name}' takes longer than {PlanLimits.MaxScenarioDuration}. Validate its plan first.", nameof(scenario));

    /// <summary>Gets one block for each iterations stage of a scenario, in order.</summary>
    public static ImmutableArray<IterationBlock> GetIterationBlocks(Scenario scenario)
    {
        var blocks = ImmutableArray.CreateBuilder<IterationBlock>();
        var (from, first) = (scenario.StartAfter, 0L);
        foreach (var stage in scenario.Load)
        {
            var to = from + stage.Duration;
            if (stage is IterationsStage iterations)
            {
                blocks.Add(new(first, iterations.Iterations, iterations.Users, from, to) { IsPerUser = iterations.IsPerUser });
                first += iterations.Iterations;
            }

            from = to;
        }

        return blocks.ToImmutable();
    }

    /// <summary>The scenario, with the times that its iterations stages took so far.</summary>
    public Scenario Scenario { get; }

    /// <summary>The run time at which the last stage ends.</summary>
    public TimeSpan End { get; }

    /// <summary>The run time at which the last stage ends, ignoring iterations stages, which can finish early.</summary>
    public TimeSpan TimedEnd { get; }

    /// <summary>The number of iterations in all iterations stages.</summary>
    public long TotalIterations { get; }

    /// <summary>The highest number of users in the plan's users and iterations stages at any time.</summary>
    public int PeakUsers { get; }

    /// <summary>The most users that arrivals can take. The plan's default grows with a changed rate.</summary>
    public int MaxUsers { get; }

    /// <summary>The plan's load, and then one stretch for each change, in order of time.</summary>
    public ImmutableArray<ScheduleStretch> Stretches { get; }

    /// <summary>The times outside planned pauses. A pause by hand isn't planned.</summary>
    public LoadTimes Times => field ??= new LoadTimes(LoadTimes.Of(Scenario).Periods.Concat(
        from stretch in Stretches.Index()
        where stretch.Item.FillsPauses
        select (new TimeSpan(stretch.Item.From), new TimeSpan(EndOf(stretch.Index))))).Within(Scenario.StartAfter, End);

    /// <summary>One block for each iterations stage, in order.</summary>
    public IReadOnlyList<IterationBlock> IterationBlocks { get; }

    /// <summary>Returns the schedule that follows from the plan and all changes of a run. Of two changes for the same time, the later one holds.</summary>
    public ScenarioSchedule With(IEnumerable<LoadChange> changes)
    {
        var scenario = _planned.After(changes);
        var known = scenario.HasTimesOf(Scenario) ? Stretches : [ScheduleStretch.Create(scenario, _seed)];
        var byHand = changes.Where(change => change.IsByHand && change.AppliesTo(scenario))
            .Where(change => change.From >= TimeSpan.Zero && change.From < scenario.End).OrderBy(change => change.From);
        return new(_planned, scenario, _seed,
        [
            known[0],
            .. byHand.Select((change, i) =>
                i + 1 < known.Length && known[i + 1].Change == change ? known[i + 1] : ScheduleStretch.Create(scenario, _seed, change)),
        ]);
    }

    /// <summary>Gets the run time in ticks at which the next stretch replaces a stretch.</summary>
    public long EndOf(int stretch) => stretch + 1 < Stretches.Length ? Stretches[stretch + 1].From : long.MaxValue;

    /// <summary>Counts the arrivals due before a run time. Reports compare them with the delivered ones.</summary>
    /// <remarks>The first count of Poisson arrivals takes about 30 ns for each.</remarks>
    public long ArrivalsBefore(TimeSpan at) => SumBefore(at, static (stretch, to) => stretch.Rates.ArrivalsBefore(to));

    /// <summary>Gets the planned user time in users stages before a run time: two users for 3 s are 6 s.</summary>
    public TimeSpan UserTimeBefore(TimeSpan at) => new(SumBefore(at, static (stretch, to) => stretch.Users.UserTimeBefore(to) - stretch.Users.UserTimeBefore(stretch.From)));

    /// <summary>Gets the planned arrivals per second at a run time, or 0 outside rate stages.</summary>
    public double RateAt(TimeSpan at) => Stretches[IndexAt(at)].Rates.RateAt(at.Ticks);

    /// <summary>Gets the number of users that users stages have active at a run time. Active users have the lowest numbers.</summary>
    public int UsersAt(TimeSpan at) => Stretches[IndexAt(at)].Users.UsersAt(at.Ticks);

    /// <summary>Gets the first run time after <paramref name="at"/> at which <see cref="UsersAt"/> or the stretch changes, or null if neither does.</summary>
    public TimeSpan? NextUserChange(TimeSpan at)
    {
        var index = IndexAt(at);
        var next = Math.Min(Stretches[index].Users.NextChange(at.Ticks) ?? long.MaxValue, EndOf(index));
        return next < long.MaxValue ? new TimeSpan(next) : null;
    }

    /// <summary>Creates a cursor over all arrivals, in order of time.</summary>
    public ArrivalCursor Arrivals() => new(this);

    private int IndexAt(TimeSpan at)
    {
        var index = Stretches.Length - 1;
        while (index > 0 && Stretches[index].From > at.Ticks)
        {
            index--;
        }

        return index;
    }

    private long SumBefore(TimeSpan at, Func<ScheduleStretch, long, long> countBefore)
    {
        var sum = 0L;
        for (var i = IndexAt(at); i >= 0; i--)
        {
            sum += countBefore(Stretches[i], Math.Min(at.Ticks, EndOf(i)));
        }

        return sum;
    }

    private static TimeSpan TimedEndOf(Scenario scenario)
    {
        var (end, at) = (TimeSpan.Zero, scenario.StartAfter);
        foreach (var stage in scenario.Load)
        {
            at += stage.Duration;
            end = stage is IterationsStage ? end : at;
        }

        return end;
    }
}

/// <summary>The iterations of one iterations stage, shared by its users: iteration k belongs to user k mod <paramref name="Users"/>.</summary>
/// <remarks>A drone runs only the iterations of the users that it owns.</remarks>
/// <param name="First">The number of the first iteration in the scenario.</param>
/// <param name="Count">The number of iterations.</param>
/// <param name="Users">The number of users in the swarm that share them.</param>
/// <param name="From">The run time at which the stage starts.</param>
/// <param name="To">The run time at which the stage ends.</param>
internal sealed record IterationBlock(long First, long Count, int Users, TimeSpan From, TimeSpan To)
{
    /// <inheritdoc cref="IterationsStage.IsPerUser"/>
    public bool IsPerUser { get; init; }

    /// <summary>The number after the last iteration.</summary>
    public long End => First + Count;

    /// <summary>Gets the user that an iteration belongs to.</summary>
    public int UserOf(long iteration) => (int)(iteration % Users);

    /// <summary>Counts a user's iterations in this block with a number below <paramref name="number"/>.</summary>
    public long CountOf(int user, long number) => Below(number, user) - Below(First, user);

    private long Below(long number, int user) => (number - user + Users - 1) / Users;
}
