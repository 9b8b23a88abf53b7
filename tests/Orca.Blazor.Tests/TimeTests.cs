using Orca.Tests.App;

namespace Orca.Tests;

// A busy machine can only make these times longer. The long part 'blazor' holds them within a tenth.
[Trait("Duration", "Slow")]
public sealed class TimeTests
{
    // A histogram keeps three digits.
    private static readonly double Planted = 0.99 * Shop.Delay.TotalMilliseconds;

    public static TheoryData<Mode, string> Delays => new()
    {
        { Mode.PerPage, "Await" }, { Mode.PerPage, "Child" }, { Mode.PerPage, "AfterRender" }, { Mode.PerPage, "Forget" },
        { Mode.PerPage, "Navigate" }, { Mode.PerPage, "Loading" }, { Mode.Global, "Navigate" }, { Mode.Global, "Loading" },
    };

    public static TheoryData<Mode, string> DelaysAfterTheHandler => new(Delays.Where<TheoryDataRow<Mode, string>>(
        row => row.Data is not (_, "Await")));

    [Theory]
    [MemberData(nameof(Delays))]
    public async Task Click_WithUntil_LastsThePlantedDelay(Mode mode, string text)
    {
        await using var server = await Server.StartAsync(mode);

        var result = await VisitAsync(server, (page, ct) => page.ClickAsync(text, until: "Done", ct));

        Assert.True(result.Step(text).Service!.Min >= Planted);
        Assert.DoesNotContain("renders-late", result.Codes());
    }

    [Fact]
    public async Task Click_WithoutUntilOnAHandlerThatAwaits_LastsThePlantedDelay()
    {
        await using var server = await Server.StartAsync();

        var result = await VisitAsync(server, (page, ct) => page.ClickAsync("Await", ct));

        Assert.True(result.Step("Await").Service!.Min >= Planted);
        Assert.DoesNotContain("renders-late", result.Codes());
    }

    // The server holds the last render back until the click has ended, so their order is certain.
    [Theory]
    [MemberData(nameof(DelaysAfterTheHandler))]
    public async Task Click_WithoutUntilThatEndsBeforeTheLastRender_Warns(Mode mode, string text)
    {
        await using var server = await Server.StartAsync(mode);
        server.Shop.HoldsDelays = true;

        var result = await VisitAsync(server, async (page, ct) =>
        {
            await page.ClickAsync(text, ct);
            server.Shop.Release();
            while (!page.Text.Contains("Done", StringComparison.Ordinal))
            {
                await Task.Delay(20, ct);
            }
        });

        Assert.Contains($"The time of '{text}' in 'visit' may be too short", result.Report!.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Silence_AfterAClick_IsThinkTime()
    {
        await using var server = await Server.StartAsync();
        var elapsed = TimeSpan.Zero;

        var result = await VisitAsync(server, async (page, ct) =>
        {
            var began = TimeProvider.System.GetTimestamp();
            await page.ClickAsync("Nothing", ct);
            elapsed = TimeProvider.System.GetElapsedTime(began);
        });

        Assert.True(result.Step("Nothing").Service!.Max <= elapsed.TotalMilliseconds - 90);
        Assert.DoesNotContain("renders-late", result.Codes());
    }

    [Fact]
    public async Task Timer_ThatNeverStops_IsAcknowledgedAndWarnedOf()
    {
        await using var server = await Server.StartAsync();

        var result = await VisitAsync(server, async (page, ct) =>
        {
            await page.ClickAsync("Timer", ct);
            var ticks = server.Shop.Logged.Count + 30;
            while (int.Parse(page.Match(@"Tick (\d+)", page.Text), provider: null) < ticks)
            {
                await Task.Delay(20, ct);
            }
        });

        Assert.Contains("renders-late", result.Codes());
    }

    [Theory]
    [InlineData("Ready", "/delays showed 'Ready' before 'Nothing', and hasn't changed within 3 s. Wait for a new text.")]
    [InlineData("Done", "No text 'Done' on /delays within 3 s. The last action changed no text. The page shows 'Await")]
    public async Task Until_ThatNoChangeShows_FailsAtTheTimeout(string until, string message)
    {
        await using var server = await Server.StartAsync();
        await server.VisitAsync("/delays", (_, _) => Task.CompletedTask);
        var (timeout, timers) = (TimeSpan.FromSeconds(3), new DrivenTimers());
        server.Clock = timers;

        // One case keeps the real timeout.
        var error = await Assert.ThrowsAsync<TimeoutException>(() => server.VisitAsync(
            "/delays", (page, ct) => until == "Done" ? page.ClickAsync("Nothing", until, ct) : DriveAsync(page, ct), timeout));

        Assert.StartsWith(message, error.Message);

        // The time is up as soon as the server has answered the click.
        async Task DriveAsync(WebPage page, CancellationToken ct)
        {
            var before = HeardAt(page);
            var click = timers.DriveAsync(() => page.ClickAsync("Nothing", until, ct));
            while (!click.IsCompleted)
            {
                timers.Advance(HeardAt(page) == before ? TimeSpan.Zero : timeout);
                await Task.Delay(20, ct);
            }

            await click;
        }

        static long HeardAt(WebPage page)
        {
            var screen = ((Blazor.BlazorTab)page.Interactivity!).Screen;
            lock (screen.Lock)
            {
                return screen.HeardAt;
            }
        }
    }

    private static async Task<LoadTestResult> VisitAsync(Server server, Func<WebPage, CancellationToken, Task> act)
    {
        var result = await server.RunAsync(async (user, ct) => await act(await user.OpenBlazorAsync("/delays", until: "Ready", ct), ct));
        Assert.True(result.Report!.Totals.Ok == 1, result.Report.Sentence.Text);
        return result;
    }
}
