using Microsoft.Playwright;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;
using Orca.Tests.Runs;
using static Microsoft.Playwright.Assertions;

namespace Orca.Tests.Dashboard;

/// <summary><c>orca dashboard</c> without another server, in a browser.</summary>
[Collection(MachineAlone.Name)]
public sealed class HomePageTests(Chromium browser) : DashboardSetting, IClassFixture<Chromium>
{
    private const string WithMarkup = "</title><img src=x>\"'";

    [Fact]
    public async Task History_FilteredTickedAndOpened_KeepsMarkupAsText()
    {
        for (var day = 0; day < 4; day++)
        {
            var report = RichReport.Make(30, name: day < 2 ? WithMarkup : "");
            report = report with { RunId = $"run-{day}", StartTime = report.StartTime!.Value.AddDays(day), Verdict = (Verdict)day };
            await new FilesSink(Path.Combine(Shop.Folder, "orca-reports")).EndAsync(report, TestContext.Current.CancellationToken);
        }

        var page = await OpenAsync();
        await page.Locator("#past input").Last.PressAsync("Space");
        await AssertAccessibleAsync(page, "history");
        await page.FillAsync("#filter", "<img");
        await Expect(page.Locator("#past .verdict")).ToHaveTextAsync(["invalid", "passed"]);
        await Expect(page.Locator("#plans h3")).ToHaveTextAsync($"checkout under load{WithMarkup}");
        await page.Locator("#past input").First.PressAsync("Space");
        await Expect(page.Locator("img")).ToHaveCountAsync(0);

        await page.PressAsync("#tray a", "Enter");
        await Expect(page.Locator("text=Run more of this")).ToHaveCountAsync(2);
        await AssertAccessibleAsync(page, "compare");
        await page.ClickAsync("a:text('run-0')");
        await page.UntilAsync("document.documentElement.dataset.ready");
        await Expect(page.Locator(".plot canvas")).ToHaveCountAsync(8);
        await Expect(page.Locator("img")).ToHaveCountAsync(0);
        await AssertAccessibleAsync(page, "report");
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Trend_ByKeyboard_ReadsACommitAndOpensItsReport()
    {
        for (var night = 1; night <= 3; night++)
        {
            var reports = new FilesSink(Path.Combine(Shop.Folder, "orca-reports"));
            await reports.EndAsync(NightlyRuns.Make(night), TestContext.Current.CancellationToken);
        }

        var page = await OpenAsync();
        await page.PressAsync("#plans a", "Enter");
        await page.UntilAsync("document.documentElement.dataset.ready");
        await page.SelectOptionAsync("#choose-figure", "rate");
        await Expect(page.Locator("#trend-1 + .reading")).ToContainTextAsync("10/s · commit c0de0003");
        await Expect(page.Locator("#choose-figure")).ToBeFocusedAsync();
        await page.PressAsync("#trend-1 ~ details summary", "Enter");
        await Expect(page.Locator("figure tbody tr")).ToHaveCountAsync(3);
        await AssertAccessibleAsync(page, "trend-table");
        await page.PressAsync("#trend-1", "ArrowLeft");
        await Expect(page.Locator(".reading[aria-live]")).ToContainTextAsync("commit c0de0002");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".lead")).ToContainTextAsync(NightlyRuns.GetCommit(2));
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Form_WithAMistake_LeadsToItsFieldAndThenStartsAUrl()
    {
        var page = await OpenAsync();
        await page.PressAsync("text=Start a run", "Enter");
        await page.Keyboard.TypeAsync(Target);
        await page.FillAsync("#start-for", "soon");
        await page.FillAsync("#start-load", "5/s");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("#start-for")).ToBeFocusedAsync();
        await Expect(page.Locator("#start-for-note.failed")).ToContainTextAsync("'soon'");

        await page.FillAsync("#start-for", "3m");
        await page.Keyboard.PressAsync("Tab");
        await Expect(page.Locator("#preview code")).ToHaveTextAsync($"orca run {Target} --rate 5/s --for 3m");
        await AssertAccessibleAsync(page, "start");
        await page.PressAsync("#start .primary", "Enter");
        await ReachAsync(page, 2);
        await page.ClickAsync("nav a");
        await Expect(page.Locator("h1")).ToHaveTextAsync("1 run in progress.");
        await AssertAccessibleAsync(page, "home");
        Assert.Contains("GET / 200", await Nginx.StopAsync());
        Assert.Empty(browser.Complaints);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Form_HttpFileOfTheFolder_RunsUntilItIsStopped(bool isSwarm)
    {
        await File.WriteAllTextAsync(Path.Combine(Shop.Folder, "shop.http"), $"GET {Target}cart", TestContext.Current.CancellationToken);
        var page = await OpenAsync(isSwarm ? ["--redis", await StartSwarmAsync("--accept-from-leader")] : []);
        await page.ClickAsync("text=Start a run");
        await page.SelectOptionAsync("#start-file", "shop.http");
        await page.FillAsync("#start-for", "3m");
        await page.Keyboard.PressAsync("Tab");
        await Expect(page.Locator("#preview code")).ToContainTextAsync("orca run shop.http --for 3m");
        await Expect(page.Locator("#start-package")).ToBeHiddenAsync();
        await AssertAccessibleAsync(page, "file");
        await page.ClickAsync("#start .primary");
        await ReachAsync(page, 2);
        await page.ClickAsync("#ask-stop");
        await page.FillAsync("#reason", "enough");
        await page.ClickAsync("#stop .danger");

        await page.ClickAsync("text=Run again");
        await Expect(page.Locator("#start-file")).ToHaveValueAsync("shop.http");
        Assert.Contains("GET /cart 200", await Nginx.StopAsync());
        Assert.Empty(browser.Complaints);
    }

    [Theory]
    [InlineData("--listen http://0.0.0.0:0", "the dashboard has no token")]
    [InlineData("--listen 6722", "isn't an address to listen on")]
    [InlineData("--listen TARGET", "can't listen on")]
    [InlineData("--path http://load.example/orca", "isn't a plain path")]
    [InlineData("--token short", "16 to 200")]
    [InlineData("--host http://load.example", "without scheme and port")]
    public async Task Dashboard_BadOption_EndsWithOneLine(string options, string words)
    {
        var orca = Start(["dashboard", .. options.Replace("TARGET", Target, StringComparison.Ordinal).Split(' ')]);

        Assert.Equal(ExitCode.BadInput, await orca.ExitAsync());
        Assert.Contains(words, Assert.Single(orca.Output.Trim().Split('\n')), StringComparison.Ordinal);
    }

    private async Task<IPage> OpenAsync(params string[] options) => (await OpenDashboardAsync(browser, options)).Page;
}
