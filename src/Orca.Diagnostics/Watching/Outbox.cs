using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Watching;

/// <summary>Keeps a watcher's observations until the leader takes them, and thins them out as it asks. Bounded in memory.</summary>
/// <param name="start">When the watching began, in the seconds of observations.</param>
internal sealed class Outbox(double start) : ObservationSink
{
    public const int MaxBatch = 10_000, MaxWaiting = 100_000;

    // A period of merged values is at most this share of the time so far, so that a short run keeps its seconds.
    private const double LongestPeriod = 1.0 / 120;

    // Until then, more pools can add to a value.
    private const double Settling = 0.2;
    private const int PausesOfPeriod = 20;

    // The trees of all captures, before they are compressed to about a twentieth.
    private const long MaxBytesOfCalls = 12_000_000;

    private readonly Lock _lock = new();
    private readonly Queue<Observation> _waiting = [];
    private readonly Readings _readings = new(PausesOfPeriod);
    private readonly HashSet<string> _gaps = [];
    private WatchOrder? _order;
    private double _periodStart;
    private long _bytesOfCalls;

    public override SlowSigns Signs => _order?.Signs ?? default;

    public override bool IsTentative => _order?.IsTentative ?? false;

    public int Waiting => _waiting.Count;

    public bool IsClosed { get; private set; }

    private Thinning Thinning => _order?.Thinning ?? default;

    public void Follow(WatchOrder order) => (_order, SlowFrom, Goal) = (order, order.SlowFrom, order.Goal);

    /// <summary>Drops spans and series from now on, and names the gap.</summary>
    public void Close(string why, DateTimeOffset now)
    {
        lock (_lock)
        {
            var kept = _waiting.Where(observation => !IsContinual(observation)).ToList();
            _waiting.Clear();
            kept.ForEach(_waiting.Enqueue);
            IsClosed = true;
            NoteLoss(why, now);
        }
    }

    public override void Add(Observation observation)
    {
        lock (_lock)
        {
            switch (observation)
            {
                case not null when IsClosed && IsContinual(observation): break;
                case Observation.Level level: _readings.Add(level); break;
                case Observation.Pause pause: _readings.Add(pause); break;
                case Observation.Reason reason: _readings.Add(reason); break;
                case Observation.Span span: AddOfTrace(span.TraceId, span); break;
                case Observation.Unheard unheard: AddOfTrace(unheard.TraceId, unheard); break;
                case Observation.Stacks { Capture: var it } stacks when !Admit([.. it.Calls ?? [], .. it.NativeCalls ?? []]):
                    _waiting.Enqueue(stacks with { Capture = it with { Calls = null, NativeCalls = null } });
                    break;
                case Observation.Awaits { Capture: var it } awaits when !Admit(it.Calls ?? []):
                    _waiting.Enqueue(awaits with { Capture = it with { Calls = null } });
                    break;
                case Observation.Gap gap when _gaps.Count >= TargetModel.MaxGaps || !_gaps.Add(gap.Text): break;
                default: _waiting.Enqueue(observation!); break;
            }
        }
    }

    /// <summary>Returns the next batch.</summary>
    /// <param name="now">The time, in the seconds of observations.</param>
    /// <param name="isComplete">Whether nothing more will be added.</param>
    public List<Observation> Take(double now, bool isComplete)
    {
        lock (_lock)
        {
            var period = Math.Min(Thinning.Factor, (now - start) * LongestPeriod);
            var merges = period >= 2;
            if (!IsClosed && (isComplete || !merges || now >= _periodStart + period))
            {
                EndPeriod(merges, isComplete ? double.MaxValue : now - Settling);
                _periodStart = now;
            }

            return [.. Enumerable.Range(0, Math.Min(_waiting.Count, MaxBatch)).Select(_ => _waiting.Dequeue())];
        }
    }

    private static bool IsContinual(Observation observation) =>
        observation is Observation.Level or Observation.Pause or Observation.Reason or Observation.Span or Observation.Unheard;

    private bool Admit(ProfileNode[] calls)
    {
        var fits = (_bytesOfCalls += CallTree.SizeOf(calls)) <= MaxBytesOfCalls;
        if (!fits)
        {
            NoteGap("It had more stacks than one run allows, so the profile lacks some.");
        }

        return fits;
    }

    private void AddOfTrace(string traceId, Observation observation)
    {
        if (_waiting.Count >= MaxWaiting)
        {
            NoteLoss("Some spans were dropped, because they came faster than the leader took them.");
        }
        else if (Thinning.Keeps(traceId))
        {
            _waiting.Enqueue(observation);
        }
    }

    private void EndPeriod(bool merges, double until)
    {
        foreach (var ((instance, signal), series) in _readings.Series)
        {
            var samples = series.TakeOut(until);
            foreach (var sample in merges && samples is [_, ..] ? [Sample.Merge(samples)] : samples)
            {
                _waiting.Enqueue(new Observation.Level(instance, series.Instrument, signal, sample));
            }
        }

        while (_readings.Pauses.TryDequeue(out var pause, out _))
        {
            _waiting.Enqueue(pause);
        }

        foreach (var (reason, amount) in _readings.Reasons)
        {
            _waiting.Enqueue(reason with { Amount = amount });
        }

        _readings.Reasons.Clear();
    }
}
