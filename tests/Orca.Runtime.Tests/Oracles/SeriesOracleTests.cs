using System.Collections.Concurrent;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>Comparisons and searches against targets whose true difference and capacity are known, seed after seed.</summary>
[CollectionDefinition(DisableParallelization = true)] // It takes all processors.
public sealed class SeriesOracleTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Duration", "Slow")]
    public void Comparisons_KnownDifference_EndWithItsExitCode() =>
        Check(ComparisonCase.Kinds * Seeds.Count(few: 1, many: 20), seed => ComparisonCase.Draw(seed).FindFault(seed));

    [Fact]
    [Trait("Duration", "Slow")]
    public void Searches_KnownCapacity_FindItOrNameTheLimitOfTheTest() =>
        Check(SearchCase.Kinds * Seeds.Count(few: 1, many: 20), seed => SearchCase.Draw(seed).FindFault(seed));

    [Fact]
    public void Comparisons_EqualBuilds_RaiseAtMostFiveAlarmsInHundred()
    {
        var seeds = Seeds.Count(few: 4, many: 200);

        // Some seeds raise an alarm by chance, so these are always the same.
        var alarms = Find(0, seeds, seed => ComparisonCase.DrawEqual(seed).FindFault(seed));

        output.WriteLine($"{alarms.Count} alarms in {seeds} comparisons.");
        Assert.True(alarms.Count <= seeds / 20, string.Join('\n', alarms));
    }

    private static void Check(int seeds, Func<int, string?> findFault)
    {
        var first = Seeds.First(0);
        var faults = Find(first, seeds, findFault);
        Assert.True(faults.Count == 0, string.Join('\n', faults.Append(Seeds.HowToRepeat(first))));
    }

    private static List<string> Find(int first, int seeds, Func<int, string?> findFault)
    {
        ConcurrentDictionary<int, string?> faults = [];
        var options = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.For(first, first + seeds, options, seed => faults[seed] = findFault(seed));
        return [.. from fault in faults where fault.Value is not null orderby fault.Key select $"Seed {fault.Key}: {fault.Value}"];
    }
}
