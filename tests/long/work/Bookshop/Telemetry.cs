#if NET10_0_OR_GREATER
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Bookshop;

/// <summary>Sends spans and metrics to the address in the variables of OpenTelemetry.</summary>
internal sealed class Telemetry : IDisposable
{
    private readonly TracerProvider _spans = Sdk.CreateTracerProviderBuilder()
        .SetSampler(new ParentBasedSampler(new AlwaysOffSampler()))
        .AddSource("Microsoft.AspNetCore", "System.Net.Http", "Npgsql").AddOtlpExporter().Build();

    private readonly MeterProvider _metrics = Sdk.CreateMeterProviderBuilder().AddMeter("System.Runtime").AddOtlpExporter().Build();

    public static Telemetry Start() => new();

    public void Dispose()
    {
        _spans.Dispose();
        _metrics.Dispose();
    }
}
#endif
