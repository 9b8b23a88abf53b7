using Orca.Results.Series;

namespace Orca.Results.Merging;

/// <summary>Keeps the closed intervals for the report: all of them for an hour, and then a limited number, with the older ones merged.</summary>
/// <remarks>
/// Percentiles can't be merged, and the histograms of all intervals would fill the memory. So each group of intervals is added up while
/// it closes, and its figures wait until they replace the group.
/// </remarks>
internal sealed class IntervalHistory(RunStarted started, IntervalBuilder builder)
{
    public const int MaxIntervals = 3_000;

    // An hour of load, and the time that its last iterations can take.
    private readonly TimeSpan _keepsAllFor = TimeSpan.FromHours(1) + started.Plan.Grace;
    private readonly int _groupSize = Math.Max(2, (int)Math.Ceiling(started.Plan.Duration / started.Interval / (MaxIntervals / 2)));
    private readonly List<RunInterval> _kept = [];
    private readonly List<RunInterval> _group = [];
    private readonly Queue<RunInterval> _waiting = [];
    private MeasuredWork? _groupWork;

    /// <summary>Gets the intervals in order, without detail.</summary>
    public IReadOnlyList<RunInterval> Kept => _kept;

    public int NextNumber { get; private set; }

    public void Add(RunInterval interval, MeasuredWork work)
    {
        NextNumber++;
        _kept.Add(interval with { Detail = null });
        if (started.Plan.Duration <= TimeSpan.FromHours(1))
        {
            return;
        }

        if (!interval.Correction)
        {
            _group.Add(_kept[^1]);
            (_groupWork ??= new(started.Plan)).Add(work);
            _groupWork.Locations = LocationWork.Sum([.. _groupWork.Locations, .. work.Locations]);
        }

        if (_group.Count == _groupSize || interval.Correction || (interval.From < started.Plan.WarmUp && interval.To >= started.Plan.WarmUp))
        {
            EndGroup();
        }
    }

    /// <summary>Replaces the oldest groups, if there are too many intervals.</summary>
    public void Shorten()
    {
        while (_kept.Count > MaxIntervals && _kept[^1].To > _keepsAllFor && _waiting.TryDequeue(out var merged))
        {
            var first = _kept.FindIndex(interval => interval.Number == merged.Number);
            _kept[first] = merged;
            _kept.RemoveRange(first + 1, merged.Merged - 1);
        }
    }

    private void EndGroup()
    {
        if (_group is [var first, .., var last])
        {
            var bounds = first with
            {
                To = last.To,
                Merged = _group.Count,
                Wide = _group.Exists(interval => interval.Wide),
                Missing = [.. _group.SelectMany(interval => interval.Missing).Distinct().Order(StringComparer.Ordinal)],
                Drones = [.. _group.SelectMany(interval => interval.Drones).GroupBy(drone => drone.Drone, StringComparer.Ordinal).Select(Merge)],
                Series = RunSeries.Merge(_group.Select(interval => new SeriesSample(interval.From, interval.To, interval.Series))),
            };
            _waiting.Enqueue(builder.Build(bounds, _groupWork!, [.. last.Scenarios.Select(scenario => scenario.Users)]) with { Detail = null });
        }

        _group.Clear();
        _groupWork = null;
    }

    private static DroneFigures Merge(IEnumerable<DroneFigures> parts) => parts.Last() with
    {
        Started = parts.Sum(part => part.Started),
        Finished = parts.Sum(part => part.Finished),
        Failed = parts.Sum(part => part.Failed),
        Dropped = parts.Sum(part => part.Dropped),
        Missed = parts.Sum(part => part.Missed),
        Cpu = parts.Average(part => part.Cpu),
        GcPause = new(parts.Sum(part => part.GcPause.Ticks)),
        LatenessP99 = parts.Max(part => part.LatenessP99),
        SchedulingDelayP99 = parts.Max(part => part.SchedulingDelayP99),
    };
}
