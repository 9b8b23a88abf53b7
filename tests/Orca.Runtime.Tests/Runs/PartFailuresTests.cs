using System.Text;
using System.Text.Json.Nodes;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

public sealed class PartFailuresTests
{
    private readonly DrivenSwarm _swarm = new();

    // The first drone also tears the swarm down, which replaces its reason.
    [Theory]
    [InlineData("drone-1", "TearDownAsync of scenario 'open' failed with IOException: gone.", 5, "teardown-failed")]
    [InlineData("drone-2", "TearDownAsync of scenario 'open' had not ended when its time was over.", 5, "teardown-failed")]
    [InlineData("drone-2", "TearDownAsync of scenario 'open' had not ended when its time was over.", 0, "passed")]
    [InlineData("drone-2", "StopUserAsync of scenario 'open' failed with IOException: gone.", 5, "stop-failed")]
    public async Task Run_ReleasedDroneGivesOnlyAReason_IsJudgedAlike(string drone, string reason, int grace, string expected)
    {
        _swarm.Rewrite = register => register.Name.StartsWith(MemberRecord.Prefix, StringComparison.Ordinal)
            && register.Value.Span is [(byte)'{', ..] && JsonNode.Parse(register.Value.Span) is JsonObject json && json.Remove("failures")
                ? register with { Value = Encoding.UTF8.GetBytes(json.ToJsonString()) }
                : register;
        _swarm.AddDrones(2);
        _swarm.Workers.FailsToTearDown = name => name == drone ? new(reason) : null;

        var result = await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(2) with { Grace = TimeSpan.FromSeconds(grace) });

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
