using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orca.Measurement;
using Orca.Measurement.Histograms;

namespace Orca.Results;

/// <summary>The distribution of times, for a heat map: the number of times in each bucket of a logarithmic scale. Bucket <c>i</c> begins at 10^(i/20) ns.</summary>
/// <param name="First">The number of the bucket that the first count belongs to.</param>
/// <param name="Counts">The counts, from the first bucket that isn't empty to the last one.</param>
public sealed record TimeSpread(int First, [property: JsonConverter(typeof(CompactCountsConverter))] ImmutableArray<long> Counts)
{
    /// <summary>The number of buckets for each factor of ten.</summary>
    public const int BucketsPerDecade = 20;

    // The logarithm of 1 h in nanoseconds is 12.6.
    private const int Buckets = 13 * BucketsPerDecade;

    internal static TimeSpread? Create(Histogram times)
    {
        if (times.Count == 0)
        {
            return null;
        }

        Span<long> counts = stackalloc long[Buckets];
        counts.Clear();
        foreach (var bucket in times.Buckets)
        {
            counts[BucketOf((bucket.Lowest + bucket.Highest) / 2.0)] += bucket.Count;
        }

        var (first, last) = (counts.IndexOfAnyExcept(0L), counts.LastIndexOfAnyExcept(0L));
        return new(first, [.. counts[first..(last + 1)]]);
    }

    private static int BucketOf(double nanoseconds) =>
        nanoseconds <= 1 ? 0 : Math.Min(Buckets - 1, (int)(Math.Log10(nanoseconds) * BucketsPerDecade));
}

/// <summary>Writes an array of counts on one line, even in indented JSON.</summary>
internal sealed class CompactCountsConverter : JsonConverter<ImmutableArray<long>>
{
    public override ImmutableArray<long> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartArray)
        {
            throw new JsonException("Counts must be an array.");
        }

        var counts = ImmutableArray.CreateBuilder<long>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            counts.Add(reader.GetInt64());
        }

        return counts.DrainToImmutable();
    }

    public override void Write(Utf8JsonWriter writer, ImmutableArray<long> value, JsonSerializerOptions options) =>
        writer.WriteRawValue($"[{string.Join(',', value.Select(count => count.ToString(CultureInfo.InvariantCulture)))}]", skipInputValidation: true);
}
