using System.Reflection;
using System.Text.Json;
using Orca.Plans;
using Orca.Swarm;
using Orca.TestKit;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>What a run's spec brings to the drones.</summary>
public sealed class RunSpecTests
{
    private static readonly RunPlan Plan = DrivenSwarm.Plan(1, seconds: 1) with
    {
        Kind = TestKind.HttpFile,
        Titles = ["GET /a"],
        ReplacedSecrets = ["tulip"],
        LeavesOutScenarios = true,
        HasGivenTarget = true,
        Warnings = ["A warning."],
        IgnoredInput = "A file.",
    };

    private static readonly RunSpec Full = new(Plan)
    {
        Requests = new([1, 2], HasLogin: true, ["rose"]),
        RequestsHash = "hash",
        LeaderTargets = ["*.test"],
        AuthorizedTargets = [],
        Shared = [SharedValue.Of("ids", (1, 2)), SharedValue.Of("name", "ada")],
        Rows = new(3, [4, 5]),
        Culture = "de-DE",
    };

    /// <summary>A new member fails until this test gives it a value, and the encoding carries it.</summary>
    [Fact]
    public async Task Assignment_OfASpecWithEachMember_HasThemAll()
    {
        var received = (await RunAsync(Full)).Spec;

        foreach (var member in typeof(RunSpec).GetProperties().Where(member => member.Name != nameof(RunSpec.Plan)))
        {
            Assert.NotEqual(Show(member, new(Plan)), Show(member, Full));
            Assert.Equal(Show(member, Full), Show(member, received));
        }

        Assert.Equal(PlanFile.Write(Plan), PlanFile.Write(received.Plan));
        Assert.Equal(JsonSerializer.Serialize(PlanNotes.Of(Plan)), JsonSerializer.Serialize(PlanNotes.Of(received.Plan)));

        static string Show(PropertyInfo member, RunSpec spec) => $"{member.Name}: {JsonSerializer.Serialize(member.GetValue(spec))}";
    }

    [Fact]
    public async Task Run_PlanWithTheMostTags_KeepsItsRowsAndStaysReadable()
    {
        var tags = Enumerable.Range(0, PlanLimits.MaxTags).Select(number => KeyValuePair.Create($"tag{number}", "x"));

        var (received, report) = await RunAsync(new(Plan with { Tags = Plan.Tags.AddRange(tags) }) { Rows = new(7, [8]) });

        Assert.Equal(("7,8", "7,8"), ($"{received.Rows}", report.Tags[FeedPositions.Name]));
        Assert.Equal(PlanLimits.MaxTags, Workshop.Good(PlanFile.ReadOfReport(report.Plan)).Tags.Count);
    }

    [Theory]
    [InlineData("http://shop.test/", "shop.test:80", true)]
    [InlineData("http://search.test/", "shop.test:80", false)]
    [InlineData("http://shop.test/", null, false)]
    public void Targets_OfAnAuthorizedRun_AllowOnlyItsHostsWhateverItsParameters(string address, string? other, bool isAllowed)
    {
        var plan = Plan with { Target = null, Parameters = Plan.Parameters.Add("orca.private:ownTargets", new("*")) };

        var spec = Workshop.Good(EncodedSpec.Of(new RunSpec(plan).Confine(other is null ? [] : [other])).Decode());

        Assert.Equal(isAllowed, TargetRules.Any.Within(spec).Allows(new(address)));
    }

    private static async Task<(RunSpec Spec, Orca.Results.RunReport Report)> RunAsync(RunSpec spec)
    {
        var swarm = new DrivenSwarm();
        swarm.AddDrones(1);
        var result = await swarm.World.RunAsync(swarm.Lead(spec).Result, TimeSpan.FromMinutes(1));
        return (Assert.Single(swarm.Workers.Assignments).Spec, result.Report!);
    }
}
