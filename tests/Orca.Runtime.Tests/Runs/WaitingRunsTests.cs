using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.TestKit;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>Simulated runs that need the same drones go one after the other.</summary>
public sealed class WaitingRunsTests
{
    [Fact]
    [Trait("Duration", "Slow")]
    public void Runs_AnnouncedTogetherByDelayedLeaders_AllGetTheirQuorum() =>
        Seeds.Each(1, Seeds.Count(few: 25, many: 2_000), seed => Assert.Empty(Simulate(new(seed), Mutation.None)));

    [Fact]
    [Trait("Duration", "Slow")]
    public void Runs_RosterIsDelayedWithoutTheGuard_OneHasADroneThatLeft() =>
        Assert.Contains(
            FindFaults(1_000, Mutation.MovesNotCompared),
            fault => fault.Contains("takes part in run", StringComparison.Ordinal));

    [Fact]
    public async Task Run_OlderOneHoldsTheDronesForTooLong_NamesIt()
    {
        var swarm = new DrivenSwarm();
        swarm.AddDrones(3);
        _ = swarm.Lead(DrivenSwarm.Plan(2, rate: 1, seconds: 60));
        swarm.World.Run(() => false, TimeSpan.FromSeconds(1));

        var newer = swarm.Lead(DrivenSwarm.Plan(3) with { JoinTimeout = TimeSpan.FromSeconds(20) }, id: "run-2").Result;
        var report = (await swarm.World.RunAsync(newer, TimeSpan.FromMinutes(1))).Report!;

        Assert.Equal(
            "1 of 3 drones joined within 20 s (drone-3); none declined. Run run-1 holds 2 drones. "
            + "Wait until the drones are idle, raise the plan's joinTimeout, or start more drones.",
            report.Sentence.ToString());
        Assert.Single(report.Events, happened => happened.Text == "Waiting for the drones of run run-1.");
    }

    [Fact]
    public async Task Run_SwarmIsTooSmallAndBusy_BlamesNoOtherRun()
    {
        var swarm = new DrivenSwarm();
        swarm.AddDrones(2);
        _ = swarm.Lead(DrivenSwarm.Plan(2, rate: 1, seconds: 60));
        swarm.World.Run(() => false, TimeSpan.FromSeconds(1));

        var newer = swarm.Lead(DrivenSwarm.Plan(5) with { JoinTimeout = TimeSpan.FromSeconds(20) }, id: "run-2").Result;
        var report = (await swarm.World.RunAsync(newer, TimeSpan.FromMinutes(1))).Report!;

        Assert.Equal(
            "0 of 5 drones joined within 20 s; none declined. Even with its busy drones, the swarm needs 3 more that can run this test.",
            report.Sentence.Text);
    }

    [Fact]
    public async Task Drone_OlderRunLacksIt_MovesAndComesBack()
    {
        var swarm = new DrivenSwarm();
        var older = swarm.Lead(DrivenSwarm.Plan(2, rate: 5, seconds: 2));
        swarm.AddDrone("drone-1");
        swarm.World.Run(() => false, TimeSpan.FromSeconds(1));
        older.Process.Freeze();
        swarm.World.Run(() => false, TimeSpan.FromSeconds(4));
        var newer = swarm.Lead(DrivenSwarm.Plan(2, rate: 5, seconds: 2), id: "run-2");
        swarm.AddDrone("drone-2");
        swarm.World.Run(() => false, TimeSpan.FromSeconds(2));
        older.Process.Thaw();

        var report = (await swarm.World.RunAsync(newer.Result, TimeSpan.FromMinutes(1))).Report!;

        Assert.True(older.Result.IsCompleted);
        Assert.Equal((Verdict.Passed, Verdict.Passed), ((await older.Result).Report!.Verdict, report.Verdict));
        Assert.Contains(report.Events, happened => happened.Text == "drone-2 takes part in run run-1 first.");
        Assert.DoesNotContain(report.Events, happened => happened.Kind == RunEventKind.DroneDeclined);
    }

    private static IEnumerable<string> FindFaults(int seeds, Mutation mutation) =>
        Enumerable.Range(1, seeds).SelectMany(seed => Simulate(new(seed), mutation).Select(fault => $"seed {seed}: {fault}"));

    private static IEnumerable<string> Simulate(Random dice, Mutation mutation)
    {
        var loss = dice.Next(2) * 0.02;
        var weather = new Weather(dice, slowMs: dice.Next(1, 50), loss, loss, messageLoss: dice.NextDouble());
        var swarm = new DrivenSwarm(weather, mutation: mutation);
        var (time, drones, count) = (swarm.World.Time, dice.Next(2, 6), dice.Next(2, 4));
        TimeSpan UpTo(double seconds) => TimeSpan.FromSeconds(seconds * dice.NextDouble());
        swarm.Workers.WhilePreparing = _ => Task.Delay(UpTo(2), time);
        foreach (var drone in Enumerable.Range(1, drones))
        {
            time.After(UpTo(8), () => swarm.AddDrone($"drone-{drone}"));
        }

        List<Task<RunResult>> results = [];
        foreach (var run in Enumerable.Range(1, count))
        {
            time.After(UpTo(3), () =>
            {
                var quorum = new Orca.Plans.Quorum(Math.Max(1, drones - dice.Next(2)), drones, TimeSpan.FromSeconds(dice.Next(3)));
                var plan = DrivenSwarm.Plan(drones, rate: 5, seconds: 2) with { Quorum = quorum };
                var (_, result, leader) = swarm.Lead(plan, id: $"run-{run}");
                results.Add(result);
                time.After(TimeSpan.FromSeconds(0.3) + UpTo(1), () => Delay(leader, $"run-{run}"));
            });
        }

        swarm.World.Run(() => results.Count == count && results.TrueForAll(result => result.IsCompleted), TimeSpan.FromMinutes(5));
        var documents = Enumerable.Range(1, count).Select(run => swarm.DocumentOf($"run-{run}"));
        return documents
            .Where(run => run.Phase != RunPhase.Completed || run.Roster.Any(entry => entry.State == RosterState.Dropped))
            .Select(run => $"{run.Run} is {run.Phase}: {run.Reason} {string.Join(' ', run.Roster.Select(entry => entry.Reason))}")
            .Concat(swarm.Broken);

        // Drones pass over a run whose leader is silent. Its next decision, the roster, may arrive seconds after it was made.
        void Delay(SimulatedProcess leader, string run)
        {
            // A leader that can't announce its run for 10 s gives up.
            if (swarm.ReadRun(run) is null)
            {
                return;
            }

            if (dice.Next(2) == 0)
            {
                leader.BeforeDecision = _ =>
                {
                    (leader.BeforeDecision, leader.HeldUp) = (null, UpTo(6));
                    swarm.World.Do(() => leader.HeldUp = TimeSpan.Zero);
                };
            }

            if (dice.Next(3) > 0)
            {
                leader.Freeze();
                time.After(UpTo(10), leader.Thaw);
            }
        }
    }
}
