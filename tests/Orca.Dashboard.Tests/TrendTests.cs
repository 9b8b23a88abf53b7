using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Orca.Analysis.Trends;
using Orca.Dashboard.History;
using Orca.Hosting.History;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Stored;
using Orca.TestKit;
using static Orca.TestKit.NightlyRuns;

namespace Orca.Tests.Dashboard;

/// <summary>The history of a test, from the folder of reports.</summary>
public sealed class TrendTests : HostedDashboard
{
    [Fact]
    public async Task Charts_RunsThatLackAFigure_HaveGaps()
    {
        var (first, second, third) = (Make(1), Make(2, steps: 2), Make(3));
        Write(first, second with { Totals = second.Totals with { Active = null } }, third, Make(4) with { StartTime = null });

        Assert.Equal([OfStep(first), null, OfStep(third), null], await ReadAsync(SlowStep, "p95"));
        Assert.Equal([0, null, 0, null], await ReadAsync(SlowStep, "failed %", "&figure=failed_share"));
        Assert.Equal(
            [first.Totals.Active!.P95, null, third.Totals.Active!.P95, null], await ReadAsync("all scenarios", "p95 without think time"));

        static double OfStep(RunReport run) => run.Scenarios[0].Measured.Steps[2].Service!.P95;
    }

    [Fact]
    public async Task Charts_OtherLoadTargetBranchOrSeries_AreNotJoined()
    {
        var faster = Make(1) with { Plan = CreatePlan(rate: 20) };
        Write(
            faster,
            Make(2) with { Plan = CreatePlan(target: "https://shop.test/v2") },
            Make(3) with { Plan = CreatePlan(target: "http://shop.test/") },
            Make(4) with { Tags = faster.Tags.Add(FeedPositions.Name, "0") },
            Make(5) with { Verdict = Verdict.Invalid },
            Make(6) with { Tags = faster.Tags.SetItem("branch", "a&b") },
            Make(7) with { Reasons = [new() { Verdict = Verdict.Invalid, Text = "A drone was lost." }], Verdict = Verdict.Failed });

        Assert.Equal("night-5 apart, night-6, night-7 apart", await ListAsync(""));
        Assert.Equal("night-6", await ListAsync("&branch=a%26b"));
        Assert.Equal("night-1", await ListAsync($"&load={faster.Fingerprint} https://shop.test"));
        Assert.Equal(1, Regex.Count(await Client.GetStringAsync("history", Ct), $">{Name}</a></h3>"));
        Assert.Equal(
            ["rate 10 · https://shop.test", "rate 10 · http://shop.test", "rate 10 · https://shop.test/v2", "rate 20 · https://shop.test"],
            (await GetAsync("api/history"))["histories"]!.AsArray().Select(history => $"{history!["variant"]}"));
    }

    [Fact]
    public async Task Change_OfAStep_IsSaidOnBothPagesAndMarkedInItsCharts()
    {
        Write([.. Enumerable.Range(10, 12).Select(night => Make(night) with { Packages = [new("a", night < 14 ? "1.0" : "2.0", "")] })]);

        foreach (var path in (string[])["history", "./", $"history?test={Name}"])
        {
            var sentence = Assert.Single(Regex.Matches(await Client.GetStringAsync(path, Ct), "<b>shop/step 03 became slower</b>.*\n.*"));
            Assert.EndsWith("between commits c0de0017 and c0de0018.", sentence.Value, StringComparison.Ordinal);
        }

        var page = await OpenAsync("");
        var marks = page["charts"]!.AsArray()
            .SelectMany(chart => chart!["changes"]!.AsArray().Select(mark => $"{chart["title"]} {chart["label"]} {mark!["place"]}"));
        Assert.Equal(["step 03 p50 8", "GET /page-3 p50 8", "all scenarios p50 without think time 8"], marks);
        Assert.Equal("package 1.0 → 2.0", $"{page["runs"]![4]!["differences"]}");
    }

    [Fact]
    public async Task Home_TestOfAQueue_ShowsTheDeliveries()
    {
        Write(Make(1) with { Queues = [new() { Name = "orders", Delay = new() { Count = 1, P99 = 789 } }] });

        var page = await Client.GetStringAsync("./", Ct);

        Assert.Contains("<b>789 ms</b> of deliveries", page, StringComparison.Ordinal);
        Assert.Contains(">789 ms<br><small>of deliveries", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Charts_StartedServiceAndACopiedReport_JoinEachRunOnce()
    {
        var runs = Enumerable.Range(1, 2).Select(night => Make(night) with
        {
            Plan = CreatePlan(target: $"http://localhost:4000{night}/"),
            Tags = Make(night).Tags.Add(RunPlan.ServiceTag, "Shop"),
        }).ToArray();
        Write(runs);
        Write("copy", RunReportJson.Write(runs[1]));

        Assert.Equal(2, (await OpenAsync(""))["runs"]!.AsArray().Count);
    }

    [Fact]
    public void Charts_StepThatFailsQuickly_IsMarked()
    {
        List<FinalFigures> Run(int failed) => [new FinalFigures(SubjectKind.Step, "pay").AddCounts(100, failed, 1).Add("p95_ms", 1)];

        Assert.Equal([1], Assert.Single(TrendChart.List([Run(0), Run(100)], "p95_ms")).Failed);
    }

    [Fact]
    public async Task Threshold_LimitChanges_KeepsItsChartUnlessTwoShareAFigure()
    {
        Write(
            Make(1) with { Thresholds = [Limit("p95", 100), Limit("p99", 60), Limit("p99", 70)] },
            Make(2) with { Thresholds = [Limit("p95", 40), Limit("p99", 70)] });

        var charts = (await OpenAsync(""))["charts"]!.AsArray().Where(chart => chart!["limits"] is not null);

        Assert.Equal(
            ["shop p95 < 40ms [100,40] [1]", "shop p99 < 70ms [70,70] []", "shop p99 < 60ms [60,null] []"],
            charts.Select(chart => $"{chart!["title"]} {chart["limits"]!.ToJsonString()} {chart["failed"]!.ToJsonString()}"));

        static ThresholdResult Limit(string figure, int limit) =>
            new() { Text = $"shop {figure} < {limit}ms", Passed = limit > 50, Value = 50, Limit = limit, Unit = "ms" };
    }

    [Fact]
    public async Task Counts_OfAStep_WeighItsEndpointsByTheirRequests()
    {
        TargetWork work = new() { Endpoints = [Count(1, 300, 1), Count(2, 100, 5) with { Gap = "Events were lost." }] };
        Write(Make(1), Make(2) with { Work = work });

        Assert.Equal([null, 2], await ReadAsync(SlowStep, "queries", "&figure=queries"));
        Assert.Equal([null, 5], await ReadAsync("GET /page-2", "queries", "&figure=queries"));
        var charts = (await OpenAsync("&figure=queries"))["charts"]!.AsArray();
        var uncertain = charts.Where(one => one!["uncertain"]!.AsArray().Count > 0);
        Assert.Equal([SlowStep, "GET /page-2"], uncertain.Select(one => $"{one!["title"]}"));

        static EndpointWork Count(int page, int requests, int each) => new()
        {
            Scenario = "shop",
            Name = $"GET /page-{page}",
            Requests = requests,
            Counted = 10,
            Queries = new() { Mean = each },
            Steps = [new(SlowStep, 10, Queries: 10 * each)],
        };
    }

    [Fact]
    public void Charts_FigureOfALaterVersion_GetALabelAndAUnit()
    {
        List<List<FinalFigures>> runs = [[new FinalFigures("table", "orders").Add("scanned_bytes", 7)]];

        var chart = Assert.Single(TrendChart.List(runs, Assert.Single(TrendChart.ListStatistics(runs))));

        Assert.Equal(("scanned bytes", "B", 7.0), (chart.Label, chart.Unit, chart.Values[0]));
    }

    [Fact]
    public void Pages_OfManyRuns_HaveEachRunOnce()
    {
        List<FinishedRun> runs = [.. Enumerable.Range(1, 601).Reverse().Select(night => new FinishedRun(RunSummary.Of(Make(night, 1))))];

        var pages = ((int[])[500, 250, -1]).Select(skip => new TestHistory(TestVariant.List(runs)[0], "", skip));

        Assert.Equal(runs, pages.SelectMany(page => page.Runs).Reverse());
    }

    [Theory]
    [InlineData("1.0", "utf-8")]
    [InlineData("2.0", "utf-16")]
    [InlineData("2.2", "utf-8")]
    [InlineData("2.5", "utf-16")]
    public async Task ReadFinal_ReleasedReport_HasAllFiguresAndNoInterval(string release, string encoding)
    {
        var json = StoredRecord.Read("report.json", release);
        var path = Path.Combine(Shop.Folder, "report.json");
        await File.WriteAllTextAsync(path, json, Encoding.GetEncoding(encoding), Ct);

        var read = Workshop.Good(await ReportReader.ReadFinalAsync(path, Ct));

        Assert.Empty(read.Intervals);
        Assert.Equal(
            JsonSerializer.Serialize(ReportFigures.List(Workshop.Good(RunReportJson.Read(json)))),
            JsonSerializer.Serialize(ReportFigures.List(read)));
    }

    [Fact]
    public async Task Charts_QueueAfterTheIntervals_IsRead()
    {
        var plan = JsonElement.Parse("""{ "queues": { "orders": {} } }""");
        var report = JsonNode.Parse(RunReportJson.Write(Make(1) with { Plan = plan }))!;
        report["queues"] = JsonNode.Parse("""[{ "name": "orders", "lost": 3 }]""");
        Write("as in 2.6", report.ToJsonString());

        Assert.Equal([3], await ReadAsync("orders", "lost", "&figure=lost"));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task History_ReportsWithAnyLineChanged_Opens()
    {
        var random = new Random(109);
        string[] values = ["null", "-1", "1e308", "1e400", "\"\"", "[]", "{}", "0"];
        for (var night = 1; night < 250; night++)
        {
            var lines = RunReportJson.Write(Make(night, steps: 1)).Split('\n');
            var changed = random.Next(lines.Length);
            lines[changed] = Regex.Replace(lines[changed], ": [^,]+", $": {values[random.Next(values.Length)]}");
            Write($"{night}", string.Join('\n', lines));
        }

        Write(Make(250));
        Assert.Contains("are damaged or were deleted", await Client.GetStringAsync($"history?test={Name}", Ct), StringComparison.Ordinal);
        Assert.EndsWith("night-250", await ListAsync("&figure=failed_share"), StringComparison.Ordinal);
    }

    private void Write(params RunReport[] reports) => Array.ForEach(reports, report => Write(report.RunId, RunReportJson.Write(report)));

    private void Write(string folder, string json)
    {
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(Reports, folder)).FullName, "report.json"), json);
        App.Services.GetRequiredService<ReportHistory>().Expire();
    }

    private async Task<JsonNode> OpenAsync(string query) => ReadCharts(await Client.GetStringAsync($"history?test={Name}{query}", Ct));

    private async Task<string> ListAsync(string query) => string.Join(", ", (await OpenAsync(query))["runs"]!.AsArray()
        .Select(run => $"{run!["link"]}".Split('/')[^1] + ((bool)run["isApart"]! ? " apart" : "")));

    private async Task<List<double?>> ReadAsync(string title, string label, string query = "") => (await OpenAsync(query))["charts"]!
        .AsArray().Single(chart => $"{chart!["title"]} {chart["label"]}" == $"{title} {label}")!["values"].Deserialize<List<double?>>()!;
}
