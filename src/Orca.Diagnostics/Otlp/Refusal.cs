namespace Orca.Diagnostics.Otlp;

/// <summary>Why the receiver doesn't take an export. Exporters don't retry any of these.</summary>
/// <param name="HttpStatus">The status for HTTP.</param>
/// <param name="GrpcStatus">The status for gRPC.</param>
/// <param name="Text">The sentence for the exporter and for the report. It repeats nothing of the request.</param>
internal sealed record Refusal(int HttpStatus, int GrpcStatus, string Text)
{
    public static readonly Refusal Invalid = new(400, 3, "Orca rejected exports that weren't valid OTLP.");

    public static readonly Refusal WrongToken =
        new(401, 16, "Orca rejected exports without its token. Set OTEL_EXPORTER_OTLP_HEADERS for the service.");

    public static readonly Refusal FromBrowser = new(403, 7, "Orca rejected exports from a browser.");

    public static readonly Refusal WrongPath =
        new(404, 12, "Orca rejected requests to its receiver that weren't a POST to /v1/traces or /v1/metrics, or their gRPC calls.");

    public static readonly Refusal TooLarge =
        new(413, 8, "Orca rejected exports of more than 64 MiB or 1,000,000 elements. Send smaller batches.");

    public static readonly Refusal WrongFormat =
        new(415, 12, "Orca rejected exports in a format that it can't read. Send Protobuf or JSON, with gzip or without compression.");
}

internal sealed class RefusalException(Refusal refusal) : Exception(refusal.Text)
{
    public Refusal Refusal => refusal;
}
