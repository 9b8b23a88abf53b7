using Orca.Hosting;
using Orca.TestKit;

namespace Orca.Tests.Swarm;

/// <summary>A rule that gives the team of all runs 8/s.</summary>
public sealed partial class ReplicaTests
{
    [Fact]
    public async Task Start_EightAtOnceOnTwoReplicas_ShareTheTeamsQuota()
    {
        IOrcaRunner[] replicas = [await StartRunnerAsync(rule: AllowQuota), await StartRunnerAsync(rule: AllowQuota)];

        var starts = Enumerable.Range(0, 8).Select(i => Task.Run(() => replicas[i % 2].StartAsync(At(4), Ct))).ToList();
        await Assert.ThrowsAsync<OrcaStartException>(() => Task.WhenAll(starts));

        Assert.Equal(6, starts.Count(start => start.Exception?.InnerException is OrcaStartException { IsForbidden: true }));
        var first = await starts.First(start => start.IsCompletedSuccessfully);
        first.Stop("done");
        await first.Completion;
        await replicas[1].StartAsync(At(4), Ct);
    }

    [Fact]
    public async Task ChangeLoad_OfTwoRunsAtOnceOnTwoReplicas_SharesTheTeamsQuota()
    {
        await StartHostAsync(builder => builder.AddOrcaDrone(options =>
        {
            options.AllowedPackages.Add("*");
            options.Drones = 2;
        }));
        IOrcaRunner[] replicas = [await StartRunnerAsync(rule: AllowQuota), await StartRunnerAsync(rule: AllowQuota)];
        OrcaRun[] runs = [await replicas[0].StartAsync(At(2), Ct), await replicas[1].StartAsync(At(2), Ct)];
        await Task.WhenAll(runs.Select(async run => await run.ReadIntervalsAsync(Ct).FirstAsync(Ct)));

        var changes = runs.Select((run, i) => Task.Run(() => replicas[1 - i].ChangeLoadAsync(run.Id, Ada, "sample", "6/s", Ct))).ToList();
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Task.WhenAll(changes));

        Assert.Equal("6/s", Workshop.Good(await Assert.Single(changes, change => change.IsCompletedSuccessfully)).Load);
        Assert.True((await Assert.ThrowsAsync<OrcaStartException>(() => replicas[0].StartAsync(At(1), Ct))).IsForbidden);
    }

    [Fact]
    public async Task Start_Users_CountByTheirPaceOrWithoutALimit()
    {
        var runner = await StartRunnerAsync(rule: AllowQuota);
        var users = Short with { Load = [Load.Users(2).For(hours: 1)] };

        var unpaced = await Assert.ThrowsAsync<OrcaStartException>(() => runner.StartAsync(users, Ct));
        await runner.StartAsync(users with { Set = new Dictionary<string, string> { ["scenarios.sample.pace"] = "250ms" } }, Ct);
        var beside = await Assert.ThrowsAsync<OrcaStartException>(() => runner.StartAsync(At(1), Ct));
        var unpacedBeside = await Assert.ThrowsAsync<OrcaStartException>(() => runner.StartAsync(Short, Ct));

        Assert.EndsWith($"The team would have {decimal.MaxValue}/s and 2 users.", unpaced.Message);
        Assert.EndsWith("The team would have 9/s and 2 users.", beside.Message);
        Assert.EndsWith($"The team would have {decimal.MaxValue}/s and 3 users.", unpacedBeside.Message);
    }

    private static OrcaRunRequest At(int rate) => Short with { Load = [Load.Rate(rate).For(hours: 1)], Quorum = 1 };

    private static Task<bool> AllowQuota(OrcaAccessRequest request)
    {
        request.Team = "shop";
        return Task.FromResult(
            request.TeamRate <= 8 || request.Refuse($"The team would have {request.TeamRate}/s and {request.TeamUsers} users."));
    }
}
