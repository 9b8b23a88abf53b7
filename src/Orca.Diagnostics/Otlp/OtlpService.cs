using Orca.Diagnostics.Model;
using Orca.Plans;
using Orca.Results;

namespace Orca.Diagnostics.Otlp;

/// <summary>Turns the exports of one service into the model's spans and values. Not thread-safe.</summary>
/// <remarks>Spans come from all its instances, and metrics from one, because their clocks and periods differ.</remarks>
internal sealed class OtlpService(TargetModel model, Feed feed)
{
    public const int MaxSeries = 2_000;

    /// <summary>How long exporters keep spans by default. Metrics that come less often say little about a moment.</summary>
    public static readonly TimeSpan UsualDelay = TimeSpan.FromSeconds(5);

    private const int MaxOthers = 1_000;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    // Exporters give up an export within this time. If one seems later, the service's clock was set back.
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(30);

    private readonly Dictionary<long, MetricPoint> _series = [];
    private readonly Dictionary<long, int> _others = [];
    private readonly HashSet<long> _tracing = [];
    private long? _instance;
    private TimeSpan? _offset;
    private DateTimeOffset? _previous;
    private DateTimeOffset? _latest;
    private TimeSpan? _shortestPeriod;
    private DateTimeOffset? _spansArrived;
    private TimeSpan? _longestSilence;

    /// <summary>Gets how long the spans of a request may take to arrive, or null if none has.</summary>
    public TimeSpan? SpanDelay => _spansArrived is null ? null : Min(_longestSilence >= Second / 2 ? _longestSilence : null, UsualDelay);

    public void Take(ServiceExport export, DateTimeOffset arrival)
    {
        if (export.Spans.Count > 0)
        {
            TakeSpans(export, arrival);
        }

        if (export.Points.Count > 0 && Follows(export.Instance, arrival))
        {
            TakePoints(export.Points, arrival);
        }
    }

    /// <summary>Notes what was missing until the end of the load.</summary>
    public void Complete(DateTimeOffset end)
    {
        var exceptions = new WorkGap("OTLP doesn't show the exceptions that a service catches.", WorkKind.Exceptions);
        var bytes = new WorkGap($"Over OTLP, Orca reads the bytes of only one instance of {feed.Name}.", WorkKind.Allocated);
        feed.Add(new CountedInstance([], [], _tracing.Count > 1 ? [exceptions, bytes] : [exceptions]));
        if (!(_shortestPeriod <= UsualDelay + Second))
        {
            model.NoteGap($"{feed.Name} sent runtime metrics rarely or never. Turn them on, and set OTEL_METRIC_EXPORT_INTERVAL=1000.");
        }
        else if (end - (_latest + _offset) > UsualDelay + _shortestPeriod)
        {
            model.NoteLoss($"{feed.Name} stopped sending metrics.", _latest + _offset);
        }
    }

    private static TimeSpan Min(TimeSpan? known, TimeSpan other) => known < other ? known.Value : other;

    // The model places spans inside Orca's own requests, so their clock doesn't matter.
    private void TakeSpans(ServiceExport export, DateTimeOffset arrival)
    {
        if (arrival - _spansArrived is { } silence && !(silence < _longestSilence))
        {
            _longestSilence = silence;
        }

        _spansArrived = arrival;
        if (_tracing.Count < MaxOthers)
        {
            _tracing.Add(export.Instance);
        }

        foreach (var span in export.Spans)
        {
            feed.Add(span);
        }
    }

    // Another instance takes over if it gets the load, as in a comparison, or if it has sent three times while this one was silent.
    private bool Follows(long instance, DateTimeOffset arrival)
    {
        _instance ??= instance;
        if (instance == _instance)
        {
            if (_others.Keys.Any(_tracing.Contains))
            {
                model.NoteGap($"{feed.Name} has several instances. Its spans are those of all, and its metrics those of one.");
            }

            _others.Clear();
            return true;
        }

        var exports = _others.Count < MaxOthers ? _others[instance] = _others.GetValueOrDefault(instance) + 1 : 0;
        var hasTheLoad = _tracing.Contains(instance) && !_tracing.Contains(_instance.Value);
        if (!hasTheLoad && exports < 3)
        {
            return false;
        }

        if (!hasTheLoad)
        {
            NoteRestart(_latest + _offset ?? arrival);
        }

        _instance = instance;
        Forget();
        return true;
    }

    private void NoteRestart(DateTimeOffset at) =>
        model.NoteLoss($"{feed.Name} restarted, so some of its metrics and spans are missing.", at);

    private void Forget()
    {
        (_offset, _previous, _latest) = (null, null, null);
        _series.Clear();
        _others.Clear();
    }

    private void TakePoints(IReadOnlyList<MetricPoint> points, DateTimeOffset arrival)
    {
        // 1. Compare the clocks. No export arrives before it is made, so the fastest one shows their difference best.
        var time = points.Max(point => point.Time);
        if (arrival - time > _offset + LongestRetry)
        {
            Forget();
        }

        var offset = Min(_offset, arrival - time);
        _offset = offset;

        // 2. Find the period. A collector can split an export, and an exporter can repeat one.
        if (time < _latest)
        {
            return;
        }

        if (time != _latest)
        {
            (_previous, _latest) = (_latest, time);
            _shortestPeriod = time - _previous is { } period ? Min(_shortestPeriod, period) : _shortestPeriod;
        }

        // 3. Give all points one end, so that those of an instrument add up.
        foreach (var point in points)
        {
            var last = _series.GetValueOrDefault(point.Series);
            if (last is null && _series.Count >= MaxSeries)
            {
                model.NoteGap($"{feed.Name} sent more than 2,000 series of the metrics that Orca reads. The rest was left out.");
            }
            else if (last?.Time != time)
            {
                var total = point.IsDelta ? point.Value + (last?.Value ?? 0) : point.Value;
                _series[point.Series] = point with { Time = time, Value = total };
                if (Measure(point, last, time, total) is var (from, value))
                {
                    feed.Add(point.Instrument, from + offset, time + offset, value);
                }
            }
        }
    }

    /// <summary>Returns the level or the increase, with the start of its period, or null if the point doesn't tell.</summary>
    private (DateTimeOffset From, double Value)? Measure(MetricPoint point, MetricPoint? last, DateTimeOffset time, double total)
    {
        if (point.Instrument.IsLevel)
        {
            // Changes only add up to a level that was zero before the load.
            var isKnown = !point.IsDelta || point.Instrument.Signal is Signal.DatabaseUsed or Signal.DatabaseWaiters or Signal.ThreadQueue;
            return isKnown ? (time - Min(time - _previous ?? Second, UsualDelay), total) : null;
        }

        if (point.IsDelta)
        {
            // The first one includes the time before the run.
            return _previous is { } previous ? (point.Start ?? previous, point.Value) : null;
        }

        if (last is not null && point.Value >= last.Value && !(point.Start > last.Time))
        {
            return (last.Time, point.Value - last.Value);
        }

        if (last is not null && point.Start > last.Time)
        {
            NoteRestart(last.Time + _offset!.Value);
        }

        // A counter that began within this period began at zero.
        return point.Start >= _previous ? (_previous!.Value, point.Value) : null;
    }
}
