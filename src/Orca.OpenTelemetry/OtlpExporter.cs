using System.Diagnostics.Metrics;
using System.Globalization;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Orca.Hosting.Telemetry;

namespace Orca.OpenTelemetry;

/// <summary>Sends a host's meter through OpenTelemetry's OTLP exporter.</summary>
/// <remarks>Counters are cumulative by default, so the next export makes up for one that failed.</remarks>
internal sealed class OtlpExporter(Uri address, IMeterFactory meters, TimeProvider clock) : IMetricsExporter, IDisposable
{
    private const string MetricsPath = "/v1/metrics";
    private const string Prefix = "OTEL_EXPORTER_OTLP_";

    // Prometheus rejects two samples in the same millisecond.
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(2);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly Lock _lock = new();
    private MeterProvider? _provider;

    public string Address => address.GetLeftPart(UriPartial.Path);

    public bool SendsDeltas { get; private set; }

    public Problem? Start()
    {
        try
        {
            lock (_lock)
            {
                _provider ??= Build();
                return null;
            }
        }
        catch (Exception e) when (e is ArgumentException or FormatException or NotSupportedException)
        {
            return new($"The OTLP exporter can't start: {e.Message}") { Advice = "Check the environment variables that begin with OTEL_." };
        }
    }

    public async Task<bool> ExportAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            await Task.Delay(Spacing, clock).ConfigureAwait(false);

            // The exporter blocks, and users can need the threads of the pool.
            return await Task.Factory.StartNew(() => _provider!.ForceFlush(), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _provider?.Dispose();

    private MeterProvider Build()
    {
        // These options read only the variables for all signals. Those for metrics override them.
        var options = new OtlpExporterOptions { Endpoint = address, Protocol = OtlpExportProtocol.Grpc };
        options.Headers = Read("METRICS_HEADERS") ?? options.Headers;
        options.TimeoutMilliseconds = ReadMilliseconds("METRICS_TIMEOUT") ?? options.TimeoutMilliseconds;
        options.Compression = ReadChoice<OtlpExportCompression>("METRICS_COMPRESSION") ?? options.Compression;
        var temporality = ReadChoice<MetricReaderTemporalityPreference>("METRICS_TEMPORALITY_PREFERENCE")
            ?? MetricReaderTemporalityPreference.Cumulative;
        SendsDeltas = temporality != MetricReaderTemporalityPreference.Cumulative;
        if ((Read("METRICS_PROTOCOL") ?? Read("PROTOCOL")) != "grpc")
        {
            var path = address.AbsolutePath.TrimEnd('/');
            options.Protocol = OtlpExportProtocol.HttpProtobuf;
            options.Endpoint = new UriBuilder(address) { Path = path.EndsWith(MetricsPath, StringComparison.Ordinal) ? path : path + MetricsPath }.Uri;
        }

        // Without an instance ID, a leader that takes over continues the run's series. So the gauges of the host, which name no run, stay out.
        return Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddService("orca", autoGenerateServiceInstanceId: false).AddEnvironmentVariableDetector())
            .AddMeter(OrcaTelemetry.Name)
            .AddView(Configure)
            .AddReader(new Reader(new OtlpMetricExporter(options)) { TemporalityPreference = temporality })
            .Build();
    }

    private MetricStreamConfiguration? Configure(Instrument instrument) => instrument.Name switch
    {
        _ when instrument.Meter.Scope != meters => MetricStreamConfiguration.Drop,
        "orca.members" or "orca.swarm.connected" => MetricStreamConfiguration.Drop,

        // Each endpoint has five quantiles, so this has room for as many endpoints as the counters have by default.
        "orca.endpoint.duration" => new() { CardinalityLimit = 10_000 },
        _ => null,
    };

    private static string? Read(string name) => Environment.GetEnvironmentVariable(Prefix + name)?.Trim() is [_, ..] text ? text : null;

    private static int? ReadMilliseconds(string name) => Read(name) switch
    {
        null => null,
        var text when int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number > 0 => number,
        _ => throw new FormatException($"{Prefix}{name} must be a number of milliseconds, such as 10000."),
    };

    private static T? ReadChoice<T>(string name)
        where T : struct, Enum => Read(name) switch
        {
            null => null,
            var text when text.All(char.IsAsciiLetter) && Enum.TryParse<T>(text, ignoreCase: true, out var choice) => choice,
            _ => throw new FormatException($"{Prefix}{name} must be one of {string.Join(", ", Enum.GetNames<T>()).ToLowerInvariant()}."),
        };

    // Each run has sent its last figures. Another export would only delay the end of the process if the collector is away.
    private sealed class Reader(OtlpMetricExporter otlp) : BaseExportingMetricReader(otlp)
    {
        protected override bool OnShutdown(int timeoutMilliseconds) => exporter.Shutdown(timeoutMilliseconds);
    }
}
