using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Dashboard;
using Orca.Tests.Results;
using Orca.Tests.Runs;
using Orca.Tests.Tool;
using static Microsoft.Playwright.Assertions;

namespace Orca.Tests.Elasticsearch;

/// <summary><c>orca dashboard --elastic</c> in a browser.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class HistoryOnRealServerTests(Chromium browser) : DashboardSetting, IClassFixture<Chromium>
{
    private const string WithMarkup = "</title><img src=x>\"' OR * &load=#";

    private readonly string _swarm = $"test-{Guid.NewGuid():n}";

    [Fact]
    public async Task History_ThirtyRunsOfTwoLeaders_LeadsToTheSlowCommitAsTheFolderDoes()
    {
        List<RunReport> reports = [.. Enumerable.Range(1, 30).Select(night => NightlyRuns.Make(night, steps: night == 5 ? 3 : 4))];
        reports[9] = reports[9] with { Verdict = Verdict.Invalid };
        await Task.WhenAll(reports.GroupBy(report => report.EndTime.Day % 2).Select(leader => StoreServer.StoreAsync(_swarm, leader)));
        reports.ForEach(report => Write("all", report));
        Write("orca-reports", reports[0]);
        var page = await OpenAsync("--out", "all");
        await OpenHistoryAsync(page);
        var fromFolder = NightlyRuns.ReadCharts(await page.ContentAsync())["charts"]!.ToJsonString();

        page = await OpenAsync("--elastic", await StoreServer.GetUrlAsync());
        await Expect(page.Locator("#plans")).ToContainTextAsync("30 runs");
        await AssertAccessibleAsync(page, "tests");
        await OpenHistoryAsync(page);

        Assert.Equal(fromFolder, NightlyRuns.ReadCharts(await page.ContentAsync())["charts"]!.ToJsonString());
        await AssertAccessibleAsync(page, "trends");
        var plot = page.Locator($"figure:has-text('{NightlyRuns.SlowStep}') .u-over");
        var width = (await plot.BoundingBoxAsync())!.Width;
        await plot.ClickAsync(new() { Position = new() { X = width * (NightlyRuns.FirstSlow - 0.5f) / 30, Y = 20 } });
        await Expect(page.Locator("#stored")).ToContainTextAsync(NightlyRuns.GetCommit(NightlyRuns.FirstSlow));
        await AssertAccessibleAsync(page, "stored");
        await page.ClickAsync("text=Show the test's history");
        await Expect(page.Locator("#runs th a").Last).ToHaveAttributeAsync("href", "/runs/night-1");
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Changes_RealRunsOfTwoLeaders_AreTheSameInTheFolderAndTheStore()
    {
        var store = await StoreServer.GetUrlAsync();
        var reports = await ChangingShop.RunAsync(Path.Combine(Shop.Folder, "all"), _swarm, store, TestContext.Current.CancellationToken);
        await StoreServer.SendAsync(HttpMethod.Post, $"orca-runs-{_swarm}/_refresh");
        string[] check = ["history", ChangingShop.Package, "--check", "--json"];

        var fromFolder = await OrcaProcess.RunAsync(Shop.Folder, [.. check, "--out", "all"]);
        var fromStore = await OrcaProcess.RunAsync(Shop.Folder, [.. check, "--elastic", store, "--swarm", _swarm]);

        Assert.Equal([(Verdict.Passed, 34), (Verdict.Invalid, 4)], reports.CountBy(run => run.Verdict).Select(one => (one.Key, one.Value)));
        Assert.Equal(fromFolder.Output, fromStore.Output);
        Assert.Equal((ExitCode.Failed, ExitCode.Failed), (fromFolder.ExitCode, fromStore.ExitCode));
        var history = Assert.Single(JsonNode.Parse(fromStore.Output)!["histories"]!.AsArray())!;
        Assert.Equal("1 lasting change in 30 valid runs of main.", $"{history["sentence"]}");
        var sentence = $"{history["changes"]![0]!["sentence"]}";
        Assert.Matches(@"^checkout/pay became slower on .*: p50 .*, between commits b100026 and b100027\.$", sentence);

        var page = await OpenAsync("--elastic", store);
        await Expect(page.Locator("#plans .change")).ToContainTextAsync(sentence.Split(": ")[1]);
        await AssertAccessibleAsync(page, "changed-test");
        await OpenHistoryAsync(page);
        await AssertAccessibleAsync(page, "changes");
        await page.ClickAsync("text=First run after");
        await Expect(page.Locator("#stored")).ToContainTextAsync("b100027");
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task History_NamesWithMarkup_StayText()
    {
        await StoreServer.StoreAsync(_swarm, RichReport.Make(10, name: WithMarkup));
        var page = await OpenAsync("--elastic", await StoreServer.GetUrlAsync());

        await OpenHistoryAsync(page);
        await page.SelectOptionAsync("#choose-branch", $"main{WithMarkup}");
        await page.WaitForURLAsync(url => url.Contains("branch=", StringComparison.Ordinal));

        await Expect(page.Locator("h1")).ToHaveTextAsync($"History of checkout under load{WithMarkup}");
        await Expect(page.Locator("#choose-branch")).ToHaveValueAsync($"main{WithMarkup}");
        await Expect(page.Locator(".reading").First).ToContainTextAsync(WithMarkup);
        await Expect(page.Locator("img")).ToHaveCountAsync(0);
        await page.ClickAsync("#runs th a");
        await Expect(page.Locator("#stored")).ToContainTextAsync($"branch main{WithMarkup}");
        await Expect(page.Locator("img")).ToHaveCountAsync(0);
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Home_StoreAwayThenEmptyThenFilled_SaysSoAndShowsTheFolder()
    {
        await using var proxy = await StoreProxy.StartAsync();
        await proxy.CloseAsync();
        Write("orca-reports", NightlyRuns.Make(1));
        var page = await OpenAsync("--elastic", proxy.Url);

        await OpenHistoryAsync(page);
        await Expect(page.Locator("#missing")).ToContainTextAsync("can't reach Elasticsearch");
        await AssertAccessibleAsync(page, "away");
        await page.ClickAsync(".bar nav a");
        proxy.Open();
        await Expect(page.Locator("#missing")).ToContainTextAsync("has no finished runs");
        await StoreServer.StoreAsync(_swarm, NightlyRuns.Make(2));
        await Expect(page.Locator("#plans")).ToContainTextAsync("2 runs");
        await Expect(page.Locator("#missing")).ToHaveCountAsync(0);
        Assert.DoesNotContain(browser.Requests, address => address.StartsWith(proxy.Url, StringComparison.Ordinal));
    }

    private static async Task OpenHistoryAsync(IPage page)
    {
        await page.ClickAsync("#plans a");
        await page.UntilAsync("document.documentElement.dataset.ready");
    }

    private void Write(string folder, RunReport report) => File.WriteAllText(
        Path.Combine(Directory.CreateDirectory(Path.Combine(Shop.Folder, folder, report.RunId)).FullName, "report.json"),
        RunReportJson.Write(report));

    private async Task<IPage> OpenAsync(params string[] options)
    {
        var page = await browser.NewPageAsync();
        await page.GotoAsync(await Start(["dashboard", "--listen", "http://127.0.0.1:0", "--swarm", _swarm, .. options]).GetAddressAsync());
        return page;
    }
}
