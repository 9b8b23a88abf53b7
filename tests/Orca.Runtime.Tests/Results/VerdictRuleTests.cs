using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

/// <summary>The parts of the rule that the oracle's drones can't show: the kernel's clock, a killed drone, and a host's process.</summary>
public sealed class VerdictRuleTests
{
    [Theory]
    [InlineData(100, "browse http.p99 < 40ms", Verdict.Invalid)]
    [InlineData(100, "browse/'GET /products' p99 < 40ms", Verdict.Invalid)]
    [InlineData(100, "browse http.p99 < 110ms", Verdict.Passed)]
    [InlineData(0.15, "browse http.p99 < 4.1ms", Verdict.Passed)]
    public void Users_WaitForOrca_PassOnlyIfTheLimitHoldsWithThoseWaitsOrTheyAreShort(double waited, string limit, Verdict verdict)
    {
        var run = new FakeRun(Plan(FakeRun.Closed("browse", 20, 1), limit));
        run.Drones[0].Iterate(2_000, milliseconds: 4 + waited).UserTime(20).Requests("get", 2_000, "200", waited: waited);
        TimeRequests(run.Drones[0], count: 2_000, milliseconds: 4);

        var report = run.Finish(1);

        Assert.Equal(verdict, report.Verdict);
        const string Reason =
            "It was 4 ms, but up to 104 ms with the waits inside Orca, which kept the users from sending their whole load.";
        Assert.Equal(verdict == Verdict.Invalid ? Reason : null, report.Thresholds[0].Reason);
        Assert.Empty(VerdictScript.Check(report));
    }

    [Fact]
    public void Arrivals_WaitForOrca_PassBecauseTheyAreAllSent()
    {
        var run = new FakeRun(Plan(FakeRun.Open("browse", 200, 1), "browse http.p99 < 40ms"));
        run.Drones[0].Iterate(200, milliseconds: 104).Requests("get", 200, "200", waited: 100);
        TimeRequests(run.Drones[0], count: 200, milliseconds: 4);

        Assert.Equal(Verdict.Passed, run.Finish(1).Verdict);
    }

    [Theory]
    [InlineData(100, Verdict.Failed, "pay p99 was 60.1 ms, and 50% of the work was dropped, missed, interrupted, or lost.")]
    [InlineData(3, Verdict.Failed, "pay p99 was 60.1 ms, based on few samples, and 50% of the work was dropped")]
    [InlineData(2, Verdict.Invalid, "Orca lost drone d1, so 100 of 200 arrivals (50%) of 'pay' are missing from the results.")]
    [InlineData(0, Verdict.Invalid, "Orca lost drone d1, so 100 of 200 arrivals (50%) of 'pay' are missing from the results.")]
    public void Drone_IsKilled_HidesNoPercentileThatIsTooLongWhateverWasLost(int slow, Verdict verdict, string sentence)
    {
        var run = new FakeRun(Plan(FakeRun.Open("pay", 100, 2), "pay p99 < 40ms"));
        run.Drones[0].Iterate(100 - slow, milliseconds: 20).Iterate(slow, milliseconds: 60);
        run.Report(1);
        run.Ledger.Note(new(RunEventKind.DroneLost, run.Started.StartTime, "d1 is lost.") { Drone = "d1" });

        var report = run.Complete(2);

        Assert.Equal(verdict, report.Verdict);
        Assert.StartsWith(sentence, report.Sentence.Text);
        Assert.Empty(VerdictScript.Check(report));
    }

    [Theory]
    [InlineData(false, 2, Verdict.Invalid)]
    [InlineData(true, 2, Verdict.Failed)]
    [InlineData(false, 50, Verdict.Failed)]
    public void Cpu_IsSaturated_CountsOnlyInOrcasOwnProcessAndWithTheDefaultLateness(bool sharesProcess, int lateness, Verdict verdict)
    {
        var plan = Plan(FakeRun.Open("pay", 100, 1), "pay p99 < 40ms");
        var run = new FakeRun(plan with { Limits = new() { Lateness = TimeSpan.FromMilliseconds(lateness) } });
        var snapshot = run.Drones[0].Iterate(100, milliseconds: 60).Cut(1, final: true);
        var health = snapshot.Health with { Processor = snapshot.Health.Elapsed * snapshot.Health.Allowed, SharesProcess = sharesProcess };
        run.Ledger.Add(snapshot with { Health = health });

        Assert.Equal(verdict, run.Complete(1).Verdict);
    }

    private static RunPlan Plan(Scenario scenario, string limit) =>
        FakeRun.Plan(scenario) with { Thresholds = [Workshop.Good(ThresholdText.Parse(limit))] };

    private static void TimeRequests(FakeDrone drone, int count, double milliseconds)
    {
        var http = (drone[0].Endpoints["GET /products"] = new(drone[0].Precision)).Http;
        http.Requests = count;
        for (var i = 0; i < count; i++)
        {
            http.Total.Record((long)(milliseconds * 1e6));
        }
    }
}
