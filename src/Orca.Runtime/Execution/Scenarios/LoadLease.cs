namespace Orca.Execution.Scenarios;

/// <summary>Allows this drone to start work until a timestamp. Acknowledged heartbeats extend it. Thread-safe.</summary>
internal sealed class LoadLease
{
    private long _until = long.MinValue;

    public long Until => Volatile.Read(ref _until);

    public bool WasGranted => Until != long.MinValue;

    public bool Holds(long now) => now < Volatile.Read(ref _until);

    /// <summary>Extends the lease; returns false if it already lasts as long.</summary>
    public bool Extend(long until)
    {
        var seen = Volatile.Read(ref _until);
        while (until > seen)
        {
            var found = Interlocked.CompareExchange(ref _until, until, seen);
            if (found == seen)
            {
                return true;
            }

            seen = found;
        }

        return false;
    }
}
