namespace Orca.Plans;

/// <summary>Makes requests to the target carry a sampled <c>traceparent</c> header: up to 50 a second in the swarm.</summary>
public sealed record TraceSettings
{
    /// <summary>Stands for the trace ID in <see cref="Link"/>.</summary>
    internal const string Id = "{id}";

    /// <summary>Gets the address of a trace in your viewer, such as <c>https://jaeger.example/trace/{id}</c>. Default: none.</summary>
    public string? Link { get; init; }

    /// <summary>Gets whether each endpoint gets an equal share of up to 200 traces a second. Counting work sets it. Default: no.</summary>
    public bool PerEndpoint { get; init; }

    /// <summary>Returns whether a text is an http or https address with a place for the trace ID.</summary>
    internal static bool IsLink(string text) =>
        text.Contains(Id, StringComparison.Ordinal) && IsWebAddress(text.Replace(Id, "0", StringComparison.Ordinal));

    /// <summary>Returns whether an address is safe to offer as a link.</summary>
    internal static bool IsWebAddress(string text) =>
        (text.StartsWith("http://", StringComparison.OrdinalIgnoreCase) || text.StartsWith("https://", StringComparison.OrdinalIgnoreCase))
        && Uri.TryCreate(text, UriKind.Absolute, out _);

    /// <summary>Returns the address of a trace, or null without a <see cref="Link"/>.</summary>
    internal string? LinkTo(string traceId) => Link?.Replace(Id, traceId, StringComparison.Ordinal);
}
