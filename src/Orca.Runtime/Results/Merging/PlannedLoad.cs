using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Results.Merging;

/// <summary>The load that the plan and its changes ask for in one scenario, by run time.</summary>
internal sealed class PlannedLoad
{
    private ScenarioSchedule _schedule;
    private double _share = 1;

    private PlannedLoad(Scenario scenario, long seed)
    {
        _schedule = ScenarioSchedule.Create(scenario, seed);
        IsOpenOnly = scenario.Load.All(stage => stage is RateStage or PauseStage);
        IsOpen = scenario.Load.Any(stage => stage is RateStage);
        HasUsers = scenario.Load.Any(stage => stage is UsersStage);
    }

    /// <inheritdoc cref="ScenarioSchedule.Scenario"/>
    public Scenario Scenario => _schedule.Scenario;

    /// <summary>Whether all iterations are arrivals.</summary>
    public bool IsOpenOnly { get; }

    public bool IsOpen { get; }

    public bool HasUsers { get; }

    public long Iterations => _schedule.TotalIterations;

    public int MaxUsers => _schedule.MaxUsers;

    /// <inheritdoc cref="ScenarioSchedule.Times"/>
    public LoadTimes Times => _schedule.Times;

    public static ImmutableArray<PlannedLoad> CreateAll(RunPlan plan) => [.. plan.Scenarios.Select(scenario => new PlannedLoad(scenario, plan.Seed ?? 0))];

    public void Follow(IEnumerable<LoadChange> changes) => _schedule = _schedule.With(changes);

    /// <summary>Returns the same load with about a share of its arrivals, as one location has.</summary>
    public PlannedLoad WithArrivals(double share)
    {
        var part = (PlannedLoad)MemberwiseClone();
        part._share = share;
        return part;
    }

    /// <summary>Counts the planned arrivals between two run times.</summary>
    public long Arrivals(TimeSpan from, TimeSpan to) => IsOpen ? Part(ArrivalsBefore(to) - ArrivalsBefore(from)) : 0;

    public TimeSpan UserTime(TimeSpan from, TimeSpan to) =>
        HasUsers ? _schedule.UserTimeBefore(to) - _schedule.UserTimeBefore(from) : TimeSpan.Zero;

    public int UsersAt(TimeSpan at) => HasUsers ? _schedule.UsersAt(at) : 0;

    /// <summary>Counts the started arrivals. If the scenario also has other iterations, only arrivals have a lateness.</summary>
    public long ArrivalsStarted(Measurement.ScenarioMeasurement set) => !IsOpen ? 0 : IsOpenOnly ? set.Started : set.Lateness.Count;

    /// <summary>Counts the planned iterations of the <c>iterations</c> stages that ended by a run time.</summary>
    public long IterationsDue(TimeSpan at) => _schedule.IterationBlocks.Where(block => block.To <= at).Sum(block => block.Count);

    private long Part(long arrivals) => _share == 1 ? arrivals : (long)Math.Round(_share * arrivals);

    // In the old schedule, the last arrival can be due exactly at the end.
    private long ArrivalsBefore(TimeSpan at) => _schedule.ArrivalsBefore(at == _schedule.End ? at + TimeSpan.FromTicks(1) : at);
}
