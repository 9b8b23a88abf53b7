using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using MessagePack;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Orca.Pages.Failures;

namespace Orca.Blazor.Circuits;

/// <summary>Blazor's protocol, which is SignalR's MessagePack protocol under another name.</summary>
/// <remarks>
/// It reads the server's invocations itself, because SignalR's handlers take a fixed number of arguments, and versions of .NET differ.
/// </remarks>
internal sealed class BlazorPack(CircuitConnection connection) : IHubProtocol
{
    public const string Known = "Orca knows the protocol blazorpack 1, as .NET 8 to 11 use it";

    private const int MostBytes = Limits.Megabytes * Limits.Megabyte;

    private static readonly MessagePackHubProtocol Inner = new();

    public string Name => "blazorpack";

    public int Version => 1;

    public TransferFormat TransferFormat => TransferFormat.Binary;

    public bool IsVersionSupported(int version) => version == Version;

    public bool TryParseMessage(ref ReadOnlySequence<byte> input, IInvocationBinder binder, [NotNullWhen(true)] out HubMessage? message)
    {
        message = null;
        var isWhole = TryFindMessage(input, out var length, out var body);
        if (length > MostBytes)
        {
            throw Limits.Exceeded(connection.Page, Limits.Megabytes, "MB for one message of its circuit", "Show fewer rows at once.");
        }

        if (!isWhole)
        {
            return false;
        }

        var reader = new MessagePackReader(body);
        reader.ReadArrayHeader();
        if (reader.ReadInt32() != HubProtocolConstants.InvocationMessageType)
        {
            return Inner.TryParseMessage(ref input, binder, out message);
        }

        var (target, arguments) = ReadInvocation(ref reader);
        connection.Received(target, arguments, body.Length);
        (input, message) = (input.Slice(body.End), PingMessage.Instance);
        return true;
    }

    public void WriteMessage(HubMessage message, IBufferWriter<byte> output) => output.Write(GetMessageBytes(message).Span);

    public ReadOnlyMemory<byte> GetMessageBytes(HubMessage message)
    {
        (message as HubMethodInvocationMessage)?.Headers = connection.Trace.Headers;
        var bytes = Inner.GetMessageBytes(message);
        if (message is HubMethodInvocationMessage)
        {
            connection.Sent(bytes.Length);
        }

        return bytes;
    }

    /// <summary>Returns whether the readers of messages, batches, and JSON throw this for damaged input.</summary>
    public static bool IsDamage(Exception? error) => error is InvalidDataException or MessagePackSerializationException or JsonException
        or EndOfStreamException or OverflowException or ArgumentException or FormatException
        or InvalidOperationException or KeyNotFoundException or IndexOutOfRangeException;

    /// <summary>Finds the first message, if all of it has arrived. It begins with its length, with seven bits in each byte.</summary>
    public static bool TryFindMessage(ReadOnlySequence<byte> input, out long length, out ReadOnlySequence<byte> body)
    {
        var reader = new SequenceReader<byte>(input);
        (length, body) = (0, default);
        for (var (shift, hasMore) = (0, true); hasMore && shift < 35; shift += 7)
        {
            if (!reader.TryRead(out var part))
            {
                return false;
            }

            (length, hasMore) = (length | ((part & 0x7FL) << shift), part >= 0x80);
        }

        body = reader.Remaining >= length ? input.Slice(reader.Position, length) : default;
        return reader.Remaining >= length;
    }

    /// <summary>Reads what follows the type of an invocation.</summary>
    public static (string Target, object?[] Arguments) ReadInvocation(ref MessagePackReader reader)
    {
        // The headers and the ID of the invocation.
        reader.Skip();
        reader.Skip();
        var (target, count) = (reader.ReadString() ?? "", reader.ReadArrayHeader());
        var arguments = new object?[Math.Min(count, 8)];
        for (var i = 0; i < arguments.Length; i++)
        {
            arguments[i] = ReadArgument(ref reader);
        }

        return (target, arguments);
    }

    /// <summary>Reads a number as a long, and bytes as a sequence that is valid until the message is handled.</summary>
    private static object? ReadArgument(ref MessagePackReader reader)
    {
        switch (reader.NextMessagePackType)
        {
            case MessagePackType.Integer:
                return reader.ReadInt64();
            case MessagePackType.String:
                return reader.ReadString();
            case MessagePackType.Boolean:
                return reader.ReadBoolean();
            case MessagePackType.Binary:
                return reader.ReadBytes();
            default:
                reader.Skip();
                return null;
        }
    }
}
