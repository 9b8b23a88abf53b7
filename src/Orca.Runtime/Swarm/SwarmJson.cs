using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orca.Plans.Schedule;

namespace Orca.Swarm;

/// <summary>Writes and reads the values of registers as JSON.</summary>
internal static class SwarmJson
{
    public const string VersionAdvice = "Run the same major version of Orca on the leader and all drones.";

    // No page shows this JSON, and escapes would triple the size of users' texts.
    private static readonly SwarmJsonContext Context =
        new(new(SwarmJsonContext.Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    // All drones of a process read the same run document, which is large in a large swarm.
    private static volatile Tuple<ReadOnlyMemory<byte>, RunDocument>? _latest;

    /// <summary>Builds the serializer's tables on another thread. At their first use, a run would wait 0.15 s for them.</summary>
    public static void BeginWarmup() => ThreadPool.QueueUserWorkItem(static _ =>
    {
        TypeInfo<RunDocument>();
        TypeInfo<MemberRecord>();
    });

    public static byte[] Write<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, TypeInfo<T>());

    /// <summary>Reads a value; null if someone has written something else.</summary>
    public static T? Read<T>(in Register register)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(register.Value.Span, TypeInfo<T>());
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Reads a run document, or returns why it can't be used.</summary>
    public static Outcome<RunDocument> ReadRun(in Register register)
    {
        if (_latest is { } latest && latest.Item1.Span.SequenceEqual(register.Value.Span))
        {
            return latest.Item2;
        }

        try
        {
            var document = JsonSerializer.Deserialize(register.Value.Span, TypeInfo<RunDocument>()) ?? throw new JsonException("It's null.");
            if (document.V != RunDocument.ProtocolVersion)
            {
                return OtherVersion(document.V);
            }

            _latest = new(register.Value, document);
            return document;
        }
        catch (JsonException e)
        {
            return FindMismatch(register)
                ?? new Problem($"The run document isn't valid: {e.Message}") { Advice = "Check who else writes to this swarm's Redis." };
        }
    }

    /// <summary>Returns a problem if a run's entry, place in line, or document is of another protocol; else null.</summary>
    public static Problem? FindMismatch(in Register register) => Read<RunHeader>(register)?.Mismatch;

    /// <summary>Reads the entries of runs or their places in line, and skips those of another protocol.</summary>
    public static IEnumerable<T> ReadOwn<T>(IEnumerable<Register> registers)
        where T : class =>
        registers.Where(register => FindMismatch(register) is null).Select(register => Read<T>(register)).OfType<T>();

    public static Problem OtherVersion(int protocol) =>
        new($"The run uses protocol version {protocol}, and this is Orca {OrcaVersion.Number} with protocol version {RunDocument.ProtocolVersion}.") { Advice = VersionAdvice };

    private static JsonTypeInfo<T> TypeInfo<T>() => (JsonTypeInfo<T>)Context.GetTypeInfo(typeof(T))!;
}

/// <summary>Writes slots as text, such as <c>192:0+3*64</c>.</summary>
internal sealed class SlotSetConverter : JsonConverter<SlotSet>
{
    public override SlotSet Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        SlotSet.TryParse(reader.GetString(), out var slots) ? slots : throw new JsonException("These aren't valid slots.");

    public override void Write(Utf8JsonWriter writer, SlotSet value, JsonSerializerOptions options) => writer.WriteStringValue(value.ToString());
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(RunDocument))]
[JsonSerializable(typeof(RetiredMember[]))]
[JsonSerializable(typeof(MemberRecord))]
[JsonSerializable(typeof(Presence))]
[JsonSerializable(typeof(ListedDrone))]
[JsonSerializable(typeof(ListedWatcher))]
[JsonSerializable(typeof(RunHeader))]
[JsonSerializable(typeof(RunEntry))]
[JsonSerializable(typeof(RunDemand))]
[JsonSerializable(typeof(RunKey))]
[JsonSerializable(typeof(DeletedRun))]
[JsonSerializable(typeof(TestLogEntry))]
[JsonSerializable(typeof(StopRequest))]
[JsonSerializable(typeof(LoadRequest))]
internal sealed partial class SwarmJsonContext : JsonSerializerContext;
