using Orca.Results.Series;

namespace Orca.Results.Merging;

/// <summary>Keeps the closed intervals for the report: all of them for an hour, and then a limited number, with the older ones merged.</summary>
/// <remarks>
/// Percentiles can't be merged, and the histograms of all intervals would fill the memory. So each group of intervals is added up while
/// it closes, and its figures wait until they replace the group. With many steps, that begins within the first hour.
/// </remarks>
internal sealed class IntervalHistory(RunStarted started, IntervalBuilder builder)
{
    public const int MaxIntervals = 3_000;

    /// <summary>How many steps all intervals may have together. Each takes 250 bytes of memory, and 500 of JSON.</summary>
    public const int MaxSteps = 100_000;

    private const int MinIntervals = 100;

    // An hour of load, and the time that its last iterations can take.
    private readonly TimeSpan _keepsAllFor = TimeSpan.FromHours(1) + started.Plan.Grace;
    private readonly double _planned = started.Plan.Duration / started.Interval;
    private readonly List<RunInterval> _kept = [];
    private readonly List<RunInterval> _group = [];
    private Queue<RunInterval> _waiting = [];
    private MeasuredWork? _groupWork;
    private int _mostSteps = 1;

    /// <summary>Gets the intervals in order, without detail.</summary>
    public IReadOnlyList<RunInterval> Kept => _kept;

    public int NextNumber { get; private set; }

    private int LimitBySteps => Math.Max(MinIntervals, MaxSteps / _mostSteps);

    private int GroupSize => Math.Max(2, (int)Math.Ceiling(_planned / (Math.Min(MaxIntervals, LimitBySteps) / 2)));

    private bool HasTooMany => _kept.Count > LimitBySteps || (_kept.Count > MaxIntervals && _kept[^1].To > _keepsAllFor);

    public void Add(RunInterval interval, MeasuredWork work)
    {
        NextNumber++;
        _kept.Add(interval with { Detail = null });
        _mostSteps = Math.Max(_mostSteps, CountSteps(interval));
        if (started.Plan.Duration <= TimeSpan.FromHours(1) && _planned <= LimitBySteps)
        {
            return;
        }

        if (!interval.Correction)
        {
            _group.Add(_kept[^1]);
            (_groupWork ??= new(started.Plan)).Add(work);
        }

        if (_group.Count >= GroupSize || interval.Correction || (interval.From < started.Plan.WarmUp && interval.To >= started.Plan.WarmUp))
        {
            EndGroup();
        }
    }

    /// <summary>Replaces the oldest groups, if there are too many intervals.</summary>
    public void Shorten()
    {
        while (HasTooMany && _waiting.TryDequeue(out var merged))
        {
            var first = _kept.FindIndex(interval => interval.Number == merged.Number);
            _kept[first] = merged;
            _kept.RemoveRange(first + 1, merged.Merged - 1);
        }
    }

    /// <summary>Creates the checkpoint of all intervals, from the sum of their work.</summary>
    public Checkpoint CreateCheckpoint(MeasuredWork all)
    {
        var group = _groupWork is null ? null : StoredResults.ToStored(Merge(_group, _groupWork));
        return new(NextNumber, StoredResults.ToStored(Merge(_kept, all)), [.. _kept], [.. _waiting], group);
    }

    /// <summary>Begins with the intervals of a checkpoint. Returns false if they don't fit together.</summary>
    public bool Restore(Checkpoint checkpoint)
    {
        var groupWork = checkpoint.Group?.Decode(started.Plan)?.Work;
        if (!checkpoint.IsConsistent(started.Plan) || (checkpoint.Group is not null && groupWork is null))
        {
            return false;
        }

        (NextNumber, _groupWork, _mostSteps) = (checkpoint.Count, groupWork, Math.Max(1, checkpoint.Kept.Max(CountSteps)));
        _kept.AddRange(checkpoint.Kept);
        _group.AddRange(checkpoint.Kept.TakeLast(checkpoint.Group?.Interval.Merged ?? 0));
        _waiting = new(checkpoint.Waiting);
        return true;
    }

    private static int CountSteps(RunInterval interval) =>
        Math.Max(interval.Scenarios.Sum(figures => figures.Steps.Length), interval.WarmUp.Sum(figures => figures.Steps.Length));

    private void EndGroup()
    {
        if (_group.Count > 1)
        {
            var merged = Merge(_group, _groupWork!) with { Detail = null };
            _mostSteps = Math.Max(_mostSteps, CountSteps(merged));
            _waiting.Enqueue(merged);
        }

        _group.Clear();
        _groupWork = null;
    }

    private RunInterval Merge(List<RunInterval> parts, MeasuredWork work)
    {
        var bounds = parts[0] with
        {
            To = parts[^1].To,
            Merged = parts[^1].NextNumber - parts[0].Number,
            Wide = parts.Exists(interval => interval.Wide),
            Missing = [.. parts.SelectMany(interval => interval.Missing).Distinct().Order(StringComparer.Ordinal)],
            Drones = [.. parts.SelectMany(interval => interval.Drones).GroupBy(drone => drone.Drone, StringComparer.Ordinal).Select(Merge)],
            Series = RunSeries.Merge(parts.Select(interval => new SeriesSample(interval.From, interval.To, interval.Series))),
        };
        return builder.Build(bounds, work, [.. parts[^1].Scenarios.Select(scenario => scenario.Users)]);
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
