using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Analysis.Experiments;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Stored;

/// <summary>The results of long runs, killed runs, comparisons, and searches that 2.1 stored open whole.</summary>
public sealed class StoredResultsTests : IDisposable
{
    private readonly TempFolder _folder = StoredRecord.Copy("2.1");

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Report_WithMergedIntervals_KeepsEveryFigureAndGetsAPage()
    {
        await using var file = File.OpenRead(_folder.At("long", "report.json.gz"));
        using var packed = new StreamReader(new GZipStream(file, CompressionMode.Decompress));
        var json = await packed.ReadToEndAsync(Ct);
        _folder.Write("long/report.json", json);

        var report = Workshop.Good(RunReportJson.Read(json));
        var ended = await OrcaHere.RunAsync(_folder.Path, "report", "long", "--exit-code");

        Assert.Equal((3_000, 500), (report.Intervals.Length, report.Intervals.Count(interval => interval.Merged == 3)));
        Faults.None(FindLosses(JsonNode.Parse(json)!, JsonNode.Parse(RunReportJson.Write(report))));
        Assert.Equal((ExitCode.Passed, true), (ended.ExitCode, File.Exists(_folder.At("long", "report.html"))));
    }

    [Fact]
    public async Task Report_Unfinished_KeepsEveryFigureAndGetsAPage()
    {
        var stored = Read("unfinished/unfinished.json");
        var intervals = await File.ReadAllLinesAsync(_folder.At("unfinished", "unfinished.ndjson"), Ct);
        stored["intervals"] = new JsonArray([.. intervals.Select(line => JsonNode.Parse(line))]);

        var ended = await OrcaHere.RunAsync(_folder.Path, "report", "unfinished", "--json", "--exit-code");

        Faults.None(FindLosses(stored, JsonNode.Parse(ended.Output)));
        Assert.Equal((ExitCode.Aborted, true), (ended.ExitCode, File.Exists(_folder.At("unfinished", "report.html"))));
    }

    [Fact]
    public async Task Comparison_OfTheStoredRuns_HasEveryFieldOfTheStoredOne()
    {
        var stored = Read("comparison/comparison.json");

        var ended = await OrcaHere.RunAsync(_folder.Path, "compare", "comparison/baseline", "comparison/new", "--json", "--out", "out");

        // The texts are for people, so their words may change.
        var current = JsonNode.Parse(ended.Output)!;
        Assert.NotEmpty((string)current["sentence"]!);
        Assert.NotEmpty(current["notes"]!.AsArray());
        (stored["sentence"], stored["notes"]) = (null, null);

        // Each row also has a p95, which takes all runs together.
        Assert.All(current["rows"]!.AsArray(), row =>
            Assert.Equal(1, row!["figures"]!.AsArray().RemoveAll(figure => (string?)figure!["name"] == "p95")));
        Faults.None(StoredRecord.FindLosses(stored, current));
        Assert.Equal(ExitCode.Failed, ended.ExitCode);
    }

    [Fact]
    public void Capacity_ReadAndWritten_KeepsEveryField()
    {
        var stored = Read("capacity.json");

        var report = stored.Deserialize(ExperimentJson.Readable.CapacityReport)!;

        Faults.None(StoredRecord.FindLosses(stored, JsonSerializer.SerializeToNode(report, ExperimentJson.Readable.CapacityReport)));
    }

    private static JsonNode Read(string file) => JsonNode.Parse(StoredRecord.Read(file, "2.1"))!;

    // A report is written in today's schema.
    private static IEnumerable<string> FindLosses(JsonNode storedReport, JsonNode? current)
    {
        storedReport.AsObject().Remove("schema");
        return StoredRecord.FindLosses(storedReport, current);
    }
}
