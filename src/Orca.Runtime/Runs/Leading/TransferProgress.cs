using Orca.Results.Text;

namespace Orca.Runs.Leading;

/// <summary>What the leader knows of the packages on their way: to Redis, and from there to each drone. Thread-safe.</summary>
/// <remarks>Bytes that travel a second time don't count, so a drone that keeps restarting can't make the leader wait forever.</remarks>
internal sealed class TransferProgress(long total, TimeProvider clock)
{
    private static readonly TimeSpan NewsAfter = TimeSpan.FromSeconds(3);

    private readonly Lock _changing = new();
    private readonly Dictionary<string, long> _written = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _received = new(StringComparer.Ordinal);
    private (string Drone, long Bytes)[] _receiving = [];
    private bool _isSending;
    private (long First, long Last)? _flowed;
    private long _newsAt;
    private string? _news;

    /// <summary>The latest line for the console, or null if no drone has requested a package.</summary>
    public string? News => Volatile.Read(ref _news);

    /// <summary>Returns the state of the transfer, or null if nothing has moved yet.</summary>
    public TransferStatus? GetStatus()
    {
        lock (_changing)
        {
            return _flowed is { } flowed ? new(clock.GetElapsedTime(flowed.Last), Describe(_receiving)) : null;
        }
    }

    /// <summary>Notes that the leader begins to write a package.</summary>
    public void Begin()
    {
        lock (_changing)
        {
            _isSending = true;
            _news ??= $"The leader sends packages to the drones through Redis, at most {Figures.Bytes(total)}.";
            _flowed ??= (clock.GetTimestamp(), clock.GetTimestamp());
        }
    }

    /// <summary>Notes that Redis has the first bytes of a chunk.</summary>
    public void Wrote(string chunk, long bytes)
    {
        lock (_changing)
        {
            if (Raise(_written, chunk, bytes))
            {
                Flow([]);
            }
        }
    }

    /// <summary>Notes that Redis has the whole package.</summary>
    public void End()
    {
        lock (_changing)
        {
            _isSending = false;
        }
    }

    /// <summary>Notes why a write has failed.</summary>
    public void Fail(Problem problem)
    {
        lock (_changing)
        {
            _news = problem.What;
        }
    }

    /// <summary>Notes all drones that are receiving, each with its bytes so far.</summary>
    public void SetReceiving((string Drone, long Bytes)[] drones)
    {
        lock (_changing)
        {
            _receiving = drones;
            if (Array.FindAll(drones, one => Raise(_received, one.Drone, one.Bytes)) is [_, ..] advanced)
            {
                Flow(advanced);
            }
        }
    }

    private static bool Raise(Dictionary<string, long> highest, string name, long bytes)
    {
        var before = highest.GetValueOrDefault(name);
        highest[name] = Math.Max(before, bytes);
        return bytes > before;
    }

    // Each line is an event of the report, so they get rarer in a long transfer.
    private void Flow((string Drone, long Bytes)[] advanced)
    {
        var now = clock.GetTimestamp();
        var first = _flowed?.First ?? now;
        _flowed = (first, now);
        var silence = clock.GetElapsedTime(Math.Max(first, _newsAt), now);
        if (silence >= NewsAfter && silence >= clock.GetElapsedTime(first, now) / 5 && Describe(advanced) is { } progress)
        {
            (_news, _newsAt) = ($"{progress}.", now);
        }
    }

    private string? Describe((string Drone, long Bytes)[] drones)
    {
        if (_isSending)
        {
            return $"The leader has sent {Figures.Bytes(_written.Values.Sum())} of at most {Figures.Bytes(total)}";
        }

        if (drones.Length == 0)
        {
            return null;
        }

        var (drone, bytes) = drones.MinBy(one => one.Bytes);
        return $"Drone {drone} has received {Figures.Bytes(bytes)} of at most {Figures.Bytes(total)}"
            + (drones.Length > 1 ? $", the least of {drones.Length} drones" : "");
    }
}

/// <summary>The state of a run's transfer of packages at a moment.</summary>
/// <param name="Quiet">How long ago bytes last arrived anywhere.</param>
/// <param name="Unfinished">How far it has come, as a sentence without its period, or null if nothing is on its way.</param>
internal sealed record TransferStatus(TimeSpan Quiet, string? Unfinished);
