using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.SignalR;
using Orca.Blazor.Circuits;
using Orca.Tests.App;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class CircuitTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Throw", "CircuitException", "The circuit of /faults has ended with an error: 'There was an unhandled exception")]
    [InlineData("Caught", "ErrorBoundaryException", "An error boundary on /faults has caught an exception.")]
    [InlineData("Ask", "CircuitException", "The test may be at fault: Orca had guessed the answer to Screen.isWide. Set it with Answer.")]
    [InlineData("Huge", "PageLimitException", "/faults exceeds the limit of 10 MB for one message of its circuit.")]
    [InlineData("Deep", "PageLimitException", "/faults exceeds the limit of 1,000 nested tags and components.")]
    [InlineData("Many", "PageLimitException", "/faults exceeds the limit of 50 MB of memory for its elements.")]
    public async Task Circuit_ThatFails_FailsOnlyItsIteration(string text, string kind, string message)
    {
        await using var server = await Server.StartAsync();
        var (turn, failure) = (0, default(Exception));

        var result = await server.Test().Scenario("visit", Load.Iterations(2, users: 2).For(minutes: 10), async (user, ct) =>
        {
            var page = await user.OpenBlazorAsync("/faults", until: "Throw", ct);
            var click = page.ClickAsync(Interlocked.Increment(ref turn) == 1 ? text : "Later", until: "Started", ct);
            await click.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.CompareExchange(ref failure, click.Exception?.InnerException, null);
            await click;
        }).RunAsync(Ct);

        Assert.Equal((1, 1), (result.Report!.Totals.Ok, result.Report.Totals.Failed));
        Assert.Equal(kind, failure!.GetType().Name);
        Assert.Contains(message, failure.Message);
        Assert.Equal((2, 2), (server.Shop.Opened, server.Shop.Closed));
    }

    [Fact]
    public async Task Error_AfterTheLastAction_FailsTheIteration()
    {
        await using var server = await Server.StartAsync();

        var result = await server.RunAsync(async (user, ct) =>
        {
            var page = await user.OpenBlazorAsync("/faults", until: "Throw", ct);
            await page.ClickAsync("Later", until: "Started", ct);
            server.Shop.Release();
            await WaitAsync(() => ((Blazor.BlazorTab)page.Interactivity!).Screen.Failure is not null, ct);
        });

        Assert.Contains("CircuitException: The circuit of /faults has ended with an error", result.Report!.Sentence.Text);
    }

    [Fact]
    public async Task Filling_ThatNoActionSends_FailsTheIteration()
    {
        await using var server = await Server.StartAsync();

        var result = await server.RunAsync(async (user, ct) =>
        {
            var page = await user.OpenBlazorAsync("/order", until: "Customer", ct);
            await page.Fill("Quantity", "12").WaitForTextAsync("Order 1 to 9.", ct);
            page.Fill("Customer", "Ada");
        });

        Assert.Contains("What was filled into 'Customer' was never sent.", result.Report!.Sentence.Text);
        Assert.Equal(1, result.Step("Wait for Order 1 to 9.").Ok);
    }

    [Fact]
    public async Task Page_OfTheStart_LivesWithItsUserWhichStartsAgainAfterAnError()
    {
        await using var server = await Server.StartAsync();

        var result = await server.Test().Scenario(
            "visit",
            Load.Iterations(5, users: 1).For(minutes: 10),
            start: (user, ct) => user.OpenBlazorAsync("/faults", until: "Throw", ct),
            run: (user, page, ct) => page.Answer("Screen.isWide", user.Iteration % 2 == 0)
                .ClickAsync(user.Iteration == 2 ? "Throw" : "Ask", until: $"Wide: {user.Iteration % 2 == 0}", ct)).RunAsync(Ct);

        Assert.Equal((4, 1), (result.Report!.Totals.Ok, result.Report.Totals.Failed));
        Assert.Equal((2, 2), (server.Shop.Opened, server.Shop.Closed));
    }

    [Fact]
    public async Task Run_ThatIsCutShort_LeavesNoCircuit()
    {
        await using var server = await Server.StartAsync();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var waiting = 0;

        await server.Test().Plan(plan => plan.Grace(TimeSpan.Zero)).Scenario("visit", Load.Users(3).For(minutes: 10), async (user, ct) =>
        {
            var page = await user.OpenBlazorAsync("/counter", until: "live", ct);
            await (Interlocked.Increment(ref waiting) == 3 ? stop.CancelAsync() : Task.CompletedTask);
            await page.Think(seconds: 500).ClickAsync("Add", ct);
        }).RunAsync(stop.Token);

        await WaitAsync(() => server.Shop.Closed == 3, Ct);
        Assert.Equal(3, server.Shop.Opened);
    }

    [Fact]
    public async Task Circuit_WithoutRoots_EndsAndAnotherStartsLater()
    {
        await using var server = await Server.StartAsync();

        await server.VisitAsync("/counter", async (page, ct) =>
        {
            await page.ClickAsync("About", until: "About us", ct);
            await WaitAsync(() => server.Shop.Closed == 1, ct);
            await page.ClickAsync("Counter", until: "live", ct);
        });

        Assert.Equal((2, 2), (server.Shop.Opened, server.Shop.Closed));
    }

    [Fact]
    public async Task Browser_ForItsPage_HasStateStorageModulesAndAViewport()
    {
        await using var server = await Server.StartAsync();
        List<string> texts = [];

        await server.RunAsync(times: 2, visit: async (user, ct) =>
        {
            var page = await user.Answer("zone", new { Name = "UTC" })
                .OpenBlazorAsync("/browser", until: $"Visit {user.Iteration + 1}.", ct);
            texts.Add(page.Read("main p") + page.ReadAll("main p")[^1]);
        });

        Assert.Equal(["Visit 1. Zone UTC. Loaded once.Row 23.", "Visit 2. Zone UTC. Loaded once.Row 23."], texts);
        Assert.Equal(2, server.Shop.Logged.Count);
    }

    [Fact]
    public async Task Prerendered_WithoutACircuit_ProvesNothing()
    {
        await using var server = await Server.StartAsync(configure: app => app.Map("/_blazor/negotiate", hub => hub.Run(context =>
            Task.FromResult(context.Response.StatusCode = 503))));

        var blazor = await server.RunAsync((user, ct) => user.OpenBlazorAsync("/counter", until: "Count: 0", ct));
        var plain = await server.RunAsync((user, ct) => user.OpenPageAsync("/counter", ct));

        Assert.Equal((1, 1), (blazor.Report!.Totals.Failed, plain.Report!.Totals.Ok));
        Assert.Contains("circuit-not-opened", plain.Codes());
    }

    [Fact]
    public async Task Message_OverTheServersLimit_IsNamedAsTheCause()
    {
        await using var server = await Server.StartAsync();

        var error = await Assert.ThrowsAsync<ConnectionLostException>(
            () => server.VisitAsync("/order", (page, ct) => page.Fill("Customer", new string('a', 40_000)).ClickAsync("Save", ct)));

        Assert.EndsWith("bytes. By default, Blazor takes 32,768.", error.Message);
    }

    [Theory]
    [InlineData("JS.RenderBatch", "Orca can't read JS.RenderBatch for /counter: it points beyond its end.")]
    [InlineData("JS.Teleport", "Orca can't read JS.Teleport for /counter: it doesn't know this message.")]
    public async Task Message_ThatOrcaCantRead_FailsWithTheVersionsThatItKnows(string method, string message)
    {
        await using var server = await Server.StartAsync();

        var error = await Assert.ThrowsAsync<CircuitException>(() => server.VisitAsync("/counter", async (page, ct) =>
        {
            await server.Circuits.SendAsync(method, 99L, new byte[] { 1, 2, 3 }, ct);
            await page.ClickAsync("Add", until: "Never", ct);
        }));

        Assert.Equal($"{message} Orca knows the protocol blazorpack 1, as .NET 8 to 11 use it.", error.Message);
    }

    [Fact]
    public async Task Pause_AskedForByTheServer_FailsByThatName()
    {
        await using var server = await Server.StartAsync();

        var error = await Assert.ThrowsAsync<CircuitPausedException>(() => server.VisitAsync("/counter", async (page, ct) =>
        {
            await server.Circuits.SendAsync("JS.RequestPause", ct);
            await page.ClickAsync("Add", until: "Never", ct);
        }));

        Assert.StartsWith("The server has paused the circuit of /counter", error.Message);
    }

    [Fact]
    public async Task Calls_OfBlazorItself_GetABooleanOrCountAsGuesses()
    {
        await using var server = await Server.StartAsync();

        var error = await Assert.ThrowsAsync<CircuitException>(() => server.VisitAsync("/forms", async (page, ct) =>
        {
            await page.ClickAsync("Follow", until: "Follows: True", ct);
            await page.ClickAsync("Teleport", until: "Never", ct);
        }));

        Assert.Contains("Orca had guessed the answer to Blazor._internal.Teleport.isReady.", error.Message);
    }

    [Fact]
    public async Task EnsureText_AfterAClick_QuotesWhatChanged()
    {
        await using var server = await Server.StartAsync();

        var error = await Assert.ThrowsAsync<MissingTextException>(() => server.VisitAsync("/counter", async (page, ct) =>
        {
            await page.ClickAsync("Add", until: "Count: 1", ct);
            page.EnsureText("Saved");
        }));

        Assert.Equal("No text 'Saved' on /counter. Since the last action, it shows 'Count: 1, live'.", error.Message);
    }

    [Theory]
    [InlineData("auto", null)]
    [InlineData("webassembly", "/counter runs in WebAssembly, which Orca doesn't run. Record a visit with orca record")]
    public async Task Root_OfAnotherType_UsesTheServerOrIsOutOfReach(string type, string? message)
    {
        await using var server = await Server.StartAsync(configure: app => app.UseWhen(
            context => context.Request.Path == "/counter",
            branch => branch.Use(async (context, next) =>
            {
                (var body, context.Response.Body) = (context.Response.Body, new MemoryStream());
                await next(context);
                var html = Encoding.UTF8.GetString(((MemoryStream)context.Response.Body).ToArray());
                await body.WriteAsync(Encoding.UTF8.GetBytes(html.Replace("\"type\":\"server\"", $"\"type\":\"{type}\"")));
            })));

        var error = await Record.ExceptionAsync(() => server.VisitAsync("/counter", (page, ct) => page.ClickAsync("Add", "Count: 1", ct)));

        Assert.Equal(message, error?.Message[..(message?.Length ?? ^0)]);
    }

    [Fact]
    public async Task Circuit_WithoutWebSockets_FallsBackToLongPolling()
    {
        await using var server = await Server.StartAsync(configure: app => app.Use((context, next) =>
            context.Request.Headers.Upgrade.Count > 0 ? Task.FromResult(context.Response.StatusCode = 404) : next(context)));

        await server.VisitAsync("/counter", (page, ct) => page.ClickAsync("Add", until: "Count: 1", ct));

        Assert.Equal((1, 1), (server.Shop.Opened, server.Shop.Closed));
    }

    private static async Task WaitAsync(Func<bool> isMet, CancellationToken ct)
    {
        for (var left = 3_000; !isMet(); left--)
        {
            Assert.NotEqual(0, left);
            await Task.Delay(20, ct);
        }
    }
}
