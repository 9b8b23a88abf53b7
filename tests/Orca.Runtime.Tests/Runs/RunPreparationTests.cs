using Orca.Packages;
using Orca.Plans;
using Orca.Runs.Leading;
using Orca.TestKit;

namespace Orca.Tests.Runs;

public sealed class RunPreparationTests : IDisposable
{
    private readonly Workshop _shop = new Workshop().Add(TestPackage.WithTest("Acme.Tests"));

    private string Plan => Path.Combine(_shop.Folder, "nightly.json");

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("", 3, 3, 3, 0)]
    [InlineData("\"quorum\": 2,", 3, 2, 2, 0)]
    [InlineData("\"quorum\": { \"min\": 2, \"max\": 9 },", 3, 2, 3, 0)]
    [InlineData("\"quorum\": 5,", 3, 3, 3, 1)]
    [InlineData("", null, 1, 1, 0)]
    public async Task PrepareAsync_DronesOfOneProcess_AreTheQuorumUnlessThePlanHasOne(string quorum, int? drones, int min, int max, int warnings)
    {
        WritePlan(Plan, quorum);

        var prepared = Workshop.Good(await PrepareAsync(new() { PlanFile = Plan, Drones = drones }));

        Assert.Equal((min, max, warnings), (prepared.Plan.Quorum.Min, prepared.Plan.Quorum.Max, prepared.Warnings.Length));
    }

    [Fact]
    public async Task PrepareAsync_Environment_OverridesThePlan()
    {
        WritePlan(Plan, "");
        File.WriteAllText(Path.Combine(_shop.Folder, "nightly.staging.json"), """{ "target": "http://staging.example/" }""");

        var prepared = Workshop.Good(await PrepareAsync(new() { PlanFile = Plan, Environment = "staging" }));

        Assert.Equal("http://staging.example/", prepared.Plan.Target?.ToString());
    }

    [Theory]
    [InlineData("stagging", "Did you mean 'staging'? The plan has production, staging.")]
    [InlineData("elsewhere", "Use one that the plan has: production, staging.")]
    public async Task PrepareAsync_EnvironmentWithoutFile_NamesThoseThatExist(string environment, string advice)
    {
        WritePlan(Plan, "");
        foreach (var other in (string[])["nightly.staging.json", "nightly.production.json", "nightly.lock.json", "other.test.json"])
        {
            File.WriteAllText(Path.Combine(_shop.Folder, other), "{}");
        }

        var problem = Workshop.OnlyProblem(await PrepareAsync(new() { PlanFile = Plan, Environment = environment }));

        Assert.Contains($"no environment '{environment}'", problem.What, StringComparison.Ordinal);
        Assert.Equal(advice, problem.Advice);
    }

    [Fact]
    public async Task PrepareAsync_PackageWithoutEnvironments_SaysSo()
    {
        _shop.Add(TestPackage.WithTest("Acme.Planned").File("orca.json", """{ "scenarios": { "go": { "test": "sample", "load": [ { "users": 1, "for": "1s" } ] } } }"""));

        var problem = Workshop.OnlyProblem(await PrepareAsync(new() { Package = new PackageRequest("Acme.Planned", null), Environment = "staging" }));

        Assert.Contains("no environment 'staging'", problem.What, StringComparison.Ordinal);
        Assert.Contains("run without an environment", problem.Advice, StringComparison.Ordinal);
    }

    private static void WritePlan(string file, string quorum) => File.WriteAllText(
        file, $$"""{ "package": "Acme.Tests", {{quorum}} "scenarios": { "go": { "test": "sample", "load": [ { "users": 1, "for": "1s" } ] } } }""");

    private Task<Outcome<PreparedRun>> PrepareAsync(RunRequest request) =>
        new RunPreparation(new PackageResolver(_shop.Options, TimeProvider.System), new PackageInstaller(_shop.Options), () => 1)
            .PrepareAsync(request, TestContext.Current.CancellationToken);
}
