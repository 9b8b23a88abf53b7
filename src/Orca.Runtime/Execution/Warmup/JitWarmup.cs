using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Http.Json;
using System.Runtime;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Execution.Connections;
using Orca.Execution.Engine;
using Orca.Execution.Platform;
using Orca.Execution.Scenarios;
using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Execution.Warmup;

/// <summary>Runs the engine, the recorder, and the HTTP client once per process against a local server, so that .NET compiles them before the load.</summary>
/// <remarks>
/// Neither the test nor its target notices. Measured at 2,000 requests per second on one processor: p99 of the first second is 1.5 ms,
/// without a warm-up 55 ms.
/// </remarks>
internal static class JitWarmup
{
    // Enough for a snapshot with all kinds of figures.
    private const int FirstAnswers = 100;

    // The first calls take seconds with a small CPU quota. If they were cut short, the load would wait for the rest.
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(10);

    // The JIT optimizes the most frequent methods in this time. Without it, the first p99 of 1,000/s on one processor is 9 ms, not 2 ms.
    private static readonly TimeSpan Extension = TimeSpan.FromMilliseconds(Environment.ProcessorCount == 1 ? 300 : 150);
    private static readonly TimeSpan MostQuietCompiling = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(20);
    private static readonly RunClock Clock = new(TimeProvider.System);
    private static readonly Lock _lock = new();
    private static Task<Exception?>? _run;
    private static Task? _loggedRun;
    private static Task? _extendedRun;
    private static Task? _tlsRun;
    private static Task? _longRun;

    /// <summary>Starts the warm-up, or returns the running one. The result is its failure, if any.</summary>
    public static Task<Exception?> Begin()
    {
        lock (_lock)
        {
            return _run ??= Task.Run(() => RunAsync(TimeSpan.Zero));
        }
    }

    /// <summary>Waits for the warm-up, and logs its failure. After a failure, the first second of load is only slower.</summary>
    public static Task OnceAsync(ILogger logger)
    {
        lock (_lock)
        {
            return _loggedRun ??= LogFailureAsync(Begin(), logger);
        }
    }

    /// <summary>Warms up a little longer, once per process, for load that begins with many requests.</summary>
    public static Task ExtendAsync(ILogger logger)
    {
        lock (_lock)
        {
            _extendedRun ??= LogFailureAsync(Task.Run(() => RunAsync(Extension)), logger);
        }

        return Task.WhenAll(OnceAsync(logger), _extendedRun);
    }

    /// <summary>Warms up TLS, once per process. The first handshake loads the machine's roots, whatever the plan trusts.</summary>
    public static Task TlsAsync(ILogger logger)
    {
        lock (_lock)
        {
            return _tlsRun ??= LogFailureAsync(Task.Run(ShakeHandsAsync), logger);
        }
    }

    /// <summary>Gets whether this process has waited for the compiler, which it needs only once.</summary>
    public static bool IsOptimized => _longRun is { IsCompleted: true };

    /// <summary>Warms up until the optimizing compiler is done, for load that would share its processors with it for seconds.</summary>
    public static async Task OptimizeAsync(WarmupWork work, Func<RunPlan, Snapshot, Task>? warmUpResults, ILogger logger)
    {
        lock (_lock)
        {
            _longRun ??= LogFailureAsync(Task.Run(() => RunAsync(work.Longest, work, warmUpResults)), logger);
        }

        await Task.WhenAll(OnceAsync(logger), _longRun);

        // Otherwise, the first collections of the load would copy all that the start has left.
        GC.Collect(1);
        TouchYoungMemory();
        GC.Collect(1);
    }

    // The system supplies each page at its first use, which would take 6% of the first second.
    private static void TouchYoungMemory()
    {
        const int Piece = 4096, Most = 64 << 20;
        for (var (collections, touched) = (GC.CollectionCount(0), 0); GC.CollectionCount(0) == collections && touched < Most; touched += Piece)
        {
            GC.KeepAlive(new byte[Piece]);
        }
    }

    // The plan's default refuses the server's certificate, but only after all the steps of a validation.
    private static async Task<Exception?> ShakeHandsAsync()
    {
        try
        {
            using var limit = new CancellationTokenSource(Length, TimeProvider.System);
            await using var server = new JitWarmupServer(default(WarmupWork) with { UsesTls = true });
            foreach (var trust in (string[])[HttpSettings.TrustAny, HttpSettings.TrustMachine])
            {
                var settings = new HttpSettings { Trust = trust, Proxy = HttpSettings.ProxyNone };
                using var connections = new HttpConnections(settings, dataFolder: "", TimeProvider.System);
                using var request = new HttpRequestMessage(HttpMethod.Get, server.Address);
                var sent = await Task.WhenAny(connections.Take().SendAsync(request, limit.Token));

                // Otherwise, the test's handler of unobserved exceptions would get the refusal.
                _ = sent.Exception;
            }

            if (OwnProcess.IsTuned)
            {
                MachineRoots.Keep();
            }

            return null;
        }
        catch (Exception e)
        {
            return e;
        }
    }

    private static async Task LogFailureAsync(Task<Exception?> run, ILogger logger)
    {
        if (await run is { } failure)
        {
            ExecutionLog.RehearsalFailed(logger, failure);
        }
    }

    /// <summary>Warms up, and returns the failure, if any. Tells <paramref name="ended"/> what it measured.</summary>
    /// <remarks>It takes at least that length. With the work of a heavy load, it waits at most that long for optimized code.</remarks>
    internal static async Task<Exception?> RunAsync(
        TimeSpan length, WarmupWork? work = null, Func<RunPlan, Snapshot, Task>? warmUpResults = null, Action<Snapshot>? ended = null)
    {
        try
        {
            // The first failure of the load is masked on a thread that others wait for.
            _ = new SecretMask(["warm-up"]).Hide("> Cookie: a=b\n> http://a:b@host/?token=warm%2Dup <a> bearer …");

            await using var server = new JitWarmupServer(work ?? default);
            if (await RunLoadAsync(server, length, work, warmUpResults) is { } measured)
            {
                ProcessSnapshot(measured);
                ended?.Invoke(measured);
            }

            return null;
        }
        catch (Exception e)
        {
            return e;
        }
    }

    private static async Task<Snapshot?> RunLoadAsync(
        JitWarmupServer server, TimeSpan wait, WarmupWork? heavy, Func<RunPlan, Snapshot, Task>? warmUpResults)
    {
        var isLong = heavy is not null;
        var work = heavy ?? default;
        var length = wait > Length ? wait : Length;
        var (pause, rate) = isLong ? (8, 2_500) : (4, 200);
        var http = new HttpSettings { Trust = HttpSettings.TrustAny, Proxy = HttpSettings.ProxyNone };
        http = work.UsesHttp2 ? http with { Version = HttpVersion.Version20 } : http;
        var users = work.HasOnlyUsers ? 16 : 4;
        var plan = new RunPlan
        {
            Name = "warm-up",
            Target = server.Address,
            Seed = 1,
            Grace = TimeSpan.FromSeconds(1),
            Scenarios =
            [
                new() { Name = "closed", Test = "warm-up", MaxUsers = users, Load = [new UsersStage(users, users, length)], Http = http },
                new() { Name = "open", Test = "warm-up", MaxUsers = 50, Load = [new RateStage(rate, rate, length)], Http = http },
            ],
        };
        plan = work.HasOnlyUsers ? plan with { Scenarios = [plan.Scenarios[0]] } : plan;
        var recorder = new Recorder(plan.Precision, [.. plan.Scenarios.Select(scenario => scenario.Name)]);
        ILoadTest test = work switch
        {
            { UsesJson: true } => new JsonWarmupTest(),
            { HasOnlyUsers: true } => new BusyTest(),
            _ => new WarmupLoadTest(TimeSpan.FromMilliseconds(pause)),
        };
        var parameters = new ConfigurationBuilder().Build();
        await using var engine = new LoadEngine(new LoadEngineOptions
        {
            RunId = plan.Name,
            Plan = plan,
            Tests = [.. plan.Scenarios.Select(scenario => new ScenarioTest(scenario, scenario.Name == "open" ? new OneRequestTest() : test, parameters, NullLogger.Instance))],
            Drone = new DroneInfo(0, 1),
            Recorder = recorder,
            HttpMeters = new SilentMeters(),
            Clock = TimeProvider.System,
            Logger = NullLogger.Instance,
        });
        var share = new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1));
        if (await engine.SetUpAsync(share, CancellationToken.None) is not null)
        {
            return null;
        }

        var (health, began) = (engine.MeasureHealth(), Clock.Now);
        engine.ExtendLease(isLong ? began + Clock.Units(Turn) : long.MaxValue);
        engine.Start(share, began);
        if (isLong)
        {
            await TakeTurnsWithCompilerAsync(engine, server, FirstAnswers, began + Clock.Units(length));
            await (warmUpResults?.Invoke(plan, Cut()) ?? Task.CompletedTask);
            await TakeTurnsWithCompilerAsync(engine, server, work.QuietAnswers, began + Clock.Units(wait));
        }
        else
        {
            await WaitForFirstIterationsAsync(engine, wait, Cut);
        }

        engine.Stop();
        await engine.Completion;
        await engine.TearDownAsync(CancellationToken.None);
        return Cut();

        Snapshot Cut() => recorder.Cut(new("warm-up", "1", 0, 1, engine.RunTime, Final: true), health.Sample());
    }

    private static async Task WaitForFirstIterationsAsync(LoadEngine engine, TimeSpan shortest, Func<Snapshot> cut)
    {
        while (!engine.Completion.IsCompleted && (engine.RunTime < shortest || cut().Scenarios.Any(one => one.Measured.Finished == 0)))
        {
            await Task.Delay(Turn, TimeProvider.System);
        }
    }

    /// <summary>Lets the load run only while the compiler has no work, until so many answers have given it little more.</summary>
    /// <remarks>Beside the load, the compiler would get a third of one processor.</remarks>
    private static async Task TakeTurnsWithCompilerAsync(LoadEngine engine, JitWarmupServer server, int quietAnswers, long until)
    {
        var (compiled, quietFrom, answered) = (JitInfo.GetCompilationTime(), JitInfo.GetCompilationTime(), server.Answers);
        while (server.Answers - answered < quietAnswers && Clock.Now < until)
        {
            (var before, compiled) = (compiled, JitInfo.GetCompilationTime());
            if (compiled - quietFrom > MostQuietCompiling)
            {
                (quietFrom, answered) = (compiled, server.Answers);
            }

            if (compiled - before < Turn / 4)
            {
                engine.ExtendLease(Clock.Now + Clock.Units(Turn * 1.25));
            }

            await Task.Delay(Turn, TimeProvider.System);
        }
    }

    // Does what a drone and its leader do with a snapshot.
    private static void ProcessSnapshot(Snapshot measured)
    {
        var bytes = SnapshotCodec.Encode(measured);
        if (SnapshotCodec.Decode(bytes).TryGet(out var snapshot, out _))
        {
            var sum = new ScenarioMeasurement(measured.Scenarios[0].Measured.Precision);
            foreach (var scenario in snapshot.Scenarios)
            {
                sum.Add(scenario.Measured);
                sum.AddSince(scenario.Measured, scenario.WarmUp);
            }

            sum.ResponseOk.ValueAt(99);
        }
    }

    private sealed class OneRequestTest : ILoadTest
    {
        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) => await GetAsync(user, ct);

        // A test isn't optimized at first, so it calls methods that would only be inlined here, and never compiled by themselves.
        [MethodImpl(MethodImplOptions.NoOptimization | MethodImplOptions.NoInlining)]
        private static Task<string> GetAsync(VirtualUser user, CancellationToken ct) => user.Http.GetStringAsync("/", ct);
    }

    /// <summary>Stands for users without pauses. Each further method that it called would make the compiler take longer.</summary>
    private sealed class BusyTest : ILoadTest
    {
        private readonly OneRequestTest _request = new();

        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => user.Iteration % 2 == 0
            ? _request.RunAsync(user, ct)
            : user.StepAsync("get", user, static (user, _, ct) => WarmupLoadTest.GetAsync(user, ct));
    }

    /// <summary>Keeps the requests of the warm-up out of the host's monitoring: a disposed meter publishes no instruments.</summary>
    private sealed class SilentMeters : IMeterFactory
    {
        public Meter Create(MeterOptions options)
        {
            var meter = new Meter(options);
            meter.Dispose();
            return meter;
        }

        public void Dispose()
        {
        }
    }

    /// <summary>Does once what most tests do all the time.</summary>
    private sealed class WarmupLoadTest(TimeSpan pause) : ILoadTest
    {
        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            await user.StepAsync("get", user, static (user, _, ct) => GetAsync(user, ct));
            var text = await user.StepAsync("read", async ct => await user.Http.GetStringAsync("/", ct));
            Task[] together = [.. Enumerable.Range(0, 4).Select(_ => GetTwiceAsync(user, ct))];

            // The responses then arrive together, as under heavy load. The compiler optimizes for the paths that it has seen.
            Thread.Yield();
            await Task.WhenAll(together);
            user.Check("answered", text.Length > 0);
            user.Count("answers");
            user.Record("length", text.Length);
            await user.ThinkAsync(pause, 2 * pause);
            _ = user.Random.Next();
        }

        private static async Task GetTwiceAsync(VirtualUser user, CancellationToken ct)
        {
            await user.Http.GetStringAsync("/", ct);
            await user.StepAsync("item", user, static (user, _, ct) => GetAsync(user, ct));
        }

        public static async ValueTask GetAsync(VirtualUser user, CancellationToken ct)
        {
            using var response = await user.Http.GetAsync("/items/1", ct);
            response.EnsureSuccessStatusCode();
        }
    }
}

/// <summary>The warm-up of a test that reads or writes JSON: a visit with a cookie, a list, and an order.</summary>
internal sealed class JsonWarmupTest : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        var text = await user.StepAsync("text", ct => user.Http.GetStringAsync(JitWarmupServer.ListPath, ct));
        var items = await user.StepAsync("list", ct => user.Http.GetFromJsonAsync<Item[]>(JitWarmupServer.ListPath, ct));
        user.Check("has items", text.Contains(items![0].Name, StringComparison.Ordinal));
        using var response = await user.StepAsync("order", ct => user.Http.PostAsJsonAsync("/orders", items[0], ct));
    }

    private sealed record Item(int Id, string Name, decimal Price);
}

/// <summary>What a heavy load does beyond plain requests, and what its warm-up therefore does too.</summary>
internal readonly record struct WarmupWork(bool UsesTls, bool UsesHttp2, bool UsesJson, bool HasOnlyUsers)
{
    /// <summary>Gets how long the warm-up may take. HTTP/2 and JSON are much more code to compile.</summary>
    public TimeSpan Longest => TimeSpan.FromSeconds(UsesHttp2 || UsesJson ? 10 : 5);

    /// <summary>Gets how many answers include 1,000 of each kind. .NET optimizes a method after that many calls.</summary>
    /// <remarks>The users of the test with JSON make no pause, so few of those answers are for arrivals.</remarks>
    public int QuietAnswers => UsesJson && !HasOnlyUsers ? 10_000 : 3_500;
}
