using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Model;

/// <summary>
/// All that is known about the watched services. Sources feed it, and the rules read it. Thread-safe, and bounded in memory.
/// </summary>
internal sealed class TargetModel
{
    public const int MaxServices = 16;
    public const int MaxPauses = 4_096;
    public const int MaxCaptures = 12;
    public const int MaxGaps = 20;

    private const int MaxReasons = 100;

    // Shorter pauses only matter together, and then the series shows them.
    private const double ShortestPause = 0.005;

    private readonly Lock _lock = new();
    private readonly List<ServiceState> _services = [];
    private readonly List<(string Text, DateTimeOffset? At)> _gaps = [];
    private readonly TraceStore _traces = new();
    private bool _hasLoss;
    private SlowSigns _signs;

    /// <summary>Gets or sets the time from which a request is a sign of trouble. The sources then look closer.</summary>
    public TimeSpan SlowFrom { get; set; } = TimeSpan.FromMilliseconds(100);

    public SlowSigns Signs
    {
        get
        {
            lock (_lock)
            {
                return _signs;
            }
        }
    }

    /// <summary>Converts a time to the seconds that the model keeps.</summary>
    public static double Seconds(DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).TotalSeconds;

    /// <summary>Adds a service, or finds the one with that name. Returns null, and notes a gap, if there are too many.</summary>
    /// <param name="name">Its name, which is untrusted.</param>
    /// <param name="how">What is watched, for the report, such as <c>meters and spans over OTLP</c>.</param>
    /// <param name="sharesProcess">Whether it runs in Orca's process, so that its meters say nothing.</param>
    public Feed? Watch(string name, string how, bool sharesProcess = false)
    {
        name = TargetText.Name(name) is [_, ..] safe ? safe : "unknown";
        lock (_lock)
        {
            if (_services.Find(service => service.Name == name) is { } known)
            {
                return new(this, known);
            }

            if (_services.Count < MaxServices)
            {
                _services.Add(new(name, how, sharesProcess));
                return new(this, _services[^1]);
            }
        }

        NoteLoss($"Only the first {MaxServices} services were watched.");
        return null;
    }

    /// <summary>Notes, in one sentence, that something is missing, and since when.</summary>
    public void NoteGap(string text, DateTimeOffset? at = null)
    {
        lock (_lock)
        {
            if (_gaps.Count < MaxGaps && !_gaps.Exists(gap => gap.Text == text))
            {
                _gaps.Add((text, at));
            }
        }
    }

    /// <summary>Notes a gap in which spans can be lost.</summary>
    public void NoteLoss(string text, DateTimeOffset? at = null)
    {
        lock (_lock)
        {
            _hasLoss = true;
            NoteGap(text, at);
        }
    }

    /// <summary>Notes why a source couldn't be started.</summary>
    public void NoteUnwatched(Problem problem) => NoteLoss($"Not watched: {problem.What}");

    /// <summary>Adds Orca's side of traces, before or after their spans.</summary>
    public void AddRequests(IEnumerable<TracedRequest> requests)
    {
        lock (_lock)
        {
            List<TracedRequest> slow = [];
            foreach (var request in requests)
            {
                _traces.Add(request);
                if (request.Time >= SlowFrom)
                {
                    slow.Add(request);
                }
            }

            var paths = slow.OrderByDescending(request => request.Time).DistinctBy(request => request.Endpoint)
                .Take(5).Select(_traces.Peek);
            var unexplained = paths.Count(path =>
                path is { HasSpans: true } && path.OwnTime + path.Steps.Sum(step => step.Rows) >= 0.3 * path.Time);
            _signs = _signs with { Slow = _signs.Slow + slow.Count, Unexplained = _signs.Unexplained + unexplained };
        }
    }

    /// <summary>Notes that the run is likely to need a cause, which is worth more of the target's time.</summary>
    public void NoteFailing()
    {
        lock (_lock)
        {
            _signs = _signs with { Failing = _signs.Failing + 1 };
        }
    }

    /// <summary>Returns the mean of each signal that is known between two times.</summary>
    public List<(string Service, Signal Signal, double Mean)> Read(DateTimeOffset from, DateTimeOffset to)
    {
        lock (_lock)
        {
            return
            [
                .. from service in _services
                   from series in service.Series
                   let mean = ServiceView.Mean(series.Value.Samples, Seconds(@from), Seconds(to))
                   where mean is not null
                   select (service.Name, series.Key, mean.Value),
            ];
        }
    }

    /// <summary>Stops waiting for spans, and returns what is known, in run time.</summary>
    /// <param name="start">The time at which the load began.</param>
    public Observations Complete(DateTimeOffset start)
    {
        lock (_lock)
        {
            var requests = _traces.Complete();
            if (_traces.Cut > 0)
            {
                NoteGap($"Some traces had more than {Figures.Count(TraceStore.MaxSpansOfTrace)} spans. The rest was left out.");
            }

            if (_traces.IsRedisLate)
            {
                NoteGap("Spans of Redis came late, so some of its time can count as own code. "
                    + "For StackExchange.Redis, set FlushInterval of its instrumentation to 1 second.");
            }

            if (_traces.HasSharedIds)
            {
                NoteGap("Requests share one trace ID, so Orca can't tell their spans apart. "
                    + "Remove the test's traceparent header, or give each request a new ID.");
            }

            return new([.. _services.Select(service => service.ToView(Seconds(start)))], requests)
            {
                Traces = new(_traces.Sent, _traces.Arrived),
                Slowest = _traces.Slowest,
                HasLoss = _hasLoss,
                Gaps = [.. _gaps.Select(gap => gap.At > start ? $"At {Figures.Clock(gap.At.Value - start)}: {gap.Text}" : gap.Text)],
            };
        }
    }

    /// <summary>What a source calls for one service. Thread-safe. Times are those of the leader's clock, except in spans.</summary>
    internal sealed class Feed(TargetModel model, ServiceState service)
    {
        public string Name => service.Name;

        /// <summary>Adds a value. Values of one instrument with the same end, such as those of several pools, add up.</summary>
        /// <param name="instrument">From <see cref="Instrument.Find"/>. Null is ignored.</param>
        /// <param name="from">The start of the period.</param>
        /// <param name="to">Its end.</param>
        /// <param name="value">The level at its end or, if the instrument isn't a level, the increase in it.</param>
        public void Add(Instrument? instrument, DateTimeOffset from, DateTimeOffset to, double value)
        {
            var (start, end) = (Seconds(from), Seconds(to));
            if (instrument is null || service.SharesProcess || end - start < 0.001 || !(Math.Abs(value) < 1e18))
            {
                return;
            }

            // A counter of waiters that was started late goes below zero.
            value = Math.Max(0, value * instrument.Scale / (instrument.IsLevel ? 1 : end - start));
            lock (model._lock)
            {
                if (!service.Series.TryGetValue(instrument.Signal, out var series))
                {
                    service.Series.Add(instrument.Signal, series = new(instrument.Name));
                }

                if (series.Instrument == instrument.Name)
                {
                    series.Add(start, end, value);
                }
            }
        }

        /// <summary>Adds a span. It is dropped later unless it belongs to one of Orca's requests.</summary>
        public void Add(ReceivedSpan span)
        {
            if (span is { TraceId.Length: 32, Id.Length: 16, ParentId.Length: <= 16 })
            {
                var kept = TargetSpan.From(service.Name, span);
                lock (model._lock)
                {
                    model._traces.Add(span.TraceId, kept);
                }
            }
        }

        /// <summary>Notes that queries of a request are missing, after its span.</summary>
        public void NoteUnheard(string traceId)
        {
            lock (model._lock)
            {
                model._traces.NoteUnheard(traceId);
            }
        }

        /// <summary>Adds the part of a signal for which the runtime gives a name.</summary>
        public void AddReason(Signal signal, string reason, double amount)
        {
            var key = (signal, TargetText.Name(reason));
            lock (model._lock)
            {
                if (amount > 0 && (service.Reasons.TryGetValue(key, out var sum) || service.Reasons.Count < MaxReasons))
                {
                    service.Reasons[key] = sum + amount;
                }
            }
        }

        public void Add(AwaitCapture capture)
        {
            lock (model._lock)
            {
                service.Awaits.Add(capture);
            }
        }

        public void Add(StackCapture capture)
        {
            lock (model._lock)
            {
                if (service.Captures.Count < MaxCaptures)
                {
                    service.Captures.Add(capture);
                }
            }
        }

        /// <summary>Adds one pause of garbage collection. The longest are kept.</summary>
        public void AddPause(DateTimeOffset from, DateTimeOffset to)
        {
            var pause = new Sample(Seconds(from), Seconds(to), 1, 1);
            if (service.SharesProcess || pause.Length < ShortestPause)
            {
                return;
            }

            lock (model._lock)
            {
                service.Pauses.Enqueue(pause, pause.Length);
                if (service.Pauses.Count > MaxPauses)
                {
                    service.Pauses.Dequeue();
                }
            }
        }
    }

    internal sealed record ServiceState(string Name, string How, bool SharesProcess)
    {
        public Dictionary<Signal, SignalSeries> Series { get; } = [];

        public PriorityQueue<Sample, double> Pauses { get; } = new();

        public List<StackCapture> Captures { get; } = [];

        public List<AwaitCapture> Awaits { get; } = [];

        public Dictionary<(Signal Signal, string Text), double> Reasons { get; } = [];

        public ServiceView ToView(double start)
        {
            Sample Shift(Sample sample) => sample with { From = sample.From - start, To = sample.To - start };

            return new(Name, How, SharesProcess)
            {
                Series = Series.ToImmutableDictionary(pair => pair.Key, pair => pair.Value.Samples.Select(Shift).ToImmutableArray()),
                Pauses = [.. Pauses.UnorderedItems.Select(pause => Shift(pause.Element)).OrderBy(pause => pause.From)],
                Reasons = Reasons.GroupBy(reason => reason.Key.Signal)
                    .ToImmutableDictionary(same => same.Key, same => same.MaxBy(reason => reason.Value).Key.Text),
                Awaits = [.. Awaits.Select(capture => capture with { From = capture.From - start, To = capture.To - start })],
                Captures = [.. Captures.Select(capture => capture with { From = capture.From - start, To = capture.To - start })],
            };
        }
    }
}

/// <summary>Counts that rise while traced requests are slow, while their spans don't say why, and while the run fails.</summary>
internal readonly record struct SlowSigns(long Slow, long Unexplained, long Failing);

/// <summary>What is known at the end of a run. Times are run times in seconds.</summary>
internal sealed record Observations(ImmutableArray<ServiceView> Services, ImmutableArray<RequestPath> Requests)
{
    public TraceCounts Traces { get; init; } = new(0, 0);

    public TraceWaterfall? Slowest { get; init; }

    public ImmutableArray<string> Gaps { get; init; } = [];

    /// <summary>Gets whether one of the gaps explains why traces didn't arrive.</summary>
    public bool HasLoss { get; init; }
}
