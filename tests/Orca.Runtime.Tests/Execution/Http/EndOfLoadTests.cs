using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orca.Plans;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

/// <summary>What a real server sees, and what is recorded, when the plan is done with a user.</summary>
[Trait("Duration", "Slow")]
public sealed class EndOfLoadTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Cut_BufferedBodyNeverEnds_CountsAsInterrupted()
    {
        var begun = new TaskCompletionSource();
        await using var server = await KestrelAsync(async context =>
        {
            await context.Response.WriteAsync("the start");
            begun.SetResult();
            await Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted));
        });
        var test = new FakeLoadTest { Run = async (user, ct) => await user.Http.GetAsync("/", ct) };
        await using var engine =
            RealEngine.Of(test, new Setting { Target = server.Address(), Grace = Second }, new IterationsStage(1, 1, 600 * Second));

        await engine.RunUntilAsync(() => begun.Task.IsCompleted);

        Assert.Equal(1, engine.Measured.Interrupted);
        Assert.Equal("Interrupted×1", engine.Measured.Requests().Errors.Text());
    }

    [Fact]
    public async Task RampDown_UsersHaveWebSockets_ClosesThemInOrderAtOnce()
    {
        // A user waits only a second for the answer. If the machine stalls that long, Kestrel would drop the close that it hasn't read.
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        Task<WebSocketCloseStatus?>[] closes = [.. Enumerable.Range(0, 3).Select(_ => ReadCloseAsync(server))];
        LoadStage[] load = [new UsersStage(3, 3, Second), new UsersStage(1, 1, 600 * Second)];
        await using var engine = RealEngine.Of(new Chat(), new Setting { Target = new($"http://{server.LocalEndpoint}") }, load);
        Task<WebSocketCloseStatus?>[] early = [];

        await engine.RunUntilAsync(() => (early = Array.FindAll(closes, close => close.IsCompleted)).Length >= 2);

        Assert.Equal([WebSocketCloseStatus.EndpointUnavailable, WebSocketCloseStatus.EndpointUnavailable], await Task.WhenAll(early));
    }

    private static async Task<WebSocketCloseStatus?> ReadCloseAsync(TcpListener server)
    {
        var ct = TestContext.Current.CancellationToken;
        using var client = await server.AcceptTcpClientAsync(ct);
        using var head = new StreamReader(client.GetStream());
        var key = "";
        while (await head.ReadLineAsync(ct) is [_, ..] line)
        {
            key = line.Split(": ") is ["Sec-WebSocket-Key", var value] ? value : key;
        }

        // RFC 6455, section 4.2.2.
        var accept = Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")));
        var answer = $"HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: {accept}\r\n\r\n";
        await head.BaseStream.WriteAsync(Encoding.ASCII.GetBytes(answer), ct);
        using var socket = WebSocket.CreateFromStream(head.BaseStream, new() { IsServer = true });
        return (await socket.ReceiveAsync(new ArraySegment<byte>(new byte[8]), ct)).CloseStatus;
    }

    private sealed class Chat : LoadTest<ClientWebSocket>
    {
        protected override async ValueTask<ClientWebSocket> StartUserAsync(VirtualUser user, CancellationToken ct)
        {
            var socket = new ClientWebSocket();
            await socket.ConnectAsync(new UriBuilder(user.Context.Target!) { Scheme = "ws" }.Uri, user.Http, ct);
            return socket;
        }

        protected override ValueTask RunAsync(VirtualUser user, ClientWebSocket state, CancellationToken ct) =>
            user.ThinkAsync(Second / 10);
    }
}
