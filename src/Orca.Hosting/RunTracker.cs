using System.Runtime.CompilerServices;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;

namespace Orca.Hosting;

/// <summary>Keeps what this process knows of a run, from its leader or from a follower. Thread-safe.</summary>
internal sealed class RunTracker : IRunSink
{
    private const int KeptIntervals = 256, KeptEvents = 1024;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _told = new(StringComparer.Ordinal);
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile RunNews _news = new();
    private volatile OrcaRunState _state;
    private int _lastInterval = -1;

    public string Name => "intervals";

    public LatestItems<RunInterval> Intervals { get; } = new(KeptIntervals);

    public LatestItems<RunEvent> Events { get; } = new(KeptEvents);

    public OrcaRunState State => _state;

    public RunNews News => _news;

    /// <summary>Gets a task that completes with the next <see cref="News"/>.</summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        Reach(OrcaRunState.Running);
        return default;
    }

    public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        Add([interval], []);
        return default;
    }

    public ValueTask EventAsync(RunEvent happened, CancellationToken ct)
    {
        Add([], [happened]);
        return default;
    }

    /// <summary>Adds the intervals and events that are new.</summary>
    public void Add(IEnumerable<RunInterval> intervals, IEnumerable<RunEvent> events)
    {
        lock (_lock)
        {
            foreach (var interval in intervals.Where(interval => interval.Number > _lastInterval))
            {
                _lastInterval = interval.Number;
                Intervals.Add(interval with { Detail = null });
            }

            foreach (var happened in events.Where(happened => _told.Add(happened.Text)))
            {
                Events.Add(happened);
            }
        }
    }

    /// <summary>Sets the state, unless the run is further already.</summary>
    public void Reach(OrcaRunState state)
    {
        lock (_lock)
        {
            _state = state > _state ? state : _state;
        }
    }

    public void Show(RunProgress progress)
    {
        Reach(OrcaRunSummary.StateOf(progress.Document.Phase));
        Change(news => news with { Progress = progress });
    }

    public void Show(LinePlace? place)
    {
        if (place != _news.Place)
        {
            Change(news => news with { Place = place });
        }
    }

    public void Finish(LoadTestResult result)
    {
        if (!result.IsLedElsewhere)
        {
            Reach(OrcaRunState.Ended);
            Change(news => new(result.Report is null ? news.Progress : null, Place: null, result));
        }
    }

    private void Change(Func<RunNews, RunNews> change)
    {
        lock (_lock)
        {
            if (_news.Result is null)
            {
                _news = change(_news);
                Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            }
        }
    }
}

/// <summary>A run at one moment.</summary>
/// <param name="Progress">What its follower saw, or null.</param>
/// <param name="Place">Its place among the waiting runs, or null.</param>
/// <param name="Result">Its result, once it's over.</param>
internal sealed record RunNews(RunProgress? Progress = null, LinePlace? Place = null, LoadTestResult? Result = null);

/// <summary>Keeps the latest items for any number of readers. It never waits for them. Thread-safe.</summary>
internal sealed class LatestItems<T>(int kept)
    where T : class
{
    private readonly Lock _lock = new();
    private readonly List<T> _latest = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _dropped;
    private bool _hasEnded;

    public void Add(T item)
    {
        lock (_lock)
        {
            _latest.Add(item);
            if (_latest.Count > kept)
            {
                _latest.RemoveAt(0);
                _dropped++;
            }

            WakeReaders();
        }
    }

    public void End()
    {
        lock (_lock)
        {
            _hasEnded = true;
            WakeReaders();
        }
    }

    public T[] ToArray()
    {
        lock (_lock)
        {
            return [.. _latest];
        }
    }

    public async IAsyncEnumerable<T> ReadAsync([EnumeratorCancellation] CancellationToken ct)
    {
        var position = 0;
        while (true)
        {
            ct.ThrowIfCancellationRequested();
            var (next, changed) = Take(ref position);
            if (next is not null)
            {
                yield return next;
            }
            else if (changed is null)
            {
                yield break;
            }
            else
            {
                await changed.WaitAsync(ct).ConfigureAwait(false);
            }
        }
    }

    private (T? Next, Task? Changed) Take(ref int position)
    {
        lock (_lock)
        {
            var index = Math.Max(0, position - _dropped);
            if (index == _latest.Count)
            {
                return (null, _hasEnded ? null : _changed.Task);
            }

            position = _dropped + index + 1;
            return (_latest[index], null);
        }
    }

    private void WakeReaders()
    {
        _changed.SetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
