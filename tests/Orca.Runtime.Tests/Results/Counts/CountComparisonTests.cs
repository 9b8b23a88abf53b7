using Orca.Analysis.Comparing;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Stored;
using static Orca.Tests.Results.CountedRuns;

namespace Orca.Tests.Results;

public sealed class CountComparisonTests
{
    private readonly Random _random = new(1);

    [Theory]
    [InlineData(3, Finding.SameWork, 0, "The new build has as many queries, calls, and exceptions as the baseline")]
    [InlineData(2, Finding.LessWork, 0, "GET /orders went from 3 queries to 2.")]
    [InlineData(4, Finding.MoreWork, 1, "GET /orders went from 3 queries to 4. More: SELECT a, 4 times instead of 3 times, in Orders.Load")]
    public void Of_OneStoredRunEach_IsDecidedByTheCounts(int queries, Finding finding, int exitCode, string sentence)
    {
        Assert.True(RunReportJson.Read(RunReportJson.Write(Run(Orders(3)))).TryGet(out var stored, out _));

        var comparison = ComparisonJudge.Compare([stored], [Run(Orders(queries))]);

        Assert.Equal((finding, exitCode), (comparison.Finding, comparison.ExitCode));
        Assert.StartsWith(sentence, comparison.Sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shop/'GET /orders' target.queries <= 4", Finding.AcceptedWork)]
    [InlineData("shop/list target.queries == 4", Finding.AcceptedWork)]
    [InlineData("shop/'GET /orders' target.queries <= 3", Finding.MoreWork)]
    [InlineData("shop/'GET /orders' target.queries >= 1", Finding.MoreWork)]
    [InlineData("shop/'GET /orders' target.calls <= 4", Finding.MoreWork)]
    [InlineData("target.queries <= 4", Finding.MoreWork)]
    public void Of_MoreQueries_AreAcceptedOnlyByALimitOnThem(string limit, Finding finding) =>
        Assert.Equal(finding, ComparisonJudge.Compare([Run(Orders(3))], [Run(Orders(4), limit)]).Finding);

    [Fact]
    public void Of_OnlyTheNewBuildBreaksALimitOnBytes_IsMoreWorkAndNotMoreFailures()
    {
        const string limit = "target.allocated < 70kB";

        var comparison = ComparisonJudge.Compare([Run(Orders(3), limit)], [Run(Orders(3) with { Allocated = 71_000 }, limit)]);

        Assert.Equal(Finding.MoreWork, comparison.Finding);
    }

    [Theory]
    [InlineData(false, 3, Finding.NotComparable)]
    [InlineData(false, 2, Finding.NotComparable)]
    [InlineData(false, 4, Finding.MoreWork)]
    [InlineData(true, 4, Finding.NotComparable)]
    public void Of_OneSideLostEvents_NeverPasses(bool isBaseline, int queries, Finding finding)
    {
        var comparison = ComparisonJudge.Compare([Run(Lose(Orders(3), isBaseline))], [Run(Lose(Orders(queries), !isBaseline))]);

        Assert.Equal(finding, comparison.Finding);

        static TargetWork Lose(TargetWork work, bool loses) => loses ? work with { Gaps = [new("Events were lost.")] } : work;
    }

    [Fact]
    public void Judge_TwoRounds_LeavesTheTimesOut()
    {
        var sides = new RunComparison([Run(Orders(3)), Run(Orders(3))], [Run(Orders(3)), Run(Orders(3))], new());

        Assert.Contains("Latencies aren't compared. They need at least 4 rounds.", ComparisonJudge.Judge(sides, [], inTurn: true).Notes);
    }

    [Fact]
    public void Of_BaselineHasNoCounts_SaysSo()
    {
        var comparison = ComparisonJudge.Compare([Run(null)], [Run(Orders(3))]);

        Assert.Equal(ExitCode.Invalid, comparison.ExitCode);
        Assert.Contains("of the baseline has no per-request counts", comparison.Sentence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 74_000, 1000, Finding.MoreWork)]
    [InlineData(true, 72_000, 1000, Finding.SameWork)]
    [InlineData(true, 99_000, 500, Finding.NotJudged)]
    [InlineData(true, 99_000, 2000, Finding.MoreWork)]
    [InlineData(true, 72_000, 2000, Finding.NotJudged)]
    [InlineData(false, 99_000, 1000, Finding.NotJudged)]
    public void Judge_MoreBytes_CountOnlyInTurnAndIfTheNewSideIsNotColder(bool inTurn, double bytes, int optimized, Finding finding)
    {
        var candidate = Run(Orders(3) with { Allocated = bytes, OptimizedMethods = optimized });

        var comparison = ComparisonJudge.Judge(new([Run(Orders(3))], [candidate], new()), [], inTurn);

        Assert.Equal(finding, comparison.Work!.Value.Single(row => row.Kind == WorkKind.Allocated).Finding);
        Assert.Equal(finding == Finding.MoreWork ? 1 : 0, comparison.ExitCode);
    }

    [Theory]
    [InlineData(0.02, 10)]
    [InlineData(0.3, 40)]
    [InlineData(0.5, 10)]
    [InlineData(0.5, 2000)]
    public void IsAbove_EqualCaches_RarelyDiffer(double misses, int requests) =>
        Assert.InRange(Enumerable.Range(0, 500).Count(_ => Cached(misses, requests).IsAbove(Cached(misses, requests))), 0, 1);

    [Fact]
    public void IsAbove_CacheMissesFarMoreOften_IsFound() =>
        Assert.InRange(Enumerable.Range(0, 100).Count(_ => Cached(0.7, 60).IsAbove(Cached(0.1, 60))), 98, 100);

    [Fact]
    public void IsAbove_FirstRequestOfTheBaselineFillsACache_NamesOneMoreQueryButNotAgainstTheMean()
    {
        var (after, before) = (Sample([.. Enumerable.Repeat(4, 20)]), Sample([500, .. Enumerable.Repeat(3, 19)]));

        Assert.Equal((false, false, true), (after.IsAbove(before), before.IsAbove(after), after.SeemsAbove(before)));
        Assert.True(Sample([501, .. Enumerable.Repeat(4, 19)]).IsAbove(before));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void IsAbove_MostRequestsHaveLessAndSomeALoop_FollowsTheMean(int ofTen)
    {
        var eager = Sample([.. Enumerable.Repeat(2, 200)]);
        var lazy = Sample([.. Enumerable.Range(0, 200).Select(i => i % 10 < ofTen ? 41 : 1)]);

        Assert.Equal((true, false), (lazy.IsAbove(eager), eager.IsAbove(lazy)));
    }

    [Fact]
    public void Of_StepsShareAnEndpointAndOneHasMore_NamesThatStep()
    {
        RunReport Counted(int orders, int stats)
        {
            var endpoint = Endpoint("POST /graphql", [.. Enumerable.Repeat(orders, 20), .. Enumerable.Repeat(stats, 20)]);
            endpoint = endpoint with { Steps = [new("Orders", 20, 20 * orders, 0, 0), new("Stats", 20, 20 * stats, 0, 0)] };
            return ReportUpgrade.Apply(Run(Orders(0) with { Endpoints = [endpoint] }) with { Revision = 0 });
        }

        var comparison = ComparisonJudge.Compare([Counted(1, 25)], [Counted(21, 1)]);

        Assert.Equal((1, "Step 'Orders' of POST /graphql went from 1 query to 21."), (comparison.ExitCode, comparison.Sentence));
    }

    [Theory]
    [InlineData(10, Finding.MoreWork)]
    [InlineData(6, Finding.SameWork)]
    public void Of_ShortRunsAndALostCache_FindsItOrAsksForMoreIterations(int requests, Finding finding)
    {
        var cached = Orders(0) with { Endpoints = [Endpoint("GET /orders", [7, .. new int[requests - 1]])] };
        var uncached = Orders(0) with { Endpoints = [Endpoint("GET /orders", [.. Enumerable.Repeat(7, requests)])] };

        var comparison = ComparisonJudge.Compare([Run(cached)], [Run(uncached)]);

        var asks = comparison.Notes.Any(note => note.EndsWith("Run more iterations.", StringComparison.Ordinal));
        Assert.Equal((finding, finding == Finding.SameWork), (comparison.Finding, asks));
    }

    [Theory]
    [InlineData(50, Finding.SameWork, "No count of the new build shows a statistically significant increase.")]
    [InlineData(200, Finding.MoreWork, "GET /orders went from 1 query to 11.")]
    public void Of_EveryTenthRequestHasFarMore_NeverSaysAsMany(int requests, Finding finding, string sentence)
    {
        RunReport Counted(int tenth) => Run(Orders(0) with
        {
            Endpoints = [Endpoint("GET /orders", [.. Enumerable.Range(0, requests).Select(i => i % 10 == 0 ? tenth : 1)])],
        });

        var comparison = ComparisonJudge.Compare([Counted(1)], [Counted(101)]);

        Assert.Equal(finding, comparison.Finding);
        Assert.StartsWith(sentence, comparison.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_EndpointOfOneSide_HasItsQueriesNamedIfItIsNew()
    {
        const string note = "GET /articles is new, and runs 22 queries. To limit that, give it a threshold.";
        var more = Run(Orders(1) with { Endpoints = [.. Orders(1).Endpoints, Endpoint("GET /articles", [22, 22])] });

        Assert.Contains(note, ComparisonJudge.Compare([Run(Orders(1))], [more]).Notes);
        Assert.DoesNotContain(note, ComparisonJudge.Compare([more], [Run(Orders(1))]).Notes);
    }

    [Fact]
    public void Of_FolderStillHasARunOfAnEarlierBuild_SaysSo() => Assert.Contains(
        "The runs of the new build disagree: GET /orders has 1 query in one, and 21 in another. "
            + "If they are of different builds, delete the old runs.",
        ComparisonJudge.Compare([Run(Orders(1))], [Run(Orders(21)), Run(Orders(1))]).Notes);

    [Fact]
    public void Of_StubHasAnotherPort_ItsCallsAreMoreAndNotNew()
    {
        RunReport Calling(int port, int calls)
        {
            var endpoint = Endpoint("GET /orders", [.. Enumerable.Repeat(calls, 20)]);
            var count = endpoint.Queries! with { Items = [new($"GET 127.0.0.1:{port}/rates", calls)] };
            return Run(Orders(0) with { Endpoints = [endpoint with { Calls = count, Queries = endpoint.Calls }] });
        }

        var comparison = ComparisonJudge.Compare([Calling(5001, 2)], [Calling(5002, 5)]);

        Assert.EndsWith("More: GET 127.0.0.1:5002/rates, 5 times instead of 2 times.", comparison.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_OneLoopBehindSeveralEndpoints_IsDescribedOnce()
    {
        RunReport Counted(int queries) =>
            Run(new() { Endpoints = [.. "abc".Select(path => Endpoint($"GET /{path}", [queries, queries]))] });

        var comparison = ComparisonJudge.Compare([Counted(1)], [Counted(21)]);

        Assert.Equal("The same code also affects GET /b (1 to 21) and GET /c (1 to 21).", comparison.Notes[0]);
        Assert.Single([comparison.Sentence, .. comparison.Notes], text => text.Contains("SELECT a", StringComparison.Ordinal));
    }

    [Fact]
    public void Of_WorkThatIsNotCounted_PassesAndSaysSoAtOnce()
    {
        var before = Orders(1) with { BackgroundQueries = 20, Uncounted = ["Redis"] };

        var comparison = ComparisonJudge.Compare([Run(before)], [Run(before with { BackgroundQueries = 200 })]);

        Assert.Equal(0, comparison.ExitCode);
        Assert.Matches("outside any request went from 20 to 200.* Redis, which Orca doesn't count", comparison.Sentence);
    }

    [Fact]
    public void Of_DrawnCountsOfTwoStepsOnOneEndpoint_NoVerdictContradictsAMean()
    {
        var template = Run(Orders(0));
        var alarms = 0;
        for (var seed = 0; seed < 2_000; seed++)
        {
            var random = new Random(seed);
            Func<int[]>[] steps = [DrawStep(random), DrawStep(random)];
            int[][] before = [steps[0](), steps[1]()], after = [DrawStep(random)(), DrawStep(random)()];
            alarms += Judge(before, [steps[0](), steps[1]()]).Any(row => row.Finding == Finding.MoreWork) ? 1 : 0;

            var rows = Judge(before, after);

            Assert.DoesNotContain(rows, row => row.Finding == Finding.MoreWork && row.Candidate <= row.Baseline);
            Assert.DoesNotContain(rows, row => row.Finding == Finding.LessWork && row.Candidate >= row.Baseline);
            var hasDoubled = before.Zip(after).Any(step => step.Second.Sum() > 0 && step.Second.Average() >= 2 * step.First.Average());
            Assert.True(!hasDoubled || rows.Any(row => row.Finding == Finding.MoreWork || row.IsUnproven), $"Seed {seed}");
        }

        Assert.InRange(alarms, 0, 10);

        IReadOnlyList<ComparedWork> Judge(int[][] before, int[][] after) =>
            new CountJudge(new([Counted(before)], [Counted(after)]), inTurn: false, new()).Rows;

        RunReport Counted(int[][] steps) => template with { Work = new() { Endpoints = [SharedEndpoint("GET /orders", steps)] } };

        // The shares stand for constant counts, rare loops, two modes, and caches.
        static Func<int[]> DrawStep(Random random)
        {
            var usual = random.Next(5);
            var extra = random.Next(1, 95);
            var share = random.GetItems([0, 0.02, 0.1, 0.5, 0.9], 1)[0];
            var requests = random.Next(20, 300);
            return () => [.. new int[requests].Select(_ => usual + (random.NextDouble() < share ? extra : 0))];
        }
    }

    private static CountSample Sample(int[] counts) =>
        new(counts.Average(), counts.CountBy(count => count).ToDictionary(pair => pair.Key, pair => (long)pair.Value));

    private CountSample Cached(double misses, int requests) =>
        Sample([.. Enumerable.Range(0, requests).Select(_ => _random.NextDouble() < misses ? 3 : 0)]);
}
