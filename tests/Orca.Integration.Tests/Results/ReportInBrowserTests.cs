using Microsoft.Playwright;
using Orca.Outputs.Files.Page;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Results;

/// <summary>The report as a person has it: opened from its file in a browser, zoomed, sorted, toggled.</summary>
public sealed class ReportInBrowserTests(Chromium shared) : IClassFixture<Chromium>, IDisposable
{
    private const string Ready = "document.documentElement?.dataset.ready === 'yes'";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Report_WithAWarmUp_HasTheSameP95AboveTheChartsAsInTheTable()
    {
        var browser = await OpenAsync(RichReport.Make() with { WarmUp = TimeSpan.FromSeconds(10) });
        var table = browser.Locator("#statistics table").First;
        var column = (await table.Locator("thead th").AllTextContentsAsync()).ToList().IndexOf("p95");
        var p95 = await table.Locator("tr.scenario > *").Nth(column).TextContentAsync();

        await browser.SelectOptionAsync("#scope", "s0");

        await Assertions.Expect(browser.Locator("#window b").Nth(2)).ToHaveTextAsync(p95!);
        await Assertions.Expect(browser.Locator("#window")).ToContainTextAsync("iterations after the warm-up");
        await browser.DragAsync("#chart-latency .u-over", (0.02f, 0.5f), (0.5f, 0.5f));
        await Assertions.Expect(browser.Locator("#window")).ToContainTextAsync("warm-up included: p50 ≈");
    }

    [Fact]
    public async Task Report_OpenedAndUsed_ZoomsSortsTogglesAndStaysInItsFile()
    {
        var browser = await OpenAsync(RichReport.Make());

        // Every chart has drawn something.
        Assert.Equal(8, await browser.EvaluateAsync<int>("document.querySelectorAll('.plot canvas').length"));

        // A legend's swatch has the dashes of its line.
        var planned = browser.Locator("figure:has(#chart-rate) .u-series:has-text('planned') .u-marker");
        await Assertions.Expect(planned).ToHaveCSSAsync("border-top-style", "dotted");

        // Dragging across one chart zooms them all, and the figures follow.
        Assert.Equal("0s – 2m 00s", await browser.EvaluateAsync<string>("document.querySelector('#window b').textContent"));
        await browser.DragAsync("#chart-latency .u-over", (0.25f, 0.5f), (0.5f, 0.5f));
        await browser.UntilAsync("document.querySelector('#window b').textContent !== '0s – 2m 00s'");
        Assert.InRange(await browser.EvaluateAsync<double>("parseFloat(document.querySelector('#window b').textContent)"), 28, 32);
        Assert.False(await browser.EvaluateAsync<bool>("document.getElementById('zoom-out').disabled"));
        await browser.ClickAsync("#zoom-out");
        await browser.UntilAsync("document.querySelector('#window b').textContent === '0s – 2m 00s'");

        // The keyboard does it too, and reads values out.
        await browser.FocusAsync("#chart-rate");
        await browser.Keyboard.PressAsync("ArrowRight");
        await browser.UntilAsync("document.querySelector('#chart-rate ~ .said').textContent.includes('planned')");
        await browser.Keyboard.PressAsync("+");
        await browser.UntilAsync("!document.getElementById('zoom-out').disabled");
        await browser.Keyboard.PressAsync("0");
        await browser.UntilAsync("document.getElementById('zoom-out').disabled");

        // A line is hidden by its legend entry.
        await browser.ClickAsync("figure:has(#chart-latency) .u-legend .u-series:nth-child(2) th");
        await browser.UntilAsync("document.querySelector('figure:has(#chart-latency) .u-legend .u-series:nth-child(2)').classList.contains('u-off')");

        // Another scope, other times, another scale, another reading of the drones.
        await browser.SelectOptionAsync("#scope", "t0");
        await browser.UntilAsync("document.getElementById('chart-heat').hidden");
        await browser.SelectOptionAsync("#scope", "s0");
        await browser.UntilAsync("!document.getElementById('chart-heat').hidden");
        await browser.ClickAsync("#base button[value=service]");
        await browser.ClickAsync("#scale button[value=log]");
        Assert.Equal("true", await browser.EvaluateAsync<string>("document.querySelector('#scale button[value=log]').getAttribute('aria-pressed')"));
        await browser.SelectOptionAsync("#drones-series", "memory");
        await browser.UntilAsync("document.querySelector('#chart-drones canvas')");

        // Sorting keeps steps with their scenario.
        const string firstStep = "document.querySelector('#statistics tbody tr.step:nth-child(2) th').textContent";
        await browser.ClickAsync("#statistics thead th:nth-child(2) button");
        Assert.Equal("descending", await browser.EvaluateAsync<string>("document.querySelector('#statistics thead th:nth-child(2)').getAttribute('aria-sort')"));
        var most = await browser.EvaluateAsync<string>(firstStep);
        await browser.ClickAsync("#statistics thead th:nth-child(2) button");
        Assert.NotEqual(most, await browser.EvaluateAsync<string>(firstStep));

        // Dark and light; a chart's figures as a table.
        await browser.ClickAsync("#theme");
        Assert.Equal("dark", await browser.EvaluateAsync<string>("document.documentElement.dataset.theme"));
        await browser.EvaluateAsync<bool>("(document.querySelector('#chart-rate ~ details').open = true)");
        await browser.UntilAsync("document.querySelectorAll('#chart-rate ~ details tbody tr').length > 100");

        Assert.Empty(shared.Complaints);
        Assert.All(shared.Requests, address => Assert.StartsWith("file:", address, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Report_OnAPhone_ShowsTheMainFiguresAndUnfoldsTheRest()
    {
        var browser = await OpenAsync(RichReport.Make());
        var figures = browser.Locator("#statistics tr.scenario").First.Locator("td:visible");
        var unfold = browser.Locator("#statistics .unfold").First;
        var all = await figures.CountAsync();
        await Assertions.Expect(unfold).ToBeHiddenAsync();

        await browser.SetViewportSizeAsync(390, 844);
        var heads = browser.Locator("#statistics table").First.Locator("thead th:visible");
        await Assertions.Expect(heads).ToHaveTextAsync(["scenario / step", "count", "failed", "p95", "p99"]);
        Assert.Equal(0, await browser.Locator("table.cards").CountAsync());
        Assert.Equal(390, await browser.EvaluateAsync<int>("document.documentElement.scrollWidth"));

        await unfold.ClickAsync();
        await Assertions.Expect(figures).ToHaveCountAsync(all);
        await unfold.ClickAsync();
        await Assertions.Expect(figures).ToHaveCountAsync(4);
        Assert.Empty(shared.Complaints);
    }

    [Fact]
    public async Task Report_HostileNames_RunNothing()
    {
        const string hostile = "</script></title><script>window.hacked=1</script><img src=x onerror=\"window.hacked=1\">' onmouseover='window.hacked=1";
        var browser = await OpenAsync(RichReport.Make(name: hostile));
        await browser.SelectOptionAsync("#scope", "t0");
        await browser.EvaluateAsync<bool>("(document.querySelectorAll('details').forEach(d => { d.open = true; }), true)");
        await browser.EvaluateAsync<bool>("(document.querySelectorAll('*').forEach(e => e.dispatchEvent(new MouseEvent('mouseover', { bubbles: false }))), true)");

        Assert.True(await browser.EvaluateAsync<bool>("window.hacked === undefined"));
        Assert.Equal(0, await browser.EvaluateAsync<int>("document.querySelectorAll('img').length"));
        Assert.Empty(shared.Complaints);
    }

    [Fact]
    public async Task Report_FiftyStepsAndAnHour_OpensWithAllItsCharts()
    {
        var browser = await OpenAsync(RichReport.Make(seconds: 3600, steps: 50));

        // From the beginning of the navigation, by the page's own clock.
        var (open, drawn) = (await MarkAsync("orca-open"), await MarkAsync("orca-drawn"));
        Assert.InRange(open, 1, drawn);
        TestContext.Current.TestOutputHelper!.WriteLine($"Open, with tables and what is in view, after {open:0} ms; all charts drawn after {drawn:0} ms.");
        Assert.Equal(8, await browser.EvaluateAsync<int>("document.querySelectorAll('.plot canvas').length"));
        await browser.SelectOptionAsync("#scope", "t49");
        await browser.UntilAsync("document.getElementById('chart-heat').hidden");
        Assert.Empty(shared.Complaints);

        Task<double> MarkAsync(string name) => browser.EvaluateAsync<double>($"performance.getEntriesByName('{name}')[0].startTime");
    }

    [Fact]
    public async Task Report_Printed_IsLightAndUnfolded()
    {
        var browser = await OpenAsync(RichReport.Make(), ColorScheme.Dark);
        Assert.Equal("dark", await browser.EvaluateAsync<string>("document.documentElement.dataset.theme"));

        await browser.EmulateMediaAsync(new() { Media = Media.Print });
        await browser.UntilAsync("document.documentElement.dataset.theme === 'light'");

        // Charts take the width of the page, whatever it is, and are drawn finer than a screen shows.
        await browser.UntilAsync("[...document.querySelectorAll('.plot canvas')].length === 8");
        Assert.True(await browser.EvaluateAsync<bool>("[...document.querySelectorAll('.plot canvas')].every(c => Math.abs(c.getBoundingClientRect().width - c.closest('.plot').clientWidth) < 1 && c.width >= 1440)"));
        Assert.Equal(0, await browser.EvaluateAsync<int>("document.querySelectorAll('details.fold:not([open])').length"));

        await browser.EmulateMediaAsync(new() { Media = Media.Screen });
        await browser.UntilAsync("document.documentElement.dataset.theme === 'dark'");
        await browser.UntilAsync("[...document.querySelectorAll('.plot canvas')].length === 8 && [...document.querySelectorAll('.plot canvas')].every(c => c.width === c.closest('.plot').clientWidth)");
        Assert.Empty(shared.Complaints);
    }

    private async Task<IPage> OpenAsync(RunReport report, ColorScheme scheme = ColorScheme.Light)
    {
        var path = Path.Combine(_folder.Path, "report.html");
        await using (var target = File.Create(path))
        {
            await ReportPage.WriteAsync(report, target, TestContext.Current.CancellationToken);
        }

        var page = await shared.NewPageAsync(scheme);
        await page.GotoAsync(new Uri(path).AbsoluteUri);
        await page.UntilAsync(Ready);
        return page;
    }
}
