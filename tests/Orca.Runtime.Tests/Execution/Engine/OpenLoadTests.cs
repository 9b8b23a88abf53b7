using Microsoft.Extensions.Time.Testing;
using Orca.Execution;
using Orca.Execution.Engine;
using Orca.Execution.Scenarios;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Tests.Execution.Engine;

public sealed class OpenLoadTests
{
    [Fact]
    public async Task Rate_Constant_StartsEveryArrivalOnTime()
    {
        var starts = new List<(long Number, TimeSpan At)>();
        DrivenEngine? engine = null;
        var test = new FakeLoadTest { Run = (user, _) => { starts.Add((user.Iteration, engine!.RunTime)); return default; } };
        await using var driven = engine = new DrivenEngine(test, Rate(100, 2));
        await engine.StartedAsync();

        engine.Advance(3);

        Assert.Equal(Enumerable.Range(0, 200).Select(k => ((long)k, TimeSpan.FromMilliseconds(10 * k))), starts);
        Assert.Equal(200, engine.Measured.Started);
        Assert.Equal(200, engine.Measured.Finished);
        Assert.Equal(0, engine.Measured.Lateness.Max);
        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
    }

    [Theory]
    [InlineData("start", 10)]
    [InlineData("state", 10)]
    [InlineData("id", 10)]
    [InlineData("nothing", 1)]
    public async Task Rate_IdleUsers_TakeTurnsUnlessTheyAreStateless(string identity, int working)
    {
        List<VirtualUser> users = [];
        ILoadTest test = identity == "start" ? new FakeLoadTest { Run = (user, _) => Visit(user) } : new WithoutStart(Visit);
        await using var engine = new DrivenEngine(test, Rate(2, 10));
        await engine.StartedAsync();

        engine.Advance(11);

        Assert.Equal(Enumerable.Repeat(20 / working, working), users.CountBy(user => user).Select(user => user.Value));

        ValueTask Visit(VirtualUser user)
        {
            users.Add(user);
            user.State = identity == "state" ? "cart" : null;
            _ = identity == "id" ? user.Id : 0;
            return default;
        }
    }

    [Fact]
    public async Task Start_InTheFuture_RunsNothingBefore()
    {
        var test = new FakeLoadTest();
        await using var engine = new DrivenEngine(test, Rate(10, 1));
        Assert.Null(await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken));
        engine.Engine.ExtendLease(long.MaxValue);
        engine.Engine.Start(engine.Share, engine.Clock.GetTimestamp() + TimeSpan.FromSeconds(5).Ticks);

        engine.Advance(4.999);
        Assert.Equal(0, engine.Measured.Started);
        engine.Advance(0.001);
        Assert.Equal(1, engine.Measured.Started);
    }

    [Fact]
    public async Task ResponseTime_TargetFreezes_IncludesTheWaitingArrivals()
    {
        DrivenEngine? engine = null;
        await using var driven = engine = new DrivenEngine(Freezing(() => engine!.RunTime), new Setting { MaxUsers = 4000 }, Rate(2000, 10));
        await engine.StartedAsync();

        engine.Advance(11);

        var measured = engine.Measured;
        Assert.Equal(20_000, measured.Started);
        Assert.Equal(20_000, measured.Finished);
        Assert.InRange(measured.ResponseOk.ValueAt(99) / 1e6, 901 * 0.99, 901 * 1.01);
        Assert.InRange(measured.ResponseOk.Max / 1e6, 999, 1001);
    }

    [Fact]
    public async Task Arrivals_TargetFreezesAndUsersAreLimited_AreStartedOrDropped()
    {
        DrivenEngine? engine = null;
        await using var driven = engine = new DrivenEngine(Freezing(() => engine!.RunTime), new Setting { MaxUsers = 64 }, Rate(2000, 10));
        await engine.StartedAsync();

        engine.Advance(11);

        var measured = engine.Measured;
        Assert.Equal(20_000, measured.Started + measured.Dropped);
        // The arrival at the moment when the target continues may still find all users busy.
        Assert.InRange(measured.Dropped, 2000 - 64, 2000 - 63);
        Assert.InRange(measured.ResponseOk.Max / 1e6, 999, 1001);
    }

    [Fact]
    public async Task Arrival_SeveralIdleUsers_TakesTheLastThatBecameIdle()
    {
        List<VirtualUser> users = [];
        var test = new WithoutStart(user =>
        {
            users.Add(user);
            return user.ThinkAsync(TimeSpan.FromMilliseconds(user.Iteration == 0 ? 25 : 1));
        });
        var stage = Rate(100, 0.05) with { Users = 0 };
        await using var engine = await new DrivenEngine(test, new Setting { MaxUsers = 2 }, stage).StartedAsync();

        engine.Advance(1);

        // The first user is busy for 25 ms, so the second one runs the next two. Then the first one became idle last.
        Assert.Equal([0, 1, 1, 0, 0], users.Select(user => user.Id));
    }

    [Fact]
    public void Arrivals_MoreThanASecondLate_AreMissed()
    {
        var clock = new FakeTimeProvider();
        var setting = new Setting();
        var recorder = new Recorder(3, [DrivenEngine.Scenario]);
        var plan = DrivenEngine.PlanOf(setting, Rate(10, 5));
        using var cut = new CancellationTokenSource();
        var runClock = new RunClock(clock);
        var run = new RunState(runClock, cut.Token, new DrivenDispatcher(clock));
        using var load = new ScenarioLoad(DrivenEngine.OptionsOf(plan, new FakeLoadTest(), setting, recorder, clock), 0, run);
        var scheduler = new OpenLoadScheduler(load);
        runClock.StartAt(clock.GetTimestamp());
        load.Begin();
        scheduler.Begin(new ShareTimeline(new Share(0, TimeSpan.Zero, SlotSet.ForRank(0, 1))));
        run.Lease.Extend(long.MaxValue);

        clock.Advance(TimeSpan.FromSeconds(3));
        var next = scheduler.Advance(runClock.Now);
        run.Queue.Flush();

        // Arrivals due until 1.9 s are more than a second late. Those from 2.0 to 3.0 s still start.
        var measured = recorder[0].Cut().Measured;
        Assert.Equal((20, 11), (measured.Missed, measured.Started));
        Assert.Equal(1_000_000_000, measured.Lateness.Max);
        Assert.Equal(runClock.TimestampAt(TimeSpan.FromSeconds(3.1)), next);
    }

    [Fact]
    public async Task OpenLoad_LeaseEnds_MissesArrivalsUntilItIsExtended()
    {
        var starts = new List<TimeSpan>();
        DrivenEngine? engine = null;
        var test = new FakeLoadTest { Run = (_, _) => { starts.Add(engine!.RunTime); return default; } };
        await using var driven = engine = new DrivenEngine(test, Rate(10, 10));
        await engine.StartedAsync(withLease: false);
        engine.Engine.ExtendLease(engine.Clock.GetTimestamp() + TimeSpan.FromSeconds(2).Ticks);

        engine.Advance(6);
        Assert.Equal(20, starts.Count);

        // At 6 s the lease is extended. Only the arrival that is due now starts.
        engine.Engine.ExtendLease(long.MaxValue);
        Assert.Equal(21, starts.Count);
        engine.Advance(10);

        var measured = engine.Measured;
        Assert.Equal(100, measured.Started + measured.Missed);
        Assert.Equal(40, measured.Missed);
        Assert.All(starts, at => Assert.False(at >= TimeSpan.FromSeconds(2) && at < TimeSpan.FromSeconds(6)));
        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task OpenLoad_LeaseNeverExtended_CountsNothing()
    {
        await using var engine = await new DrivenEngine(new FakeLoadTest(), Rate(10, 2)).StartedAsync(withLease: false);

        // Only the leader knows which drone has these arrivals now, so the engine counts nothing.
        engine.Advance(5);
        Assert.False(engine.Engine.Completion.IsCompleted);

        engine.Engine.Stop();
        engine.Advance(1);
        Assert.Equal((0, 0), (engine.Measured.Started, engine.Measured.Missed));
        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task OpenLoad_LeaseExtendedAfterTheEnd_MissesArrivals()
    {
        await using var engine = await new DrivenEngine(new FakeLoadTest(), Rate(10, 2)).StartedAsync(withLease: false);

        engine.Advance(5);
        engine.Engine.ExtendLease(long.MaxValue);
        engine.Advance(1);

        Assert.Equal((0, 20), (engine.Measured.Started, engine.Measured.Missed));
        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(7)]
    public async Task Arrivals_SeveralDrones_EachStartsOnce(int drones)
    {
        var (numbers, users) = (new List<long>(), new Dictionary<long, int>());
        for (var rank = 0; rank < drones; rank++)
        {
            var drone = rank;
            var test = new FakeLoadTest
            {
                Run = (user, _) => { numbers.Add(user.Iteration); Assert.Equal(drone, users.GetValueOrDefault(user.Id, drone)); users[user.Id] = drone; return user.ThinkAsync(TimeSpan.FromMilliseconds(30)); },
            };
            await using var engine = await new DrivenEngine(test, new Setting { Rank = rank, Drones = drones }, new RateStage(10, 190, TimeSpan.FromSeconds(3))).StartedAsync();
            engine.Advance(4);
        }

        Assert.Equal(Enumerable.Range(0, 300).Select(k => (long)k), numbers.Order());
    }

    [Fact]
    public async Task Update_MoreSlots_StartsTheirArrivalsFromTheTimeOfTheShare()
    {
        var starts = new List<(long Number, TimeSpan At)>();
        DrivenEngine? engine = null;
        var test = new FakeLoadTest { Run = (user, _) => { starts.Add((user.Iteration, engine!.RunTime)); return default; } };
        await using var driven = engine = new DrivenEngine(test, new Setting { Drones = 2 }, Rate(100, 4));
        await engine.StartedAsync();
        engine.Advance(1);

        engine.Engine.Update(new Share(1, TimeSpan.FromSeconds(2), SlotSet.ForRank(0, 2).Union(SlotSet.ForRank(1, 2))));
        engine.Advance(4);

        Assert.Equal(Enumerable.Range(0, 400).Where(k => k >= 200 || k % 2 == 0).Select(k => (long)k), starts.Select(s => s.Number));
        Assert.All(starts, s => Assert.Equal(TimeSpan.FromMilliseconds(10 * s.Number), s.At));
        Assert.Equal(0, engine.Measured.Missed);
    }

    [Fact]
    public async Task Update_TooLate_MissesPassedArrivals()
    {
        await using var engine = await new DrivenEngine(new FakeLoadTest(), new Setting { Drones = 2 }, Rate(100, 4)).StartedAsync();
        engine.Advance(3);

        engine.Engine.Update(new Share(1, TimeSpan.FromSeconds(2), SlotSet.ForRank(0, 2).Union(SlotSet.ForRank(1, 2))));
        engine.Advance(4);

        // 50 of the 100 arrivals from 2 s to 3 s had no drone. From then on, this drone started all of them.
        Assert.Equal(50, engine.Measured.Missed);
        Assert.Equal(300 - 50, engine.Measured.Started);
    }

    [Fact]
    public async Task StartUser_ThrowsInAnArrival_FailsOnlyThatArrival()
    {
        var ids = new List<long>();
        var test = new FakeLoadTest
        {
            StartUser = (user, _) => { ids.Add(user.Id); return ids.Count == 1 ? throw new TimeoutException("no login") : default; },
        };
        await using var engine = await new DrivenEngine(test, Rate(10, 0.3) with { Users = 0 }).StartedAsync();

        engine.Advance(0.29);

        var measured = engine.Measured;
        Assert.Equal((3, 3, 1), (measured.Started, measured.Finished, measured.ResponseFailed.Count));
        Assert.StartsWith("no login\nat OpenLoadTests.cs:", measured.Errors["TimeoutException"].Sample, StringComparison.Ordinal);
        Assert.Equal((1, 1), (measured.Steps["(start user)"].Ok, measured.Steps["(start user)"].Failed));
        Assert.Equal([0, 1], ids);
        Assert.Equal(1, engine.Recorder[0].Users);
    }

    [Fact]
    public async Task StartUser_InAnArrival_CountsInTheResponseTime()
    {
        var test = new FakeLoadTest { StartUser = (user, _) => user.ThinkAsync(TimeSpan.FromMilliseconds(300)) };
        await using var engine = await new DrivenEngine(test, Rate(1, 1) with { Users = 0 }).StartedAsync();

        engine.Advance(2);

        Assert.Equal(300_000_000, engine.Measured.ResponseOk.Max);
    }

    [Fact]
    public async Task RateStage_WithUsers_StartsThemBeforeTheRun()
    {
        var started = 0;
        var test = new FakeLoadTest { StartUser = (_, _) => { started++; return default; } };
        await using var engine = new DrivenEngine(test, new Setting { Rank = 1, Drones = 3, MaxUsers = 90 }, Rate(10, 1), Rate(10, 1) with { Users = 30 });

        Assert.Null(await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken));

        Assert.Equal(10, started);
        Assert.Equal(10, engine.Recorder[0].Users);
        Assert.Empty(engine.WarmUp.Steps);
    }

    [Fact]
    public async Task WarmUp_ArrivalDueInIt_CountsThere()
    {
        var test = new FakeLoadTest { Run = (user, _) => user.StepAsync("buy", user, static (u, _, _) => u.ThinkAsync(TimeSpan.FromSeconds(2))) };
        await using var engine = await new DrivenEngine(test, new Setting { WarmUp = TimeSpan.FromSeconds(1) }, Rate(10, 3)).StartedAsync();

        engine.Advance(6);

        Assert.Equal((10, 10, 10), (engine.WarmUp.Started, engine.WarmUp.Finished, engine.WarmUp.Steps["buy"].Ok));
        Assert.Equal((20, 20, 20), (engine.Measured.Started, engine.Measured.Finished, engine.Measured.Steps["buy"].Ok));
    }

    private static RateStage Rate(decimal rate, double seconds) => new(rate, rate, TimeSpan.FromSeconds(seconds));

    private static FakeLoadTest Freezing(Func<TimeSpan> now) => new()
    {
        Run = (user, _) => now() is { TotalSeconds: >= 5 and < 6 } at ? user.ThinkAsync(TimeSpan.FromSeconds(6) - at) : default,
    };

    private sealed class WithoutStart(Func<VirtualUser, ValueTask> run) : ILoadTest
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => run(user);
    }
}
