using System.Text;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Otlp;
using Orca.TestKit;
using static Orca.Tests.Diagnostics.Otlp.Exports;

namespace Orca.Tests.Diagnostics.Otlp;

public sealed class ExportReaderTests
{
    private static readonly Field[] SomeSpans = Spans(
        "shop",
        Span(2, 1, 2, "GET /products", 0, 1),
        Span(3, 2, 3, "pg.query", 0, 0.25, ("db.system", "postgresql"), ("db.statement", "SELECT 1 FROM a WHERE b = 'secret'")),
        Span(4, 2, 3, "SELECT", 0.25, 0.5, ("db.system.name", "postgresql"), ("db.query.text", "SELECT c FROM d")),
        Span(5, 2, 3, "GET", 0.5, 0.75, ("http.method", "GET"), ("http://ignored", 1), ("http.url", "http://me:secret@stock/items/7")),
        Span(6, 2, 3, "POST", 0.75, 1, ("http.request.method", "POST"), ("url.full", "http://payments/charges?key=secret")),
        Span(7, 2, 3, "pg-pool.connect", 0, 0.1, ("db.system", "postgresql")));

    private static readonly Field[] SomeMetrics = Metrics(
        "shop",
        Metric("gauge", "nodejs.eventloop.utilization", 0.5),
        Metric("sum", "db.client.connection.count", 3L, ("db.client.connection.state", "used")),
        Metric("sum", "go.cpu.time", 2.0, ("go.cpu.state", "user")),
        Metric("sum", "go.cpu.time", 9.0, ("go.cpu.state", "idle")),
        Metric("sum", "jvm.memory.used", 100L, ("jvm.memory.type", "heap")),
        Metric("sum", "jvm.memory.used", 900L, ("jvm.memory.type", "non_heap")),
        Metric("histogram", "jvm.gc.duration", 0.25, ("jvm.gc.name", "ZGC Minor Pauses")),
        Metric("histogram", "jvm.gc.duration", 9.0, ("jvm.gc.name", "ZGC Minor Cycles")),
        Metric("exponentialHistogram", "http.client.request.duration", 1.5, ("server.port", 443)),
        Metric("exponentialHistogram", "http.client.request.duration", 9.0, ("server.port", 5_000)),
        Metric("sum", "shop.orders", 9L));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Read_SpansOfOldAndNewConventions_GivesMaskedQueriesAndCalls(bool isJson)
    {
        var export = Assert.Single(ExportReader.Read(ExportKind.Spans, Encode(SomeSpans, isJson), isJson, port: 5_000));

        Assert.Equal("shop", export.Name);
        Assert.All(export.Spans, span => Assert.Equal(TraceId, span.TraceId));
        var server = export.Spans[0];
        Assert.Equal((Start, TimeSpan.FromSeconds(1), "0000000000000001"), (server.Start, server.Duration, server.ParentId));
        Assert.Equal(
            [
                "Server GET /products", "Query SELECT ? FROM a WHERE b = ?", "Query SELECT c FROM d",
                "Call GET stock/items/{id}", "Call POST payments/charges",
            ],
            export.Spans.Select(span => TargetSpan.From("shop", span)).Select(span => $"{span.Kind} {span.Name}"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Read_MetricsOfEachKind_LeavesOutIdleTimeConcurrentCyclesAndExports(bool isJson)
    {
        var export = Assert.Single(ExportReader.Read(ExportKind.Metrics, Encode(SomeMetrics, isJson), isJson, port: 5_000));

        Assert.Equal(
            [
                (Signal.EventLoop, 0.5), (Signal.DatabaseUsed, 3), (Signal.Cpu, 2),
                (Signal.Heap, 100), (Signal.GcPause, 0.25), (Signal.HttpCalls, 1.5),
            ],
            export.Points.Select(point => (point.Instrument.Signal, point.Value)));
    }

    [Fact]
    public void Read_JsonWithHalfASurrogatePair_KeepsTheSpan()
    {
        var json = Encoding.UTF8.GetString(Encode(SomeSpans, isJson: true)).Replace("/products", @"/\ud83d", StringComparison.Ordinal);

        Assert.Equal(5, ExportReader.Read(ExportKind.Spans, Encoding.UTF8.GetBytes(json), isJson: true, port: 1)[0].Spans.Count);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Read_TooManyElements_IsRefused()
    {
        var emptyResources = Enumerable.Repeat<byte[]>([10, 0], ExportReader.MaxElements + 1).SelectMany(bytes => bytes).ToArray();

        var refused = Assert.Throws<RefusalException>(() => ExportReader.Read(ExportKind.Spans, emptyResources, isJson: false, port: 1));

        Assert.Same(Refusal.TooLarge, refused.Refusal);
    }

    [Fact]
    public void Fuzz_MutatedExports_AreRefusedOrGiveFiniteSeries()
    {
        var samples = (
            from sample in new[] { (Kind: ExportKind.Spans, Message: SomeSpans), (Kind: ExportKind.Metrics, Message: SomeMetrics) }
            from isJson in (bool[])[true, false]
            select (sample.Kind, isJson, Encode(sample.Message, isJson))).ToArray();

        Fuzz.Run(150, random =>
        {
            var model = new TargetModel();
            var service = new OtlpService(model, model.Watch("shop", "")!);
            var (kind, isJson, bytes) = Fuzz.OneOf(random, samples);
            model.AddRequests([OtlpServiceTests.Request]);
            for (var second = 0; second < 6; second++)
            {
                try
                {
                    var exports = ExportReader.Read(kind, Mutate(random, bytes, isJson), isJson, port: 1);
                    exports.ForEach(export => service.Take(export, Start.AddSeconds(second)));
                }
                catch (RefusalException e)
                {
                    Assert.Same(Refusal.Invalid, e.Refusal);
                }
            }

            service.Complete(Start.AddSeconds(6));
            var seen = model.Complete(Start);
            Assert.Equal(1, seen.Requests[0].Steps.Sum(step => step.Time), 1e-6);
            Assert.All(
                seen.Services[0].Series.Values.SelectMany(series => series),
                sample => Assert.True(sample is { Mean: >= 0 and <= double.MaxValue, Length: > 0, To: <= 6 }, $"{sample}"));
        });
    }

    internal static byte[] Mutate(Random random, byte[] sample, bool isJson)
    {
        if (isJson && random.Next(2) == 0)
        {
            return Encoding.UTF8.GetBytes(Fuzz.Mutate(random, Encoding.UTF8.GetString(sample)));
        }

        var bytes = sample.ToArray();
        for (var changes = random.Next(1, 5); changes > 0; changes--)
        {
            bytes[random.Next(bytes.Length)] = (byte)Fuzz.OneOf(random, 0, 0x7F, 0xFF, '0' + random.Next(10), random.Next(256));
        }

        return random.Next(10) == 0 ? bytes[..random.Next(bytes.Length)] : bytes;
    }
}
