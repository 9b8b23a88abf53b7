using System.Collections.Immutable;
using System.Globalization;

namespace Orca.Plans;

/// <summary>Where the feeds begin in a run of a series. It travels as a tag, which older drones ignore.</summary>
/// <param name="Unique">How many of its rows each drone skips in a unique feed, which scenarios can share.</param>
/// <param name="Circular">The first row of circular feeds, for each scenario in the order of the plan.</param>
internal sealed record FeedPositions(long Unique, ImmutableArray<long> Circular)
{
    /// <summary>The name of the tag, and of the attachment in which a drone reports how far it came.</summary>
    public const string Name = "orca-rows";

    public static FeedPositions Start { get; } = new(0, []);

    /// <summary>Reads the positions of a plan; null if it isn't part of a series.</summary>
    public static FeedPositions? Of(RunPlan plan)
    {
        if (!plan.Tags.TryGetValue(Name, out var text))
        {
            return null;
        }

        long[] numbers = [.. text.Split(',').Select(Read)];
        return new(numbers[0], [.. numbers[1..]]);

        static long Read(string part) => long.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var row) ? row : 0;
    }

    public RunPlan AddTo(RunPlan plan) =>
        plan.Tags.Count < PlanLimits.MaxTags ? plan with { Tags = plan.Tags.SetItem(Name, ToString()) } : plan;

    public override string ToString() => string.Join(',', Circular.Prepend(Unique));
}
