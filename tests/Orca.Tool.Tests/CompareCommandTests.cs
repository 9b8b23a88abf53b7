using System.Text.Json.Nodes;
using Orca.Analysis.Comparing;
using Orca.Analysis.Experiments;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Tool;

public sealed class CompareCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("1.0", "orca-reports new", "slower", 1)]
    [InlineData("2.0", "orca-reports new", "slower", 1)]
    [InlineData("2.0", "new r0,r1,r2,orca-reports/3/report.json", "faster", 0)]
    [InlineData("2.0", "orca-reports new --within 25%", "same", 0)]
    [InlineData("2.0", "r0 new/5", "cannotTell", 0)]
    [InlineData("2.0", "r4 new/5", "slower", 1)]
    [InlineData("2.0", "new new", "notComparable", 4)]
    public async Task Compare_ReportsOfAReleasedVersion_AreJudged(string version, string line, string finding, int exitCode)
    {
        for (var i = 0; i < 10; i++)
        {
            var report = Released(version);
            (report["runId"], report["endTime"]) = ($"r{i}", DateTimeOffset.UnixEpoch.AddMinutes(i));
            report["scenarios"]![0]!["measured"]!["response"]!["p50"] = (i < 5 ? 50 : 60) + (i / 10.0);
            _folder.Write($"{(i < 5 ? "orca-reports" : "new")}/{i}/report.json", report.ToJsonString());
        }

        var ended = await OrcaHere.RunAsync(_folder.Path, $"compare {line} --json --out out".Split(' '));

        Assert.True((finding, exitCode) == ((string?)JsonNode.Parse(ended.Output)!["finding"], ended.ExitCode), ended.Error);
        Assert.Equal(["comparison.json", "junit.xml", "report.html", "summary.md"], Directory.GetFiles(_folder.At("out"), "*", SearchOption.AllDirectories).Select(Path.GetFileName).Order());
    }

    [Theory]
    [InlineData("nope", "No report found for 'nope'")]
    [InlineData("cut", "could not be read as JSON")]
    [InlineData("lost", "Can't read the report")]
    public async Task Compare_MissingOrDamagedReport_SaysOneLineAndEndsWithTwo(string side, string expected)
    {
        _folder.Write("good/report.json", Released("2.0").ToJsonString());
        _folder.Write("cut/1/report.json", Released("2.0").ToJsonString()[..900]);
        _folder.Write("lost/1/intervals.csv", "");

        var ended = await OrcaHere.RunAsync(_folder.Path, "compare", "good", side);

        Assert.Contains(expected, Assert.Single(ended.Error.TrimEnd().Split('\n')));
        Assert.Equal((ExitCode.BadInput, false), (ended.ExitCode, Directory.Exists(_folder.At("orca-reports"))));
    }

    [Theory]
    [InlineData("acme.pay@2.0.0", 1)]
    [InlineData("Acme.Search@1.0.0", 0)]
    [InlineData("load@0.0.0-local.1", 1)]
    public void ListAlike_SamePlan_LeavesOutOtherPackages(string package, int alike)
    {
        var report = Released("2.0");
        report["plan"]!["package"] = "Acme.Pay@1.0.0";
        _folder.Write("run/report.json", report.ToJsonString());
        report["plan"]!["package"] = package;

        Assert.Equal(alike, StoredRun.ListAlike(_folder.Path, Workshop.Good(RunReportJson.Read(report.ToJsonString()))).Count());
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Fuzz_ReportWithOddValues_IsRefusedOrCompared() => Fuzz.Run(150, random =>
    {
        var report = Released("2.0");
        var good = Workshop.Good(RunReportJson.Read(report.ToJsonString())) with { RunId = "good" };
        foreach (var node in random.GetItems<JsonNode>([.. Below(report)], 5).Distinct())
        {
            node.ReplaceWith(JsonNode.Parse(node is JsonArray ? "[]" : node is JsonObject ? "{}" : node.ToJsonString()[0] == '"' ? "\"\"" : Fuzz.OneOf(random, "0", "-1", "2000000000")));
        }

        _folder.Write("run/report.json", report.ToJsonString());
        Assert.InRange(StoredRun.ListAlike(_folder.Path, good).Count(), 0, 1);
        if (RunReportJson.Read(report.ToJsonString()).TryGet(out var odd, out _))
        {
            var answer = new ComparisonExperimentResult(ComparisonJudge.Compare([good], [odd]));
            Assert.DoesNotContain("NaN", answer.ToJson() + ExperimentText.ToMarkdown(answer) + answer.ToHtml().Split("<script>")[0]);
        }

        static IEnumerable<JsonNode> Below(JsonNode node) => ((node as JsonObject)?.Select(member => member.Value) ?? node as JsonArray ?? []).OfType<JsonNode>().SelectMany(child => Below(child).Append(child));
    });

    private static JsonNode Released(string version) => JsonNode.Parse(StoredRecord.Read("report.json", version))!;
}
