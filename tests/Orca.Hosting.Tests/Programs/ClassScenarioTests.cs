using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

[Trait("Duration", "Slow")]
public sealed class ClassScenarioTests
{
    private readonly ConcurrentQueue<string> _log = [];

    [Fact]
    public async Task Scenario_OfAClass_CallsItsMethodsInOrderAndDisposesIt()
    {
        await RunAsync<Logging>(_ => { });

        Assert.Equal(
            ["swarm setup", "setup", "start", "run with state", "run with state", "stop", "teardown", "swarm teardown", "dispose"], _log);
    }

    [Fact]
    public async Task Scenario_OfAClass_GetsTheServicesOfItsAssemblysStartup()
    {
        await RunAsync<Greeter>(_ => { });

        Assert.Equal(["Hello Ada", "Hello Ada"], _log);
    }

    [Fact]
    public async Task Services_OfTheProgram_ReplaceThoseOfTheStartup()
    {
        await RunAsync<Greeter>(services => services.AddSingleton(new Greeting("Moin")));

        Assert.Equal(["Moin", "Moin"], _log);
    }

    private async Task RunAsync<TTest>(Action<IServiceCollection> register)
        where TTest : class, ILoadTest
    {
        using var folder = new TempFolder();
        var result = await LoadTest.Create().Scenario<TTest>("work", Load.Iterations(2, users: 1).For(minutes: 10))
            .Plan(plan => plan.Parameter("name", "Ada"))
            .Services(services => register(services.AddSingleton(_log)))
            .Results(results => results.Services.Configure<OrcaOptions>(options => options.Out = folder.Path))
            .RunAsync(TestContext.Current.CancellationToken);
        result.EnsurePassed();
    }

    /// <summary>The one public startup of this assembly.</summary>
    public sealed class Startup : ILoadTestStartup
    {
        public void ConfigureServices(IServiceCollection services, IConfiguration parameters) =>
            services.AddSingleton(new Greeting($"Hello {parameters["name"]}"));
    }

    private sealed record Greeting(string Text);

    private sealed class Greeter(Greeting greeting, ConcurrentQueue<string> log) : ILoadTest
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            log.Enqueue(greeting.Text);
            return default;
        }
    }

    private sealed class Logging(ConcurrentQueue<string> log) : ILoadTest, ISwarmSetup, IDisposable
    {
        public ValueTask<string?> SetUpSwarmAsync(LoadTestContext context, CancellationToken ct)
        {
            log.Enqueue("swarm setup");
            return new("state");
        }

        public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct) => NoteAsync("setup");

        public ValueTask StartUserAsync(VirtualUser user, CancellationToken ct) => NoteAsync("start");

        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => NoteAsync($"run with {user.Context.SwarmState}");

        public ValueTask StopUserAsync(VirtualUser user, CancellationToken ct) => NoteAsync("stop");

        public ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) => NoteAsync("teardown");

        public ValueTask TearDownSwarmAsync(LoadTestContext context, CancellationToken ct) => NoteAsync("swarm teardown");

        public void Dispose() => log.Enqueue("dispose");

        private ValueTask NoteAsync(string what)
        {
            log.Enqueue(what);
            return default;
        }
    }
}
