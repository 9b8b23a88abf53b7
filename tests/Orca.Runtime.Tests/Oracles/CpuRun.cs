using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>How a test asks for its load.</summary>
public enum Pacing
{
    Rate,
    Think,
    Pace,
    PaceInCode,
    ThinkInBranches,
    FlatOut,
    Iterations,
}

/// <summary>A test whose iterations send one request and cost CPU time. Times are in seconds.</summary>
/// <param name="Pacing">How it asks for its load. A user's iterations begin two seconds apart, unless they run flat out.</param>
/// <param name="Demand">The CPU time that the load needs, as a multiple of what the drones have.</param>
internal sealed record CpuCase(Pacing Pacing, double Demand)
{
    public const double Cost = 0.02;

    /// <summary>Gets the share of the cost that lies in the request. The test's code computes the rest after it.</summary>
    public double InRequest { get; init; }

    /// <inheritdoc cref="SimulatedCpu.Blocks"/>
    public bool Blocks { get; init; }

    public ClientKind Client { get; init; }

    public double Latency { get; init; } = 0.003;

    /// <summary>Gets the share of the run, from its start, in which the target answers 429. A threshold allows that.</summary>
    public double Rejecting { get; init; }

    /// <summary>Gets for how long one piece of work takes the CPU of the first drone, five seconds after the start.</summary>
    public double Stall { get; init; }

    /// <summary>Gets from when the target answers nothing for four seconds.</summary>
    public double FreezesAt { get; init; } = 1e6;

    public double Grace { get; init; } = 30;

    public double Timeout { get; init; } = 30;

    /// <summary>Gets the time for the request and the computing, after which the test itself throws a timeout.</summary>
    public double Deadline { get; init; } = 1e6;

    public int Drones { get; init; } = 1;

    public double WarmUp { get; init; } = 4;

    public int Seconds { get; init; } = 24;

    public Limit[] Limits { get; init; } = [];

    public int AskedRate => (int)(Demand * Drones / Cost);

    public bool IsTooSlow => Latency > Timeout || (Latency > 0.3 && Limits is [{ Statistic: not "rate" }]);

    /// <summary>Gets whether the drones have CPU time to spare, and no wave of users can take most of a short timeout.</summary>
    public bool ShowsTarget => Demand <= 0.25 && !(Timeout < 1 && Pacing != Pacing.Rate && InRequest > 0);

    public static CpuCase Draw(Random random)
    {
        CpuCase drawn = new(Pick(Pacing.Rate, Pacing.Think, Pacing.Pace, Pacing.PaceInCode), Pick(0.1, 0.25, 0.7, 1.1, 1.3, 2, 4))
        {
            InRequest = Pick(0, 0.5, 1),
            Latency = Pick(0.003, 0.003, 0.05, 0.8),
            Drones = random.Next(1, 3),
            WarmUp = Pick(0, 4),
            Blocks = Pick(false, false, true),
            Grace = Pick(0.2, 3, 30),
            Timeout = Pick(0.3, 30, 30),
            Seconds = Pick(10, 16, 24),
            Rejecting = Pick(0, 0, 0.4),
        };

        // Users wait for the answers, so they are sure to reach only a part of the rate.
        var leastRate = (int)((drawn.Pacing == Pacing.Rate ? 0.95 : 0.6) * drawn.AskedRate);
        return drawn with
        {
            Limits = Pick<Limit[]>(
                [],
                [new("work", null, "rate", $">= {leastRate}/s")],
                [new("work", null, "http.p95", "< 300ms")],
                [new("work", null, "http.mean", "< 300ms")],
                [new("work", "call", "p99", "< 300ms")],
                [new("work", "GET /item", "p50", "< 300ms")],
                [new("work", null, "active.p90", "< 300ms")],
                [new("work", null, "http.ok.p50", "< 300ms")],
                [new("work", "call", "ok.mean", "< 300ms")],
                [new("work", null, "ok.active.p50", "< 300ms")],
                [new("work", null, "http.firstByte.p50", "< 300ms")]),
        };

        T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];
    }
}

/// <summary>Runs a <see cref="CpuCase"/> on drones with one CPU each.</summary>
internal sealed class CpuRun : ILoadTest
{
    private readonly OracleRun _run;
    private TimeProvider? _time;
    private bool _hasStalled;

    public CpuRun(CpuCase drawn)
    {
        Case = drawn;
        LoadStage load = drawn.Pacing switch
        {
            Pacing.Rate => Load.Rate(drawn.AskedRate).For(seconds: drawn.Seconds),
            Pacing.Iterations => new IterationsStage(300, 2 * drawn.AskedRate, TimeSpan.FromSeconds(drawn.Seconds)),
            _ => Load.Users(2 * drawn.AskedRate).For(seconds: drawn.Seconds),
        };
        TargetKind target = new()
        {
            Latency = drawn.Latency,
            Failing = "*",
            Status = 429,
            FailsTo = drawn.Rejecting * drawn.Seconds,
            FrozenFrom = drawn.FreezesAt,
            FrozenTo = drawn.FreezesAt + 4,
        };
        Case whole = new([new("work", [load], []) { Pace = drawn.Pacing == Pacing.Pace ? 2 : 0 }], target)
        {
            Client = drawn.Client,
            Drones = drawn.Drones,
            WarmUp = drawn.WarmUp,
            Grace = drawn.Grace,
            Timeout = drawn.Timeout,
            Limits = drawn.Rejecting > 0 ? [.. drawn.Limits, new("work", null, "http.errors", "<= 100%")] : [.. drawn.Limits],
        };
        _run = new(whole) { Tests = (_, time) => With(time), RequestCost = drawn.InRequest * CpuCase.Cost, Blocks = drawn.Blocks };
        Report = _run.Run();
    }

    public CpuCase Case { get; }

    public RunReport Report { get; }

    /// <summary>Gets the rate of the requests that the target logged in the measured time.</summary>
    public double LoggedRate =>
        _run.Target.Log.Count(served => served.Arrived >= Case.WarmUp && served.Arrived < Case.Seconds) / (Case.Seconds - Case.WarmUp);

    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
    {
        if (Case.Stall > 0 && !_hasStalled && _run.Target.Log is [.., { Arrived: >= 5 }])
        {
            _hasStalled = true;
            _ = _run.Cpus[0].ComputeAsync(Case.Stall);
        }

        var began = _time!.GetTimestamp();
        var (client, get) = (_run.Scripted[user.Context.Drone.Index].Client, new Get("/item", Handling.Ignore));
        using var response = await user.StepAsync("call", token => client.SendAsync(user, get, new(HttpMethod.Get, get.Path), token));
        await _run.Cpus[user.Context.Drone.Index].ComputeAsync((1 - Case.InRequest) * CpuCase.Cost);
        if (_time.GetElapsedTime(began).TotalSeconds > Case.Deadline)
        {
            throw new TimeoutException();
        }

        await (Case.Pacing switch
        {
            Pacing.Think => user.ThinkAsync(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3)),
            Pacing.PaceInCode => user.PaceAsync(TimeSpan.FromSeconds(2)),
            Pacing.ThinkInBranches => new(Task.WhenAll(Enumerable.Range(0, 5).Select(_ => ThinkAsync()))),
            _ => ValueTask.CompletedTask,
        });

        async Task ThinkAsync() => await user.ThinkAsync(TimeSpan.FromSeconds(2));
    }

    private CpuRun With(TimeProvider time)
    {
        _time = time;
        return this;
    }
}
