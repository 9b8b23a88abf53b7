namespace Orca.Execution.Platform;

/// <summary>Knows when the bytes that were read from a TCP socket had arrived. Its answer can be too late, but never too early.</summary>
/// <remarks>The kernel stamps each packet with the wall clock. If a stamp is in doubt, the bytes count as arrived at the read.</remarks>
internal sealed class ArrivalClock(int socket, TimeProvider time)
{
    // Trusting a stamp takes another system call, which a shorter wait isn't worth.
    private const long ShortestWait = 500_000;

    private const long Nanoseconds = 1_000_000_000;

    private long _trustedFrom;
    private long _wallAheadAtSend;
    private long _reordered;
    private long _last;

    /// <summary>Gets the timestamp by which all bytes that were read so far had arrived. Thread-safe.</summary>
    public long Last => Volatile.Read(ref _last);

    /// <summary>Makes the kernel stamp the packets of a socket. Returns null if it can't, or if the socket isn't TCP.</summary>
    public static ArrivalClock? Start(int socket, TimeProvider time) =>
        time.TimestampFrequency == Nanoseconds && SocketCalls.TryStampArrivals(socket) ? new(socket, time) : null;

    /// <summary>Called before bytes are written. Their response can't have arrived earlier.</summary>
    public void Sending()
    {
        var wall = ReadWallClock();
        _trustedFrom = time.GetTimestamp();
        _wallAheadAtSend = wall - _trustedFrom;
    }

    /// <summary>Called after a read, with the stamp of its last packet in nanoseconds since 1970, or 0 without one.</summary>
    public void Received(long stamp)
    {
        // In this order, a pause between the two clocks makes the arrival later.
        var wall = ReadWallClock();
        var now = time.GetTimestamp();

        // If the wall clock was set since the send, the stamp can be from before or after that. The later arrival is safe.
        var arrived = stamp - Math.Min(_wallAheadAtSend, wall - now);
        var isTrusted = arrived > _trustedFrom && now - arrived >= ShortestWait && CameInOrder();
        Volatile.Write(ref _last, Math.Max(_last, isTrusted ? arrived : now));
    }

    // A packet that overtook a lost one keeps its stamp, but the response wasn't whole until the lost one was sent again.
    private bool CameInOrder()
    {
        var reordered = SocketCalls.CountReordered(socket);
        if (reordered == _reordered)
        {
            return true;
        }

        _reordered = reordered;
        _trustedFrom = time.GetTimestamp();
        return false;
    }

    private long ReadWallClock() => (time.GetUtcNow().UtcTicks - DateTime.UnixEpoch.Ticks) * TimeSpan.NanosecondsPerTick;
}
