using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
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
        """).File("orca.two.json", """
        {
          "scenarios": { "second": { "test": "sample", "pace": "1s", "load": [ { "users": 1, "for": "1h" } ] } },
          "thresholds": [ "sample count > 0", "second count > 100" ], "parameters": { "password": "Sesame-4711" }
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
            (new(Package) { Scenarios = ["smaple"] }, "smaple"),
            (new(Package) { Load = [null!] }, "stage"),
            (new(Package) { Load = [Load.Rate(decimal.MaxValue).For(hours: 1)] }, "rate"),
            (new(Package) { Set = { ["warmUpp"] = "1s" } }, "warmUpp"),
            (new(Package) { Set = { ["parameters.word"] = """{"secret":"any"}""" } }, "can't set a secret"),
            (new(Package) { Key = " " }, "key"),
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
    public async Task Start_ScenarioLoadAndSetting_KeepThePackagesThreshold()
    {
        using var host = await StartHostAsync(options => options.Isolation = TestIsolation.InProcess);
        var request = new OrcaRunRequest(Package)
        {
            Environment = "two",
            Scenarios = ["second"],
            Load = [Load.Iterations(2, users: 2).For(hours: 1)],
            Set = { ["seed"] = "7" },
        };

        var run = await host.Services.GetRequiredService<IOrcaRunner>().StartAsync(request, Ct);
        var events = await run.ReadEventsAsync(Ct).ToListAsync(Ct);

        var report = (await run.Completion).Report!;
        Assert.Equal((Verdict.Failed, 2, "second count > 100"), (report.Verdict, report.Totals.Ok, Assert.Single(report.Thresholds).Text));
        Assert.Equal((7, OrcaRunState.Ended), (run.Plan!.Seed, run.State));
        Assert.Contains(events, happened => happened.Code == "load-started");

        using var restarted = await StartHostAsync();
        var runner = restarted.Services.GetRequiredService<IOrcaRunner>();
        var found = await runner.FindAsync(run.Id, Ct);
        Assert.Equal((report.Folder, 7), ((await found!.Completion).Folder, found.Plan!.Seed));
        Assert.Equal([(run.Id, Verdict.Failed)], (await runner.ListAsync(Ct)).Select(one => (one.Id, one.Verdict!.Value)));
        Assert.Null(await runner.FindAsync("../other", Ct));
    }

    [Fact]
    public async Task Describe_Package_HasItsTestsEnvironmentsAndMaskedPlan()
    {
        _shop.Add(TestPackage.WithTest("Acme.Bare"), TestPackage.WithTest("Other.Shop"));
        using var host = await StartHostAsync(options => options.AllowedPackages.Add("Acme.*"));
        var runner = host.Services.GetRequiredService<IOrcaRunner>();
        var rate = Load.Rate(50).For(minutes: 1);

        var package = await runner.DescribeAsync(new(Package) { Environment = "two", Load = [rate] }, Ct);

        Assert.Equal(("1.0.0", "sample", "two"), (package.Version, package.Tests.Single().Name, package.Environments.Single()));
        Assert.Equal(["password=***", "word=plain"], package.Parameters.Select(pair => $"{pair.Key}={pair.Value.Text}"));
        Assert.Equal([1500, 1500], package.Plan!.Scenarios.Select(scenario => scenario.MaxUsers));
        Assert.Equal(1500, new Scenario { Name = "a", Test = "a", Load = [rate] }.MaxUsers);
        Assert.Null((await runner.DescribeAsync(new("Acme.Bare"), Ct)).Plan);
        await Assert.ThrowsAsync<OrcaStartException>(() => runner.DescribeAsync(new("Other.Shop"), Ct));
        Assert.False(Directory.Exists(Path.Combine(_shop.Cache, "other.shop")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_SinksConstructorWaitsAndThrows_BlocksNothingAndLeaksNoScope(bool hostStops)
    {
        using var database = new Database();
        using var host = await StartHostAsync(add: orca => orca.AddSink<StuckSink>().Services.AddSingleton(database));
        var runner = host.Services.GetRequiredService<IOrcaRunner>();
        var starting = Task.Run(() => runner.StartAsync(new(Package), Ct), Ct);
        await database.Asked.Task.WaitAsync(Ct);

        Assert.Null(runner.Find("any"));
        await (hostStops ? host.StopAsync(Ct) : Task.CompletedTask);
        database.Set();

        Assert.Equal(hostStops, (await Assert.ThrowsAsync<OrcaStartException>(() => starting)).IsTransient);
        await Task.WhenAll(_journals.Select(journal => journal.Disposed.Task)).WaitAsync(TimeSpan.FromMinutes(1), Ct);
        Assert.Equal(2, _journals.Count);
        Assert.Empty(runner.Runs);
    }

    [Theory]
    [InlineData(-1, -1)]
    [InlineData(1000, 300_000)]
    [InlineData(600_000, 600_000)]
    public async Task ShutdownTimeout_OfTheHost_IsOnlyRaised(int given, int expected)
    {
        using var host = await StartHostAsync(add: orca =>
            orca.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromMilliseconds(given)));

        Assert.Equal(expected, host.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout.TotalMilliseconds);
    }

    [Fact]
    public async Task AddHealthChecks_ToARunner_AddsBoth()
    {
        using var host = await StartHostAsync(add: orca => orca.AddHealthChecks());

        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Ct);
        Assert.Equal(["orca-live", "orca-ready"], health.Entries.Keys.Order());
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

    private async Task<IHost> StartHostAsync(Action<OrcaOptions>? configure = null, Action<OrcaLeaderBuilder>? add = null)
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
        var orca = builder.AddOrcaRunner(configure).AddSink<JournalSink>();
        add?.Invoke(orca);
        var host = builder.Build();
        await host.StartAsync(Ct);
        return host;
    }

    private sealed class Journal : IDisposable
    {
        public Journal(ConcurrentQueue<Journal> all) => all.Enqueue(this);

        public List<string> Lines { get; } = [];

        public TaskCompletionSource Disposed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            Lines.Add("disposed");
            Disposed.SetResult();
        }
    }

    private sealed class Database : ManualResetEventSlim
    {
        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class StuckSink : IRunSink
    {
        public StuckSink(Journal journal, Database database)
        {
            journal.Lines.Add("connecting");
            database.Asked.SetResult();
            database.Wait();
            throw new TimeoutException("The database is down.");
        }

        public string Name => "stuck";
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
