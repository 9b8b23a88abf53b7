using Grpc.Core;
using Grpc.Net.Client;
using Grpc.Net.Client.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orca.Tests.Execution.Http;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Streams;

/// <summary>The long part <c>grpc</c> has these cases with real gRPC servers.</summary>
public sealed class GrpcCountTests
{
    private const string Endpoint = "POST /shop.Cart/Get";
    private const int EmptyMessage = 5, RefusedStream = 7;

    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(message => message, message => message);
    private static readonly Method<byte[], byte[]> Unary = new(MethodType.Unary, "shop.Cart", "Get", Bytes, Bytes);
    private static readonly Method<byte[], byte[]> Streaming = new(MethodType.ServerStreaming, "shop.Cart", "Get", Bytes, Bytes);

    [Theory]
    [InlineData(3, 1, 0)]
    [InlineData(1, 0, 3)]
    [InlineData(0, 3, 1)]
    public async Task Method_OneCallStreams_CountsAllItsCallsInAnyOrder(params int[] messages)
    {
        var next = new Queue<int>(messages);
        await using var server = await ServeAsync(context =>
        {
            var count = next.Dequeue();
            return ReplyAsync(context, new byte[count * EmptyMessage], count == 0 ? StatusCode.Unavailable : StatusCode.OK);
        });

        var measured = await RunAsync(server.Address(), iterations: 3, run: async (user, ct) =>
        {
            using var call = Connect(user).AsyncServerStreamingCall(Streaming, null, default, []);
            await call.ResponseStream.ReadAllAsync(ct).CountAsync(ct);
        });

        var stream = measured.Streams[Endpoint];
        Assert.Equal((3, 3, 4, 0), (stream.Opened, stream.Sent, stream.Received, stream.LeftOpen));
        Assert.Equal(("server OK×2", "server Unavailable×1"), (stream.Ends.Text(), stream.Errors.Text()));
    }

    [Theory]
    [InlineData(3, 0, false)]
    [InlineData(3, 0, true)]
    [InlineData(3, 2, false)]
    [InlineData(1, 0, false)]
    public async Task Unavailable_Caught_FailsTheIteration(int first, int second, bool checks)
    {
        var calls = 0;
        await using var server = await ServeAsync(context => Interlocked.Increment(ref calls) == 1
            ? ReplyAsync(context, new byte[first * EmptyMessage])
            : ReplyAsync(context, new byte[second * EmptyMessage], StatusCode.Unavailable));

        var measured = await RunAsync(server.Address(), iterations: 2, run: async (user, ct) =>
        {
            using var call = Connect(user).AsyncServerStreamingCall(Streaming, null, default, []);
            var thrown = await Record.ExceptionAsync(async () => await call.ResponseStream.ReadAllAsync(ct).CountAsync(ct));
            if (checks)
            {
                user.Check("answered or shed", thrown is null or RpcException);
            }
        });

        Assert.Equal("grpc:Unavailable×1", measured.Errors.Text());
    }

    [Theory]
    [InlineData("server", true)]
    [InlineData("waiting client", true)]
    [InlineData("busy client", false)]
    [Trait("Duration", "Slow")]
    public async Task Stream_EndsAfterASilence_HasThatGapUnlessNobodyWaited(string endedBy, bool hasGap)
    {
        var end = new TaskCompletionSource();
        await using var server = await ServeAsync(async context =>
        {
            await ReplyAsync(context, new byte[EmptyMessage]);
            await Task.WhenAny(end.Task, Task.Delay(Timeout.Infinite, context.RequestAborted));
        });

        var measured = await PassAsync(server.Address(), async (user, ct) =>
        {
            using var call = Connect(user).AsyncDuplexStreamingCall(Streaming, null, default);
            await call.RequestStream.WriteAsync([], ct);
            await call.RequestStream.WriteAsync([], ct);
            await call.RequestStream.CompleteAsync();
            await call.ResponseStream.MoveNext(ct);
            var reading = endedBy == "busy client" ? Task.CompletedTask : call.ResponseStream.MoveNext(ct);
            await Task.Delay(300, ct);
            Action close = endedBy == "server" ? end.SetResult : call.Dispose;
            close();
            await Record.ExceptionAsync(() => reading);
        });

        Assert.Equal(hasGap, measured.Streams[Endpoint].Gap.Sum > 250_000_000);
    }

    [Theory]
    [InlineData("grpc:NotFound", "grpc:ResourceExhausted×1")]
    [InlineData("grpc:ResourceExhausted", "")]
    public async Task Call_ReplyOverTheClientsLimit_FailsUnlessThatIsExpected(string expected, string errors)
    {
        await using var server = await ServeAsync(context => ReplyAsync(context, [0, 0, 0, 0, 200, .. new byte[200]]));

        var measured = await SurviveAsync(server.Address(), async (user, _) =>
        {
            user.Expect(expected);
            await Assert.ThrowsAsync<RpcException>(() => GetAsync(Connect(user)));
        });

        Assert.Equal(errors, measured.Endpoints[Endpoint].Http.Errors.Text());
        Assert.Empty(measured.Streams);
    }

    [Fact]
    public async Task Call_Hedged_HasNoFailureAndOnlyTheWinnersTime()
    {
        var attempts = 0;
        var lost = new TaskCompletionSource();
        await using var server = await ServeAsync(async context =>
        {
            if (Interlocked.Increment(ref attempts) == 2)
            {
                await ReplyAsync(context, new byte[EmptyMessage]);
                return;
            }

            await Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted));
        });
        var hedging = new MethodConfig { Names = { MethodName.Default }, HedgingPolicy = new() { MaxAttempts = 2 } };

        var measured = await PassAsync(server.Address(), async (user, ct) =>
        {
            var handler = new ReportsFailure(lost) { InnerHandler = user.HttpHandler };
            var options = new GrpcChannelOptions { HttpHandler = handler, ServiceConfig = new() { MethodConfigs = { hedging } } };
            await GetAsync(GrpcChannel.ForAddress(user.Context.Target!, options).CreateCallInvoker());
            await lost.Task.WaitAsync(ct);
        });

        var http = measured.Endpoints[Endpoint].Http;
        Assert.Equal((2, 1, ""), (http.Requests, http.Total.Count, http.Errors.Text()));
    }

    [Fact]
    public async Task Call_SentAgain_IsNoStream()
    {
        var attempts = 0;
        await using var server = await ServeAsync(async context =>
        {
            if (Interlocked.Increment(ref attempts) == 1)
            {
                context.Features.GetRequiredFeature<IHttpResetFeature>().Reset(RefusedStream);
                return;
            }

            await ReplyAsync(context, new byte[EmptyMessage]);
        });

        var measured = await PassAsync(server.Address(), (user, _) => GetAsync(Connect(user)));

        Assert.Equal(1, measured.Endpoints[Endpoint].Http.Resent);
        Assert.Empty(measured.Streams);
    }

    private static CallInvoker Connect(VirtualUser user) => GrpcChannel
        .ForAddress(user.Context.Target!, new() { HttpHandler = user.HttpHandler, MaxReceiveMessageSize = 100 }).CreateCallInvoker();

    private static Task<byte[]> GetAsync(CallInvoker invoker) => invoker.AsyncUnaryCall(Unary, null, default, []).ResponseAsync;

    private static Task<WebApplication> ServeAsync(RequestDelegate answer) => KestrelAsync(
        async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null);
            await answer(context);
        },
        listen => listen.Protocols = HttpProtocols.Http2);

    private static async Task ReplyAsync(HttpContext context, byte[] body, StatusCode status = StatusCode.OK)
    {
        context.Response.ContentType = "application/grpc";
        await context.Response.Body.WriteAsync(body);
        context.Response.AppendTrailer("grpc-status", $"{(int)status}");
    }

    private sealed class ReportsFailure(TaskCompletionSource failed) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            try
            {
                return await base.SendAsync(request, ct);
            }
            catch
            {
                failed.SetResult();
                throw;
            }
        }
    }
}
