using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orca.Plans;

namespace Orca.Tests.Execution.Users;

public sealed class UserServicesTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ConcurrentQueue<Unit> _units = [];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Scopes_HoweverAnIterationOrAStartEnds_AreSeparateAndDisposedOnce(bool isOpen)
    {
        ConcurrentQueue<Unit> used = [];
        ConcurrentQueue<bool> wereRight = [];
        var starts = 0;
        var test = new FakeLoadTest
        {
            StartUser = (user, _) =>
            {
                user.State = Use(user);
                return ++starts % 5 == 0 ? throw new IOException() : default;
            },
            Run = async (user, ct) =>
            {
                var unit = Use(user);
                await user.ThinkAsync(TimeSpan.FromMilliseconds(20));
                wereRight.Enqueue(unit.Disposals == 0 && unit == user.Services.GetService<Unit>());
                await EndAsync(user, ct);
            },
            StopUser = (user, _) =>
            {
                wereRight.Enqueue(user.State is Unit { Disposals: 0 } && user.State == user.Services.GetService<Unit>());
                return default;
            },
        };

        await using var run = await RunAsync(test, isOpen ? Load.Rate(100).For(seconds: 2) : Load.RampUsers(30, 10).For(seconds: 2));

        Assert.Null(await run.Engine.TearDownAsync(TestContext.Current.CancellationToken));
        Assert.True(run.Measured is { Interrupted: > 1, ResponseFailed.Count: > 1, ResponseOk.Count: > 50 });
        Assert.Equal(_units, used);
        Assert.All(_units, unit => Assert.Equal(1, unit.Disposals));
        Assert.DoesNotContain(false, wereRight);

        Unit Use(VirtualUser user)
        {
            var unit = user.Services.GetRequiredService<Unit>();
            used.Enqueue(unit);
            return unit;
        }
    }

    [Fact]
    public async Task Scope_TakesLongToDispose_DelaysTheUserButIsNotMeasured()
    {
        await using var run = await RunAsync(
            Disposing(() => Task.Delay(TimeSpan.FromMilliseconds(480), _clock)), Load.Users(1).For(seconds: 1.9));

        Assert.Equal((4, 20), (run.Measured.Finished, Math.Round(run.Measured.ResponseOk.Max / 1e6)));
    }

    [Fact]
    public async Task Scope_DisposalThrows_IsReportedAsAFailedTeardown()
    {
        await using var run = await RunAsync(Disposing(() => throw new IOException("no commit")), Load.Iterations(3, 1).For(seconds: 2));

        var problem = await run.Engine.TearDownAsync(TestContext.Current.CancellationToken);

        Assert.Equal((3, ProblemCode.FailedTearDown), (run.Measured.ResponseOk.Count, problem!.Code));
        Assert.Matches("^Disposing user.Services .*no commit", problem.What);
    }

    private static FakeLoadTest Disposing(Func<Task> dispose) => new()
    {
        Run = (user, _) =>
        {
            user.Services.GetRequiredService<Unit>().Disposing = dispose;
            return user.ThinkAsync(TimeSpan.FromMilliseconds(20));
        },
    };

    private Task EndAsync(VirtualUser user, CancellationToken ct)
    {
        if (user.Random.Next(10) == 0)
        {
            user.Restart();
        }

        return user.Random.Next(20) switch
        {
            0 => throw new TimeoutException(),
            1 => Task.Delay(Timeout.InfiniteTimeSpan, _clock, ct),
            2 => new TaskCompletionSource().Task,
            _ => Task.CompletedTask,
        };
    }

    private async Task<DrivenEngine> RunAsync(FakeLoadTest test, LoadStage load)
    {
        var services = new ServiceCollection().AddSingleton(_units).AddScoped<Unit>().BuildServiceProvider();
        var setting = new Setting { Clock = _clock, Services = services, Grace = TimeSpan.FromSeconds(1), HasOneThread = true };
        var run = await new DrivenEngine(test, setting, load).StartedAsync();
        run.Advance(6);
        await run.Engine.Completion;
        return run;
    }

    private sealed class Unit : IAsyncDisposable
    {
        public Unit(ConcurrentQueue<Unit> all) => all.Enqueue(this);

        public int Disposals { get; private set; }

        public Func<Task> Disposing { get; set; } = () => Task.CompletedTask;

        public ValueTask DisposeAsync()
        {
            Disposals++;
            return new(Disposing());
        }
    }
}
