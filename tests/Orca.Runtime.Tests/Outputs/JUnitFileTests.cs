using System.Runtime.CompilerServices;
using System.Xml;
using System.Xml.Linq;
using System.Xml.Schema;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;

namespace Orca.Tests.Outputs;

public class JUnitFileTests
{
    [Fact]
    public async Task WriteAsync_UndecidedThreshold_IsError()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)) with { Thresholds = [Thresholds.That("pay rate > 95/s", new(StatisticKind.Rate), ">", 95)] });
        run.Drones[0].Iterate(90)[0].Missed = 10;
        var suite = (await WriteAsync(run.Finish(1))).Root!.Element("testsuite")!;

        Assert.Equal(("2", "0", "2"), ((string)suite.Attribute("tests")!, (string)suite.Attribute("failures")!, (string)suite.Attribute("errors")!));
        Assert.Equal(["invalid", "threshold"], suite.Elements("testcase").Select(test => (string)test.Element("error")!.Attribute("type")!));
    }

    [Fact]
    public async Task WriteAsync_FailedRun_HasFailureForRunAndEachFailedThreshold()
    {
        var suite = (await WriteAsync(SampleReport.Make())).Root!.Element("testsuite")!;

        Assert.Equal(("6", "4", "0"), ((string)suite.Attribute("tests")!, (string)suite.Attribute("failures")!, (string)suite.Attribute("errors")!));
        Assert.Equal("failed", (string)suite.Elements("testcase").First().Element("failure")!.Attribute("type")!);
        var broken = suite.Elements("testcase").Single(test => (string)test.Attribute("name")! == "checkout/pay errors < 0.5%").Element("failure")!;
        Assert.Equal("It was 3.33%.", (string)broken.Attribute("message")!);
        Assert.Null(suite.Elements("testcase").Single(test => (string)test.Attribute("name")! == "browse rate > 5/s").Element("failure"));
    }

    [Fact]
    public async Task WriteAsync_RunNeverBegan_SkipsItsThresholds()
    {
        var limit = Thresholds.That("pay rate > 95/s", new(StatisticKind.Rate), ">", 95);
        var never = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)) with { Thresholds = [limit] })
            .Complete(0, ending => ending with { Started = false, Aborted = new("Only 1 of 3 drones joined.") });
        var suite = (await WriteAsync(never)).Root!.Element("testsuite")!;

        Assert.Equal((0, 1, 1), ((int)suite.Attribute("failures")!, (int)suite.Attribute("errors")!, (int)suite.Attribute("skipped")!));
        Assert.Equal(["error", "skipped"], suite.Elements("testcase").Elements().Select(result => result.Name.LocalName));
    }

    [Fact]
    public async Task WriteAsync_ReadAsGitLabDoes_HasSentenceAndTimeOfRun()
    {
        var report = SampleReport.Make();
        var cases = (await WriteAsync(report)).Descendants("testcase").ToList();

        Assert.StartsWith(report.Sentence.ToString(), cases[0].Element("failure")!.Value, StringComparison.Ordinal);
        Assert.Equal(report.RunTime.TotalSeconds, cases.Sum(test => (double)test.Attribute("time")!), 3);
    }

    [Fact]
    public async Task WriteAsync_AnyReport_MatchesJUnitSchema()
    {
        var never = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1))).Complete(0, ending => ending with { Started = false, Aborted = new("Only 1 of 3 drones joined.") });
        foreach (var report in (RunReport[])[SampleReport.Make(), never, RichReport.Make(10), RichReport.Make(10, name: " \n<\"&'>\u0001\ud800 "), SampleReport.Make() with { Name = "", Drones = [], Reasons = [], Thresholds = [] }])
        {
            await WriteAsync(report);
        }
    }

    private static async Task<XDocument> WriteAsync(RunReport report)
    {
        using var stream = new MemoryStream();
        await JUnitFile.WriteAsync(report, stream, TestContext.Current.CancellationToken);
        stream.Position = 0;
        var schemas = new XmlSchemaSet();
        using var schema = XmlReader.Create(SchemaPath());
        schemas.Add("", schema);
        var document = XDocument.Load(stream);
        List<string> wrong = [];
        document.Validate(schemas, (_, found) => wrong.Add(found.Message));
        Assert.Empty(wrong);
        return document;
    }

    private static string SchemaPath([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "junit.xsd");
}
