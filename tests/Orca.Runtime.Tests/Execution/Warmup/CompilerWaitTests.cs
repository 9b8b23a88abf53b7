using Orca.Execution.Warmup;
using Orca.Plans;
using Orca.Tests.Results;

namespace Orca.Tests.Execution.Warmup;

public sealed class CompilerWaitTests
{
    private static readonly Scenario Busy = FakeRun.Closed("browse", 64, 10);

    [Theory]
    [InlineData(64, 1, 1)]
    [InlineData(64, 4, 1)]
    [InlineData(64, 5, 0)]
    [InlineData(16, 1, 1)]
    [InlineData(16, 2, 0)]
    [InlineData(15, 1, 0)]
    public void FindShare_UsersWithoutPauses_OnlyIfNoProcessorIsFree(int users, double processors, double share) =>
        Assert.Equal(share, CompilerWait.FindShare(PlanOf(FakeRun.Closed("browse", users, 10)), _ => false, processors));

    [Theory]
    [InlineData(999, 1, 0)]
    [InlineData(1_000, 1, 0.2)]
    [InlineData(1_000, 0.25, 0.8)]
    [InlineData(5_000, 1, 1)]
    [InlineData(10_000, 1.5, 0)]
    [InlineData(10_000, 2, 0)]
    [InlineData(35_000, 4, 1)]
    public void FindShare_Arrivals_GrowsWithTheRateIfNoProcessorIsFree(int rate, double processors, double share) =>
        Assert.Equal(share, CompilerWait.FindShare(PlanOf(FakeRun.Open("pay", rate, 10)), _ => true, processors));

    [Fact]
    public void FindShare_UsersThinkOrArePaced_IsZero()
    {
        Assert.Equal(0, CompilerWait.FindShare(PlanOf(Busy), _ => true, processors: 1));
        Assert.Equal(0, CompilerWait.FindShare(PlanOf(Busy with { Pace = TimeSpan.FromSeconds(1) }), _ => false, processors: 1));
    }

    [Fact]
    public void FindShare_WarmUpOrShortStageOrManyDrones_IsZero()
    {
        Assert.Equal(0, CompilerWait.FindShare(PlanOf(Busy) with { WarmUp = TimeSpan.FromSeconds(1) }, _ => false, processors: 1));
        Assert.Equal(0, CompilerWait.FindShare(PlanOf(FakeRun.Closed("browse", 64, 4)), _ => false, processors: 1));
        Assert.Equal(0, CompilerWait.FindShare(PlanOf(Busy) with { Quorum = Quorum.Exactly(4) }, _ => false, processors: 2));
    }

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
