using System.Collections.Immutable;
using Orca.Execution.Engine;
using Orca.Plans;
using Orca.Plans.Schedule;
using static Orca.Tests.Plans.Schedule.ChangedScheduleTests;

namespace Orca.Tests.Execution.Engine;

/// <summary>An engine that sets up at run time 100 s, starts at 101 s, and has the second of two shares from 102 s on.</summary>
public sealed class LateStartTests
{
    private readonly List<(long User, long Iteration, double At)> _starts = [];

    [Fact]
    public async Task Arrivals_AfterAChangeOfTheLoad_ContinueTheNumbersWithFreshUsers()
    {
        var measured = await RunAsync(Load.Rate(2).For(seconds: 104), Change("4/s", 50));

        Assert.Equal([(309, 102.25), (311, 102.75), (313, 103.25), (315, 103.75)], _starts.Select(start => (start.Iteration, start.At)));
        Assert.All(_starts, start => Assert.Equal((2L, 1L), (start.User / 1_000_000, start.User % 2)));
        Assert.Equal((4L, 0L, 0L), (measured.Started, measured.Missed, measured.Dropped));
    }

    [Fact]
    public async Task Users_OfItsShare_WorkOnlyFromItsRunTimeOn()
    {
        var measured = await RunAsync(Load.Users(4).For(seconds: 104));

        Assert.Equal([(1, 102), (3, 102)], _starts.DistinctBy(start => start.User).Select(start => (start.User, start.At)).Order());
        Assert.Equal(TimeSpan.FromSeconds(4), measured.UserTime);
    }

    private async Task<Orca.Measurement.ScenarioMeasurement> RunAsync(LoadStage stage, params ImmutableArray<LoadChange> changes)
    {
        LoadEngine? engine = null;
        var test = new FakeLoadTest
        {
            Run = (user, _) =>
            {
                _starts.Add((user.Id, user.Iteration, engine!.RunTime.TotalSeconds));
                return user.ThinkAsync(TimeSpan.FromMilliseconds(300));
            },
        };
        await using var driven = new DrivenEngine(test, new Setting { Rank = 1, Drones = 2 }, stage);
        var late = new LateStart(Predecessors: 1, TimeSpan.FromSeconds(100), changes);
        await using var spare = engine = new(driven.Options with { Late = late, Dispatcher = new DrivenDispatcher(driven.Clock) });
        Assert.Null(await engine.SetUpAsync(driven.Share, TestContext.Current.CancellationToken));
        DrivenEngine.OffContext(() =>
        {
            var start = driven.Clock.GetTimestamp() - (101 * driven.Clock.TimestampFrequency);
            engine.Follow(changes);
            engine.Start(new(0, TimeSpan.Zero, SlotSet.Create(driven.Share.Slots.Total, [])), start);
            engine.Update(new(3, TimeSpan.FromSeconds(102), driven.Share.Slots));
            engine.ExtendLease(long.MaxValue);
        });
        driven.Advance(4);
        return driven.Measured;
    }
}
