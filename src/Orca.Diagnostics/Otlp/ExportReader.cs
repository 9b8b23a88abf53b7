using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Otlp;

/// <summary>Reads the few fields of an OTLP export that the model needs.</summary>
internal sealed class ExportReader
{
    /// <summary>The most resources, scopes, metrics, points, spans, and attributes of one export.</summary>
    public const int MaxElements = 1_000_000;

    private const int Delta = 1, NoRecordedValue = 1;

    private static readonly string[] InstanceKeys = ["service.instance.id", "host.name", "container.id", "k8s.pod.name", "process.pid"];

    // The field of each kind of metric, and the field of its points' attributes.
    private static readonly (int Number, string Name, int Attributes, bool IsHistogram)[] MetricKinds =
        [(5, "gauge", 7, false), (7, "sum", 7, false), (9, "histogram", 9, true), (10, "exponentialHistogram", 1, true)];

    private readonly string[] _exportPorts;
    private int _elements;

    private ExportReader(int port) => _exportPorts = [port.ToString(CultureInfo.InvariantCulture), "4317", "4318"];

    /// <summary>Returns what each service has sent. Throws a <see cref="RefusalException"/> for an invalid export.</summary>
    /// <param name="kind">What the export has.</param>
    /// <param name="body">The message, not compressed.</param>
    /// <param name="isJson">Whether it is JSON instead of Protobuf.</param>
    /// <param name="port">The port to which it was sent, which tells the exporter's own requests from those of the service.</param>
    public static List<ServiceExport> Read(ExportKind kind, ReadOnlyMemory<byte> body, bool isJson, int port)
    {
        try
        {
            using var json = isJson ? JsonDocument.Parse(body) : null;
            return [.. new ExportReader(port).ReadServices(json is null ? OtlpMessage.Of(body) : OtlpMessage.Of(json.RootElement), kind)];
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or JsonException or InvalidOperationException)
        {
            throw new RefusalException(Refusal.Invalid);
        }
    }

    private static DateTimeOffset? Time(long? nanoseconds) =>
        nanoseconds > 0 ? DateTimeOffset.UnixEpoch.AddTicks(nanoseconds.Value / 100) : null;

    // Attributes can be long and secret, so only their hash is kept.
    private static long Hash(IEnumerable<string?> texts) =>
        BitConverter.ToInt64(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', texts))));

    private IEnumerable<ServiceExport> ReadServices(OtlpMessage request, ExportKind kind)
    {
        var isSpans = kind == ExportKind.Spans;
        foreach (var part in Each(request, 1, isSpans ? "resourceSpans" : "resourceMetrics"))
        {
            var resource = part.Messages(1, "resource").FirstOrDefault() is { } found ? ReadAttributes(found, 1) : [];
            var items = Each(part, 2, isSpans ? "scopeSpans" : "scopeMetrics")
                .SelectMany(scope => Each(scope, 2, isSpans ? "spans" : "metrics"));
            var export = new ServiceExport(
                resource.GetValueOrDefault("service.name", ""),
                Hash(InstanceKeys.Select(resource.GetValueOrDefault)),
                isSpans ? [.. items.Select(ReadSpan).OfType<ReceivedSpan>()] : [],
                isSpans ? [] : [.. items.SelectMany(ReadPoints)]);
            if (export.Spans.Count + export.Points.Count > 0)
            {
                yield return export;
            }
        }
    }

    private ReceivedSpan? ReadSpan(OtlpMessage span)
    {
        var (traceId, id, name) = (span.Id(1, "traceId"), span.Id(2, "spanId"), span.Text(5, "name") ?? "");
        if (traceId.Length != 32 || id.Length != 16 || Time(span.Integer(7, "startTimeUnixNano")) is not { } start
            || Time(span.Integer(8, "endTimeUnixNano")) is not { } end)
        {
            return null;
        }

        // Other drivers have no span for the wait for the pool, so the rules look for it in the gap before a query.
        if (name == "pg-pool.connect")
        {
            return null;
        }

        // OTLP counts the same kinds from 1.
        var kind = span.Integer(6, "kind") is >= 1 and <= 5 and var number ? (ActivityKind)(number - 1) : ActivityKind.Internal;
        var attributes = ReadAttributes(span, 9, TargetSpan.Attributes);
        return new(traceId, id, span.Id(4, "parentSpanId"), name, kind, start, end - start, attributes);
    }

    private IEnumerable<MetricPoint> ReadPoints(OtlpMessage metric)
    {
        if (metric.Text(1, "name") is not { } name || !Instrument.IsKnown(name))
        {
            yield break;
        }

        var found = MetricKinds.SelectMany(kind => metric.Messages(kind.Number, kind.Name).Take(1), (kind, data) => (kind, data));
        foreach (var (kind, data) in found)
        {
            var isDelta = data.Integer(2, "aggregationTemporality") == Delta;
            foreach (var point in Each(data, 1, "dataPoints"))
            {
                var attributes = ReadAttributes(point, kind.Attributes);
                var value = kind.IsHistogram ? point.Real(5, "sum") : point.Real(4, "asDouble") ?? point.Integer(6, "asInt");
                var isStale = (point.Integer(kind.IsHistogram ? 10 : 8, "flags") & NoRecordedValue) == NoRecordedValue;
                if (!isStale && value is { } number && double.IsFinite(number) && Time(point.Integer(3, "timeUnixNano")) is { } time
                    && FindInstrument(name, attributes) is { } instrument)
                {
                    var series = Hash(attributes.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal).Prepend(name));
                    yield return new(instrument, series, Time(point.Integer(2, "startTimeUnixNano")), time, number, isDelta);
                }
            }
        }
    }

    private Instrument? FindInstrument(string name, Dictionary<string, string> attributes)
    {
        var port = attributes.GetValueOrDefault("server.port") ?? attributes.GetValueOrDefault("net.peer.port");
        var isExport = name.StartsWith("http.client.", StringComparison.Ordinal) && _exportPorts.Contains(port);

        // ZGC and Shenandoah report their concurrent cycles, which pause nothing, beside their pauses.
        var isConcurrent = attributes.GetValueOrDefault("jvm.gc.name", "").EndsWith(" Cycles", StringComparison.Ordinal);
        return isExport || isConcurrent ? null : Instrument.Find(name, attributes);
    }

    private Dictionary<string, string> ReadAttributes(OtlpMessage owner, int number, IReadOnlyList<string>? wanted = null)
    {
        Dictionary<string, string> attributes = [];
        foreach (var pair in Each(owner, number, "attributes"))
        {
            if (pair.Text(1, "key") is { } key && wanted?.Contains(key) != false
                && pair.Messages(2, "value").FirstOrDefault() is { } value)
            {
                var text = value.Text(1, "stringValue") ?? value.Integer(3, "intValue")?.ToString(CultureInfo.InvariantCulture);
                attributes[key] = text ?? (value.IsTrue(2, "boolValue") ? "true" : "");
            }
        }

        return attributes;
    }

    private IEnumerable<OtlpMessage> Each(OtlpMessage owner, int number, string name) => owner.Messages(number, name)
        .Select(element => ++_elements <= MaxElements ? element : throw new RefusalException(Refusal.TooLarge));
}

internal enum ExportKind
{
    Spans,
    Metrics,
    Logs,
}

/// <summary>What one process has sent in an export. Times are those of its clock.</summary>
/// <param name="Name">The name of its service, which is untrusted.</param>
/// <param name="Instance">Tells the processes of a service apart.</param>
/// <param name="Spans">Its spans.</param>
/// <param name="Points">Its values of the instruments that the model knows.</param>
internal sealed record ServiceExport(string Name, long Instance, IReadOnlyList<ReceivedSpan> Spans, IReadOnlyList<MetricPoint> Points);

/// <summary>The value of a sum or a gauge, or the sum of a histogram.</summary>
/// <param name="Instrument">Its instrument.</param>
/// <param name="Series">The hash of the instrument's name and the attributes.</param>
/// <param name="Start">The time from which it counts, or null.</param>
/// <param name="Time">The time at which it was read.</param>
/// <param name="Value">The value.</param>
/// <param name="IsDelta">Whether it is the change since the previous export.</param>
internal sealed record MetricPoint(
    Instrument Instrument, long Series, DateTimeOffset? Start, DateTimeOffset Time, double Value, bool IsDelta);
