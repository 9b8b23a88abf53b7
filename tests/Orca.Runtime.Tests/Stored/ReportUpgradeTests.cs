using System.Text.Json.Nodes;
using Orca.Results;
using Orca.Results.Stored;
using Orca.Results.Text;
using Orca.TestKit;

namespace Orca.Tests.Stored;

public sealed class ReportUpgradeTests
{
    public static TheoryData<string> Releases => ["1.0", "2.0", "2.1", "2.2", "2.3", "2.4", "2.5", "2.6", "2.7", "2.8"];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Read_StoredReport_UpgradesItOnce(string release)
    {
        var written = RunReportJson.Write(Read(release));

        Assert.Equal(1, JsonNode.Parse(written)!["revision"]!.GetValue<int>());
        Assert.Equal(written, RunReportJson.Write(Workshop.Good(RunReportJson.Read(written))));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void ReadHead_StoredReport_HasTheSentenceOfTheWholeOne(string release)
    {
        var head = ReportReader.ReadHead(StoredRecord.PathOf("report.json", release))!;

        Assert.Equal((1, Read(release).Sentence.Text), (head.Revision, head.Sentence.Text));
    }

    [Fact]
    public void Read_ReportOfTheCurrentRevision_LeavesItAsItIs()
    {
        var report = Workshop.Good(RunReportJson.Read("""{"revision":1,"runId":"r","verdict":"passed","exitCode":0}"""));

        Assert.Equal((1, ""), (report.Revision, report.Sentence.Text));
    }

    [Fact]
    public void Read_ReportWithoutEndpoints_GetsTheFiguresThatItsStepsImply()
    {
        var json = JsonNode.Parse(StoredRecord.Read("report.json", "2.0"))!;
        json["scenarios"]![0]!["measured"]!["knownPercentile"] = 90;

        var report = Workshop.Good(RunReportJson.Read(json.ToJsonString()));

        var steps = RequestText.OfSteps(report).ToList();
        Assert.Equal(steps.Sum(http => http.Requests) / report.Totals.Span.TotalSeconds, report.RequestRate);
        Assert.Contains(steps, http => http.Failed > 0);
        Assert.All(steps, http => Assert.Equal(http.Errors.Sum(error => error.Count), http.Failed));
        Assert.All(report.Scenarios[0].Measured.Steps, step => Assert.Equal(90, step.KnownPercentile));
    }

    [Fact]
    public void Read_EndpointWithoutTotalTimes_GetsThoseToTheFirstByte()
    {
        var json = JsonNode.Parse(StoredRecord.Read("report.json", "2.1"))!;
        json["scenarios"]![0]!["measured"]!["endpoints"]![0]!["http"]!.AsObject().Remove("total");

        var http = Workshop.Good(RunReportJson.Read(json.ToJsonString())).Scenarios[0].Measured.Endpoints[0].Http;

        Assert.Equal(http.FirstByte!.P95, http.Total?.P95);
    }

    [Theory]
    [InlineData("The lock was contended.", null, false)]
    [InlineData("Orders.Load blocked threads.", null, true)]
    [InlineData("Threads waited.", false, false)]
    public void Apply_Cause_KnowsWhetherItStartsWithAName(string text, bool? stored, bool expected)
    {
        var diagnosis = new Diagnosis { Causes = [new() { Kind = "lock", Text = text, StartsWithName = stored }] };

        var report = ReportUpgrade.Apply(Read("2.2") with { Revision = 0, Diagnosis = diagnosis });

        Assert.Equal(expected, report.Diagnosis!.Causes[0].StartsWithName);
    }

    private static RunReport Read(string release) => Workshop.Good(RunReportJson.Read(StoredRecord.Read("report.json", release)));
}
