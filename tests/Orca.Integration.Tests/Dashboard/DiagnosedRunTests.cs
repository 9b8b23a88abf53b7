using System.Diagnostics;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Tests.Results;
using Orca.Tests.Runs;
using static Microsoft.Playwright.Assertions;

namespace Orca.Tests.Dashboard;

/// <summary>Each way to start a run diagnoses it. The target is in the process of the tests, and has one slow query.</summary>
[Collection(MachineAlone.Name)]
public sealed class DiagnosedRunTests(Chromium browser) : DashboardSetting, IClassFixture<Chromium>
{
    private const string Query = "SELECT name FROM products <img src=x>";

    private static readonly string[] AnySpeed = ["--set", """limits={"lateness":"30s","notStarted":1,"delivered":0}"""];
    private static readonly string[] Diagnosed = ["--threshold", "p50 < 200ms", "--diagnose"];
    private static readonly ActivitySource Database = new("Shop.Database");

    [Fact]
    public async Task Diagnose_TargetSharesTheProcess_ThrowsWithTheCause()
    {
        await using var target = await StartTargetAsync();
        var result = await LoadTest.Create()
            .Target(target.Urls.Single())
            .Scenario("browse", Load.Iterations(60, users: 10).For(minutes: 2), (user, ct) => user.Http.GetAsync("/", ct))
            .Threshold("browse p50 < 200ms")
            .Diagnose()
            .RunAsync(TestContext.Current.CancellationToken);

        Assert.Matches($"Cause: .*{Query}", Assert.Throws<LoadTestFailedException>(result.EnsurePassed).Message);
        Assert.Contains(result.Report!.Diagnosis!.Unseen, text => text.Contains("shares Orca's process"));
    }

    [Fact]
    public async Task Diagnose_ThinkTimeBreaksTheThreshold_OffersTheActiveTimeAndNamesNoCause()
    {
        await using var target = await StartTargetAsync();
        var result = await LoadTest.Create()
            .Target(target.Urls.Single())
            .Scenario("browse", Load.Iterations(20, users: 20).For(minutes: 2), async (user, ct) =>
            {
                await user.Http.GetAsync("/", ct);
                await user.ThinkAsync(TimeSpan.FromSeconds(8));
            })
            .Threshold("browse p50 < 8s")
            .Diagnose()
            .RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal("use-active-time", result.Report!.Sentence.AdviceCode);
        Assert.Empty(result.Report.Diagnosis!.Causes);
        Assert.Equal("Orca looked for no cause, because the test's own pauses break the threshold.", result.Report.Diagnosis.Note);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Live_Diagnosed_ChartsTheTargetAndEndsWithTheCause()
    {
        await using var target = await StartTargetAsync();
        var page = await browser.NewPageAsync();
        var orca = Start(["run", target.Urls.Single(), "--rate", "10", "--for", "1h", "--live", .. Diagnosed]);
        await page.GotoAsync(await orca.GetAddressAsync());
        await ReachAsync(page, 6);
        await Expect(page.Locator("#time #chart-target canvas")).ToBeVisibleAsync();

        await StopByKeyboardAsync(page);

        await Expect(page.Locator("#diagnosis .finding > p").First).ToContainTextAsync(Query);
        await page.ClickAsync("summary:text('The slowest traced request')");
        await Expect(page.Locator(".nested").Last).ToHaveTextAsync(Query);
        await Expect(page.Locator(".split .code.in-database")).ToHaveCountAsync(2);
        await Expect(page.Locator("orca-flame [role=treeitem]").First).ToBeVisibleAsync();
        await Expect(page.Locator("img")).ToHaveCountAsync(0);
        await AssertAccessibleAsync(page, "diagnosis");
        Assert.Empty(browser.Complaints);
    }

    [Fact]
    public async Task Dashboard_WithDiagnose_WatchesTheRunsThatItStarts()
    {
        await using var target = await StartTargetAsync();
        var page = await browser.NewPageAsync();
        await page.GotoAsync(await Start("dashboard", "--listen", "http://127.0.0.1:0", "--diagnose").GetAddressAsync());

        await page.PressAsync("text=Start a run", "Enter");
        await page.Keyboard.TypeAsync(target.Urls.Single());
        await page.FillAsync("#start-for", "2s");
        await page.FillAsync("#start-load", "5/s");
        await page.PressAsync("#start .primary", "Enter");

        await Expect(page.Locator("#diagnosis")).ToContainTextAsync($"of process {Environment.ProcessId}");
    }

    [Fact]
    public async Task Swarm_Diagnosed_LeaderJoinsTheTracesOfAllDrones()
    {
        await using var target = await StartTargetAsync();
        Publish("""  "visit": { "test": "visit", "load": [ { "rate": 12, "for": "4s" } ] }  """);
        var redis = await StartSwarmAsync();

        var orca = Start(["run", Package, "--redis", redis, "--quorum", "3", "-t", target.Urls.Single(), .. Diagnosed]);
        await orca.ExitAsync();

        var report = ReadOnlyReport();
        Assert.Equal(3, report.Drones.Count(drone => drone.Started > 0));
        Assert.Equal(new(report.Totals.Ok, report.Totals.Ok), report.Diagnosis!.Traces);
        Assert.Contains(Query, report.Diagnosis.Causes[0].Text);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task FindAndAgainst_Diagnosed_WatchEachOfTheirRuns()
    {
        await using var target = await StartTargetAsync();
        var url = target.Urls.Single();

        var search = Start(["find", url, "--until", "p50 < 200ms", "--for", "3s", "--diagnose", "--out", "found", .. AnySpeed]);
        await search.ExitAsync();
        var comparison = Start(["run", url, "--against", url, "--rounds", "1", "--rate", "5", "--for", "1s", "--diagnose", .. AnySpeed]);
        await comparison.ExitAsync();

        Assert.Contains("Cause at 10/s: ", search.Output);
        Assert.Equal("slow-query", (string?)Read("found", "capacity.json").Single()["diagnosis"]!["causes"]![0]!["kind"]);
        Assert.Single(Read("orca-reports", "comparison.json"));
        Assert.All(Read("orca-reports", "report.json"), report => Assert.NotEmpty(report["diagnosis"]!["watched"]!.AsArray()));
    }

    private static async Task<WebApplication> StartTargetAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        var target = builder.Build();
        target.MapGet("/", async () =>
        {
            using var query = Database.StartActivity("query", ActivityKind.Client);
            query?.SetTag("db.system.name", "postgresql").SetTag("db.query.text", Query);
            await Task.Delay(TimeSpan.FromSeconds(1));
        });
        await target.StartAsync(TestContext.Current.CancellationToken);
        return target;
    }

    private IEnumerable<JsonNode> Read(string folder, string name) => Directory
        .GetFiles(Path.Combine(Shop.Folder, folder), name, SearchOption.AllDirectories)
        .Select(file => JsonNode.Parse(File.ReadAllText(file))!);
}
