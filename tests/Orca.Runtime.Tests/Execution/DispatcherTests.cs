using Orca.Execution;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution;

public sealed class DispatcherTests
{
    [Theory]
    [InlineData(true, 1, true)]
    [InlineData(true, 0, false)]
    [InlineData(false, 1, false)]
    public async Task RunAfterBacklog_BesideReactors_WaitsForABusyThreadPoolFirst(bool usesReactors, int backlog, bool passesThePool)
    {
        await using var dispatcher = new Recording(backlog);
        if (usesReactors)
        {
            dispatcher.UseReactors();
        }

        new Thread(() => dispatcher.RunAfterBacklog(null!)).Start();

        Assert.Equal(passesThePool, await dispatcher.RanFromPool.Task.WaitAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task MeasureHealth_EngineWithoutWork_ProbesFiftyTimesASecond()
    {
        await using var driven = new DrivenEngine(new FakeLoadTest(), Load.Pause(TimeSpan.FromSeconds(10)));
        var health = driven.Engine.MeasureHealth();
        await driven.StartedAsync();

        driven.Advance(seconds: 2);

        Assert.Equal(100, health.Sample().SchedulingDelay.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task WakeNow_WithNothingDue_EndsTheSleep(bool isPortable)
    {
        using var called = new SemaphoreSlim(0);
        var clock = new RunClock(TimeProvider.System);
        await using var dispatcher = new Dispatcher(clock, new Alarm(clock, isPortable));
        var (asked, seen) = (0, 0);
        dispatcher.Start(Advance, _ => { });

        // Without a request, the dispatcher calls once a second.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        for (var i = 1; i <= 500; i++)
        {
            Volatile.Write(ref asked, i);
            dispatcher.WakeNow();
            await called.WaitAsync(limit.Token);
            Assert.Equal(i, seen);
        }

        long Advance(long now)
        {
            if (Volatile.Read(ref asked) > seen)
            {
                seen++;
                called.Release();
            }

            return long.MaxValue;
        }
    }

    private sealed class Recording(int backlog) : Dispatcher(new RunClock(TimeProvider.System))
    {
        public TaskCompletionSource<bool> RanFromPool { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override long Backlog => backlog;

        public override void Run(IThreadPoolWorkItem work) => RanFromPool.SetResult(Thread.CurrentThread.IsThreadPoolThread);
    }
}
