using System.Text;
using Orca.Outputs.Console;
using Orca.Plans;
using Orca.Results;
using Orca.Tests.Results;

namespace Orca.Tests.Outputs;

public class ConsoleSinkTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task EndAsync_Report_WritesTheSummary()
    {
        var text = await EndAsync(SampleReport.Make(), new());

        Assert.All(text.Split('\n'), line => Assert.True(line.Length <= 100, line));
        await Verify(text);
    }

    [Fact]
    public async Task EndAsync_WriterWithoutAnEncoding_GetsTheSummary()
    {
        await using var target = new WriterWithoutEncoding();

        await new ConsoleSink(target).EndAsync(SampleReport.Make(), Token);

        Assert.Contains("✗ FAILED", target.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task EndAsync_Latin1_KeepsPassedAndFailedApart()
    {
        using var stream = new MemoryStream();
        await using var target = new StreamWriter(stream, Encoding.Latin1);

        await new ConsoleSink(target) { IsSingleByte = true }.EndAsync(SampleReport.Make(), Token);

        var (text, unicode) = (Encoding.Latin1.GetString(stream.ToArray()), await EndAsync(SampleReport.Make(), new()));
        Assert.Contains("x FAILED", text, StringComparison.Ordinal);
        Assert.Equal(unicode.Count(c => c == '?'), text.Count(c => c == '?'));
    }

    [Fact]
    public async Task IntervalAsync_Run_WritesALineEach()
    {
        var target = new StringWriter { NewLine = "\n" };
        var sink = new ConsoleSink(target);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 3), FakeRun.Closed("browse", 4, 3)) with { WarmUp = TimeSpan.FromSeconds(1) }, drones: 2);
        await sink.BeginAsync(run.Started, Token);
        for (var second = 1; second <= 3; second++)
        {
            run.Drones[0].Users = 7;
            run.Drones[0].Iterate(50, 12, warmUp: second == 1);
            run.Drones[1].Iterate(48, 12).Iterate(second - 1, 250, error: "Timeout");
            run.Drones[1][0].Dropped += second == 3 ? 2 : 0;
            foreach (var interval in run.Report(second))
            {
                await sink.IntervalAsync(interval, Token);
            }
        }

        await sink.EventAsync(new(RunEventKind.DroneLost, run.Started.StartTime, "Drone d2 was lost: it has not been heard of for 4.5 s; its slots go to the others, who take them over half a second later.") { RunTime = TimeSpan.FromSeconds(2.5), Drone = "d2" }, Token);
        var text = target.ToString();

        Assert.All(text.Split('\n'), line => Assert.True(line.Length <= 100, line));
        await Verify(text);
    }

    [Fact]
    public void Begin_LoadIsANumberOfIterations_NamesThemAndNoTime()
    {
        var four = FakeRun.Closed("browse", 1, 1) with { Load = [new IterationsStage(4, 1, TimeSpan.FromHours(24))] };

        Assert.EndsWith(" · 4 iterations", Head(four), StringComparison.Ordinal);
        Assert.EndsWith(" · 8 iterations", Head(four, four with { Name = "pay" }), StringComparison.Ordinal);
        Assert.EndsWith(" · at most 24h 00m 00s of load", Head(four, FakeRun.Open("pay", 1, 3)), StringComparison.Ordinal);

        static string Head(params Scenario[] scenarios) => ConsoleProgress.Begin(new FakeRun(FakeRun.Plan(scenarios)).Started).ElementAt(2);
    }

    [Theory]
    [InlineData(40)]
    [InlineData(60)]
    [InlineData(80)]
    [InlineData(300)]
    public async Task EndAsync_AnyTerminalWidth_FitsTerminal(int width)
    {
        var target = new StringWriter { NewLine = "\n" };
        await new ConsoleSink(target, new(), () => width).EndAsync(SampleReport.Make() with { Folder = null }, Token);
        var text = target.ToString();

        Assert.All(text.Split('\n'), line => Assert.True(line.Length <= Math.Min(width, 100), line));
        foreach (var part in (string[])["✗ FAILED", "checkout", "  pay", "p95", "p99", "checks", "thresholds"])
        {
            Assert.Contains(part, text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task EndAsync_Quiet_WritesOnlyVerdict()
    {
        var target = new StringWriter();
        var sink = new ConsoleSink(target, new() { Quiet = true });
        var report = SampleReport.Make();
        await sink.IntervalAsync(report.Intervals[0], Token);
        await sink.EventAsync(report.Events[0], Token);
        Assert.Empty(target.ToString());

        var text = await EndAsync(report, new() { Quiet = true });

        Assert.Contains("✗ FAILED", text, StringComparison.Ordinal);
        Assert.Contains("/results/20260301-120000-checkout-run-1", text, StringComparison.Ordinal);
        Assert.DoesNotContain("scenario / step", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task EndAsync_Color_KeepsText()
    {
        var report = SampleReport.Make();
        var (plain, painted) = (await EndAsync(report, new()), await EndAsync(report, new() { Color = true }));

        Assert.DoesNotContain('\u001b', plain);
        Assert.Contains("\u001b[31m✗ FAILED\u001b[0m", painted, StringComparison.Ordinal);
        Assert.Equal(plain, System.Text.RegularExpressions.Regex.Replace(painted, "\u001b(\\[[0-9]+m|]8;;[^\u001b]*\u001b\\\\)", ""));
    }

    [Fact]
    public async Task EndAsync_LoadNeverBegan_WritesReason()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)));
        var text = await EndAsync(run.Complete(0, ending => ending with { Started = false, Aborted = new("Only 1 of 3 drones joined.") { Advice = "Start more drones." } }), new());

        Assert.Contains("! ABORTED", text, StringComparison.Ordinal);
        Assert.Contains("Only 1 of 3 drones joined.\n Start more drones.", text.ReplaceLineEndings("\n"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task EndAsync_LongNamesAndMessages_FitHundredColumns()
    {
        var name = new string('n', 150);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open(name, 1_000, 1)) with
        {
            Name = name,
            Thresholds = [Thresholds.That($"{name} p99.99 < 1ms", Thresholds.Percentile(99.99), "<", 1)],
        });
        run.Drones[0].Iterate(1000, 1_000_000, error: name).Step(name, 9, failed: 9);
        run.Drones[0][0].Checks[name] = new(1_000_000_000, 1_000_000_000);
        run.Drones[0][0].Missed = 1_000_000_000;

        Assert.All((await EndAsync(run.Finish(1), new())).Split('\n'), line => Assert.True(line.Length <= 100, line));
    }

    private static async Task<string> EndAsync(RunReport report, ConsoleSinkOptions options)
    {
        var target = new StringWriter { NewLine = "\n" };
        await new ConsoleSink(target, options).EndAsync(report, Token);
        return target.ToString().Replace(@"\report.html", "/report.html", StringComparison.Ordinal);
    }

    private sealed class WriterWithoutEncoding : StringWriter
    {
        public override Encoding Encoding => throw new NotSupportedException();
    }
}
