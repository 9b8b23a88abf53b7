using System.Diagnostics.Metrics;

namespace Orca.Hosting.Telemetry;

/// <summary>Adds the counts of one run to the counters. A new series stays at 0 until it's released. Thread-safe.</summary>
/// <remarks>A rate is the difference between two samples, so monitoring doesn't see what a series already has in its first one.</remarks>
internal sealed class RunCounters
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _released = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Increment> _held = new(StringComparer.Ordinal);

    /// <summary>Returns the series that are still at 0.</summary>
    public string[] GetHeld()
    {
        lock (_lock)
        {
            return [.. _held.Keys];
        }
    }

    public void Add(Increment increment)
    {
        var series = increment.Series;
        lock (_lock)
        {
            if (_released.Contains(series))
            {
                increment.Apply();
                return;
            }

            increment.Counter.Add(0, increment.Tags);
            _held[series] = increment with { Count = increment.Count + (_held.GetValueOrDefault(series)?.Count ?? 0) };
        }
    }

    /// <summary>Adds what these series have counted so far, and from now on adds their counts at once.</summary>
    public void Release(params IEnumerable<string> all)
    {
        lock (_lock)
        {
            foreach (var series in all)
            {
                _released.Add(series);
                if (_held.Remove(series, out var held))
                {
                    held.Apply();
                }
            }
        }
    }

    public void ReleaseAll() => Release(GetHeld());

    /// <summary>Returns the name of a counter that has released more series than a limit, or null.</summary>
    public string? FindOver(int limit)
    {
        lock (_lock)
        {
            return _released.CountBy(series => series.Split('\n')[0]).FirstOrDefault(counter => counter.Value > limit).Key;
        }
    }
}

/// <summary>A count to add to one series of a counter.</summary>
internal sealed record Increment(Counter<long> Counter, KeyValuePair<string, object?>[] Tags, long Count)
{
    public string Series => string.Join('\n', Tags.Select(tag => tag.Value).Prepend(Counter.Name));

    public void Apply() => Counter.Add(Count, Tags);
}
