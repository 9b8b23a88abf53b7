using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Plans;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>A workload follows a scenario on three drones, with the real leader and protocol.</summary>
public sealed class FollowerTests
{
    private const string Plan = """
        {
          "name": "driven", "package": "Driven.Tests@1.0.0", "quorum": 3, "seed": 1, "grace": "5s",
          "workload": { "startAfter": "seed", "load": [ { "rate": 100, "for": "20s" } ] },
          "scenarios": {
            "seed": { "load": [ { "rate": 150, "for": "4s" } ] },
            "browse": { "weight": 3 },
            "buy": { "weight": 1 }
          }
        }
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 12)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Follower_TheLeaderDiesAtAnyTime_StartsOnceAndAfterItsPredecessor(int seed)
    {
        var swarm = Start(seed);
        var leader = swarm.Lead(PlanTexts.Plan(Plan)).Process;
        RunTo(swarm, 0.7 * seed);

        leader.Kill();
        var report = (await swarm.World.RunAsync(swarm.StandBy("next").Result, Limit)).Report!;

        var starts = swarm.Workers.Starts.ToLookup(start => start.Scenario);
        var first = starts["browse"].Concat(starts["buy"]).MinBy(start => start.Due);
        Assert.Equal((600, 1_500, 500), (starts["seed"].Count(), starts["browse"].Count(), starts["buy"].Count()));
        Assert.InRange(first.WorldTime - starts["seed"].Max(start => start.WorldTime), TimeSpan.Zero, TimeSpan.FromSeconds(30));
        Assert.Equal((Verdict.Passed, first.Due), (report.Verdict, report.Scenarios[1].Period!.From));
    }

    [Fact]
    public async Task ChangeLoad_OfTheWorkload_KeepsTheMix()
    {
        var swarm = Start(1);
        var result = swarm.Lead(PlanTexts.Plan(Plan)).Result;
        RunTo(swarm, 12);

        var change = Workshop.Good(await swarm.World.RunAsync(swarm.ChangeLoadAsync("workload", "400/s"), Limit));
        await swarm.World.RunAsync(result, Limit);

        var second = swarm.Workers.Starts.FindAll(start => start.Due >= change.From && start.Due < change.From + TimeSpan.FromSeconds(1));
        Assert.Equal((300, 100), (second.Count(start => start.Scenario == "browse"), second.Count(start => start.Scenario == "buy")));
    }

    private static DrivenSwarm Start(int seed)
    {
        DrivenSwarm swarm = new(new Weather(new(seed), slowMs: 1, requestLoss: 0, answerLoss: 0, messageLoss: 0));
        swarm.AddDrones(3);
        return swarm;
    }

    private static void RunTo(DrivenSwarm swarm, double seconds) => Assert.True(
        swarm.World.Run(() => swarm.IsAnnounced && swarm.World.Time.GetUtcNow() >= swarm.Document.StartTime?.AddSeconds(seconds), Limit));
}
