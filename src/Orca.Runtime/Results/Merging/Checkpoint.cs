using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Results.Merging;

/// <summary>What a leader keeps of the first intervals: their figures for the chart, and the sum of their measurements.</summary>
/// <param name="Count">The number of the intervals.</param>
/// <param name="Sum">All of them as one interval.</param>
/// <param name="Kept">The intervals as the report has them.</param>
/// <param name="Waiting">The merged intervals that will replace some of those.</param>
/// <param name="Group">The sum of the last intervals, whose group isn't complete, or null.</param>
/// <param name="Missing">How many were merged into a wider one, or closed without a drone.</param>
internal sealed record Checkpoint(
    int Count,
    StoredInterval Sum,
    ImmutableArray<RunInterval> Kept,
    ImmutableArray<RunInterval> Waiting,
    StoredInterval? Group = null,
    int Missing = 0)
{
    /// <summary>Returns whether the intervals follow each other, and each group stands for single ones that no other has.</summary>
    public bool IsConsistent(RunPlan plan)
    {
        if (Kept.IsEmpty || Kept.Concat(Waiting).Any(one => one is not { Scenarios.IsDefault: false, WarmUp.IsDefault: false }
            || one.Scenarios.Length != plan.Scenarios.Length))
        {
            return false;
        }

        var singles = Kept.Where(one => one.Merged == 0).Select(one => one.Number).ToHashSet();
        return Kept.Select(one => (one.Number, one.From)).Append((Count, Sum.Interval.To))
                .SequenceEqual(Kept.Select(one => (one.NextNumber, one.To)).Prepend((0, TimeSpan.Zero)))
            && (Group is null || (Group.Interval.NextNumber == Count && TakesSingles(Group.Interval)))
            && Waiting.All(TakesSingles);

        bool TakesSingles(RunInterval group) =>
            group.Merged > 0 && Enumerable.Range(0, group.Merged).All(i => singles.Remove(group.Number + i));
    }
}
