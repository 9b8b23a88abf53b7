using Microsoft.Extensions.DependencyInjection;
using Orca.Plans;
using Orca.Results;
using Orca.Tests.Execution;

namespace Orca.Tests.Oracles;

/// <summary>Verdicts and words for iterations of 20 ms whose scoped service misbehaves when it is disposed.</summary>
public sealed class ScopeExampleTests
{
    private static readonly LoadStage TwoUsers = Load.Users(2).For(seconds: 6);
    private static readonly LoadStage Twenty = Load.Iterations(20, 2).For(seconds: 6);

    [Fact]
    public void Disposal_Hangs_FailsTheRun()
    {
        var report = Run(TwoUsers, (_, number) => number > 12 ? new TaskCompletionSource().Task : Task.CompletedTask);

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Matches("^Disposing user.Services .* had not ended .* 2 of 14 iterations", report.Sentence.ToString());
    }

    [Fact]
    public void Disposal_Throws_FailsTheRunWithACount()
    {
        var report = Run(Twenty, (_, number) => number % 2 == 0 ? throw new IOException("no commit") : Task.CompletedTask);

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Matches("^Disposing user.Services .*no commit.* 10 of 20 iterations", report.Sentence.ToString());
    }

    [Theory]
    [InlineData(true, Verdict.Failed)]
    [InlineData(false, Verdict.Passed)]
    public void Disposal_KeepsTheUsersBusy_IsNamedInsteadOfTheTarget(bool isOpen, Verdict verdict)
    {
        var load = isOpen ? Load.Rate(20).For(seconds: 6) : TwoUsers;

        var report = Run(load, (user, _) => Task.Delay(TimeSpan.FromSeconds(2), user.Context.Clock));

        Assert.Equal((verdict, "speed-up-disposal"), (report.Verdict, report.Sentence.AdviceCode));
        Assert.Matches(@"^Disposing user.Services took 2(\.0+)? s per iteration", report.Sentence.Text);
    }

    [Fact]
    public void Disposal_GetsAnErrorStatus_FailsTheRunButNoIteration()
    {
        var report = Run(Twenty, (user, _) => user.Http.GetAsync("/release"));

        Assert.Equal((Verdict.Failed, 20, 0), (report.Verdict, report.Totals.Ok, report.Totals.Failed));
        Assert.Equal(20, report.Scenarios[0].Measured.Endpoints.Sum(endpoint => endpoint.Http.Failed));
    }

    [Fact]
    public void Disposal_IsCanceledWithoutAGracePeriod_OnlyWarns()
    {
        var report = Run(TwoUsers, (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(0.7)).AsTask(), grace: 0);

        Assert.Equal((Verdict.Passed, "stop-failed"), (report.Verdict, report.Sentence.Code));
    }

    private static RunReport Run(LoadStage load, Func<VirtualUser, int, Task> dispose, double grace = 30)
    {
        var disposals = 0;
        var test = new FakeLoadTest
        {
            Run = async (user, ct) =>
            {
                user.Services.GetRequiredService<Unit>().Disposing = () => dispose(user, ++disposals);
                using var response = await user.Http.GetAsync("/home", ct);
            },
        };
        using var services = new ServiceCollection().AddScoped(_ => new Unit()).BuildServiceProvider();
        var run = new Case([new("shop", [load], []) { MaxUsers = 10 }], new() { Failing = "/release" }) { Grace = grace };
        return new OracleRun(run) { Tests = (_, _) => test, Services = services }.Run();
    }

    private sealed class Unit : IAsyncDisposable
    {
        public Func<Task> Disposing { get; set; } = () => Task.CompletedTask;

        public ValueTask DisposeAsync() => new(Disposing());
    }
}
