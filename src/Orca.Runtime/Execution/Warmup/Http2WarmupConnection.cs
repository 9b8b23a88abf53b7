using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Orca.Execution.Warmup;

/// <summary>As much of an HTTP/2 server (RFC 9113) as the warm-up needs. It gives every request the same answer.</summary>
internal static class Http2WarmupConnection
{
    private const int PrefaceLength = 24, HeadLength = 9, LongestFrame = HeadLength + 16_384;
    private const byte Data = 0, Headers = 1, Settings = 4, WindowUpdate = 8;
    private const byte EndStream = 1, Acknowledged = 1, EndHeaders = 4;

    public static async Task ServeAsync(Stream stream, string json, Action answered, CancellationToken ct)
    {
        // RFC 7541, appendix A: status 200, and the names content-type and content-length.
        byte[] headers = [0x88, .. Field(31, "application/json"), .. Field(28, json.Length.ToString(CultureInfo.InvariantCulture))];
        var (body, input, output) = (Encoding.ASCII.GetBytes(json), new byte[2 * LongestFrame], new ArrayBufferWriter<byte>());
        await stream.ReadExactlyAsync(input.AsMemory(0, PrefaceLength), ct);
        Write(output, Settings, flags: 0, id: 0, []);
        Write(output, Settings, Acknowledged, id: 0, []);
        Write(output, WindowUpdate, flags: 0, id: 0, [0x7F, 0, 0, 0]);

        var filled = 0;
        while (await stream.ReadAsync(input.AsMemory(filled), ct) is > 0 and var read)
        {
            filled = AnswerWholeFrames(input.AsSpan(0, filled + read));
            await stream.WriteAsync(output.WrittenMemory, ct);
            output.ResetWrittenCount();
        }

        // Moves the part of a last frame to the front, and returns its length.
        int AnswerWholeFrames(Span<byte> bytes)
        {
            var rest = bytes;
            while (rest.Length >= HeadLength && HeadLength + (BinaryPrimitives.ReadInt32BigEndian(rest) >> 8) is var length
                && rest.Length >= length)
            {
                if (rest[3] is Data or Headers && (rest[4] & EndStream) != 0)
                {
                    var id = BinaryPrimitives.ReadInt32BigEndian(rest[5..]);
                    Write(output, Headers, EndHeaders, id, headers);
                    Write(output, Data, EndStream, id, body);
                    answered();
                }

                rest = rest[length..];
            }

            rest.CopyTo(bytes);
            return rest.Length;
        }
    }

    private static byte[] Field(int name, string value) =>
        [0x0F, (byte)(name - 0x0F), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];

    private static void Write(ArrayBufferWriter<byte> output, byte type, byte flags, int id, ReadOnlySpan<byte> payload)
    {
        Span<byte> head = stackalloc byte[HeadLength];
        BinaryPrimitives.WriteInt32BigEndian(head, (payload.Length << 8) | type);
        head[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(head[5..], id);
        output.Write(head);
        output.Write(payload);
    }
}
