using System.Collections.Immutable;
using Orca.Execution.Scenarios;
using Orca.Plans.Schedule;

namespace Orca.Execution.Engine;

/// <summary>This drone's parts of all iterations stages of a scenario, in order.</summary>
/// <remarks>Called by the dispatcher, or before it runs, unless noted.</remarks>
internal sealed class BlockParts(ClosedLoadScheduler scheduler, ScenarioLoad load)
{
    private readonly BlockPart[] _parts =
        [.. load.Schedule.IterationBlocks.Select(block => new BlockPart(scheduler, block))];

    private int _begun;
    private bool _isClosed;
    private volatile int _takenEpoch = -1;

    private BlockPart? Running => _begun > 0 ? _parts[_begun - 1] : null;

    /// <summary>Returns the run time after a given one at which a stage begins or ends.</summary>
    public TimeSpan NextEvent(TimeSpan after)
    {
        var begins = _begun < _parts.Length ? _parts[_begun].Block.From : TimeSpan.MaxValue;
        var ends = Running is { } running && running.Block.To > after ? running.Block.To : TimeSpan.MaxValue;
        return begins < ends ? begins : ends;
    }

    /// <summary>Returns the portions of the stage that ends at a run time.</summary>
    public IEnumerable<FixedIterationSource> EndingAt(TimeSpan at) => Running is { } running && running.Block.To == at ? running.Portions : [];

    /// <summary>Takes the times of a schedule in which stages have ended early.</summary>
    public void Follow(ScenarioSchedule changed)
    {
        foreach (var (part, block) in _parts.Zip(changed.IterationBlocks))
        {
            part.Block = block;
        }
    }

    /// <summary>Notes what stopped drones have left. The iterations begin when the share with their slots does.</summary>
    public void Inherit(ImmutableArray<Leftover> leftovers)
    {
        foreach (var leftover in leftovers.Where(leftover => leftover.Scenario == load.Index))
        {
            if (leftover.Next is not null && SlotSet.TryParse(leftover.Slots, out var slots))
            {
                _parts.ElementAtOrDefault(leftover.Block)?.Inherited.Add((slots.Shift(load.Shift), leftover));
            }
        }
    }

    /// <summary>Begins no more iterations, and returns those that are left for other drones.</summary>
    public List<Leftover> Close()
    {
        _isClosed = true;
        return
        [
            .. from part in _parts.Index()
               from portion in part.Item.Portions
               from leftover in portion.Close(slots => new(load.Index, part.Index, slots.ShiftBack(load.Shift).ToString()))
               select leftover,
        ];
    }

    /// <summary>Adds the slots of a share that are new, and returns the portions that begin at once.</summary>
    public IReadOnlyList<FixedIterationSource> Take(Share share, TimeSpan at)
    {
        List<FixedIterationSource> gained = [];
        foreach (var part in _parts.Where(part => at < part.Block.To && !_isClosed))
        {
            var portions = part.Take(share);
            if (part.HasBegun)
            {
                gained.AddRange(portions);
            }
        }

        return gained;
    }

    /// <summary>Begins the stages that are due at a run time, and returns their portions.</summary>
    public IReadOnlyList<FixedIterationSource> Begin(TimeSpan at)
    {
        List<FixedIterationSource> begun = [];
        for (; _begun < _parts.Length && _parts[_begun].Block.From <= at; _begun++)
        {
            _parts[_begun].Begin();
            begun.AddRange(_parts[_begun].Portions);
        }

        return begun;
    }

    /// <summary>Notes that the users of a share are at work.</summary>
    public void SetTaken(Share share) => _takenEpoch = share.Epoch;

    /// <summary>Returns whether no iteration is left to start at a run time, up to the share of an epoch. Thread-safe.</summary>
    public bool AreGivenOut(TimeSpan at, int epoch) => _takenEpoch >= epoch && _parts.All(part => part.IsGivenOut(at));

    /// <summary>Counts the stages whose iterations have all ended, up to the share of an epoch. Thread-safe.</summary>
    public int CountDone(TimeSpan at, int epoch) => _takenEpoch < epoch ? 0 : _parts.TakeWhile(part => part.IsDone(at)).Count();
}

/// <summary>This drone's part of an iterations stage: one portion for its first slots, and one for each group of slots that it got later.</summary>
/// <remarks>Only the dispatcher adds portions, or the caller that prepares the load before. Reading is thread-safe.</remarks>
internal sealed class BlockPart(ClosedLoadScheduler scheduler, IterationBlock block)
{
    private FixedIterationSource[] _portions = [];
    private SlotSet? _owned;

    public IterationBlock Block { get; set; } = block;

    /// <summary>Gets slots of stopped drones, each with the iterations that are left.</summary>
    public List<(SlotSet Slots, Leftover? Left)> Inherited { get; } = [];

    public IReadOnlyList<FixedIterationSource> Portions => Volatile.Read(ref _portions);

    /// <summary>Gets whether this drone's users have begun the stage.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Returns whether no iteration of the stage is left to start at a run time.</summary>
    public bool IsGivenOut(TimeSpan at) => at >= Block.To || (HasBegun && Portions.All(portion => !portion.HasWork));

    public bool IsDone(TimeSpan at) => at >= Block.To || (HasBegun && Portions.All(portion => portion.IsDone));

    public void Begin() => HasBegun = true;

    /// <summary>Adds the slots of a share that are new, and returns their portions.</summary>
    public IReadOnlyList<FixedIterationSource> Take(Share share)
    {
        if (!HasBegun && _owned is not null && _owned.Except(share.Slots).Count > 0)
        {
            // The drone lost slots before the first iteration, so the part starts over.
            (_owned, _portions) = (null, []);
        }

        var gained = _owned is null ? share.Slots : share.Slots.Except(_owned);
        _owned = _owned is null ? gained : _owned.Union(gained);

        // After the stage has begun, only a stopped drone says what it has run. The rest of a lost one is a gap, which the report shows.
        var sources = Block.From >= share.From ? [(gained, null)] : Inherited;
        var portions = sources.Select(source => CreatePortion(gained.Intersect(source.Slots), source.Left))
            .Where(portion => portion.HasWork).ToList();
        Volatile.Write(ref _portions, [.. _portions, .. portions]);
        return portions;
    }

    private FixedIterationSource CreatePortion(SlotSet slots, Leftover? left)
    {
        if (Block.IsPerUser)
        {
            return new PerUserIterationSource(scheduler, Block, slots, left?.Begun ?? []);
        }

        var next = Math.Clamp(left?.Next ?? Block.First, Block.First, Block.End);
        return new SharedIterationSource(scheduler, Block with { First = next, Count = Block.End - next }, slots);
    }
}
