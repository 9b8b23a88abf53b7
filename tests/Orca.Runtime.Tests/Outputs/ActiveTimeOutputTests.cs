using System.Text;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Stored;
using Orca.Results.Text;
using Orca.Tests.Results;

namespace Orca.Tests.Outputs;

public class ActiveTimeOutputTests
{
    private readonly RunReport _plain = Run(milliseconds: 2000);
    private readonly TimeStatistics _active = Run(milliseconds: 20).Totals.Response!;

    [Fact]
    public void Interval_UsersThink_ShowsActiveTimesAndSaysSoOnce()
    {
        var progress = new ConsoleProgress(new(false));

        var lines = Thinking().Intervals.Take(2).SelectMany(progress.Interval).ToList();

        Assert.Equal(4, lines.Count);
        Assert.Equal("· Times are without think time.", lines[1].Trim());
        Assert.All(lines[2..], line => Assert.Matches("( +20 ms){3}", line));
        Assert.DoesNotContain(lines[1], Enumerable.Repeat(Thinking().Intervals[0], 50).SelectMany(progress.Interval));
    }

    [Fact]
    public void Progress_UsersStillThinkAfterAStop_SaysOnceWhatItWaitsFor()
    {
        var (progress, interval) = (new ConsoleProgress(new(false)), Thinking().Intervals[0]);
        int CountNotes(int intervals) =>
            Enumerable.Repeat(interval, intervals).SelectMany(progress.Interval).Count(line => line.Contains("grace period"));
        Assert.Equal(0, CountNotes(5));

        Assert.Single(progress.Event(new(RunEventKind.StopRequested, default, "Ctrl-C") { Code = "stop-requested" }));

        Assert.Equal((0, 1), (CountNotes(2), CountNotes(28)));
    }

    [Fact]
    public async Task Tables_UsersThink_HaveBothTimes()
    {
        var report = Thinking();

        Assert.Matches(@"shop +20 +0 +10/s( +2 s){4}\n +\(active\) +20 +0 +10/s( +20 ms){4}\n", Console(report));
        Assert.Contains("| shop (active) | 20 | 0 | 10/s | 20 ms | 20 ms | 20 ms | 20 ms |", SummaryFile.Write(report));
        Assert.Matches(@"(?s)>\(active\)</th>((?!</tr>).)*>20 ms</td>\n</tr>", await PageAsync(report));
    }

    [Fact]
    public async Task Outputs_NothingUnusual_NameNothing() =>
        Assert.All(await OutputsAsync(_plain), text => Assert.DoesNotMatch(@"\(active\)|% stuck|failed after it|could be higher", text));

    [Fact]
    public void Blocks_UsersThinkLater_HaveActiveTimesForAllIntervals()
    {
        var report = Thinking();

        var block = ChartData.Read(report with { Intervals = [_plain.Intervals[0], report.Intervals[1]] });

        Assert.Equal([2000, 20], block.GetProperty("active").GetProperty("p99").EnumerateArray().Select(time => time.GetDouble()));
        Assert.Equal(_active.P99, block.GetProperty("exactActive").GetProperty("p99").GetDouble());
        Assert.False(ChartData.Read(_plain).TryGetProperty("active", out _));
    }

    [Fact]
    public async Task Totals_StuckAndFailedAfterWarmUp_AreNamed() =>
        Assert.All(
            await OutputsAsync(_plain with { Totals = _plain.Totals with { Stuck = 0.125, FailedAfterWarmUp = 3 } }),
            text => Assert.Matches("3 began in the warm-up and failed after it.*\n?.*12.5% stuck", text));

    [Theory]
    [InlineData(100.0, "5 ms", "5 ms")]
    [InlineData(96.0, "5 ms", "5 ms?")]
    [InlineData(null, "5 ms?", "5 ms?")]
    public void StepRow_KnownPercentile_IsItsOwnOrThatOfTheScenario(double? known, string p95, string p99)
    {
        var report = With(work => work with { KnownPercentile = 90, Steps = [work.Steps[0] with { KnownPercentile = known }] });
        report = known is null ? ReportUpgrade.Apply(report with { Revision = 0 }) : report;

        Assert.Contains($"| shop / pay | 20 | 0 | 10/s | 5 ms | {p95} | {p99} | {p99} |", SummaryFile.Write(report));
        Assert.Contains($"{p95,9}{p99,9}{p99,9}\n", Console(report));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(96.0, true)]
    public async Task EndpointRow_KnownPercentile_IsItsOwn(double? known, bool isMarked)
    {
        var report = With(work => work with { Endpoints = [Endpoint("GET /a", 1) with { KnownPercentile = known }] });

        Assert.All(
            await OutputsAsync(report),
            text => Assert.Equal((isMarked ? 2 : 0, isMarked), (text.AsSpan().Count("20 ms?"), text.Contains(Table.UnknownNote))));
    }

    [Fact]
    public async Task TimesByOutcome_SomeIterationsFailed_AppearInAllOutputs()
    {
        var report = With(work => work with { ResponseFailed = _active with { P50 = 7 } });

        Assert.All(await OutputsAsync(report), text => Assert.Matches(@"(?s)shop, passed.{1,120}2 s.*shop, failed.{1,120}7 ms", text));
        Assert.All(await OutputsAsync(_plain), text => Assert.DoesNotContain("shop, passed", text, StringComparison.Ordinal));
    }

    [Fact]
    public void RequestTotals_WithEndpoints_AddUpTheirRates()
    {
        var report = With(work => work with { Endpoints = [Endpoint("GET /a", 4), Endpoint("GET /b", 5.2)] });

        Assert.Equal("40 requests · 9.2/s · 0 failed", RequestText.Totals(report));
        Assert.Equal("40 requests · 20/s · 0 failed", RequestText.Totals(ReportUpgrade.Apply(_plain with { Revision = 0 })));
    }

    private static RunReport Run(double milliseconds)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 10, 2)));
        for (var second = 1; second <= 2; second++)
        {
            run.Drones[0].Iterate(10, milliseconds, late: 0).Step("pay", 10).Requests("pay", 20, "200");
            run.Report(second);
        }

        return run.Finish(2);
    }

    private static string Console(RunReport report) => string.Join('\n', new ConsoleSummary(report, new(false), 100).Write(quiet: false));

    private static async Task<string[]> OutputsAsync(RunReport report) =>
        [Console(report), SummaryFile.Write(report), await PageAsync(report)];

    private static async Task<string> PageAsync(RunReport report)
    {
        using var stream = new MemoryStream();
        await ReportPage.WriteAsync(report, stream, TestContext.Current.CancellationToken);
        return Encoding.UTF8.GetString(stream.ToArray());
    }

    private EndpointStatistics Endpoint(string name, double rate) =>
        new() { Name = name, Rate = rate, Http = _plain.Scenarios[0].Measured.Steps[0].Http! with { Total = _active } };

    private RunReport With(Func<WorkStatistics, WorkStatistics> change) =>
        _plain with { Scenarios = [_plain.Scenarios[0] with { Measured = change(_plain.Scenarios[0].Measured) }] };

    private RunReport Thinking() => With(work => work with { Active = _active }) with
    {
        Totals = _plain.Totals with { Active = _active },
        Intervals = [.. _plain.Intervals.Select(interval => interval with { Total = interval.Total with { Active = _active } })],
    };
}
