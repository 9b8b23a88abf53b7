using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Plans;

namespace Orca.Tests.App;

/// <summary>A real Blazor server with the components of this folder.</summary>
public sealed class Server(WebApplication app) : IAsyncDisposable
{
    private static readonly string? Name = typeof(Shop).Assembly.GetName().Name;

    public Shop Shop { get; } = app.Services.GetRequiredService<Shop>();

    public string Origin => app.Urls.First();

    /// <summary>Gets or sets the clock of the runs against this server.</summary>
    public TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>Gets what sends a message to all circuits, past Blazor.</summary>
    public IClientProxy Circuits => ((IHubContext)app.Services.GetRequiredService(typeof(IHubContext<>).MakeGenericType(
        typeof(CircuitOptions).Assembly.GetType("Microsoft.AspNetCore.Components.Server.ComponentHub")!))).Clients.All;

    public static async Task<Server> StartAsync(Mode mode = Mode.PerPage, Action<WebApplication>? configure = null)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ApplicationName = Name });
        var shop = new Shop(mode);
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(shop).AddSingleton<CircuitHandler>(shop).AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddRazorComponents().AddInteractiveServerComponents();
        builder.Services.AddRazorPages();
        var app = builder.Build();
        app.Use((context, next) =>
        {
            shop.Requests.Enqueue($"{context.Request.Method} {context.Request.Path}");
            return next(context);
        });
        configure?.Invoke(app);
        app.UseAntiforgery();
        app.MapPost("/leave", (IFormCollection form) => Microsoft.AspNetCore.Http.Results.Redirect($"/about?{shop.Log(form["why"])}"));
        app.MapRazorPages();
        app.MapRazorComponents<Document>().AddInteractiveServerRenderMode();
        await app.StartAsync();
        return new(app);
    }

    public LoadTest Test(TimeSpan? timeout = null) =>
        LoadTest.Create().Target(Origin).Plan(plan => plan.Http(new HttpSettings { Timeout = timeout ?? TimeSpan.FromMinutes(2) }))
            .Results(leader => leader.Services.AddSingleton(Clock));

    public Task<LoadTestResult> RunAsync(Func<VirtualUser, CancellationToken, Task> visit, int times = 1, TimeSpan? timeout = null) =>
        Test(timeout).Scenario("visit", Load.Iterations(times, users: 1).For(minutes: 10), visit)
            .RunAsync(TestContext.Current.CancellationToken);

    /// <summary>Runs one iteration on a page, and throws what it throws.</summary>
    public async Task<LoadTestResult> VisitAsync(string address, Func<WebPage, CancellationToken, Task> act, TimeSpan? timeout = null)
    {
        Task? visit = null;
        var result = await RunAsync((user, ct) => visit = OpenAsync(user, ct), timeout: timeout);
        await visit!;
        Assert.Equal(1, result.Report!.Totals.Ok);
        return result;

        async Task OpenAsync(VirtualUser user, CancellationToken ct) => await act(await user.OpenBlazorAsync(address, ct), ct);
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}
