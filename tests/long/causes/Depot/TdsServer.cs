using System.Buffers.Binary;
using System.Text;
using Microsoft.AspNetCore.Connections;

namespace Depot;

/// <summary>Enough of SQL Server's protocol (MS-TDS) for the real SqlClient. It takes any login, and answers with one row.</summary>
internal sealed class TdsServer : ConnectionHandler
{
    private const byte Batch = 1, Procedure = 3, Response = 4, Attention = 6, Transaction = 14, Login = 16, PreLogin = 18;
    private const byte HeaderLength = 8, LastPacket = 1, Begin = 5;

    // The offsets and lengths of two options, and then their values: version 16, and no encryption.
    private static readonly byte[] Options = [0, 0, 11, 0, 6, 1, 0, 17, 0, 1, 0xFF, 16, 0, 0, 0, 0, 0, 2];
    private static readonly byte[] Collation = [0xE3, 8, 0, 7, 5, 0x09, 0x04, 0xD0, 0, 0x34, 0];
    private static readonly byte[] LoginAck = [0xAD, 10, 0, 1, 0x74, 0, 0, 4, 0, 16, 0, 0, 0];
    private static readonly byte[] IntColumn = [0x81, 1, 0, 0, 0, 0, 0, 0, 0, 0x38, 5, .. Encoding.Unicode.GetBytes("Value")];
    private static readonly byte[] Row = [0xD1, 1, 0, 0, 0];
    private static readonly byte[] Begun = [0xE3, 11, 0, 8, 8, 1, 0, 0, 0, 0, 0, 0, 0, 0];
    private static readonly byte[] Committed = [0xE3, 11, 0, 9, 0, 8, 1, 0, 0, 0, 0, 0, 0, 0];
    private static readonly byte[] WaitFor = Encoding.Unicode.GetBytes("WAITFOR");

    private static int _statements;

    /// <summary>Gets how many batches and procedure calls have arrived.</summary>
    public static int Statements => _statements;

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        var (input, header) = (connection.Transport.Input.AsStream(), new byte[HeaderLength]);
        while (await input.ReadAtLeastAsync(header, HeaderLength, throwOnEndOfStream: false) == HeaderLength)
        {
            var message = new byte[BinaryPrimitives.ReadUInt16BigEndian(header.AsSpan(2)) - HeaderLength];
            await input.ReadExactlyAsync(message);
            var isCommit = header[0] == Transaction && message[BinaryPrimitives.ReadInt32LittleEndian(message)] != Begin;
            if (header[0] == Login || isCommit || message.AsSpan().IndexOf(WaitFor) >= 0)
            {
                await Task.Delay(header[0] == Login ? 30 : 400);
            }

            if ((header[1] & LastPacket) == 0)
            {
                continue;
            }

            Interlocked.Add(ref _statements, header[0] is Batch or Procedure ? 1 : 0);
            byte[] body = header[0] switch
            {
                PreLogin => Options,
                Login => [.. Collation, .. LoginAck, .. Done(0)],
                Transaction => [.. isCommit ? Committed : Begun, .. Done(0)],
                Attention => Done(0x20),
                _ => [.. IntColumn, .. Row, .. Done(0)],
            };
            byte[] packet = [Response, 1, 0, (byte)(HeaderLength + body.Length), 0, 0, 1, 0, .. body];
            await connection.Transport.Output.WriteAsync(packet);
        }
    }

    private static byte[] Done(byte status) => [0xFD, status, .. new byte[11]];
}
