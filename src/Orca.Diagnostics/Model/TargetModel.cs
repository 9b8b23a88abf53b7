using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Model;

/// <summary>
/// All that is known about the watched services. Sources feed it, and the rules read it. Thread-safe, and bounded in memory.
/// </summary>
internal sealed class TargetModel : ObservationSink
{
    public const int MaxCaptures = 12;
    public const int MaxGaps = 20;

    // A few spans get lost whenever a process changes its filter.
    private const int UnseenForLead = 5, MaxCalledHosts = 100;

    private const string SharedIds = "Requests share one trace ID, so Orca can't tell their spans apart. "
        + "Remove the test's traceparent header, or give each request a new ID.";

    // The first request to a service can take almost that long.
    private static readonly TimeSpan ShortestHang = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly List<InstanceState> _services = [];
    private readonly List<Observation.Gap> _gaps = [];
    private readonly TraceStore _traces = new();
    private readonly HashSet<string> _calledHosts = [];
    private readonly Dictionary<string, CountedInstance> _counted = [];
    private Observation.Gap? _firstLoss;
    private SlowSigns _signs;

    public override SlowSigns Signs
    {
        get
        {
            lock (_lock)
            {
                return _signs;
            }
        }
    }

    /// <summary>Gets whether the first interval of the load has ended.</summary>
    public bool HasLoad { get; private set; }

    /// <summary>Gets whether a watcher is known to have seen one of this run's requests.</summary>
    public bool HasServed { get; private set; }

    /// <summary>Gets a count of the signs that a service isn't watched: requests that nobody saw, and calls to new hosts.</summary>
    public long Leads => (_traces.Unseen / UnseenForLead) + _calledHosts.Count;

    /// <summary>Gets or sets why the watcher of another service couldn't be tried, or null.</summary>
    public string? Untried { get; set; }

    /// <summary>Adds an observation, timed by the leader's clock.</summary>
    public override void Add(Observation observation)
    {
        lock (_lock)
        {
            switch (observation)
            {
                case Observation.Watched watched: _services.Add(new(watched)); break;
                case Observation.Gap gap: Add(gap); break;
                case Observation.Level level: Find(level.Instance)?.Readings.Add(level); break;
                case Observation.Pause pause: Find(pause.Instance)?.Readings.Add(pause); break;
                case Observation.Reason reason: Find(reason.Instance)?.Readings.Add(reason); break;
                case Observation.Caller caller: Find(caller.Instance)?.Add(caller); break;
                case Observation.Stacks stacks: Find(stacks.Instance)?.Add(stacks.Capture); break;
                case Observation.Awaits awaits: Find(awaits.Instance)?.Add(awaits.Capture); break;
                case Observation.Span span: _traces.Add(span.TraceId, span.Value); break;
                case Observation.Unheard unheard: _traces.NoteUnheard(unheard.TraceId); break;
                case Observation.Counted counted when Find(counted.Instance) is not null: _counted[counted.Instance] = counted.Value; break;
            }
        }
    }

    /// <summary>Passes each traced request on to be counted.</summary>
    public void BeginCounting(ITraceTally tally)
    {
        lock (_lock)
        {
            _traces.Tally = tally;
            _traces.KeepsPaths = Goal != WatchGoal.Counts;
        }
    }

    /// <summary>Adds Orca's side of traces, before or after their spans.</summary>
    public void AddRequests(IEnumerable<TracedRequest> requests)
    {
        lock (_lock)
        {
            HasLoad = true;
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

    /// <summary>Returns whether one of these traces is that of a recent request of this run.</summary>
    public bool HasRequest(IEnumerable<string> traceIds)
    {
        lock (_lock)
        {
            var hasRequest = traceIds.Any(_traces.HasRequest);
            HasServed |= hasRequest;
            return hasRequest;
        }
    }

    /// <summary>Notes that one of the run's services makes a call, such as <c>POST payments/charges</c>.</summary>
    public void NoteCall(string name)
    {
        lock (_lock)
        {
            if (_calledHosts.Count < MaxCalledHosts)
            {
                _calledHosts.Add(name.Split('/')[0].Split(' ')[^1]);
            }
        }
    }

    /// <summary>Keeps at most these traces from now on, because a watcher sends no others. Returns which it keeps.</summary>
    public Thinning Thin(Thinning thinning)
    {
        lock (_lock)
        {
            return _traces.Thinning = new(Math.Max(_traces.Thinning.Steps, thinning.Steps));
        }
    }

    /// <summary>Notes how long the oldest request without a response has waited. Once it ends, it is too late to see where.</summary>
    public void NoteWait(TimeSpan time)
    {
        lock (_lock)
        {
            var isHanging = time >= ShortestHang && time >= 3 * SlowFrom;
            _signs = isHanging ? _signs with { Hanging = _signs.Hanging + 1 } : _signs;
        }
    }

    /// <summary>Notes that the load begins, and when it wants stacks.</summary>
    public void Begin(Sampling sampling)
    {
        lock (_lock)
        {
            _signs = _signs with { Sampling = sampling };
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
                   let mean = ServiceView.Mean(series.Samples, Seconds(@from), Seconds(to))
                       ?? (series is { Signal: Signal.Processors, Samples: [.., var latest] } ? latest.Mean : (double?)null)
                   where mean is not null
                   select (service.Name, series.Signal, mean.Value),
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

            if (_traces.WithoutStart > 0)
            {
                NoteGap($"Too many spans arrived at once, so Orca left out {Figures.Count(_traces.WithoutStart, "request")}. "
                    + "They were probably among the slowest.");
            }

            if (_traces.IsRedisLate)
            {
                NoteGap("Spans of Redis came late, so some of its time can count as own code. "
                    + "For StackExchange.Redis, set FlushInterval of its instrumentation to 1 second.");
            }

            if (_traces.HasSharedIds)
            {
                NoteGap(SharedIds);
            }

            return new([.. _services.Select(service => service.ToView(Seconds(start)))], requests)
            {
                Traces = new(_traces.Sent, _traces.Arrived),
                Slowest = _traces.Slowest,
                HasLoss = _firstLoss is not null,
                Gaps = [.. _gaps.Select(gap => Describe(gap, Seconds(start)))],
            };
        }
    }

    /// <summary>Returns what the sources say about their counts. Call it after <see cref="Complete"/>.</summary>
    public CountEvidence ReadCountEvidence(DateTimeOffset start)
    {
        lock (_lock)
        {
            var loss = _firstLoss ?? (_traces.HasSharedIds ? new(SharedIds, null, IsLoss: true) : null);
            return new(new(_counted), loss is null ? null : Describe(loss, Seconds(start)), Untried);
        }
    }

    private static string Describe(Observation.Gap gap, double start) =>
        gap.At > start ? $"At {Figures.Clock(TimeSpan.FromSeconds(gap.At.Value - start))}: {gap.Text}" : gap.Text;

    private InstanceState? Find(string name) => _services.Find(service => service.Name == name);

    private void Add(Observation.Gap gap)
    {
        _firstLoss ??= gap.IsLoss ? gap : null;
        if (_gaps.Count < MaxGaps && !_gaps.Exists(known => known.Text == gap.Text))
        {
            _gaps.Add(gap);
        }
    }
}

/// <summary>What is known at the end of a run. Times are run times in seconds.</summary>
internal sealed record Observations(ImmutableArray<ServiceView> Services, ImmutableArray<RequestPath> Requests)
{
    public TraceCounts Traces { get; init; } = new(0, 0);

    public TraceWaterfall? Slowest { get; init; }

    public ImmutableArray<string> Gaps { get; init; } = [];

    /// <summary>Gets whether one of the gaps explains why traces didn't arrive.</summary>
    public bool HasLoss { get; init; }
}

/// <summary>What the sources say about their counts at the end of a run.</summary>
/// <param name="Instances">The instances that were counted to the end.</param>
/// <param name="Loss">The first reason why spans can be missing, or null.</param>
/// <param name="Untried">Why the watcher of another service couldn't be tried, or null.</param>
internal sealed record CountEvidence(Dictionary<string, CountedInstance> Instances, string? Loss, string? Untried)
{
    public Statement? FindStatement(string instance, int number) =>
        Instances.GetValueOrDefault(instance)?.Statements.ElementAtOrDefault(number - 1);
}
