using Orca.Analysis.Comparing;
using Orca.Analysis.Experiments;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Counts;
using static Orca.Results.TableAccess;
using static Orca.Tests.Results.CountedRuns;

namespace Orca.Tests.Results;

/// <summary>Rows, plans, and bytes: what a comparison gets from the startup hook.</summary>
public sealed class CostComparisonTests
{
    private const string Place = "Orders.Load (Orders.cs:18)";

    private static readonly EndpointWork Usual = Endpoint("GET /orders", [.. Enumerable.Repeat(1, 20)]) with
    {
        Rows = Constant(10),
        Allocated = Constant(62_000),
        Scans = new(),
        Sent = new() { Mean = 6_000 },
    };

    [Theory]
    [InlineData(WorkKind.Rows, 19, null)]
    [InlineData(WorkKind.Rows, 101, $"GET /orders read 101 rows instead of 10, in {Place}.")]
    [InlineData(WorkKind.Allocated, 73_000, null)]
    [InlineData(WorkKind.Allocated, 76_000,
        "GET /orders allocated 76 kB instead of 62 kB for each request. Allocation sampling finds about 14 kB")]
    [InlineData(WorkKind.Sent, 15_000, null)]
    [InlineData(WorkKind.Sent, 459_000, "GET /orders sent 459 kB instead of 6 kB")]
    public void Of_CostRises_FailsFromItsBoundUnlessTheSuggestedLimitIsSet(WorkKind kind, int value, string? sentence)
    {
        var changed = CountKind.Of(kind).Set(Usual, Constant(value));

        var comparison = Compare(Usual, changed);

        Assert.Equal(sentence is null ? "within bounds" : "more work", new ComparisonExperimentResult(comparison).Label);
        Assert.StartsWith(sentence ?? "The new build has as many", comparison.Sentence, StringComparison.Ordinal);
        Assert.Equal(0, Compare(Usual, changed, [.. comparison.Work!.Value.Select(row => row.ToAccept).OfType<string>()]).ExitCode);
        Assert.DoesNotContain("1 more are", comparison.Sentence, StringComparison.Ordinal);
        Assert.Equal(0, Compare(changed, Usual).ExitCode);
    }

    [Fact]
    public void IsProven_BytesWithTwoModesAndAnOutlier_RaiseNoAlarm()
    {
        var random = new Random(3);
        var bound = CountKind.Of(WorkKind.Allocated).Bound!;

        Assert.DoesNotContain(Enumerable.Range(0, 500), _ => bound.IsProven(Draw(), Draw()));

        CountSample Draw()
        {
            var share = 0.2 + (0.6 * random.NextDouble());
            var usual = new int[26].Select(_ => random.NextDouble() < share ? 66_000 : 58_000);
            return CountSample.Of(Count([random.Next(58_000, 1_800_000), .. usual]));
        }
    }

    [Theory]
    [InlineData("a b c d", 42, Finding.AcceptedWork)]
    [InlineData("a b c d", 80, Finding.MoreWork)]
    [InlineData("a b b b", 42, Finding.MoreWork)]
    [InlineData("a b c d e f g h", 42, Finding.MoreWork)]
    public void Of_MoreQueries_PassOnlyIfFewDistinctAndReadingFewerRows(string queries, int rows, Finding finding) => Assert.Equal(
        finding, Compare(Usual with { Rows = Constant(81) }, Running(queries.Split(' ')) with { Rows = Constant(rows) }).Finding);

    [Fact]
    public void Of_CartesianJoin_IsMoreWorkAlthoughItHasFewerQueries() => Assert.Equal(
        Finding.MoreWork, Compare(Running("a", "b", "c", "d") with { Rows = Constant(42) }, Usual with { Rows = Constant(81) }).Finding);

    [Theory]
    [InlineData(Search, Search, FullScan, Search, true)]
    [InlineData(OrderedScan, FullScan, FullScan, FullScan, true)]
    [InlineData(Search, Search, OrderedScan, Search, true)]
    [InlineData(FullScan, Search, FullScan, Search, false)]
    [InlineData(Search, FullScan, FullScan, Search, false)]
    [InlineData(FullScan, Search, Search, Search, false)]
    public void Of_PlansOfAJoin_FailOnlyForALostIndex(TableAccess a, TableAccess b, TableAccess newA, TableAccess newB, bool fails)
    {
        var comparison = Compare(Planned(a, b), Planned(newA, newB));

        Assert.Equal(fails ? 1 : 0, comparison.ExitCode);
        Assert.Equal(fails, comparison.Sentence == $"GET /orders now scans A, in {Place}. It used the index IX_A.");

        static EndpointWork Planned(TableAccess a, TableAccess b) =>
            Usual with { Plans = [new(new("SELECT a WHERE b", 1) { Method = Place }, [new("A", a, "IX_A"), new("B", b, "IX_B")])] };
    }

    [Theory]
    [InlineData(Search, true)]
    [InlineData(OrderedScan, false)]
    public void Of_AnotherIndexOrALimitWithoutAFilter_Passes(TableAccess access, bool warns)
    {
        var comparison = Compare(Planned(new("A", Search, "IX")), Planned(new("A", access, "PK")));

        Assert.Equal(0, comparison.ExitCode);
        Assert.Equal(warns, comparison.Sentence.EndsWith("searches A by the index PK instead of the index IX.", StringComparison.Ordinal));

        static EndpointWork Planned(TableRead read) => Usual with { Plans = [new(new("SELECT a", 1), [read])] };
    }

    [Fact]
    public void Of_BytesRiseOutsideTheRequests_WarnsAtOnce()
    {
        var work = new TargetWork { Endpoints = [Usual], HasHook = true, Allocated = 85_000 };

        var comparison = ComparisonJudge.Compare([Run(work)], [Run(work with { Allocated = 900_000 })]);

        Assert.Contains("The whole service allocated 900 kB instead of 85 kB", comparison.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_RowsAreUnknown_SaysSoAndLeavesTheirLimitUndecided()
    {
        var unknown = Usual with { Rows = null };

        Assert.Contains("Orca doesn't know the rows of GET /orders.", Compare(Usual, unknown).Sentence, StringComparison.Ordinal);
        Assert.Equal(Verdict.Invalid, Hooked(unknown, "target.rows < 20").Verdict);
    }

    [Fact]
    public void Of_NoHook_WarnsOfOtherSqlAndMoreBytesAndStillPasses()
    {
        var changed = Running("SELECT b") with { Sent = new() { Mean = 459_000 } };

        var comparison = ComparisonJudge.Compare(
            [Run(Orders(1) with { Endpoints = [Usual] })], [Run(Orders(1) with { Endpoints = [changed], Allocated = 110_000 })]);

        Assert.Equal(0, comparison.ExitCode);
        Assert.All(comparison.Work!.Value, row => Assert.Null(row.ToAccept));
        Assert.Equal("same counts", new ComparisonExperimentResult(comparison).Label);
        Assert.Matches("SQL of GET /orders has changed.* from 6 kB to 459 kB.* allocated 110 kB instead of 66.5 kB", comparison.Sentence);
    }

    [Fact]
    public void Of_LongQueryLosesItsLimit_ShowsThatAsText()
    {
        var query = $"SELECT a FROM t WHERE {string.Concat(Enumerable.Repeat("b = ? AND ", 90))}``` <script> ORDER BY c";

        var answer = new ComparisonExperimentResult(Compare(Running($"{query} LIMIT @p"), Running(query)));

        Assert.Matches(@"```diff\n- SELECT a FROM .{1,200} LIMIT @p\n\+ SELECT a FROM .{1,200} BY c\n```\n", ExperimentText.ToMarkdown(answer));
        Assert.Contains("&lt;script&gt; ORDER BY c <del>LIMIT @p</del>", answer.ToHtml(), StringComparison.Ordinal);
        Assert.Contains("Removed `LIMIT @p`.", ExperimentText.ToMarkdown(answer), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a", 0)]
    [InlineData("a c", 1)]
    public void Of_OtherSql_IsAWarningUnlessTheCountsShowIt(string queries, int warnings)
    {
        var answer = new ComparisonExperimentResult(Compare(Running("a", "b"), Running(queries.Split(' '))));

        Assert.EndsWith("The SQL of GET /orders has changed.", answer.Sentence, StringComparison.Ordinal);
        Assert.Equal(warnings, answer.Summary.Warnings.Count);
        Assert.StartsWith(warnings == 0 ? "✅" : "⚠️", ExperimentText.ToMarkdown(answer), StringComparison.Ordinal);
    }

    [Fact]
    public void Of_ParameterIsRenamed_ShowsNoChange() => Assert.Empty(Compare(Running("SELECT @id"), Running("SELECT @key")).ChangedSql!);

    [Fact]
    public void Notes_WithoutABaseline_NameALoopAndAQueryWithoutRows()
    {
        var notes = CountText.Notes(new() { Endpoints = [Running([.. Enumerable.Repeat("SELECT b", 10)]) with { Rows = Constant(0) }] });

        Assert.Collection(
            notes,
            note => Assert.Equal($"GET /orders repeats a query 10 times, in {Place}: SELECT b.", note),
            note => Assert.StartsWith($"A query of GET /orders never returned a row, in {Place}", note, StringComparison.Ordinal));
    }

    private static WorkCount Constant(int count) =>
        ReportedCounts.Constant(count, 20) with { Items = [new("SELECT a", count) { Method = Place }] };

    private static EndpointWork Running(params string[] queries) => Usual with
    {
        Queries = Constant(queries.Length) with
        {
            Items = [.. queries.CountBy(query => query).Select(same => new WorkItem(same.Key, same.Value) { Method = Place })],
        },
    };

    private static RunReport Hooked(EndpointWork endpoint, params string[] limits)
    {
        var run = Run(new() { Endpoints = [endpoint], HasHook = true }, limits);
        Assert.True(RunReportJson.Read(RunReportJson.Write(run)).TryGet(out var stored, out _));
        return stored;
    }

    private static RunComparison Compare(EndpointWork before, EndpointWork after, params string[] limits) =>
        ComparisonJudge.Compare([Hooked(before)], [Hooked(after, limits)]);
}
