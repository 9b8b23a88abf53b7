using System.Collections.Immutable;

namespace Orca.Plans.Schedule;

/// <summary>How far a drone has come with the iterations stages.</summary>
/// <param name="BlocksDone">For each scenario, how many of its iterations stages the drone has finished.</param>
/// <param name="Leftovers">What the drone won't run because it leaves, or null while it stays.</param>
internal sealed record IterationProgress(ImmutableArray<int> BlocksDone, ImmutableArray<Leftover>? Leftovers);

/// <summary>The iterations of some slots that a stopped drone hasn't begun. It runs shared iterations in order.</summary>
/// <param name="Scenario">The scenario's index in the plan.</param>
/// <param name="Block">The index of the stage among the scenario's iterations stages.</param>
/// <param name="Slots">The slots, as text and without the scenario's shift.</param>
/// <param name="Next">The number of the first iteration that is left, or null if none is.</param>
internal sealed record Leftover(int Scenario, int Block, string Slots, long? Next = null)
{
    /// <summary>Gets how many iterations each user of one slot has begun, or null if the users share them.</summary>
    public ImmutableArray<long>? Begun { get; init; }

    /// <summary>Gets those of some slots that this leftover is about.</summary>
    public SlotSet Among(SlotSet slots) => SlotSet.TryParse(Slots, out var own) ? slots.Intersect(own) : slots.Except(slots);

    /// <summary>Gets the part of some leftovers that belongs to a set of slots. For each slot of a stage, the first one counts.</summary>
    public static IEnumerable<Leftover> PartOf(IEnumerable<Leftover> leftovers, SlotSet slots)
    {
        foreach (var block in leftovers.GroupBy(leftover => (leftover.Scenario, leftover.Block)))
        {
            var open = slots;
            foreach (var leftover in block)
            {
                var part = leftover.Among(open);
                open = open.Except(part);
                if (part.Count > 0 && leftover.Next is not null)
                {
                    yield return leftover with { Slots = part.ToString() };
                }
            }
        }
    }
}
