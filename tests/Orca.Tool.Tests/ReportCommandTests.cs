using System.Text.RegularExpressions;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary><c>orca report</c>: a run's folder is shown, and what follows from its report.json is written where it is lacking or asked for.</summary>
public sealed class ReportCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Report_WithAnEscapeCodeInAnyText_PrintsNone()
    {
        var json = RunReportJson.Write(RichReport.Make(10));
        var texts = Regex.Matches(json, @"""\w+"":[\s\[{]*""").Select(start => start.Value).Distinct().ToList();

        Assert.Contains(texts, start => start.Contains("unit"));
        foreach (var start in texts)
        {
            var shown = await OrcaHere.RunAsync(_folder.Path, "report", _folder.Write("odd.json", json.Replace(start, start + @"\u001b[2J")));

            Assert.False((shown.Output + shown.Error).Contains("\e[2J", StringComparison.Ordinal), start);
        }
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Report_OfAFolderWithoutAPage_ShowsItAndWritesThePage()
    {
        await WriteAsync();

        var shown = await OrcaHere.RunAsync(_folder.Path, "report", "run");

        Assert.Equal((0, ""), (shown.ExitCode, shown.Error));
        Assert.Contains("✗ FAILED", shown.Output, StringComparison.Ordinal);
        Assert.Equal(["intervals.csv", "junit.xml", "report.html", "report.json", "series.csv", "summary.md"], Files());
        Assert.StartsWith("<!doctype html>", await File.ReadAllTextAsync(_folder.At("run", "report.html"), Ct), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Report_OfAFolderWithAPage_LeavesItUnlessAskedFor()
    {
        await WriteAsync();
        _folder.Write("run/report.html", "an older page");

        await OrcaHere.RunAsync(_folder.Path, "report", "run");
        Assert.Equal("an older page", await File.ReadAllTextAsync(_folder.At("run", "report.html"), Ct));
        Assert.Equal(["report.html", "report.json"], Files());

        var rebuilt = await OrcaHere.RunAsync(_folder.Path, "report", "run", "--rebuild", "--json");
        Assert.Equal((0, ""), (rebuilt.ExitCode, rebuilt.Error));
        Assert.StartsWith("<!doctype html>", await File.ReadAllTextAsync(_folder.At("run", "report.html"), Ct), StringComparison.Ordinal);
        Assert.Contains("summary.md", Files());
    }

    [Fact]
    public async Task Report_OfAFileAlone_WritesNothingBesideIt()
    {
        await WriteAsync();
        File.Move(_folder.At("run", "report.json"), _folder.At("run", "nightly.json"));

        var shown = await OrcaHere.RunAsync(_folder.Path, "report", "run/nightly.json");
        var rebuilt = await OrcaHere.RunAsync(_folder.Path, "report", "run/nightly.json", "--rebuild");

        Assert.Equal((0, ""), (shown.ExitCode, shown.Error));
        Assert.Equal(["nightly.json"], Files());
        Assert.Equal(2, rebuilt.ExitCode);
        Assert.Contains("Can't rebuild the report from 'run/nightly.json'", rebuilt.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Report_OfADamagedReport_SaysWhichAndWritesNothing()
    {
        _folder.Write("run/report.json", "{");

        var shown = await OrcaHere.RunAsync(_folder.Path, "report", "run", "--rebuild");

        Assert.Equal(2, shown.ExitCode);
        Assert.StartsWith($"{Path.Combine("run", "report.json")}: The report could not be read", shown.Error, StringComparison.Ordinal);
        Assert.Equal(["report.json"], Files());
    }

    [Theory]
    [InlineData("orca-reports/first", "report.json")]
    [InlineData("orca-reports/search/trials/first", "report.json")]
    [InlineData("orca-reports/killed", "unfinished.json")]
    public async Task Report_OfARunId_ShowsThatRunAndWritesItsPage(string folder, string file)
    {
        _folder.Write($"{folder}/{file}", RunReportJson.Write(RichReport.Make(10) with { RunId = "20260102-030405-a1b2" }));
        _folder.Write("orca-reports/later/report.json", RunReportJson.Write(RichReport.Make(10) with { RunId = "20260102-030505-c3d4" }));

        var shown = await OrcaHere.RunAsync(_folder.Path, "report", "20260102-030405-a1b2", "--json");
        var unknown = await OrcaHere.RunAsync(_folder.Path, "report", "20260102-030405-ffff");

        Assert.Equal((0, ""), (shown.ExitCode, shown.Error));
        Assert.Equal("20260102-030405-a1b2", Workshop.Good(RunReportJson.Read(shown.Output)).RunId);
        Assert.True(File.Exists(_folder.At(folder, "report.html")));
        Assert.Equal(2, unknown.ExitCode);
        Assert.Contains("or the ID of a run in 'orca-reports'", unknown.Error, StringComparison.Ordinal);
    }

    private IEnumerable<string> Files() => Directory.GetFiles(_folder.At("run")).Select(file => Path.GetFileName(file)!).Order(StringComparer.Ordinal);

    private async Task WriteAsync()
    {
        Directory.CreateDirectory(_folder.At("run"));
        await using var file = File.Create(_folder.At("run", "report.json"));
        await RunReportJson.WriteAsync(RichReport.Make(10), file, Ct);
    }
}
