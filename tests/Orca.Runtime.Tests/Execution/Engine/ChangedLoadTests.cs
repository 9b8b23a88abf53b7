using static Orca.Tests.Plans.Schedule.ChangedScheduleTests;

namespace Orca.Tests.Execution.Engine;

public sealed class ChangedLoadTests
{
    [Fact]
    public async Task Follow_RateDuringAPause_StartsArrivalsAgainOnTime()
    {
        List<(long, double)> starts = [];
        DrivenEngine? engine = null;
        var test = new FakeLoadTest { Run = (user, _) => { starts.Add((user.Iteration, engine!.RunTime.TotalSeconds)); return default; } };
        await using var driven = engine = new DrivenEngine(test, Load.Rate(2).For(seconds: 4));
        await engine.StartedAsync();

        engine.Engine.Follow([Change("pause", 1)]);
        engine.Advance(2);
        Assert.False(engine.Engine.IsDone);
        engine.Engine.Follow([Change("pause", 1), Change("4/s", 3)]);
        engine.Advance(3);

        Assert.Equal([(0, 0), (1, 0.5), (2, 3), (3, 3.25), (4, 3.5), (5, 3.75)], starts);
        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Follow_MoreUsersThanPlannedThenPauseThenPlanned_RunsThoseOfItsShare()
    {
        SortedSet<(int Second, long User)> worked = [];
        DrivenEngine? engine = null;
        var test = new FakeLoadTest { Run = (user, _) => { worked.Add((engine!.RunTime.Seconds, user.Id)); return user.ThinkAsync(TimeSpan.FromMilliseconds(290)); } };
        await using var driven = engine = new DrivenEngine(test, new Setting { Rank = 1, Drones = 2 }, Load.Users(2).For(seconds: 4));
        await engine.StartedAsync();

        engine.Engine.Follow([Change("6 users", 1), Change("pause", 2), Change("planned", 3)]);
        engine.Advance(5);

        Assert.Equal([(0, 1), (1, 1), (1, 3), (1, 5), (3, 1)], worked.ToList());
        Assert.Equal(TimeSpan.FromSeconds(5), engine.Measured.UserTime);
    }

    [Fact]
    public async Task Follow_PauseWhileAnIterationNeverEnds_CancelsItAfterTheGrace()
    {
        var token = CancellationToken.None;
        var test = new FakeLoadTest { Run = (_, ct) => new(Task.Delay(Timeout.Infinite, token = ct)) };
        await using var engine = await new DrivenEngine(test, new Setting { Grace = TimeSpan.FromSeconds(1) }, Load.Users(1).For(seconds: 60)).StartedAsync();

        engine.Engine.Follow([Change("pause", 1)]);
        engine.Advance(1.9);
        Assert.False(token.IsCancellationRequested);
        engine.Advance(0.2);

        Assert.True(token.IsCancellationRequested);
    }
}
