using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.TestKit;
using static Orca.Tests.Diagnostics.Rules.ImaginedRun;

namespace Orca.Tests.Diagnostics.Rules;

public sealed partial class DiagnoserTests
{
    [Fact]
    public void Diagnose_NothingFailed_NamesNoCauseButSplitsTheTime()
    {
        var diagnosis = new ImaginedRun().Slow(Query, 0.2, every: 10).With((Signal.Cpu, 1.9)).Diagnose();

        Assert.Empty(diagnosis.Causes);
        var endpoint = Assert.Single(diagnosis.Endpoints);
        Assert.Equal((4, 204), (endpoint.Typical.Database.TotalMilliseconds, endpoint.Slow.Database.TotalMilliseconds));
    }

    [Fact]
    public void Diagnose_FirstRequestsWaitForAColdService_SplitsTheTimeOfLaterOnes()
    {
        var run = new ImaginedRun { From = 0 }.Slow(BeforeQuery, number => Math.Max(0, 1.5 - ((double)number / ImaginedRun.Rate)));

        var endpoint = Assert.Single(run.Diagnose().Endpoints);

        Assert.Equal(endpoint.Typical.Time, endpoint.Slow.Time);
    }

    [Fact]
    public void Diagnose_RepeatedQuery_GivesItsTimesAndWhatToDo()
    {
        var cause = Assert.Single(new ImaginedRun().Slow(Query, 0.996, count: 100).Diagnose().Causes);

        Assert.Contains("Each takes 10 ms, and all together 1 s, plus the work between them.", cause.Evidence);
        Assert.Contains("Try to replace them with one query.", cause.Evidence);
    }

    [Fact]
    public void Diagnose_FullProcessors_NamesThemAndNotThePoolThatTheyFill() => AssertOnly(
        "cpu",
        "95% of its 2 CPUs. Its busiest method is Prices.Find.",
        new ImaginedRun { Stacks = [new(ThreadActivity.Running, "Prices.Find", "", 2)] }
            .Slow(Before, 0.3).Slow(BeforeQuery, 2).Slow(Query, 0.4).With((Signal.Cpu, 1.9), (Signal.DatabaseWaiters, 40)));

    [Theory]
    [InlineData(0.95, "cpu", "The event loop of shop was busy 100% of the time.")]
    [InlineData(null, "cpu", "Send the metric process.cpu.time")]
    [InlineData(0.2, "machine", "got only 20% of a CPU")]
    public void Diagnose_FullEventLoop_NamesItAndNotTheServiceThatItCalls(double? processors, string kind, string text)
    {
        var beforePayments = new Place(StepKind.BeforeServer, "payments", IsCalled: true);
        var run = new ImaginedRun { Called = [beforePayments] }.Slow(Before, 1).Slow(Query, 0.3).Slow(beforePayments, 0.6);

        AssertOnly(kind, text, run.InNode(loop: 1, processors));
    }

    [Fact]
    public void Diagnose_CalledServiceIsWatchedToo_NamesIt()
    {
        var payments = new Place(StepKind.After, "payments", IsCalled: true);

        var run = new ImaginedRun { Called = [payments] }.Slow(payments, 0.8).InNode(0.2, 0.2);
        AssertOnly("downstream", "service payments was slow", run);
    }

    [Theory]
    [InlineData(0.8, "cpu")]
    [InlineData(0.2, "machine")]
    public void Diagnose_BusyMethodOnAFullMachine_IsTheCauseIfItTakesAThird(double used, string kind) => AssertOnly(
        kind,
        "",
        new ImaginedRun { Stacks = [new(ThreadActivity.Running, "Prices.Find", "", 6)] }
            .Slow(Before, 1).Slow(After, 0.3).OnFullMachine(waiting: 5).With((Signal.Cpu, used), (Signal.OthersCpu, 2 - used)));

    [Theory]
    [InlineData(0.01, "cpu")]
    [InlineData(0.3, "machine")]
    public void Diagnose_SmallShareOfAFullMachine_IsTheCauseIfItsProcessorTimeBreaksTheLimit(double limit, string kind) => AssertOnly(
        kind,
        "",
        new ImaginedRun { From = 0, Limit = limit, Stacks = [new(ThreadActivity.Running, "Scans.Latest", "", 6)] }
            .Slow(Before, 1).Slow(After, 0.3).OnFullMachine(waiting: 5).With((Signal.Cpu, 0.4), (Signal.OthersCpu, 1.6)));

    [Fact]
    public void Diagnose_ActionIsInlined_NamesItsEndpoint() => AssertOnly(
        "cpu",
        "takes longest in POST /checkout.",
        new ImaginedRun { Stacks = [new(ThreadActivity.Running, "SyncObjectResultExecutor.Execute", "", 2) { IsOfLibrary = true }] }
            .Slow(Before, 1).Slow(After, 0.1).With((Signal.Cpu, 1.9)));

    [Theory]
    [InlineData(0.3, "cpu")]
    [InlineData(0.7, "gc")]
    public void Diagnose_MethodComputesAndAllocates_NamesTheLargerPartAndTheGarbage(double paused, string kind) => AssertOnly(
        kind,
        "Offer, in Cache.Add",
        new ImaginedRun { From = 0, Limit = 0.025, Stacks = [new(ThreadActivity.Running, "Cache.Add", "", 6)] }
            .Slow(After, 0.3).With((Signal.Cpu, 1.9), (Signal.GcPause, paused)));

    [Theory]
    [InlineData(4, "wait")]
    [InlineData(400, "machine")]
    public void Diagnose_EachRequestConnectsOnAFullMachine_SaysSoUnlessThePoolGrows(int connections, string kind)
    {
        var opening = Query with { Name = TargetSpan.Connecting };
        var diagnosis = new ImaginedRun { From = 0, Limit = 0.05, Called = [opening] }.Slow(opening, 0.2).Slow(Before, 0.05)
            .OnFullMachine(waiting: 3).With((Signal.DatabaseUsed, connections)).Diagnose();

        Assert.Equal(kind, diagnosis.Causes[0].Kind);
        Assert.DoesNotContain("database-pool", diagnosis.RuledOut);
    }

    [Fact]
    public void Diagnose_DatabaseComputesAsMuchAsItsDriver_NamesTheDatabase() => AssertOnly(
        "slow-query",
        "The database took 0.3 CPUs",
        new ImaginedRun { Stacks = [new(ThreadActivity.Running, "Shows.List", "", 0.3) { IsQuerying = true }] }
            .Slow(Query, 0.6).OnFullMachine(1).With((Signal.Cpu, 0.3), (Signal.DatabaseCpu, 0.3)));

    [Fact]
    public void Diagnose_BusyProcessorsThatDelayNobody_NamesTheQuery() =>
        AssertOnly("slow-query", "SELECT a", new ImaginedRun().Slow(Query, 0.8, every: 25).With((Signal.Cpu, 1.7)));

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Diagnose_LockStarvesThePool_NamesOnlyTheLock(double waitingForProcessors) => AssertOnly(
        "lock",
        "Stock.Reserve",
        new ImaginedRun { Stacks = [new(ThreadActivity.Locked, "Stock.Reserve", "Monitor.Enter", 10)] }
            .Slow(Before, 0.5).Slow(BeforeQuery, 0.5).Slow(Call, 0.9).OnFullMachine(waitingForProcessors)
            .With((Signal.LockWait, 10), (Signal.Threads, 11), (Signal.ThreadQueue, 20)));

    [Fact]
    public void Diagnose_SharedProcess_UsesStacksAndSaysSo()
    {
        var run = new ImaginedRun { SharesProcess = true, Stacks = [new(ThreadActivity.Locked, "Stock.Reserve", "Monitor.Enter", 10)] };

        AssertOnly("lock", "Stock.Reserve", run.Slow(BeforeQuery, 0.5));
        Assert.Collection(
            run.Diagnose().Unseen,
            first => Assert.Contains("spans and stacks only", first),
            second => Assert.Equal(
                "Orca couldn't rule out CPU time, garbage collection, blocked threads, a full database pool: "
                    + "the metrics are missing, or aren't small.", second));
    }

    [Fact]
    public void Diagnose_ConnectionsHeldOverACall_NamesTheHolder() => AssertOnly(
        "database-pool",
        "all 4 connections were in use, and up to 40 requests waited. POST /checkout holds one for 204 ms, 200 ms of that in a call",
        new ImaginedRun().Slow(BeforeQuery, 2).Slow(Call, 0.18).With((Signal.DatabaseUsed, 4), (Signal.DatabaseWaiters, 40)));

    [Fact]
    public void Diagnose_MostOfAQueueNeverEnds_NamesWhereTheOthersWaited() =>
        AssertOnly("http-pool", "POST pay/charges", new ImaginedRun { UnfinishedFrom = 14 }.Slow(CallQueue, 1).Slow(Call, 0.05));

    [Theory]
    [InlineData(0.001, 0)]
    [InlineData(1, 0)]
    [InlineData(1, Onset)]
    [InlineData(20, Onset)]
    public void Diagnose_OneSlowStep_NamesItAtAnyScale(double scale, double from)
    {
        foreach (var (place, kind) in new[] { (Query, "slow-query"), (Call, "downstream"), (After, "wait"), (Before, "wait") })
        {
            foreach (var every in new[] { 1, 3, 30 })
            {
                var run = new ImaginedRun { Limit = 0.05 + (0.3 * scale), From = from }.Slow(place, 0.1 + (0.5 * scale), every);

                AssertOnly(kind, place.Name, run);
            }
        }
    }

    [Fact]
    public void Diagnose_OneSlowMomentOnAFullMachine_DoesNotBlameTheCall() => Assert.DoesNotContain(
        "downstream",
        Kinds(new ImaginedRun().Slow(Call, number => number is (>= 220 and < 235) or 380 ? 0.6 : 0).OnFullMachine(1).Diagnose()));

    [Fact]
    public void Diagnose_TwoFaults_NamesBoth()
    {
        var diagnosis = new ImaginedRun().Slow(CallQueue, 3).Slow(Query, 0.5, every: 10).Diagnose();

        Assert.Equal(["http-pool", "slow-query"], Kinds(diagnosis));
        Assert.Equal(TimeSpan.FromSeconds(Onset), diagnosis.Causes[0].From);
        Assert.Equal(["cpu", "gc", "lock", "threads", "database-pool", "many-queries", "downstream"], diagnosis.RuledOut);
    }

    [Fact]
    public void Diagnose_SignsTooSmallForTheWait_DoesNotNameThem() => AssertOnly(
        "wait",
        "before the query \"SELECT a\"",
        new ImaginedRun().Slow(BeforeQuery, 2).With((Signal.LockWait, 0.5), (Signal.GcPause, 0.05), (Signal.DatabaseWaiters, 1)));

    [Fact]
    public void Diagnose_OnlyTheFirstSecondIsSlow_NamesNoCause()
    {
        var diagnosis = new ImaginedRun { From = 0 }.Slow(Query, number => number < Rate ? 1 : 0).Diagnose();

        Assert.Empty(diagnosis.Causes);
        Assert.StartsWith("Orca found no cause", diagnosis.Note);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Diagnose_HealthyServiceOnAFullMachine_NeverBlamesIt() => Fuzz.Run(Seeds.Count(30, 1_000), random =>
    {
        // Each step waits for a processor up to three times.
        var turn = 0.002 + (0.2 * random.NextDouble() * random.NextDouble());
        var run = new ImaginedRun { Limit = 0.04 + (4 * turn), From = random.Next(2) * Onset }.OnFullMachine(waiting: turn * Rate);
        foreach (var place in new[] { Before, BeforeQuery, Query, Call, After })
        {
            var turns = place == Call ? 3 : 1;
            var waits = Enumerable.Range(0, 400).Select(_ => Enumerable.Range(0, turns).Sum(_ => Wait())).ToList();
            run.Slow(place, number => waits[number]);
        }

        Assert.Empty(Kinds(run.Diagnose()).Except(["machine"]));

        double Wait() => -turn * Math.Log(1 - random.NextDouble());
    });

    [Fact]
    public void Diagnose_MachineClaimsTheTimeOfAQuery_DoesNotRuleItOut() =>
        Assert.DoesNotContain("slow-query", new ImaginedRun().Slow(Before, 2).Slow(Query, 8).OnFullMachine(3).Diagnose().RuledOut);

    [Fact]
    public void Diagnose_CallersPoolIsUnknown_SaysThatTheTimeIncludesIt()
    {
        var run = new ImaginedRun().Slow(Call, 2).InNode(0.1, 0.1);

        AssertOnly("downstream", "includes any wait for a free connection in shop", run);
        Assert.Matches("couldn't rule out .*garbage collection.*HTTP connections", run.Diagnose().Unseen[^1]);
    }

    [Fact]
    public void Diagnose_FewRequestsCompute_NamesTheMethod() => AssertOnly(
        "cpu",
        "PasswordHasher.Verify",
        new ImaginedRun { Limit = 0.06, Stacks = [new(ThreadActivity.Running, "PasswordHasher.Verify", "", 0.15) { IsOfLibrary = true }] }
            .Slow(After, 0.07, every: 5).With((Signal.Cpu, 0.3)));

    [Fact]
    public void Diagnose_OtherRequestsAwaitToo_NamesTheWaitThatFits() => AssertOnly(
        "wait",
        "at an await in Tickets.PrintAsync.",
        new ImaginedRun
        {
            Awaits = [new("News.PollAsync", "", 0, 2, true), new("A.B", "", 0, 0.02, false), new("Tickets.PrintAsync", "", 0, 0.5, false)],
        }.Slow(BeforeQuery, 0.5));

    [Theory]
    [InlineData(0.1, "threads")]
    [InlineData(1.9, "cpu")]
    public void Diagnose_ConstructedNativeStacksOfWindows_AreBlockedUnlessTheyUseTheProcessors(double used, string kind) => AssertOnly(
        kind,
        "Orders.Load",
        new ImaginedRun { Stacks = [new(ThreadActivity.Running, "Orders.Load", "OdbcCommand.ExecuteReader", 20) { IsNative = true }] }
            .Slow(Before, 2).Slow(After, 1).Without(Signal.CpuWait)
            .With((Signal.Cpu, used), (Signal.Threads, 21), (Signal.ThreadQueue, 45)));

    [Theory]
    [InlineData(false, 0, "wait", "before the query")]
    [InlineData(true, 0, "database-pool", "all 10 connections")]
    [InlineData(true, 20, "wait", "in opening a connection")]
    public void Diagnose_SteadyPoolOfSqlClient_GoesByTheTimeOfOpening(bool isInOpen, double opened, string kind, string text)
    {
        var connection = Query with { Kind = StepKind.Connection };
        var run = new ImaginedRun { Called = [connection] }.Slow(isInOpen ? connection : BeforeQuery, 1).Without(Signal.DatabaseSize);

        AssertOnly(kind, text, run.With((Signal.DatabaseUsed, 10), (Signal.DatabaseOpened, opened)));
    }

    [Fact]
    public void Diagnose_SlowQueryHoldsThePoolOnAFullMachine_NamesIt()
    {
        var connection = Query with { Kind = StepKind.Connection };
        var run = new ImaginedRun { Called = [connection] }.Slow(connection, 4).Slow(Query, 0.4).Slow(Before, 0.8, every: 2);

        AssertOnly("database-pool", "in the query \"SELECT a\"", run.OnFullMachine(3).With((Signal.DatabaseUsed, 4)));
    }

    [Fact]
    public void Diagnose_CapturedRequestsNeverEnd_NamesWhereTheyAwait() => AssertOnly(
        "wait",
        "Tickets.PrintAsync",
        new ImaginedRun { UnfinishedFrom = 12, Awaits = [new("Tickets.PrintAsync", "", 0, 2, true)] }.Slow(BeforeQuery, 5));

    [Fact]
    public void Diagnose_FirstResponseComesAfterTheLastRequest_NamesTheQuery() =>
        AssertOnly("many-queries", "400 times", new ImaginedRun { From = 0 }.Slow(Query, 21, count: 400));

    [Fact]
    public void Diagnose_FirstResponseComesLate_CountsTheRequestsBeforeIt() => AssertOnly(
        "slow-query", "SELECT a", new ImaginedRun { From = 0 }.Slow(Query, number => Math.Max(0, 15 - ((double)number / Rate))));

    [Fact]
    public void Diagnose_RowsMakeGarbageInAStarvedService_NamesTheQuery() => AssertOnly(
        "slow-query",
        "SELECT a",
        new ImaginedRun { Stacks = [new(ThreadActivity.Running, "Shows.List", "", 2) { IsQuerying = true }] }
            .Slow(Before, 1).Slow(Query, 4).OnFullMachine(5).With((Signal.GcPause, 0.3), (Signal.Allocated, 50e6)));

    [Fact]
    public void Diagnose_OnlyTheFirstRequestsEnd_CountsTheirQueries() => AssertOnly(
        "many-queries",
        "query 400 times",
        new ImaginedRun { From = 0, UnfinishedFrom = 1 }.Slow(Query, number => number < Rate ? 12 : 0.5, count: 400));

    [Fact]
    public void Diagnose_NoRequestShowsItsWaitBeforeAStarvedServer_BlamesNoStep() =>
        AssertOnly("machine", "", new ImaginedRun { From = 0 }.Slow(Before, -1).Slow(Query, 12).OnFullMachine(waiting: 5));

    [Fact]
    public void Diagnose_LightQueriesWaitBehindAHeavyOne_NamesTheHeavyOne()
    {
        var heavy = Query with { Name = "SELECT b" };
        var run = new ImaginedRun { Called = [heavy] }.Slow(Query, 1).Slow(heavy, 2, every: 3);

        AssertOnly("slow-query", "SELECT b", run.OnFullMachine(3).With((Signal.DatabaseCpu, 1.8)));
    }

    [Fact]
    public void Diagnose_HalfAProcessorIsFull_NamesItOrDoesNotRuleItOut()
    {
        var run = new ImaginedRun().Slow(Before, 2).With((Signal.Cpu, 0.5));

        AssertOnly("cpu", "100% of its 0.5 CPUs", run.With((Signal.CpuLimit, 0.5)));
        Assert.DoesNotContain("cpu", run.Without(Signal.CpuLimit, Signal.MachineBusy).Diagnose().RuledOut);
    }

    [Theory]
    [InlineData(0.98, false, "wait", "at an await in Mailer.SendAsync")]
    [InlineData(0.98, true, "slow-query", "SELECT a")]
    [InlineData(0.02, false, "slow-query", "SELECT a")]
    public void Diagnose_RequestsAwaitWhileRowsAreOpen_GoesByTheMethod(double rows, bool isQuerying, string kind, string text)
    {
        var wait = new Awaited("Mailer.SendAsync", "", 0, 0.49, false) { IsQuerying = isQuerying };
        var awaits = Enumerable.Range(0, 30).Select(number => wait with { Began = (double)number / Rate });

        AssertOnly(kind, text, new ImaginedRun { Rows = rows, Awaits = [.. awaits] }.Slow(Query, 0.5));
    }

    [Theory]
    [InlineData(1.2, false, "cpu", "Bills.Sign")]
    [InlineData(1.2, true, "slow-query", "SELECT a")]
    [InlineData(0, false, "slow-query", "SELECT a")]
    public void Diagnose_ThreadsRunWhileRowsAreOpen_GoesByTheMethod(double threads, bool isQuerying, string kind, string text)
    {
        var busy = new BusyThreads(ThreadActivity.Running, "Bills.Sign", "", threads) { IsQuerying = isQuerying };
        var run = new ImaginedRun { Limit = 0.07, Rows = 0.98, Stacks = [busy] };

        AssertOnly(kind, text, run.Slow(Query, 0.06).With((Signal.Cpu, threads)));
    }

    [Theory]
    [InlineData(0.3, 0.6, "machine")]
    [InlineData(6, 0.6, "slow-query")]
    [InlineData(6, 2, "slow-query")]
    public void Diagnose_StarvedThreadsStandInTheDriver_DoesNotSayThatTheyCompute(double query, double threads, string kind)
    {
        var run = new ImaginedRun { Stacks = [new(ThreadActivity.Running, "Shows.List", "", threads) { IsQuerying = true }] };

        var cause = run.Slow(Before, 0.3).Slow(Query, query).OnFullMachine(waiting: 4).With((Signal.Cpu, 0.3)).Diagnose().Causes[0];

        Assert.Equal(kind, cause.Kind);
        Assert.DoesNotContain("computed", cause.Text);
    }

    [Fact]
    public void Diagnose_NoStackMeetsTheCallOfCollect_NamesWhatAllocates() => AssertOnly(
        "gc",
        "It calls GC.Collect. It allocates mostly Offer, in Cache.Add.",
        new ImaginedRun { GcReason = "Induced" }.Slow(Before, 1).With((Signal.GcPause, 0.4)));

    [Theory]
    [InlineData(100, "threads", "Orders.Load blocks 2 threads")]
    [InlineData(2, "wait", "before shop began")]
    public void Diagnose_FewOfThePoolsThreadsAreBlocked_GoesByItsQueue(double queued, string kind, string text) => AssertOnly(
        kind,
        text,
        new ImaginedRun { Stacks = [new(ThreadActivity.Blocked, "Orders.Load", "Enumerable.Sum", 2)] }
            .Slow(Before, 2).With((Signal.Threads, 7), (Signal.ThreadQueue, queued)));

    [Fact]
    public void Diagnose_QueriesAndCalls_NameTheirMethod()
    {
        AssertOnly("slow-query", Querier, new ImaginedRun().Slow(Query, 1));
        AssertOnly("many-queries", Querier, new ImaginedRun().Slow(Query, 1, count: 100));
        AssertOnly("downstream", Caller, new ImaginedRun().Slow(Call, 1));
        AssertOnly("http-pool", Caller, new ImaginedRun().Slow(CallQueue, 1));
        AssertOnly("database-pool", Caller, new ImaginedRun().Slow(BeforeQuery, 2).Slow(Call, 0.18)
            .With((Signal.DatabaseUsed, 4), (Signal.DatabaseWaiters, 40)));
    }

    [Theory]
    [InlineData(true, 1.2, "cpu", "Its busiest method is Maps.Build (Maps.cs:3)")]
    [InlineData(false, 1.9, "cpu", "Its busiest method is Maps.Build (Maps.cs:3)")]
    [InlineData(false, 0.9, "lock", "Log.Write")]
    public void Diagnose_LockBesideABusyMethod_IsOnlyEvidenceIfOverloadFillsIt(bool isOfLibrary, double used, string kind, string text)
    {
        BusyThreads[] stacks =
        [
            new(ThreadActivity.Running, "Maps.Build (Maps.cs:3)", "Mapper.Compile", 1.1),
            new(ThreadActivity.Running, "Maps.Build (Maps.cs:4)", "Mapper.Check", 0.9),
            new(ThreadActivity.Locked, "Log.Write", "Monitor.Enter", 18) { IsOfLibrary = isOfLibrary },
        ];
        var run = new ImaginedRun { Stacks = [.. stacks] }.Slow(Before, 0.05).Slow(After, 1).OnFullMachine(waiting: 1)
            .With((Signal.Cpu, used), (Signal.OthersCpu, 2 - used), (Signal.LockWait, 18), (Signal.Threads, 21), (Signal.ThreadQueue, 9));

        var causes = run.Diagnose().Causes;

        Assert.Equal((kind, kind == "lock"), (causes[0].Kind, causes.Any(cause => cause.Kind == "lock")));
        Assert.Contains(text, causes[0].Text);
        Assert.Contains("lock in Log.Write", $"{causes[0].Text} {causes[0].Evidence[0]}");
    }

    [Fact]
    public void Diagnose_QueryAndUnrelatedGarbage_NamesTheLargerFirst() => Assert.Equal(
        ["slow-query", "gc"], Kinds(new ImaginedRun().Slow(Query, 0.6).Slow(After, 0.4).With((Signal.GcPause, 0.45)).Diagnose()));

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    public void Diagnose_OneRequestNeverEndsOnAFullMachine_SaysFirstWhereItWaited(double othersWait)
    {
        var waiter = new BusyThreads(ThreadActivity.Blocked, "Logins.Save", "SqliteCommand.ExecuteReader", 1) { IsQuerying = true };

        var diagnosis = new ImaginedRun { Hanging = 210, Stacks = [waiter] }.Slow(Before, othersWait).OnFullMachine(waiting: 1).Diagnose();

        Assert.Equal(
            "1 request to POST /checkout never ended. The longest waited 8 s in Logins.Save, in SqliteCommand.ExecuteReader.",
            diagnosis.Causes[0].Text);
    }

    [Fact]
    public void Diagnose_QuotaThrottlesBursts_NamesTheQuota() => AssertOnly(
        "cpu",
        "A CPU quota of 0.5 CPUs throttled shop in 60% of its periods.",
        new ImaginedRun().Slow(Before, 0.3).Slow(Call, 0.2).With((Signal.Cpu, 0.3), (Signal.CpuLimit, 0.5), (Signal.Throttled, 0.6)));

    [Fact]
    public void Diagnose_NearTheMemoryLimit_SaysSoWithACauseOrWithout()
    {
        const string Text = "shop used up to 95% of its memory limit.";

        AssertOnly("gc", Text, new ImaginedRun().Slow(Before, 1).With((Signal.GcPause, 0.5), (Signal.MemoryUse, 0.95)));
        Assert.EndsWith(Text, new ImaginedRun().With((Signal.MemoryUse, 0.95)).Diagnose().Note);
    }

    [Fact]
    public void Diagnose_SharedProcessComputes_GoesByItsStacks() => AssertOnly(
        "cpu",
        "Prices.Find",
        new ImaginedRun { SharesProcess = true, Stacks = [new(ThreadActivity.Running, "Prices.Find", "", 8)] }.Slow(After, 0.4));

    [Theory]
    [InlineData(60, "Prices.Find", 4)]
    [InlineData(12, "Json.Write", 0.1)]
    public void Diagnose_LoopOfQueriesBesideOtherWork_LeavesItTheProcessors(int count, string method, double threads)
    {
        var run = new ImaginedRun { From = 0, Stacks = [new(ThreadActivity.Running, method, "", threads)] };

        Assert.Equal("cpu", run.Slow(Before, 2).Slow(Query, 0.1, count: count).With((Signal.Cpu, 1.9)).Diagnose().Causes[0].Kind);
    }

    [Fact]
    public void Diagnose_PoolOutgrowsItsStarvationAtOnce_StillNamesTheMethod()
    {
        var blocked = new BusyThreads(ThreadActivity.Blocked, "Reviews.Load", "Task.Wait", 8);
        var run = new ImaginedRun { From = 0, Captured = 1, Stacks = [blocked] };

        AssertOnly("threads", "Reviews.Load", run.Slow(Before, number => Math.Max(0, 1.5 - ((double)number / Rate))));
    }

    [Fact]
    public void Diagnose_OnlyTheFirstOfAQueueEndOnAFullMachine_NamesWhereTheyWaited() => AssertOnly(
        "http-pool",
        "POST pay/charges",
        new ImaginedRun { UnfinishedFrom = Onset + 0.5 }.Slow(CallQueue, number => Math.Min(5, (number - 199) / 2.0)).OnFullMachine(0.3));

    private static string[] Kinds(Diagnosis diagnosis) => [.. diagnosis.Causes.Select(cause => cause.Kind)];

    private static void AssertOnly(string kind, string text, ImaginedRun run)
    {
        var diagnosis = run.Diagnose();
        Assert.Equal([kind], Kinds(diagnosis));
        Assert.Contains(text, diagnosis.Causes[0].Text);
    }
}
