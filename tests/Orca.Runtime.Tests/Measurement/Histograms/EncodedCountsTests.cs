using Orca.Measurement.Histograms;

namespace Orca.Tests.Measurement.Histograms;

public class EncodedCountsTests
{
    public static TheoryData<int> Seeds => MeasuredValues.Seeds;

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Operations_AnyGapsAndCounts_EqualThoseOfPlainLists(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 20; round++)
        {
            var (some, others) = (Draw(random), Draw(random));
            var (a, b) = (EncodedCounts.Of(some), EncodedCounts.Of(others));

            AssertCounts(some, EncodedCounts.Parse(a.Bytes, HistogramLayout.For(4))!);
            AssertCounts(Sum(some.Concat(others)), a.Plus(b));
            AssertCounts(others, a.Plus(b).Since(a));
            AssertCounts(Sum(some.Concat(others.Select(one => (one.Index, -one.Count)))), a.Since(b));

            var place = random.Next(some.Count);
            var (below, (index, count)) = (some.Take(place).Sum(one => one.Count), some[place]);
            Assert.Equal((index, index), (a.IndexOf(below + 1), a.IndexOf(below + count)));
            Assert.Equal((a.Total - below, a.Total - below - count), (a.CountAfter(index - 1), a.CountAfter(index)));
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Parse_DamagedBytes_RejectsThemOrReadsTheSameInBlocksAndOneByOne(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 50; round++)
        {
            var bytes = EncodedCounts.Of(Draw(random)).Bytes.ToArray();
            random.NextBytes(bytes.AsSpan(random.Next(bytes.Length), 1));
            if (EncodedCounts.Parse(bytes, HistogramLayout.For(4)) is { Total: > 0 } parsed)
            {
                var counts = parsed.ToList();
                Assert.Equal((counts.Sum(one => one.Count), counts[^1].Index), (parsed.Total, parsed.Last));
                Assert.Equal(counts, parsed.Plus(parsed).Since(parsed).ToList());
            }
        }
    }

    private static List<(int Index, long Count)> Draw(Random random)
    {
        var (length, gap, most) = (1 << random.Next(9), 1 << random.Next(15), random.GetItems<long>([1, 3, 100, 8_200, 1L << 40], 1)[0]);
        var index = random.Next(2) == 0 ? -1 : random.Next(500);
        var counts = Enumerable.Range(0, length).Select(_ => (Index: index += 1 + random.Next(gap), 1 + random.NextInt64(most)));
        return [.. counts.TakeWhile(one => one.Index < 400_000)];
    }

    private static List<(int Index, long Count)> Sum(IEnumerable<(int Index, long Count)> counts) =>
        [.. counts.GroupBy(one => one.Index, (index, same) => (index, Sum: same.Sum(one => one.Count))).Where(one => one.Sum > 0).Order()];

    private static void AssertCounts(List<(int Index, long Count)> expected, EncodedCounts actual)
    {
        var plain = EncodedCounts.Of(expected);
        Assert.True(expected.SequenceEqual(actual.ToList()) && plain.Bytes.SequenceEqual(actual.Bytes));
        Assert.Equal((plain.First, plain.Last, expected.Sum(one => one.Count)), (actual.First, actual.Last, actual.Total));
    }
}
