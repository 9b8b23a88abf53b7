using Orca.Measurement.Queues;

namespace Orca.Execution.Queues;

/// <summary>Notes when this drone had receivers, and when Orca stopped any. One that stops can take messages along. Thread-safe.</summary>
internal sealed class ReceiverPresence(TimeSpan shortestWait)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, (int Count, long From, long LastLeft)> _present = [];
    private readonly List<ReceiverSpan> _past = [];
    private long _end = QueueTime.Never;

    public void Join(int group, long at)
    {
        lock (_lock)
        {
            var (count, from, lastLeft) = _present.GetValueOrDefault(group, (0, at, at));
            _present[group] = (count + 1, Math.Min(from, at), lastLeft);
        }
    }

    public void Leave(int group, long at)
    {
        lock (_lock)
        {
            var (count, from, lastLeft) = _present[group];
            lastLeft = Math.Max(lastLeft, at);
            _present[group] = (count - 1, from, lastLeft);
            AddStop(group, at, at);
            if (count == 1)
            {
                _present.Remove(group);
                _past.Add(new(group, IsStop: false, from, lastLeft));
            }
        }
    }

    /// <summary>Notes a time in which the drone didn't work as it should.</summary>
    public void Pause(long from, long to)
    {
        lock (_lock)
        {
            foreach (var group in _present.Keys)
            {
                AddStop(group, from, to);
            }
        }
    }

    /// <summary>Notes that the teardown begins, and so stops all that are left.</summary>
    public void End(long at)
    {
        Pause(at, at);
        Volatile.Write(ref _end, at);
    }

    public List<ReceiverSpan> List(long now)
    {
        lock (_lock)
        {
            return [.. _past, .. _present.Select(one => new ReceiverSpan(one.Key, IsStop: false, one.Value.From, Math.Min(now, _end)))];
        }
    }

    // No message's wait fits between stops that are this close, so one span stands for both.
    private void AddStop(int group, long from, long to)
    {
        var near = _past.FindLastIndex(
            span => span.IsStop && span.Group == group && from - span.To < shortestWait.Ticks && span.From - to < shortestWait.Ticks);
        if (near < 0)
        {
            _past.Add(new(group, IsStop: true, from, to));
            return;
        }

        _past[near] = new(group, IsStop: true, Math.Min(from, _past[near].From), Math.Max(to, _past[near].To));
    }
}
