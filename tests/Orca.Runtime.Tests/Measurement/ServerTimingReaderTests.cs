using System.Globalization;
using Orca.Measurement;
using Orca.TestKit;

namespace Orca.Tests.Measurement;

public sealed class ServerTimingReaderTests
{
    [Theory]
    [InlineData("miss, db;dur=53, app;dur=47.2", "db=53 app=47.2")]
    [InlineData("cache;desc=\"Cache Read\";dur=23.2", "cache=23.2")]
    [InlineData("a;desc=\"x, b;dur=1 \\\" y\";dur=2", "a=2")]
    [InlineData(" a ; DUR = \"1e2\" ; dur=5 ,, b;dur=0", "a=100 b=0")]
    [InlineData("a;dur=-1, b;dur=NaN, c;dur=1e99, d;dur, ;dur=1, e;dur=5ms, f;dur=7, g;dur=\"8", "f=7")]
    [InlineData("ssr:route;dur=3,ssr:render;dur=40", "ssr:route=3 ssr:render=40")]
    [InlineData("db/read;dur=1, db (write) ;dur=2, db\u001b[2J;dur=3, db\u009b;dur=4", "db/read=1 db (write)=2")]
    [InlineData("", "")]
    public void Next_Header_GivesItsDurations(string header, string expected) => Assert.Equal(expected, Read(header));

    [Fact]
    public void Fuzz_WrittenMetrics_AreReadBack() => Fuzz.Run(500, random =>
    {
        var metrics = Enumerable.Range(0, random.Next(5)).Select(i => (Name: $"m-{i}", Time: Text(random.Next(100_000) / 100.0))).ToList();
        string Space() => Fuzz.OneOf(random, "", " ", "\t");
        string Other() => Fuzz.OneOf(random, "", ";x", ";desc=word", ";desc=\"a, b;dur=9\"", ";desc=\"\\\\\"", ";desc=\"\\\",\"");

        var header = string.Join(',',
            metrics.Select(one => $"{Space()}{one.Name}{Other()}{Space()};dur{Space()}={Space()}{one.Time}{Other()}"));

        Assert.Equal(string.Join(' ', metrics.Select(one => $"{one.Name}={one.Time}")), Read(header));
    });

    [Fact]
    public void Fuzz_MutatedHeader_GivesOnlyPrintableNamesWithPossibleTimes() => Fuzz.Run(2_000, random =>
    {
        var header = Fuzz.Mutate(random, "miss, db;dur=53, app;dur=47.2", "cache;desc=\"Cache, \\\"Read\";dur=23.2");
        for (var reader = new ServerTimingReader(header); reader.Next(out var name, out var time);)
        {
            Assert.Matches(@"\A(?! )[ -~-[,;]]+(?<! )\z", name.ToString());
            Assert.InRange(time, 0, 3_600_000_000_000);
        }
    });

    [Fact]
    public void ServerTiming_KnownNames_AddsUpRepeatedOnesAndAllocatesNothing()
    {
        var recorder = new ScenarioRecorder("shop", 3);
        var endpoint = recorder.Endpoints.NumberOf("GET /");
        recorder.ServerTiming(MeasuredPart.Measured, endpoint, "db;dur=3, db;dur=5");
        recorder.ServerTiming(MeasuredPart.Measured, endpoint, string.Join(',', Enumerable.Range(0, 99).Select(i => $"n{i};dur=1")));
        var withNewName = new Queue<string>(Enumerable.Range(0, 99).Select(i => $"db;dur=8, n0;dur=1, more{i};dur=1"));

        var allocated = Allocations.LeastOf(() => recorder.ServerTiming(MeasuredPart.Measured, endpoint, withNewName.Dequeue()));

        var measured = recorder.Cut().Measured;
        var timings = measured.Endpoints["GET /"].Timings;
        Assert.Equal((0, 16, 6, 8e6), (allocated, timings.Count, timings["db"].Times.Count, timings["db"].Times.Mean));
        Assert.Contains("more than 16 names", Assert.Single(measured.Notes).Value.Sample, StringComparison.Ordinal);
    }

    private static string Text(double milliseconds) => milliseconds.ToString(CultureInfo.InvariantCulture);

    private static string Read(string header)
    {
        List<string> metrics = [];
        for (var reader = new ServerTimingReader(header); reader.Next(out var name, out var time);)
        {
            metrics.Add($"{name}={Text(time / 1e6)}");
        }

        return string.Join(' ', metrics);
    }
}
