using System.Globalization;

namespace Orca.Plans;

/// <summary>The outcomes of requests that a test expects, with one bit for each.</summary>
internal readonly record struct StatusSet(UInt128 ClientErrors, UInt128 ServerErrors, int Grpc, int Others = 0)
{
    /// <summary>Names a request that is canceled, or times out.</summary>
    public const string Timeout = "timeout";

    /// <summary>Names a request without a complete response, for whatever reason.</summary>
    public const string NoResponse = "no-response";

    public const string GraphQl = "graphql";

    public const string Advice =
        $"Write a status from 100 to 599, a class such as 4xx, a gRPC status such as grpc:NotFound, {Timeout}, {NoResponse}, or {GraphQl}.";

    // The lower bits of Others are the redirects, from 300 to 308.
    private const int RedirectBits = (1 << 9) - 1;
    private const int TimeoutBit = 1 << 9;
    private const int NoResponseBit = 1 << 10;
    private const int GraphQlBit = 1 << 11;

    public bool ContainsGraphQl => (Others & GraphQlBit) != 0;

    public static StatusSet operator |(StatusSet left, StatusSet right) => new(
        left.ClientErrors | right.ClientErrors, left.ServerErrors | right.ServerErrors, left.Grpc | right.Grpc, left.Others | right.Others);

    /// <exception cref="ArgumentException">A number isn't a status.</exception>
    public static StatusSet Of(ReadOnlySpan<int> statuses)
    {
        var set = default(StatusSet);
        foreach (var status in statuses)
        {
            set |= OfCode(status) ?? throw new ArgumentException($"{status} isn't a status. {Advice}", nameof(statuses));
        }

        return set;
    }

    /// <exception cref="ArgumentException">A text isn't a status.</exception>
    public static StatusSet Of(ReadOnlySpan<string> statuses)
    {
        var set = default(StatusSet);
        foreach (var status in statuses)
        {
            set |= Parse(status) ?? throw new ArgumentException($"'{status}' isn't a status. {Advice}", nameof(statuses));
        }

        return set;
    }

    /// <summary>Reads <c>404</c>, <c>5xx</c>, <c>grpc:NotFound</c>, <c>grpc:*</c>, or a word above. Any other text is null.</summary>
    public static StatusSet? Parse(ReadOnlySpan<char> text)
    {
        if (text.StartsWith(GrpcStatus.Prefix, StringComparison.OrdinalIgnoreCase))
        {
            var name = text[GrpcStatus.Prefix.Length..];
            return name is "*" ? new(0, 0, ~0) : GrpcStatus.CodeOf(name) is { } code ? new(0, 0, 1 << code) : null;
        }

        var word = text switch
        {
            Timeout => TimeoutBit,
            NoResponse => NoResponseBit | TimeoutBit,
            GraphQl => GraphQlBit,
            _ => 0,
        };
        if (word != 0)
        {
            return new(0, 0, 0, word);
        }

        return text is [var digit, 'x' or 'X', 'x' or 'X'] ? OfClass(digit - '0', UInt128.MaxValue)
            : text.Length == 3 && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var status) ? OfCode(status)
            : null;
    }

    /// <summary>Returns whether a status of 400 or more is in the set. Those above 599 belong to <c>5xx</c> (RFC 9110, section 15).</summary>
    public bool Contains(int status) => ((status < 500 ? ClientErrors >> (status - 400) : ServerErrors >> Math.Min(status - 500, 100)) & 1) != 0;

    public bool ContainsGrpc(int code) => ((Grpc >> code) & 1) != 0;

    public bool ContainsRedirect(int status) => status is >= 300 and <= 308 && ((Others >> (status - 300)) & 1) != 0;

    public bool ContainsMissing(bool isTimeout) => (Others & (isTimeout ? TimeoutBit : NoResponseBit)) != 0;

    private static StatusSet? OfCode(int status) => OfClass(status / 100, UInt128.One << (status % 100));

    private static StatusSet? OfClass(int hundreds, UInt128 bits) => hundreds switch
    {
        1 or 2 => default(StatusSet),
        3 => new(0, 0, 0, (int)(bits & RedirectBits)),
        4 => new(bits, 0, 0),
        5 => new(0, bits, 0),
        _ => null,
    };
}
