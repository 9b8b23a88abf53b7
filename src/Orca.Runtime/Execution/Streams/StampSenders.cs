using System.Collections.Concurrent;
using Orca.Measurement;

namespace Orca.Execution.Streams;

/// <summary>Notes when each user of a scenario sent in a channel, so that the leader knows who could be heard. Thread-safe.</summary>
internal sealed class StampSenders
{
    private const int MostKept = 100_000;

    private readonly ConcurrentDictionary<ulong, Sender> _senders = new();
    private int _count;

    public bool Contains(ulong id) => _senders.ContainsKey(id);

    /// <summary>Notes a stamp. The calls for one sender must not overlap.</summary>
    public void Sent(ulong id, int channel, long now)
    {
        if (_senders.TryGetValue(id, out var sender))
        {
            (sender.Pause, sender.Last) = (Math.Max(sender.Pause, now - sender.Last), now);
        }
        else if (_count < MostKept)
        {
            Interlocked.Increment(ref _count);
            _senders[id] = new(channel, now) { Last = now };
        }
    }

    /// <summary>Records each sender once, after the users have stopped.</summary>
    public void Record(ScenarioRecorder recorder, RunClock clock)
    {
        foreach (var sender in _senders.Values)
        {
            var figures = recorder.Delivery(MeasuredPart.Measured, sender.Channel);
            figures.FirstSends.Record((long)clock.At(sender.First).TotalMilliseconds);
            figures.LastSends.Record((long)clock.At(sender.Last).TotalMilliseconds);
            figures.SendPauses.Record((long)clock.Duration(sender.Pause).TotalMilliseconds);
        }

        _senders.Clear();
    }

    private sealed record Sender(int Channel, long First)
    {
        public long Last { get; set; }

        public long Pause { get; set; }
    }
}
