using System.Text.Json;
using Orca.Execution.Users;
using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Execution;

/// <summary>Which rows the feeds give, on any number of drones and in a series of runs.</summary>
public sealed class FeedRowsTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Circular_UsersOfDifferentSpeeds_ShareNoRow(int drones)
    {
        var (taken, _) = await RunAsync(() => DataFeed.Circular(Enumerable.Range(0, 1000)), drones, null, new UsersStage(2, 10, Second));

        Assert.InRange(taken.Count, 50, 200);
        Assert.Equal(taken.Count, taken.DistinctBy(one => one.Row).Count());
        Assert.All(taken, one => Assert.Equal(one.User, one.Row % 10));
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(2, 3)]
    [InlineData(3, 7)]
    public async Task Unique_AsManyRowsAsIterations_Suffice(int drones, int users)
    {
        LoadStage[] load = [new IterationsStage(11, users, Second), new RateStage(9, 9, Second)];

        var (taken, _) = await RunAsync(() => DataFeed.Unique(Enumerable.Range(0, 20)), drones, null, load);

        Assert.Equal(Enumerable.Range(0, 20), taken.Select(one => one.Row).Order());
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(2, false)]
    public async Task Circular_InASeries_GivesARoundTheSameRowsAndTheNextOneNewOnes(int drones, bool isOpen)
    {
        LoadStage load = isOpen ? new RateStage(20, 20, Second) : new UsersStage(3, 3, Second);

        var runs = await RunTwoRoundsAsync(() => DataFeed.Circular(Enumerable.Range(0, 1000)), drones, load);

        Assert.Equal(runs[0], runs[1]);
        Assert.Equal(runs[2], runs[3]);
        Assert.InRange(runs[2].Min() - runs[0].Max(), 1, isOpen ? 1 : 3);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(2, false)]
    public async Task Unique_InASeries_GivesNoRowTwice(int drones, bool isCreatedForEachRun)
    {
        var shared = Create();

        var runs = await RunTwoRoundsAsync(isCreatedForEachRun ? Create : () => shared, drones, new RateStage(20, 20, Second));

        Assert.Equal(Enumerable.Range(0, 80), runs.SelectMany(rows => rows));

        static DataFeed<int> Create() => DataFeed.Unique(Enumerable.Range(0, 80));
    }

    [Fact]
    public async Task Unique_CreatedForEachRunWithRowsForOne_SufficesForEachRun()
    {
        var runs = await RunTwoRoundsAsync(() => DataFeed.Unique(Enumerable.Range(0, 21)), drones: 2, new RateStage(20, 20, Second));

        Assert.All(runs, rows => Assert.Equal(20, rows.Distinct().Count()));
    }

    [Theory]
    [InlineData(true, new[] { 0, 1 })]
    [InlineData(false, new[] { 4, 5 })]
    public async Task Start_Again_GetsTheSameRowsButNewUniqueOnesAfterARestart(bool isReturning, int[] unique)
    {
        var rows = Enumerable.Range(0, 1000).ToList();
        DataFeed<int>[] feeds = [DataFeed.Circular(rows), DataFeed.Random(rows), DataFeed.Unique(rows)];
        List<int[]> starts = [];
        var test = new FakeLoadTest
        {
            StartUser = (user, _) =>
            {
                starts.Add([.. feeds.SelectMany(feed => (int[])[feed.Next(user), feed.Next(user)])]);
                return default;
            },
            Run = (user, _) =>
            {
                Array.ForEach(feeds, feed => feed.Next(user));
                user.Restart();
                return user.ThinkAsync(0.6 * Second);
            },
            StopUser = (user, _) =>
            {
                Array.ForEach(feeds, feed => feed.Next(user));
                ((UserLoop)user).IsReturning = isReturning;
                return default;
            },
        };

        await using var engine = await new DrivenEngine(test, new UsersStage(1, 1, Second)).StartedAsync();
        engine.Advance(0.9);

        Assert.Equal([0, 1], starts[0][4..]);
        Assert.Equal([.. starts[0][..4], .. unique], starts[1]);
    }

    private static async Task<List<int[]>> RunTwoRoundsAsync(Func<DataFeed<int>> create, int drones, LoadStage load)
    {
        var (series, runs) = (new ExperimentRows(), new List<int[]>());
        for (var run = 0; run < 4; run++)
        {
            if (run % 2 == 0)
            {
                series.BeginRound();
            }

            var (taken, report) = await RunAsync(create, drones, series.Next, load);
            series.Add(report);
            runs.Add([.. taken.Select(one => one.Row).Order()]);
        }

        return runs;
    }

    private static async Task<(List<(long User, int Row)> Taken, RunReport Report)> RunAsync(
        Func<DataFeed<int>> create, int drones, FeedPositions? positions, params LoadStage[] load)
    {
        List<(long User, int Row)> taken = [];
        List<AttachmentReport> attachments = [];
        for (var rank = 0; rank < drones; rank++)
        {
            var feed = create();
            var test = new FakeLoadTest
            {
                Run = (user, _) =>
                {
                    taken.Add((user.Id, feed.Next(user)));
                    return user.ThinkAsync(TimeSpan.FromMilliseconds(30 + (5 * user.Id)));
                },
            };
            var setting = new Setting { Rank = rank, Drones = drones, Rows = positions };
            await using var engine = await new DrivenEngine(test, setting, load).StartedAsync();
            engine.Advance(load.Length + 0.2);
            Assert.Null(await engine.Engine.TearDownAsync(TestContext.Current.CancellationToken));
            var snapshot = engine.Recorder.Cut(new("d", "i", 0, 1, TimeSpan.Zero, true), new() { SchedulingDelay = new(3) });
            attachments.AddRange(snapshot.Attachments
                .Select(attached => new AttachmentReport("drone", attached.Scenario, attached.Name, JsonElement.Parse(attached.Json))));
        }

        ScenarioReport scenario = new() { Name = DrivenEngine.Scenario, Test = "fake", Measured = new() };
        RunReport report = new() { RunId = "r", Verdict = Verdict.Passed, ExitCode = 0, Scenarios = [scenario] };
        return (taken, report with { Attachments = [.. attachments] });
    }
}
