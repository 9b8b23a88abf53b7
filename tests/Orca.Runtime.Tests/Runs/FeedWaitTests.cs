using Orca.Results;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

public sealed class FeedWaitTests
{
    private static readonly Problem NotListed = new("The feed lacks the package.") { IsTemporary = true };

    private readonly DrivenSwarm _swarm = new();

    [Fact]
    public async Task Run_FeedListsPackageLater_DronesJoinWithinTheQuorumsWait()
    {
        _swarm.Workers.RefusesToPrepare = drone => _swarm.World.Time.Now < TimeSpan.FromSeconds(drone == "drone-1" ? 30 : 40) ? NotListed : null;
        _swarm.AddDrones(2);
        var plan = DrivenSwarm.Plan(2);

        var report = (await _swarm.LeadToItsEndAsync(plan with { Quorum = plan.Quorum with { Min = 1, Wait = TimeSpan.FromSeconds(20) } })).Report!;

        Assert.Equal((Verdict.Passed, 1000, 2), (report.Verdict, report.Totals.Finished, _swarm.Document.Roster.Length));
        Assert.Single(report.Events, happened => happened.Drone == "drone-1" && happened.Text.Contains("waits for the feed", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, 20, 25)]
    [InlineData(false, 1, 1)]
    public async Task Run_FeedNeverListsPackage_AbortsWithThatReason(bool isTemporary, int leastTries, int mostTries)
    {
        var tries = 0;
        _swarm.Workers.RefusesToPrepare = _ =>
        {
            tries++;
            return NotListed with { IsTemporary = isTemporary };
        };
        _swarm.AddDrones(1);

        var report = (await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(1))).Report!;

        Assert.Equal(Verdict.Aborted, report.Verdict);
        Assert.StartsWith(NotListed.What, report.Sentence.Text, StringComparison.Ordinal);
        Assert.InRange(tries, leastTries, mostTries);
    }
}
