using System.Buffers;
using MessagePack;
using Orca.Blazor.Circuits;
using Orca.Tool.Recordings.Reading;

namespace Orca.Tool.Recordings.Circuits;

/// <summary>A recorded invocation of Blazor's protocol, by the browser or the server.</summary>
internal sealed record HubMessage(Exchange Socket, DateTimeOffset Time, string Method, object?[] Arguments)
{
    private const int Invocation = 1;
    private const byte EndOfHandshake = 0x1E;

    /// <summary>Reads the messages of a WebSocket. A frame can have several, or a part of one.</summary>
    public static IEnumerable<HubMessage> Read(Exchange socket)
    {
        Dictionary<bool, ReadOnlyMemory<byte>> unread = [];
        foreach (var (time, isSent, bytes) in socket.Frames)
        {
            ReadOnlyMemory<byte> rest = unread.TryGetValue(isSent, out var before)
                ? (byte[])[.. before.Span, .. bytes]
                : bytes.AsMemory(Array.IndexOf(bytes, EndOfHandshake) + 1);
            while (TryCut(ref rest, out var body))
            {
                if (Parse(body) is var (method, arguments))
                {
                    yield return new(socket, time, method, arguments);
                }
            }

            unread[isSent] = rest;
        }
    }

    private static bool TryCut(ref ReadOnlyMemory<byte> bytes, out ReadOnlyMemory<byte> body)
    {
        // A message begins with its length, with seven bits in each byte.
        var start = bytes.Span[..Math.Min(bytes.Length, 5)].IndexOfAnyInRange((byte)0, (byte)0x7F) + 1;
        var length = bytes[..start].ToArray().Select((part, index) => (part & 0x7FL) << (7 * index)).Sum();
        body = default;
        if (start == 0 || start + length > bytes.Length)
        {
            return false;
        }

        body = bytes.Slice(start, (int)length);
        bytes = bytes[(start + body.Length)..];
        return true;
    }

    private static (string Method, object?[] Arguments)? Parse(ReadOnlyMemory<byte> body)
    {
        var reader = new MessagePackReader(new ReadOnlySequence<byte>(body));
        reader.ReadArrayHeader();
        return reader.ReadInt32() == Invocation ? BlazorPack.ReadInvocation(ref reader) : null;
    }
}
