using System.Text.Json;
using System.Text.Json.Nodes;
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

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Users, "{}", "scenarios.shop.libraries is 'False' in one, and 'True' in the other")]
    [InlineData(Users, """{ "libraries": false }""", "scenarios.shop.tlsResumption is 'True' in one, and 'False' in the other")]
    [InlineData(Rate, OldDefaults, "where users take turns under a rate")]
    public async Task CompareAndHistory_TheLoadChangedWithTheVersion_DoNotBlameTheTarget(string stage, string http, string reason)
    {
        WriteNights(stage, http);

        var comparison = await OrcaHere.RunAsync(_folder.Path, "compare", "orca-reports/night-17", "orca-reports/night-18", "--json");
        var history = await OrcaHere.RunAsync(_folder.Path, "history", "--check");

        Assert.Contains(reason, JsonElement.Parse(comparison.Output).GetProperty("sentence").GetString());
        Assert.Equal((ExitCode.Invalid, ExitCode.Invalid), (comparison.ExitCode, history.ExitCode));
        Assert.Contains("No lasting change in 12 valid runs", history.Output);
        Assert.DoesNotContain("became slower", history.Output);
    }

    [Fact]
    public async Task History_LaterRunsKeepTheOldDefaults_FindsTheChange()
    {
        WriteNights(Users, OldDefaults);

        var history = await OrcaHere.RunAsync(_folder.Path, "history", "--check");

        Assert.Equal(ExitCode.Failed, history.ExitCode);
        Assert.Contains("shop/step 03 became slower", history.Output);
    }

    [Theory]
    [InlineData("{}", false)]
    [InlineData(OldDefaults, true)]
    public void ReadPlan_OfAReport_HasTheSettingsOfItsRun(string http, bool isOld)
    {
        var stored = RunFinder.ReadPlan(Night(1, Users, http))!.Scenarios[0].Http;
        var later = RunFinder.ReadPlan(Night(NightlyRuns.FirstSlow, Users, http))!.Scenarios[0].Http;

        Assert.Equal((true, false), (stored.TlsResumption, stored.Libraries));
        Assert.Equal((isOld, !isOld), (later.TlsResumption, later.Libraries));
    }

    [Fact]
    public void Fingerprint_OfAReleasedReport_IsTheStoredOne()
    {
        var json = File.ReadAllText(Path.Combine(Repository.Root, "tests", "Released", "2.7", "report.json"));

        Assert.Equal(JsonElement.Parse(json).GetProperty("fingerprint").GetString(), Workshop.Good(RunReportJson.Read(json)).Fingerprint);
    }

    private static RunReport Night(int night, string stage, string http)
    {
        var isOld = night < NightlyRuns.FirstSlow;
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

    private void WriteNights(string stage, string http)
    {
        foreach (var report in Enumerable.Range(6, 16).Select(night => Night(night, stage, http)))
        {
            _folder.Write($"orca-reports/{report.RunId}/report.json", RunReportJson.Write(report));
        }
    }
}
