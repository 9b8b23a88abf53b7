using System.IO.Compression;
using System.Text.Json;
using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Reporting;
using Orca.TestKit;

namespace Orca.Tests.Results;

public class StoredResultsTests
{
    [Fact]
    public void DecodeInterval_EncodedInterval_HasAllMeasurements()
    {
        var (run, interval) = Closed(steps: 3, iterations: 20);
        Assert.True(StoredResults.DecodeInterval(StoredResults.Encode(interval)).TryGet(out var stored, out _));
        Assert.True(SnapshotCodec.Decode(stored.Work).TryGet(out var measured, out _));

        Assert.Equal((0, TimeSpan.Zero, TimeSpan.FromSeconds(1), false), (stored.Interval.Number, stored.Interval.From, stored.Interval.To, stored.Interval.Correction));
        Assert.Equal(interval.Drones.AsEnumerable(), stored.Interval.Drones.AsEnumerable());
        var scenario = Assert.Single(measured.Scenarios);
        Assert.Equal(("pay", 12), (scenario.Name, scenario.Users));
        MergeChecks.Same(interval.Detail!.Measured[0], scenario.Measured);
        Assert.Equal(["Refused"], scenario.Measured.Errors.Keys);
        Assert.Null(scenario.Measured.Errors["Refused"].Sample);

        var ledger = new RunLedger(run.Started);
        ledger.Restore([StoredResults.Encode(interval)], []);
        Assert.Equal(Json(interval), Json(ledger.Intervals[0]));
        Assert.Equal(interval.Scenarios[0].ServiceHistogram.ToArray(), ledger.Intervals[0].Scenarios[0].ServiceHistogram.ToArray());
    }

    [Fact]
    public void Encode_SameInterval_GivesTheSameBytes()
    {
        var (_, interval) = Closed(steps: 3, iterations: 20);
        Assert.Equal(StoredResults.Encode(interval), StoredResults.Encode(interval));
    }

    [Fact]
    public void Encode_TwentySteps_TakesAFewKilobytes()
    {
        var (_, interval) = Closed(steps: 20, iterations: 50);
        Assert.InRange(StoredResults.Encode(interval).Length, 100, 4096);
    }

    [Fact]
    public void DecodeInterval_AnyByteChanged_ReturnsProblem()
    {
        var (_, interval) = Closed(steps: 3, iterations: 5);
        var bytes = StoredResults.Encode(interval);
        var original = Plain(bytes);
        for (var i = 0; i < bytes.Length; i++)
        {
            bytes[i] ^= 0x10;
            // The last byte has unused bits.
            Assert.True(!StoredResults.DecodeInterval(bytes).TryGet(out _, out _) || Plain(bytes).SequenceEqual(original), $"byte {i} of {bytes.Length}");
            bytes[i] ^= 0x10;
        }

        Assert.True(StoredResults.DecodeInterval(bytes).TryGet(out _, out _));
        Assert.False(StoredResults.DecodeInterval(bytes.AsMemory(0, bytes.Length - 8)).TryGet(out _, out _));
        Assert.False(StoredResults.DecodeInterval(default).TryGet(out _, out _));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Restore_ForgedBytes_KeepsTotals()
    {
        var (run, interval) = Closed(steps: 3, iterations: 20);
        var bytes = StoredResults.Encode(interval);
        Assert.True(StoredResults.DecodeInterval(bytes).TryGet(out var stored, out _));
        var final = run.Drones[0].Cut(2, final: true);
        Seeds.Each(1, 400, seed =>
        {
            var random = new Random(seed);
            ReadOnlyMemory<byte> element = seed % 2 == 0 ? Mangled(bytes, random) : StoredResults.Encode(stored with { Work = Mangled(stored.Work, random) });
            var ledger = new RunLedger(run.Started);
            ledger.Restore([element], []);
            ledger.Add(final);
            var report = ledger.Complete(new() { EndTime = run.Started.StartTime.AddSeconds(2), RunTime = TimeSpan.FromSeconds(2) });
            Assert.Equal(20, report.Totals.Started);
        });
    }

    [Fact]
    public void DecodeEvent_EncodedEvent_ReturnsEvent()
    {
        var happened = new RunEvent(RunEventKind.DroneLost, new(2026, 3, 1, 12, 0, 0, 123, TimeSpan.Zero), "µ is \"lost\".") { RunTime = TimeSpan.FromTicks(12_345_678), Drone = "d1" };

        Assert.True(StoredResults.DecodeEvent(StoredResults.Encode(happened)).TryGet(out var stored, out _));
        Assert.Equal(happened, stored);
        Assert.True(StoredResults.DecodeEvent(StoredResults.Encode(new RunEvent(RunEventKind.Phase, default, ""))).TryGet(out stored, out _));
        Assert.Equal(new(RunEventKind.Phase, default, ""), stored);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("""{"kind":"fiesta","time":"2026-03-01T12:00:00Z","text":"a"}""")]
    [InlineData("""{"kind":"phase","time":"2026-03-01T12:00:00Z"}""")]
    [InlineData("""{"kind":"phase","time":"2026-03-01T12:00:00Z","text":"a","runTime":9223372036854775807}""")]
    public void DecodeEvent_InvalidEvent_ReturnsProblem(string json) =>
        Assert.False(StoredResults.DecodeEvent(System.Text.Encoding.UTF8.GetBytes(json)).TryGet(out _, out _));

    [Fact]
    public void DecodeEvent_DamagedEvent_DoesNotThrow()
    {
        var bytes = StoredResults.Encode(new RunEvent(RunEventKind.DroneLost, DateTimeOffset.UnixEpoch, "lost") { RunTime = TimeSpan.FromSeconds(1), Drone = "d1" });
        Seeds.Each(1, 2000, seed =>
        {
            StoredResults.DecodeEvent(Mangled(bytes, new(seed))).TryGet(out _, out _);
        });
    }

    private static (FakeRun Run, RunInterval Interval) Closed(int steps, int iterations)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 10, 2)));
        var random = new Random(5);
        run.Drones[0].Users = 12;
        for (var i = 0; i < iterations; i++)
        {
            run.Drones[0].Iterate(1, 20 * Math.Exp(random.NextDouble()), error: i == 0 ? "Refused" : null, late: random.NextDouble());
            for (var step = 0; step < steps; step++)
            {
                run.Drones[0].Step($"a step named {step}", 1, 5 * Math.Exp(random.NextDouble()));
            }
        }

        run.Drones[0].SchedulingDelay(50, 0.1);
        return (run, Assert.Single(run.Report(1)));
    }

    private static byte[] Mangled(byte[] bytes, Random random)
    {
        var mangled = bytes[..random.Next(bytes.Length / 2, bytes.Length + 1)];
        if (random.Next(3) > 0)
        {
            mangled = [.. bytes];
        }

        for (var changes = random.Next(1, 4); changes > 0; changes--)
        {
            mangled[random.Next(mangled.Length)] = (byte)(random.Next(4) == 0 ? 0xFF : random.Next(256));
        }

        return mangled;
    }

    private static byte[] Plain(byte[] compressed)
    {
        using var zlib = new ZLibStream(new MemoryStream(compressed), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        zlib.CopyTo(plain);
        return plain.ToArray();
    }

    private static string Json(RunInterval interval) => JsonSerializer.Serialize(interval, ReportJsonContext.Default.RunInterval);
}
