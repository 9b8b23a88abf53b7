using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

public sealed class OwnClientTests
{
    [Fact]
    [Trait("Duration", "Slow")]
    public async Task RunAsync_FactoryClientHandlersAndServerInMemory_SendsAsTheCallingUser()
    {
        var (token, seen) = (TestContext.Current.CancellationToken, new ConcurrentQueue<(string Path, string Via)>());
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        await using var app = builder.Build();
        app.Run(context =>
        {
            seen.Enqueue((context.Request.Path, context.Request.Headers["X-Via"].ToString()));
            return context.Response.WriteAsync("ok");
        });
        await app.StartAsync(token);
        var services = new ServiceCollection();
        services.AddHttpClient("shop", client => client.BaseAddress = new("http://localhost/")).AddHttpMessageHandler(() => new Via("factory"));
        await using var provider = services.MeasureHttpClients().BuildServiceProvider();
        var shop = provider.GetRequiredService<IHttpClientFactory>().CreateClient("shop");
        using var folder = new TempFolder();

        var result = await LoadTest.Create()
            .Scenario("browse", Load.Iterations(10, users: 3).For(minutes: 1), async (user, ct) =>
            {
                await user.ThinkAsync(TimeSpan.FromMilliseconds(5));
                await user.StepAsync("get", ct => shop.GetStringAsync($"/{user.Id}", ct));
            })
            .HttpHandler(_ => new Via("outer"))
            .HttpHandler(user => new Via($"/{user.Id}"))
            .HttpTransport(app.GetTestServer().CreateHandler)
            .Plan(plan => plan.Limits(new() { Lateness = TimeSpan.FromSeconds(30), NotStarted = 1, Delivered = 0 }))
            .Results(leader => leader.Services.Configure<OrcaOptions>(options => options.Out = folder.Path))
            .RunAsync(token);

        Assert.Equal((10, 10), (result.EnsurePassed().Report!.Totals.Ok, seen.Count));
        Assert.All(seen, request => Assert.Equal($"factory,outer,{request.Path}", request.Via));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Duration", "Slow")]
    public async Task RunAsync_OneFactoryClientForTwoUsers_KeepsTheirSessionsApart(bool inMemory)
    {
        var (token, seen) = (TestContext.Current.CancellationToken, new ConcurrentQueue<string>());
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _ = inMemory ? builder.WebHost.UseTestServer() : builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var app = builder.Build();
        app.MapGet("/login/{user}", (HttpResponse response, string user) =>
        {
            response.Cookies.Append("session", user);
            response.Redirect($"/visit/{user}");
        });
        app.MapGet("/visit/{user}", (HttpRequest request, string user) => seen.Enqueue($"{user}: {request.Headers.Cookie}"));
        await app.StartAsync(token);
        var services = new ServiceCollection();
        services.AddHttpClient("shop", client => client.BaseAddress = new(inMemory ? "http://localhost/" : app.Urls.Single()));
        await using var provider = services.MeasureHttpClients().BuildServiceProvider();
        var shop = provider.GetRequiredService<IHttpClientFactory>().CreateClient("shop");
        using var folder = new TempFolder();
        var test = LoadTest.Create()
            .Scenario(
                "browse",
                Load.Iterations(10, users: 2).For(minutes: 1),
                start: (user, ct) => shop.GetStringAsync($"/login/{user.Id}", ct),
                run: async (user, _, ct) => await user.StepAsync("visit", ct => shop.GetStringAsync($"/visit/{user.Id}", ct)))
            .Plan(plan => plan.Limits(new() { Lateness = TimeSpan.FromSeconds(30), NotStarted = 1, Delivered = 0 }))
            .Results(leader => leader.Services.Configure<OrcaOptions>(options => options.Out = folder.Path));

        var result = await (inMemory ? test.HttpTransport(app.GetTestServer().CreateHandler) : test).RunAsync(token);

        Assert.Equal((10, 12), (result.EnsurePassed().Report!.Totals.Ok, seen.Count));
        Assert.Equal(["0: session=0", "1: session=1"], seen.Distinct().Order());
    }

    [Fact]
    public void MeasureHttpClients_BeforeAddHttpClient_SaysTheOrder() =>
        Assert.Contains("after AddHttpClient", Assert.Throws<InvalidOperationException>(new ServiceCollection().MeasureHttpClients).Message);

    private sealed class Via(string name) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            request.Headers.Add("X-Via", name);
            return base.SendAsync(request, ct);
        }
    }
}
