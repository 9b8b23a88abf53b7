using System.Text;
using System.Text.Json.Nodes;
using Orca.Outputs.Files;
using Orca.Packages;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Stored;

/// <summary>Opens files that Orca 1.0 wrote or ran.</summary>
public sealed class LegacyFilesTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public void Report_ReadAndWritten_KeepsEveryFigure()
    {
        var again = RunReportJson.Write(Workshop.Good(RunReportJson.Read(Stored("report.json"))));

        // Since 2.0, a count of 0 clamped times is left out.
        var losses = StoredRecord.FindLosses(JsonNode.Parse(Stored("report.json")), JsonNode.Parse(again));
        Faults.None(losses.Where(loss => !loss.EndsWith(".clamped was 0, and is missing", StringComparison.Ordinal)));
    }

    [Fact]
    public void Report_Read_HasTheNewerFields()
    {
        var report = Workshop.Good(RunReportJson.Read(Stored("report.json").Replace("NotStored\": 0", "NotStored\": 3")));

        Assert.Equal((Verdict.Failed, "Threshold 'shop errors < 1%' failed. It was 46.7%."), (report.Verdict, report.Sentence.Text));
        Assert.Equal("shop errors < 1%", report.Reasons[0].Threshold);
        Assert.Equal(7, report.Scenarios[0].Measured.Steps.Sum(step => step.Http?.Failed));
        Assert.Equal(20, report.Intervals.Sum(interval => interval.Total.Response?.Count));
        Assert.Equal(["3 documents for Elasticsearch couldn't be stored."], report.Notes);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task Report_Rebuilt_HasTheSameIntervals(string encoding)
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder.At("report.json"), Stored("report.json"), Encoding.GetEncoding(encoding));

        Workshop.Good(await ReportFolder.RebuildAsync(folder.Path, Ct));

        // Later versions may add columns.
        var stored = Stored("intervals.csv").ReplaceLineEndings("\n").TrimEnd().Split('\n').Select(line => line.Split(',')).ToList();
        Assert.Equal(stored, File.ReadLines(folder.At("intervals.csv")).Select(line => line.Split(',')[..stored[0].Length]));
    }

    [Fact]
    public void Report_WithAnyPartReplaced_IsReadOrRefusedWithOneProblem()
    {
        var random = new Random(1);
        string[] values = ["null", "[]", "[null]", "{}", "1e25", "-1", "\"x\""];
        for (var i = 0; i < 300; i++)
        {
            var json = JsonNode.Parse(Stored("report.json"))!;
            var parts = Walk(json).Skip(1).ToList();
            parts[random.Next(parts.Count)].ReplaceWith(JsonNode.Parse(values[random.Next(values.Length)]));

            Assert.True(RunReportJson.Read(json.ToJsonString()).TryGet(out _, out var problems) || problems.Length == 1);
        }
    }

    [Fact]
    public void Report_WithoutMarker_IsTheFirstFormat() =>
        Assert.Equal(15, Workshop.Good(RunReportJson.Read(Stored("report.json").Replace("\"schema\"", "\"other\""))).Totals.Finished);

    [Fact]
    public void Lock_ReadAndWritten_OnlyGainsItsMarker()
    {
        var written = PackageLockJson.WriteIndented(Workshop.Good(PackageLockJson.Read(Stored("orca.lock.json"))));

        Assert.Equal(Stored("orca.lock.json").Insert(2, "  \"version\": 1,\n"), written);
    }

    [Fact]
    public void Files_OfANewerFormat_AreRefusedInOneSentence()
    {
        Assert.Equal(
            "The report has schema 'orca.report/2', and this version reads 'orca.report/1': update Orca.",
            Workshop.OnlyProblem(RunReportJson.Read("""{"schema":"orca.report/2","totals":[]}""")).ToString());
        Assert.Equal(
            "The report has revision 2, and this version reads up to 1: update Orca.",
            Workshop.OnlyProblem(RunReportJson.Read("""{"schema":"orca.report/1","revision":2,"totals":[]}""")).ToString());
        Assert.StartsWith(
            "The file isn't the report of one run. For a comparison,",
            Workshop.OnlyProblem(RunReportJson.Read("""{"schema":"orca.comparison/1"}""")).ToString());
        Assert.Equal("The package lock has format 2, but this Orca reads format 1: update Orca.", Workshop.OnlyProblem(PackageLockJson.Read("""{"root":[],"version":2}""")).ToString());
        Assert.StartsWith("The plan has format 2, but this Orca reads format 1: update Orca", Workshop.OnlyProblem(ReadPlan("""{"format":2,"stages":[]}""")).What);
    }

    private static Outcome<RunPlan> ReadPlan(string json) => PlanFile.Read([new PlanLayer("orca.json", json)], new PlanReadOptions());

    private static string Stored(string name) => File.ReadAllText(Repository.PathOf("tests", "Stored", "1.0", name));

    private static IEnumerable<JsonNode> Walk(JsonNode? node) => node switch
    {
        null => [],
        JsonObject fields => [node, .. fields.SelectMany(field => Walk(field.Value))],
        JsonArray items => [node, .. items.SelectMany(Walk)],
        _ => [node],
    };
}
