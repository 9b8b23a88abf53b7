using System.Text.Json.Nodes;
using Orca.Packages;
using Orca.Plans;
using Orca.TestKit;
using Orca.Tests.Tool;

namespace Orca.Tests.Stored;

/// <summary>The plans and locks of each release keep their meaning. <c>LegacyFilesTests</c> opens those of 1.0.</summary>
public sealed class StoredFilesTests
{
    public static TheoryData<string> Releases => ["2.0", "2.1", "2.2", "2.3", "2.4", "2.5", "2.6", "2.7", "2.8"];

    // If this fails, restore the files from git. A release can't change afterwards.
    [Theory]
    [InlineData("1.0", "d2a8a78671373c1a2baedff610b959698fd503e28bef57e9616584fd813bb9e3")]
    [InlineData("2.0", "409a894314110312f573f53ee2c5db43ca8b5ab5462df25bc4ab681cab0725a3")]
    [InlineData("2.1", "eef83a8d5696491b2c970d02d48262f6e916f2a3144ed9ba28b3236d9d549daa")]
    [InlineData("2.2", "a109635f4590219dcf8ceccd41cb00e33a42f978f5c8c62773e41707b722c027")]
    [InlineData("2.3", "e20113ee28dcc6f622fe0ce7dfd6161ddbcd86a822f34bb721a699d735837f84")]
    [InlineData("2.4", "b592f59383f7b87ac582d59e330eb7fda600b6209e529201f64e402ca8ee8969")]
    [InlineData("2.5", "bbc32a4fd5f375682c4c753161e082d1b1d93b8233a32a59f0f5e04a8d4c9110")]
    [InlineData("2.6", "99ca3985bacc4ad40f5ac78b284478084d75285261d5327e6f4c6bbddc438227")]
    [InlineData("2.7", "f1e741744e7ee5453bb243807916a3d0e7fcb0325faa9c5e0fa571f6652aa01d")]
    [InlineData("2.8", "7b157c4265431f82aab0e905857e53af03c634ceb44f2ec33ea521c4691fe8f7")]
    public void Files_OfARelease_NeverChange(string release, string hash) =>
        Assert.Equal(hash, FrozenFolder.Hash(StoredRecord.PathOf(".", release)));

    [Theory]
    [MemberData(nameof(Releases))]
    public void Lock_ReadAndWritten_KeepsEveryHash(string release)
    {
        var pinned = Workshop.Good(PackageLockFile.Read(StoredRecord.PathOf("orca.lock.json", release)));

        var stored = JsonNode.Parse(StoredRecord.Read("orca.lock.json", release));
        Faults.None(StoredRecord.FindLosses(stored, JsonNode.Parse(PackageLockJson.WriteIndented(pinned))));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Lock_WithItsPlanAndPackage_IsValid(string release)
    {
        using var folder = StoredRecord.Copy(release);

        var ended = await OrcaHere.RunAsync(folder.Path, "validate", "orca.json", "--feed", "feed", "--cache", "cache");

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal(File.ReadAllBytes(StoredRecord.PathOf("orca.lock.json", release)), File.ReadAllBytes(folder.At("orca.lock.json")));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void Plan_Read_HasEverySettingThatItsReportShows(string release)
    {
        var reported = JsonNode.Parse(StoredRecord.Read("report.json", release))!["plan"]!;

        var ran = Workshop.Good(PlanFile.Read([new PlanLayer("report", reported.ToJsonString())], new()));
        var plan = ReadPlan(release, "orca.json") with { Package = ran.Package };

        Faults.None(StoredRecord.FindLosses(reported, JsonNode.Parse(PlanFile.Write(ran))));
        Faults.None(StoredRecord.FindLosses(reported, JsonNode.Parse(PlanFile.Write(plan))));
    }

    [Fact]
    public void Plan_OtherKeysOf21_AreRead()
    {
        var plan = ReadPlan("2.1", "orca.json", "orca.other.json");

        var (pace, http) = (plan.Scenarios.Single().Pace, plan.Scenarios.Single().Http);
        Assert.Equal(TimeSpan.FromMilliseconds(100), pace);
        Assert.Equal(("ca.pem", "client.pem", "client.key"), (http.Trust, http.Certificate, http.CertificateKey));
    }

    [Fact]
    public void Plan_OtherKeysOf22_AreRead()
    {
        var plan = ReadPlan("2.2", "orca.json", "orca.other.json");

        var http = plan.Scenarios.Single().Http;
        Assert.Equal(("/run/shop.sock", "accounts.csv", true), (http.UnixSocket, http.Auth?.Accounts, http.DiscardBodies));
    }

    [Fact]
    public void Plan_OtherKeysOf24_AreRead()
    {
        var plan = ReadPlan("2.4", "orca.json", "orca.other.json");

        var scenario = plan.Scenarios.Single();
        var stage = Assert.IsType<RateStage>(scenario.Load[^1]);
        Assert.Equal(("user,password", 50, TimeSpan.FromSeconds(2.5)), (scenario.Http.Auth?.Columns, stage.Iterations, stage.Duration));
    }

    [Fact]
    public void Plan_OtherKeysOf25_AreRead()
    {
        var plan = ReadPlan("2.5", "orca.json", "orca.other.json");

        var auth = HttpOf(plan, "visit").Auth!;
        Assert.Equal(("https://id.example/", "web", "accounts.csv"), (auth.Authority, auth.Client, auth.Accounts));
        Assert.True(HttpOf(plan, "login").RenewsLogin);
    }

    [Fact]
    public void Plan_WithOAuth2_IsRead()
    {
        var auth = HttpOf(ReadPlan("2.5", "tokens/orca.json"), "client").Auth!;

        Assert.Equal(AuthScheme.OAuth2, auth.Scheme);
        Assert.Equal(("load", "example-secret", true), (auth.Client, auth.ClientSecret, auth.SecretInBody));
        Assert.Equal(("http://127.0.0.1:18431/books/token", "books", "library"), (auth.TokenUrl, auth.Scope, auth.Fields["audience"]));
    }

    [Fact]
    public void Plan_WithAQueue_IsRead() => Assert.Equal("parcels", ReadPlan("2.6", "library/orca.json").Queues.Single().Name);

    [Fact]
    public void Plan_WithTwoEnvironments_HasTheValuesOfBoth()
    {
        var plan = JsonNode.Parse(PlanFile.Write(ReadPlan("2.7", "orca.json", "suite/orca.staging.json", "suite/orca.soak.json")))!;

        Assert.Equal(("staging", "soak"), ((string?)plan["tags"]!["environment"], (string?)plan["parameters"]!["profile"]));
    }

    private static HttpSettings HttpOf(RunPlan plan, string name) => plan.Scenarios.Single(scenario => scenario.Name == name).Http;

    private static RunPlan ReadPlan(string release, params string[] files) =>
        Workshop.Good(PlanFile.Read([.. files.Select(file => new PlanLayer(file, StoredRecord.Read(file, release)))], new()));
}
