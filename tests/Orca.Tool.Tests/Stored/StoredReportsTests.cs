using System.Text.Json.Nodes;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Stored;

/// <summary>The reports of each release open whole. <c>LegacyFilesTests</c> opens that of 1.0.</summary>
public sealed class StoredReportsTests
{
    [Theory]
    [MemberData(nameof(StoredFilesTests.Releases), MemberType = typeof(StoredFilesTests))]
    public void Reports_ReadAndWritten_KeepEveryFigure(string release)
    {
        var files = Directory.GetFiles(StoredRecord.PathOf(".", release), "report.json", SearchOption.AllDirectories);

        Assert.NotEmpty(files);
        Faults.None(files.SelectMany(file =>
        {
            var json = File.ReadAllText(file);
            var stored = JsonNode.Parse(json)!;
            stored["schema"] = null;
            var written = RunReportJson.Write(Workshop.Good(RunReportJson.Read(json)));
            return StoredRecord.FindLosses(stored, JsonNode.Parse(written)).Select(loss => $"{file}: {loss}");
        }));
    }

    [Theory]
    [InlineData("2.0", "All 3 thresholds held", "14.588295")]
    [InlineData("2.1", "All 4 thresholds held", "9.868833")]
    [InlineData("2.2", "All 6 thresholds held", "959.017757")]
    [InlineData("2.3", "All 7 thresholds held", "63.911949")]
    [InlineData("2.4", "All 9 thresholds held", "375.352772")]
    [InlineData("2.5", "All 9 thresholds held", "82.946365")]
    [InlineData("2.6", "All 9 thresholds held", "59.345528")]
    [InlineData("2.7", "All 9 thresholds passed", "106.268203")]
    [InlineData("2.8", "All 9 thresholds passed", "173.927924")]
    public async Task Report_InTheTool_HasItsSentenceAndItsSlowestIteration(string release, string sentence, string slowest)
    {
        using var folder = StoredRecord.Copy(release);

        var shown = await OrcaHere.RunAsync(folder.Path, "report", "report.json", "--rebuild", "--exit-code");
        var json = await OrcaHere.RunAsync(folder.Path, "report", "report.json", "--json");

        Assert.Equal((ExitCode.Passed, ExitCode.Passed), (shown.ExitCode, json.ExitCode));
        Assert.Contains(sentence, shown.Output);
        Assert.Contains(slowest, json.Output);
    }

    [Fact]
    public async Task Report_WithSeriesStreamsAndDiagnosis_IsRebuiltWithAllOfThem()
    {
        using var folder = StoredRecord.Copy("2.2");
        File.Delete(folder.At("series.csv"));

        var ended = await OrcaHere.RunAsync(folder.Path, "report", ".", "--rebuild", "--exit-code");

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        Assert.Equal(File.ReadLines(StoredRecord.PathOf("series.csv", "2.2")), File.ReadLines(folder.At("series.csv")));
        var page = await File.ReadAllTextAsync(folder.At("report.html"), TestContext.Current.CancellationToken);
        Assert.All(["id=\"messages\"", "GET /echo", "news", "Nothing that Orca saw"], text => Assert.Contains(text, page));
    }

    [Fact]
    public async Task Report_WithCodesAndStages_IsRebuiltWithAllOfThem()
    {
        using var folder = StoredRecord.Copy("2.3");
        string[] tables = ["series.csv", "intervals.csv"];
        Array.ForEach(tables, table => File.Delete(folder.At(table)));

        var ended = await OrcaHere.RunAsync(folder.Path, "report", "report.json", "--rebuild", "--exit-code");

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        Assert.All(tables, table => Assert.Equal(File.ReadLines(StoredRecord.PathOf(table, "2.3")), File.ReadLines(folder.At(table))));
        var page = await File.ReadAllTextAsync(folder.At("report.html"), TestContext.Current.CancellationToken);
        Assert.All(["20 iterations", "10 to 20/s", "327 of 981 requests"], text => Assert.Contains(text, page));
        var report = Workshop.Good(RunReportJson.Read(StoredRecord.Read("report.json", "2.3")));
        Assert.Equal("requests-failed", report.Sentence?.Code);
        Assert.Contains(report.Events, happened => happened.Code == "drone-joined");
    }

    [Fact]
    public async Task Report_OfAFailedRunOnTwoDrones_KeepsEveryFigureAndItsVerdict()
    {
        using var folder = StoredRecord.Copy("2.3");
        var stored = JsonNode.Parse(StoredRecord.Read("recorded/report.json", "2.3"))!.AsObject();

        var ended = await OrcaHere.RunAsync(folder.Path, "report", "recorded", "--json", "--exit-code");

        stored.Remove("schema");
        Faults.None(StoredRecord.FindLosses(stored, JsonNode.Parse(ended.Output)));
        Assert.Equal((ExitCode.Failed, true), (ended.ExitCode, File.Exists(folder.At("recorded", "report.html"))));
        Assert.Equal("threshold-failed", Workshop.Good(RunReportJson.Read(ended.Output)).Sentence?.Code);
    }

    [Theory]
    [InlineData("2.4")]
    [InlineData("2.5")]
    [InlineData("2.6")]
    [InlineData("2.7")]
    [InlineData("2.8")]
    public async Task Report_WithLocations_IsRebuiltWithAllOfThem(string release)
    {
        using var folder = StoredRecord.Copy(release);
        string[] tables = ["series.csv", "intervals.csv"];
        Array.ForEach(tables, table => File.Delete(folder.At(table)));

        var ended = await OrcaHere.RunAsync(folder.Path, "report", "report.json", "--rebuild", "--exit-code");

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        Assert.All(tables, table => Assert.Equal(File.ReadLines(StoredRecord.PathOf(table, release)), File.ReadLines(folder.At(table))));
        var junit = await File.ReadAllTextAsync(folder.At("junit.xml"), TestContext.Current.CancellationToken);
        Assert.All(["Location eu: 147 iterations", "Location asia: 42 iterations"], text => Assert.Contains(text, junit));
    }

    [Fact]
    public async Task Report_WithLocationsCircuitsAndACause_KeepsEveryFigureAndShowsThem()
    {
        using var folder = StoredRecord.Copy("2.4");
        var stored = JsonNode.Parse(StoredRecord.Read("blazor/report.json", "2.4"))!.AsObject();

        var ended = await OrcaHere.RunAsync(folder.Path, "report", "blazor", "--json", "--exit-code");

        stored.Remove("schema");
        Faults.None(StoredRecord.FindLosses(stored, JsonNode.Parse(ended.Output)));
        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        var report = Workshop.Good(RunReportJson.Read(ended.Output));
        Assert.Equal(["asia", "eu"], report.Locations!.Value.Select(location => location.Name).Order(StringComparer.Ordinal));
        Assert.Equal(("lock", 12), (report.Diagnosis!.Causes[0].Kind, Assert.Single(report.Diagnosis.Circuits).Most));
        var page = await File.ReadAllTextAsync(folder.At("blazor", "report.html"), TestContext.Current.CancellationToken);
        Assert.All(["CIRCUIT /_blazor", "had up to 12 circuits", "OrdersSite.Reserve", "asia"], text => Assert.Contains(text, page));
    }

    [Fact]
    public void Report_WithTokens_HasThoseOfEachScenario() =>
        Assert.Equal([32, 6], Read("tokens/report.json", "2.5").Scenarios.Select(scenario => scenario.Measured.Tokens!.Count));

    [Fact]
    public void Report_OfATeam_HasItAndItsStarter()
    {
        var report = Read("host/report.json", "2.8");

        Assert.Equal(("shop", "ada"), (report.Team, report.StartedBy));
    }

    [Fact]
    public async Task Report_WithOtherClients_IsRebuiltWithTheirRowsAndKeepsItsHistogramLogs()
    {
        using var folder = StoredRecord.Copy("2.8");

        var ended = await OrcaHere.RunAsync(folder.Path, "report", "report.json", "--rebuild", "--exit-code");

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        var page = await File.ReadAllTextAsync(folder.At("report.html"), TestContext.Current.CancellationToken);
        Assert.All(
            ["GET /gone", "GET /products/{id}", "GET 127.0.0.1:18432/gone", "GET 127.0.0.1:18432/products/{id}"],
            row => Assert.Contains(row, page));
        Assert.All(["visit.response.hlog", "visit.service.hlog", "visit.steps.hlog"], log =>
            Assert.Equal(File.ReadAllBytes(StoredRecord.PathOf(log, "2.8")), File.ReadAllBytes(folder.At(log))));
    }

    private static RunReport Read(string file, string release) => Workshop.Good(RunReportJson.Read(StoredRecord.Read(file, release)));
}
