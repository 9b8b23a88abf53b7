using Orca.Plans;
using Orca.Tests.Isolation;

namespace Orca.Tests.Execution;

public sealed class DrainTests
{
    [Fact]
    public async Task Iteration_EndsInTheGrace_IsFinished()
    {
        var test = new FakeLoadTest { Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(3)) };
        await using var engine = await new DrivenEngine(test, new Setting { Grace = TimeSpan.FromSeconds(5) }, Users(4, 1)).StartedAsync();

        engine.Advance(2.9);
        Assert.False(engine.Engine.Completion.IsCompleted);
        engine.Advance(0.2);

        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
        Assert.Equal((4, 4, 0), (engine.Measured.Started, engine.Measured.Finished, engine.Measured.Interrupted));
    }

    [Fact]
    public async Task Iteration_LongerThanTheGrace_IsCanceledAndInterrupted()
    {
        var test = new FakeLoadTest { Run = (user, _) => user.StepAsync("wait", user, static (u, _, _) => u.ThinkAsync(TimeSpan.FromSeconds(60))) };
        await using var engine = await new DrivenEngine(test, new Setting { Grace = TimeSpan.FromSeconds(5) }, Users(4, 1)).StartedAsync();

        engine.Advance(7);
        await engine.Engine.Completion.WaitAsync(TestContext.Current.CancellationToken);

        Assert.Equal((4, 0, 4), (engine.Measured.Started, engine.Measured.Finished, engine.Measured.Interrupted));
        Assert.True(engine.Measured.Steps["wait"] is { Ok: 0, Failed: 0, Service.Count: 0, Interrupted: 4 });
        Assert.Empty(engine.Measured.Errors);
    }

    [Fact]
    public async Task Iteration_IgnoresItsToken_IsAbandonedAndNotRecorded()
    {
        var never = new TaskCompletionSource();
        var after = new TaskCompletionSource();
        var test = new FakeLoadTest
        {
            Run = async (user, _) =>
            {
                await user.StepAsync("hang", async _ => await never.Task);
                user.Check("late", true);
                user.Fail("late");
                after.TrySetResult();
            },
        };
        await using var engine = await new DrivenEngine(test, new Setting { Grace = TimeSpan.FromSeconds(1) }, Users(1, 1)).StartedAsync();

        engine.Advance(3.9);
        Assert.False(engine.Engine.Completion.IsCompleted);
        engine.Advance(0.2);
        await engine.Engine.Completion.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Equal((1, 0, 1), (engine.Measured.Started, engine.Measured.Finished, engine.Measured.Interrupted));

        DrivenEngine.OffContext(never.SetResult);
        await after.Task.WaitAsync(TestContext.Current.CancellationToken);
        engine.Advance(1);

        Assert.Equal((1, 0, 1), (engine.Measured.Started, engine.Measured.Finished, engine.Measured.Interrupted));
        Assert.False(engine.Measured.Steps.ContainsKey("hang"));
        Assert.Empty(engine.Measured.Checks);
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(7)]
    public async Task Dispose_CallbackOfTheTestThrows_LogsIt(double seconds)
    {
        var log = new LogCapture();
        var test = new FakeLoadTest
        {
            Run = async (user, ct) =>
            {
                ct.Register(() => throw new InvalidOperationException("callback"));
                await user.ThinkAsync(TimeSpan.FromSeconds(60));
            },
        };
        var engine = await new DrivenEngine(test, new Setting { Grace = TimeSpan.FromSeconds(5), Logger = log }, Users(1, 1)).StartedAsync();
        engine.Advance(seconds);

        await engine.DisposeAsync();

        Assert.Contains(log.Lines, static line => line.StartsWith("A callback", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Stop_DuringTheLoad_LetsRunningIterationsEnd()
    {
        var test = new FakeLoadTest { Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(1)) };
        await using var engine = await new DrivenEngine(test, new RateStage(10, 10, TimeSpan.FromSeconds(60))).StartedAsync();
        engine.Advance(2.05);

        engine.Engine.Stop();
        engine.Advance(0.9);
        Assert.False(engine.Engine.Completion.IsCompleted);
        engine.Advance(0.1);

        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
        Assert.Equal((21, 21, 0), (engine.Measured.Started, engine.Measured.Finished, engine.Measured.Missed));
    }

    [Fact]
    public async Task Stop_BeforeTheStart_CompletesAtOnce()
    {
        await using var engine = new DrivenEngine(new FakeLoadTest(), Users(1, 1));

        engine.Engine.Stop();

        // The engine's clock stands still, so an engine that waits for any time runs into this limit.
        await engine.Engine.Completion.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Grace_SeveralStages_BeginsWhenTheUserIsNoLongerWanted()
    {
        var test = new FakeLoadTest { Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(4)) };
        await using var engine = await new DrivenEngine(
            test, new Setting { Grace = TimeSpan.FromSeconds(1) }, Users(1, 1), new PauseStage(TimeSpan.FromSeconds(5))).StartedAsync();

        engine.Advance(6.1);

        Assert.Equal((1, 0, 1), (engine.Measured.Started, engine.Measured.Finished, engine.Measured.Interrupted));
        Assert.True(engine.Engine.Completion.IsCompletedSuccessfully);
    }

    private static UsersStage Users(int users, double seconds) => new(users, users, TimeSpan.FromSeconds(seconds));
}
