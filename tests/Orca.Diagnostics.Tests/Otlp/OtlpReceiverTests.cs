using System.Buffers.Binary;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.IO.Compression;
using System.Net;
using Microsoft.Extensions.Time.Testing;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Otlp;
using Orca.TestKit;
using static Orca.Tests.Diagnostics.Otlp.Exports;

namespace Orca.Tests.Diagnostics.Otlp;

public sealed class OtlpReceiverTests : IAsyncDisposable
{
    private const string Token = "0123456789abcdef-token";
    private const string Grpc = "application/grpc", Protobuf = "application/x-protobuf", Json = "application/json";

    private static readonly Field[] OneSpan = Spans("shop", Span(2, 1, 2, "GET /products", 0, 1));

    private readonly FakeTimeProvider _clock = new(Start);
    private readonly StringWriter _console = new();
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly OtlpReceiver _receiver;

    public OtlpReceiverTests()
    {
        _receiver = new("127.0.0.1:0", Token, _console, _clock);
        _client.DefaultRequestHeaders.Add(OtlpReceiver.TokenHeader, Token);
    }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _receiver.DisposeAsync();
        await _console.DisposeAsync();
    }

    [Theory]
    [InlineData(OtlpExportProtocol.Grpc, MetricReaderTemporalityPreference.Cumulative)]
    [InlineData(OtlpExportProtocol.HttpProtobuf, MetricReaderTemporalityPreference.Delta)]
    [Trait("Duration", "Slow")]
    public async Task Receive_FromTheExporterOfDotNet_GivesItsSpansAndMetrics(
        OtlpExportProtocol protocol, MetricReaderTemporalityPreference preference)
    {
        var (model, source) = await StartRunAsync();
        using var activities = new ActivitySource($"{nameof(OtlpReceiverTests)}.{protocol}");
        using var meter = new Meter(activities.Name);
        var resource = ResourceBuilder.CreateEmpty().AddService("shop");
        using var traces = Sdk.CreateTracerProviderBuilder().SetResourceBuilder(resource).AddSource(activities.Name)
            .AddOtlpExporter(options => Configure(options, "traces")).Build();
        using var metrics = Sdk.CreateMeterProviderBuilder().SetResourceBuilder(resource).AddMeter(meter.Name)
            .AddOtlpExporter((options, reader) =>
            {
                Configure(options, "metrics");
                reader.TemporalityPreference = preference;
            }).Build();
        var calls = meter.CreateHistogram<double>("http.client.request.duration");
        meter.CreateUpDownCounter<int>("db.client.connection.count").Add(7, [new("db.client.connection.state", "used")]);
        meter.CreateObservableGauge("nodejs.eventloop.utilization", () => 0.5);

        var (began, parent) = (DateTimeOffset.UnixEpoch.AddYears(50), ActivityContext.Parse($"00-{TraceId}-0000000000000001-01", null));
        using (var server = activities.StartActivity("GET /products", ActivityKind.Server, parent, startTime: began)!)
        {
            server.SetEndTime(began.UtcDateTime.AddSeconds(1));
            using var query = activities.StartActivity("postgresql", ActivityKind.Client, server.Context, startTime: began)!;
            query.SetTag("db.query.text", "SELECT a FROM b WHERE c = 5").SetEndTime(began.UtcDateTime.AddSeconds(0.75));
        }

        Assert.True(traces.ForceFlush());
        for (var export = 0; export < 2; export++)
        {
            calls.Record(3);
            Assert.True(metrics.ForceFlush());
            _clock.Advance(TimeSpan.FromSeconds(1));

            // The exporter has the real clock, and the model ignores periods of under a millisecond.
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Ct);
        }

        var seen = await EndRunAsync(model, source);
        var service = Assert.Single(seen.Services);
        Assert.Equal(new(new(StepKind.Query, "shop", "SELECT a FROM b WHERE c = ?"), 0.75), seen.Requests[0].Steps[0]);
        Assert.Equal((7, 0.5), (service.Series[Signal.DatabaseUsed][^1].Mean, service.Series[Signal.EventLoop][^1].Mean));
        Assert.Equal(3, service.Total(Signal.HttpCalls, -1e6, 1e6), 0.01);

        void Configure(OtlpExporterOptions options, string kind)
        {
            options.Endpoint = new(protocol == OtlpExportProtocol.Grpc ? _receiver.Endpoint! : $"{_receiver.Endpoint}/v1/{kind}");
            (options.Protocol, options.Headers, options.TimeoutMilliseconds) = (protocol, $"{OtlpReceiver.TokenHeader}={Token}", 120_000);
        }
    }

    [Fact]
    public async Task Receive_SeveralRunsInEachFormat_GivesEachItsOwnSpansOnOnePort()
    {
        foreach (var (type, isCompressed) in new[] { Grpc, Protobuf, Json }.SelectMany(type => new[] { (type, false), (type, true) }))
        {
            var (model, source) = await StartRunAsync();
            var message = Encode(Spans($"{type} {isCompressed}", Span(2, 1, 2, "GET", 0, 1)), type == Json);

            Assert.Equal(type == Grpc ? 0 : 200, await SendAsync(type, isCompressed ? Gzip(message) : message, isCompressed));

            var seen = await EndRunAsync(model, source);
            Assert.Equal(($"{type} {isCompressed}", 1), (Assert.Single(seen.Services).Name, seen.Traces!.Arrived));
        }

        Assert.Single(_console.ToString().Split('\n'), line => line.Trim() == $"OTEL_EXPORTER_OTLP_ENDPOINT={_receiver.Endpoint}");
        Assert.DoesNotContain(Token, _console.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Grpc, null, 16)]
    [InlineData(Json, Token + "0", 401)]
    public async Task Receive_WithoutTheToken_TakesNothingAndSaysSo(string type, string? token, int expected)
    {
        var (model, source) = await StartRunAsync();
        _client.DefaultRequestHeaders.Clear();
        _client.DefaultRequestHeaders.Add(token is null ? "x-other" : OtlpReceiver.TokenHeader, token ?? Token);

        Assert.Equal(expected, await SendAsync(type, Encode(OneSpan, type == Json)));

        var nothing = $"No service sent spans or runtime metrics. Start it with OTEL_EXPORTER_OTLP_ENDPOINT={_receiver.Endpoint}.";
        Assert.Equal([Refusal.WrongToken.Text, nothing], (await EndRunAsync(model, source)).Gaps);
    }

    [Fact]
    public async Task Receive_OtherRequests_AreRefusedButLogsAreDropped()
    {
        var (model, source) = await StartRunAsync();

        Assert.Equal(200, await SendAsync(Protobuf, Encode(OneSpan, isJson: false), path: "/v1/logs"));
        Assert.Equal(404, await SendAsync(Protobuf, [], path: "/"));
        Assert.Equal(415, await SendAsync("text/plain", Encode(OneSpan, isJson: true)));
        _client.DefaultRequestHeaders.Add("Origin", "https://page.example");
        Assert.Equal(403, await SendAsync(Json, Encode(OneSpan, isJson: true)));

        Assert.Empty((await EndRunAsync(model, source)).Services);
    }

    [Theory]
    [InlineData(Grpc, false, 8)]
    [InlineData(Grpc, true, 8)]
    [InlineData(Protobuf, false, 413)]
    [InlineData(Protobuf, true, 413)]
    [Trait("Duration", "Slow")]
    public async Task Receive_TooLargeAsSentOrDecompressed_IsRefused(string type, bool isCompressed, int expected)
    {
        var (model, source) = await StartRunAsync();
        var message = new byte[OtlpServer.MaxMessage + 1];
        _client.DefaultRequestHeaders.ExpectContinue = type != Grpc;

        Assert.Equal(expected, await SendAsync(type, isCompressed ? Gzip(message) : message, isCompressed));

        Assert.Contains(Refusal.TooLarge.Text, (await EndRunAsync(model, source)).Gaps);
    }

    [Theory]
    [InlineData(Grpc, "", 3)]
    [InlineData(Json, "/v1/traces", 400)]
    [InlineData(Protobuf, "/v1/traces", 400)]
    [InlineData(Protobuf, "/v1/metrics", 400)]
    [InlineData(Json, "/v1/logs", 400)]
    [Trait("Duration", "Slow")]
    public async Task Receive_GzipThatIsCutAnywhere_IsRefused(string type, string path, int expected)
    {
        var (model, source) = await StartRunAsync();
        var whole = Gzip(Encode(OneSpan, type == Json));

        for (var length = 0; length < whole.Length; length++)
        {
            Assert.Equal((length, expected), (length, await SendAsync(type, whole[..length], isCompressed: true, path)));
        }

        Assert.Contains(Refusal.Invalid.Text, (await EndRunAsync(model, source)).Gaps);
    }

    [Fact]
    public async Task Fuzz_MutatedRequests_AreTakenOrRefusedAsInvalid()
    {
        var (model, source) = await StartRunAsync();
        await Seeds.EachAsync(0, Seeds.Count(90, 5_000), async seed =>
        {
            var random = new Random(seed);
            var (type, isCompressed) = (Fuzz.OneOf(random, Grpc, Protobuf, Json), random.Next(2) == 0);
            var message = Encode(OneSpan, type == Json);
            var mutated = ExportReaderTests.Mutate(random, isCompressed ? Gzip(message) : message, type == Json && !isCompressed);

            var status = await SendAsync(type, mutated, isCompressed);

            Assert.True(type == Grpc ? status is 0 or 3 : status is 200 or 400, $"Seed {seed}: {status}");
        });

        Assert.Contains(Refusal.Invalid.Text, (await EndRunAsync(model, source)).Gaps);
    }

    [Fact]
    public async Task Start_TakenPort_IsAProblem()
    {
        await StartRunAsync();
        await using var second = new OtlpReceiver(_receiver.Endpoint!, null, _console, _clock);

        var problem = await new OtlpSource(second, _clock).StartAsync(new(), null!, Ct);

        var taken = new Uri(_receiver.Endpoint!).Authority;
        Assert.StartsWith($"Orca can't receive OTLP on {taken}: ", problem!.What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://localhost:4317", null, "The address")]
    [InlineData("localhost", null, "The address")]
    [InlineData("localhost:70000", null, "The address")]
    [InlineData("localhost:4318/v1/traces", null, "The address")]
    [InlineData("collector.invalid:4317", null, "The address")]
    [InlineData("me:secret@localhost:4317", null, "The address")]
    [InlineData("127.0.0.1:0", "short", OtlpReceiver.TokenKey)]
    [InlineData("127.0.0.1:0", "0123456789abcdef,x=y", OtlpReceiver.TokenKey)]
    public async Task Start_BadAddressOrToken_IsAProblem(string address, string? token, string expected)
    {
        await using var receiver = new OtlpReceiver(address, token, _console, _clock);

        var problem = await new OtlpSource(receiver, _clock).StartAsync(new(), null!, Ct);

        Assert.StartsWith(expected, problem!.What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://localhost:4317", false)]
    [InlineData("http://[::1]:4317", false)]
    [InlineData("http://0.0.0.0:4317", true)]
    [InlineData("http://[::]:4317", true)]
    [InlineData("http://192.0.2.1:4317", true)]
    public void ChooseToken_BeyondLoopback_MakesOneThatIsPrinted(string address, bool needsToken)
    {
        var token = OtlpReceiver.ChooseToken(new(address), configured: null);

        Assert.Equal(needsToken ? 32 : null, token?.Length);
        var lines = OtlpReceiver.Explain(address, token, isConfigured: false);
        Assert.Equal(needsToken, lines.Contains($"  OTEL_EXPORTER_OTLP_HEADERS=x-orca-token={token}"));
    }

    private static byte[] Gzip(byte[] message)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest))
        {
            gzip.Write(message);
        }

        return compressed.ToArray();
    }

    private async Task<(TargetModel, OtlpSource)> StartRunAsync()
    {
        var (model, source) = (new TargetModel(), new OtlpSource(_receiver, _clock));
        Assert.Null(await source.StartAsync(model, null!, Ct));
        model.AddRequests([OtlpServiceTests.Request]);
        return (model, source);
    }

    private async Task<Observations> EndRunAsync(TargetModel model, OtlpSource source)
    {
        var completing = source.CompleteAsync(needsDetails: true, Ct);
        _clock.Advance(TimeSpan.FromSeconds(6));
        await completing;
        return model.Complete(Start);
    }

    /// <summary>Returns the status of gRPC or of HTTP.</summary>
    private async Task<int> SendAsync(string type, byte[] message, bool isCompressed = false, string path = "/v1/traces")
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, _receiver.Endpoint + path);
        if (type == Grpc)
        {
            request.RequestUri = new($"{_receiver.Endpoint}/opentelemetry.proto.collector.trace.v1.TraceService/Export");
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            request.Headers.Add("grpc-encoding", "gzip");
            message = [isCompressed ? (byte)1 : (byte)0, 0, 0, 0, 0, .. message];
            BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(1), message.Length - 5);
        }

        request.Content = new ByteArrayContent(message) { Headers = { ContentType = new(type) } };
        if (isCompressed && type != Grpc)
        {
            request.Content.Headers.ContentEncoding.Add("gzip");
        }

        using var response = await _client.SendAsync(request, Ct);
        var status = response.Headers.Concat(response.TrailingHeaders).FirstOrDefault(header => header.Key == "grpc-status").Value;
        return status is null ? (int)response.StatusCode : int.Parse(status.Single(), CultureInfo.InvariantCulture);
    }
}
