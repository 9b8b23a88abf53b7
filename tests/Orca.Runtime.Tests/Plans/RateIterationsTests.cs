using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Tests.Plans;

/// <summary>A rate stage with a number of iterations in place of a time.</summary>
public sealed class RateIterationsTests
{
    [Fact]
    public void Arrivals_AnyRateAndNumber_AreThatNumberInBothSchedules() => Assert.All(Enumerable.Range(0, 300), seed =>
    {
        var random = new Random(seed);
        var (count, unit) = (random.Next(1, 2_000), random.GetItems(["s", "min", "7s"], 1)[0]);
        var ramp = seed % 3 == 0 ? $"\"to\": {random.Next(2, 500)}, " : "";
        var rate = random.Next(1, random.Next(2) == 0 ? 100 : 1_000_000);
        var plan = PlanTexts.Plan(PlanWith($$"""{ "rate": "{{rate}}/{{unit}}", {{ramp}}"iterations": {{count}} }"""));

        var announced = PlanFile.Write(plan.WithTimedRates());
        var scenario = PlanTexts.Plan(announced).Scenarios[0];

        Assert.DoesNotContain("iterations", announced, StringComparison.Ordinal);
        Assert.Equal(plan.Scenarios[0].Load, PlanTexts.Plan(PlanFile.Write(plan)).Scenarios[0].Load);
        Assert.Equal(count, ScenarioSchedule.Create(scenario, seed).ArrivalsBefore(TimeSpan.MaxValue));
    });

    [Theory]
    [InlineData("""{ "rate": 20, "iterations": 50, "for": "1s" }""", "The stage has both 'for' and 'iterations'")]
    [InlineData("""{ "rate": 20, "iterations": 50, "arrivals": "poisson" }""", "Poisson arrivals can't have a fixed number")]
    [InlineData("""{ "rate": 0, "iterations": 50 }""", "The iterations take longer than 7 days at this rate")]
    [InlineData("""{ "rate": 1, "iterations": 604801 }""", "The iterations take longer than 7 days at this rate")]
    [InlineData("""{ "rate": 0.000001, "iterations": 1000000000000 }""", "The iterations take longer than 7 days at this rate")]
    public void Read_BadStage_IsOneProblem(string stage, string expected) => Assert.StartsWith(
        expected, Assert.Single(PlanFile.Read([new("plan", PlanWith(stage))], new()).Problems).What, StringComparison.Ordinal);

    [Fact]
    public void Build_PoissonArrivals_AreRejected()
    {
        var built = new RunPlanBuilder("coupons").Scenario("redeem", Load.Rate(20, iterations: 50).Poisson()).Build();

        Assert.StartsWith("Poisson arrivals can't", Assert.Single(built.Problems).What, StringComparison.Ordinal);
    }

    private static string PlanWith(string stage) => $$"""{ "scenarios": { "redeem": { "load": [ {{stage}} ] } } }""";
}
