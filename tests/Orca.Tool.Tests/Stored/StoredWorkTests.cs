using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Analysis.Experiments;
using Orca.Analysis.Leaks;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Stored;

/// <summary>The counts, profiles, comparisons, and leak that 2.5 and 2.6 stored open whole, and lead to the same results.</summary>
public sealed class StoredWorkTests
{
    private const string Release = "2.5";

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Report_WithCountsAndAProfile_KeepsEveryFigureAndShowsThem()
    {
        using var folder = new TempFolder();
        folder.Write("report.json", StoredRecord.Read("watcher/report.json", Release));
        var stored = Read("watcher/report.json");

        var ended = await OrcaHere.RunAsync(folder.Path, "report", ".", "--rebuild", "--json", "--exit-code");

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        stored["schema"] = null;
        Faults.None(StoredRecord.FindLosses(stored, JsonNode.Parse(ended.Output)));
        var page = await File.ReadAllTextAsync(folder.At("report.html"), TestContext.Current.CancellationToken);
        Assert.All(["SELECT title FROM books", "KeyNotFoundException", "Thread.Sleep"], text => Assert.Contains(text, page));
        var profile = await File.ReadAllTextAsync(folder.At("site.speedscope.json"), TestContext.Current.CancellationToken);
        Faults.None(StoredRecord.FindLosses(Read("watcher/site.speedscope.json"), JsonNode.Parse(profile)));
    }

    [Fact]
    public async Task Comparison_OfTheStoredRuns_FindsTheSameWorkTimesAndMethod()
    {
        using var folder = StoredRecord.Copy(Release);
        var stored = Read("comparison/comparison.json");

        var ended = await OrcaHere.RunAsync(folder.Path, "compare", "comparison/baseline", "comparison/new", "--json", "--out", "out");

        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        var current = JsonNode.Parse(ended.Output)!;
        Assert.Equal("BooksSite.Query", (string?)current["grown"]![0]!["method"]);
        Assert.Contains("SELECT title FROM books", (string?)current["work"]![0]!["text"]);

        // The texts are for people, so their words may change.
        Assert.NotEmpty((string)current["sentence"]!);
        Assert.NotEmpty(current["notes"]!.AsArray());
        (stored["sentence"], stored["notes"]) = (null, null);
        foreach (var row in stored["work"]!.AsArray().Concat(stored["grown"]!.AsArray()))
        {
            row!["text"] = null;
        }

        Faults.None(StoredRecord.FindLosses(stored, current));
    }

    [Fact]
    public async Task Comparison_OfTheStoredRuns_FindsTheSameRowsAndTheLostIndex()
    {
        using var folder = StoredRecord.Copy("2.6");
        var stored = JsonNode.Parse(StoredRecord.Read("comparison/comparison.json", "2.6"))!["work"]!.AsArray();

        var ended = await OrcaHere.RunAsync(folder.Path, "compare", "comparison/baseline", "comparison/new", "--json", "--out", "out");

        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        Assert.Contains("IX_Lines_OrderId", ended.Output);

        // The texts are for people, so their words may change.
        foreach (var row in stored)
        {
            row!["text"] = null;
        }

        Faults.None(StoredRecord.FindLosses(stored, JsonNode.Parse(ended.Output)!["work"]));
    }

    [Fact]
    public void Leak_ReadAndWritten_KeepsEveryField()
    {
        var stored = Read("leaks/leaks.json");

        var report = stored.Deserialize(ExperimentJson.Readable.LeakReport)!;

        Faults.None(StoredRecord.FindLosses(stored, JsonSerializer.SerializeToNode(report, ExperimentJson.Readable.LeakReport)));
        Assert.Equal(new("Receipt", "the static field Receipts", 400, 4_019_200) { Requests = 400 }, Assert.Single(report.Kept));
    }

    [Fact]
    public void Leak_RoundsJudgedAgain_HasTheStoredSize()
    {
        var report = Read("leaks/leaks.json").Deserialize(ExperimentJson.Readable.LeakReport)!;
        var search = new LeakSearch(isTimed: false);

        foreach (var round in report.Rounds)
        {
            search.Add(round);
        }

        Assert.Equal(LeakResult.Leaks, search.Result);
        Assert.Equal(report.BytesPerRequest, Math.Round(search.BytesPerRequest!.Value));
    }

    private static JsonNode Read(string file) => JsonNode.Parse(StoredRecord.Read(file, Release))!;
}
