using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Measurement.Queues;
using Orca.Results.Queues;

namespace Orca.Results.Merging;

/// <summary>The snapshots of one life of a drone: the newest, the last one in a closed interval, and those in between.</summary>
internal sealed class LedgerMember(MemberKey key, TimeSpan warmUp)
{
    private readonly List<Snapshot> _pending = [];
    private double _lastShare;
    private double _peakShare;
    private double _delaySum;
    private DroneHealth? _lastChange;

    public MemberKey Key => key;

    public string? Location { get; set; }

    /// <summary>What the roster says about it, or null if no drone has joined during the load.</summary>
    public MemberStanding? Standing { get; set; }

    /// <summary>The run time at which its load began.</summary>
    public TimeSpan From => Standing?.From ?? TimeSpan.Zero;

    /// <summary>Whether the drone will send more snapshots.</summary>
    public bool IsLive { get; set; }

    public Snapshot? Newest { get; private set; }

    /// <summary>The newest snapshot at the moment when the drone was declared lost, or null.</summary>
    public Snapshot? BeforeLoss { get; set; }

    /// <summary>Whether it was declared lost before its first snapshot, so that it has reported all its work after the loss.</summary>
    public bool WasLostAtOnce { get; set; }

    /// <summary>How long work waited for a thread until the end of the warm-up.</summary>
    public Histogram? DelayAtWarmUp { get; set; }

    /// <summary>How long work waited for a thread after the warm-up.</summary>
    public Histogram SchedulingDelay
    {
        get
        {
            var delay = Newest!.Health.SchedulingDelay;
            return DelayAtWarmUp is { } before && !ReferenceEquals(before, delay) ? delay.Since(before) : delay;
        }
    }

    /// <summary>The share of its processors that the drone used over the whole run or, if that is more, in two snapshots in a row, as at the top of a ramp.</summary>
    public double BusiestShare => Math.Min(1, Math.Max(_peakShare, Newest?.Health.ProcessorShare ?? 0));

    /// <summary>The mean of the closed intervals, each weighted by how long work waited for a thread in it.</summary>
    public MachineShares? MachineDuringDelays { get; private set; }

    /// <summary>The run time of the newest snapshot.</summary>
    public TimeSpan MeasuredTo => Newest?.Header.RunTime ?? TimeSpan.Zero;

    /// <summary>The number of snapshots that wait for their interval.</summary>
    public int Pending => _pending.Count;

    /// <summary>The last snapshot whose work is in a closed interval.</summary>
    public Snapshot? LastClosed { get; private set; }

    public QueueMember InQueues => new(MessageId.SenderOf(key.Drone, key.Life), LastClosed?.Queues ?? new(), QueueTime.Of(ClosedTo))
    {
        IsWorking = LastClosed is not { Header.Final: true } && (IsLive || Newest is { Header.Final: true }),
        IsLost = !IsLive && Newest is not { Header.Final: true },
    };

    private TimeSpan ClosedTo => LastClosed?.Header.RunTime is { } closed && closed > From ? closed : From;

    public bool Add(Snapshot snapshot)
    {
        if (Newest is { } newest)
        {
            if (snapshot.Header.Sequence <= newest.Header.Sequence)
            {
                return false;
            }

            if (snapshot.Header.RunTime < newest.Header.RunTime)
            {
                snapshot = snapshot with { Header = snapshot.Header with { RunTime = newest.Header.RunTime } };
            }

            TrackPeakShare(newest, snapshot);
            if (_pending.Count > 0 && _pending[^1].Header.RunTime == snapshot.Header.RunTime)
            {
                _pending.RemoveAt(_pending.Count - 1);
            }
        }

        _pending.Add(snapshot);
        Newest = snapshot;
        if (snapshot.Header.RunTime <= warmUp)
        {
            DelayAtWarmUp = snapshot.Health.SchedulingDelay;
        }

        return true;
    }

    /// <summary>Whether the member has a snapshot for the start of an interval, and has reached its end or still can.</summary>
    public bool CanFill(TimeSpan from, TimeSpan to) =>
        (ClosedTo == from || FindPending(from) == from) && (MeasuredTo >= to || (IsLive && Newest is not { Header.Final: true }));

    /// <summary>Whether an interval can end at <paramref name="boundary"/>: the member has a snapshot for this exact run time, or won't send more.</summary>
    public bool CanCloseAt(TimeSpan boundary)
    {
        if (From > TimeSpan.Zero && boundary <= From)
        {
            return true;
        }

        if (MeasuredTo < boundary)
        {
            return !IsLive || Newest is { Header.Final: true };
        }

        foreach (var snapshot in _pending)
        {
            if (snapshot.Header.RunTime == boundary)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Finds the run time of the first snapshot from <paramref name="due"/> on that isn't in a closed interval. Null if there is none.</summary>
    public TimeSpan? FindPending(TimeSpan due)
    {
        foreach (var snapshot in _pending)
        {
            if (snapshot.Header.RunTime >= due)
            {
                return snapshot.Header.RunTime;
            }
        }

        return null;
    }

    /// <summary>Adds the work since the last closed interval up to <paramref name="to"/> to <paramref name="deltas"/>. Work from before <paramref name="from"/> is marked as late.</summary>
    public void TakePending(TimeSpan from, TimeSpan to, List<SnapshotDelta> deltas)
    {
        while (_pending.Count > 0 && _pending[0].Header.RunTime <= to)
        {
            var late = ClosedTo < from;
            var last = 0;
            while (last + 1 < _pending.Count && _pending[last + 1].Header.RunTime <= (late ? from : to))
            {
                last++;
            }

            var until = _pending[last];
            deltas.Add(CreateDelta(until, late));
            LastClosed = until;
            _pending.RemoveRange(0, last + 1);
        }
    }

    // After a pause, a drone takes its overdue snapshots within moments. The CPU usage between them isn't that of their intervals.
    private static bool IsCatchingUp(Snapshot earlier, Snapshot later) =>
        later.Health.Elapsed - earlier.Health.Elapsed < (later.Header.RunTime - earlier.Header.RunTime) / 2;

    private void TrackPeakShare(Snapshot earlier, Snapshot later)
    {
        if (IsCatchingUp(earlier, later))
        {
            return;
        }

        var used = later.Health.Processor - earlier.Health.Processor;
        var share = (later.Health with { Processor = used, Elapsed = later.Health.Elapsed - earlier.Health.Elapsed }).ProcessorShare;
        _peakShare = Math.Max(_peakShare, Math.Min(share, _lastShare));
        _lastShare = share;
    }

    private void TrackMachine(DroneHealth change)
    {
        var delay = (double)change.SchedulingDelay.Sum;
        if (delay > 0 && MachineShares.Of(change) is { } shares)
        {
            _delaySum += delay;
            MachineDuringDelays = MachineDuringDelays?.Blend(shares, delay / _delaySum) ?? shares;
        }
    }

    private SnapshotDelta CreateDelta(Snapshot until, bool late)
    {
        var delta = new SnapshotDelta(this, LastClosed, until, late);
        if (_lastChange is { } pause && IsCatchingUp(LastClosed!, until))
        {
            return delta with { Health = delta.Health.WithUsageOf(pause) };
        }

        TrackMachine(delta.Health);
        _lastChange = delta.Health;
        return delta;
    }
}

/// <summary>The work of one member between two snapshots.</summary>
/// <param name="Member">The member.</param>
/// <param name="Earlier">The earlier snapshot, or null for the start of the run.</param>
/// <param name="Later">The later snapshot.</param>
/// <param name="Late">Whether the work began before the interval that is being closed.</param>
internal readonly record struct SnapshotDelta(LedgerMember Member, Snapshot? Earlier, Snapshot Later, bool Late)
{
    public TimeSpan From => Earlier?.Header.RunTime ?? (Member.From < To ? Member.From : To);

    public TimeSpan To => Later.Header.RunTime;

    /// <summary>Gets how long the oldest traced request without a response has waited at the later snapshot, or null.</summary>
    public TimeSpan? LongestWait => To - Later.Scenarios.Min(scenario => scenario.Traces.WaitingSince);

    /// <summary>Gets the traced requests that ended between the snapshots.</summary>
    public IEnumerable<TracedRequest> Traces
    {
        get
        {
            var before = Earlier?.Scenarios ?? [];
            return Later.Scenarios.SelectMany(now => now.Traces.Since(before.FirstOrDefault(then => then.Name == now.Name)?.Traces));
        }
    }

    /// <summary>Gets what the member added to its location between the snapshots; nothing if it has none.</summary>
    public IEnumerable<LocationWork> OfLocation
    {
        get
        {
            foreach (var now in Member.Location is null ? [] : Later.Scenarios)
            {
                var before = Earlier?.Scenarios.FirstOrDefault(then => then.Name == now.Name);
                yield return LocationWork.Of(Member.Location!, isWarmUp: true, now.WarmUp, before?.WarmUp);
                yield return LocationWork.Of(Member.Location!, isWarmUp: false, now.Measured, before?.Measured);
            }
        }
    }

    /// <summary>Gets the change of the drone's health.</summary>
    public DroneHealth Health { get; init; } = Earlier is null ? Later.Health : Later.Health.Since(Earlier.Health);
}

/// <summary>What the roster says about a member now.</summary>
/// <param name="Drone">The member.</param>
/// <param name="IsLost">Whether it's gone without a spare that was ready for its load.</param>
internal sealed record MemberStanding(ReportedDrone Drone, bool IsLost)
{
    /// <summary>Whether it was stopped, and a spare continued its load without a gap.</summary>
    public bool HasHandedOver { get; init; }

    /// <summary>The name of the drone that it replaced, or null if it took part from the start.</summary>
    public string? Replaces { get; init; }

    /// <summary>The run time at which its load began.</summary>
    public TimeSpan From { get; init; }
}
