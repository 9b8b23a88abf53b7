using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Analysis.Comparing;
using Orca.Hosting.Leaders;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>Runs of Orca 2.8 beside later ones, in which a step takes twice as long.</summary>
public sealed class ChangedDefaultsTests : IDisposable
{
    private const string Users = """{ "users": 5, "for": "1m" }""";
    private const string Rate = """{ "rate": 10, "for": "1m" }""";
    private const string OldDefaults = """{ "tlsResumption": true, "libraries": false }""";

    private static readonly string Stored = Path.Combine(Repository.Root, "tests", "Stored", "2.8");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Users, "{}")]
    [InlineData(Rate, "{}")]
    [InlineData(Rate, OldDefaults)]
    public async Task History_ChangesWithTheVersion_ContinuesAndDoesNotBlameTheTarget(string stage, string http)
    {
        WriteNights(stage, http, firstNew: NightlyRuns.FirstSlow);

        var history = await OrcaHere.RunAsync(_folder.Path, "history", "--check");

        Assert.Equal(ExitCode.Invalid, history.ExitCode);
        Assert.Contains("1 lasting change in 16 valid runs", history.Output);
        Assert.Contains("shop/step 03 changed with the upgrade to Orca 3.0", history.Output);
        Assert.DoesNotContain("became slower", history.Output);
    }

    [Fact]
    public async Task History_ChangesSomeRunsAfterTheUpgrade_Fails()
    {
        WriteNights(Rate, "{}", firstNew: NightlyRuns.FirstSlow - 2);

        var history = await OrcaHere.RunAsync(_folder.Path, "history", "--check");

        Assert.Equal(ExitCode.Failed, history.ExitCode);
        Assert.Contains("shop/step 03 became slower", history.Output);
    }

    [Theory]
    [InlineData("nothing", "{}", null)]
    [InlineData("handshakes", "{}", "tlsResumption is 'True' in one, and 'False' in the other")]
    [InlineData("handshakes", OldDefaults, null)]
    [InlineData("htmx", "{}", "libraries is 'False' in one, and 'True' in the other")]
    [InlineData("starts", "{}", "let a few of the started users do all the work")]
    [InlineData("404", "{}", "let iterations pass with failed requests")]
    public void Compare_StoredRun_IsRefusedOnlyIfAChangeMattersToIt(string has, string http, string? reason)
    {
        var (stored, later) = (Night(1, Rate, http, isOld: true), Night(2, Rate, http, isOld: false));
        var work = stored.Scenarios[0].Measured;
        work = has switch
        {
            "handshakes" => work with { Connections = new() { Tls = new() { Count = 1_000_000 } } },
            "starts" => work with { Steps = work.Steps.Add(new() { Name = "(start user)", Ok = 5 }) },
            "404" => work with { Steps = work.Steps.Add(new() { Name = "probe", Ok = 5, Http = new() { Requests = 5, Failed = 5 } }) },
            _ => work,
        };
        stored = stored with
        {
            Scenarios = [stored.Scenarios[0] with { Measured = work }],
            Remarks = has == "htmx" ? [new() { Verdict = Verdict.Passed, Code = "library-skipped", Text = "Skipped." }] : [],
        };

        var found = Comparability.FindDifference(stored, later);

        Assert.Equal(reason is null, found is null);
        Assert.Contains(reason ?? "", found ?? "");
    }

    [Fact]
    public void Compare_StoredRunWithAnotherClient_IsRefused()
    {
        var file = Directory.GetFiles(Path.Combine(Stored, "clients", "baseline"), "report.json", SearchOption.AllDirectories)[0];
        var stored = Workshop.Good(RunReportJson.Read(File.ReadAllText(file)));

        var found = Comparability.FindDifference(stored, stored with { Setup = stored.Setup! with { OrcaVersion = "3.0.0" } });

        Assert.Contains("timed the requests of other clients only to their headers", found);
    }

    [Theory]
    [InlineData("{}", false)]
    [InlineData(OldDefaults, true)]
    public void ReadPlan_OfAReport_HasTheSettingsOfItsRun(string http, bool isOld)
    {
        var stored = RunFinder.ReadPlan(Night(1, Users, http, isOld: true))!.Scenarios[0].Http;
        var later = RunFinder.ReadPlan(Night(2, Users, http, isOld: false))!.Scenarios[0].Http;

        Assert.Equal((true, false), (stored.TlsResumption, stored.Libraries));
        Assert.Equal((isOld, !isOld), (later.TlsResumption, later.Libraries));
    }

    [Fact]
    public void Fingerprint_OfAReleasedReport_IsTheStoredOne()
    {
        var json = File.ReadAllText(Path.Combine(Stored, "report.json"));

        Assert.Equal(JsonElement.Parse(json).GetProperty("fingerprint").GetString(), Workshop.Good(RunReportJson.Read(json)).Fingerprint);
    }

    private static RunReport Night(int night, string stage, string http, bool isOld)
    {
        var text = $$"""
            { "name": "nightly", "target": "https://shop.test/", "http": {{http}}, "scenarios": { "shop": { "load": [ {{stage}} ] } } }
            """;
        var plan = JsonNode.Parse(PlanFile.Write(Workshop.Good(PlanFile.Read([new("orca.json", text)], new()))))!;
        if (isOld)
        {
            plan["http"]!.AsObject().Remove("tlsResumption");
            plan["http"]!.AsObject().Remove("libraries");
        }

        return NightlyRuns.Make(night) with
        {
            Plan = JsonElement.Parse(plan.ToJsonString()),
            Setup = new() { OrcaVersion = isOld ? "2.8.0" : "3.0.0", Drones = 1, Processors = 2 },
        };
    }

    private void WriteNights(string stage, string http, int firstNew)
    {
        foreach (var report in Enumerable.Range(6, 16).Select(night => Night(night, stage, http, isOld: night < firstNew)))
        {
            _folder.Write($"orca-reports/{report.RunId}/report.json", RunReportJson.Write(report));
        }
    }
}
