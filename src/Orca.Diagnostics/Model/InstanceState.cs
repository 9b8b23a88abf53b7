using System.Collections.Immutable;

namespace Orca.Diagnostics.Model;

/// <summary>What the model keeps about one instance of a service, apart from its spans. Bounded in memory.</summary>
internal sealed class InstanceState(Observation.Watched watched)
{
    public const int MaxReasons = 100;

    private const int MaxPauses = 4_096, MaxCallers = 1_000;

    private readonly PriorityQueue<Sample, double> _pauses = new();
    private readonly List<StackCapture> _captures = [];
    private readonly List<AwaitCapture> _awaits = [];
    private readonly Dictionary<(Signal Signal, string Text), double> _reasons = [];
    private readonly Dictionary<string, string> _callers = [];

    public string Name => watched.Instance;

    public Dictionary<Signal, SignalSeries> Series { get; } = [];

    public void Add(Observation.Level level)
    {
        if (!Series.TryGetValue(level.Signal, out var series))
        {
            Series.Add(level.Signal, series = new(level.Instrument));
        }

        if (series.Instrument == level.Instrument)
        {
            series.Add(level.Sample);
        }
    }

    /// <summary>Keeps the longest pauses.</summary>
    public void Add(Observation.Pause pause)
    {
        _pauses.Enqueue(pause.Sample, pause.Sample.Length);
        if (_pauses.Count > MaxPauses)
        {
            _pauses.Dequeue();
        }
    }

    public void Add(Observation.Reason reason)
    {
        var key = (reason.Signal, reason.Text);
        if (_reasons.TryGetValue(key, out var sum) || _reasons.Count < MaxReasons)
        {
            _reasons[key] = sum + reason.Amount;
        }
    }

    public void Add(Observation.Caller caller)
    {
        if (_callers.Count < MaxCallers)
        {
            _callers.TryAdd(caller.Name, caller.Method);
        }
    }

    public void Add(StackCapture capture) => Keep(_captures, capture);

    public void Add(AwaitCapture capture) => Keep(_awaits, capture);

    /// <summary>Returns what is known, in seconds after a start.</summary>
    public ServiceView ToView(double start) => new(Name, watched.How, watched.SharesProcess)
    {
        Service = watched.Service,
        Series = Series.ToImmutableDictionary(pair => pair.Key, pair => Shift(pair.Value.Samples, start)),
        Pauses = Shift(_pauses.UnorderedItems.Select(pause => pause.Element).OrderBy(pause => pause.From), start),
        Reasons = _reasons.GroupBy(reason => reason.Key.Signal)
            .ToImmutableDictionary(same => same.Key, same => same.MaxBy(reason => reason.Value).Key.Text),
        Callers = _callers.ToImmutableDictionary(),
        Awaits = [.. _awaits.Select(capture => capture with { From = capture.From - start, To = capture.To - start })],
        Captures = [.. _captures.Select(capture => capture with { From = capture.From - start, To = capture.To - start })],
    };

    private static ImmutableArray<Sample> Shift(IEnumerable<Sample> samples, double start) =>
        [.. samples.Select(sample => sample.Shift(-start))];

    private static void Keep<T>(List<T> captures, T capture)
    {
        if (captures.Count < TargetModel.MaxCaptures)
        {
            captures.Add(capture);
        }
    }
}
