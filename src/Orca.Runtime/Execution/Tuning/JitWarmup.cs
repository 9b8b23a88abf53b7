using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Execution.Tuning;

/// <summary>Runs the engine, the recorder, and the HTTP client once per process against a local server, so that .NET compiles them before the load.</summary>
/// <remarks>
/// Neither the test nor its target notices. Measured at 2,000 requests per second on one processor: p99 of the first second is 1.5 ms,
/// without a warm-up 55 ms.
/// </remarks>
internal static class JitWarmup
{
    private static readonly TimeSpan Length = TimeSpan.FromMilliseconds(300);
    private static readonly Lock _lock = new();
    private static Task<Exception?>? _run;
    private static Task? _loggedRun;

    /// <summary>Starts the warm-up, or returns the running one. The result is its failure, if any.</summary>
    public static Task<Exception?> Begin()
    {
        lock (_lock)
        {
            return _run ??= Task.Run(RunAsync);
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

    private static async Task LogFailureAsync(Task<Exception?> run, ILogger logger)
    {
        if (await run is { } failure)
        {
            ExecutionLog.RehearsalFailed(logger, failure);
        }
    }

    private static async Task<Exception?> RunAsync()
    {
        try
        {
            // The first failure of the load is masked on a thread that others wait for.
            _ = new SecretMask(["warm-up"]).Hide("> Cookie: a=b\n> http://a:b@host/?token=warm%2Dup <a> bearer …");
            await using var server = new JitWarmupServer();
            await RunLoadAsync(server.Address);
            return null;
        }
        catch (Exception e)
        {
            return e;
        }
    }

    private static async Task RunLoadAsync(Uri target)
    {
        var plan = new RunPlan
        {
            Name = "warm-up",
            Target = target,
            Seed = 1,
            Grace = TimeSpan.FromSeconds(1),
            Scenarios =
            [
                new() { Name = "closed", Test = "warm-up", MaxUsers = 4, Load = [new UsersStage(4, 4, Length)] },
                new() { Name = "open", Test = "warm-up", MaxUsers = 50, Load = [new RateStage(200, 500, Length)] },
            ],
        };
        var recorder = new Recorder(plan.Precision, [.. plan.Scenarios.Select(scenario => scenario.Name)]);
        var test = new WarmupLoadTest();
        var parameters = new ConfigurationBuilder().Build();
        await using var engine = new LoadEngine(new LoadEngineOptions
        {
            RunId = plan.Name,
            Plan = plan,
            Tests = [.. plan.Scenarios.Select(scenario => new ScenarioTest(scenario, test, parameters, NullLogger.Instance))],
            Drone = new DroneInfo(0, 1),
            Recorder = recorder,
            Clock = TimeProvider.System,
            Logger = NullLogger.Instance,
        });
        var share = new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1));
        if (await engine.SetUpAsync(share, CancellationToken.None) is null)
        {
            engine.ExtendLease(long.MaxValue);
            engine.Start(share, TimeProvider.System.GetTimestamp());
            await engine.Completion;
            await engine.TearDownAsync(CancellationToken.None);
            ProcessSnapshot(recorder);
        }
    }

    // Does what a drone and its leader do with a snapshot.
    private static void ProcessSnapshot(Recorder recorder)
    {
        var header = new SnapshotHeader("warm-up", "1", 0, 1, Length, Final: true);
        var bytes = SnapshotCodec.Encode(recorder.Cut(header, new DroneHealth { SchedulingDelay = new(recorder.Precision) }));
        if (SnapshotCodec.Decode(bytes).TryGet(out var snapshot, out _))
        {
            var sum = new ScenarioMeasurement(recorder.Precision);
            foreach (var scenario in snapshot.Scenarios)
            {
                sum.Add(scenario.Measured);
                sum.AddSince(scenario.Measured, scenario.WarmUp);
            }

            sum.ResponseOk.ValueAt(99);
        }
    }

    /// <summary>Does once what most tests do all the time.</summary>
    private sealed class WarmupLoadTest : ILoadTest
    {
        private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            await user.StepAsync("get", user, static (user, _, ct) => GetAsync(user, ct));
            var text = await user.StepAsync("read", async ct => await user.Http.GetStringAsync("/", ct));
            user.Check("answered", text.Length > 0);
            user.Count("answers");
            user.Record("length", text.Length);
            await user.ThinkAsync(Pause, 2 * Pause);
            _ = user.Random.Next();
        }

        private static async ValueTask GetAsync(VirtualUser user, CancellationToken ct)
        {
            using var response = await user.Http.GetAsync("/", ct);
            response.EnsureSuccessStatusCode();
        }
    }
}
