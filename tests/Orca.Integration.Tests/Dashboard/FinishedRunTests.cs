using Microsoft.Playwright;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Results;
using static Microsoft.Playwright.Assertions;

namespace Orca.Tests.Dashboard;

/// <summary>What a browser shows of runs that have ended, in order or not.</summary>
public sealed class FinishedRunTests(Chromium browser) : DashboardSetting, IClassFixture<Chromium>
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private string Reports => Path.Combine(Shop.Folder, "orca-reports");

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Dashboard_KilledDuringARun_LeavesAnUnfinishedRunThatOpensAndCanBeDeleted()
    {
        var (page, orca) = await StartEndlessRunAsync();
        var path = new Uri(page.Url).AbsolutePath;
        while (Directory.GetFiles(Reports, "unfinished.json", SearchOption.AllDirectories).Length == 0)
        {
            await Task.Delay(100, Ct);
        }

        var other = await page.Context.NewPageAsync();
        await other.GotoAsync(await Start("dashboard", "--listen", "http://127.0.0.1:0").GetAddressAsync());
        await Expect(other.Locator("#past .verdict")).ToHaveTextAsync("running");
        await orca.KillAsync();
        await other.ReloadAsync();
        Assert.Equal("unfinished", await other.TextContentAsync("#past .verdict"));

        await Expect(page.Locator("h1")).ToContainTextAsync("No news");
        await Expect(page.Locator("#pause:visible, #ask-stop:visible, #change:visible")).ToHaveCountAsync(0);
        Assert.Equal(200, (await other.GotoAsync(new Uri(new(other.Url), path).AbsoluteUri))!.Status);
        await DeleteAsync(other);
        Assert.Empty(Directory.GetFileSystemEntries(Reports));
    }

    [Fact]
    public async Task Dashboard_StoppedDuringARun_ShowsItsReport()
    {
        var (page, orca) = await StartEndlessRunAsync();

        Signals.Send(orca.Id, Signals.Terminate);

        await Expect(page.Locator("h1")).ToContainTextAsync("The run was stopped: the dashboard stops.");
        await Expect(page.Locator("#overview .verdict")).ToHaveTextAsync("aborted");
        await Expect(page.Locator("#pause, #ask-stop")).ToHaveCountAsync(0);
        await orca.ExitAsync();
    }

    [Fact]
    public async Task Stop_WithoutAUser_GivesOnlyTheReason()
    {
        var (page, _) = await StartEndlessRunAsync();

        await StopByKeyboardAsync(page);

        await Expect(page.Locator("text=Run again")).ToBeVisibleAsync();
        await Expect(page.Locator("h1")).ToContainTextAsync("The run was stopped: enough.");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Run_RaisedAndThenPaused_CallsItsRateAnAverage()
    {
        Publish(""" "visit": { "load": [ { "rate": 2, "for": "30s" } ] } """);
        var (page, _) = await OpenDashboardAsync(browser);
        await FillFormAsync(page, ("package", Package));
        await page.ClickAsync("#start .primary");
        await page.FillAsync("#new-load", "9/s");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("#new-load-note")).ToContainTextAsync("runs with 9/s");

        await page.ClickAsync("#pause");

        await Expect(page.Locator("h1")).ToContainTextAsync("passed at an average of");
    }

    [Fact]
    public async Task Home_SixTestsAndATickedRunThatIsDeleted_ShowsTheFailedTestAndDropsTheTick()
    {
        for (var night = 1; night <= 6; night++)
        {
            var report = NightlyRuns.Make(night) with { Name = $"test {night}", Verdict = night == 1 ? Verdict.Failed : Verdict.Passed };
            await new FilesSink(Reports).EndAsync(report, Ct);
        }

        var (page, _) = await OpenDashboardAsync(browser);
        await Expect(page.Locator("#plans h3")).ToHaveTextAsync(["test 1", "test 6", "test 5", "test 4", "test 3"]);
        await page.CheckAsync("#past [value=night-2]");
        await page.CheckAsync("#past [value=night-3]");
        await page.FillAsync("#filter", "night-2");
        await Expect(page.Locator("#past input")).ToHaveCountAsync(1);
        await Expect(page.Locator("#tray span")).ToHaveTextAsync("2 runs ticked");

        var other = await page.Context.NewPageAsync();
        await other.GotoAsync(new Uri(new(page.Url), "runs/night-3").AbsoluteUri);
        await DeleteAsync(other);
        await other.CloseAsync();

        await Expect(page.Locator("#tray span")).ToHaveTextAsync("Tick another run to compare them.");
        await page.FillAsync("#filter", "");
        await page.CheckAsync("#past [value=night-4]");
        await page.ClickAsync("#tray a");
        await Expect(page.Locator(".cols .card a")).ToHaveTextAsync(["night-2", "night-4"]);
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Dashboard_WithATokenToShare_OffersNoDelete()
    {
        const string Token = "0123456789abcdef";
        await new FilesSink(Reports).EndAsync(NightlyRuns.Make(1), Ct);
        var address = await Start("dashboard", "--listen", "http://127.0.0.1:0", "--token", Token).GetAddressAsync();
        var page = await browser.NewPageAsync();

        await page.GotoAsync(new Uri(new(address), $"runs/night-1?token={Token}").AbsoluteUri);

        await Expect(page.Locator("h1")).ToContainTextAsync("All 600 iterations passed.");
        await Expect(page.Locator("#ask-delete")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task Home_RedisIsAway_SaysSoInPlainWords()
    {
        await using var redis = await RedisServer.StartAsync();
        var (page, _) = await OpenDashboardAsync(browser, "--redis", redis.PatientAddress);

        await redis.KillAsync();

        await Expect(page.Locator("h1")).ToContainTextAsync("the state of the swarm: no connection.");
    }

    private static async Task DeleteAsync(IPage page)
    {
        await page.ClickAsync("#ask-delete");
        await page.ClickAsync("#delete .danger");
        await Expect(page.Locator("#history")).ToBeVisibleAsync();
    }

    private async Task<(IPage Page, RunningOrca Orca)> StartEndlessRunAsync()
    {
        var (page, orca) = await OpenDashboardAsync(browser);
        await FillFormAsync(page, ("package", Target), ("load", "5/s"), ("for", "9m"));
        await page.ClickAsync("#start .primary");
        await ReachAsync(page, 1);
        return (page, orca);
    }
}
