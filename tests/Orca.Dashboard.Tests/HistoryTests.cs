using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Orca.Dashboard.Pages;
using Orca.Hosting.History;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Results;
using Orca.Results.Stored;
using Orca.TestKit;

namespace Orca.Tests.Dashboard;

public sealed class HistoryTests : HostedDashboard
{
    private static readonly RunReport Sample = RichReport.Make(seconds: 8, steps: 2);
    private static readonly string Json = RunReportJson.Write(Sample);

    [Theory]
    [InlineData("1.0")]
    [InlineData("2.0")]
    [InlineData("2.1")]
    public async Task Report_OfAReleasedVersionInAnyLayout_IsListedAndOpens(string version)
    {
        var json = await File.ReadAllTextAsync(Repository.PathOf("tests", "Stored", version, "report.json"), Ct);
        var whole = Workshop.Good(RunReportJson.Read(json));
        Write("as written", json);
        Write("a/b/nested ü#%", json.ReplaceLineEndings("\r\n"));
        Write("compact", JsonNode.Parse(json)!.ToJsonString());
        Write("utf-16", json, Encoding.Unicode);
        Write("marked", json, Encoding.UTF8);

        Assert.Equal(Enumerable.Repeat((whole.Sentence.Text, whole.Totals.Response!.P99), 5), (await GetAsync("api/reports")).AsArray().Select(run => ((string)run!["sentence"]!, (double)run["p99"]!)));
        foreach (var link in await FindLinksAsync(""))
        {
            Assert.Contains("id=\"block-s0\"", await Client.GetStringAsync(link, Ct), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Home_UsersThink_SaysWhichTimeItShows()
    {
        var active = Sample.Totals.Response! with { P99 = 7 };
        Write("thinks", RunReportJson.Write(Sample with { Totals = Sample.Totals with { Active = active } }));
        Assert.Matches("last p99 <b>7 ms</b> without think time", await Client.GetStringAsync("./", Ct));

        Write("later", RunReportJson.Write(Sample with { StartTime = Sample.EndTime }));
        var page = await Client.GetStringAsync("./", Ct);
        Assert.Matches("last p99 <b>[^<]+</b></small>", page);
        Assert.DoesNotContain("<b>7 ms</b>", page, StringComparison.Ordinal);
        Assert.Contains(">7 ms<br><small>without think time", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Report_WhoseLoadNeverBegan_LinksItsLogAndBlamesNoThreshold()
    {
        var logged = Sample.Events[0] with { Code = "test-error", Text = "The seed is missing." };
        var tags = Sample.Tags.Add("build", "https://ci.test/7").Add("script", "javascript:alert(1)");
        Write("early", RunReportJson.Write(Sample with { StartTime = null, Events = [Sample.Events[0], logged], Tags = tags }));

        var page = await Client.GetStringAsync("reports/early", Ct);

        Assert.Equal(["#content", "https://ci.test/7", "#log", "#events", "#plan"], Regex.Matches(page, "<a [^>]*href=\"([^/][^\"]*)")
            .Select(link => link.Groups[1].Value));
        Assert.Matches("(?s)id=\"log\".*The seed is missing.*id=\"events\"", page);
        Assert.DoesNotContain("<div class=\"failed\">", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reports_Damaged_AreMarkedAndHideNoOther()
    {
        Write("whole", Json);
        Write("empty", "");
        Write("cut", Json[..^20]);
        Write("huge", Regex.Replace(Json, "\"p99\": [^,]+", "\"p99\": 1e300"));
        Write("later", Json.Replace("orca.report/1", "orca.report/9", StringComparison.Ordinal));
        Write("middle", Json.Replace("\"number\": 4", "\"number\": ?", StringComparison.Ordinal));

        Assert.Equal(422, await StatusOfAsync("GET reports/middle"));
        Assert.Equal(422, await StatusOfAsync("GET compare?run=whole&run=cut"));
        Assert.Equal(["cut damaged", "empty damaged", "huge damaged", "later damaged", "middle damaged", "whole failed"], (await GetAsync("api/reports")).AsArray().Select(run => $"{run!["folder"]} {run["state"]}").Order());
        Assert.Equal(6, (await FindLinksAsync("")).Count);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Report_WithAnyLineChanged_BreaksNoPage()
    {
        var (random, lines) = (new Random(31), Json.Split('\n'));
        string[] values = ["null", "-1", "1e400", "\"\"", "[]", "{}", "0"];
        for (var i = 0; i < 50; i++)
        {
            var changed = random.Next(i % 2 == 0 ? 200 : lines.Length);
            Write($"{i}", string.Join('\n', lines.Select((line, number) => number == changed ? Regex.Replace(line, ": [^,]+", $": {values[random.Next(values.Length)]}") : line)));
        }

        var links = await FindLinksAsync("");
        Assert.Equal(50, links.Count);
        foreach (var link in links)
        {
            Assert.Contains(await StatusOfAsync($"GET {link}"), (int[])[200, 422]);
        }
    }

    [Fact]
    public async Task Report_OutsideTheFolder_IsNotFound()
    {
        Write("inside", Json);
        Write("../outside", Json);
        if (!OperatingSystem.IsWindows())
        {
            Directory.CreateSymbolicLink(Path.Combine(Reports, "linked"), "../outside");
            File.CreateSymbolicLink(Path.Combine(Directory.CreateDirectory(Path.Combine(Reports, "file")).FullName, "report.json"), "../../outside/report.json");
        }

        Assert.Equal(Json, await Client.GetStringAsync("api/reports/inside", Ct));
        foreach (var folder in (string[])["../outside", @"..\outside", Path.Combine(Shop.Folder, "outside"), "linked", "file"])
        {
            foreach (var route in (string[])["reports/", "api/reports/", "runs/", "compare?run=inside&run="])
            {
                Assert.Equal(404, await StatusOfAsync($"GET {route}{Uri.EscapeDataString(folder)}"));
            }
        }
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Report_OfALongRun_LooksAsFromItsJsonAlone()
    {
        var run = RichReport.Make(seconds: 130, steps: 20);
        var late = run.Intervals[100] with { Series = [new("target", "queue", "", default, 3)] };
        var json = RunReportJson.Write(run with { Intervals = run.Intervals.SetItem(100, late) });
        Write("alone", json);
        Write("rendered", json);
        await ReportFolder.RebuildAsync(Path.Combine(Reports, "rendered"), Ct);
        var (report, stored) = (Path.Combine(Reports, "rendered", "report.json"), Path.Combine(Reports, "rendered", StoredPage.Name));
        var expected = await Client.GetStringAsync("reports/alone", Ct);

        Assert.Single(Workshop.Good(await StoredPage.ReadAsync(report, Sample.RunId, Ct)).Report.Intervals);
        Assert.Equal(expected, await Client.GetStringAsync("reports/rendered", Ct));

        await File.WriteAllTextAsync(stored, """{ "script": """, Ct);
        Assert.Equal(expected, await Client.GetStringAsync("reports/rendered", Ct));
    }

    [Theory]
    [InlineData("utf-8", "  ")]
    [InlineData("utf-8", "")]
    [InlineData("utf-16", "\t")]
    [InlineData("utf-16BE", "    ")]
    [InlineData("utf-32", " ")]
    public async Task ReadHead_AnyLayout_ReadsNoInterval(string encoding, string indent)
    {
        var report = Sample with { Notes = [string.Concat(Enumerable.Repeat("\"totals\": µ😀", 3000))] };
        var json = RunReportJson.Write(report).Replace("\"number\": 4", "\"number\": ?", StringComparison.Ordinal);
        Write("run", Regex.Replace(json, "\n *", indent.Length > 0 ? $"\r\n{indent}" : "") + "\r\n", Encoding.GetEncoding(encoding));

        var head = Workshop.Good(await ReportReader.ReadHeadAsync(Path.Combine(Reports, "run", "report.json"), Ct));

        Assert.Equal((report.Notes[0], report.Totals.Response!.P99), (head.Notes[0], head.Totals.Response!.P99));
    }

    [Fact]
    public async Task ReadHead_SortedKeysOrACutEnd_ReadsTheWholeFile()
    {
        var sorted = JsonNode.Parse(Json)!.AsObject().OrderBy(property => property.Key, StringComparer.Ordinal);
        var copies = sorted.Select(property => KeyValuePair.Create(property.Key, property.Value?.DeepClone()));
        Write("sorted", new JsonObject(copies).ToJsonString());
        Write("cut", Json[..^20]);

        var states = (await GetAsync("api/reports")).AsArray().Select(run => $"{run!["folder"]} {run["state"]}");
        Assert.Equal(["cut damaged", "sorted failed"], states.Order());
    }

    [Theory]
    [InlineData("", 50)]
    [InlineData("?skip=50", 10)]
    [InlineData("?skip=-1", 50)]
    [InlineData("?q=pr=4", 1)]
    [InlineData("?q=SOAK+failed", 20)]
    [InlineData("?plan=none", 0)]
    [Trait("Duration", "Slow")]
    public async Task History_Filtered_ShowsOnePageOfTheMatches(string query, int rows)
    {
        for (var i = 0; i < 60; i++)
        {
            Write($"{i}", RunReportJson.Write(Sample with { Name = i < 20 ? "soak" : "smoke", Tags = Sample.Tags.Add("pr", $"{i}"), Intervals = [] }));
        }

        Assert.Equal(rows, (await FindLinksAsync(query)).Count);
    }

    [Fact]
    public async Task History_ManyLaterPlansWithOneRun_KeepsTheTrend()
    {
        for (var i = 0; i < 12; i++)
        {
            Write($"{i}", RunReportJson.Write(Sample with { RunId = $"{i}", Name = i < 3 ? "nightly" : $"trial-{i}", StartTime = Sample.StartTime + TimeSpan.FromHours(i) }));
        }

        Assert.Contains(">3 runs", await Client.GetStringAsync("./", Ct), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Trend_TargetsThatDifferByPort_AreSeparate()
    {
        foreach (var (i, port) in ((int[])[5000, 5001, 5000, 5001, 5001]).Index())
        {
            var plan = JsonElement.Parse($$"""{ "target": "http://shop:{{port}}/" }""");
            Write($"{i}", RunReportJson.Write(Sample with { RunId = $"{i}", Plan = plan }));
        }

        var trends = (await GetAsync("api/history"))["histories"]!.AsArray()
            .Select(history => $"{history!["variant"]}: {history["runs"]}");
        Assert.Equal(["http://shop:5000: 2", "http://shop:5001: 3"], trends.Order());
        Assert.Contains(">5 runs in 2 variants<", await Client.GetStringAsync("./", Ct), StringComparison.Ordinal);
    }

    [Fact]
    public async Task History_SeriesOfOrca21_AreOneRowEach()
    {
        const string Comparison = "pr-4/20261226-133708-load-compare", Search = "20261226-140000-load-find";
        var released = Repository.PathOf("tests", "Stored", "2.1");
        foreach (var file in Directory.GetFiles(Path.Combine(released, "comparison"), "*.json", SearchOption.AllDirectories))
        {
            var folder = Path.GetRelativePath(Path.Combine(released, "comparison"), Path.GetDirectoryName(file)!);
            Write($"{Comparison}/{folder}", await File.ReadAllTextAsync(file, Ct), name: Path.GetFileName(file));
        }

        Write($"{Comparison}/uncounted/warm-up", Json);
        Write(Comparison, "<h1>stored</h1>", name: "report.html");
        Write($"{Search}/trials/first", Json);
        Write(Search, await File.ReadAllTextAsync(Path.Combine(released, "capacity.json"), Ct), Encoding.Unicode, "capacity.json");
        Write("renamed", "{", name: "comparison.json");

        var page = await Client.GetStringAsync("./", Ct);
        Assert.Equal(["damaged", "found", "slower"], FindWords(page).Order());
        Assert.Matches($"(?s)/load/reports/{Comparison}\">((?!</tr>).)*GET /missing is slower", page);
        Assert.DoesNotContain("history?test=", page, StringComparison.Ordinal);
        Assert.Equal(9, FindWords(await Client.GetStringAsync($"./?series={Comparison}", Ct)).Count());
        Assert.Equal(10, (await GetAsync("api/reports")).AsArray().Count);

        using var stored = await Client.GetAsync($"reports/{Comparison}", Ct);
        Assert.Equal("<h1>stored</h1>", await stored.Content.ReadAsStringAsync(Ct));
        var policy = stored.Headers.GetValues("Content-Security-Policy").Single();
        Assert.StartsWith("sandbox allow-scripts;", policy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run", 1, "running", "1 run in progress.")]
    [InlineData("run", -1, "unfinished", "No run is in progress.")]
    [InlineData("20260102-030405-shop-find/trials/run", 1, "running", "1 run in progress.")]
    [InlineData("20260102-030405-shop-leaks/rounds/run", -1, "unfinished", "No run is in progress.")]
    [InlineData("20260102-030405-shop-compare-2/new/run", -1, "unfinished", "No run is in progress.")]
    public async Task History_WithoutAnEnd_TellsRunningFromKilled(string folder, int hours, string word, string headline)
    {
        var written = DateTimeOffset.UtcNow.AddHours(hours);
        Write(folder, RunReportJson.Write(Sample with { EndTime = written }), name: "unfinished.json");
        foreach (var inner in Directory.GetDirectories(Reports, "*", SearchOption.AllDirectories))
        {
            Directory.SetLastWriteTimeUtc(inner, written.UtcDateTime);
        }

        var page = await Client.GetStringAsync("./", Ct);
        Assert.Equal([word], FindWords(page));
        Assert.Contains($">{headline}</h1>", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("abba", "03")]
    [InlineData("aaaa", "01")]
    [InlineData("abcd", "01")]
    public void Split_RunsWithTags_TakesTheSideOfTheOldestAsBaseline(string builds, string baseline) =>
        Assert.Equal(baseline, string.Concat(ComparePage.Split([.. builds.Select((build, i) => Sample with { RunId = $"{i}", Tags = Sample.Tags.Add("build", $"{build}") })]).Baseline.Select(run => run.RunId)));

    private static IEnumerable<string> FindWords(string page) =>
        Regex.Matches(page, "<span class=\"verdict [a-z]+\">([^<]+)").Select(word => word.Groups[1].Value);

    private void Write(string folder, string json, Encoding? encoding = null, string name = "report.json")
    {
        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(Reports, folder)).FullName, name);
        File.WriteAllText(path, json, encoding ?? new UTF8Encoding());
        App.Services.GetRequiredService<ReportHistory>().Expire();
    }

    private async Task<List<string>> FindLinksAsync(string query) =>
        [.. Regex.Matches(await Client.GetStringAsync($"./{query}", Ct), "(?<=<a href=\")/load/(reports|runs)/[^\"]+")
            .Select(link => link.Value)];
}
