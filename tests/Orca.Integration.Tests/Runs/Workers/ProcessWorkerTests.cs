using Microsoft.Extensions.Logging.Abstractions;
using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Runs.Workers;
using Orca.Runs.Workers.Child;
using Orca.TestKit;

namespace Orca.Tests.Runs.Workers;

/// <summary>A test in a process of its own, without a drone around it.</summary>
public sealed class ProcessWorkerTests : IDisposable
{
    private const int Rate = 50;
    private static readonly TimeProvider Clock = TimeProvider.System;
    private readonly Workshop _shop = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Start_RightToLoadIsNeverExtended_StopsTheLoadWithoutBeingTold()
    {
        await using var worker = await PrepareAsync("""{ "rate": 50, "for": "3s" }""");
        var share = new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1));
        Assert.Null(await worker.SetUpAsync(new(new DroneInfo(0, 1), share, Orca.Swarm.SwarmSetUp.None), Ct));
        var start = Clock.GetTimestamp() + (Clock.TimestampFrequency / 2);

        worker.Start(share, start);
        worker.ExtendLease(start + Clock.TimestampFrequency);
        var measured = await LastAsync(worker);

        Assert.Null(await worker.Completion);
        Assert.InRange(measured.Started, 1, Rate + 1);
        Assert.InRange(measured.Started + measured.Missed + measured.Dropped, 1, 3 * Rate);
    }

    [Fact]
    public async Task SetUpSwarm_Canceled_ThrowsSoThatTheCallerSaysWhy()
    {
        const string Waits = """
            public sealed class SampleLoadTest : ILoadTest, ISwarmSetup
            {
                public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => default;
                public async ValueTask<string?> SetUpSwarmAsync(LoadTestContext context, CancellationToken ct) { await Task.Delay(-1, ct); return null; }
                public ValueTask TearDownSwarmAsync(LoadTestContext context, CancellationToken ct) => default;
            }
            """;
        await using var worker = await PrepareAsync("""{ "rate": 50, "for": "3s" }""", new TestPackage("Acme.Tests").Source(Waits));
        using var soon = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => worker.SetUpSwarmAsync(new DroneInfo(0, 1), soon.Token));
    }

    [Fact]
    public async Task DisposeAsync_TestIsDisposable_DisposesIt()
    {
        using var notes = new TempFolder();
        var note = Path.Combine(notes.Path, "disposed");
        var worker = await PrepareAsync("""{ "rate": 50, "for": "3s" }""", new TestPackage("Acme.Tests").Source($$"""
            public sealed class SampleLoadTest : ILoadTest, IDisposable
            {
                public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => default;
                public void Dispose() => System.IO.File.WriteAllText(@"{{note}}", "");
            }
            """));

        await worker.DisposeAsync();

        Assert.True(File.Exists(note));
    }

    [Theory]
    [InlineData(0.1, 50, 10_000)]
    [InlineData(1, 50, 1_000)]
    [InlineData(1, 2_000, 1_000)]
    [InlineData(0.5, 2_000, 1_000)]
    public async Task PrepareAsync_LowRateOnASmallQuota_PutsOffTheOptimizingCompiler(double processors, int rate, int calls)
    {
        using var notes = new TempFolder();
        var note = Path.Combine(notes.Path, "calls");
        var package = new TestPackage("Acme.Tests").Source($$"""
            public sealed class SampleLoadTest : ILoadTest
            {
                public SampleLoadTest() =>
                    System.IO.File.WriteAllText(@"{{note}}", Environment.GetEnvironmentVariable("DOTNET_TC_CallCountThreshold"));

                public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => default;
            }
            """);

        await using var worker = await PrepareAsync(
            $$"""{ "rate": {{rate}}, "for": "10s" }""", package, processors, new("http://127.0.0.1:9/"));

        Assert.Equal(calls, Convert.ToInt32(await File.ReadAllTextAsync(note, Ct), 16));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(1_000, false)]
    public async Task PrepareAsync_RangeOfDrones_WaitsForTheCompilerOnlyIfTheMostWouldToo(int mostDrones, bool waits)
    {
        await using var worker = await PrepareAsync(
            """{ "users": 10000, "for": "10s" }""", target: new("http://127.0.0.1:9/"), mostDrones: mostDrones);

        Assert.Equal(waits, worker.WaitsForCompiler);
    }

    private async Task<ITestWorker> PrepareAsync(
        string load, TestPackage? package = null, double processors = 2, Uri? target = null, int mostDrones = 1)
    {
        _shop.Add(package ?? TestPackage.WithTest("Acme.Tests"));
        var pinned = await _shop.ResolveAsync("Acme.Tests");
        var plan = Workshop.Good(PlanFile.Read(
            [new PlanLayer("test", $$"""{ "package": "Acme.Tests", "seed": 1, "grace": "1s", "scenarios": { "go": { "test": "sample", "maxUsers": 50, "load": [ {{load}} ] } } }""")],
            new PlanReadOptions { PackageRequired = true }));
        var worker = new ProcessWorkerFactory(new ProcessWorkerOptions
        {
            Host = Workshop.Good(ChildHost.Find()),
            Packages = _shop.Options,
            Secrets = new Dictionary<string, string>(),
            Processors = processors,
            Clock = Clock,
            Loggers = NullLoggerFactory.Instance,
        }).Create();
        plan = plan with { Target = target, Quorum = new(1, mostDrones, TimeSpan.Zero) };
        Assert.Null(await worker.PrepareAsync(new("run-1", "drone", "life", new(plan), pinned), Ct));
        return worker;
    }

    private static async Task<ScenarioMeasurement> LastAsync(ITestWorker worker)
    {
        ScenarioMeasurement? last = null;
        await foreach (var snapshot in worker.Snapshots.ReadAllAsync(Ct))
        {
            last = Assert.Single(Workshop.Good(SnapshotCodec.Decode(snapshot.Bytes.Span)).Scenarios).Measured;
        }

        return last!;
    }
}
