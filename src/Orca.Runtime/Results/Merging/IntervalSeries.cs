using System.Collections.Immutable;
using Orca.Results.Queues;
using Orca.Results.Series;

namespace Orca.Results.Merging;

/// <summary>Splits a run into intervals. Work that arrives after its interval has closed goes into one correction at the end.</summary>
/// <remarks>
/// An interval closes when every live member has a snapshot for its exact end. If a member skipped that snapshot, the interval extends to the
/// next boundary that all members have, and is marked as wide. After two more interval lengths, it closes without the members that are late.
/// If all are late, it waits for the first of them, so that load that ran never looks like none.
/// A leader that takes over a run only knows the newest snapshots and the intervals closed before. It begins with one wide interval,
/// which contains the work in these snapshots minus the work in these intervals.
/// </remarks>
internal sealed class IntervalSeries(RunStarted started, IReadOnlyCollection<LedgerMember> members)
{
    private const int IntervalsWaited = 2;
    private const int MostPending = 4;

    private readonly IntervalBuilder _builder = new(started);
    private readonly List<SnapshotDelta> _deltas = [];
    private readonly QueueSeries _queueSeries = new();
    private RestoredWork? _restored;
    private bool _resuming;
    private MeasuredWork? _correction;
    private TimeSpan _correctionFrom = TimeSpan.MaxValue;
    private TimeSpan _correctionTo;

    public IntervalHistory History => field ??= new(started, _builder);

    public ImmutableArray<PlannedLoad> Planned => _builder.Planned;

    public SourceSamples Samples { get; } = new(started.Interval);

    public QueueLedger Queues { get; } = new(started.Plan);

    public SeriesLimit Limit => _builder.Limit;

    /// <summary>The closed intervals, without detail.</summary>
    public IReadOnlyList<RunInterval> Closed => History.Kept;

    public TimeSpan ClosedTo { get; private set; }

    /// <summary>The number of intervals that were merged into a wider one, or closed without a drone.</summary>
    public int Missing { get; private set; }

    /// <summary>How often this leader had to close a wide interval.</summary>
    public int Widened { get; private set; }

    /// <summary>The work of all closed intervals, without the correction.</summary>
    public MeasuredWork ClosedWork { get; } = new(started.Plan);

    /// <summary>The work that is in restored intervals but in no member's snapshots, or null. Read this after closing all intervals.</summary>
    public MeasuredWork? Unmatched => _restored?.Unmatched is { IsEmpty: false } unmatched ? unmatched : null;

    private TimeSpan Length => started.Interval;

    /// <summary>The run time from which on work belongs to the next interval. After a restore, this is the start of the run, because snapshots contain all work since then.</summary>
    private TimeSpan WorkFrom => _resuming ? TimeSpan.Zero : ClosedTo;

    /// <summary>Adds the next interval that an earlier leader closed, and returns it with its figures. Returns null if it isn't the next one, or doesn't match the plan.</summary>
    public RunInterval? Restore(StoredInterval stored)
    {
        var interval = stored.Interval;
        var isNext = interval.Number == History.NextNumber
            && (interval.Correction || (interval.From == ClosedTo && interval.To > interval.From));
        return !isNext ? null : Restore(stored, (restored, work) =>
        {
            History.Add(restored, work);
            if (!restored.Correction)
            {
                CountClosed(restored, work);
            }

            return true;
        });
    }

    /// <summary>Begins with the intervals of a checkpoint, and returns their sum. Returns null if it doesn't match the plan.</summary>
    public RunInterval? Restore(Checkpoint checkpoint) => Restore(checkpoint.Sum, (_, work) =>
    {
        if (!History.Restore(checkpoint))
        {
            return false;
        }

        foreach (var interval in checkpoint.Kept)
        {
            NoteClosed(interval);
        }

        Missing = checkpoint.Missing;
        ClosedWork.Add(work);
        return true;
    });

    public Checkpoint CreateCheckpoint()
    {
        var checkpoint = History.CreateCheckpoint(ClosedWork);
        return checkpoint with { Missing = Missing, Sum = checkpoint.Sum with { DelaysAtWarmUp = DelaysAtWarmUp() } };
    }

    /// <summary>Ends the restore. The next interval will contain all work that isn't in restored intervals.</summary>
    public void Resume() => _resuming = true;

    /// <summary>Closes the next interval, if possible.</summary>
    public RunInterval? CloseNext(TimeSpan runTime) =>
        (_resuming ? FindFirstEnd(runTime) : FindNextEnd(runTime)) is { } end && !Samples.IsAwaited(end, runTime) ? Close(end) : null;

    /// <summary>Closes the next interval after the run, when no more snapshots will arrive.</summary>
    public RunInterval? CloseRest(TimeSpan end)
    {
        if (ClosedTo >= end)
        {
            return null;
        }

        // If less than half an interval is left after the boundary, include it in this interval.
        return Close(FindClosable(TimeSpan.Zero, _resuming ? FindReportedByAll() : null) is { } closable && closable + (Length / 2) < end ? closable : end);
    }

    /// <summary>Closes one last interval with all work that arrived late, or returns null if there is none.</summary>
    public RunInterval? CloseCorrection()
    {
        _deltas.Clear();
        foreach (var member in members)
        {
            member.TakePending(WorkFrom, TimeSpan.MaxValue, _deltas);
        }

        AddQueueLogs();
        _deltas.ForEach(Correct);
        var work = _correction is { } late && _restored is not null ? _restored.SubtractFrom(late) : _correction;
        if (work is not { IsEmpty: false })
        {
            return null;
        }

        var interval = _builder.Build(
            new() { Number = History.NextNumber, From = _correctionFrom, To = _correctionTo, Correction = true }, work, _builder.CountUsers(work, members));
        History.Add(interval, work);
        return WithTraces(interval);
    }

    private RunInterval? Restore(StoredInterval stored, Func<RunInterval, MeasuredWork, bool> accept)
    {
        if (stored.Decode(started.Plan) is not var (work, users))
        {
            return null;
        }

        try
        {
            var restored = _builder.Build(stored.Interval, work, users);
            if (!accept(restored, work))
            {
                return null;
            }

            (_restored ??= new(started.Plan)).Add(work);
            return restored;
        }
        catch (OverflowException)
        {
            // No real run has such high figures, so the data is forged.
            return null;
        }
    }

    private TimeSpan? FindNextEnd(TimeSpan runTime)
    {
        if (FindClosable(TimeSpan.Zero) is { } closable)
        {
            return closable;
        }

        // Only a member with a snapshot at the start of the interval can have work in it. That of the others goes into the correction.
        var due = ClosedTo + Length;
        var inStep = members.Where(member => member.CanFill(ClosedTo, due)).ToList();
        var first = FindReportedByAny(inStep, due);
        if (first is null && inStep.Count > 0 && members.All(member => member.Pending < MostPending))
        {
            return null;
        }

        // Don't wait for slow members any longer. If the others skipped boundaries too, use the first that any of them has.
        var next = FindClosable(due) ?? first ?? FindReportedByAny(members, due) ?? due;
        return runTime < next + (IntervalsWaited * Length) ? null : next;
    }

    /// <summary>Finds the end of the first interval after a restore: the first boundary by which all members have reported.</summary>
    private TimeSpan? FindFirstEnd(TimeSpan runTime)
    {
        if (FindReportedByAll() is not { } known)
        {
            return null;
        }

        if (FindClosable(TimeSpan.Zero, known) is { } closable)
        {
            return closable;
        }

        // Don't wait for slow members any longer: close one interval up to the boundary that is old enough.
        var old = ClosedTo + (Math.Floor((runTime - (IntervalsWaited * Length) - ClosedTo) / Length) * Length);
        return old < known ? null : old;
    }

    /// <summary>Finds the first open boundary by which all members have reported, ignoring those that never did. Null if none did.</summary>
    private TimeSpan? FindReportedByAll()
    {
        TimeSpan? last = null;
        foreach (var member in members)
        {
            if (member.FindPending(TimeSpan.Zero) is { } at && (last is null || at > last))
            {
                last = at;
            }
        }

        return last is { } found ? ClosedTo + (Math.Max(1, Math.Ceiling((found - ClosedTo) / Length)) * Length) : null;
    }

    /// <summary>Finds the first open boundary at which all members allow closing, ignoring those whose snapshots end before <paramref name="minMeasuredTo"/>.</summary>
    private TimeSpan? FindClosable(TimeSpan minMeasuredTo, TimeSpan? from = null)
    {
        var reached = members.Count == 0 ? TimeSpan.Zero : members.Max(member => member.MeasuredTo);
        for (var boundary = from ?? (ClosedTo + Length); boundary <= reached; boundary += Length)
        {
            if (members.All(member => member.MeasuredTo < minMeasuredTo || member.CanCloseAt(boundary)))
            {
                return boundary;
            }
        }

        return null;
    }

    /// <summary>Finds the first boundary from <paramref name="due"/> on by which any member has reported. Null if there is none.</summary>
    private TimeSpan? FindReportedByAny(IEnumerable<LedgerMember> some, TimeSpan due)
    {
        TimeSpan? first = null;
        foreach (var member in some)
        {
            if (member.FindPending(due) is { } at && (first is null || at < first))
            {
                first = at;
            }
        }

        return first is { } found ? ClosedTo + (Math.Ceiling((found - ClosedTo) / Length) * Length) : null;
    }

    private RunInterval Close(TimeSpan to)
    {
        var from = ClosedTo;
        List<string> missing = [];
        _deltas.Clear();
        foreach (var member in members)
        {
            if (member.IsLive && !member.CanCloseAt(to))
            {
                missing.Add(member.Key.Drone);
            }

            member.TakePending(WorkFrom, to, _deltas);
        }

        var work = new MeasuredWork(started.Plan)
        {
            Locations = LocationWork.Sum(_deltas.Where(delta => !delta.Late).SelectMany(delta => delta.OfLocation)),
        };
        foreach (var delta in _deltas)
        {
            if (delta.Late)
            {
                Correct(delta);
            }
            else
            {
                work.Add(delta.Earlier, delta.Later);
            }
        }

        // The first interval after a restore has no figures of single drones, because restored intervals only have the merged work.
        var isFirst = _resuming && _restored is not null;
        work = isFirst ? _restored!.SubtractFrom(work) : work;

        List<SnapshotDelta> ofDrones = isFirst ? [] : _deltas.FindAll(delta => !delta.Late);
        var health = DroneSeries.FromHealth(ofDrones.Select(delta => (delta.Later.Header.Drone, delta.Health)));
        missing.Sort(StringComparer.Ordinal);
        AddQueueLogs();
        var interval = _builder.Build(
            new()
            {
                Number = History.NextNumber,
                From = from,
                To = to,
                Wide = to - from > 1.5 * Length || isFirst,
                Missing = [.. missing],
                Drones = [.. ofDrones.Select(_builder.BuildDrone)],
                Series = [.. health, .. _builder.CountOpenStreams(work, members), .. _queueSeries.Next(Queues), .. Samples.Take(from, to)],
            },
            work,
            _builder.CountUsers(work, members));
        Widened += interval.Wide && !_resuming ? 1 : 0;
        _resuming = false;
        CountClosed(interval, work);
        History.Add(interval, work);
        interval = WithTraces(interval);
        return from < started.Plan.WarmUp && to >= started.Plan.WarmUp ? interval with { Detail = interval.Detail! with { DelaysAtWarmUp = DelaysAtWarmUp() } } : interval;
    }

    private void AddQueueLogs()
    {
        if (!started.Plan.Queues.IsEmpty)
        {
            Queues.Add([.. members.Select(member => member.InQueues)]);
        }
    }

    private RunInterval WithTraces(RunInterval interval) => started.Plan.Traces is null
        ? interval
        : interval with
        {
            Detail = interval.Detail! with
            {
                Traces = [.. _deltas.SelectMany(delta => delta.Traces)],
                LongestWait = _deltas.Max(delta => delta.LongestWait) ?? default,
            },
        };

    private void CountClosed(RunInterval interval, MeasuredWork work)
    {
        var length = interval.To - interval.From;
        Missing += (interval.Wide ? (int)Math.Ceiling(length / Length) - 1 : 0) + (interval.Missing.IsEmpty ? 0 : 1);
        ClosedWork.Add(work);
        NoteClosed(interval);
    }

    private void NoteClosed(RunInterval interval)
    {
        ClosedTo = interval.To;
        _queueSeries.Note(interval);
    }

    private ImmutableArray<MemberDelay> DelaysAtWarmUp() =>
        [.. members.Where(member => member.DelayAtWarmUp is not null).Select(member => new MemberDelay(member.Key, member.DelayAtWarmUp!))];

    private void Correct(SnapshotDelta delta)
    {
        _correction ??= new(started.Plan);
        _correction.Add(delta.Earlier, delta.Later);
        _correction.Locations = LocationWork.Sum([.. _correction.Locations, .. delta.OfLocation]);
        _correctionFrom = delta.From < _correctionFrom ? delta.From : _correctionFrom;
        _correctionTo = delta.To > _correctionTo ? delta.To : _correctionTo;
    }
}
