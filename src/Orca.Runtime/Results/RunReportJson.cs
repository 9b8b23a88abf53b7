using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orca.Results.Stored;

namespace Orca.Results;

/// <summary>Reads and writes reports as JSON, schema <c>orca.report/1</c>: camelCase, times in ISO 8601, durations in milliseconds.</summary>
public static class RunReportJson
{
    private static readonly ReportJsonContext Json = new(new(ReportJsonContext.Default.Options)
    {
        // People read reports, so don't escape µ and '.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    /// <summary>Writes a report as indented JSON.</summary>
    /// <param name="report">The report.</param>
    public static string Write(RunReport report) => JsonSerializer.Serialize(report, Json.RunReport);

    /// <summary>Writes a report as indented JSON in UTF-8.</summary>
    /// <param name="report">The report.</param>
    /// <param name="target">The stream to write to.</param>
    /// <param name="ct">Cancels the writing.</param>
    public static Task WriteAsync(RunReport report, Stream target, CancellationToken ct) => JsonSerializer.SerializeAsync(target, report, Json.RunReport, ct);

    /// <summary>Reads a report, and ignores unknown properties.</summary>
    /// <param name="json">The JSON text.</param>
    /// <returns>The report, or the problem if the JSON is invalid or has another schema.</returns>
    public static Outcome<RunReport> Read(string json) => ReportReader.Read(json);

    /// <summary>Reads a report without keeping its text in memory, and ignores unknown properties.</summary>
    /// <param name="source">The JSON, in UTF-8.</param>
    /// <param name="ct">Cancels the reading.</param>
    /// <returns>The report, or the problem if the JSON is invalid or has another schema.</returns>
    public static Task<Outcome<RunReport>> ReadAsync(Stream source, CancellationToken ct) => ReportReader.ReadAsync(source, ct);

    internal static void Write(RunInterval interval, Utf8JsonWriter target) => JsonSerializer.Serialize(target, interval, Json.RunInterval);
}

/// <summary>The JSON options for reports, schema <c>orca.report/1</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
    WriteIndented = true,
    NewLine = "\n",
    Converters =
    [
        typeof(MillisecondsConverter),
        typeof(CamelCaseConverter<Verdict>),
        typeof(CamelCaseConverter<InvalidCause>),
        typeof(CamelCaseConverter<LimitType>),
        typeof(CamelCaseConverter<GeneratorTrouble>),
        typeof(CamelCaseConverter<ShortfallKind>),
        typeof(CamelCaseConverter<RunEventKind>),
        typeof(CamelCaseConverter<SeriesKind>),
        typeof(CamelCaseConverter<Plans.WorkKind>), typeof(CamelCaseConverter<TableAccess>),
    ])]
[JsonSerializable(typeof(RunReport))]
[JsonSerializable(typeof(RunInterval))]
[JsonSerializable(typeof(RunEvent))]
[JsonSerializable(typeof(TargetWork))]
[JsonSerializable(typeof(Outputs.Files.Page.StoredPage))]
[JsonSerializable(typeof(string))]
internal sealed partial class ReportJsonContext : JsonSerializerContext;

/// <summary>Writes the members of an enumeration by name, in camel case.</summary>
internal sealed class CamelCaseConverter<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase, allowIntegerValues: false)
    where T : struct, Enum;

/// <summary>Writes durations in milliseconds, exact to the tick.</summary>
internal sealed class MillisecondsConverter : JsonConverter<TimeSpan>
{
    public override TimeSpan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        TimeSpan.FromTicks((long)Math.Round(reader.GetDecimal() * TimeSpan.TicksPerMillisecond));

    public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) =>
        writer.WriteNumberValue((decimal)value.Ticks / TimeSpan.TicksPerMillisecond);
}
