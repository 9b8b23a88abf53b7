using System.Diagnostics.CodeAnalysis;

namespace Orca.Execution.Platform;

/// <summary>The steps of TLS handshakes that can go on, the oldest connection first. They take turns with the other work.</summary>
/// <remarks>
/// A handshake costs as much as a hundred requests, and each request that finds no free connection begins another one. In the order
/// of their events, all handshakes would advance together and end late, while the requests that piled up began ever more.
/// </remarks>
internal sealed class HandshakeQueue
{
    // About a second of work. Servers close a connection whose handshake takes ten, which would look like their failure.
    private const int Capacity = 256;

    private readonly PriorityQueue<IThreadPoolWorkItem, long> _steps = new();
    private long _waitingSince;
    private long? _turnEnds;

    public bool IsEmpty => _steps.Count == 0;

    /// <summary>Gets whether new iterations must wait, so that an overloaded drone misses them instead of connecting for them.</summary>
    public bool IsFull => _steps.Count >= Capacity;

    /// <summary>Adds a step of the connection that was opened at a timestamp.</summary>
    public void Add(long now, IThreadPoolWorkItem step, long opened)
    {
        if (IsEmpty)
        {
            BeginWaiting(now);
        }

        _steps.Enqueue(step, opened);
    }

    /// <summary>Takes the next step, unless the turn is over. A turn has at least one, and lasts as long as the wait for it did.</summary>
    public bool TryTake(long now, [NotNullWhen(true)] out IThreadPoolWorkItem? step)
    {
        if (now >= _turnEnds)
        {
            BeginWaiting(now);
            step = null;
            return false;
        }

        _turnEnds ??= now + (now - _waitingSince);
        return _steps.TryDequeue(out step, out _);
    }

    private void BeginWaiting(long now)
    {
        _waitingSince = now;
        _turnEnds = null;
    }
}
