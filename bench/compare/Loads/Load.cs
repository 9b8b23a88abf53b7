using Microsoft.Extensions.Logging.Abstractions;
using Orca.Execution.Warmup;
using Orca.Plans;

namespace Orca.Compare.Loads;

/// <summary>Contains the loads that a process of the comparison can run.</summary>
internal static class Load
{
    public static Task<Reading> RunAsync(string name, Options options) => name switch
    {
        "orca-empty" => OrcaEmptyAsync(options),
        "bare-empty" => BareEmpty.RunAsync(options),
        "orca-sleep" => OrcaSleepAsync(options),
        "orca-think" => OrcaThinkAsync(options),
        "orca-arrivals" => OrcaArrivalsAsync(options),
        "bare-sleep" => BareSleep.RunAsync(options),
        "orca-measure" => Task.FromResult(OrcaMeasure.Run(options)),
        "bare-measure" => Task.FromResult(BareMeasure.Run(options)),
        "day-leader" => Day.From(options).LeadAsync(),
        "day-drone" => Task.FromResult(Day.From(options).RunDrone(options.Number("rank", 0))),
        _ => throw new ArgumentException($"{name}: not a load."),
    };

    private static async Task<Reading> OrcaEmptyAsync(Options options)
    {
        var test = new EmptyTest();
        var users = options.Number("users", 1);
        await using var run = new EngineRun(test, new UsersStage(users, users, options.Seconds("seconds", 3)), TimeSpan.FromSeconds(1));
        var reading = await run.RunAsync();
        reading["fairness"] = test.Fairness;
        return reading;
    }

    private static async Task<Reading> OrcaSleepAsync(Options options)
    {
        var users = options.Number("users", 10_000);
        await JitWarmup.OnceAsync(NullLogger.Instance);

        // Run once first, so compilation doesn't count for the users.
        await using (var first = new EngineRun(new SleepTest(), new UsersStage(1000, 1000, TimeSpan.FromSeconds(1)), TimeSpan.FromSeconds(0.5), grace: TimeSpan.Zero))
        {
            await first.RunAsync();
        }

        await Task.Delay(TimeSpan.FromSeconds(1));
        var before = Rss.Settled();
        await using var run = new EngineRun(new SleepTest(), new UsersStage(users, users, options.Seconds("seconds", 3)), TimeSpan.FromSeconds(1));
        var sampled = Task.Run(async () =>
        {
            await Task.Delay(options.Seconds("seconds", 3) - TimeSpan.FromSeconds(1));
            return Rss.Settled();
        });
        var reading = await run.RunAsync();
        reading["bytesPerUser"] = (double)((await sampled) - before) / users;
        reading["startCpu"] = run.StartedIn.TotalSeconds;
        return reading;
    }

    private static async Task<Reading> OrcaThinkAsync(Options options)
    {
        var users = options.Number("users", 100_000);
        var test = new ThinkTest();

        // Start the users over one second. If they all start at once, they stay together, and each second begins with a backlog.
        var ramp = options.Real("ramp", 1);
        List<LoadStage> stages = [new UsersStage(users, users, options.Seconds("seconds", 6))];
        if (ramp > 0)
        {
            stages.Insert(0, new UsersStage(0, users, TimeSpan.FromSeconds(ramp)));
        }

        await JitWarmup.OnceAsync(NullLogger.Instance);
        await using var run = new EngineRun(test, stages, TimeSpan.FromSeconds(2 + ramp));
        var reading = await run.RunAsync();
        test.AddTo(reading);
        return reading;
    }

    private static async Task<Reading> OrcaArrivalsAsync(Options options)
    {
        await JitWarmup.OnceAsync(NullLogger.Instance);
        var rate = options.Number("rate", 1000);
        await using var run = new EngineRun(
            new EmptyTest(), new RateStage(rate, rate, options.Seconds("seconds", 6)), TimeSpan.FromSeconds(3), maxUsers: 2 * rate);
        return await run.RunAsync();
    }
}
