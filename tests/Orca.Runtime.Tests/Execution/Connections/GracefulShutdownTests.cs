using System.Net;
using System.Net.Sockets;
using Orca.Tests.Execution.Http;

namespace Orca.Tests.Execution.Connections;

/// <summary>RFC 9113, section 6.8: a server sends GOAWAY once or twice, and then completes the requests that it has taken.</summary>
public sealed class GracefulShutdownTests
{
    private const byte Data = 0, Headers = 1, Reset = 3, Settings = 4, Ping = 6, GoAway = 7;
    private const byte Ack = 1, EndStream = 1, EndHeaders = 4, Status200 = 0x88, RefusedStream = 7;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Request_GoAwayOvertakesTheAnswerToAPing_Succeeds(int goAways)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = ServeAsync(listener, goAways, TestContext.Current.CancellationToken);

        await HttpRun.PassAsync(
            new($"http://{listener.LocalEndpoint}/"),
            async (user, ct) => Assert.Equal("tea", await user.Http.GetStringAsync("/", ct)),
            new() { Version = HttpVersion.Version20 });

        using var connection = await serving;
    }

    [Fact]
    public async Task Upload_RefusedWhileItsSourceIsRead_IsSentAgain()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var source = new LateSource();
        var serving = RefuseOnceAsync(listener, source, TestContext.Current.CancellationToken);

        var measured = await HttpRun.PassAsync(
            new($"http://{listener.LocalEndpoint}/"),
            (user, ct) => user.Http.PostAsync("/", new StreamContent(source), ct),
            new() { Version = HttpVersion.Version20 });

        Assert.Equal((1L, 0L, 1L), (measured.Requests().Requests, measured.Requests().Failed, measured.Requests().Resent));
        using var connection = await serving;
    }

    // The answer to the ping shows that the client has read the refusal.
    private static async Task<TcpClient> RefuseOnceAsync(TcpListener listener, LateSource source, CancellationToken ct)
    {
        var connection = await listener.AcceptTcpClientAsync(ct);
        var stream = connection.GetStream();
        await stream.ReadExactlyAsync(new byte[24], ct);
        await stream.WriteAsync(Frame(Settings, 0, 0).Concat(Frame(Settings, Ack, 0)).ToArray(), ct);
        await source.IsRead.Task.WaitAsync(ct);

        // The client keeps its headers until it has more to send.
        await stream.WriteAsync(Frame(Ping, 0, 0, new byte[8]), ct);
        await AwaitFrameAsync(stream, Ping, ct);
        await stream.WriteAsync(Frame(Reset, 0, 1, 0, 0, 0, RefusedStream), ct);
        await stream.WriteAsync(Frame(Ping, 0, 0, new byte[8]), ct);
        await AwaitFrameAsync(stream, Ping, ct);
        source.HasData.SetResult();
        await AwaitFrameAsync(stream, Headers, ct);
        Assert.Equal("tea"u8.ToArray(), await AwaitFrameAsync(stream, Data, ct));
        await stream.WriteAsync(Frame(Headers, EndHeaders | EndStream, 3, Status200), ct);
        return connection;
    }

    // The handler pings when a response begins. This server ends the response only after the client has answered a ping of its own.
    private static async Task<TcpClient> ServeAsync(TcpListener listener, int goAways, CancellationToken ct)
    {
        var connection = await listener.AcceptTcpClientAsync(ct);
        var stream = connection.GetStream();
        await stream.ReadExactlyAsync(new byte[24], ct);
        await stream.WriteAsync(Frame(Settings, 0, 0).Concat(Frame(Settings, Ack, 0)).ToArray(), ct);
        await AwaitFrameAsync(stream, Headers, ct);
        await stream.WriteAsync(Frame(Headers, EndHeaders, 1, Status200), ct);
        var ping = await AwaitFrameAsync(stream, Ping, ct);
        for (var i = 0; i < goAways; i++)
        {
            await stream.WriteAsync(Frame(GoAway, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0), ct);
        }

        await stream.WriteAsync(Frame(Ping, Ack, 0, ping), ct);
        await stream.WriteAsync(Frame(Ping, 0, 0, new byte[8]), ct);
        await AwaitFrameAsync(stream, Ping, ct);
        await stream.WriteAsync(Frame(Data, EndStream, 1, "tea"u8), ct);
        return connection;
    }

    private static async Task<byte[]> AwaitFrameAsync(Stream stream, byte type, CancellationToken ct)
    {
        var header = new byte[9];
        while (true)
        {
            await stream.ReadExactlyAsync(header, ct);
            var payload = new byte[(header[1] << 8) | header[2]];
            await stream.ReadExactlyAsync(payload, ct);
            if (header[3] == type)
            {
                return payload;
            }
        }
    }

    private static byte[] Frame(byte type, byte flags, byte stream, params ReadOnlySpan<byte> payload) =>
        [0, 0, (byte)payload.Length, type, flags, 0, 0, 0, stream, .. payload];

    private sealed class LateSource() : MemoryStream("tea"u8.ToArray())
    {
        public TaskCompletionSource IsRead { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource HasData { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
        {
            IsRead.TrySetResult();
            await HasData.Task.WaitAsync(ct);
            return await base.ReadAsync(buffer, ct);
        }
    }
}
