using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Watching;

/// <summary>Passes a watcher's observations on once it counts. A swarm's watchers can belong to other services. Thread-safe.</summary>
/// <param name="model">The run's model.</param>
/// <param name="label">The watcher's name.</param>
/// <param name="isNamed">Whether an option names its process. Otherwise it counts once it has seen a trace of this run.</param>
internal sealed class WatcherFeed(TargetModel model, string label, bool isNamed)
{
    private const int MaxHeld = 30_000;

    private readonly Lock _lock = new();
    private readonly List<Observation> _introduction = [];
    private readonly Queue<Observation[]> _held = [];
    private int _heldCount;

    public string Label => label;

    public bool Counts { get; private set; } = isNamed;

    public bool HasInstances { get; private set; }

    /// <summary>Gets the watcher's first gap, or null.</summary>
    public string? FirstGap { get; private set; }

    public void Add(Observation[] batch)
    {
        lock (_lock)
        {
            HasInstances |= batch.Any(observation => observation is Observation.Watched);
            FirstGap ??= batch.OfType<Observation.Gap>().FirstOrDefault()?.Text;
            _held.Enqueue(batch);
            _heldCount += batch.Length;
            Release();
            while (_heldCount > MaxHeld && _held.TryDequeue(out var oldest))
            {
                _heldCount -= oldest.Length;
                _introduction.AddRange(oldest.Where(observation => observation is Observation.Watched or Observation.Gap).Take(MaxHeld));
            }
        }
    }

    /// <summary>Passes on what is held, if the watcher counts by now.</summary>
    public void Release()
    {
        lock (_lock)
        {
            var held = _introduction.Concat(_held.SelectMany(batch => batch));
            Counts = Counts || model.HasRequest(
                held.OfType<Observation.Span>().Where(span => span.Value.Kind == SpanKind.Server).Select(span => span.TraceId));
            if (!Counts)
            {
                return;
            }

            foreach (var observation in held)
            {
                Pass(observation);
            }

            _introduction.Clear();
            _held.Clear();
            _heldCount = 0;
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
