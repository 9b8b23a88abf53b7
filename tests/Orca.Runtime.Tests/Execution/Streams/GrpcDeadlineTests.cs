using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orca.Execution.Http;
using Orca.Plans;
using Orca.TestKit;
using Orca.Tests.Execution.Http;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Streams;

/// <summary>Calls that a server never replies to. The tests state the deadline and end the call, so that no real time matters.</summary>
public sealed class GrpcDeadlineTests
{
    private const string Passed = "1n", Distant = "1H", TimedOut = "TimeoutException×1";

    // More than the server's window takes.
    private const int Large = 4 << 20;

    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(message => message, message => message);

    [Theory]
    [InlineData(MethodType.Unary, true, Distant, "grpc:NotFound", TimedOut)]
    [InlineData(MethodType.Unary, true, Distant, "grpc:Cancelled", "")]
    [InlineData(MethodType.Unary, true, Passed, "grpc:Cancelled", TimedOut)]
    [InlineData(MethodType.Unary, true, Passed, "grpc:DeadlineExceeded", "")]
    [InlineData(MethodType.Unary, false, Distant, "grpc:Cancelled", "")]
    [InlineData(MethodType.Unary, false, Passed, "grpc:Cancelled", TimedOut)]
    [InlineData(MethodType.Unary, false, Passed, "grpc:DeadlineExceeded", "")]
    [InlineData(MethodType.ClientStreaming, true, Distant, "grpc:NotFound", "")]
    [InlineData(MethodType.ClientStreaming, true, Passed, "grpc:NotFound", TimedOut)]
    [InlineData(MethodType.ClientStreaming, true, Passed, "grpc:DeadlineExceeded", "")]
    public async Task Call_EndsWhileItSends_FailsIfAReplyIsDue(MethodType type, bool hasHeaders, string due, string expects, string errors)
    {
        using var end = new CancellationTokenSource();
        await using var server = await KestrelAsync(
            async context =>
            {
                await context.Request.Body.ReadExactlyAsync(new byte[100]);
                context.Response.ContentType = "application/grpc";
                await (hasHeaders ? context.Response.Body.FlushAsync() : end.CancelAsync());
                await Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted));
            },
            listen => listen.Protocols = HttpProtocols.Http2);

        var measured = await SurviveAsync(server.Address(), async (user, _) =>
        {
            user.Expect(expects);
            var handler = new EndsAfterHeaders(due, end) { InnerHandler = user.HttpHandler };
            await Assert.ThrowsAsync<RpcException>(() => CallAsync(user, handler, type, end.Token));
        });

        var http = measured.Endpoints["POST /shop.Cart/Get"].Http;
        Assert.Equal((1, errors), (http.Requests, http.Errors.Text()));
    }

    [Theory]
    [InlineData("grpc:Cancelled", "")]
    [InlineData("grpc:NotFound", "Interrupted×1")]
    [Trait("Duration", "Slow")]
    public async Task Call_EndsAfterItsIterationAndTheLoad_IsNoTimeout(string expects, string errors)
    {
        using var end = new CancellationTokenSource();
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = await KestrelAsync(
            context =>
            {
                arrived.SetResult();
                return Task.WhenAny(Task.Delay(Timeout.Infinite, context.RequestAborted));
            },
            listen => listen.Protocols = HttpProtocols.Http2);
        Task? call = null;
        var test = new FakeLoadTest
        {
            Run = async (user, ct) =>
            {
                user.Expect(expects);
                call ??= CallAsync(user, user.HttpHandler, MethodType.Unary, end.Token);
                await Task.WhenAll(arrived.Task, Task.Delay(500, ct));
            },
        };
        var setting = new Setting { Target = server.Address(), Grace = TimeSpan.FromMinutes(1) };
        await using var engine = RealEngine.Of(test, setting, new UsersStage(1, 1, TimeSpan.FromSeconds(5)));

        await engine.RunAsync();
        await end.CancelAsync();
        await Assert.ThrowsAsync<RpcException>(() => call!);

        var http = engine.Measured.Endpoints["POST /shop.Cart/Get"].Http;
        Assert.Equal((1, errors), (http.Requests, http.Errors.Text()));
    }

    [Fact]
    public void Parse_OneTimeInEachUnit_IsTheSame() => Fuzz.Run(100, random =>
    {
        var count = random.Next(28);
        string[] hours = [$"{count}H", $"{60 * count}M", $"{3_600 * count}S", $"{3_600_000 * count}m"];
        string[] milliseconds = [$"{1_000 * count}u", $"{1_000_000 * count}n"];

        Assert.All(hours, text => Assert.Equal(TimeSpan.FromHours(count), GrpcTimeout.Parse(text)));
        Assert.All(milliseconds, text => Assert.Equal(TimeSpan.FromMilliseconds(count), GrpcTimeout.Parse(text)));
    });

    [Theory]
    [InlineData("99999999H", true)]
    [InlineData("999999999H", false)]
    [InlineData("-1S", false)]
    [InlineData("1s", false)]
    [InlineData("S", false)]
    [InlineData(null, false)]
    public void Parse_AtTheLimits_TakesOnlyTheProtocolsForm(string? text, bool isValid) =>
        Assert.Equal(isValid, GrpcTimeout.Parse(text).HasValue);

    private static async Task CallAsync(VirtualUser user, HttpMessageHandler handler, MethodType type, CancellationToken ct)
    {
        var invoker = GrpcChannel.ForAddress(user.Context.Target!, new() { HttpHandler = handler }).CreateCallInvoker();
        var method = new Method<byte[], byte[]>(type, "shop.Cart", "Get", Bytes, Bytes);
        if (type == MethodType.Unary)
        {
            await invoker.AsyncUnaryCall(method, null, new(cancellationToken: ct), new byte[Large]);
            return;
        }

        using var call = invoker.AsyncClientStreamingCall(method, null, new(cancellationToken: ct));
        await call.RequestStream.WriteAsync([1], ct);
        await Task.WhenAny(call.RequestStream.WriteAsync(new byte[Large], ct));
        await call;
    }

    private sealed class EndsAfterHeaders(string timeout, CancellationTokenSource end) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            request.Headers.Add(GrpcTimeout.Header, timeout);
            var response = await base.SendAsync(request, ct);
            var body = await response.Content.ReadAsStreamAsync(ct);
            var reading = body.ReadExactlyAsync(new byte[1], end.Token);
            await end.CancelAsync();
            await reading;
            return response;
        }
    }
}
