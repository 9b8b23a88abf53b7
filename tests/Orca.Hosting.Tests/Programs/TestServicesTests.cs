using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

[Trait("Duration", "Slow")]
public sealed class TestServicesTests
{
    private readonly ConcurrentQueue<string> _log = [];

    [Fact]
    public async Task HostedServices_Wanted_RunAroundTheWholeTest()
    {
        var report = await RunAsync<Logging>(services => services.StartHostedServices().AddHostedService<Bus>());

        Assert.Equal(["starting", "start", "started", "up", "setup", "run", "teardown", "stopping", "stop", "stopped"], _log);
        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.DoesNotContain(report.Events, happened => happened.Code == "test-services");
    }

    [Fact]
    public async Task HostedServices_NotWanted_StayUnstartedWithANote()
    {
        var report = await RunAsync<Logging>(services => services.AddHostedService<Bus>());

        Assert.Equal(["setup", "run", "teardown"], _log);
        Assert.Contains(report.Notes, note => note.Contains("(Bus). If it needs them, call services.StartHostedServices()"));
    }

    [Theory]
    [InlineData("start", Verdict.Aborted, "Starting the hosted services")]
    [InlineData("stop", Verdict.Failed, "Stopping the hosted services")]
    public async Task HostedService_Throws_IsNamedAndStillStopped(string at, Verdict verdict, string text)
    {
        var report = await RunAsync<Logging>(services => services.AddSingleton(at).AddHostedService<Bus>().StartHostedServices());

        Assert.Equal((verdict, "stopped"), (report.Verdict, _log.Last()));
        Assert.Matches($"{text}.*no broker", report.Sentence.Text);
    }

    [Fact]
    public async Task BackgroundService_Throws_StopsTheRun()
    {
        var report = await RunAsync<Logging>(
            services => services.AddHostedService<Crashing>().StartHostedServices(), Load.Rate(1).For(minutes: 10));

        Assert.Equal(Verdict.Aborted, report.Verdict);
        Assert.Contains("the hosted service Crashing threw IOException: gone", report.Sentence.Text);
    }

    [Fact]
    public async Task Constructor_ReachesAScopedService_WarnsBeforeTheLoadAndPasses()
    {
        var report = await RunAsync<Sharing>(services => services.AddTransient<Tuple<Random>>().AddScoped(_ => new Random(1)));

        var warning = Assert.Single(report.Events, happened => happened.Code == "test-services");
        Assert.Matches("^All users share one Random, .* user.Services.$", warning.Text);
        Assert.Equal((Verdict.Passed, null), (report.Verdict, warning.RunTime));
    }

    private async Task<RunReport> RunAsync<TTest>(Action<IServiceCollection> register, Stages? load = null)
        where TTest : class, ILoadTest
    {
        using var folder = new TempFolder();
        var result = await LoadTest.Create().Scenario<TTest>("work", load ?? Load.Iterations(1, users: 1).For(minutes: 10))
            .Services(services => register(services.AddSingleton(_log)))
            .Results(results => results.Services.Configure<OrcaOptions>(options => options.Out = folder.Path))
            .RunAsync(TestContext.Current.CancellationToken);
        return result.Report!;
    }

    private sealed class Logging(ConcurrentQueue<string> log) : ILoadTest
    {
        public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct) => NoteAsync("setup");

        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => NoteAsync("run");

        public ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) => NoteAsync("teardown");

        private ValueTask NoteAsync(string what)
        {
            log.Enqueue(what);
            return default;
        }
    }

    private sealed class Sharing(Tuple<Random> shared) : ILoadTest
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            Assert.NotSame(shared.Item1, user.Services.GetRequiredService<Random>());
            return default;
        }
    }

    private sealed class Bus(ConcurrentQueue<string> log, IHostApplicationLifetime lifetime, string failsAt = "") : IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken ct)
        {
            lifetime.ApplicationStarted.Register(() => log.Enqueue("up"));
            return NoteAsync("starting");
        }

        public Task StartAsync(CancellationToken ct) => NoteAsync("start");

        public Task StartedAsync(CancellationToken ct) => NoteAsync("started");

        public Task StoppingAsync(CancellationToken ct) => NoteAsync("stopping");

        public Task StopAsync(CancellationToken ct) => NoteAsync("stop");

        public Task StoppedAsync(CancellationToken ct) => NoteAsync("stopped");

        private Task NoteAsync(string what)
        {
            log.Enqueue(what);
            return what == failsAt ? throw new IOException("no broker") : Task.CompletedTask;
        }
    }

    private sealed class Crashing : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => throw new IOException("gone");
    }
}
