using Microsoft.Extensions.Time.Testing;
using Orca.Hosting.Live;
using Orca.Outputs.Console;
using Orca.Plans;
using Orca.Results;
using Orca.Tests.Results;

namespace Orca.Tests.Hosting.Live;

public class LiveViewTests
{
    private const string Enter = "\u001b[?1049h";
    private const string Leave = "\u001b[?1049l";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(80, 24)]
    [InlineData(160, 50)]
    [InlineData(60, 20)]
    [InlineData(40, 10)]
    [InlineData(20, 4)]
    [InlineData(400, 100)]
    public void Lay_AnySize_FitsIt(int width, int height)
    {
        var lines = LiveFrame.Layout(ViewOf(drones: 30), width, height);

        Assert.True(lines.Count <= height);
        Assert.All(lines, line => Assert.True(line.Width <= width, line.Plain));
        Assert.All(lines, line => Assert.Equal(line.Width, line.Plain.Length));
        Assert.Contains("checkout", lines[0].Plain, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(80, 24)]
    [InlineData(160, 50)]
    public void Lay_UsualSize_ShowsAllThatMatters(int width, int height)
    {
        var text = string.Join('\n', LiveFrame.Layout(ViewOf(drones: 3), width, height).Select(line => line.Plain));

        foreach (var part in (string[])["running", "left", "load", "due", "p50", "p95", "p99", "pay", "browse", "100/s", "4 users", "✗ pay p99 < 20ms", "since 2s", "drone", "lost", "response times", "! Drone d2 was lost", "[red]not markup[/]"])
        {
            Assert.Contains(part, text, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(60, "3 drones")]
    [InlineData(40, "3 drones")]
    public void Lay_Narrow_LeavesOutWhatHasNoRoomInsteadOfCuttingIt(int width, string part)
    {
        var lines = LiveFrame.Layout(ViewOf(drones: 3) with { Lost = [] }, width, 60).Select(line => line.Plain.TrimEnd()).ToList();

        Assert.Contains(lines, line => line.Contains(part, StringComparison.Ordinal));
        Assert.All(lines.Skip(1), line => Assert.False(line.EndsWith('…'), line));
    }

    [Fact]
    public void Lay_LoadIsANumberOfIterations_CountsThemDownAndNamesNoTimeLimit()
    {
        var view = ViewOf(drones: 1);
        var plan = view.Started.Plan;
        var scenarios = plan.Scenarios.Select(scenario => scenario with { Load = [new IterationsStage(4, 1, TimeSpan.FromHours(24))] });
        var started = view.Started with { Plan = plan with { Scenarios = [.. scenarios] } };

        var lines = LiveFrame.Layout(view with { Started = started, Finished = 2, Draining = false }, 82, 24);

        Assert.Matches(@"running · \d+s · 6 iterations left", lines[0].Plain);
        Assert.Equal(20, lines[1].Plain.Count(part => part == '━'));
    }

    [Fact]
    public void Lay_UsersThink_ShowsActiveTimesAndSaysSo()
    {
        var plain = ViewOf(drones: 1);
        var (last, active) = (plain.Last!, plain.Last!.Total.Response! with { P99 = 7 });
        var state = new LiveState(new FakeTimeProvider(plain.Started.StartTime));
        state.Begin(plain.Started);
        state.Add(last with { Total = last.Total with { Active = active }, Scenarios = [last.Scenarios[0] with { Active = active }] });

        var text = string.Join('\n', LiveFrame.Layout(state.View()!, 100, 40).Select(line => line.Plain));

        Assert.Matches("pay .* 7 ms", text);
        Assert.Contains("response times without think time", text, StringComparison.Ordinal);
        Assert.Equal(active, Assert.Single(state.View()!.Course).Times);
    }

    [Fact]
    public void Lay_MoreStepsThanFit_ShowsTheFailingAndTheSlowest()
    {
        var run = RunOf(drones: 1);
        var state = new LiveState(new FakeTimeProvider(run.Started.StartTime));
        state.Begin(run.Started);
        run.Drones[0].Iterate(9).Step("refused", 9, 1, failed: 2).Step("middling", 9, 50).Step("slowest", 9, 90);
        state.Add(run.Report(1)[0]);

        var text = string.Join('\n', LiveFrame.Layout(state.View()!, 80, 24).Select(line => line.Plain));

        Assert.Equal(["refused", "slowest"], ((string[])["refused", "middling", "slowest"]).Where(text.Contains));
    }

    [Fact]
    public void Lay_LongStepsThatDifferAtTheirEnd_ShowsTheEnds()
    {
        var run = RunOf(drones: 1);
        var state = new LiveState(new FakeTimeProvider(run.Started.StartTime));
        state.Begin(run.Started);
        run.Drones[0].Iterate(9).Step("Read the archived orders, page 1", 9).Step("Read the archived orders, page 2", 9);
        state.Add(run.Report(1)[0]);

        var text = string.Join('\n', LiveFrame.Layout(state.View()!, 80, 40).Select(line => line.Plain));

        Assert.Contains("Read th…page 1", text, StringComparison.Ordinal);
        Assert.Contains("Read th…page 2", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Lay_LongThreshold_ShowsItsBound()
    {
        var name = string.Join('-', Enumerable.Repeat("checkout", 7));
        var threshold = Thresholds.That($"{name} p99 < 20ms", Thresholds.Percentile(99), "<", 20);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open(name, 100, 60)) with { Thresholds = [threshold] });
        var state = new LiveState(new FakeTimeProvider(run.Started.StartTime));
        state.Begin(run.Started);

        var lines = LiveFrame.Layout(state.View()!, 80, 40).Select(line => line.Plain);

        Assert.Contains(lines, line => line.Contains('…') && line.Contains("p99 < 20ms", StringComparison.Ordinal));
    }

    [Fact]
    public void Lay_DroneThatDoesNotReport_ShowsItAsSilentAndHowOldTheFiguresAre()
    {
        var view = ViewOf(drones: 3) with { Lost = [] };
        view = view with { Elapsed = TimeSpan.FromSeconds(17), Last = view.Last! with { Drones = [.. view.Last.Drones.Where(drone => drone.Drone != "d3")] } };
        var text = string.Join('\n', LiveFrame.Layout(view, 120, 40).Select(line => line.Plain));

        Assert.Matches("○ d3 +silent", text);
        Assert.Matches("● d1 +cpu", text);
        Assert.Contains("metrics of 12s", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sink_OnATerminal_DrawsOnTheSecondScreenAndLeavesTheSummaryOnTheFirst()
    {
        var (terminal, clock) = (new StringWriter { NewLine = "\n" }, new FakeTimeProvider());
        var sink = new LiveSink(new ConsoleSink(terminal), new LiveScreen(terminal, color: false, () => (80, 24)), ConsoleCaptures.None(terminal), clock);
        var run = RunOf(drones: 2);
        await sink.BeginAsync(run.Started, Token);
        await sink.EventAsync(new(RunEventKind.Phase, run.Started.StartTime, "The load starts."), Token);
        foreach (var interval in run.Report(1))
        {
            await sink.IntervalAsync(interval, Token);
        }

        clock.Advance(TimeSpan.FromSeconds(1));
        await sink.EndAsync(SampleReport.Make(), Token);

        var text = terminal.ToString();
        Assert.Equal((1, 1), (text.Split(Enter).Length - 1, text.Split(Leave).Length - 1));
        Assert.True(text.IndexOf(Leave, StringComparison.Ordinal) < text.IndexOf("✗ FAILED", StringComparison.Ordinal));
        Assert.DoesNotMatch("\u001b\\[([0-9]+;)*([349][0-9])(;[0-9]+)*m", text);
    }

    [Fact]
    public async Task Sink_GivenUp_GivesTheTerminalBack()
    {
        using var givenUp = new CancellationTokenSource();
        var terminal = new StringWriter();
        var sink = new LiveSink(new ConsoleSink(terminal), new LiveScreen(terminal, color: true, () => (80, 24)), ConsoleCaptures.None(terminal), new FakeTimeProvider());
        await sink.BeginAsync(RunOf(drones: 1).Started, givenUp.Token);
        Assert.Contains(Enter, terminal.ToString(), StringComparison.Ordinal);

        await givenUp.CancelAsync();
        await sink.EndAsync(SampleReport.Make(), Token);

        Assert.Contains(Leave, terminal.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Tap_WhileDiverted_KeepsWhatIsWrittenAndHandsItOnInOrder()
    {
        var inner = new StringWriter { NewLine = "\n" };
        using var capture = new ConsoleCapture(inner) { NewLine = "\n" };
        List<string> seen = [];
        capture.WriteLine("before");
        capture.Divert(seen.Add);
        capture.Write("warn: ");
        capture.Write("half a line");
        capture.WriteLine();
        capture.Write("another\r\nand a rest");

        Assert.Equal("before\n", inner.ToString());
        Assert.Equal(["warn: half a line", "another"], seen);

        capture.Restore();
        capture.WriteLine(" after");
        Assert.Equal("before\nwarn: half a line\nanother\nand a rest after\n", inner.ToString());
    }

    [Fact]
    public void View_LostDroneIsReplaced_ShowsTheNewOneInItsPlace()
    {
        var started = RunOf(drones: 2).Started;
        var (state, old) = (new LiveState(new FakeTimeProvider(started.StartTime)), started.Drones[0].Id);
        state.Begin(started);

        state.Add(new RunEvent(RunEventKind.DroneLost, started.StartTime, "It is lost.") { Drone = old });
        state.Add(new RunEvent(RunEventKind.DroneJoined, started.StartTime, "It is replaced.") { Drone = "spare", Replaces = old });

        Assert.Equal(["spare", started.Drones[1].Id], state.View()!.Started.Drones.Select(drone => drone.Id));
        Assert.Empty(state.View()!.Lost);
    }

    private static FakeRun RunOf(int drones) => new(
        FakeRun.Plan(FakeRun.Open("pay", 100, 60), FakeRun.Closed("browse", 4, 60)) with
        {
            Thresholds = [Thresholds.That("pay p99 < 20ms", Thresholds.Percentile(99), "<", 20), Thresholds.That("browse p95 < 1s", Thresholds.Percentile(95), "<", 1000)],
        },
        drones);

    private static LiveView ViewOf(int drones)
    {
        var run = RunOf(drones);
        var clock = new FakeTimeProvider(run.Started.StartTime);
        var state = new LiveState(clock);
        state.Begin(run.Started);
        for (var second = 1; second <= 12; second++)
        {
            foreach (var drone in run.Drones)
            {
                drone.Users = 2;
                drone.Iterate(100 / drones, second == 5 ? 400 : 12).Iterate(2, 45, scenario: 1).SchedulingDelay(5, 0.2);
            }

            foreach (var interval in run.Report(second))
            {
                state.Add(interval with { Thresholds = [.. interval.Thresholds.Select((result, i) => i == 0 ? result with { Passed = false, FirstFailedAt = TimeSpan.FromSeconds(2) } : result)] });
            }

            clock.Advance(TimeSpan.FromSeconds(1));
        }

        state.Add("[red]not markup[/]");
        state.Add(new RunEvent(RunEventKind.DroneLost, clock.GetUtcNow(), "Drone d2 was lost.") { RunTime = TimeSpan.FromSeconds(11), Drone = "d2" });
        return state.View()!;
    }
}
