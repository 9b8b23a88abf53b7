using Orca.Analysis.Trends;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Analysis;

public sealed class MetricChangeTests
{
    private static readonly ChangeRule Rule = new(Factor: 1.18, Least: 1);

    [Theory]
    [InlineData("____###", "")]
    [InlineData("_____###", "5")]
    [InlineData("________#_____##____", "")]
    [InlineData("_#_##_#__#_##__###", "")]
    [InlineData("___#________###", "12")]
    [InlineData("________++", "")]
    [InlineData("________++++", "8")]
    [InlineData("________###___", "8 11")]
    [InlineData("________++++++####", "8 14")]
    public void Find_Shape_HasItsChanges(string shape, string places)
    {
        double[] values = [.. shape.Select(mark => mark switch { '#' => 154.0, '+' => 32.5, _ => 25 })];

        Assert.Equal(places, string.Join(' ', ChangePoints.Find(values, Rule).Select(point => point.Place)));
    }

    [Fact]
    public void Find_DriftOrStep_OnlyTheDriftIsGradual()
    {
        double[] drift = [.. Enumerable.Range(0, 40).Select(run => 50 * Math.Pow(1.03, Math.Max(0, run - 12)))];
        double[] step = [.. Enumerable.Range(0, 40).Select(run => run < 12 ? 50 : 70)];

        Assert.True(ChangePoints.Find(drift, Rule).Select(point => point.IsGradual).Distinct().Single());
        Assert.False(Assert.Single(ChangePoints.Find(step, Rule)).IsGradual);
    }

    [Theory]
    [InlineData(new double[] { 108, 117, 126, 136, 147, 159 }, "gradual")]
    [InlineData(new double[] { 200, 200, 400, 400, 400, 400, 400 }, "step gradual")]
    public void Find_NeighborsOfAChangeAreAlike_BlamesNeither(double[] latest, string kinds)
    {
        var points = ChangePoints.Find([.. Enumerable.Repeat(100.0, 15), .. latest], Rule);

        Assert.Equal(kinds, string.Join(' ', points.Select(point => point.IsGradual ? "gradual" : "step")));
    }

    [Fact]
    public void Find_AnyValues_KeepsEachChangeWhenRunsAreAdded() => Seeds.Each(1, 50, seed =>
    {
        var random = new Random(seed);
        double[] levels = [0, 1e3, 2e3, 1e9];
        double[] values = [.. random.GetItems(levels, 10).SelectMany(level => Enumerable.Repeat(level, random.Next(1, 12)))
            .Select(level => level * (1 + (random.NextDouble() / 5)))];

        var early = ChangePoints.Find(values[..random.Next(values.Length)], Rule);

        Assert.Equal(early.Select(point => point.Place), ChangePoints.Find(values, Rule).Take(early.Count).Select(point => point.Place));
    });

    [Fact]
    public void Find_StepInNoise_IsAtItsRunWithinFourRuns() => Seeds.Each(1, 200, seed =>
    {
        var random = new Random(seed);
        var place = random.Next(10, 60);
        double[] values = [.. Enumerable.Range(0, place + 4).Select(run => (run < place ? 100 : 130) * (1 + (random.NextDouble() / 12)))];

        Assert.Equal(place, Assert.Single(ChangePoints.Find(values, Rule)).Place);
    });

    [Theory]
    [InlineData("p50_ms", 0.2, 0.9, false)]
    [InlineData("p50_ms", 100, 110, false)]
    [InlineData("p95_ms", 100, 170, true)]
    [InlineData("max_ms", 100, 900, false)]
    [InlineData("failed_share", 0, 0.002, false)]
    [InlineData("failed_share", 0, 0.02, true)]
    [InlineData("exceptions", 0, 1, true)]
    [InlineData("queries", 10, 11, true)]
    [InlineData("lost", 0, 1, true)]
    public void FindByCause_Metric_ChangesOnlyIfItMatters(string metric, double before, double after, bool matters) =>
        Assert.Equal(matters ? "pay 9-10" : "", Find(run => [Step("pay").Add(metric, run < 10 ? before : after)]));

    [Fact]
    public void FindByCause_NestedStepsAndAnotherANightLater_AreTwoCauses() => Assert.Equal("search 10-11; pay 9-10", Find(run =>
    [
        Step("checkout").Add("p50_ms", run < 10 ? 100 : 229),
        Step("pay").Add("p50_ms", run < 10 ? 25 : 154).Add("p95_ms", run < 11 ? 50 : 300),
        Step("search").Add("p50_ms", run < 11 ? 25 : 50),
    ]));

    [Fact]
    public void FindByCause_StepFailsQuickly_IsNotFaster() => Assert.Equal(
        "pay 9-10", Find(run => [Step("pay").AddCounts(100, run < 10 ? 0 : 100, 1).Add("p50_ms", run < 10 ? 25 : 2)]));

    [Fact]
    public void FindByCause_CountsAreIncompleteAtTheChange_WidensItsRange() =>
        Assert.Equal("pay 7-12", Find(run => [Step("pay").Add("queries", run < 10 ? 1 : 5, isUncertain: run is >= 8 and < 12)]));

    [Theory]
    [InlineData("POST telemetry.test/events (other clients)", true)]
    [InlineData("POST /events (other clients)", false)]
    [InlineData("POST telemetry.test/events", false)]
    public void FindByCause_EndpointBeginsToFail_OnlyWarnsForAnotherClientsOtherHost(string name, bool isWarning)
    {
        var runs = Enumerable.Range(0, 20)
            .Select(run => (List<FinalFigures>)[new FinalFigures(SubjectKind.Endpoint, name, "shop").AddCounts(100, run < 10 ? 0 : 100, 1)]);

        Assert.Equal(isWarning, Assert.Single(MetricChange.FindByCause([.. runs]))[0].IsWarning);
    }

    [Theory]
    [InlineData(SubjectKind.Endpoint, 10, 0)]
    [InlineData(SubjectKind.Endpoint, 3, 1)]
    [InlineData(SubjectKind.Step, 10, 1)]
    public void FindByCause_ClockChanges_IsNoChangeOfAnEndpoint(string kind, int firstUsual, int changes)
    {
        var runs = Enumerable.Range(0, 20)
            .Select(run => (List<FinalFigures>)[new FinalFigures(kind, "GET /", "shop").Add("p50_ms", run < 10 ? 20 : 90)]);
        var clocks = Enumerable.Range(0, 20).Select(run => (RequestClock?)(run < firstUsual ? RequestClock.Kernel : RequestClock.Usual));

        Assert.Equal(changes, MetricChange.FindByCause([.. runs], [.. clocks]).Count);
    }

    private static FinalFigures Step(string name) => new(SubjectKind.Step, name, "shop");

    private static string Find(Func<int, List<FinalFigures>> create) => string.Join(
        "; ",
        MetricChange.FindByCause([.. Enumerable.Range(0, 20).Select(create)])
            .Select(cause => $"{cause[0].Subject.Name} {cause[0].LastBefore}-{cause[0].First}"));
}
