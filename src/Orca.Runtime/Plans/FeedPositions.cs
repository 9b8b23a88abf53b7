using System.Collections.Immutable;
using System.Globalization;

namespace Orca.Plans;

/// <summary>Where the feeds begin in a run of an experiment.</summary>
/// <param name="Unique">How many of its rows each drone skips in a unique feed, which scenarios can share.</param>
/// <param name="Circular">The first row of circular feeds, for each scenario in the order of the plan.</param>
internal sealed record FeedPositions(long Unique, ImmutableArray<long> Circular)
{
    /// <summary>
    /// The name of the tag that marks such a run in its report, and of the attachment in which a drone says how far it came.
    /// </summary>
    public const string Name = "orca-rows";

    /// <summary>The key of <c>--set</c> with which the tool gives them to the program of a checkout, which can pin Orca 2.8.</summary>
    public const string Setting = $"tags.{Name}";

    public static FeedPositions Start { get; } = new(0, []);

    public static FeedPositions Parse(string text)
    {
        long[] numbers = [.. text.Split(',').Select(Read)];
        return new(numbers[0], [.. numbers[1..]]);

        static long Read(string part) => long.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var row) ? row : 0;
    }

    public override string ToString() => string.Join(',', Circular.Prepend(Unique));
}
