using Orca.Analysis.Capacity;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>Who gets the thresholds on stages.</summary>
public sealed class AnnouncedPlanTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly string[] Texts = ["count > 5000 during stage 1", "errors < 1%"];
    private static readonly RunPlan Plan = DrivenSwarm.Plan(1) with { Thresholds = Thresholds.Parse(Texts) };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lead_ThresholdOnAStage_ReachesEveryLeaderAndFollowerButNoDrone(bool leaderDies)
    {
        var swarm = new DrivenSwarm();
        swarm.AddDrones(1);
        var (_, result, leader) = swarm.Lead(Plan);
        Assert.True(swarm.World.Run(() => swarm.IsAnnounced && swarm.Document.StartTime is not null, Limit));
        if (leaderDies)
        {
            leader.Kill();
            result = swarm.StandBy("next").Result;
        }

        RunReport?[] reports = [(await swarm.World.RunAsync(result, Limit)).Report, await swarm.World.RunAsync(swarm.FollowAsync(), Limit)];

        Assert.Equal(Texts[1], Assert.Single(Assert.Single(swarm.Workers.Assignments).Plan.Thresholds).Text);
        Assert.All(reports, report => Assert.Equal(Texts, report!.Thresholds.Select(threshold => threshold.Text)));
        Assert.All(reports, report => Assert.Equal((Verdict.Failed, 1_000), (report!.Verdict, report.Thresholds[0].Value)));
    }

    [Fact]
    public void Search_ThresholdOnAStage_IsNoCondition()
    {
        var plan = Plan with { Thresholds = Thresholds.Parse("p95 < 1s during stage 1", "p99 < 2s") };

        Assert.Equal("p99 < 2s", Assert.Single(Workshop.Good(TrialRules.Create(plan, null, null)).Conditions).Text);
        Assert.Matches("names a stage", TrialRules.Create(plan, null, "p95 < 1s during stage 1").Problems[0].What);
    }
}
