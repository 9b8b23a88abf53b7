using System.Globalization;
using System.Text.Json;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.TestKit;
using static Orca.Tests.Plans.PlanTexts;

namespace Orca.Tests.Plans.FileFormat;

public sealed class LocationReaderTests
{
    [Theory]
    [InlineData("""{ "eu": "70%", "asia": "30%" }""", "eu=0.7 asia=0.3")]
    [InlineData("""{ "eu": 0.7, "asia": "0,3" }""", "eu=0.7 asia=0.3")]
    [InlineData("""["eu", "asia"]""", "eu=0.5 asia=0.5")]
    [InlineData("""[" eu = 70 % ", "asia", "us"]""", "eu=0.7 asia=0.15 us=0.15")]
    [InlineData("""["a=33.3%", "b=33.3%", "c=33.3%"]""", "a=0.333 b=0.333 c=0.333")]
    [InlineData("""[1, "true", "<b>US \"East\"</b>", "São Paulo"]""", "1=0.25 true=0.25 <b>US \"East\"</b>=0.25 São Paulo=0.25")]
    [InlineData("[]", "")]
    public void Read_Locations_HaveTheirSharesAndADroneEach(string json, string expected)
    {
        var plan = Plan(WithLocations(json));

        Assert.Equal(expected, Show(plan));
        Assert.Equal(Quorum.Exactly(Math.Max(1, plan.Locations.Length)), plan.Quorum);
        Assert.Equal(expected, Show(Plan(PlanFile.Write(plan))));
    }

    [Theory]
    [InlineData("""["eu=70%", "asia=40%"]""", "The shares of the locations add up to 110%")]
    [InlineData("""{ "eu": "70%" }""", "The shares of the locations add up to 70%")]
    [InlineData("""["eu=100%", "asia"]""", "The shares of the locations add up to 100%, which leaves nothing for 'asia'")]
    [InlineData("""{ "eu": 70, "asia": "30%" }""", "'70' isn't a valid share")]
    [InlineData("""["eu=0%", "asia"]""", "'0%' isn't a valid share")]
    [InlineData("""["eu=-5%", "asia"]""", "'-5%' isn't a valid share")]
    [InlineData("""["eu=", "asia"]""", "'' isn't a valid share")]
    [InlineData("""["eu:70%", "asia"]""", "'eu:70%' isn't a valid name")]
    [InlineData("""["eu", "eu "]""", "The location 'eu' is named twice")]
    [InlineData("""{ "eu": null }""", "Expected a share, found null")]
    [InlineData("\"eu\"", "Expected locations, found the text 'eu'")]
    public void Read_BadLocations_GiveOneSentence(string json, string what)
    {
        var problem = Problem(WithLocations(json));

        Assert.Equal($"{what} (orca.json).", problem.What);
        Assert.NotNull(problem.Advice);
    }

    [Theory]
    [InlineData("""{ "eu": "50%", "asia": "50%" }""", "eu=0.5 asia=0.5")]
    [InlineData("""["us"]""", "us=1")]
    [InlineData("[]", "")]
    public void Read_LaterLayer_ChangesOrReplacesTheLocations(string json, string expected) => Assert.Equal(
        expected, Show(Plan(WithLocations("""{ "eu": "70%", "asia": "30%" }"""), $$"""{ "locations": {{json}} }""")));

    [Fact]
    public void Build_Locations_ShareWhatTheOthersLeave()
    {
        var builder = new RunPlanBuilder("shop").Scenario("browse", Load.Users(5).For(seconds: 10)).Location("eu", 0.7).Location("asia");

        Assert.Equal("eu=0.7 asia=0.3", Show(Workshop.Good(builder.Build([]))));
    }

    // Released versions reject the key.
    [Fact]
    public void Write_NoLocations_LeavesOutTheKey() =>
        Assert.DoesNotContain("locations", PlanFile.Write(Plan(WithLocations("[]"))), StringComparison.Ordinal);

    [Fact]
    public void Fingerprint_Locations_DependsOnTheSharesButNotTheirOrder()
    {
        Assert.Equal(Of("""["eu", "asia"]"""), Of("""{ "asia": "50%", "eu": 0.5 }"""));
        Assert.Distinct([Of("[]"), Of("""["eu", "asia"]"""), Of("""["eu=70%", "asia"]"""), Of("""["eu", "us"]""")]);

        static string Of(string json) => PlanFingerprint.Of(JsonElement.Parse(PlanFile.Write(Plan(WithLocations(json)))));
    }

    [Fact]
    public void Fuzz_MutatedLocations_AreRejectedOrAddUpAndReadTheSameAgain() => Fuzz.Run(1000, random =>
    {
        string[] texts = [Fuzz.Mutate(random, "eu=70%", "US East = 0,125", "1=1e-1", "eu"), Fuzz.OneOf(random, "asia", "asia=30%", "us")];
        var json = Fuzz.OneOf(random, JsonSerializer.Serialize(texts), Fuzz.Mutate(random, """{"eu":"70%","asia":0.3}"""));
        if (!Read(WithLocations(json)).TryGet(out var plan, out _) || plan.Locations.IsEmpty)
        {
            return;
        }

        Assert.Equal(1, plan.Locations.Sum(location => location.Share), tolerance: 0.0012);
        Assert.All(plan.Locations, location => Assert.Null(LocationReader.Check($"{location.Name}={Show(location.Share)}")));
        Assert.Equal<LocationShare>(plan.Locations, Plan(PlanFile.Write(plan)).Locations);
    });

    private static string WithLocations(string json) => With($"\"locations\": {json}");

    private static string Show(RunPlan plan) => string.Join(' ', plan.Locations.Select(one => $"{one.Name}={Show(one.Share)}"));

    private static string Show(double share) => share.ToString(CultureInfo.InvariantCulture);
}
