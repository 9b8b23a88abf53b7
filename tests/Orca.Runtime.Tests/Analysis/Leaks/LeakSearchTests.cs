using System.Text.Json.Nodes;
using Orca.Analysis.Leaks;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Analysis.Leaks;

public sealed class LeakSearchTests
{
    private const long Base = 20 << 20;

    [Fact]
    public void Search_SeededLeaksWithNoiseAndCaches_FindsTheirSize() => Seeds.Each(1, Seeds.Count(300, 5_000), seed =>
    {
        var random = new Random(seed);
        var (leak, expiring, noise) = (200 * Math.Pow(100, random.NextDouble()), random.Next(2) * random.Next(9_000), random.Next(15_000));

        var search = Run((sent, sinceRest) => (leak * sent) + (expiring * sinceRest) + random.Next(noise));

        Assert.Equal(LeakResult.Leaks, search.Result);
        Assert.InRange(search.BytesPerRequest!.Value, 0.74 * leak, 1.35 * leak);
    });

    // A cache that still fills after the first rest, 3,020 requests in, can't be told from a leak.
    [Fact]
    public void Search_SeededHealthyServices_NeverAccuses() => Seeds.Each(1, Seeds.Count(300, 5_000), seed =>
    {
        var random = new Random(seed);
        var (bound, expiring, noise) = (random.Next(3_020), random.Next(2) * random.Next(9_000), random.Next(80_000));

        var search = Run((sent, sinceRest) => (2_000.0 * Math.Min(sent, bound)) + (expiring * sinceRest) + random.Next(noise));

        Assert.NotEqual(LeakResult.Leaks, search.Result);
    });

    [Fact]
    public void Search_SeededLeaksUnderAnyNoise_NeverPasses() => Seeds.Each(1, Seeds.Count(300, 5_000), seed =>
    {
        var random = new Random(seed);
        var noise = random.Next(300_000);

        Assert.NotEqual(LeakResult.NoLeak, Run((sent, _) => (400.0 * sent) + random.Next(noise)).Result);
    });

    [Fact]
    public void Search_LevelHeap_EndsAfterFiveRoundsWithoutRestOrSnapshot()
    {
        var search = Run((sent, _) => 30.0 * sent, out var snapshots);

        Assert.Equal((LeakResult.NoLeak, 7, 0, 30.0), (search.Result, search.Rounds.Count, snapshots, search.BytesPerRequest));
    }

    [Fact]
    public void Search_Leak_RestsOnceAndTakesTwoSnapshots()
    {
        var search = Run((sent, _) => 2_000.0 * sent, out var snapshots);

        Assert.Equal((LeakResult.Leaks, 2, 2_000.0), (search.Result, snapshots, search.BytesPerRequest));
        Assert.Single(search.Rounds, round => round.Kind == LeakRoundKind.AfterRest);
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(3_400)]
    public void Search_CacheThatFillsUp_IsNoLeak(int bound) =>
        Assert.Equal(LeakResult.NoLeak, Run((sent, _) => 2_000.0 * Math.Min(sent, bound)).Result);

    [Theory]
    [InlineData(new[] { 678, 579, -212, 594, 593, 718, 227, 610, 640, 600, 620 }, LeakResult.Leaks)]
    [InlineData(new[] { 600, 600, 600, 600, -3_000, 600, 600 }, LeakResult.Leaks)]
    [InlineData(new[] { 600, 600, 600, 600, 600, 0, 600, -212, 600 }, LeakResult.Leaks)]
    [InlineData(new[] { 900, -900, 900, -900, 900, -900, -200, 600 }, LeakResult.CannotTell)]
    public void Search_DipOnASlowMachine_ContinuesWhileTheHeapRises(int[] growth, LeakResult result)
    {
        var search = new LeakSearch(isTimed: true);
        var heap = Base;
        for (var round = 0; search.Next is { } kind; round++)
        {
            heap += 500 * growth[Math.Clamp(round - 2, 0, growth.Length - 1)];
            search.Add(new(kind, 500, heap) { End = TimeSpan.FromSeconds(12.3 * (round + 1)) });
        }

        Assert.Equal(result, search.Result);
    }

    [Theory]
    [InlineData(0, LeakResult.NoLeak)]
    [InlineData(200, LeakResult.Leaks)]
    public void Search_ExpiringCacheBesideOneThatFillsLate_RestsAgain(int leak, LeakResult result)
    {
        var search = Run((sent, sinceRest) => (2_000 * Math.Min(sent, 3_000)) + (400 * sinceRest) + (leak * sent));

        Assert.Equal((result, leak), (search.Result, search.BytesPerRequest));
        Assert.Equal(2, search.Rounds.Count(round => round.Kind == LeakRoundKind.AfterRest));
    }

    [Fact]
    public void Search_LeakBesideACacheThatFillsLate_HasTheSizeOfTheLeak() =>
        Assert.Equal(348, Run((sent, _) => (348 * sent) + (261 * Math.Min(sent, 3_200))).BytesPerRequest);

    [Fact]
    public void Answer_SeveralHolders_SizesTheLargestAndSaysThatACacheMayStillFill()
    {
        KeptObjects orders = new("Shop.Order", "MemoryCache", 1_000, 348_000) { Requests = 1_000 };
        var wording = new LeakWording(Run((sent, _) => 609 * sent), new(new RunPlan { Name = "shop", Scenarios = [] }, null, null));

        var report = wording.Conclude(new() { Kept = [orders, orders with { Holder = "Audit", Bytes = 261_000 }] }, obstacle: null);

        Assert.Equal("Each request leaks 609 B. The largest part, 348 B, is one Order, retained by MemoryCache.", report.Sentence);
        Assert.Matches("may still be filling.*--iterations 2000", report.Notes[1]);
    }

    [Theory]
    [InlineData(null, 196_000, "one Order, retained by History")]
    [InlineData("BufferPool", 196_000, "one Order, retained by History")]
    [InlineData(null, 60_000, "one Byte[] for every 56 requests")]
    public void Answer_BuffersGainedMore_NamesTheObjectsIfTheyExplainTheLeak(string? pool, long bytes, string named)
    {
        KeptObjects buffers = new("System.Byte[]", pool, 18, 311_504) { Requests = 1_000 };
        KeptObjects orders = new("Order", "History", 1_000, bytes) { Requests = 1_000 };
        var wording = new LeakWording(Run((sent, _) => 200 * sent), new(new RunPlan { Name = "shop", Scenarios = [] }, null, null));

        var report = wording.Conclude(new() { Kept = [buffers, orders] }, obstacle: null);

        Assert.Equal($"Each request leaks 200 B: {named}.", report.Sentence);
    }

    [Fact]
    public void Search_ListThatDoublesItsArray_DoesNotPass() =>
        Assert.Equal(LeakResult.CannotTell, Run((sent, _) => 400 * Math.Pow(2, Math.Ceiling(Math.Log2(sent)))).Result);

    [Theory]
    [InlineData(0, 1_000, LeakResult.NoLeak)]
    [InlineData(200, 1_000, LeakResult.CannotTell)]
    [InlineData(200, 500, LeakResult.CannotTell)]
    public void Search_PoolShrinksInSteps_PassesOnlyIfTheHeapIsLevelBetweenThem(int leak, int every, LeakResult result) =>
        Assert.Equal(result, Run((sent, _) => (leak * sent) - (sent / every * 500_000)).Result);

    [Theory]
    [InlineData(-500, null, "Native memory grew by 5 kB for each request.")]
    [InlineData(400_000, "A round failed.", "If the service lacks memory, restart it, and try shorter rounds, such as --iterations 50.")]
    public void Answer_CannotTell_GivesTheLeadThatItHas(int growth, string? obstacle, string note)
    {
        var search = Run((sent, _) => growth * sent, out _, sent => 5_000 * sent);
        var wording = new LeakWording(search, new(new RunPlan { Name = "shop", Scenarios = [] }, null, null));

        Assert.Contains(note, wording.Conclude(new() { Name = "shop", Services = ["Shop"] }, obstacle).Notes);
    }

    [Fact]
    public void Search_NativeMemoryGrows_SaysSoUnlessItEnds()
    {
        Assert.Equal(LeakResult.NativeGrowth, Run((_, _) => 0, out _, sent => 5_000 * sent).Result);
        Assert.Equal(LeakResult.NoLeak, Run((_, _) => 0, out _, sent => 5_000 * Math.Min(sent, 4_000)).Result);
    }

    [Theory]
    [InlineData(1_000, "PriceCache", "Each request leaks 2.05 kB: one List<Cart.Line>, retained by PriceCache.")]
    [InlineData(250, null, "Each request leaks 2.05 kB: one List<Cart.Line> for every 4 requests.")]
    [InlineData(0, "<b>", "Each request leaks 2.05 kB: a growing List<Cart.Line>, retained by <b>.")]
    public void Answer_Leak_NamesWhatWasKeptAsText(long count, string? holder, string sentence)
    {
        KeptObjects kept = new("System.Collections.Generic.List`1[Shop.Cart+Line]", holder, count, 2_048_000) { Requests = 1_000 };
        var plan = new RunPlan { Name = "shop", Scenarios = [] };
        var wording = new LeakWording(Run((sent, _) => 2_048.0 * sent), new(plan, null, null));

        var answer =
            new LeakExperimentResult(wording.Conclude(new() { Name = "shop", Services = ["Shop"], Kept = [kept] }, obstacle: null));

        Assert.Equal((sentence, sentence), (answer.Sentence, answer.Summary.Headline));
        Assert.Null(Oracles.SummaryLaws.FindFault(answer));
        Assert.StartsWith("If that is a cache", answer.Summary.Advice, StringComparison.Ordinal);
        Assert.Equal("It was still growing after 3,020 requests and an idle minute.", answer.Notes[0]);
        Assert.Equal("leaks", (string?)JsonNode.Parse(answer.ToJson())!["result"]);
        Assert.DoesNotContain("retained by <b>", answer.ToHtml(), StringComparison.Ordinal);
        Assert.Contains("<polyline", answer.ToHtml(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("System.Byte[]", "Byte[]")]
    [InlineData("Entry[System.String,Shop.Order[]][]", "Entry<String,Order[]>[]")]
    [InlineData("<>c__DisplayClass3_0", "closure")]
    [InlineData("<RunAsync>d__3", "RunAsync call")]
    [InlineData("AsyncStateMachineBox`1[System.Int32,Shop.Worker+<RunAsync>d__3]", "Worker.RunAsync call")]
    public void Shorten_NameOfTheRuntime_ReadsAsInTheSource(string type, string name) => Assert.Equal(name, TypeNames.Shorten(type));

    private static LeakSearch Run(Func<long, long, double> heap) => Run(heap, out _);

    /// <summary>Tests a service whose heap follows from all its requests, and from those since its last rest.</summary>
    private static LeakSearch Run(Func<long, long, double> heap, out int snapshots, Func<long, long>? native = null)
    {
        var (search, sent, sinceRest) = (new LeakSearch(isTimed: false), 0L, 0L);
        for (snapshots = 0; search.Next is { } kind; snapshots += search.WantsSnapshot ? 1 : 0)
        {
            var requests = kind == LeakRoundKind.AfterRest || sent == 0 ? 20 : 500;
            (sent, sinceRest) = (sent + requests, (kind == LeakRoundKind.AfterRest ? 0 : sinceRest) + requests);
            search.Add(new(kind, requests, Base + (long)heap(sent, sinceRest)) { NativeBytes = Base + (native?.Invoke(sent) ?? 0) });
            Assert.InRange(search.Rounds.Count, 1, 2 * LeakSearch.MostRounds);
        }

        return search;
    }
}
