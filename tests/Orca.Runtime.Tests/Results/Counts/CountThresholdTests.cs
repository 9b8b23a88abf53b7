using Orca.Outputs.Files;
using Orca.Outputs.Sinks;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Merging;
using static Orca.Tests.Results.CountedRuns;

namespace Orca.Tests.Results;

public sealed class CountThresholdTests
{
    private const string AtMostThree = "shop/'GET /orders' target.queries <= 3";

    [Fact]
    public void Complete_TooManyQueries_FailsAndNamesTheCode()
    {
        var report = Run(Orders(41), AtMostThree);

        Assert.Equal((Verdict.Failed, 1), (report.Verdict, report.ExitCode));
        Assert.Equal("GET /orders ran 41 queries for each request. It must be at most 3.", report.Sentence.Text);
        Assert.Equal("Orders.Load (Orders.cs:18) ran SELECT a 41 times.", report.Sentence.Advice);
        Assert.Contains("| GET /orders | 41 | 0 | 0 |", SummaryFile.Write(report), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AtMostThree, 3, Verdict.Invalid)]
    [InlineData(AtMostThree, 4, Verdict.Failed)]
    [InlineData("target.queries == 3", 3, Verdict.Invalid)]
    [InlineData("target.queries == 3", 2, Verdict.Invalid)]
    [InlineData("target.queries >= 3", 2, Verdict.Invalid)]
    [InlineData("target.allocated < 80kB", 3, Verdict.Invalid)]
    [InlineData("p95 < 1s", 3, Verdict.Passed)]
    public void Complete_EventsWereLost_OnlyAnExceededLimitIsDecided(string threshold, int queries, Verdict verdict)
    {
        var report = Run(Orders(queries) with { Gaps = [new("Events were lost.")] }, threshold);

        Assert.Equal((verdict, verdict == Verdict.Invalid), (report.Verdict, report.Thresholds[0].Undecided));
        Assert.Equal(verdict == Verdict.Invalid, report.Sentence.Text.Contains("Events were lost.", StringComparison.Ordinal));
    }

    [Fact]
    public void Complete_OneKindIsUnknown_JudgesTheOthers()
    {
        var report = Run(Orders(3) with { Gaps = [new("Not over OTLP.", WorkKind.Exceptions)] }, AtMostThree, "target.exceptions < 1");

        Assert.Equal([(true, false), (false, true)], report.Thresholds.Take(2).Select(result => (result.Passed, result.Undecided)));
    }

    [Fact]
    public void Complete_NobodySawTheEndpoint_SaysThatAndDoesNotBlameTheDriver()
    {
        var unseen = Endpoint("GET /orders", new int[20]) with { Gap = "Nobody saw it." };

        var report = Run(new() { Endpoints = [unseen], Gaps = [new("Its driver reports none.", WorkKind.Queries)] }, AtMostThree);

        Assert.EndsWith("Nobody saw it.", report.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Complete_FirstRequestFillsACache_NamesItsQueries()
    {
        var endpoint = Endpoint("GET /orders", [9, .. Enumerable.Repeat(1, 99)]);
        var queries = endpoint.Queries! with { Items = [new("SELECT a", 1), new("SELECT b", 0.08) { Method = "Cache.Fill" }] };

        var advice = Run(new() { Endpoints = [endpoint with { Queries = queries }] }, "target.queries <= 1").Sentence.Advice;

        Assert.Matches(@"Cache\.Fill ran SELECT b 0\.08 times\..* warmUp", advice);
        Assert.DoesNotContain("SELECT a", advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task CountAsync_SourceThrows_LeavesAReportWithAnUndecidedThreshold()
    {
        await using var sinks = new RunSinks([new BrokenSource()], TimeProvider.System);

        var report = Run(await sinks.CountAsync(null!, TestContext.Current.CancellationToken), "target.queries <= 3");

        Assert.Equal(Verdict.Invalid, report.Verdict);
        Assert.Contains("OverflowException", report.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Complete_LeaderDidNotCount_IsInvalid() => Assert.Equal(Verdict.Invalid, Run(null, AtMostThree).Verdict);

    [Theory]
    [InlineData(4, 1000, Verdict.Invalid)]
    [InlineData(5, 1000, Verdict.Passed)]
    [InlineData(1, 1, Verdict.Passed)]
    public void Complete_FewTracedRequests_DecideOnlyIfThereWereNoMore(int counted, int requests, Verdict verdict) =>
        Assert.Equal(verdict, Run(new() { Endpoints = [Endpoint("GET /orders", new int[counted], requests)] }, AtMostThree).Verdict);

    [Fact]
    public void Complete_RareEndpointIsTracedMoreOften_WeighsItByItsRequests()
    {
        int[] many = [.. Enumerable.Repeat(100, 10)];
        var work = new TargetWork { Endpoints = [Endpoint("GET /orders", many), Endpoint("GET /", new int[10], requests: 990)] };

        var report = Run(work, "target.queries <= 1", "shop/list target.queries <= 1", "shop/'GET /orders' target.queries <= 100");

        Assert.Equal([1, 1, 100], report.Thresholds.Take(3).Select(result => result.Value));
        Assert.Equal(Verdict.Passed, report.Verdict);
    }

    [Fact]
    public void Complete_MisspelledEndpoint_Fails() =>
        Assert.Equal(Verdict.Failed, Run(Orders(3), "shop/'GET /order' target.queries <= 3").Verdict);

    [Theory]
    [InlineData("80kB", 80_000)]
    [InlineData("1.5MB", 1_500_000)]
    [InlineData("2KiB", 2048)]
    [InlineData("512", 512)]
    public void Parse_Size_IsInBytes(string size, double bytes) =>
        Assert.Equal(bytes, Thresholds.Parse($"target.allocated < {size}")[0].Value);

    [Theory]
    [InlineData("target.allocated < 5ms")]
    [InlineData("target.allocated < -1kB")]
    [InlineData("target.queries < 3kB")]
    [InlineData("target.queries < 3%")]
    [InlineData("target.rows < 3kB")]
    [InlineData("target.columns < 3")]
    [InlineData("target.queries < 3 during stage 1")]
    public void Parse_NoLimitOnWork_IsRefused(string text) => Assert.False(ThresholdText.Parse(text).TryGet(out _, out _));

    [Theory]
    [InlineData(AtMostThree, false, "Add --count-work")]
    [InlineData("target.rows < 3", true, "Add --service")]
    [InlineData("target.queries < 3 in eu", true, "Remove the location")]
    [InlineData("shop/list target.allocated < 1MB", true, "Begin the threshold with target.allocated")]
    public void Check_ThresholdThatCannotBeJudged_SaysWhatToDo(string text, bool countsWork, string advice)
    {
        var plan = FakeRun.Plan(FakeRun.Fixed("shop", 1, 1)) with { Thresholds = Thresholds.Parse(text) };

        Assert.StartsWith(advice, CountLimits.Check(plan, countsWork)!.Advice, StringComparison.Ordinal);
    }

    private sealed class BrokenSource : IRunSink, ICountSource
    {
        public string Name => "broken";

        public Task<TargetWork?> CountAsync(EndedLoad load, CancellationToken ct) => throw new OverflowException();
    }
}
