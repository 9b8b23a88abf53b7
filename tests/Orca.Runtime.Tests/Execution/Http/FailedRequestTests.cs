using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

public class FailedRequestTests : IAsyncDisposable
{
    private readonly LoopbackServer _server = new(request => $"HTTP/1.1 {request.Path[1..]} X\r\nLocation: /302\r\nContent-Length: 3\r\n\r\nwhy");

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Theory]
    [InlineData(200, "100", "", "")]
    [InlineData(404, "5xx", "404×1", "HTTP 404×1")]
    [InlineData(404, "404", "", "")]
    [InlineData(499, "4xx", "", "")]
    [InlineData(500, "4xx", "500×1", "HTTP 500×1")]
    [InlineData(503, "500", "503×1", "HTTP 503×1")]
    [InlineData(502, "5xx", "", "")]
    [InlineData(999, "599", "999×1", "HTTP 999×1")]
    [InlineData(302, "3xx", "TooManyRedirects×1", "TooManyRedirects×1")]
    public async Task Status_ExpectedOrNot_FailsRequestStepAndIteration(int status, string expect, string request, string work)
    {
        var seen = 0;

        var measured = await RunAsync(_server.Address, async (user, _) => seen = (int)(await user.StepAsync("get", ct => user.Http.GetAsync($"/{status}", ct))).StatusCode, new() { Expect = [expect] });

        var step = measured.Steps["get"];
        Assert.Equal((status, request, work, work), (seen, step.Http!.Errors.Text(), step.Errors.Text(), measured.Errors.Text()));
    }

    [Fact]
    public async Task Status_TestThrows_KeepsTheKindOfTheException()
    {
        var measured = await RunAsync(_server.Address, async (user, _) => await user.StepAsync("get", ct => user.Http.GetStringAsync("/500", ct)));

        Assert.Equal(("HttpRequestException×1", "HttpRequestException×1"), (measured.Errors.Text(), measured.Steps["get"].Errors.Text()));
        Assert.EndsWith("/500\nwhy", measured.Steps["get"].Http!.Errors["500"].Sample);
    }

    [Fact]
    public async Task Expect_InStepIterationOrStart_EndsWithIt()
    {
        var measured = await RunAsync(_server.Address, iterations: 2, start: (user, ct) =>
        {
            user.Expect(404);
            return user.StepAsync("start", ct => user.Http.GetAsync("/500", ct)).AsTask();
        }, run: async (user, ct) =>
        {
            await user.StepAsync("expects", (step, ct) =>
            {
                step.Expect(404);
                return user.Http.GetAsync("/404", ct);
            });
            await user.StepAsync("doesn't", ct => user.Http.GetAsync("/404", ct));
            user.Expect("4xx");
            await user.Http.GetAsync("/404", ct);
        });

        Assert.Equal((0, 2, 0), (measured.Steps["expects"].Http!.Failed, measured.Steps["doesn't"].Http!.Failed, measured.Requests().Failed));
        Assert.Equal("HTTP 404×2", measured.Errors.Text());
    }

    [Fact]
    public async Task NameNextRequest_TwoRequests_NamesTheFirst()
    {
        var measured = await PassAsync(_server.Address, async (user, ct) =>
        {
            user.NameNextRequest("search");
            await user.Http.GetAsync("/200", ct);
            await user.Http.GetAsync("/201", ct);
        });

        Assert.Equal((1, 1), (measured.Endpoints["search"].Http.Statuses[200], measured.Endpoints["GET /{id}"].Http.Statuses[201]));
    }

    [Theory]
    [InlineData(0, true, "grpc:OK", "", "")]
    [InlineData(5, true, "grpc:OK", "grpc:NotFound×1", "RpcException.NotFound×1")]
    [InlineData(3, false, "grpc:NotFound", "grpc:InvalidArgument×1", "RpcException.InvalidArgument×1")]
    [InlineData(5, false, "grpc:NotFound", "", "RpcException.NotFound×1")]
    public async Task Grpc_StatusInTrailersOrHeaders_CountsByIt(int code, bool hasTrailers, string expect, string request, string iteration)
    {
        await using var server = await KestrelAsync(
            async context =>
            {
                context.Response.ContentType = "application/grpc";
                await context.Request.Body.CopyToAsync(hasTrailers ? context.Response.Body : Stream.Null);
                Action<string, Microsoft.Extensions.Primitives.StringValues> add = hasTrailers ? context.Response.AppendTrailer : context.Response.Headers.Append;
                add("grpc-status", $"{code}");
            },
            listen => listen.Protocols = HttpProtocols.Http2);
        var bytes = Marshallers.Create(message => message, message => message);

        var measured = await RunAsync(server.Address(), async (user, ct) =>
        {
            user.Expect(expect);
            using var channel = GrpcChannel.ForAddress(server.Address(), new() { HttpHandler = user.HttpHandler });
            await channel.CreateCallInvoker().AsyncUnaryCall(new Method<byte[], byte[]>(MethodType.Unary, "shop.Cart", "Get", bytes, bytes), null, new(cancellationToken: ct), [1]);
        });

        Assert.Equal((1, request, iteration), (measured.Requests().GrpcStatuses[code], measured.Requests().Errors.Text(), measured.Errors.Text()));
    }
}
