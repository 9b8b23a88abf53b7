using System.Runtime.CompilerServices;
using Orca.Results;

namespace Orca.Hosting;

/// <summary>Keeps the latest intervals of a run for any number of readers. It never waits for them. Thread-safe.</summary>
internal sealed class IntervalFeed : IRunSink
{
    public const int Kept = 256;

    private readonly Lock _lock = new();
    private readonly Queue<RunInterval> _latest = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasEnded;

    public string Name => "intervals";

    public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        lock (_lock)
        {
            _latest.Enqueue(interval with { Detail = null });
            if (_latest.Count > Kept)
            {
                _latest.Dequeue();
            }

            WakeReaders();
        }

        return default;
    }

    public void End()
    {
        lock (_lock)
        {
            _hasEnded = true;
            WakeReaders();
        }
    }

    public async IAsyncEnumerable<RunInterval> ReadAsync([EnumeratorCancellation] CancellationToken ct)
    {
        var last = -1;
        while (true)
        {
            ct.ThrowIfCancellationRequested();
            var (next, changed) = FindAfter(last);
            if (next is not null)
            {
                last = next.Number;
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

    private (RunInterval? Next, Task? Changed) FindAfter(int number)
    {
        lock (_lock)
        {
            return (_latest.FirstOrDefault(interval => interval.Number > number), _hasEnded ? null : _changed.Task);
        }
    }

    private void WakeReaders()
    {
        _changed.SetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
