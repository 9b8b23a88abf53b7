using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results;
using Orca.Swarm;
using Orca.TestKit;

namespace Orca.Tests.Simulation;

/// <summary>Changes the load at times that the seed decides, and checks that all drones ran the schedule that the report shows.</summary>
internal sealed class SimulatedOperator(DrivenSwarm swarm, RunPlan plan, Random dice, Trace trace)
{
    private readonly List<LoadChange> _confirmed = [];
    private readonly HashSet<LoadChange> _stored = [];

    /// <summary>Whether the store lacked a change at a time when it could grant a lease that lasts beyond it. Drones then follow as soon as they can.</summary>
    public bool WasLate { get; private set; }

    public void Plan()
    {
        swarm.DocumentPut += NoteChanges;
        for (var left = dice.Next(1, 7); left > 0; left--)
        {
            var (scenario, value) = dice.Next(3) == 0 ? ("closed", $"{dice.Next(1, 12)} users") : ("open", $"{dice.Next(1, 120)}/s");
            var load = Fuzz.OneOf(dice, value, value, "pause", "planned");
            swarm.World.Time.After(dice.NextDouble() * plan.Duration, () => _ = swarm.World.NewProcess("operator").Start(() => ChangeAsync(scenario, load)));
        }
    }

    public IEnumerable<string> Check(RunReport report)
    {
        if (report.LoadChanges.DistinctBy(change => change.Id).Count() < report.LoadChanges.Length)
        {
            yield return "a request was obeyed twice";
        }

        foreach (var change in _confirmed.Where(change => change.From < report.RunTime && !swarm.HasLostData).Except(report.LoadChanges))
        {
            yield return $"the report lacks a confirmed change: {change}";
        }

        var schedules = plan.Scenarios.ToDictionary(scenario => scenario.Name, scenario => ScenarioSchedule.Create(scenario, plan.Seed!.Value).With(report.LoadChanges));
        foreach (var start in swarm.Workers.Starts.Where(start => !WasLate && start.Due < report.RunTime && !IsScheduled(start, schedules[start.Scenario])).Take(1))
        {
            yield return $"the changed schedule doesn't have {start}";
        }
    }

    private static bool IsScheduled(SimulatedWorkers.Start start, ScenarioSchedule schedule) => start.Kind switch
    {
        StartKind.Arrival => schedule.ArrivalsBefore(start.Due) <= start.Number && start.Number < schedule.ArrivalsBefore(start.Due + TimeSpan.FromTicks(1)),
        StartKind.User => start.Number < schedule.UsersAt(start.Due),
        _ => true,
    };

    private async Task ChangeAsync(string scenario, string load)
    {
        trace.Note($"SOMEBODY asks for {scenario} {load}");
        if ((await swarm.ChangeLoadAsync(scenario, load)).TryGet(out var change, out _))
        {
            _confirmed.Add(change);
        }
    }

    private void NoteChanges()
    {
        var document = swarm.Document;
        var (changes, leasesEnd) = (document.Changes, swarm.World.Time.GetUtcNow() - document.StartTime + RunTimings.LoadLease);
        foreach (var change in changes.Except(_stored).Where(change => change.From < leasesEnd))
        {
            trace.Note($"LATE: {change}");
            WasLate = true;
        }

        _stored.UnionWith(changes);
    }
}
