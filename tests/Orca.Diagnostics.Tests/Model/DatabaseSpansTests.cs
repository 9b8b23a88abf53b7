using Orca.Diagnostics.Model;

namespace Orca.Tests.Diagnostics.Model;

public sealed class DatabaseSpansTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Join_Rows_BelongToTheQueryUnlessCallsFillThem(bool hasDriver)
    {
        TargetSpan[] heard = [Query("a", 0, 10, SpanOrigin.EntityFramework), Query("", 10, 100, SpanOrigin.Rows)];
        TargetSpan[] spans = hasDriver ? [Query("a", 0, 100), .. heard] : heard;

        Assert.Equal([("a", 100, 90)], Join(spans));
        Assert.Equal([("a", 10, 0), ("mail", 80, 0)], Join([.. spans, new("shop", "", "", SpanKind.Call, "mail", 15, 95)]));
    }

    [Fact]
    public void Join_QueriesRunAtOnce_KeepTheirTimes() =>
        Assert.Equal([("a", 100, 0), ("b", 90, 0)], Join(Query("a", 0, 100), Query("b", 20, 110), Query("", 10, 100, SpanOrigin.Rows)));

    [Fact]
    public void Join_QueryThatIsTooLong_CountsOnlyIfTheDriversSpanIsLost()
    {
        var huge = Query(TargetSpan.TooLong, 20, 100, SpanOrigin.EntityFramework);

        Assert.Equal([("a", 10, 0), (TargetSpan.TooLong, 80, 0)], Join(Query("a", 0, 10), huge));
        Assert.Equal([("a", 78, 0)], Join(Query("a", 21, 99), huge));
    }

    [Fact]
    public void Join_CommitForWhichTheDriverHasNoSpan_Counts() => Assert.Equal(
        [("a", 10, 0), ("COMMIT", 80, 0)], Join(Query("a", 0, 10), Query(TargetSpan.Commit, 20, 100, SpanOrigin.EntityFramework)));

    private static TargetSpan Query(string name, long start, long end, SpanOrigin origin = SpanOrigin.Span) =>
        new("shop", "", "", SpanKind.Query, name, start, end) { Origin = origin, Database = "postgresql" };

    private static List<(string Name, long Length, long Rows)> Join(params TargetSpan[] spans) =>
        DatabaseSpans.Join(spans).ConvertAll(span => (span.Name, span.Length, span.Rows));
}
