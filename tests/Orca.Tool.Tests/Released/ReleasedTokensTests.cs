using System.Text.Json.Nodes;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Results;
using Orca.Runs;
using Orca.Swarm;
using Orca.TestKit;
using Orca.Tests.Released.Sites;
using Orca.Tests.Tool;

namespace Orca.Tests.Released;

/// <summary>The test with tokens that was written with 2.5 still sends them, and its plans and stored run keep their meaning.</summary>
public sealed class ReleasedTokensTests
{
    private const string Release = "2.5";

    private static string StoredReport => ReleasedRecord.Read("tokens/report.json", Release);

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Program_BuiltByTheRelease_SendsTheTokensOfTheClientAndOfItsUsers()
    {
        var site = new BooksSite();

        await ReleasedProgram.PassAsync(Release, "tokens/books.1.5.0.nupkg", site.Map);

        Assert.Equal((10, 6, 4), site.Counts);
    }

    [Fact]
    public void Plan_WithOAuth2_IsAnnouncedAsByTheReleaseAndSuitsItsDrones()
    {
        var document = Workshop.Good(SwarmJson.ReadRun(new Register("run", 1, ReadBytes("tokens/run.json"))));
        var drone = SwarmJson.Read<MemberRecord>(new Register("member", 1, ReadBytes("swarm/member.json")))!;

        var plan = Workshop.Good(AnnouncedPlan.Read(document));

        Assert.Equal(document.Plan, PlanFile.Write(plan), ignoreLineEndingDifferences: true);
        Assert.Null(ProtocolLevel.ExplainRefusal(drone.Level, plan));
        var auth = HttpOf(plan, "client").Auth!;
        Assert.Equal(auth, HttpOf(ReadPlan("tokens/orca.json"), "client").Auth);
        Assert.Equal(AuthScheme.OAuth2, auth.Scheme);
        Assert.Equal(("load", "example-secret", true), (auth.Client, auth.ClientSecret, auth.SecretInBody));
        Assert.Equal(("http://127.0.0.1:18431/books/token", "books", "library"), (auth.TokenUrl, auth.Scope, auth.Fields["audience"]));
    }

    [Fact]
    public void Plan_OtherKeys_AreRead()
    {
        var plan = ReadPlan("orca.json", "orca.other.json");

        var auth = HttpOf(plan, "visit").Auth!;
        Assert.Equal(("https://id.example/", "web", "accounts.csv"), (auth.Authority, auth.Client, auth.Accounts));
        Assert.True(HttpOf(plan, "login").RenewsLogin);
    }

    [Fact]
    public void Report_ReadAndWritten_KeepsEveryFigureAndTheTokens()
    {
        var stored = JsonNode.Parse(StoredReport)!.AsObject();

        var report = Workshop.Good(RunReportJson.Read(StoredReport));

        stored.Remove("schema");
        Faults.None(ReleasedRecord.FindLosses(stored, JsonNode.Parse(RunReportJson.Write(report))));
        Assert.Equal([32, 6], report.Scenarios.Select(scenario => scenario.Measured.Tokens!.Count));
    }

    [Fact]
    public void Snapshot_ReadAndWritten_KeepsItsVersionAndTheTokensOfItsLocation()
    {
        var stored = ReadBytes("tokens/snapshot.bin");
        var reported = Workshop.Good(RunReportJson.Read(StoredReport)).Locations!.Value.Single(location => location.Name == "eu");

        var written = SnapshotCodec.Encode(Workshop.Good(SnapshotCodec.Decode(stored)));

        Assert.Equal(stored[..5], written[..5]);
        var tokens = Workshop.Good(SnapshotCodec.Decode(written)).Scenarios
            .Select(scenario => WorkStatistics.Create(scenario.Measured, reported.Totals.Span, withSteps: true).Tokens).ToList();
        Assert.Equal([16, 3], tokens.Select(fetched => fetched!.Count));
        Assert.Equal(reported.Scenarios.Select(scenario => scenario.Measured.Tokens), tokens);
    }

    private static HttpSettings HttpOf(RunPlan plan, string name) => plan.Scenarios.Single(scenario => scenario.Name == name).Http;

    private static RunPlan ReadPlan(params string[] files) =>
        Workshop.Good(PlanFile.Read([.. files.Select(file => new PlanLayer(file, ReleasedRecord.Read(file, Release)))], new()));

    private static byte[] ReadBytes(string file) => File.ReadAllBytes(ReleasedRecord.PathOf(file, Release));
}
