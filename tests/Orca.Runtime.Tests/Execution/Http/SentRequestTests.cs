using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orca.Execution.Connections;
using Orca.Execution.Http;
using Orca.Results.Facts;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

/// <summary>Checks what a server receives.</summary>
public class SentRequestTests
{
    [Fact]
    public async Task Headers_OfTestPlanAndOrca_ApplyInThatOrder()
    {
        await using var server = new LoopbackServer(_ => LoopbackServer.Ok(""));
        await using var other = new LoopbackServer(_ => LoopbackServer.Ok(""));
        var headers = new Dictionary<string, string> { ["X-A"] = "plan", ["X-B"] = "ö", ["accept"] = "", ["Authorization"] = "Bearer t" };

        await PassAsync(server.Address, http: new() { Headers = headers }, run: async (user, ct) =>
        {
            user.Http.DefaultRequestHeaders.Add("X-A", "test");
            await user.Http.GetAsync("/", ct);
            await user.Http.GetAsync(other.Address, ct);
        });

        Assert.Equal(["test", "Ã¶", null, "Bearer t", $"Orca/{OrcaVersion.Number}"], headers.Keys.Append("User-Agent").Select(server.Requests[0].Header));
        Assert.Null(other.Requests[0].Header("Authorization"));
    }

    [Fact]
    public async Task Redirect_CredentialsOfTheAddress_StayWithTheirOrigin()
    {
        await using var other = new LoopbackServer(_ => LoopbackServer.Ok(""));
        await using var server = new LoopbackServer(request => LoopbackServer.Redirect(302, request.Path == "/" ? $"http://{request.Header("Host")}/next" : $"//{other.Address.Authority}/"));

        await PassAsync(new($"http://me:p%40w@{server.Address.Authority}/"), (user, ct) => user.Http.GetAsync("/", ct));

        Assert.Equal(["Basic bWU6cEB3", "Basic bWU6cEB3", null], server.Requests.Concat(other.Requests).Select(request => request.Header("Authorization")));
    }

    [Fact]
    public async Task Redirect_TurnedOff_IsTheResponse()
    {
        await using var server = new LoopbackServer(_ => LoopbackServer.Redirect(302, "/"));

        var measured = await PassAsync(server.Address, (user, ct) => user.Http.GetAsync("/", ct), new() { Redirects = false });

        Assert.Equal((1, 0), (server.Requests.Count, measured.Requests().Failed));
    }

    [Theory]
    [InlineData("api/v2", "items", "/api/items went outside the target's path /api/v2. To stay inside it, end the target with a slash (/api/v2/), and write addresses without a slash at the start.")]
    [InlineData("api/", "/apis", "/apis went outside the target's path /api. To stay inside it, write addresses without a slash at the start.")]
    [InlineData("api/", "items", null)]
    [InlineData("api", "?page=2", null)]
    public async Task Address_LosesPathOfTheTarget_IsNoted(string target, string address, string? note)
    {
        await using var server = new LoopbackServer(_ => LoopbackServer.Ok(""));

        var measured = await PassAsync(new(server.Address, target), (user, ct) => user.Http.GetAsync(address, ct));

        Assert.Equal(note is null ? [] : [$"GET http://{server.Address.Authority}{note}"], measured.Notes.Values.Select(noted => noted.Sample));
    }

    [Fact]
    public async Task Version_OfThePlan_AppliesToOwnMessagesButNotToUpgrades()
    {
        await using var server = await KestrelAsync(context => context.Response.WriteAsync(context.Request.Protocol), listen => listen.Protocols = HttpProtocols.Http2);
        await using var sockets = await KestrelAsync(context => context.WebSockets.AcceptWebSocketAsync());

        await PassAsync(server.Address(), http: new() { Version = HttpVersion.Version20 }, run: async (user, ct) =>
        {
            Assert.Equal("HTTP/2", await (await user.Http.SendAsync(new(HttpMethod.Get, "/"), ct)).Content.ReadAsStringAsync(ct));
            using var socket = new ClientWebSocket();
            await socket.ConnectAsync(new($"ws://{sockets.Address().Authority}/"), user.Http, ct);
        });
    }

    [Fact]
    public async Task Proxy_WithCredentials_GetsEachRequestOnce()
    {
        await using var server = new LoopbackServer(_ => null);
        await using var proxy = new LoopbackServer(_ => LoopbackServer.Ok(""));

        await PassAsync(server.Address, (user, ct) => user.Http.GetAsync("/a", ct), new() { Proxy = $"http://me:pw@{proxy.Address.Authority}" });

        Assert.Equal([($"{server.Address}a", "Basic bWU6cHc=")], proxy.Requests.Select(request => (request.Path, request.Header("Proxy-Authorization"))));
    }

    [Theory]
    [InlineData(502, "The proxy couldn't reach localhost:5080", "Check the target's address, and the logs of proxy and target.")]
    [InlineData(403, "The proxy opened no connection to localhost:5080", "Check the proxy and its password")]
    public async Task Proxy_OpensNoTunnel_IsExplainedByItsStatus(int status, string what, string advice)
    {
        await using var proxy = new LoopbackServer(_ => $"HTTP/1.1 {status} No\r\nContent-Length: 0\r\n\r\n");

        var measured = await RunAsync(
            new("https://localhost:5080/"), (user, ct) => user.Http.GetAsync("/a", ct), new() { Proxy = $"{proxy.Address}" });

        var cause = FailureCause.FindAmong([measured.Requests()], measured)!;
        Assert.StartsWith(what, cause.What);
        Assert.StartsWith(advice, cause.Advice.Text);
    }

    [Theory]
    [InlineData("GET", 1, 1, "")]
    [InlineData("PUT", 1, 1, "")]
    [InlineData("GET", 9, 1, "HttpRequestException.ResponseEnded×1")]
    [InlineData("POST", 1, 0, "KeepAlive×1")]
    public async Task Request_CrossesCloseOfUsedConnection_IsResentOnceIfIdempotent(string method, int closes, int resent, string errors)
    {
        await using var server = new LoopbackServer(request => request.Path == "/second" && closes-- > 0 ? null : LoopbackServer.Ok(new('x', 200_000)));

        var measured = await RunAsync(server.Address, async (user, ct) =>
        {
            await user.Http.GetAsync("/first", ct);
            await user.Http.SendAsync(new(new(method), "/second") { Content = method == "GET" ? null : JsonContent.Create(1) }, ct);
        });

        var http = measured.Requests();
        Assert.Equal((2 + resent, 2, resent, errors), (server.Requests.Count, http.Requests, http.Resent, http.Errors.Text()));
        Assert.Equal(server.Connections, measured.Connections!.Connect.Count);
    }

    [Fact]
    public void KeepAlive_ClosesAndSurvivals_TeachTheIdleTimeout()
    {
        var (keepAlive, second) = (new KeepAlive(), TimeSpan.FromSeconds(1));

        keepAlive.Closed(second / 100);
        Assert.False(keepAlive.IsAboutToClose(second));
        keepAlive.Closed(second);
        Assert.Equal((false, true), (keepAlive.IsAboutToClose(second / 2), keepAlive.IsAboutToClose(second * 0.9)));
        keepAlive.Survived(second * 5);
        keepAlive.Closed(second);
        Assert.False(keepAlive.IsAboutToClose(second));
    }

    [Fact]
    public async Task Handler_SendsAMessageTwice_BothCountInTheStepWithCurrentCookies()
    {
        var visits = 0;
        await using var server = new LoopbackServer(_ => LoopbackServer.Ok("", $"Set-Cookie: visit={++visits}\r\n"));

        var measured = await RunAsync(server.Address, iterations: 2, setUp: context => context.AddHttpHandler(_ => new Twice()), run: async (user, _) =>
            await user.StepAsync("get", (step, ct) => step.Http.GetAsync("/", ct)));

        Assert.Equal([null, "visit=1", "visit=2", "visit=3"], server.Requests.Select(request => request.Header("Cookie")));
        Assert.Equal(4, measured.Steps["get"].Http!.Requests);
    }

    [Fact]
    public void Exchange_WithBodies_HasHeadersAndText()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "http://me:pw@shop.test/cart?a=1") { Content = new ByteArrayContent("one\ntwo"u8.ToArray()), Headers = { { "X-A", "1" } } };
        using var response = new HttpResponseMessage(HttpStatusCode.BadRequest);

        Assert.Equal(
            "> POST http://shop.test/cart?a=1 HTTP/1.1\n> X-A: 1\n>\n> one\n> two\n< HTTP/1.1 400 Bad Request\n<\n< no [2J",
            RequestText.Exchange(request, response, "no\e[2J"));
    }

    private sealed class Twice : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            (await base.SendAsync(request, ct)).Dispose();
            return await base.SendAsync(request, ct);
        }
    }
}
