namespace Orca.Plans.Schedule;

/// <summary>The periods of run time in which a plan asks for load. A rate divides by their length, so pauses have no part in it.</summary>
internal sealed class LoadTimes
{
    // The start and the end of each period, in order. No two periods touch.
    private readonly List<TimeSpan> _edges = [];

    /// <summary>Joins periods, which can be in any order, empty, or overlap.</summary>
    public LoadTimes(IEnumerable<(TimeSpan From, TimeSpan To)> periods)
    {
        foreach (var (from, to) in periods.Where(period => period.From < period.To).Order())
        {
            if (_edges.Count == 0 || from > _edges[^1])
            {
                _edges.AddRange(from, to);
            }
            else if (to > _edges[^1])
            {
                _edges[^1] = to;
            }
        }
    }

    public IEnumerable<(TimeSpan From, TimeSpan To)> Periods => _edges.Chunk(2).Select(edges => (edges[0], edges[1]));

    public TimeSpan Length => Between(TimeSpan.Zero, TimeSpan.MaxValue);

    /// <summary>Gets the times of a scenario's stages, except those without load.</summary>
    public static LoadTimes Of(Scenario scenario)
    {
        List<(TimeSpan, TimeSpan)> periods = [];
        var from = scenario.StartAfter;
        foreach (var stage in scenario.Load)
        {
            if (stage.HasLoad)
            {
                periods.Add((from, from + stage.Duration));
            }

            from += stage.Duration;
        }

        return new(periods);
    }

    public LoadTimes Within(TimeSpan from, TimeSpan to) =>
        new(Periods.Select(period => (TimeSpan.Max(period.From, from), TimeSpan.Min(period.To, to))));

    public LoadTimes Without(TimeSpan from, TimeSpan to) =>
        new(Within(TimeSpan.Zero, from).Periods.Concat(Within(to, TimeSpan.MaxValue).Periods));

    /// <summary>Gets the time with load from one run time to another. Allocates nothing.</summary>
    public TimeSpan Between(TimeSpan from, TimeSpan to)
    {
        var sum = TimeSpan.Zero;
        for (var i = CountEdgesBefore(from) / 2 * 2; i < _edges.Count && _edges[i] < to; i += 2)
        {
            sum += TimeSpan.Max(TimeSpan.Zero, TimeSpan.Min(_edges[i + 1], to) - TimeSpan.Max(_edges[i], from));
        }

        return sum;
    }

    /// <summary>Gets how long ago the load paused or ended. That is zero under load, and before any. Allocates nothing.</summary>
    public TimeSpan PausedFor(TimeSpan at) =>
        CountEdgesBefore(at) is > 0 and var edges && edges % 2 == 0 ? at - _edges[edges - 1] : TimeSpan.Zero;

    private int CountEdgesBefore(TimeSpan at) => _edges.BinarySearch(at) is var found && found >= 0 ? found : ~found;
}
