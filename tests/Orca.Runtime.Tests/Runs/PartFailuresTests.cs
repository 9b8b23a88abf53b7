using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

public sealed class PartFailuresTests
{
    private readonly DrivenSwarm _swarm = new();

    // The first drone also tears the swarm down, which replaces its reason.
    [Theory]
    [InlineData("drone-1", false, "teardown-failed")]
    [InlineData("drone-2", false, "teardown-failed")]
    [InlineData("drone-2", true, "stop-failed")]
    public async Task Run_DroneFailsAfterTheLoad_SaysInWhichPart(string drone, bool inStop, string expected)
    {
        var code = inStop ? ProblemCode.FailedStop : ProblemCode.FailedTearDown;
        _swarm.AddDrones(2);
        _swarm.Workers.FailsToTearDown = name => name == drone ? new("It is gone.") { Code = code } : null;

        var result = await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(2));

        Assert.Equal(expected, result.Report!.Sentence.Code);
    }

    [Theory]
    [InlineData(5, 20, ExitCode.Aborted)]
    [InlineData(120, 90, ExitCode.Passed)]
    public async Task Run_SetUpForTheSwarm_HasTheTimeOfThePlan(int limit, int takes, int expected)
    {
        _swarm.AddDrones(1);
        _swarm.Workers.WhileSettingUpSwarm = (_, ct) => Task.Delay(TimeSpan.FromSeconds(takes), _swarm.World.Time, ct);

        var result = await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(1) with { SetUpTimeout = TimeSpan.FromSeconds(limit) });

        Assert.Equal(expected, result.ExitCode);
    }

    [Fact]
    public async Task Run_SetUpFailsOnASpareDrone_PassesWithAWarning()
    {
        _swarm.AddDrones(2);
        _swarm.Workers.FailsToSetUp = name => name == "drone-2" ? new("No database.") : null;

        var result = await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(1) with { Quorum = new(1, 2, TimeSpan.FromSeconds(5)) });

        Assert.Equal((ExitCode.Passed, true), (result.ExitCode, result.Report!.Sentence.IsWarning));
        Assert.Equal("drone-2 is left out: No database.", result.Report.Sentence.Text);
    }

    [Fact]
    public async Task Run_AnotherLeaderTakesOver_KeepsTheWarningsOfThePlan()
    {
        _swarm.AddDrones(1);
        var (_, _, leader) = _swarm.Lead(DrivenSwarm.Plan(1) with { Warnings = ["Mind this."] });
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count > 0, TimeSpan.FromMinutes(1)));
        leader.Kill();

        var result = await _swarm.World.RunAsync(_swarm.StandBy("standby").Result, TimeSpan.FromMinutes(1));

        Assert.Contains("Mind this.", result.Report!.Notes);
    }
}
