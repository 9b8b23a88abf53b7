using System.Diagnostics;
using System.Globalization;
using Orca.Diagnostics.Model;
using Orca.Measurement;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Gives what happens in a circuit of Blazor Server to the traced action that its user began last. Not thread-safe.</summary>
/// <remarks>
/// Trace IDs don't tell that. Blazor begins a new trace for each handler, and a handler that awaits a dialog goes on in a later click.
/// But all spans inherit the <c>tracestate</c> of Orca's message, which names the user.
/// </remarks>
internal sealed class CircuitActions
{
    private const int MaxUsers = 100_000, MaxState = 32;

    private readonly Dictionary<string, string> _traces = [];

    /// <summary>Returns whether the spans of a source are those of handlers, which the action already stands for.</summary>
    public static bool IsOfBlazor(string source) => source.StartsWith("Microsoft.AspNetCore.Components", StringComparison.Ordinal);

    /// <summary>Returns whether a message to a hub belongs to a traced action.</summary>
    public static bool IsOfUser(Dictionary<string, string> fields) =>
        fields.GetValueOrDefault("State") is { Length: <= MaxState } user
        && user.StartsWith(TracedRequest.StateOfUser, StringComparison.Ordinal);

    /// <summary>Returns the trace of the action that a user began last, or null.</summary>
    public string? FindTrace(string state) => _traces.GetValueOrDefault(state);

    /// <summary>Takes the fields of a message to a hub. Returns its span if it begins a traced action.</summary>
    public ReceivedSpan? Begin(Dictionary<string, string> fields)
    {
        string Field(string name) => fields.GetValueOrDefault(name, "");

        var (user, trace) = (Field("State"), Field("TraceId"));
        if (!IsOfUser(fields) || _traces.GetValueOrDefault(user) == trace
            || !long.TryParse(Field("Start"), CultureInfo.InvariantCulture, out var start) || start <= 0 || start > DateTime.MaxValue.Ticks)
        {
            return null;
        }

        if (_traces.Count >= MaxUsers)
        {
            _traces.Clear();
        }

        _traces[user] = trace;
        var (at, tags) = (new DateTimeOffset(start, TimeSpan.Zero), new Dictionary<string, string>());
        return new(trace, Field("SpanId"), Field("ParentSpanId"), "circuit", ActivityKind.Server, at, Duration: default, tags)
        {
            Origin = SpanOrigin.Circuit,
        };
    }

    /// <summary>Sets the trace in the fields of a span or a query, if it is of a circuit, and returns them.</summary>
    public Dictionary<string, string> Assign(Dictionary<string, string> fields)
    {
        if (_traces.TryGetValue(fields.GetValueOrDefault("State", ""), out var trace))
        {
            fields["TraceId"] = trace;
        }

        return fields;
    }
}
