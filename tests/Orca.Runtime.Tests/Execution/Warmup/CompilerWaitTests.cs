using Orca.Execution.Warmup;
using Orca.Plans;
using Orca.Tests.Results;

namespace Orca.Tests.Execution.Warmup;

public sealed class CompilerWaitTests
{
    private static readonly Scenario Busy = FakeRun.Closed("browse", 64, 10);

    [Theory]
    [InlineData(64, 1, true)]
    [InlineData(64, 4, true)]
    [InlineData(64, 5, false)]
    [InlineData(16, 1, true)]
    [InlineData(16, 2, false)]
    [InlineData(15, 1, false)]
    public void Pays_UsersWithoutPauses_OnlyIfNoProcessorIsFree(int users, int processors, bool pays) =>
        Assert.Equal(pays, CompilerWait.Pays(PlanOf(FakeRun.Closed("browse", users, 10)), _ => false, processors));

    [Theory]
    [InlineData(1_999, 1, false)]
    [InlineData(2_000, 1, true)]
    [InlineData(10_000, 2, false)]
    [InlineData(35_000, 4, true)]
    public void Pays_Arrivals_OnlyIfNoProcessorIsFree(int rate, int processors, bool pays) =>
        Assert.Equal(pays, CompilerWait.Pays(PlanOf(FakeRun.Open("pay", rate, 10)), _ => true, processors));

    [Fact]
    public void Pays_UsersThinkOrArePaced_IsFalse()
    {
        Assert.False(CompilerWait.Pays(PlanOf(Busy), _ => true, processors: 1));
        Assert.False(CompilerWait.Pays(PlanOf(Busy with { Pace = TimeSpan.FromSeconds(1) }), _ => false, processors: 1));
    }

    [Fact]
    public void Pays_WarmUpOrShortStageOrManyDrones_IsFalse()
    {
        Assert.False(CompilerWait.Pays(PlanOf(Busy) with { WarmUp = TimeSpan.FromSeconds(1) }, _ => false, processors: 1));
        Assert.False(CompilerWait.Pays(PlanOf(FakeRun.Closed("browse", 64, 4)), _ => false, processors: 1));
        Assert.False(CompilerWait.Pays(PlanOf(Busy) with { Quorum = Quorum.Exactly(4) }, _ => false, processors: 2));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(20, false)]
    public void Pays_DronesWithOneProcessor_DependsOnTheirShare(int drones, bool pays) => Assert.All(
        [Busy, FakeRun.Open("pay", 5_000, 10)],
        load => Assert.Equal(pays, CompilerWait.Pays(PlanOf(load) with { Quorum = Quorum.Exactly(drones) }, _ => false, processors: 1)));

    [Theory]
    [InlineData(50, 50, 1, true)]
    [InlineData(1_000, 1_000, 1, false)]
    [InlineData(1_000, 1_000, 20, true)]
    [InlineData(0, 5_000, 2, false)]
    [InlineData(5_000, 0, 2, false)]
    public void HasLowRates_RampInALaterStage_JudgesTheDronesShareOfItsPeak(int from, int to, int drones, bool isLow)
    {
        var ramp = Busy with { Load = [new PauseStage(TimeSpan.FromSeconds(1)), new RateStage(from, to, TimeSpan.FromSeconds(10))] };

        Assert.Equal(isLow, CompilerWait.HasLowRates(PlanOf(ramp) with { Quorum = Quorum.Exactly(drones) }));
    }

    [Theory]
    [InlineData(0.5, true)]
    [InlineData(0.9, false)]
    public void HasLowRates_Locations_JudgesTheLargestShare(double share, bool isLow)
    {
        var plan = PlanOf(FakeRun.Open("pay", 1_500, 10)) with { Quorum = Quorum.Exactly(2) };

        Assert.Equal(isLow, CompilerWait.HasLowRates(plan with { Locations = [new("asia", 1 - share), new("europe", share)] }));
    }

    [Theory]
    [InlineData(249, 249, 1, true)]
    [InlineData(250, 250, 1, false)]
    [InlineData(0, 50_000, 1, true)]
    [InlineData(5_000, 5_000, 50, true)]
    public void BeginsLightly_Rate_DependsOnTheDronesFirstShare(int from, int to, int drones, bool isLight)
    {
        var scenario = Busy with { Load = [new RateStage(from, to, TimeSpan.FromSeconds(10))] };

        Assert.Equal(isLight, CompilerWait.BeginsLightly(PlanOf(scenario) with { Quorum = Quorum.Exactly(drones) }));
    }

    [Fact]
    public void BeginsLightly_Users_OnlyIfFewOrUnmeasured()
    {
        Assert.False(CompilerWait.BeginsLightly(PlanOf(Busy)));
        Assert.True(CompilerWait.BeginsLightly(PlanOf(Busy) with { WarmUp = TimeSpan.FromSeconds(1) }));
        Assert.True(CompilerWait.BeginsLightly(PlanOf(FakeRun.Closed("browse", 15, 10))));
    }

    [Theory]
    [InlineData(0.5, true)]
    [InlineData(1, false)]
    public void ShouldSpareCompiler_Users_OnlyOnAFractionOfAProcessor(double processors, bool spares) =>
        Assert.Equal(spares, CompilerWait.ShouldSpareCompiler(PlanOf(Busy), processors));

    [Fact]
    public void HasPauses_Assembly_TellsWhetherItsCodeThinks()
    {
        Assert.True(CompilerWait.HasPauses(typeof(CompilerWaitTests).Assembly));
        Assert.False(CompilerWait.HasPauses(typeof(HttpClient).Assembly));
    }

    [Fact]
    public void HasJson_Assembly_TellsWhetherItsCodeSendsOrReadsJson()
    {
        Assert.True(CompilerWait.HasJson(typeof(JsonWarmupTest).Assembly));
        Assert.False(CompilerWait.HasJson(typeof(VirtualUser).Assembly));
    }

    private static RunPlan PlanOf(Scenario scenario) => FakeRun.Plan(scenario) with { Target = new("http://shop.test/") };
}
