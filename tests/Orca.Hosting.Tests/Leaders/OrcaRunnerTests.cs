using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Leaders;

[Trait("Duration", "Slow")]
public sealed class OrcaRunnerTests : IDisposable
{
    private const string Package = "Acme.Sample";

    private readonly Workshop _shop = new();
    private readonly ConcurrentQueue<Journal> _journals = [];

    public OrcaRunnerTests() => _shop.Add(TestPackage.WithTest(Package, body: """
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            var word = user.Context.Parameters["word"] ?? "none";
            if (word == "exit") System.Environment.Exit(7);
            user.Count(word);
            return user.ThinkAsync(System.TimeSpan.FromMilliseconds(10));
        }
        """).File("orca.json", """
        {
          "scenarios": { "sample": { "load": [ { "iterations": 6, "users": 2, "for": "10m" } ] } },
          "thresholds": [ "errors < 1%" ], "tags": { "team": "shop" }, "parameters": { "word": "plain" }
        }
        """));

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private static OrcaRunRequest Endless => new(Package) { Plan = PlanOf(Load.Users(1).For(hours: 1)) };

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Start_TwoRuns_EachHasItsValuesIntervalsAndScopedSink()
    {
        using var host = await StartHostAsync();
        var runner = host.Services.GetRequiredService<IOrcaRunner>();
        using var request = new Activity("request").Start();

        var plain = await runner.StartAsync(new(Package), Ct);
        var strict = await runner.StartAsync(
            new(Package) { Version = "1.*", Parameters = { ["word"] = "007" }, Tags = { ["a.b"] = "[1]" }, Thresholds = ["count > 6"] },
            Ct);
        var results = await Task.WhenAll(plain.Completion, strict.Completion);

        var reports = results.Select(result => result.Report!).ToList();
        Assert.Equal([(plain.Id, Verdict.Passed), (strict.Id, Verdict.Failed)], reports.Select(report => (report.RunId, report.Verdict)));
        Assert.Equal(["plain", "007"], reports.Select(report => report.Scenarios[0].Measured.Metrics.Single().Name));
        Assert.Equal(["[1]", "shop"], reports[1].Tags.Values);
        Assert.Equal(2, reports[1].Thresholds.Length);
        Assert.Equal(6, await plain.ReadIntervalsAsync(Ct).Select(interval => interval.Total.Ok).SumAsync(Ct));
        Assert.Equal([[plain.Id, "disposed"], [strict.Id, "disposed"]], _journals.Select(journal => journal.Lines));
        Assert.Same(strict, runner.Find(strict.Id));
        Assert.Equal("", TestContext.Current.TestOutputHelper!.Output);
        Assert.False(host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        Assert.Null(host.Services.GetService<HealthCheckService>());
    }

    [Fact]
    public async Task Start_InvalidRequests_SayWhyAndStartNothing()
    {
        using var host = await StartHostAsync();
        var runner = host.Services.GetRequiredService<IOrcaRunner>();
        (OrcaRunRequest, string)[] cases =
        [
            (new(" "), "names no package"),
            (new("Acme.Missing"), "Acme.Missing"),
            (new("../x"), "../x"),
            (new(Package) { Version = "9.*" }, "9.*"),
            (new(Package) { Quorum = 0 }, "quorum"),
            (new(Package) { Target = new("/shop", UriKind.Relative) }, "target"),
            (new(Package) { Thresholds = ["p99 << 1"], Tags = null! }, "p99 << 1"),
            (new(Package) { Environment = "mars" }, "mars"),
            (new(Package) { Plan = new() { Name = "empty", Scenarios = default } }, "incomplete"),
            (new(Package) { Plan = PlanOf(Load.Users(-1).For(hours: 1)) }, "users"),
        ];

        foreach (var (request, expected) in cases)
        {
            var refusal = await Assert.ThrowsAsync<OrcaStartException>(() => runner.StartAsync(request, Ct));
            Assert.Contains(expected, refusal.Message);
            Assert.False(refusal.IsTransient);
        }

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runner.StartAsync(new(Package), new(canceled: true)));
        Assert.Empty(runner.Runs);
        Assert.Empty(_journals);
    }

    [Fact]
    public async Task Start_InvalidOption_NamesItAndTheHostRuns()
    {
        using var host = await StartHostAsync(options => options.Drones = 0);

        var starting = host.Services.GetRequiredService<IOrcaRunner>().StartAsync(new(Package), Ct);

        Assert.StartsWith("Orca:Drones is 0", (await Assert.ThrowsAsync<OrcaStartException>(() => starting)).Message);
    }

    [Fact]
    public async Task Run_OutlivesItsTokenAndARefusedStart_EndsWithAReportWhenTheHostStops()
    {
        using var host = await StartHostAsync(options => options.MaxRuns = 1);
        var runner = host.Services.GetRequiredService<IOrcaRunner>();
        using var request = new CancellationTokenSource();
        var run = await runner.StartAsync(Endless, request.Token);
        await request.CancelAsync();

        var full = await Assert.ThrowsAsync<OrcaStartException>(() => runner.StartAsync(Endless, Ct));
        await run.ReadIntervalsAsync(Ct).FirstAsync(Ct);
        Assert.Equal("3 users", Workshop.Good(await run.ChangeUsersAsync("sample", 3, Ct)).Load);
        await run.ReadIntervalsAsync(Ct).FirstAsync(interval => interval.Total.Users == 3, Ct);
        await host.StopAsync(Ct);

        Assert.True(full.IsTransient);
        Assert.Contains("Orca:MaxRuns", full.Message);
        Assert.True(run.Completion.IsCompleted);
        Assert.Contains("the host stops", File.ReadAllText(Path.Combine((await run.Completion).Folder!, "report.json")));
        Assert.Contains("is stopping", (await Assert.ThrowsAsync<OrcaStartException>(() => runner.StartAsync(Endless, Ct))).Message);
    }

    [Fact]
    public async Task ChangeRate_Fraction_AppliesUntilThePlanIsRestored()
    {
        using var host = await StartHostAsync();
        var request = new OrcaRunRequest(Package) { Plan = PlanOf(Load.Rate(5).For(hours: 1)) };
        var run = await host.Services.GetRequiredService<IOrcaRunner>().StartAsync(request, Ct);
        await run.ReadIntervalsAsync(Ct).FirstAsync(Ct);

        Assert.Equal("1.125/s", Workshop.Good(await run.ChangeRateAsync("sample", 1.125m, Ct)).Load);
        Assert.Equal("planned", Workshop.Good(await run.RestoreLoadAsync("sample", Ct)).Load);
    }

    [Fact]
    public async Task Run_TestEndsItsProcess_HostLeadsTheNextRun()
    {
        using var host = await StartHostAsync();
        var runner = host.Services.GetRequiredService<IOrcaRunner>();

        var crashed = await (await runner.StartAsync(new(Package) { Parameters = { ["word"] = "exit" } }, Ct)).Completion;
        var next = await (await runner.StartAsync(new(Package), Ct)).Completion;

        Assert.Equal((ExitCode.Aborted, ExitCode.Passed), (crashed.ExitCode, next.ExitCode));
    }

    [Fact]
    public async Task ReadIntervals_ReaderFallsBehind_GetsTheLatestInOrder()
    {
        var feed = new RunTracker();
        foreach (var number in Enumerable.Range(0, 300))
        {
            await feed.IntervalAsync(new() { Number = number, From = default, To = default }, Ct);
        }

        feed.Intervals.End();

        Assert.Equal(Enumerable.Range(44, 256), await feed.Intervals.ReadAsync(Ct).Select(one => one.Number).ToListAsync(Ct));
    }

    private static RunPlan PlanOf(LoadStage load) =>
        new() { Name = "own", Scenarios = [new() { Name = "sample", Test = "sample", Load = [load], MaxUsers = 10 }] };

    private async Task<IHost> StartHostAsync(Action<OrcaOptions>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateOnBuild = true, ValidateScopes = true }));
        builder.Services.AddSingleton(_journals).AddScoped<Journal>();
        builder.AddOrcaRunner(options =>
        {
            options.NuGetConfigRoot = _shop.Folder;
            options.Feeds.Add(_shop.Feed);
            options.Cache = _shop.Cache;
            options.Out = Path.Combine(_shop.Folder, "reports");
        }).AddSink<JournalSink>();
        builder.AddOrcaRunner(configure).AddSink<JournalSink>();
        var host = builder.Build();
        await host.StartAsync(Ct);
        return host;
    }

    private sealed class Journal : IDisposable
    {
        public Journal(ConcurrentQueue<Journal> all) => all.Enqueue(this);

        public List<string> Lines { get; } = [];

        public void Dispose() => Lines.Add("disposed");
    }

    private sealed class JournalSink(Journal journal) : IRunSink
    {
        public string Name => "journal";

        public ValueTask EndAsync(RunReport report, CancellationToken ct)
        {
            journal.Lines.Add(Activity.Current?.OperationName == "request" ? "in the caller's context" : report.RunId);
            return default;
        }
    }
}
