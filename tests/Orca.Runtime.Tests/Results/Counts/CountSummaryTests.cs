using Orca.Analysis.Comparing;
using Orca.Analysis.Experiments;
using Orca.Results;
using Orca.Results.Counts;
using Orca.TestKit;
using Orca.Tests.Oracles;
using static Orca.Tests.Results.CountedRuns;

namespace Orca.Tests.Results;

/// <summary>What a reviewer sees first of a comparison of work.</summary>
public sealed class CountSummaryTests
{
    [Fact]
    [Trait("Duration", "Slow")]
    public void Answer_AnyChanges_HasAShortHeadlineAndOneRowForEachFailingEndpoint() => Seeds.Each(1, 100, seed =>
    {
        var random = new Random(seed);
        int[] queries = [.. new int[random.Next(1, 13)].Select(_ => Fuzz.OneOf(random, 3, 3, 3, 1, 20))];
        var failing = queries.Index().Where(count => count.Item > 3).Select(count => $"GET /{count.Index}").ToList();

        var answer = Compare([.. queries.Select((_, index) => Usual(3, index))], [.. queries.Select(Usual)]);

        Assert.Null(SummaryLaws.FindFault(answer));
        Assert.StartsWith(failing is [] ? "passed" : "failed", answer.Badge, StringComparison.Ordinal);
        var rows = answer.Highlights.Rows.Where(row => row.Mark is not null).ToList();
        Assert.Equal(failing, rows.Select(row => row.Cells[0]!.Text));
        Assert.All(rows, row => Assert.Equal("Orders.cs:18", row.Cells[^1]?.Text));
        var counted = $"{failing.Count} of {queries.Length} endpoints do more work than in the baseline.";
        Assert.Equal(failing.Count > 1, answer.Summary is { Details: "" } summary && summary.Headline == counted);
        Assert.DoesNotContain(" 0%", string.Concat(ExperimentText.ToLines(answer, null, true, new(false), 100)), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(8, 8, null)]
    [InlineData(27, 25, "comparison.json describes 2 more changes.")]
    public void Answer_EachEndpointHasAnotherCause_DescribesThemOrCountsTheRest(int count, int described, string? rest)
    {
        EndpointWork[] Endpoints(int queries) => [.. Enumerable.Range(0, count).Select(index => Usual(queries, index) with
        {
            Queries = Usual(queries, index).Queries! with { Items = [new($"SELECT {index}", queries)] },
        })];

        var evidence = Compare(Endpoints(3), Endpoints(20)).Evidence;

        Assert.Equal(described, evidence.Count(line => line.Contains(" went from 3 queries to 20.", StringComparison.Ordinal)));
        Assert.Equal(rest, evidence.SingleOrDefault(line => line.StartsWith("comparison.json", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(10, true)]
    public void Answer_EndpointsWithOneRequest_WarnsOnlyOfMany(int count, bool warns)
    {
        var rare = Enumerable.Range(1, count).Select(index => Usual(3, index) with { Requests = 1, Counted = 1, Allocated = null });
        EndpointWork[] endpoints = [Usual(3, 0), .. rare];

        var answer = Compare(endpoints, endpoints);

        Assert.Equal(warns, answer.Summary.Warnings is [var only] && answer.Sentence.EndsWith(only.Text, StringComparison.Ordinal));
        Assert.Equal(!warns, answer.Summary.Notes.Contains("GET /1 had too few requests to measure allocations."));
    }

    [Fact]
    public void Answer_FirstRequestDiffers_ShowsWholeCounts()
    {
        var answer = Compare([Endpoint("GET /", [8, .. Enumerable.Repeat(12, 29)])], [Endpoint("GET /", [.. Enumerable.Repeat(20, 30)])]);

        Assert.Equal("GET / went from 12 queries to 20.", answer.Summary.Headline);
        Assert.Contains("\"baseline\": 11.8", answer.ToJson(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SELECT a FROM t WHERE b = @b LIMIT ?", 0)]
    [InlineData("SELECT TOP(?) a FROM t", 0)]
    [InlineData("SELECT a FROM t LIMIT @p", 1)]
    public void ListEmptyQueries_QueryForOneRow_IsNoEmptyList(string sql, int notes) =>
        Assert.Equal(notes, CountNotes.ListEmptyQueries([Usual(1, 0) with { Rows = new() { Items = [new(sql, 0)] } }]).Count());

    private static EndpointWork Usual(int queries, int index) => Endpoint($"GET /{index}", [.. Enumerable.Repeat(queries, 20)]) with
    {
        Rows = ReportedCounts.Constant(10, 20),
        Allocated = ReportedCounts.Constant(20_000 * queries, 20),
        Scans = new(),
    };

    private static ComparisonExperimentResult Compare(EndpointWork[] before, EndpointWork[] after) => new(ComparisonJudge.Compare(
        [Run(new() { Endpoints = [.. before], HasHook = true })], [Run(new() { Endpoints = [.. after], HasHook = true })]));
}
