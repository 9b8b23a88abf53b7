using System.Text;
using Microsoft.Diagnostics.NETCore.Client;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Captures costly events of one kind. They stay unread until the end, so as not to take processor time from the load.</summary>
internal sealed class Moments(EventPipeSessionConfiguration events, int maxBytes, TimeProvider clock)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);
    private static readonly byte[] RuntimeAsync = Encoding.Unicode.GetBytes(RuntimeAsyncEvents.Provider);

    private readonly Lock _lock = new();
    private readonly List<Moment> _moments = [];

    /// <summary>Gets the process whose threads' states are noted during a capture, or null.</summary>
    public int? ProcessId { get; init; }

    public List<Moment> Captures
    {
        get
        {
            lock (_lock)
            {
                return _moments.FindAll(moment => moment.Events.Length > 0);
            }
        }
    }

    /// <summary>Returns the moments between two times, including one that still lasts.</summary>
    public List<Moment> Find(DateTimeOffset from, DateTimeOffset to)
    {
        lock (_lock)
        {
            return _moments.FindAll(moment => moment.From < to && from < moment.To);
        }
    }

    public async Task CaptureAsync(DiagnosticsClient client, double seconds, CancellationToken ending, CancellationToken ct)
    {
        using var session = await client.StartEventPipeSessionAsync(events, ct).ConfigureAwait(false);
        using var bytes = new MemoryStream();
        var (start, copying) = (clock.GetUtcNow(), session.EventStream.CopyToAsync(bytes, ct));
        var moment = new Moment(start, start.AddSeconds(seconds));
        Add(moment);
        while (clock.GetUtcNow() < moment.To && bytes.Length < maxBytes && !ending.IsCancellationRequested)
        {
            await Task.Delay(Step, clock, ct).ConfigureAwait(false);
            moment.States.AddRange(ProcessId is { } id ? NativeWaits.ReadStates(id, clock) : []);
        }

        if (bytes.GetBuffer().AsSpan().IndexOf(RuntimeAsync) >= 0)
        {
            await FlushAsync(client, ct).ConfigureAwait(false);
        }

        await Task.WhenAll(session.StopAsync(ct), copying).ConfigureAwait(false);
        moment.Events = bytes.ToArray();
    }

    // Threads collect the events of runtime async. Busy ones send them when another session starts, and idle ones a second later.
    private async Task FlushAsync(DiagnosticsClient client, CancellationToken ct)
    {
        using var session = await client.StartEventPipeSessionAsync(Providers.Flush(), ct).ConfigureAwait(false);
        var draining = session.EventStream.CopyToAsync(Stream.Null, ct);
        await Task.Delay(RuntimeAsyncEvents.Delay, clock, ct).ConfigureAwait(false);
        await Task.WhenAll(session.StopAsync(ct), draining).ConfigureAwait(false);
    }

    // The capture that is closest to the one before it goes, so that the rest covers the whole run.
    private void Add(Moment moment)
    {
        lock (_lock)
        {
            _moments.Add(moment);
            if (_moments.Count > TargetModel.MaxCaptures)
            {
                _moments.RemoveAt(Enumerable.Range(1, _moments.Count - 2).MinBy(index => _moments[index].From - _moments[index - 1].From));
            }
        }
    }
}
