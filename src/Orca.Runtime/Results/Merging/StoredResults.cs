using System.Collections.Immutable;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Results.Reporting;
using Orca.Results.Series;
using Orca.Results.Stored;

namespace Orca.Results.Merging;

/// <summary>Encodes the closed intervals and the events that a leader stores in Redis, for a leader that takes over.</summary>
internal static class StoredResults
{
    /// <summary>Encodes an event as JSON.</summary>
    public static byte[] Encode(RunEvent happened) => JsonSerializer.SerializeToUtf8Bytes(happened, StoredJsonContext.Default.RunEvent);

    /// <summary>Decodes an event, or returns a problem if the data isn't valid.</summary>
    public static Outcome<RunEvent> DecodeEvent(ReadOnlyMemory<byte> bytes) =>
        Decode("an event", bytes, () => JsonSerializer.Deserialize(bytes.Span, StoredJsonContext.Default.RunEvent));

    public static byte[] Encode(SeriesSample sample) =>
        JsonSerializer.SerializeToUtf8Bytes(sample, StoredJsonContext.Default.SeriesSample);

    public static Outcome<SeriesSample> DecodeSample(ReadOnlyMemory<byte> bytes) =>
        Decode("a sample", bytes, () => JsonSerializer.Deserialize(bytes.Span, StoredJsonContext.Default.SeriesSample));

    public static byte[] Encode(TargetReading[] readings) =>
        JsonSerializer.SerializeToUtf8Bytes(readings, StoredJsonContext.Default.TargetReadingArray);

    public static Outcome<TargetReading[]> DecodeReadings(ReadOnlyMemory<byte> bytes) =>
        Decode("the target's metrics", bytes, () => JsonSerializer.Deserialize(bytes.Span, StoredJsonContext.Default.TargetReadingArray));

    public static byte[] Encode(TargetWork work) => JsonSerializer.SerializeToUtf8Bytes(work, ReportJsonContext.Default.TargetWork);

    /// <summary>Returns null if the data isn't valid.</summary>
    public static TargetWork? DecodeWork(ReadOnlyMemory<byte> bytes) =>
        ReportReader.ReadPart<TargetWork>(Encoding.UTF8.GetString(bytes.Span));

    /// <summary>Encodes an interval returned by <see cref="RunLedger.CloseIntervals"/>, as JSON compressed by zlib. The checksum of zlib detects damaged data.</summary>
    public static byte[] Encode(RunInterval interval) => Encode(ToStored(interval));

    public static StoredInterval ToStored(RunInterval interval)
    {
        var (detail, series) = (interval.Detail!, interval.Series.RemoveAll(WorkSeries.Has));
        return new()
        {
            Interval = interval with { Total = IntervalFigures.None, Scenarios = [], WarmUp = [], Series = series, Detail = null },
            FirstFailed = [.. interval.Thresholds.Index().Where(threshold => threshold.Item.FirstFailedAt == interval.To).Select(threshold => new FailedThreshold(threshold.Index, threshold.Item, threshold.Item.Predicate))],
            DelaysAtWarmUp = detail.DelaysAtWarmUp,
            Locations = detail.Locations.IsEmpty ? null : detail.Locations,
            Work = SnapshotCodec.Encode(CreateSnapshot(interval, detail), lean: true),
        };
    }

    public static byte[] Encode(StoredInterval stored) => Compress(stored, StoredJsonContext.Default.StoredInterval);

    public static byte[] Encode(Checkpoint checkpoint) => Compress(checkpoint, StoredJsonContext.Default.Checkpoint);

    /// <summary>Decodes an interval, or returns a problem if the data isn't valid.</summary>
    public static Outcome<StoredInterval> DecodeInterval(ReadOnlyMemory<byte> bytes) =>
        Decode("an interval", bytes, () => Decompress(bytes, StoredJsonContext.Default.StoredInterval));

    public static Outcome<Checkpoint> DecodeCheckpoint(ReadOnlyMemory<byte> bytes) =>
        Decode("a checkpoint", bytes, () => Decompress(bytes, StoredJsonContext.Default.Checkpoint));

    private static byte[] Compress<T>(T stored, JsonTypeInfo<T> type)
    {
        using var bytes = new MemoryStream();
        using (var zlib = new ZLibStream(bytes, CompressionLevel.Optimal, leaveOpen: true))
        {
            JsonSerializer.Serialize(zlib, stored, type);
        }

        return bytes.ToArray();
    }

    private static T? Decompress<T>(ReadOnlyMemory<byte> bytes, JsonTypeInfo<T> type)
    {
        using var zlib = new ZLibStream(new MemoryStream(bytes.ToArray()), CompressionMode.Decompress);
        return JsonSerializer.Deserialize(zlib, type);
    }

    private static Outcome<T> Decode<T>(string what, ReadOnlyMemory<byte> bytes, Func<T?> decode)
        where T : class
    {
        try
        {
            return decode() is { } decoded ? decoded : new Problem($"Decoding {what} of {bytes.Length} bytes failed: it's null.");
        }
        catch (Exception error) when (error is JsonException or InvalidDataException or FormatException or OverflowException)
        {
            return new Problem($"Decoding {what} of {bytes.Length} bytes failed: {error.Message}");
        }
    }

    /// <summary>Creates a snapshot of the interval's measurements, without a drone.</summary>
    private static Snapshot CreateSnapshot(RunInterval interval, IntervalDetail detail) => new()
    {
        Header = new("", "", 0, 0, interval.To, Final: false),
        Scenarios =
        [
            .. interval.Scenarios.Select((scenario, i) => new ScenarioSnapshot { Name = scenario.Name, Users = scenario.Users, Measured = detail.Measured[i], WarmUp = detail.WarmUp[i] }),
        ],
        Health = new() { SchedulingDelay = new(detail.Measured.FirstOrDefault()?.Precision ?? 1) },
    };
}

/// <summary>A closed interval as stored in Redis. It contains the measurements instead of the figures computed from them.</summary>
internal sealed record StoredInterval
{
    public required RunInterval Interval { get; init; }

    /// <summary>The thresholds that failed for the first time in this interval.</summary>
    public ImmutableArray<FailedThreshold> FirstFailed { get; init; } = [];

    public ImmutableArray<MemberDelay> DelaysAtWarmUp { get; init; } = [];

    public ImmutableArray<LocationWork>? Locations { get; init; }

    /// <summary>The measurements, encoded like a drone's snapshot.</summary>
    public required byte[] Work { get; init; }

    /// <summary>Decodes the measurements, and the users of each scenario. Returns null if they are invalid, or of another plan.</summary>
    public (MeasuredWork Work, ImmutableArray<int> Users)? Decode(RunPlan plan)
    {
        if (!SnapshotCodec.Decode(Work).TryGet(out var snapshot, out _))
        {
            return null;
        }

        var (scenarios, locations) = (snapshot.Scenarios, Locations ?? []);
        if (!scenarios.Select(one => one.Name).SequenceEqual(plan.Scenarios.Select(one => one.Name), StringComparer.Ordinal)
            || scenarios.Any(one => one.Measured.Precision != plan.Precision || one.WarmUp.Precision != plan.Precision)
            || locations.Any(one => one?.Response.Precision != plan.Precision || (one.Active ?? one.Response).Precision != plan.Precision))
        {
            return null;
        }

        var work = new MeasuredWork(plan, [.. scenarios.Select(one => one.Measured)], [.. scenarios.Select(one => one.WarmUp)]);
        work.Locations = locations;
        return (work, [.. scenarios.Select(one => one.Users)]);
    }
}

/// <summary>A failed threshold, and its index in the plan.</summary>
internal sealed record FailedThreshold(int Index, ThresholdResult Result, string? Predicate = null);

/// <summary>Writes a histogram in the format that drones use, in base64.</summary>
internal sealed class HistogramConverter : JsonConverter<Histogram>
{
    public override Histogram Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        HistogramWire.Read(new(reader.GetBytesFromBase64()), new(DecodeBudget.Usual)) ?? throw new JsonException("The histogram isn't valid.");

    public override void Write(Utf8JsonWriter writer, Histogram value, JsonSerializerOptions options)
    {
        using var bytes = new WireWriter();
        HistogramWire.Write(value, bytes);
        writer.WriteBase64StringValue(bytes.Written);
    }
}

/// <summary>The JSON options for stored results.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters =
    [
        typeof(MillisecondsConverter),
        typeof(HistogramConverter),
        typeof(CamelCaseConverter<RunEventKind>),
        typeof(CamelCaseConverter<SeriesKind>),
    ])]
[JsonSerializable(typeof(StoredInterval))]
[JsonSerializable(typeof(Checkpoint))]
[JsonSerializable(typeof(RunEvent))]
[JsonSerializable(typeof(SeriesSample))]
[JsonSerializable(typeof(TargetReading[]))]
internal sealed partial class StoredJsonContext : JsonSerializerContext;
