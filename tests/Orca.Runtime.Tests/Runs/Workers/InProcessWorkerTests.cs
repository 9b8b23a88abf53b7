using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orca.Isolation;
using Orca.Packages;
using Orca.Plans;
using Orca.Runs.Workers;

namespace Orca.Tests.Runs.Workers;

public sealed class InProcessWorkerTests
{
    private readonly Calls _calls = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task SetUpSwarm_SecondScenarioFails_TearsTheFirstDown()
    {
        _calls.Failing = "set up second";
        await using var worker = await PrepareAsync();

        Assert.False((await worker.SetUpSwarmAsync(new DroneInfo(0, 1), Ct)).TryGet(out _, out var problems));

        Assert.Contains("scenario 'second' threw", problems[0].What, StringComparison.Ordinal);
        Assert.Equal(["set up first", "set up second", "tear down first, set up"], _calls.Names);
    }

    [Fact]
    public async Task TearDownSwarm_FirstScenarioFails_TearsTheOthersDown()
    {
        _calls.Failing = "tear down first, set up";
        await using var worker = await PrepareAsync();
        Assert.True((await worker.SetUpSwarmAsync(new DroneInfo(0, 1), Ct)).TryGet(out _, out _));

        var problem = await worker.TearDownSwarmAsync(Ct);

        Assert.Contains("scenario 'first' threw", problem?.What, StringComparison.Ordinal);
        Assert.Equal(["tear down first, set up", "tear down second, set up", "tear down third, set up"], _calls.Names.Skip(3));
    }

    private async Task<InProcessWorker> PrepareAsync()
    {
        var names = new[] { "first", "second", "third" };
        var plan = new RunPlan { Name = "plan", Seed = 1, Scenarios = [.. names.Select(name => new Scenario { Name = name, Test = name, MaxUsers = 1, Load = [] })] };
        var worker = new InProcessWorker(new InProcessWorkerOptions
        {
            Packages = new PackageOptions { ConfigurationRoot = "", CacheFolder = "" },
            Secrets = new Dictionary<string, string>(),
            Clock = new FakeTimeProvider(),
            Loggers = NullLoggerFactory.Instance,
            Tests = names.ToDictionary(name => name, _ => new TestRegistration(typeof(SwarmTest), null, ServiceDescriptor.Singleton(_calls))),
        });
        Assert.Null(await worker.PrepareAsync(new("run-1", "drone", "life", new(plan), Lock: null!), Ct));
        return worker;
    }

    private sealed class Calls
    {
        public ConcurrentQueue<string> Names { get; } = new();

        public string? Failing { get; set; }

        public void Add(string name)
        {
            Names.Enqueue(name);
            if (name == Failing)
            {
                throw new InvalidOperationException("no database");
            }
        }
    }

    private sealed class SwarmTest(Calls calls) : ILoadTest, ISwarmSetup
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => default;

        public ValueTask<string?> SetUpSwarmAsync(LoadTestContext context, CancellationToken ct)
        {
            calls.Add($"set up {context.Scenario}");
            return new("set up");
        }

        public ValueTask TearDownSwarmAsync(LoadTestContext context, CancellationToken ct)
        {
            calls.Add($"tear down {context.Scenario}, {context.SwarmState}");
            return default;
        }
    }
}
