using Orca.Diagnostics.Model;
using static Orca.Tests.Diagnostics.Rules.ImaginedRun;

namespace Orca.Tests.Diagnostics.Rules;

public sealed partial class DiagnoserTests
{
    [Fact]
    public void Diagnose_LongWaitIncludesShortPauses_DoesNotBlameGarbageCollection() => AssertOnly(
        "downstream",
        "POST pay/charges",
        new ImaginedRun { Pauses = [.. Enumerable.Range(0, 50).Select(second => new Sample(second, second + 0.01, 1, 1))] }
            .Slow(Call, 30).With((Signal.GcPause, 0.01)));

    [Fact]
    public void Diagnose_BlockedThreadsDelayQueriesAndFillTheirPool_NamesOnlyTheThreads() => AssertOnly(
        "threads",
        "Payments.Charge",
        new ImaginedRun { Stacks = [new(ThreadActivity.Blocked, "Payments.Charge", "Task.Wait", 10)] }
            .Slow(Before, 0.2).Slow(BeforeQuery, 3).Slow(Query, 3).Slow(Call, 0.5)
            .With((Signal.Threads, 11), (Signal.ThreadQueue, 50), (Signal.DatabaseUsed, 4), (Signal.DatabaseWaiters, 40)));

    [Fact]
    public void Diagnose_GarbageOfRowsDelaysOwnCodeMoreThanTheQuery_NamesTheQuery() => AssertOnly(
        "slow-query",
        "SELECT a",
        new ImaginedRun { Stacks = [new(ThreadActivity.Running, "Shows.List", "", 1.5) { IsQuerying = true }] }
            .Slow(Before, 2).Slow(Query, 0.3).Slow(After, 0.7).With((Signal.Cpu, 1.5), (Signal.GcPause, 0.43), (Signal.Allocated, 500e6)));

    [Fact]
    public void Diagnose_SlowRequestsAfterOneSecond_AreNotInTheTableEither()
    {
        var run = new ImaginedRun { From = 0 }.Slow(After, number => number is > 15 and < 25 ? 1.2 : 0).Slow(Query, 0.4, every: 5);

        Assert.Equal(2, Assert.Single(run.Diagnose().Endpoints).Slow.OwnCode.TotalMilliseconds);
    }
}
