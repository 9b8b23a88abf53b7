using System.Collections.Concurrent;
using System.Net;
using System.Net.WebSockets;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orca.Plans;

namespace Orca.Tests.Execution.Http;

/// <summary>Two users log in through a redirect. However they plug in a client, each keeps its own session.</summary>
public sealed class UserSessionTests
{
    private static readonly string[] OwnSessions = ["0: session=0", "1: session=1"];

    private readonly ConcurrentQueue<string> _seen = new();
    private readonly TaskCompletionSource _bothLoggedIn = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _logins;

    [Theory]
    [InlineData(nameof(HttpClientHandler))]
    [InlineData(nameof(SocketsHttpHandler))]
    [InlineData(nameof(DelegatingHandler))]
    public async Task Transport_WithItsOwnCookiesAndRedirects_KeepsTheSessionsApart(string kind)
    {
        HttpMessageHandler transport = kind switch
        {
            nameof(HttpClientHandler) => new HttpClientHandler(),
            nameof(SocketsHttpHandler) => new SocketsHttpHandler(),
            _ => new PassOn { InnerHandler = new HttpClientHandler() },
        };

        await RunAsync((user, ct) => VisitAsync(user, user.Http, user.Http, ct), context => context.UseHttpTransport(transport));

        Assert.Equal(OwnSessions, _seen.Order());
    }

    [Fact]
    public async Task Transport_WithCookiesInItsContainer_GivesThemToEveryUser()
    {
        var transport = new HttpClientHandler();
        transport.CookieContainer.Add(new Uri("http://127.0.0.1/"), new Cookie("consent", "yes"));

        await RunAsync((user, ct) => VisitAsync(user, user.Http, user.Http, ct), context => context.UseHttpTransport(transport));

        Assert.Equal(["0: consent=yes; session=0", "1: consent=yes; session=1"], _seen.Order());
    }

    [Fact]
    public async Task Transport_ThatHasSentRequests_IsNamedInTheReport()
    {
        await using var server = await HttpRun.KestrelAsync(AnswerAsync);
        var transport = new HttpClientHandler();
        using var client = new HttpClient(transport, disposeHandler: false);
        await client.GetAsync(server.Address(), TestContext.Current.CancellationToken);

        var measured = await HttpRun.RunAsync(
            server.Address(), (user, ct) => user.Http.GetAsync("/", ct), setUp: context => context.UseHttpTransport(transport));

        Assert.Contains("the users may have shared a session", measured.Notes["transport sessions"].Sample, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task OwnClientAndHandlers_LogInWithOneAndVisitWithTheOther_ShareTheUsersSession(bool ownLogsIn)
    {
        await RunAsync(
            async (user, ct) =>
            {
                using var own = new HttpClient(user.HttpHandler) { BaseAddress = user.Context.Target };
                await VisitAsync(user, ownLogsIn ? own : user.Http, ownLogsIn ? user.Http : own, ct);
            },
            context => context.AddHttpHandler(_ => new PassOn()));

        Assert.Equal(OwnSessions, _seen.Order());
    }

    [Fact]
    public async Task StepHttp_CookieAndTokenOfALoginStep_ReachAllClientsOfThatUser()
    {
        await RunAsync(async (user, ct) =>
        {
            await user.StepAsync("login", async (step, ct) =>
            {
                await LogInAsync(user, step.Http, ct);
                step.Http.DefaultRequestHeaders.Add("Authorization", $"token-{user.Id}");
            });
            await user.Http.GetAsync($"/visit/{user.Id}", ct);
            await user.StepAsync("outer", async ct =>
                await user.StepAsync("inner", async (step, ct) => await step.Http.GetAsync($"/visit/{user.Id}", ct)));
        });

        Assert.Equal(["0: session=0token-0", "0: session=0token-0", "1: session=1token-1", "1: session=1token-1"], _seen.Order());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task WebSocket_ThroughTheUsersClient_HasTheUsersSession(bool withTransport)
    {
        await RunAsync(
            async (user, ct) =>
            {
                await LogInAsync(user, user.Http, ct);
                using var socket = new ClientWebSocket();
                var address = new UriBuilder(user.Context.Target!) { Scheme = "ws", Path = $"/visit/{user.Id}" };
                await socket.ConnectAsync(address.Uri, user.Http, ct);
            },
            withTransport ? context => context.UseHttpTransport(new HttpClientHandler()) : null);

        Assert.Equal(OwnSessions, _seen.Order());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task GrpcChannel_OnTheUsersHandlerOrClient_HasTheUsersSession(bool onHandler)
    {
        await RunAsync(
            async (user, ct) =>
            {
                await LogInAsync(user, user.Http, ct);
                GrpcChannelOptions options = onHandler ? new() { HttpHandler = user.HttpHandler } : new() { HttpClient = user.Http };
                using var channel = GrpcChannel.ForAddress(user.Context.Target!, options);
                var bytes = Marshallers.Create<byte[]>(message => message, message => message);
                var method = new Method<byte[], byte[]>(MethodType.Unary, "visit", $"{user.Id}", bytes, bytes);
                await channel.CreateCallInvoker().AsyncUnaryCall(method, null, new(cancellationToken: ct), []);
            },
            overHttp2: true);

        Assert.Equal(OwnSessions, _seen.Order());
    }

    private async Task RunAsync(
        Func<VirtualUser, CancellationToken, Task> run, Action<LoadTestContext>? setUp = null, bool overHttp2 = false)
    {
        var protocols = overHttp2 ? HttpProtocols.Http2 : HttpProtocols.Http1;
        await using var server = await HttpRun.KestrelAsync(AnswerAsync, listen => listen.Protocols = protocols);
        var http = new HttpSettings { Version = overHttp2 ? HttpVersion.Version20 : HttpVersion.Version11 };
        var measured = await HttpRun.RunAsync(server.Address(), run, http, iterations: 2, users: 2, setUp);
        Assert.Empty(measured.Errors);
    }

    private async Task VisitAsync(VirtualUser user, HttpClient logsIn, HttpClient visits, CancellationToken ct)
    {
        await LogInAsync(user, logsIn, ct);
        await visits.GetAsync($"/visit/{user.Id}", ct);
    }

    private async Task LogInAsync(VirtualUser user, HttpClient client, CancellationToken ct)
    {
        await client.GetAsync($"/login/{user.Id}", ct);
        if (Interlocked.Increment(ref _logins) == 2)
        {
            _bothLoggedIn.SetResult();
        }

        await _bothLoggedIn.Task.WaitAsync(ct);
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        switch (request.Path.Value!.Split('/'))
        {
            case [_, "login", var user]:
                response.Cookies.Append("session", user);
                response.Redirect("/");
                break;
            case [_, "visit", var user]:
                _seen.Enqueue($"{user}: {request.Headers.Cookie}{request.Headers.Authorization}");
                break;
        }

        if (context.WebSockets.IsWebSocketRequest)
        {
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
        }
        else if (request.ContentType == "application/grpc")
        {
            await request.Body.CopyToAsync(Stream.Null);
            response.ContentType = request.ContentType;
            response.AppendTrailer("grpc-status", "0");
            await response.Body.WriteAsync(new byte[5]);
        }
    }

    private sealed class PassOn : DelegatingHandler;
}
