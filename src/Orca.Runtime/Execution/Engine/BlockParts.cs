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

    /// <summary>Adds the slots of a share that are new, and returns the portions that begin at once.</summary>
    public IReadOnlyList<FixedIterationSource> Take(Share share, TimeSpan at)
    {
        List<FixedIterationSource> gained = [];
        foreach (var part in _parts.Where(part => at < part.Block.To))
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
}

/// <summary>This drone's part of an iterations stage: one portion for its first slots, and one for each group of slots that it got later.</summary>
/// <remarks>Only the dispatcher adds portions, or the caller that prepares the load before. Reading is thread-safe.</remarks>
internal sealed class BlockPart(ClosedLoadScheduler scheduler, IterationBlock block)
{
    private FixedIterationSource[] _portions = [];
    private SlotSet? _owned;

    public IterationBlock Block => block;

    public IReadOnlyList<FixedIterationSource> Portions => Volatile.Read(ref _portions);

    /// <summary>Gets whether this drone's users have begun the stage.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Returns whether no iteration of the stage is left to start at a run time.</summary>
    public bool IsGivenOut(TimeSpan at) => at >= block.To || (HasBegun && Portions.All(portion => portion.Given >= portion.Count));

    public void Begin() => HasBegun = true;

    /// <summary>Adds the slots of a share that are new, and returns their portions.</summary>
    public IReadOnlyList<FixedIterationSource> Take(Share share)
    {
        if (!HasBegun && _owned is not null && _owned.Except(share.Slots).Count > 0)
        {
            // The drone lost slots before the first iteration, so the part starts over.
            (_owned, _portions) = (null, []);
        }

        // After the stage has begun, no one knows what a lost drone has run of it. So what's left of its part is a gap, which the report shows.
        var gained = _owned is null ? share.Slots : share.Slots.Except(_owned);
        if (gained.Count == 0 || block.From < share.From)
        {
            return [];
        }

        _owned = _owned is null ? gained : _owned.Union(gained);
        var portion = new FixedIterationSource(scheduler, block, gained);
        if (portion.Count == 0)
        {
            return [];
        }

        Volatile.Write(ref _portions, [.. _portions, portion]);
        return [portion];
    }
}
