using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Tests.Execution;

public sealed class HookTests
{
    private static readonly UsersStage TwoUsers = new(2, 2, TimeSpan.FromSeconds(1));

    [Fact]
    public async Task SetUp_Throws_ReturnsProblemWithScenarioAndException()
    {
        var test = new FakeLoadTest { SetUp = (_, _) => throw new InvalidOperationException("no database") };
        await using var engine = new DrivenEngine(test, TwoUsers);

        var problem = await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken);

        Assert.NotNull(problem);
        Assert.Contains("SetUpAsync of scenario 'browse'", problem.What);
        Assert.Contains("InvalidOperationException: no database", problem.What);
    }

    [Fact]
    public async Task SetUp_TrustedCertificatesAreMissing_ReturnsProblemWithTheFile()
    {
        await using var engine = new DrivenEngine(new FakeLoadTest(), new Setting { Http = new() { Trust = "ca.pem" } }, TwoUsers);

        var problem = await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken);

        Assert.Contains("data/ca.pem, but this file can't be read: ", problem?.What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SetUp_NoUserStarts_ReturnsProblem()
    {
        var tries = 0;
        var test = new FakeLoadTest { StartUser = (_, _) => { Interlocked.Increment(ref tries); throw new TimeoutException("login"); } };
        await using var engine = new DrivenEngine(test, new UsersStage(1000, 1000, TimeSpan.FromSeconds(1)));

        var problem = await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken);

        Assert.Contains("Starting a user of scenario 'browse'", problem?.What);
        Assert.Equal(1000, tries);
        Assert.Null(await engine.Engine.TearDownAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task SetUp_SomeUsersFailToStart_StartsThemWithTheLoad()
    {
        var tries = new ConcurrentDictionary<long, int>();
        var test = new FakeLoadTest
        {
            StartUser = (user, _) => tries.AddOrUpdate(user.Id, 1, static (_, n) => n + 1) == 1 && user.Id % 2 == 0 ? throw new TimeoutException("login") : default,
            Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(1)),
        };
        await using var engine = new DrivenEngine(test, new UsersStage(200, 200, TimeSpan.FromSeconds(1)));

        Assert.Null(await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken));
        Assert.Equal((200, 100), (tries.Count, engine.Recorder[0].Users));

        engine.Engine.ExtendLease(long.MaxValue);
        engine.Engine.Start(engine.Share, engine.Clock.GetTimestamp());
        engine.Advance(2);

        Assert.Equal((200, 300), (engine.Measured.Finished, tries.Values.Sum()));
    }

    [Theory]
    [InlineData("SetUpAsync")]
    [InlineData("Starting a user")]
    public async Task SetUp_MethodHangs_ReturnsProblemWhenCanceled(string hook)
    {
        var called = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var never = new TaskCompletionSource();
        ValueTask Hang()
        {
            called.TrySetResult();
            return new ValueTask(never.Task);
        }

        var test = new FakeLoadTest
        {
            SetUp = (_, _) => hook == "SetUpAsync" ? Hang() : default,
            StartUser = (_, _) => hook == "Starting a user" ? Hang() : default,
        };
        await using var engine = new DrivenEngine(test, TwoUsers);
        using var timeOut = new CancellationTokenSource();
        var settingUp = engine.Engine.SetUpAsync(engine.Share, timeOut.Token);
        await called.Task.WaitAsync(TestContext.Current.CancellationToken);
        Assert.False(settingUp.IsCompleted);

        await timeOut.CancelAsync();

        var problem = await settingUp;
        Assert.Contains($"{hook} of scenario 'browse'", problem?.What);
        Assert.Contains("had not ended", problem?.What);
    }

    [Fact]
    public async Task TearDown_StopUserThrows_ContinuesAndTheFailedTeardownOutweighsIt()
    {
        var calls = new ConcurrentQueue<string>();
        var test = new FakeLoadTest
        {
            Run = (user, _) => user.ThinkAsync(TimeSpan.FromMilliseconds(100)),
            StopUser = (user, _) => { calls.Enqueue($"stop {user.Id}"); return user.Id == 0 ? throw new IOException("gone") : default; },
            TearDown = (_, _) => { calls.Enqueue("tear down"); throw new InvalidOperationException("too"); },
        };
        await using var engine = await new DrivenEngine(test, TwoUsers).StartedAsync();
        engine.Advance(2);
        var before = engine.Measured.Finished;

        var problem = await engine.Engine.TearDownAsync(TestContext.Current.CancellationToken);

        Assert.Equal(["stop 0", "stop 1"], calls.Take(2).Order());
        Assert.Equal("tear down", Assert.Single(calls.Skip(2)));
        Assert.Matches(@"^TearDownAsync of scenario 'browse' \(test 'fake'\) failed at HookTests.cs:\d+ with \w+: too\.$", problem?.What);
        Assert.Equal(ProblemCode.FailedTearDown, problem?.Code);
        Assert.Equal(before, engine.Measured.Finished);
        Assert.Null(await engine.Engine.TearDownAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task TearDown_UserOfAnotherDroneFailedToStop_StopsTheOthers()
    {
        var stopped = new ConcurrentQueue<long>();
        var test = new FakeLoadTest
        {
            Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(1)),
            StopUser = (user, _) => { stopped.Enqueue(user.Id); return user.Id == 0 ? throw new IOException("gone") : default; },
        };
        await using var engine = new DrivenEngine(test, new Setting { Drones = 2 }, TwoUsers);
        Assert.Null(await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken));
        engine.Engine.ExtendLease(long.MaxValue);
        engine.Engine.Start(new Share(1, TimeSpan.Zero, SlotSet.ForRank(1, 2)), engine.Clock.GetTimestamp());
        Assert.True(SpinWait.SpinUntil(() => stopped.Count == 1, TimeSpan.FromSeconds(30)), "The users of the other drone didn't stop.");
        engine.Advance(2);

        var problem = await engine.Engine.TearDownAsync(TestContext.Current.CancellationToken);

        Assert.Contains("IOException: gone", problem?.What, StringComparison.Ordinal);
        Assert.Equal(ProblemCode.FailedStop, problem?.Code);
        Assert.Equal([0, 1], stopped);
    }

    [Fact]
    public async Task StopUser_AfterACanceledIteration_CanUseSteps()
    {
        bool? isCanceled = null;
        var test = new FakeLoadTest
        {
            Run = (user, _) => user.ThinkAsync(TimeSpan.FromMinutes(1)),
            StopUser = (user, _) => user.StepAsync("log out", ct => { isCanceled = ct.IsCancellationRequested; return default; }),
        };
        await using var engine = await new DrivenEngine(test, new Setting { Grace = TimeSpan.Zero }, new UsersStage(1, 1, TimeSpan.FromSeconds(1))).StartedAsync();
        engine.Advance(2);
        await engine.Engine.Completion.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(1, engine.Measured.Interrupted);

        Assert.Null(await engine.Engine.TearDownAsync(TestContext.Current.CancellationToken));

        Assert.False(isCanceled);
    }

    [Fact]
    public async Task StepAsync_InAnAbandonedIteration_StaysCanceled()
    {
        var (later, ended) = (new TaskCompletionSource(), new TaskCompletionSource<bool>());
        var test = new FakeLoadTest
        {
            Run = async (user, _) =>
            {
                await later.Task;
                await user.StepAsync("late", ct => { ended.TrySetResult(ct.IsCancellationRequested); return default; });
            },
        };
        await using var engine = await new DrivenEngine(test, new Setting { Grace = TimeSpan.Zero }, new UsersStage(1, 1, TimeSpan.FromSeconds(1))).StartedAsync();
        engine.Advance(5);
        await engine.Engine.Completion.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Null(await engine.Engine.TearDownAsync(TestContext.Current.CancellationToken));

        later.SetResult();

        Assert.True(await ended.Task.WaitAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Context_InSetUp_DescribesTheRun()
    {
        LoadTestContext? seen = null;
        var test = new FakeLoadTest { SetUp = (context, _) => { seen = context; return default; } };
        await using var engine = new DrivenEngine(test, new Setting { Rank = 1, Drones = 3, Target = new Uri("http://target.example/") }, TwoUsers);

        Assert.Null(await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken));

        Assert.NotNull(seen);
        Assert.Equal(("run-1", "browse", new Uri("http://target.example/")), (seen.RunId, seen.Scenario, seen.Target));
        Assert.Equal((new DroneInfo(1, 3), engine.Clock), (seen.Drone, seen.Clock));
    }

    [Fact]
    public async Task Attach_MoreThan64KiB_Throws()
    {
        ArgumentException? refused = null;
        var test = new FakeLoadTest
        {
            SetUp = (context, _) =>
            {
                context.Attach("build", new JsonObject { ["commit"] = "abc" });
                context.Attach("largest", JsonValue.Create(new string('x', (64 * 1024) - 2)));
                refused = Assert.Throws<ArgumentException>(() => context.Attach("huge", JsonValue.Create(new string('x', 64 * 1024))));
                return default;
            },
        };
        await using var engine = new DrivenEngine(test, TwoUsers);

        Assert.Null(await engine.Engine.SetUpAsync(engine.Share, TestContext.Current.CancellationToken));

        Assert.Contains("'huge'", refused?.Message);
        var attached = engine.Recorder.Cut(new("d", "i", 0, 1, TimeSpan.Zero, true), new() { SchedulingDelay = new(3) }).Attachments;
        Assert.Equal(["build", "largest"], attached.Select(a => a.Name));
        Assert.Equal("""{"commit":"abc"}""", attached[0].Json);
    }
}
