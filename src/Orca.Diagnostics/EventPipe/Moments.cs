using Microsoft.Diagnostics.NETCore.Client;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Captures costly events of one kind. They stay unread until the end, so as not to take processor time from the load.</summary>
internal sealed class Moments(EventPipeSessionConfiguration events, int maxBytes, TimeProvider clock)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private readonly List<(DateTimeOffset At, byte[] Events)> _captures = [];

    public IEnumerable<byte[]> Captures => _captures.Select(capture => capture.Events);

    public async Task CaptureAsync(DiagnosticsClient client, double seconds, CancellationToken ending, CancellationToken ct)
    {
        using var session = await client.StartEventPipeSessionAsync(events, ct).ConfigureAwait(false);
        using var bytes = new MemoryStream();
        var (start, copying) = (clock.GetUtcNow(), session.EventStream.CopyToAsync(bytes, ct));
        while (clock.GetUtcNow() < start.AddSeconds(seconds) && bytes.Length < maxBytes && !ending.IsCancellationRequested)
        {
            await Task.Delay(Step, clock, ct).ConfigureAwait(false);
        }

        await Task.WhenAll(session.StopAsync(ct), copying).ConfigureAwait(false);
        _captures.Add((start, bytes.ToArray()));

        // The capture that is closest to the one before it goes, so that the rest covers the whole run.
        if (_captures.Count > TargetModel.MaxCaptures)
        {
            _captures.RemoveAt(Enumerable.Range(1, _captures.Count - 2).MinBy(index => _captures[index].At - _captures[index - 1].At));
        }
    }
}
