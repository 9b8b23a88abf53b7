using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Reporting;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Tests.Results;

namespace Orca.Tests.Runs;

public class RunLogTests
{
    private const int BytesPerCheckpoint = 10_000;

    private readonly LeaderOptions _options = new()
    {
        Leader = "leader",
        RunId = "run",
        Names = SwarmNames.Of("", "default").TryGet(out var names, out _) ? names : throw new InvalidOperationException(),
        Store = new InMemorySwarmStore(TimeProvider.System),
        Sinks = [],
        Clock = TimeProvider.System,
        Random = new(1),
        Logger = NullLogger.Instance,
    };

    private long _version;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task TakeOver_AfterCheckpoints_HasTheSameChartAndExactTotals() => TakeOverTwiceAsync(steps: 2, seconds: 90);

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task TakeOver_WithManySteps_GoesOnMergingIntervals()
    {
        var report = await TakeOverTwiceAsync(steps: 1_000, seconds: 180, bytesPerCheckpoint: 60_000);

        var steps = report.Intervals.SelectMany(interval => interval.Scenarios[0].Steps).ToList();
        Assert.InRange(steps.Count, IntervalHistory.MaxSteps * 0.9, IntervalHistory.MaxSteps);
        Assert.Equal(180 * 1_000, steps.Sum(step => step.Ok));
    }

    [Fact]
    public async Task ReadIntervals_ALaterLeaderBeganAgain_IgnoresTheCheckpoint()
    {
        var run = CreateRun(90);
        await LeadAsync(run, run.Ledger, Enumerable.Range(1, 60));
        await LeadAsync(run, new(run.Started), [61, 62]);

        var (checkpoint, intervals) = await ReadAsync();

        Assert.Equal((null, 2), (checkpoint, intervals.Count));
    }

    [Theory]
    [InlineData(BytesPerCheckpoint)]
    [InlineData(100 * BytesPerCheckpoint)]
    public async Task Shrink_AfterTheRun_LeavesOnlyACheckpointWithTheSameChart(int bytesPerCheckpoint)
    {
        var run = CreateRun(300);

        await LeadAsync(run, run.Ledger, Enumerable.Range(1, 300), bytesPerCheckpoint: bytesPerCheckpoint, shrinks: true);

        var (checkpoint, intervals) = await ReadAsync();
        var follower = new RunLedger(run.Started);
        Assert.Null(follower.Restore(intervals, [], checkpoint: checkpoint));
        Assert.Equal(run.Ledger.Intervals.Select(Json), follower.Intervals.Select(Json));
        Assert.True((await _options.Store.ReadAsync(_options.Names.Log("run"), null, Token)).TryGet(out var stored, out _));
        Assert.InRange(Assert.Single(stored).Value.Value.Length, 1, run.Ledger.Intervals.Sum(one => Json(one).Length) / 10);
    }

    [Fact]
    public async Task Restore_CheckpointDoesNotFit_RestoresNothing()
    {
        var run = CreateRun(7_200);
        await LeadAsync(run, run.Ledger, Enumerable.Range(1, 12));
        var good = run.Ledger.CreateCheckpoint();
        Checkpoint[] bad =
        [
            good with { Count = 13 },
            good with { Kept = [] },
            good with { Kept = good.Kept.RemoveAt(3) },
            good with { Waiting = good.Waiting.Add(good.Waiting[0]) },
            good with { Sum = good.Sum with { Work = [1] } },
            good with { Group = good.Group! with { Work = [1] } },
        ];

        Assert.Null(new RunLedger(run.Started).Restore([], [], checkpoint: good));
        Assert.All(bad, checkpoint =>
        {
            var ledger = new RunLedger(run.Started);
            Assert.NotNull(ledger.Restore([], [], checkpoint: checkpoint));
            Assert.Empty(ledger.Intervals);
        });
    }

    private static FakeRun CreateRun(int seconds) => new(FakeRun.Plan(FakeRun.Open("shop", 4, seconds)), 2, locations: ["eu", "us"]);

    private static string Json(RunInterval interval) => JsonSerializer.Serialize(interval, ReportJsonContext.Default.RunInterval);

    private async Task<RunReport> TakeOverTwiceAsync(int steps, int seconds, int bytesPerCheckpoint = BytesPerCheckpoint)
    {
        var run = CreateRun(seconds);
        var ledger = run.Ledger;
        foreach (var term in Enumerable.Range(1, seconds).Chunk(seconds / 2))
        {
            await LeadAsync(run, ledger, term, steps, bytesPerCheckpoint);
            var (checkpoint, intervals) = await ReadAsync();
            var (next, inSinks) = (new RunLedger(run.Started), 0L);

            Assert.Null(next.Restore(intervals, [], (_, decode) => inSinks += decode().Measured[0].Finished, checkpoint));
            Assert.Equal(ledger.Intervals.Select(Json), next.Intervals.Select(Json));
            Assert.Equal(4 * term[^1], inSinks);
            Assert.True((await _options.Store.ReadAsync(_options.Names.Log("run"), null, Token)).TryGet(out var stored, out _));
            Assert.Equal(intervals.Count + 1, stored.Count);
            Assert.InRange(intervals.Sum(bytes => bytes.Length), bytesPerCheckpoint, 2.3 * bytesPerCheckpoint);
            ledger = next;
        }

        Assert.All(run.Drones, drone => Assert.True(ledger.Add(drone.Cut(seconds, final: true))));
        var report = ledger.Complete(new() { EndTime = default, RunTime = TimeSpan.FromSeconds(seconds) });
        var ofLocation = report.Intervals.SelectMany(one => one.Series).Where(value => value is { Owner: "eu", Name: "iterations" });
        Assert.Equal((Verdict.Passed, 4 * seconds, 2 * seconds), (report.Verdict, report.Totals.Ok, ofLocation.Sum(one => one.Value)));
        Assert.All(report.Intervals, interval => Assert.Equal(4, interval.Total.Rate));
        return report;
    }

    private async Task<(Checkpoint?, List<ReadOnlyMemory<byte>>)> ReadAsync()
    {
        await using var log = new RunLog(_options);
        return await log.ReadIntervalsAsync(Token);
    }

    private async Task LeadAsync(
        FakeRun run,
        RunLedger ledger,
        IEnumerable<int> seconds,
        int steps = 2,
        int bytesPerCheckpoint = BytesPerCheckpoint,
        bool shrinks = false)
    {
        await using var log = new RunLog(_options, bytesPerCheckpoint);
        log.Open(_version = RunVersion.NextTerm(_version, _options.Random));
        foreach (var second in seconds)
        {
            if (log.NeedsCheckpoint)
            {
                log.Add(ledger.CreateCheckpoint());
            }

            for (var step = 0; step < steps; step++)
            {
                run.Drones[step % 2].Step($"step {step}", 1, milliseconds: second);
            }

            Assert.All(run.Drones, drone => Assert.True(ledger.Add(drone.Iterate(2).Cut(second))));
            var saved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            log.Add(Assert.Single(ledger.CloseIntervals(run.Live, TimeSpan.FromSeconds(second))), saved.SetResult);
            await saved.Task.WaitAsync(Token);
        }

        if (shrinks)
        {
            Assert.True(log.IsLarge);
            await log.ShrinkAsync(ledger.CreateCheckpoint(), Token);
        }
    }
}
