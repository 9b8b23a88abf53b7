using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Orca.TestKit.Servers;
using Orca.Tests.Results;
using Orca.Tests.Runs;
using static Microsoft.Playwright.Assertions;

namespace Orca.Tests.Dashboard;

[Collection(MachineAlone.Name)]
public sealed class LivePageTests(Chromium browser) : DashboardSetting, IClassFixture<Chromium>
{
    [Fact]
    public async Task Live_SteeredAndStopped_BecomesTheReportAndLetsTheProcessEnd()
    {
        var orca = Start("run", Target, "--rate", "20", "--for", "4m", "--threshold", "p99 < 20s", "--threshold", "count > 4000", "--set", "limits.lateness=10s", "--live");
        var page = await browser.NewPageAsync();
        await page.GotoAsync(await orca.GetAddressAsync());
        await ReachAsync(page, 3);
        Assert.DoesNotContain("token", page.Url, StringComparison.Ordinal);
        await Expect(page.Locator(".verdict")).ToHaveTextAsync("passing");

        // A browser that comes late has the run from its start, and then each interval once.
        await page.ReloadAsync();
        await ReachAsync(page, 6);
        await page.ClickAsync("#chart-rate ~ details summary");
        await page.UntilAsync("document.querySelector('#chart-rate ~ details tbody th')");
        var shown = await page.Locator("#chart-rate ~ details tbody th").AllTextContentsAsync();
        Assert.InRange(double.Parse(shown[0].TrimEnd('s')), 1, 3);
        Assert.Distinct(shown);
        await page.ClickAsync("#chart-rate ~ details summary");

        await page.DragAsync(".handle", (0.5f, 0.5f), (0.5f, -0.5f));
        await Expect(page.Locator("#new-load")).ToHaveValueAsync(new Regex(@"^2[1-9]/s$"));
        await AssertAccessibleAsync(page, "live");
        await page.FillAsync("#new-load", "fast");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("#new-load[aria-invalid=true] ~ output")).ToContainTextAsync("'fast' isn't a valid load.");
        await page.FillAsync("#new-load", "40");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("#new-load-note")).ToContainTextAsync("40/s");

        // The button keeps the focus while the page changes around it.
        await page.PressAsync("#pause", "Enter");
        await Expect(page.Locator(".verdict")).ToHaveTextAsync("paused");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".verdict")).ToHaveTextAsync("passing");
        await StopByKeyboardAsync(page);

        Assert.Equal(ExitCode.Aborted, await orca.ExitAsync());
        await page.UntilAsync("document.documentElement.dataset.ready");
        await Expect(page.Locator("h1")).ToHaveTextAsync(Orca.Results.Text.Headline.Of(ReadOnlyReport().Sentence.Text));
        await page.SelectOptionAsync("#scope", "t0");
        await Expect(page.Locator("#chart-heat")).ToBeHiddenAsync();
        Assert.Equal(["40/s", "pause", "40/s"], ReadOnlyReport().LoadChanges.Select(change => change.Load));
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Live_BrowserIsSlowToShowTheEnd_DoesNotConnectAgain()
    {
        var orca = Start("run", Target, "--rate", "5", "--for", "4m", "--set", "limits.lateness=10s", "--live");
        var page = await browser.NewPageAsync();
        await page.GotoAsync(await orca.GetAddressAsync());
        await ReachAsync(page, 1);

        // The last event closes the stream. Unpacking it then takes longer than the page waits for news.
        await page.EvaluateAsync("""
            () => {
                const { close } = EventSource.prototype, { json } = Response.prototype;
                EventSource.prototype.close = function () {
                    close.call(this);
                    const delay = new Promise(done => setTimeout(done, 8000));
                    Response.prototype.json = function () { return delay.then(() => json.call(this)); };
                };
            }
            """);
        await StopByKeyboardAsync(page);

        await Expect(page.Locator(".verdict")).ToHaveTextAsync("aborted");
        Assert.Single(browser.Requests, url => url.Contains("/events", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Live_TargetFreezesAndContinues_IsStalledInBetween()
    {
        var orca = Start("run", Target, "--rate", "5", "--for", "4m", "--set", "limits.lateness=10s", "--live");
        var page = await browser.NewPageAsync();
        await page.GotoAsync(await orca.GetAddressAsync());
        await Expect(page.Locator(".verdict")).ToHaveTextAsync("passing");

        Signals.Send(Nginx.ProcessId, Signals.Stop);
        await Expect(page.Locator(".verdict")).ToHaveTextAsync("stalled");
        await Expect(page.Locator("h1")).ToHaveTextAsync(new Regex(@"^Nothing has finished for \d+s, with \d+ iterations running\.$"));
        Assert.StartsWith("stalled", await page.TitleAsync(), StringComparison.Ordinal);

        Signals.Send(Nginx.ProcessId, Signals.Continue);
        await Expect(page.Locator(".verdict")).ToHaveTextAsync("passing");
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Live_FirstResponsesComeLate_ChartOfTimesAppears()
    {
        Signals.Send(Nginx.ProcessId, Signals.Stop);
        var orca = Start("run", Target, "--rate", "5", "--for", "4m", "--set", "limits.lateness=10s", "--live");
        var page = await browser.NewPageAsync();
        await page.GotoAsync(await orca.GetAddressAsync());
        await ReachAsync(page, 2);
        await Expect(page.Locator("figure:has(#chart-latency) .nothing")).ToBeVisibleAsync();

        Signals.Send(Nginx.ProcessId, Signals.Continue);

        await Expect(page.Locator("#chart-latency canvas")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Live_MoreTabsThanABrowserHasConnections_AllMove()
    {
        var orca = Start("run", $"{Target}broken", "--rate", "5", "--for", "4m", "--live");
        var first = await browser.NewPageAsync();
        for (var tab = 0; tab < 7; tab++)
        {
            var page = tab == 0 ? first : await first.Context.NewPageAsync();
            await page.GotoAsync(await orca.GetAddressAsync());
            await ReachAsync(page, 1);
        }

        var now = await first.EvaluateAsync<int>("Number(document.documentElement.dataset.until)");
        await Task.WhenAll(first.Context.Pages.Select(page => ReachAsync(page, now + 2)));
        await Expect(first.Locator(".lead.failed h1")).ToContainTextAsync("GET /broken returned 500");
        Assert.StartsWith("failing", await first.TitleAsync(), StringComparison.Ordinal);
        await StopByKeyboardAsync(first);
        Assert.Equal(ExitCode.Aborted, await orca.ExitAsync());
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Live_FiftyScenarios_DrawsFiftyRowsAndSteersOne()
    {
        Publish(string.Join(',', Enumerable.Range(1, 50).Select(i => $$""" "visit-{{i}}": { "test": "visit", "pace": "1s", "load": [ { "users": 1, "for": "6m" } ] } """)));
        var page = await browser.NewPageAsync();
        await page.GotoAsync(await Start("run", Package, "--live").GetAddressAsync());
        await ReachAsync(page, 3);
        await Expect(page.Locator("#statistics tbody tr")).ToHaveCountAsync(50);

        await page.SelectOptionAsync("#scenario", "visit-50");
        await page.FillAsync("#new-load", "3");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("figure:has(#chart-rate) .u-series:has-text('users') .u-value")).ToHaveTextAsync("3");
        await AssertAccessibleAsync(page, "fifty");
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Tool_OnTheBaseRuntimeAlone_RunsAndSaysWhatLiveNeeds()
    {
        var installed = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        foreach (var file in Directory.GetFiles(RuntimeEnvironment.GetRuntimeDirectory()).Concat(Directory.GetFiles($"{installed}/host", "*", SearchOption.AllDirectories)).Append($"{installed}/dotnet"))
        {
            var copy = new FileInfo(Path.Combine(Shop.Folder, "base", Path.GetRelativePath(installed, file)));
            copy.Directory!.Create();
            File.Copy(file, copy.FullName);
        }

        string[] run = [$"{Shop.Folder}/base/dotnet", RunningOrca.Built, "run", Target, "--once"];
        await using RunningOrca plain = new(Shop.Folder, run), live = new(Shop.Folder, [.. run, "--live"]), dashboard = new(Shop.Folder, [.. run[..2], "dashboard"]);

        Assert.Equal((0, 2, 2), (await plain.ExitAsync(), await live.ExitAsync(), await dashboard.ExitAsync()));
        Assert.All([live.Output, dashboard.Output], output => Assert.Contains("needs the ASP.NET Core Runtime 10", output, StringComparison.Ordinal));
    }
}
