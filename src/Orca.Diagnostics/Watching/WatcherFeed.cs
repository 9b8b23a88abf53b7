using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Watching;

/// <summary>Passes a watcher's observations on once it counts. A swarm's watchers can belong to other services. Thread-safe.</summary>
/// <param name="model">The run's model.</param>
/// <param name="label">The watcher's name.</param>
/// <param name="isNamed">Whether an option names its process. Otherwise it counts once it has seen a trace of this run.</param>
internal sealed class WatcherFeed(TargetModel model, string label, bool isNamed)
{
    private const int MaxHeld = 5_000;

    private readonly Lock _lock = new();
    private readonly List<Observation> _held = [];
    private readonly Queue<string> _traces = [];

    public string Label => label;

    public bool Counts { get; private set; } = isNamed;

    public bool HasInstances { get; private set; }

    /// <summary>Gets the watcher's first gap, or null.</summary>
    public string? FirstGap { get; private set; }

    public void Add(IEnumerable<Observation> batch)
    {
        lock (_lock)
        {
            foreach (var observation in batch)
            {
                HasInstances |= observation is Observation.Watched;
                FirstGap ??= (observation as Observation.Gap)?.Text;
                Add(observation);
            }

            Release();
        }
    }

    /// <summary>Passes on what is held, if the watcher counts by now.</summary>
    public void Release()
    {
        lock (_lock)
        {
            Counts = Counts || model.HasRequest(_traces);
            if (Counts)
            {
                _held.ForEach(Pass);
                _held.Clear();
                _traces.Clear();
            }
        }
    }

    // Spans needn't wait, because the model drops those of other traces.
    private void Add(Observation observation)
    {
        if (observation is not (Observation.Span or Observation.Unheard))
        {
            _held.Add(observation);
            if (!Counts && _held.Count > MaxHeld)
            {
                _held.RemoveAll(old => old is not Observation.Watched);
            }

            return;
        }

        model.Add(observation);
        if (observation is Observation.Span { Value.Kind: SpanKind.Server } served)
        {
            _traces.Enqueue(served.TraceId);
            if (_traces.Count > MaxHeld)
            {
                _traces.Dequeue();
            }
        }
    }

    private void Pass(Observation observation)
    {
        if (observation is Observation.Watched watched)
        {
            model.Watch(watched.Instance, watched.How, watched.SharesProcess, watched.Service);
            return;
        }

        model.Add(observation is Observation.Gap gap ? gap with { Text = $"Watcher {label}: {gap.Text}" } : observation);
    }
}
