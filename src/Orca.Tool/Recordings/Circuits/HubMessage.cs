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
        Dictionary<bool, ReadOnlySequence<byte>> unread = [];
        foreach (var (time, isSent, bytes) in socket.Frames)
        {
            var rest = new ReadOnlySequence<byte>(unread.TryGetValue(isSent, out var before)
                ? (byte[])[.. before.FirstSpan, .. bytes]
                : bytes.AsMemory(Array.IndexOf(bytes, EndOfHandshake) + 1));
            while (BlazorPack.TryFindMessage(rest, out _, out var body))
            {
                rest = rest.Slice(body.End);
                if (Parse(body) is var (method, arguments))
                {
                    yield return new(socket, time, method, arguments);
                }
            }

            unread[isSent] = rest;
        }
    }

    private static (string Method, object?[] Arguments)? Parse(ReadOnlySequence<byte> body)
    {
        var reader = new MessagePackReader(body);
        reader.ReadArrayHeader();
        return reader.ReadInt32() == Invocation ? BlazorPack.ReadInvocation(ref reader) : null;
    }
}
