using Orca.Measurement;
using Orca.Outputs.Console;
using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Results;

public sealed class GeneratorLimitsTests
{
    private static readonly Threshold FewErrors = Thresholds.That("pay errors < 50", new(StatisticKind.Errors), "<", 50);

    [Theory]
    [InlineData(0, false, Verdict.Invalid)]
    [InlineData(5, false, Verdict.Invalid)]
    [InlineData(300, false, Verdict.Failed)]
    [InlineData(40, true, Verdict.Invalid)]
    [InlineData(60, true, Verdict.Failed)]
    public void Judge_FailuresAtALimit_NamesItFirstAndFailsOnlyByTheOthers(int ofTarget, bool hasThreshold, Verdict expected)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 1_000, 1)) with { Thresholds = hasThreshold ? [FewErrors] : [] });
        run.Drones[0].Iterate(900 - ofTarget).Iterate(100, error: LimitKind.Ports).Iterate(ofTarget, error: "HTTP 500");

        var report = run.Finish(1);

        Assert.Equal(expected, report.Verdict);
        var limit = hasThreshold && expected == Verdict.Invalid ? "'pay errors < 50' is undecided: it was 140. " : "";
        Assert.StartsWith($"{limit}The load generator ran out of local ports, which caused 100 failures.", $"{report.Sentence}");
        Assert.Contains("ip_local_port_range", report.Sentence.Advice, StringComparison.Ordinal);
        Assert.All(report.Thresholds, threshold => Assert.Equal(expected == Verdict.Invalid, threshold.Undecided));
    }

    [Fact]
    public void Summary_FailedRequestsBesideALimit_GetTheirOwnLineAndLeaveNoAlso()
    {
        const string Requests = "62 of 100 requests (62%) failed.";
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)));
        run.Drones[0].Iterate(50).Iterate(50, error: LimitKind.OpenFiles);
        var report = run.Finish(1);
        report = report with
        {
            Reasons = [report.Reasons[0], report.Reasons[0] with { Text = Requests }],
            Sentence = report.Sentence with { Effect = $"The threshold failed. Also, {Requests}" },
        };

        var summary = string.Join('\n', new ConsoleSummary(report, new(false), 400).Write(quiet: false));

        Assert.Contains($"! {Requests}", summary, StringComparison.Ordinal);
        Assert.DoesNotContain("Also,", summary, StringComparison.Ordinal);
    }

    [Fact]
    public void Judge_LimitEndedTheLoadWithoutAFailure_IsInvalid()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 60)));
        run.Drones[0].Iterate(100);

        var report = run.Finish(1, ending => ending with { Limit = LimitKind.Memory });

        Assert.Equal(ExitCode.Invalid, report.ExitCode);
        Assert.Equal("The load generator ran out of memory, so Orca ended the load after 1s.", Assert.Single(report.Reasons).Text);
    }

    [Fact]
    public void Judge_LimitOnlyInTheWarmUp_Passes()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 2)) with { WarmUp = TimeSpan.FromSeconds(1) });
        run.Drones[0].Iterate(90, warmUp: true).Iterate(10, error: LimitKind.OpenFiles, warmUp: true).Iterate(100);

        Assert.Equal(Verdict.Passed, run.Finish(2).Verdict);
    }

    [Fact]
    public void IsTargetUnreachable_NoRequestGotAPort_DoesNotEndTheRunAsUnreachable()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 60)));
        run.Drones[0].Iterate(100, error: LimitKind.Ports).Requests("(http)", 100, LimitKind.Ports);

        run.Report(1);

        Assert.False(run.Ledger.IsTargetUnreachable());
    }
}
