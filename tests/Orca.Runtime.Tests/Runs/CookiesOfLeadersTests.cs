using Orca.Plans;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>What a drone makes of a plan that doesn't name its cookies.</summary>
public sealed class CookiesOfLeadersTests
{
    [Theory]
    [InlineData(false, null)]
    [InlineData(true, CookieMode.PerUser)]
    public void Plan_WithoutCookies_MeansPerUserOnlyFromAReleasedLeader(bool isReleased, CookieMode? mode)
    {
        var swarm = new DrivenSwarm
        {
            Rewrite = register => isReleased && register.Name == "run" && SwarmJson.ReadRun(register).TryGet(out var document, out _)
                ? new(register.Name, register.Version, SwarmJson.Write(document with { NamesCookies = false }))
                : register,
        };
        swarm.AddDrones(1);

        _ = swarm.Lead(DrivenSwarm.Plan(1, seconds: 1));

        Assert.True(swarm.World.Run(() => swarm.Workers.Assignments.Count > 0, TimeSpan.FromMinutes(1)));
        Assert.Equal(mode, swarm.Workers.Assignments[0].Plan.Scenarios[0].Http.NamedCookies);
    }
}
