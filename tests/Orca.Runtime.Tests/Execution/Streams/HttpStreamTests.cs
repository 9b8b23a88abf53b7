using System.Collections.Concurrent;
using System.Net.ServerSentEvents;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orca.Measurement;
using Orca.Plans;
using Orca.Tests.Execution.Http;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Streams;

/// <summary>Streams to a real server, measured with no code in the test.</summary>
public class HttpStreamTests
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(message => message, message => message);
    private static readonly Method<byte[], byte[]> Watch = new(MethodType.DuplexStreaming, "shop.Cart", "Watch", Bytes, Bytes);

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public async Task WebSocket_KeptAcrossIterations_CountsEachMessageUnderItsEndpoint(int version, bool compresses)
    {
        ConcurrentQueue<string> seen = [];
        await using var server = await KestrelAsync(
            context => EchoAsync(context, seen), listen => listen.Protocols = version == 2 ? HttpProtocols.Http2 : HttpProtocols.Http1);
        var text = new string('é', 40_000);

        var measured = await RunAsync(
            server.Address(),
            async (user, ct) =>
            {
                var socket = (UserSocket)user.State!;
                await socket.SendAsync(user.Iteration == 1 ? "" : text, ct);
                Assert.Equal(user.Iteration == 1 ? "" : text, await socket.ReceiveTextAsync(ct));
                await (user.Iteration == 2 ? socket.DisposeAsync() : default);
            },
            new() { Version = new(version, version == 1 ? 1 : 0) },
            iterations: 3,
            start: async (user, ct) =>
            {
                user.Cookies.Set("session", "1");
                user.Http.DefaultRequestHeaders.Authorization = new("Bearer", "token");
                user.State = await user.ConnectWebSocketAsync(
                    "/chat/7", options => options.DangerousDeflateOptions = compresses ? new() : null, ct);
            });

        var stream = measured.Streams[version == 2 ? "CONNECT /chat/{id}" : "GET /chat/{id}"];
        Assert.Equal("1 opened, 3 sent, 3 received, client 1001×1", Describe(stream));
        Assert.Equal((1, compresses), (stream.First.Count, stream.BytesReceived < 80_000));
        Assert.Equal("session=1 Bearer token", seen.First());
        Assert.Empty(measured.Errors);
    }

    [Theory]
    [InlineData("1001", "server 1001×1", "the server closed GET /chat with 1001")]
    [InlineData("1011", "failed: server 1011×1", "the server closed GET /chat with 1011")]
    [InlineData("abort", "failed: broken×1", "GET /chat broke")]
    public async Task WebSocket_ServerEndsIt_FailsOneIterationAndSaysHow(string command, string end, string reason)
    {
        await using var server = await KestrelAsync(context => EchoAsync(context, []));

        var measured = await RunAsync(
            server.Address(),
            async (user, ct) =>
            {
                await ((UserSocket)user.State!).SendAsync(command, ct);
                await user.ListenAsync(ct);
            },
            start: async (user, ct) => user.State = await user.ConnectWebSocketAsync("/chat", ct));

        Assert.Equal($"1 opened, 1 sent, 0 received, {end}", Describe(measured.Streams["GET /chat"]));
        Assert.Equal("ConnectionLost×1", measured.Errors.Text());
        Assert.StartsWith(reason, measured.Listening!.LostBecause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WebSocket_NobodyReads_AnswersAPingAndNoticesTheClose()
    {
        TaskCompletionSource<int> answered = new();
        await using var server = await KestrelAsync(context => SendFramesAsync(context, [0x89, 0, 0x88, 2, 0x0F, 0xA1], answered));

        var measured = await RunAsync(
            server.Address(),
            async (user, ct) =>
            {
                Assert.Equal(0x8A, await answered.Task.WaitAsync(ct));
                await user.ListenAsync(ct);
            },
            start: async (user, ct) => user.State = await user.ConnectWebSocketAsync("/chat", ct));

        Assert.Equal("1 opened, 0 sent, 0 received, failed: server 4001×1", Describe(measured.Streams["GET /chat"]));
        Assert.Equal("ConnectionLost×1", measured.Errors.Text());
    }

    [Theory]
    [InlineData("8300", "0 received, failed: client 1002×1", "the server sent an invalid frame on GET /chat")]
    [InlineData("8101FF", "1 received, failed: client 1007×1", "the server sent text that isn't UTF-8 on GET /chat")]
    public async Task WebSocket_InvalidFrame_IsAnErrorOfTheStream(string frame, string end, string reason)
    {
        await using var server = await KestrelAsync(context => SendFramesAsync(context, Convert.FromHexString(frame), new()));

        var measured = await RunAsync(
            server.Address(),
            async (user, ct) => await user.ListenAsync(ct),
            start: async (user, ct) => user.State = await user.ConnectWebSocketAsync("/chat", ct));

        Assert.Equal($"1 opened, 0 sent, {end}", Describe(measured.Streams["GET /chat"]));
        Assert.Equal((reason, 0), (measured.Listening!.LostBecause, measured.Listening.LostByTest));
    }

    [Fact]
    public async Task WebSocket_HandlerThrows_IsTheTestsLossWithItsLine()
    {
        await using var server = await KestrelAsync(context => EchoAsync(context, []));

        var measured = await RunAsync(
            server.Address(),
            async (user, ct) =>
            {
                await ((UserSocket)user.State!).SendAsync("tea", ct);
                await user.ListenAsync(ct);
            },
            start: async (user, ct) =>
                user.State = (await user.ConnectWebSocketAsync("/chat", ct)).OnText(text => throw new FormatException(text)));

        Assert.Matches(@"^GET /chat ended with FormatException \(at HttpStreamTests.cs:\d+: tea\)$", measured.Listening!.LostBecause);
        Assert.Equal(1, measured.Listening.LostByTest);
    }

    [Fact]
    public async Task WebSocket_WaitIsCanceled_ThrowsWithItsTokenAndLosesTheConnection()
    {
        await using var server = await KestrelAsync(context => EchoAsync(context, []));

        var measured = await RunAsync(
            server.Address(),
            async (user, _) =>
            {
                using var limit = new CancellationTokenSource();
                var receiving = ((UserSocket)user.State!).ReceiveTextAsync(limit.Token).AsTask();
                await limit.CancelAsync();
                Assert.Equal(limit.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => receiving)).CancellationToken);
            },
            start: async (user, ct) => user.State = await user.ConnectWebSocketAsync("/chat", ct));

        Assert.Equal(("the client gave up GET /chat", 1), (measured.Listening!.LostBecause, measured.Listening.LostByTest));
    }

    [Fact]
    public async Task WebSocket_ReadToItsEnd_HasTheTimeOfItsHandshakeAsARequest()
    {
        await using var server = await KestrelAsync(context => SendFramesAsync(context, [], answered: null));

        var measured = await RunAsync(server.Address(), async (user, ct) =>
        {
            await using var socket = await user.ConnectWebSocketAsync("/chat", ct);
            await socket.ReceiveTextAsync(ct);
        });

        Assert.Equal((1, 1), (measured.Requests().FirstByte.Count, measured.Requests().Total.Count));
        Assert.Equal(measured.Requests().FirstByte.Sum, measured.Requests().Total.Sum);
    }

    [Fact]
    public async Task WebSocket_StillOpen_HasItsHandshakeRecorded()
    {
        await using var server = await KestrelAsync(context => EchoAsync(context, []));
        var connected = new TaskCompletionSource();
        var test = new FakeLoadTest
        {
            Run = async (user, ct) =>
            {
                await using var socket = await user.ConnectWebSocketAsync("/chat", ct);
                connected.SetResult();
                await socket.ReceiveTextAsync(ct);
            },
        };
        var setting = new Setting { Target = server.Address(), Grace = TimeSpan.FromMilliseconds(100) };
        await using var engine = RealEngine.Of(test, setting, new UsersStage(1, 1, TimeSpan.FromMinutes(10)));
        ScenarioMeasurement? whileOpen = null;

        await engine.RunUntilAsync(() => (whileOpen ??= connected.Task.IsCompleted ? engine.Measured : null) is not null);

        var requests = whileOpen!.Requests();
        Assert.Equal((1, 1, 0), (requests.Requests, requests.Total.Count, requests.Failed));
    }

    [Fact]
    public async Task WebSocket_UpgradeRefused_ThrowsWithTheStatus()
    {
        await using var server = await KestrelAsync(context => Task.FromResult(context.Response.StatusCode = 401));

        var measured = await RunAsync(server.Address(), (user, ct) => user.ConnectWebSocketAsync("/chat", ct));

        Assert.Equal(("401×1", "HttpRequestException×1"), (measured.Requests().Errors.Text(), measured.Errors.Text()));
        Assert.Empty(measured.Streams);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(40L)]
    public async Task Events_OnlySomeCountForTheTest_HaveBothFigures(long? length)
    {
        await using var server = await KestrelAsync(context =>
        {
            (context.Response.ContentType, context.Response.ContentLength) = ("text/event-stream", length);
            return context.Response.WriteAsync(": ping\n\ndata:\n\ndata: a\ndata: b\n\ndata:c\n\n");
        });

        var measured = await PassAsync(server.Address(), async (user, ct) =>
        {
            await using var body = await user.Http.GetStreamAsync("/answer", ct);
            var events = user.Stream("answer", SseParser.Create(body).EnumerateAsync(ct), counts: item => item.Data != "");
            Assert.Equal(3, await events.CountAsync(ct));
        });

        Assert.Equal("1 opened, 0 sent, 3 received, server×1", Describe(measured.Streams["GET /answer"]));
        Assert.Equal("1 opened, 0 sent, 2 received, server×1", Describe(measured.Streams["answer"]));
        Assert.Equal(3, StreamMeasurement.Sum(null, measured)!.Received);
    }

    [Theory]
    [InlineData(1, 1, 0, null)]
    [InlineData(1, 0, 5, null)]
    [InlineData(1, 3, 0, "1 opened, 1 sent, 3 received, server OK×1")]
    [InlineData(1, 0, 0, "1 opened, 1 sent, 0 received, server OK×1")]
    [InlineData(4, 1, 0, "1 opened, 4 sent, 1 received, server OK×1")]
    [InlineData(1, 1, 14, "1 opened, 1 sent, 1 received, failed: server Unavailable×1")]
    public async Task Grpc_AnyCall_IsAStreamUnlessItLooksUnary(int sent, int received, int status, string? expected)
    {
        await using var server = await KestrelAsync(
            async context =>
            {
                context.Response.ContentType = "application/grpc";
                await context.Request.Body.CopyToAsync(Stream.Null);
                await context.Response.Body.WriteAsync(
                    Enumerable.Repeat<byte[]>([0, 0, 0, 0, 1, 9], received).SelectMany(one => one).ToArray());
                context.Response.AppendTrailer("grpc-status", $"{status}");
            },
            listen => listen.Protocols = HttpProtocols.Http2);

        var measured = await RunAsync(server.Address(), async (user, ct) =>
        {
            using var call = Call(user, ct);
            for (var i = 0; i < sent; i++)
            {
                await call.RequestStream.WriteAsync([1, 2], ct);
            }

            await call.RequestStream.CompleteAsync();
            Assert.Equal(received, await call.ResponseStream.ReadAllAsync(ct).CountAsync(ct));
        });

        Assert.Equal(expected, measured.Streams.Values.Select(Describe).SingleOrDefault());
    }

    [Fact]
    public async Task Grpc_OneMessageAndThenOutlivesItsStart_IsAStreamThatTheClientEnds()
    {
        await using var server = await KestrelAsync(
            async context =>
            {
                context.Response.ContentType = "application/grpc";
                await context.Response.Body.WriteAsync(new byte[5]);
                await Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted));
            },
            listen => listen.Protocols = HttpProtocols.Http2);

        var measured = await RunAsync(
            server.Address(),
            (user, _) => Task.Run(((IDisposable)user.State!).Dispose, CancellationToken.None),
            start: async (user, ct) =>
            {
                var call = Call(user, CancellationToken.None);
                user.State = call;
                await call.ResponseStream.MoveNext(ct);
            });

        Assert.Equal("1 opened, 0 sent, 1 received, client×1", Describe(measured.Streams["POST /shop.Cart/Watch"]));
    }

    [Theory]
    [InlineData(0, false, "TimeoutException×1")]
    [InlineData(3, false, "TimeoutException×1")]
    [InlineData(0, true, "")]
    [InlineData(10, false, "")]
    [Trait("Duration", "Slow")]
    public async Task Grpc_DeadlineAfterTheHeaders_FailsACallWithoutAReply(int bytes, bool isExpected, string errors)
    {
        await using var server = await KestrelAsync(
            async context =>
            {
                context.Response.ContentType = "application/grpc";
                await context.Response.Body.WriteAsync(new byte[bytes]);
                await context.Response.Body.FlushAsync();
                await Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted));
            },
            listen => listen.Protocols = HttpProtocols.Http2);

        var measured = await SurviveAsync(server.Address(), async (user, ct) =>
        {
            user.Expect(isExpected ? "grpc:DeadlineExceeded" : "grpc:NotFound");
            var invoker = GrpcChannel.ForAddress(user.Context.Target!, new() { HttpHandler = user.HttpHandler }).CreateCallInvoker();
            var options = new CallOptions(deadline: TimeProvider.System.GetUtcNow().UtcDateTime.AddSeconds(2), cancellationToken: ct);
            var type = bytes < 10 ? MethodType.Unary : MethodType.ServerStreaming;
            var method = new Method<byte[], byte[]>(type, "shop.Cart", "Get", Bytes, Bytes);
            var failure = await Assert.ThrowsAsync<RpcException>(() => type == MethodType.Unary
                ? invoker.AsyncUnaryCall(method, null, options, []).ResponseAsync
                : invoker.AsyncServerStreamingCall(method, null, options, []).ResponseStream.ReadAllAsync(ct).CountAsync(ct).AsTask());
            Assert.Equal(StatusCode.DeadlineExceeded, failure.StatusCode);
        });

        var http = measured.Endpoints["POST /shop.Cart/Get"].Http;
        Assert.Equal((1, 1, 0, errors), (http.Requests, http.Total.Count, http.Unread, http.Errors.Text()));
        Assert.Equal(errors.Length == 0, Results.RequestVerdictTests.Judge(measured, "shop http.errors == 0").Thresholds[0].Passed);
    }

    [Theory]
    [InlineData(true, "grpc:DeadlineExceeded", "")]
    [InlineData(true, "grpc:NotFound", "TimeoutException×1")]
    [InlineData(false, "grpc:Cancelled", "")]
    [InlineData(false, "grpc:DeadlineExceeded", "TimeoutException×1")]
    [Trait("Duration", "Slow")]
    public async Task Grpc_ClientEndsACallBeforeTheHeaders_FailsUnlessThatIsExpected(bool hasDeadline, string expected, string errors)
    {
        using var arrived = new CancellationTokenSource();
        await using var server = await KestrelAsync(
            async context =>
            {
                await arrived.CancelAsync();
                await Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted));
            },
            listen => listen.Protocols = HttpProtocols.Http2);

        var measured = await SurviveAsync(server.Address(), async (user, _) =>
        {
            user.Expect(expected);
            var invoker = GrpcChannel.ForAddress(user.Context.Target!, new() { HttpHandler = user.HttpHandler }).CreateCallInvoker();
            var options = hasDeadline
                ? new CallOptions(deadline: TimeProvider.System.GetUtcNow().UtcDateTime.AddSeconds(4))
                : new CallOptions(cancellationToken: arrived.Token);
            var method = new Method<byte[], byte[]>(MethodType.Unary, "shop.Cart", "Get", Bytes, Bytes);
            await Assert.ThrowsAsync<RpcException>(() => invoker.AsyncUnaryCall(method, null, options, []).ResponseAsync);
        });

        var http = measured.Endpoints["POST /shop.Cart/Get"].Http;
        Assert.Equal(1, http.Total.Count);
        Assert.Equal(errors, http.Errors.Text());
        Assert.Equal(errors.Length == 0, Results.RequestVerdictTests.Judge(measured, "shop http.errors == 0").ExitCode == 0);
    }

    [Theory]
    [InlineData("grpc:Cancelled", "")]
    [InlineData("grpc:NotFound", "TimeoutException×1")]
    public async Task Grpc_ClientEndsACallWhileItSends_CountsAsIfItHadWaited(string expected, string errors)
    {
        await using var server = await KestrelAsync(
            context => Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted)),
            listen => listen.Protocols = HttpProtocols.Http2);
        using var sending = new CancellationTokenSource();
        var method = new Method<byte[], byte[]>(MethodType.Unary, "shop.Cart", "Get", Marshallers.Create(Cancel, Cancel), Bytes);

        var measured = await SurviveAsync(server.Address(), async (user, _) =>
        {
            user.Expect(expected);
            var invoker = GrpcChannel.ForAddress(user.Context.Target!, new() { HttpHandler = user.HttpHandler }).CreateCallInvoker();
            var options = new CallOptions(cancellationToken: sending.Token);
            await Assert.ThrowsAsync<RpcException>(() => invoker.AsyncUnaryCall(method, null, options, []).ResponseAsync);
        });

        var http = measured.Endpoints["POST /shop.Cart/Get"].Http;
        Assert.Equal((1, errors), (http.Total.Count, http.Errors.Text()));

        byte[] Cancel(byte[] message)
        {
            sending.Cancel();
            return message;
        }
    }

    private static AsyncDuplexStreamingCall<byte[], byte[]> Call(VirtualUser user, CancellationToken ct) =>
        GrpcChannel.ForAddress(user.Context.Target!, new() { HttpHandler = user.HttpHandler }).CreateCallInvoker()
            .AsyncDuplexStreamingCall(Watch, null, new(cancellationToken: ct));

    private static string Describe(StreamMeasurement stream) => $"{stream.Opened} opened, {stream.Sent} sent, {stream.Received} received, "
        + (stream.Failed > 0 ? $"failed: {stream.Errors.Text()}" : "") + stream.Ends.Text();

    /// <summary>Sends raw frames. If an answer is wanted, it tells the first byte of that, and stays until the client closes.</summary>
    private static async Task SendFramesAsync(HttpContext context, byte[] frames, TaskCompletionSource<int>? answered)
    {
        var key = Encoding.ASCII.GetBytes($"{context.Request.Headers.SecWebSocketKey}258EAFA5-E914-47DA-95CA-C5AB0DC85B11");
        var accept = Convert.ToBase64String(CryptographicOperations.HashData(HashAlgorithmName.SHA1, key));
        (context.Response.Headers.Upgrade, context.Response.Headers.SecWebSocketAccept) = ("websocket", accept);
        var stream = await context.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        await stream.WriteAsync(frames);
        if (answered is not null)
        {
            var first = new byte[1];
            await stream.ReadExactlyAsync(first);
            answered.SetResult(first[0]);
            await stream.CopyToAsync(Stream.Null);
        }
    }

    /// <summary>Sends back each part of a message as a frame of its own. A short message is a close code, or "abort".</summary>
    private static async Task EchoAsync(HttpContext context, ConcurrentQueue<string> seen)
    {
        seen.Enqueue($"{context.Request.Headers.Cookie} {context.Request.Headers.Authorization}");
        using var socket = await context.WebSockets.AcceptWebSocketAsync(new WebSocketAcceptContext { DangerousEnableCompression = true });
        var (buffer, ct) = (new byte[10_000], context.RequestAborted);
        while (await socket.ReceiveAsync(buffer.AsMemory(), ct) is { MessageType: not WebSocketMessageType.Close } part)
        {
            if (buffer.AsSpan(0, part.Count).SequenceEqual("abort"u8))
            {
                context.Abort();
                return;
            }

            await (int.TryParse(buffer.AsSpan(0, part.Count), out var code)
                ? socket.CloseOutputAsync((WebSocketCloseStatus)code, null, ct)
                : socket.SendAsync(buffer.AsMemory(0, part.Count), part.MessageType, part.EndOfMessage, ct).AsTask());
        }

        if (socket.State == WebSocketState.CloseReceived)
        {
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, ct);
        }
    }
}
