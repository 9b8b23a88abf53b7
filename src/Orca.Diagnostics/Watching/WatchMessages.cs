using System.Collections.Immutable;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orca.Diagnostics.Model;
using Orca.Swarm;

namespace Orca.Diagnostics.Watching;

/// <summary>Writes and reads what a leader and a watcher exchange.</summary>
/// <remarks>
/// <code>
/// leader ── order, each second ──▶ watcher    how far it should get, the signs of trouble, and the last batch that arrived
/// leader ◀──────── batch ───────── watcher    the next one only after that, so Redis has one at most, and may lose it
/// </code>
/// </remarks>
internal static class WatchMessages
{
    /// <summary>Both sides need the same. A new optional field keeps it, and any other change to a message raises it.</summary>
    public const int Format = 2;

    private const int MaxUnpacked = 32 << 20;

    /// <summary>Returns why this leader can't use a watcher, or null if it can.</summary>
    public static string? FindMismatch(ListedWatcher watcher) => watcher.Format == Format ? null
        : $"Watcher {TargetText.Clean(watcher.Name, 60)} runs Orca {TargetText.Name(watcher.Version)}, "
            + $"which doesn't fit Orca {OrcaVersion.Number}.";

    public static byte[] Write(WatchOrder order) => JsonSerializer.SerializeToUtf8Bytes(order, WatchJson.Default.WatchOrder);

    public static byte[] Write(WatchBatch batch)
    {
        using var packed = new MemoryStream();
        using (var packing = new BrotliStream(packed, CompressionLevel.Optimal))
        {
            packing.Write(JsonSerializer.SerializeToUtf8Bytes(batch, WatchJson.Default.WatchBatch));
        }

        return packed.ToArray();
    }

    /// <summary>Returns null for no message, and for one in another format.</summary>
    public static WatchOrder? ReadOrder(byte[] message)
    {
        try
        {
            return message is not [] && JsonSerializer.Deserialize(message, WatchJson.Default.WatchOrder) is { Format: Format } order
                ? order
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns null for no message, and for a damaged one.</summary>
    public static WatchBatch? ReadBatch(byte[] message)
    {
        try
        {
            var batch = Unpack(message) is [_, ..] json ? JsonSerializer.Deserialize(json, WatchJson.Default.WatchBatch) : null;
            return batch is not null && batch.Observations.All(observation => observation is not null) ? batch : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or NotSupportedException)
        {
            return null;
        }
    }

    private static byte[] Unpack(byte[] message)
    {
        using var unpacking = new BrotliStream(new MemoryStream(message), CompressionMode.Decompress);
        using var json = new MemoryStream();
        var part = new byte[1 << 14];
        while (unpacking.Read(part) is > 0 and var length)
        {
            json.Write(part, 0, length);
            if (json.Length > MaxUnpacked)
            {
                return [];
            }
        }

        return json.ToArray();
    }
}

/// <summary>What a leader asks of a watcher. It names no process, and nothing to run.</summary>
/// <param name="Format">See <see cref="WatchMessages.Format"/>.</param>
/// <param name="Session">Tells one run's watching from the next.</param>
/// <param name="Label">The watcher's name in this run, which no other watcher has.</param>
/// <param name="Timeout">How long to go on without a new order.</param>
internal sealed record WatchOrder(int Format, string Session, string Label, TimeSpan Timeout)
{
    /// <summary>Gets a count that rises with each order, and so shows that the leader is alive.</summary>
    public long Beat { get; init; }

    public WatchPhase Phase { get; init; }

    /// <summary>Gets whether the stacks are worth reading at the end.</summary>
    public bool NeedsDetails { get; init; }

    /// <summary>Gets the number of the last batch that arrived.</summary>
    public long Taken { get; init; }

    public TimeSpan SlowFrom { get; init; }

    public SlowSigns Signs { get; init; }

    public Thinning Thinning { get; init; }

    /// <summary>Gets what to watch for.</summary>
    public WatchGoal Goal { get; init; }

    /// <summary>Gets the latest trace IDs that the watcher saw, with spaces between them, or null once it counts for the run.</summary>
    public string? SeenTraces { get; init; }

    /// <summary>Gets the question of a leak test, or null in a diagnosis. Only a watcher that allows such tests gets one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HeapOrder? Heap { get; init; }

    /// <summary>Gets whether the run only tries the watcher.</summary>
    [JsonIgnore]
    public bool IsTentative => SeenTraces is not null;
}

/// <summary>A watcher's next observations, timed by Redis's clock, and how far it has got.</summary>
internal sealed record WatchBatch(string Session, long Number, WatchPhase Phase, ImmutableArray<Observation> Observations);

internal enum WatchPhase
{
    Starting,
    Watching,

    /// <summary>The load has ended, and the watcher reads what is left.</summary>
    Finishing,
    Ended,
}

/// <summary>Keeps control characters out of the leader's terminal, whoever wrote to Redis.</summary>
internal sealed class PlainTextConverter : JsonConverter<string>
{
    private const int MaxLength = 1_000;

    public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        TargetText.Clean(reader.GetString()!, MaxLength);

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
}

/// <summary>Drops the digits that no rule needs, which would be most of a batch.</summary>
internal sealed class RoundingConverter : JsonConverter<double>
{
    private const double Largest = 1e18;

    public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDouble() is > -Largest and < Largest and var value ? value : throw new JsonException("A number is too large.");

    public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(Math.Abs(value) < Largest ? Math.Round(value, 4) : 0);
}

[JsonSourceGenerationOptions(
    Converters = [typeof(PlainTextConverter), typeof(RoundingConverter)],
    IgnoreReadOnlyProperties = true,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(WatchOrder))]
[JsonSerializable(typeof(WatchBatch))]
internal sealed partial class WatchJson : JsonSerializerContext;
