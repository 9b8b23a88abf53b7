using Orca.Swarm;

namespace Orca.Tests.Runs;

public sealed class RunTimingsTests
{
    [Fact]
    public void WakesLeader_SwarmOfAnySize_HoldsForAtMostTenAndForTheLast()
    {
        for (var drones = 1; drones <= 3_000; drones++)
        {
            var waking = Enumerable.Range(0, drones).Where(index => RunTimings.WakesLeader(index, drones)).ToList();

            Assert.InRange(waking.Count, drones <= 10 ? drones : 5, 10);
            Assert.Equal(drones - 1, waking[^1]);
        }
    }
}
