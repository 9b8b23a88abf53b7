using System.Diagnostics.Metrics;
using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.Hosting.Leaders;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Tool;

namespace Orca.Tests.Swarm;

/// <summary>Runners that share a swarm, each with a separate folder of reports. The target's log is the witness.</summary>
public sealed partial class ReplicaTests : IAsyncLifetime
{
    private const string Package = "Acme.Shop";

    private static readonly ClaimsPrincipal Ada = UserOf("ada"), Bob = UserOf("bob");

    private readonly Workshop _shop = new();
    private readonly List<IHost> _hosts = [];
    private readonly LogLines _log = new();
    private RedisServer _redis = null!;
    private RecordingTarget _target = null!;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private static OrcaRunRequest Short => new(Package) { User = Ada };

    private static OrcaRunRequest Endless => Short with { Load = [Load.Rate(5).For(hours: 1)] };

    public async ValueTask InitializeAsync()
    {
        _redis = await RedisServer.StartAsync();
        _target = await RecordingTarget.StartAsync();
        _shop.Add(TestPackage.WithTest(Package, body: """
            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) => await user.Http.GetAsync("/", ct);
            """).File("orca.json", $$"""
            { "target": "{{_target.Url}}", "scenarios": { "sample": { "load": [ { "iterations": 3, "users": 1, "for": "10m" } ] } } }
            """));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in Enumerable.Reverse(_hosts))
        {
            await host.StopAsync(CancellationToken.None);
            host.Dispose();
        }

        await _target.DisposeAsync();
        await _redis.DisposeAsync();
        _shop.Dispose();
        _log.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Host_StopsWithARunningAndAWaitingRun_AnotherReplicaOrItsNextStartEndsBoth(bool hasReplica)
    {
        await StartDroneAsync();
        var second = hasReplica ? await StartRunnerAsync() : null;
        var first = await StartRunnerAsync();
        var running = await first.StartAsync(Endless, Ct);
        await running.ReadIntervalsAsync(Ct).FirstAsync(Ct);
        var waiting = await first.StartAsync(Short, Ct);
        Assert.Equal((OrcaRunState.Running, OrcaRunState.Waiting, 1), (running.State, waiting.State, waiting.PlaceInLine));

        await _hosts[^1].StopAsync(Ct);
        second ??= await StartRunnerAsync();

        Assert.All(await Task.WhenAll(running.Completion, waiting.Completion), result => Assert.True(result.IsLedElsewhere));
        var (continued, next) = ((await second.FindAsync(running.Id, Ct))!, (await second.FindAsync(waiting.Id, Ct))!);
        await continued.ReadEventsAsync(Ct).FirstAsync(happened => happened.Code == "leader-changed", Ct);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => second.StopAsync(running.Id, Bob, "mine now", Ct));
        Workshop.Good(await second.StopAsync(running.Id, Ada, "enough", Ct));
        var (stopped, passed) = ((await continued.Completion).Report!, (await next.Completion).Report!);
        Assert.Equal(("ada", "ada", Verdict.Passed), (stopped.StartedBy, stopped.StoppedBy, passed.Verdict));
        Assert.Equal(_target.Requests.Count, stopped.Totals.Ok + passed.Totals.Ok);
        Assert.Equal([waiting.Id, running.Id], (await second.ListAsync(Ct)).Select(run => run.Id));
    }

    [Fact]
    public async Task Id_OnAReplicaThatDoesNotLead_IsFollowedChangedStoppedAndKept()
    {
        await StartDroneAsync();
        var (leader, other) = (await StartRunnerAsync(handsOver: false), await StartRunnerAsync(handsOver: false));
        var run = await leader.StartAsync(Endless, Ct);

        Assert.Equal([(run.Id, "ada")], (await other.ListAsync(Ct)).Select(one => (one.Id, one.StartedBy!)));
        var followed = (await other.FindAsync(run.Id, Ct))!;
        Assert.Equal(new(_target.Url), followed.Plan!.Target);
        await followed.ReadIntervalsAsync(Ct).FirstAsync(Ct);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => other.ChangeLoadAsync(run.Id, Bob, "sample", "9/s", Ct));
        Assert.Equal("7/s", Workshop.Good(await other.ChangeLoadAsync(run.Id, Ada, "sample", "7/s", Ct)).Load);
        followed.Stop("enough");
        await run.Completion;

        var late = await (await StartRunnerAsync(handsOver: false)).FindAsync(run.Id, Ct);
        Assert.All(await Task.WhenAll(run.Completion, followed.Completion, late!.Completion), result =>
        {
            Assert.Equal((ExitCode.Aborted, _target.Requests.Count), (result.ExitCode, result.Report!.Totals.Ok));
            Assert.True(File.Exists(Path.Combine(result.Folder!, "report.html")));
        });
        Assert.Equal(_target.Requests.Count, await followed.ReadIntervalsAsync(Ct).Select(interval => interval.Total.Ok).SumAsync(Ct));
        Assert.Empty(other.Runs);
        Assert.Null(await other.FindAsync("unknown", Ct));
        await _redis.KillAsync();
        await Assert.ThrowsAsync<IOException>(() => other.FindAsync("unknown", Ct));
    }

    [Fact]
    public async Task Key_FromTwoReplicasWithoutDrones_StartsOneRunThatWantsOne()
    {
        IOrcaRunner[] replicas = [await StartRunnerAsync(), await StartRunnerAsync()];
        var request = Short with { Key = "nightly" };

        var runs = await Task.WhenAll(Enumerable.Range(0, 8).Select(i => Task.Run(() => replicas[i % 2].StartAsync(request, Ct))));

        Assert.Single(runs.DistinctBy(run => run.Id));
        var swarm = await replicas[1].GetSwarmAsync(Ct);
        Assert.Equal((1, 0, 1), (swarm.WantedDrones, swarm.Drones, swarm.WaitingRuns));
        Assert.Equal(1, ReadWantedDrones(_hosts[1]));
        var other = await Assert.ThrowsAsync<OrcaStartException>(() => replicas[0].StartAsync(request with { Quorum = 2 }, Ct));
        Assert.False(other.IsTransient);

        await StartDroneAsync();
        Assert.All(await Task.WhenAll(runs.Select(run => run.Completion)), result => Assert.Equal(ExitCode.Passed, result.ExitCode));
        Assert.Equal(runs[0].Id, (await (await StartRunnerAsync()).StartAsync(request, Ct)).Id);
        Assert.Equal((3, 0), (_target.Requests.Count, (await replicas[0].GetSwarmAsync(Ct)).WantedDrones));
        Assert.DoesNotContain(_log.All, line => line.Contains("start a new run", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Key_RepeatedWhileEarlierRepeatsLoseTheRace_ReturnsTheRunToEach()
    {
        IOrcaRunner[] replicas = [await StartRunnerAsync(handsOver: false), await StartRunnerAsync(handsOver: false)];
        for (var round = 0; round < 30; round++)
        {
            var request = Short with { Key = $"build-{round}" };

            var runs = await Task.WhenAll(Enumerable.Range(0, 32).Select(i => Task.Run(() => replicas[i % 2].StartAsync(request, Ct))));

            Assert.Single(runs.DistinctBy(run => run.Id));
            Assert.All(runs, run => Assert.Equal("ada", run.Summary.StartedBy));
        }
    }

    [Fact]
    public async Task Key_FromTwoUsersAtOnce_GivesAPrivateRunOnlyToItsStarter()
    {
        var runner = await StartRunnerAsync(handsOver: false, shows: IsOwn);
        for (var round = 0; round < 15; round++)
        {
            var request = Short with { Key = $"build-{round}" };

            var refusals = await Task.WhenAll(((ClaimsPrincipal[])[Ada, Bob]).Select(user =>
                Task.Run(() => Record.ExceptionAsync(() => runner.StartAsync(request with { User = user }, Ct)).AsTask())));

            Assert.Contains("belongs to another user's run", Assert.Single(refusals, refusal => refusal is not null)!.Message);
        }
    }

    [Fact]
    public async Task Key_RepeatedOnAReplicaThatStops_IsRefusedOnlyForNow()
    {
        var request = Short with { Key = "nightly" };
        await (await StartRunnerAsync(handsOver: false, shows: IsOwn)).StartAsync(request, Ct);
        var stopping = await StartRunnerAsync(handsOver: false, shows: IsOwn);
        await _hosts[^1].Services.GetRequiredService<LedRuns>().StoppingAsync(Ct);

        var refusal = await Assert.ThrowsAsync<OrcaStartException>(() => stopping.StartAsync(request, Ct));

        Assert.Contains("Ask another replica", refusal.Message);
        Assert.True(refusal.IsTransient);
    }

    [Fact]
    public async Task Host_WithoutTheOption_StopsItsRunBesideAReplicaThatHasIt()
    {
        await StartRunnerAsync();
        var run = await (await StartRunnerAsync(handsOver: false)).StartAsync(Short, Ct);

        await _hosts[^1].StopAsync(Ct);

        Assert.Contains("the host stops", (await run.Completion).Report!.Sentence.Text);
    }

    [Fact]
    public async Task Delete_OnOneReplica_IsGoneFromRedisAndFromThoseThatRunOrStartLater()
    {
        await StartDroneAsync();
        var (leader, other, away) = (await StartRunnerAsync(), await StartRunnerAsync(), await StartRunnerAsync());
        var (run, kept) = (await leader.StartAsync(Short, Ct), await leader.StartAsync(Short, Ct));
        await Task.WhenAll(run.Completion, kept.Completion);
        var folders = await Task.WhenAll(new[] { leader, other, away }.Select(async replica =>
            (await (await replica.FindAsync(run.Id, Ct))!.Completion).Folder!));
        await _hosts[^1].StopAsync(Ct);

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => other.DeleteAsync(run.Id, Bob, Ct));
        Workshop.Good(await other.DeleteAsync(run.Id, Ada, Ct));
        away = await StartRunnerAsync(folder: Path.GetDirectoryName(folders[2]));

        Assert.DoesNotContain(folders[1..], Directory.Exists);
        while (Directory.Exists(folders[0]))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), Ct);
        }

        foreach (var replica in (IOrcaRunner[])[leader, other, away])
        {
            Assert.Null(await replica.FindAsync(run.Id, Ct));
            Assert.Equal([kept.Id], (await replica.ListAsync(Ct)).Select(one => one.Id));
        }
    }

    [Fact]
    public async Task Start_EightAtOnceOnTwoReplicas_KeepsARulesLimitOfTwo()
    {
        IOrcaRunner[] replicas = [await StartRunnerAsync(rule: AllowTwoAsync), await StartRunnerAsync(rule: AllowTwoAsync)];

        var starts = Enumerable.Range(0, 8).Select(i => Task.Run(() => replicas[i % 2].StartAsync(Short, Ct))).ToList();
        await Assert.ThrowsAsync<OrcaStartException>(() => Task.WhenAll(starts));

        Assert.Equal(6, starts.Count(start => start.Exception?.InnerException is OrcaStartException { IsForbidden: true }));
        Assert.Equal(2, (await replicas[0].ListAsync(Ct)).Count);

        static async Task<bool> AllowTwoAsync(OrcaAccessRequest request)
        {
            request.Team = "shop";
            return (await request.Services.GetRequiredService<IOrcaRunner>().ListAsync()).Count < 2;
        }
    }

    private static ClaimsPrincipal UserOf(string name) => new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "test"));

    private static int? ReadWantedDrones(IHost host)
    {
        int? wanted = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (gauge, _) =>
        {
            if (gauge.Name == "orca.swarm.drones.wanted" && gauge.Meter.Scope == host.Services.GetService<IMeterFactory>())
            {
                listener.EnableMeasurementEvents(gauge);
            }
        };
        listener.SetMeasurementEventCallback<int>((_, value, _, _) => wanted = value);
        listener.Start();
        listener.RecordObservableInstruments();
        return wanted;
    }

    private static bool IsOwn(ClaimsPrincipal user, OrcaRunSummary run) => run.StartedBy == user.Identity!.Name;

    private Task<IHost> StartDroneAsync() => StartHostAsync(builder => builder.AddOrcaDrone(options => options.AllowedPackages.Add("*")));

    private async Task<IOrcaRunner> StartRunnerAsync(
        bool handsOver = true,
        string? folder = null,
        Func<OrcaAccessRequest, Task<bool>>? rule = null,
        Func<ClaimsPrincipal, OrcaRunSummary, bool>? shows = null)
    {
        folder ??= Path.Combine(_shop.Folder, $"reports-{_hosts.Count}");
        var host = await StartHostAsync(builder =>
        {
            var runner = builder.AddOrcaRunner(options =>
            {
                options.HandOverRuns = handsOver;
                options.QueueTimeout = TimeSpan.FromHours(1);
                options.AllowDelete = true;
                options.MaxRuns = 100;
                options.Out = folder;
            }).Authorize(request => request.Action == OrcaAction.Start || request.StartedBy == request.User.Identity!.Name)
                .Authorize(rule ?? (_ => Task.FromResult(true)));
            return shows is null ? runner : runner.ShowRuns(shows);
        });
        return host.Services.GetRequiredService<IOrcaRunner>();
    }

    private async Task<IHost> StartHostAsync(Func<HostApplicationBuilder, OrcaBuilder> addRole)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.AddProvider(_log);
        addRole(builder).UseRedis(redis => redis.Endpoints.Add(_redis.Endpoint)).Services.Configure<OrcaOptions>(options =>
        {
            options.NuGetConfigRoot = _shop.Folder;
            options.Feeds.Add(_shop.Feed);
            options.Cache = _shop.Cache;
        });
        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync(Ct);
        return _hosts[^1];
    }
}
