using Orca.Measurement;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>Follows the advice of a run, and checks what a user then sees. Each run has the scenarios 'browse' and 'pay'.</summary>
public sealed class SuggestedThresholdTests
{
    [Theory]
    [InlineData("requests", 50, "pay http.errors < 1%")]
    [InlineData("requests", 170, "pay http.errors < 0.1%")]
    [InlineData("requests", 50_000, "pay http.errors == 0")]
    [InlineData("checks", 50, "pay checks > 99%")]
    [InlineData("checks", 2_000, "pay checks > 99.99%")]
    [InlineData("checks", 50_000, "pay checks >= 100%")]
    [InlineData("streams", 170, "pay streams.errors < 0.1%")]
    public void Finish_OneOfManyFailed_SuggestsAThresholdThatFailsTheRun(string what, int all, string threshold)
    {
        var (before, after) = (Finish(Measure), Finish(Measure, threshold));

        Assert.EndsWith($"To fail such a run, add the threshold '{threshold}'.", before.Sentence.Advice, StringComparison.Ordinal);
        Assert.Equal((Verdict.Passed, Verdict.Failed), (before.Verdict, after.Verdict));

        void Measure(FakeDrone drone)
        {
            drone.Iterate(100).Iterate(100, scenario: 1);
            switch (what)
            {
                case "requests":
                    drone.Requests("card", all - 1, "200", scenario: 1).Requests("card", 1, "404", scenario: 1);
                    break;
                case "checks":
                    drone[1].Checks["paid"] = new(all - 1, 1);
                    break;
                default:
                    AddStreams(drone[1], "GET /chat", all, failed: 1);
                    break;
            }
        }
    }

    [Theory]
    [InlineData(3, "pay errors < 5%")]
    [InlineData(7, "pay errors < 10%")]
    public void Finish_SecondScenarioIsJustOverTheDefault_SuggestsAThresholdThatAllowsIt(int failed, string threshold)
    {
        Assert.EndsWith($"such as '{threshold}'.", Assert.Single(Finish(Measure).Notes), StringComparison.Ordinal);
        Assert.Equal(Verdict.Passed, Finish(Measure, threshold).Verdict);

        void Measure(FakeDrone drone) => drone.Iterate(100).Iterate(100 - failed, scenario: 1).Iterate(failed, scenario: 1, error: "Boom");
    }

    [Fact]
    public void Finish_RareScenarioIsSlow_SuggestsATimeThatItKeeps()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("export", 1, 1), FakeRun.Open("browse", 500, 1)));
        run.Drones[0].Iterate(1, milliseconds: 695).Iterate(500, scenario: 1);

        Assert.EndsWith("such as 'export p99 < 1400ms'.", run.Finish(1).Sentence.Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("browse streams.errors <= 50", "pay")]
    [InlineData("browse streams.errors <= 50; pay/'GET /other' streams.errors < 1%", "pay")]
    [InlineData("pay/'GET /chat' streams.errors <= 100%", "browse")]
    [InlineData("p99 < 1s", "browse pay")]
    public void Finish_StreamsFailedInTwoScenarios_NamesThoseWithoutALimit(string thresholds, string scenarios)
    {
        var report = Finish(
            drone =>
            {
                drone.Iterate(100).Iterate(100, scenario: 1);
                AddStreams(drone[0], "GET /news", 1_000, failed: 50);
                AddStreams(drone[1], "GET /chat", 20, failed: 20);
                AddStreams(drone[1], "GET /other", 1, failed: 0);
            },
            thresholds.Split("; "));

        Assert.Equal(scenarios.Split(' '), report.Remarks.Where(remark => remark.Code == "streams-failed").Select(one => one.Scenario));
        Assert.All(scenarios.Split(' '), name => Assert.Contains($"of '{name}' failed", $"{report.Sentence}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0, 1, 0)]
    [InlineData(1, 1, 0)]
    [InlineData(0, 500, 0)]
    [InlineData(1, 0, 30)]
    public void Finish_OtherConnectionsOrRequestsFailed_StillNamesFailedStreams(int scenario, int lost, int notFound)
    {
        var report = Finish(drone =>
        {
            drone.Iterate(100).Iterate(100, scenario: 1).Requests("card", 100, "200", scenario: 1);
            AddStreams(drone[0], "GET /news", 1_000, failed: 0);
            AddStreams(drone[1], "GET /chat", 100, failed: 20);
            var users = drone[scenario].Listening = new(drone[scenario].Precision);
            Enumerable.Range(0, lost).ToList().ForEach(_ => users.LostAt.Record(500));
            if (notFound > 0)
            {
                drone.Requests("card", notFound, "404", scenario: scenario);
            }
        });

        Assert.Contains("20 of 100 streams of 'pay' failed", $"{report.Sentence}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Finish_ValueRoundsToItsLimit_EveryOutputShowsTheDifference()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 999, 1)) with { Thresholds = Thresholds.Parse("errors < 0.1%") });
        run.Drones[0].Iterate(998).Iterate(1, error: "Boom");
        using MemoryStream junit = new(), page = new();

        var report = run.Finish(1);
        await JUnitFile.WriteAsync(report, junit, TestContext.Current.CancellationToken);
        await Orca.Outputs.Files.Page.ReportPage.WriteAsync(report, page, TestContext.Current.CancellationToken);

        Assert.Equal("errors was 0.1001%. It must be less than 0.1%.", report.Sentence.Text);
        Assert.Matches(@"errors < 0\.1% +0\.1001%", string.Join('\n', new ConsoleSummary(report, new(false), 100).Write(quiet: false)));
        Assert.Contains("measured 0.1001%, limit 0.1%", System.Text.Encoding.UTF8.GetString(junit.ToArray()), StringComparison.Ordinal);
        Assert.Contains("<b>0.1001%</b>", System.Text.Encoding.UTF8.GetString(page.ToArray()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(7, "browse errors < 7%", false)]
    [InlineData(29, "browse errors <= 29%", true)]
    public void Finish_ShareEqualsItsLimit_ComparesExactly(int failed, string threshold, bool holds)
    {
        var report = Finish(drone => drone.Iterate(100 - failed).Iterate(failed, error: "Boom").Iterate(100, scenario: 1), threshold);

        Assert.Equal(holds, report.Thresholds[0].Passed);
    }

    private static void AddStreams(ScenarioMeasurement work, string name, int count, int failed)
    {
        var stream = work.Streams[name] = new(work.Precision) { Level = StreamMeasurement.Connection, Opened = count };
        Enumerable.Range(0, count).ToList().ForEach(_ => stream.Duration.Record(1_000_000));
        if (failed > 0)
        {
            stream.Errors["server 1011"] = new(failed, "");
        }
    }

    private static RunReport Finish(Action<FakeDrone> measure, params string[] thresholds)
    {
        var plan = FakeRun.Plan(FakeRun.Open("browse", 100, 1), FakeRun.Open("pay", 100, 1));
        var run = new FakeRun(plan with { Thresholds = Thresholds.Parse(thresholds) });
        measure(run.Drones[0]);
        return run.Finish(1);
    }
}
