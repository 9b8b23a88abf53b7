namespace Orca.Swarm.Redis;

/// <summary>Fits the bytes of each call to the speed of the link to Redis, because heartbeats wait behind them. Thread-safe.</summary>
internal sealed class PieceSize
{
    private const int Smallest = 2_000;

    // How much longer than a round trip a piece may take.
    private static readonly TimeSpan Budget = TimeSpan.FromSeconds(0.3);

    private readonly Lock _changing = new();
    private TimeSpan _roundTrip = TimeSpan.FromSeconds(0.5);
    private volatile int _bytes = 16_000;

    /// <summary>How many bytes the next call should carry.</summary>
    public int Bytes => _bytes;

    /// <summary>Learns from a call that has carried these bytes in this time.</summary>
    public void Carried(int bytes, TimeSpan time)
    {
        lock (_changing)
        {
            _roundTrip = time < _roundTrip ? time : _roundTrip;
            var factor = Math.Min(4, (_roundTrip + Budget) / TimeSpan.FromTicks(Math.Max(1, time.Ticks)));
            var fits = (int)Math.Clamp(bytes * factor, Smallest, PackageChunks.StoredSize);

            // The short rest of a chunk doesn't show that the link is narrow.
            _bytes = factor < 1 ? Math.Min(_bytes, fits) : Math.Max(_bytes, fits);
        }
    }

    /// <summary>Learns that a call has failed, perhaps by a timeout.</summary>
    public void Failed()
    {
        lock (_changing)
        {
            _bytes = Math.Max(Smallest, _bytes / 8);
        }
    }
}
