using System.Buffers;
using System.Diagnostics;

namespace Orca.Execution.Http;

/// <summary>The <c>traceparent</c> header of W3C Trace Context.</summary>
internal sealed record TraceParent(string TraceId, string SpanId, bool IsSampled)
{
    public const string Header = "traceparent";

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789abcdef");

    /// <summary>Begins a sampled trace. Its IDs don't follow from the seed, because they must differ from run to run.</summary>
    public static TraceParent Create() =>
        new(ActivityTraceId.CreateRandom().ToHexString(), ActivitySpanId.CreateRandom().ToHexString(), IsSampled: true);

    /// <summary>Begins a trace that watchers send even after they have thinned out the others, which they do by the end of the ID.</summary>
    public static TraceParent CreateLasting()
    {
        var trace = Create();
        return trace with { TraceId = $"{trace.TraceId[..^3]}000" };
    }

    /// <summary>Returns the text of a request's header, or null.</summary>
    public static string? TextOf(HttpRequestMessage request) =>
        request.Headers.NonValidated.TryGetValues(Header, out var values) ? values.ToString() : null;

    /// <summary>Reads a header, or returns null if a server would ignore it.</summary>
    public static TraceParent? Parse(string? text)
    {
        // Later versions can add fields.
        if (text?.Trim(' ', '\t').Split('-', 5) is not [var version, var trace, var span, var flags, .. var more]
            || !IsHex(version, 2) || version == "ff" || (version == "00" && more.Length > 0)
            || !IsId(trace, 32) || !IsId(span, 16) || !IsHex(flags, 2))
        {
            return null;
        }

        return new(trace, span, IsSampled: (Convert.FromHexString(flags)[0] & 1) == 1);
    }

    public override string ToString() => $"00-{TraceId}-{SpanId}-{(IsSampled ? "01" : "00")}";

    private static bool IsHex(string text, int length) => text.Length == length && !text.AsSpan().ContainsAnyExcept(Digits);

    private static bool IsId(string text, int length) => IsHex(text, length) && text.AsSpan().ContainsAnyExcept('0');
}
