using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Swarm;

namespace Orca.Runs.Workers.Child;

/// <summary>One message on a pipe.</summary>
internal readonly record struct Frame(FrameKind Kind, ReadOnlyMemory<byte> Body);

/// <summary>The kinds of messages between a drone and its child process.</summary>
internal enum FrameKind : byte
{
    // From the drone.
    Prepare = 1,
    SetUpSwarm,
    SetUp,
    Start,
    Update,
    ExtendLease,
    Stop,
    TearDownSwarm,
    Cancel,
    End,
    Follow,
    Synchronize,
    CheckConnection,
    Receipt,

    // From the child.
    Response = 65,
    Snapshot,
    Completed,
    Log,
    Heartbeat,
    RequestStop,
    Logged,
}

/// <summary>A heartbeat of the child. All processes of a machine have the same clock.</summary>
/// <param name="Timestamp">When it was sent.</param>
/// <param name="IsDone">Whether the child has finished its shares up to this epoch.</param>
/// <param name="Epoch">The epoch of its latest share.</param>
/// <param name="Progress">How far its iterations stages have come, or null.</param>
internal sealed record HeartbeatBody(long Timestamp, bool IsDone, int Epoch, IterationProgress? Progress = null);

/// <summary>The response to a request. Number 0 reports the end of the load.</summary>
internal sealed record ResponseBody(int Request, Problem? Problem)
{
    /// <summary>The problem's code, which its JSON lacks.</summary>
    public ProblemCode Code { get; init; } = Problem?.Code ?? ProblemCode.None;

    /// <summary>The problem's request, which its JSON lacks too.</summary>
    public SeenRequest? Seen { get; init; } = Problem?.Request;

    [JsonIgnore]
    public Problem? ProblemWithCode => Problem is null ? null : Problem with { Code = Code, Request = Seen };

    public bool WaitsForCompiler { get; init; }

    public string[]? Warnings { get; init; }

    public ConnectionCheck? Check { get; init; }

    public SwarmSetUp? SwarmSetUp { get; init; }

    /// <summary>Whether the test ended the work because the drone canceled it.</summary>
    public bool IsCanceled { get; init; }
}

/// <summary>A log event of the child, for the drone's log.</summary>
internal sealed record LogBody(string Category, LogLevel Level, int Id, string? Name, string Text);

/// <summary>The index of a drone in a run, with its share if that's known.</summary>
internal sealed record PlaceBody
{
    public required int Request { get; init; }

    public required int Index { get; init; }

    public required int Count { get; init; }

    public ShareBody? Provisional { get; init; }

    public ImmutableArray<Placement> Placements { get; init; } = [];

    public LateStart? Late { get; init; }

    public string?[]? Locations { get; init; }

    public SwarmSetUp? SwarmSetUp { get; init; }
}

/// <summary>The run, spec, and package for a child. The drone has already installed the package in its cache.</summary>
internal sealed record PrepareBody
{
    public required int Request { get; init; }

    public required string RunId { get; init; }

    public required string Drone { get; init; }

    public required string Life { get; init; }

    public string? Location { get; init; }

    public required EncodedSpec Spec { get; init; }

    /// <summary>The package lock, in the format of run documents.</summary>
    public required string Lock { get; init; }

    public required string CacheFolder { get; init; }

    /// <summary>The folder in which the drone has laid out the package, or null for the built-in test.</summary>
    public string? TestFolder { get; init; }

    /// <summary>The secrets that the plan names, and no others.</summary>
    public required IReadOnlyDictionary<string, string> Secrets { get; init; }

    /// <summary>The hosts that tests may send requests to; an empty list allows all.</summary>
    public required IReadOnlyList<string> Targets { get; init; }

    /// <summary>The lowest level that the drone logs.</summary>
    public required LogLevel LogLevel { get; init; }
}

/// <summary>A request without further data.</summary>
internal sealed record RequestBody(int Request);

/// <summary>The time until which the child may start iterations.</summary>
internal sealed record LeaseBody(long Until);

/// <summary>The timestamp of run time zero, and its error in ticks.</summary>
internal sealed record ClockBody(long Start, long Error);

/// <summary>An encoded share.</summary>
internal sealed record ShareBody
{
    public required int Epoch { get; init; }

    /// <summary>Run time, in ticks.</summary>
    public required long From { get; init; }

    public required string Slots { get; init; }

    public ImmutableArray<Leftover>? Leftovers { get; init; }

    /// <summary>The timestamp of run time zero, in the first share. All processes of a machine have the same clock.</summary>
    public long Start { get; init; }

    public static ShareBody Create(Share share, long start = 0) => new()
    {
        Epoch = share.Epoch,
        From = share.From.Ticks,
        Slots = share.Slots.ToString(),
        Leftovers = share.Leftovers,
        Start = start,
    };

    public Share ToShare() => new(Epoch, TimeSpan.FromTicks(From), SlotSet.Parse(Slots)) { Leftovers = Leftovers };
}

/// <summary>Writes and reads frames: four bytes for the length, one for the kind, then the body. It's JSON, except for snapshots.</summary>
internal static class FrameCodec
{
    private const int HeaderLength = 5;
    private const int LongestBody = 256 * 1024 * 1024;

    // Escapes would triple the size of users' texts.
    private static readonly FrameJsonContext Context =
        new(new(FrameJsonContext.Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    public static ReadOnlyMemory<byte> Encode(FrameKind kind, ReadOnlySpan<byte> body)
    {
        var frame = new byte[HeaderLength + body.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, body.Length);
        frame[4] = (byte)kind;
        body.CopyTo(frame.AsSpan(HeaderLength));
        return frame;
    }

    public static ReadOnlyMemory<byte> EncodeJson<T>(FrameKind kind, T body) =>
        Encode(kind, JsonSerializer.SerializeToUtf8Bytes(body, TypeInfo<T>()));

    public static T Body<T>(in Frame frame) => JsonSerializer.Deserialize(frame.Body.Span, TypeInfo<T>())!;

    /// <summary>Reads the next frame; null if the stream ends, even within a frame.</summary>
    public static async ValueTask<Frame?> ReadAsync(Stream stream, CancellationToken ct)
    {
        var header = new byte[HeaderLength];
        if (await stream.ReadAtLeastAsync(header, HeaderLength, throwOnEndOfStream: false, ct) < HeaderLength)
        {
            return null;
        }

        var body = new byte[LengthIn(header)];
        return await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, ct) < body.Length
            ? null
            : new Frame((FrameKind)header[4], body);
    }

    /// <summary>Reads the next frame, and blocks until it arrives.</summary>
    public static Frame? Read(Stream stream)
    {
        Span<byte> header = stackalloc byte[HeaderLength];
        if (stream.ReadAtLeast(header, HeaderLength, throwOnEndOfStream: false) < HeaderLength)
        {
            return null;
        }

        var body = new byte[LengthIn(header)];
        return stream.ReadAtLeast(body, body.Length, throwOnEndOfStream: false) < body.Length ? null : new Frame((FrameKind)header[4], body);
    }

    private static int LengthIn(ReadOnlySpan<byte> header) =>
        BinaryPrimitives.ReadInt32LittleEndian(header) is >= 0 and <= LongestBody and var length
            ? length
            : throw new InvalidDataException($"A frame has the invalid length {BinaryPrimitives.ReadInt32LittleEndian(header)}.");

    private static JsonTypeInfo<T> TypeInfo<T>() => (JsonTypeInfo<T>)Context.GetTypeInfo(typeof(T))!;
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(PrepareBody))]
[JsonSerializable(typeof(PlaceBody))]
[JsonSerializable(typeof(ShareBody))]
[JsonSerializable(typeof(ImmutableArray<LoadChange>))]
[JsonSerializable(typeof(RequestBody))]
[JsonSerializable(typeof(LeaseBody))]
[JsonSerializable(typeof(ClockBody))]
[JsonSerializable(typeof(HeartbeatBody))]
[JsonSerializable(typeof(ResponseBody))]
[JsonSerializable(typeof(LogBody))]
[JsonSerializable(typeof(StopRequest))]
[JsonSerializable(typeof(TestLogEntry))]
internal sealed partial class FrameJsonContext : JsonSerializerContext;
