using System.Collections.Immutable;
using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Rules;
using Orca.Results;
using Orca.Results.Profiles;

namespace Orca.Tests.Diagnostics.Rules;

/// <summary>Twenty seconds of a healthy shop on two processors. A test changes what happens in the second half.</summary>
internal sealed class ImaginedRun
{
    public const double Onset = 10;
    public const int Rate = 20;
    public const string Querier = "Orders.Load (Orders.cs:7)", Caller = "Payments.Charge (Payments.cs:9)";

    public static readonly Place Before = new(StepKind.BeforeServer, "shop");
    public static readonly Place BeforeQuery = new(StepKind.BeforeQuery, "shop", "SELECT a");
    public static readonly Place Query = new(StepKind.Query, "shop", "SELECT a");
    public static readonly Place CallQueue = new(StepKind.CallQueue, "shop", "POST pay/charges");
    public static readonly Place Call = new(StepKind.Call, "shop", "POST pay/charges");
    public static readonly Place After = new(StepKind.After, "shop", "POST pay/charges");

    private const int Seconds = 20;

    private readonly List<Func<int, Place, PathStep, PathStep>> _faults = [];
    private readonly Dictionary<Signal, (double Healthy, double Later)> _signals = new()
    {
        [Signal.Cpu] = (0.1, 0.1),
        [Signal.Processors] = (2, 2),
        [Signal.CpuWait] = (0, 0),
        [Signal.MachineBusy] = (0.2, 0.2),
        [Signal.OthersCpu] = (0.3, 0.3),
        [Signal.GcPause] = (0, 0),
        [Signal.LockWait] = (0, 0),
        [Signal.Threads] = (4, 4),
        [Signal.ThreadQueue] = (0, 0),
        [Signal.DatabaseSize] = (4, 4),
        [Signal.DatabaseUsed] = (0, 0),
    };

    public double Limit { get; init; } = 0.3;

    /// <summary>Gets when the faults begin.</summary>
    public double From { get; init; } = Onset;

    public ImmutableArray<BusyThreads> Stacks { get; init; } = [];

    public ImmutableArray<CallPath> Paths { get; init; } = [];

    public bool HasIntervals { get; init; }

    /// <summary>Gets when the stacks are captured.</summary>
    public double Captured { get; init; } = 15;

    /// <summary>Gets from when on requests don't end, and so have no spans.</summary>
    public double UnfinishedFrom { get; init; } = Seconds;

    /// <summary>Gets the number of one request that gets no response until a timeout of 8 seconds.</summary>
    public int Hanging { get; init; } = -1;

    public ImmutableArray<Awaited> Awaits { get; init; } = [];

    /// <summary>Gets the share of the query's time in which its rows are open.</summary>
    public double Rows { get; init; }

    public ImmutableArray<Sample> Pauses { get; init; } = [];

    public string GcReason { get; init; } = "AllocSmall";

    /// <summary>Gets whether the count of connections in use was negative.</summary>
    public bool HasBrokenCounter { get; init; }

    public bool SharesProcess { get; init; }

    /// <summary>Gets further steps, such as those inside a called service. They only take time if a test makes them slow.</summary>
    public ImmutableArray<Place> Called { get; init; } = [];

    /// <summary>Makes a step of every n-th request longer.</summary>
    public ImaginedRun Slow(Place place, double seconds, int every = 1, int count = 1) =>
        Slow(place, number => number % every == 0 ? seconds : 0, count);

    public ImaginedRun Slow(Place place, Func<int, double> seconds, int count = 1)
    {
        _faults.Add((number, at, step) => at == place && seconds(number) is not 0 and var more ? new(at, step.Time + more, count) : step);
        return this;
    }

    public ImaginedRun With(params (Signal Signal, double Value)[] later)
    {
        Array.ForEach(later, one => _signals[one.Signal] = (_signals.GetValueOrDefault(one.Signal).Healthy, one.Value));
        return this;
    }

    /// <summary>Keeps only what Node.js sends over OTLP.</summary>
    public ImaginedRun InNode(double loop, double? processors)
    {
        _signals.Clear();
        return processors is { } used ? With((Signal.EventLoop, loop), (Signal.Cpu, used)) : With((Signal.EventLoop, loop));
    }

    public ImaginedRun Without(params Signal[] signals)
    {
        Array.ForEach(signals, signal => _signals.Remove(signal));
        return this;
    }

    public ImaginedRun OnFullMachine(double waiting) => With((Signal.MachineBusy, 1), (Signal.OthersCpu, 1.9), (Signal.CpuWait, waiting));

    public Diagnosis Diagnose()
    {
        ImmutableArray<RequestPath> requests = [.. Enumerable.Range(0, Rate * Seconds).Select(Request)];
        var p99 = requests.Select(request => request.Time).Order().ElementAt(requests.Length * 99 / 100);
        var garbage = new Allocation("Offer", "Cache.Add", 1e6) { IsQuerying = Stacks.Any(busy => busy.IsQuerying) };
        var service = new ServiceView("shop", "all", SharesProcess)
        {
            Series = SharesProcess ? [] : _signals.ToImmutableDictionary(signal => signal.Key, signal => Samples(signal.Value)),
            Reasons = ImmutableDictionary<Signal, string>.Empty.Add(Signal.GcPause, GcReason)
                .AddRange(HasBrokenCounter ? [new(Signal.DatabaseUsed, "negative")] : []),
            Callers = ImmutableDictionary<string, string>.Empty.Add(Query.Name, Querier).Add(Call.Name, Caller),
            Pauses = Pauses,
            Awaits = [new(15, 17, Awaits)],
            Captures = [new(Captured, Captured + 0.3, Stacks, [garbage]) { Calls = CallTree.Sum(Paths, CallTree.MaxBytes) }],
        };
        var run = new RunFigures { RunTime = Seconds, Limits = p99 < Limit ? [] : [new(Limit, p99)] };
        run = HasIntervals ? run with { Intervals = [new(0, Seconds, requests.Length)] } : run;
        var called = Called.Select(place => place.Service).Except(["shop"]).Select(name => new ServiceView(name, "spans", false));
        return Diagnoser.Diagnose(new([service, .. called], requests) { Traces = new(requests.Length, requests.Length) }, run);
    }

    private ImmutableArray<Sample> Samples((double Healthy, double Later) values) =>
    [
        .. from second in Enumerable.Range(0, Seconds + 5)
           let value = second < From ? values.Healthy : values.Later
           select new Sample(second, second + 1, value, value),
    ];

    private RequestPath Request(int number)
    {
        var start = (double)number / Rate;
        PathStep[] usual =
            [new(Before, 0.001), new(BeforeQuery, 0.001), new(Query, 0.004), new(CallQueue, 0), new(Call, 0.02), new(After, 0.001)];
        var steps = usual.Concat(Called.Select(place => new PathStep(place, 0)))
            .Select(first => start < From ? first : _faults.Aggregate(first, (step, fault) => fault(number, step.Place, step)))
            .Select(step => step.Place == Query ? step with { Rows = Rows * step.Time } : step)
            .Where(step => step.Time > 0).ToImmutableArray();
        steps = start < UnfinishedFrom ? steps : [new(new(StepKind.Unknown, ""), steps.Sum(step => step.Time))];
        steps = number == Hanging ? [new(new(StepKind.Unknown, ""), 8)] : steps;
        var held = steps.Where(step => step.Place.Kind is StepKind.Query or StepKind.Call).ToList();
        return new($"{number}", "POST /checkout", start, steps.Sum(step => step.Time), steps)
        {
            Held = held.Sum(step => step.Time),
            HeldIn = held.MaxBy(step => step.Time),
            IsUnanswered = number == Hanging || start >= UnfinishedFrom,
        };
    }
}
