using Orca.Diagnostics.Model;
using Orca.Diagnostics.Rules;
using Orca.Measurement;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Model;

public sealed class SpanTreeTests
{
    private const long Millisecond = TimeSpan.TicksPerMillisecond;

    [Fact]
    public void ToPath_AnyTree_PartsAddUpToTheClientsTime()
    {
        Seeds.Each(0, Seeds.Count(300, 20_000), seed =>
        {
            var random = new Random(seed);
            var request = Request(random.Next(1, 3_000_000) / 1e3);
            var tree = new SpanTree(request, RandomSpans(random), isCut: seed % 10 == 0);

            var path = tree.ToPath();
            var split = Diagnoser.Split(path);

            Assert.Equal(request.Time.TotalSeconds, path.Steps.Sum(step => step.Time), 1e-9);
            Assert.Equal(request.Time, split.Time);
            Assert.All([split.BeforeServer, split.OwnCode, split.Database, split.Services], part => Assert.True(part >= TimeSpan.Zero));
            Assert.InRange(path.Steps.Length, 1, SpanTree.MaxSteps + (2 * Enum.GetValues<StepKind>().Length));
            AssertNested(tree.ToWaterfall());
        });
    }

    [Fact]
    public void ToPath_ParallelChildren_FollowsTheOneThatFinishedLast()
    {
        TargetSpan[] spans =
        [
            Span("root", "client", SpanKind.Server, 0, 100),
            Span("list", "root", SpanKind.Query, 10, 40),
            Span("pay", "root", SpanKind.Call, 20, 90),
            Span("hidden", "root", SpanKind.Query, 50, 60),
        ];

        var split = Diagnoser.Split(new SpanTree(Request(130), spans).ToPath());

        Assert.Equal([30, 20, 10, 70], Milliseconds(split));
    }

    [Fact]
    public void ToPath_ActionOnACircuit_HasTheQueriesDuringItsTime()
    {
        TargetSpan[] spans =
        [
            Span("message", "client", SpanKind.Server, 1_000, 1_000) with { Origin = SpanOrigin.Circuit },
            Span("save", "handler", SpanKind.Query, 1_010, 1_090),
            Span("save", "timer", SpanKind.Query, 1_500, 1_600) with { Id = "later" },
        ];

        var path = new SpanTree(Request(100), spans).ToPath();

        Assert.Equal([0, 20, 80, 0], Milliseconds(Diagnoser.Split(path)));
        Assert.Equal(1, path.Steps.Single(step => step.Place.IsQuery).Count);
    }

    [Fact]
    public void ToPath_CalledServiceWithAnotherClock_KeepsItsQuery()
    {
        TargetSpan[] spans =
        [
            Span("root", "client", SpanKind.Server, 0, 100),
            Span("pay", "root", SpanKind.Call, 10, 90),
            Span("charge", "pay", SpanKind.Server, 5_000, 5_070) with { Service = "payments" },
            Span("insert", "charge", SpanKind.Query, 5_010, 5_060) with { Service = "payments" },
        ];

        var split = Diagnoser.Split(new SpanTree(Request(100), spans).ToPath());

        Assert.Equal([0, 20, 50, 30], Milliseconds(split));
    }

    [Fact]
    public void ToPath_WithoutTheServersSpan_DoesNotCallTheRestOwnCode()
    {
        var path = new SpanTree(Request(100), [Span("list", "root", SpanKind.Query, 10, 40)]).ToPath();

        Assert.Equal([StepKind.Unknown, StepKind.Query], path.Steps.Select(step => step.Place.Kind));
    }

    [Fact]
    public void ToPath_QueriesOverlapByACoarseClock_CountsThemAll()
    {
        var queries = Enumerable.Range(0, 100)
            .Select(at => Span($"{at}", "root", SpanKind.Query, at / 2, (at / 2) + 1) with { Name = "a" });

        var path = new SpanTree(Request(50), [Span("root", "client", SpanKind.Server, 0, 50), .. queries]).ToPath();

        Assert.Equal(100, Assert.Single(path.Steps).Count);
    }

    [Theory]
    [InlineData("503", "Retry")]
    [InlineData("", "BeforeCall")]
    public void ToPath_SameCallAfterAPause_IsARetryIfItHadFailed(string failure, string kind)
    {
        var call = Span("pay", "root", SpanKind.Call, 90, 100);
        var first = call with { Id = "first", Start = 0, End = Millisecond, Failure = failure };

        var path = new SpanTree(Request(100), [Span("root", "client", SpanKind.Server, 0, 100), first, call]).ToPath();

        Assert.Equal(kind, $"{path.Steps[0].Place.Kind}");
    }

    [Theory]
    [InlineData("CONNECT shop", "Query opening a connection")]
    [InlineData("pg.connect", "Query opening a connection")]
    [InlineData("find shop.connect", "Query find shop.connect")]
    [InlineData("Open", "Connection getting a connection")]
    [InlineData("transaction", "Transaction ")]
    public void From_SpanOfADatabaseWithoutText_GoesByItsOperation(string name, string expected)
    {
        Dictionary<string, string> attributes = new() { ["db.system"] = "any" };

        var span = TargetSpan.From("shop", new("", "", "", name, default, default, default, attributes));

        Assert.Equal(expected, $"{span.Kind} {span.Name}");
    }

    private static double[] Milliseconds(TimeSplit split) =>
        [.. new[] { split.BeforeServer, split.OwnCode, split.Database, split.Services }.Select(part => part.TotalMilliseconds)];

    private static void AssertNested(TraceWaterfall waterfall)
    {
        Assert.InRange(waterfall.Spans.Length, 1, SpanTree.MaxWaterfall);
        foreach (var (index, span) in waterfall.Spans.Index())
        {
            var parent = span.Depth == 0 ? null : waterfall.Spans[..index].Last(other => other.Depth == span.Depth - 1);
            Assert.InRange(span.Start, parent?.Start ?? TimeSpan.Zero, span.Start + span.Time);
            Assert.True(span.Start + span.Time <= (parent?.Start + parent?.Time ?? waterfall.Time));
        }
    }

    // Parents can be missing, repeated, or in a loop, and children can lie outside them.
    private static List<TargetSpan> RandomSpans(Random random)
    {
        var count = random.Next(10) == 0 ? random.Next(400) : random.Next(12);
        return [.. Enumerable.Range(0, count).Select(index =>
        {
            var start = random.Next(index == 0 ? 10 : 2_000);
            var parent = index == 0 ? "client" : $"{random.Next(random.Next(8) == 0 ? count + 2 : Math.Min(index, 5))}";
            var kind = index == 0 && random.Next(8) > 0 ? SpanKind.Server : (SpanKind)random.Next(7);
            var span = Span($"{(random.Next(30) == 0 ? 0 : index)}", parent, kind, start, start + random.Next(index == 0 ? 3_000 : 900));
            return span with { Service = $"service {random.Next(3)}", End = span.End + random.Next(10_000) };
        })];
    }

    private static TracedRequest Request(double milliseconds) =>
        new("trace", "shop", "GET /", TimeSpan.Zero, TimeSpan.FromMilliseconds(milliseconds), 200) { SpanId = "client" };

    private static TargetSpan Span(string id, string parent, SpanKind kind, long from, long to) =>
        new("shop", id, parent, kind, id, from * Millisecond, to * Millisecond);
}
