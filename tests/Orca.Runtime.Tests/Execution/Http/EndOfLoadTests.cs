using System.Collections.Concurrent;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using Orca.Plans;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

/// <summary>What a real server sees, and what is recorded, when the plan is done with a user.</summary>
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
        ConcurrentQueue<WebSocketCloseStatus?> closes = [];
        await using var server = await KestrelAsync(async context =>
        {
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            var close = await socket.ReceiveAsync(new ArraySegment<byte>(new byte[8]), CancellationToken.None);
            closes.Enqueue(close.CloseStatus);
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
        });
        LoadStage[] load = [new UsersStage(3, 3, Second), new UsersStage(1, 1, 600 * Second)];
        await using var engine = RealEngine.Of(new Chat(), new Setting { Target = server.Address() }, load);

        await engine.RunUntilAsync(() => closes.Count == 2);

        Assert.Equal([WebSocketCloseStatus.EndpointUnavailable, WebSocketCloseStatus.EndpointUnavailable], closes.Take(2));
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
