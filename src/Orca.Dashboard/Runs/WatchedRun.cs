using Orca.Runs;

namespace Orca.Dashboard.Runs;

/// <summary>A run on the <see cref="RunBoard"/>, with its latest view. Thread-safe.</summary>
internal sealed class WatchedRun(string id, SwarmOverview swarm)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile RunView _view = RunView.Unannounced(id);
    private volatile bool _isLedHere;

    public string Id => id;

    /// <summary>Gets the swarm that takes commands for the run.</summary>
    public SwarmOverview Swarm => swarm;

    public RunView View => _view;

    /// <summary>Gets a task that completes with the next view.</summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    /// <summary>Gets or sets whether this process leads the run, or waits to take it over.</summary>
    public bool IsLedHere { get => _isLedHere; set => _isLedHere = value; }

    /// <summary>Replaces the view, unless the run is over.</summary>
    public void Show(RunView view)
    {
        lock (_lock)
        {
            if (!_view.IsOver)
            {
                _view = view;
                Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            }
        }
    }
}
