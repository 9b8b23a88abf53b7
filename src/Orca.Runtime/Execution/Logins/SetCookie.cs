using System.Buffers;
using System.Globalization;
using System.Net;

namespace Orca.Execution.Logins;

/// <summary>Reads the header <c>Set-Cookie</c> by RFC 6265, sections 5.1 to 5.3. Each character stands for one byte.</summary>
internal static class SetCookie
{
    /// <summary>The most bytes of a name and its value.</summary>
    public const int MaxLength = 4096;

    private const string Blanks = " \t";

    private static readonly SearchValues<char> Controls = SearchValues.Create([.. Enumerable.Range(0, 128).Select(c => (char)c).Where(c => char.IsControl(c) && c != '\t')]);
    private static readonly SearchValues<char> DateDelimiters = SearchValues.Create("\t !\"#$%&'()*+,-./;<=>?@[\\]^_`{|}~");

    /// <summary>Returns the cookie that a response sets, or null and the reason why browsers ignore it.</summary>
    public static StoredCookie? Parse(ReadOnlySpan<char> header, Uri address, DateTimeOffset now, out string? reason)
    {
        var end = header.IndexOf(';') is >= 0 and var first ? first : header.Length;
        reason = !Split(header[..end], out var name, out var value) || name.IsEmpty ? "it has no name"
            : header.ContainsAny(Controls) ? "it contains a control character"
            : name.Length + value.Length > MaxLength ? $"it has more than {MaxLength} bytes"
            : null;
        if (reason is not null)
        {
            return null;
        }

        var cookie = Create(name.ToString(), value.ToString(), header[end..], address, now);
        reason = Check(cookie, address);
        return reason is null ? cookie : null;
    }

    /// <summary>Reads a date in any of the forms that servers write. Time zones are ignored.</summary>
    public static DateTimeOffset? ParseDate(ReadOnlySpan<char> text)
    {
        (int Hour, int Minute, int Second)? time = null;
        int? day = null, month = null, year = null;
        foreach (var range in text.SplitAny(DateDelimiters))
        {
            // A token is the first of these parts that it fits and that is still missing.
            var token = text[range];
            _ = TryFill(ref time, ParseTime(token)) || TryFill(ref day, ParseDigits(token, 1, 2, out _))
                || TryFill(ref month, ParseMonth(token)) || TryFill(ref year, ParseDigits(token, 2, 4, out _));
        }

        year += year < 70 ? 2000 : year < 100 ? 1900 : 0;
        return (year, month, day, time) is ( >= 1601 and int y, int m, >= 1 and int d, { Hour: < 24, Minute: < 60, Second: < 60 } t) && d <= DateTime.DaysInMonth(y, m)
            ? new(y, m, d, t.Hour, t.Minute, t.Second, TimeSpan.Zero)
            : null;
    }

    private static StoredCookie Create(string name, string value, ReadOnlySpan<char> attributes, Uri address, DateTimeOffset now)
    {
        var (domain, path, isSecure) = ("", (string?)null, false);
        DateTimeOffset? expires = null, maxAge = null;
        foreach (var part in attributes.Split(';'))
        {
            Split(attributes[part], out var attribute, out var text);
            if (Is(attribute, "Expires"))
            {
                expires = ParseDate(text) ?? expires;
            }
            else if (Is(attribute, "Max-Age"))
            {
                maxAge = ParseAge(text, now) ?? maxAge;
            }
            else if (Is(attribute, "Domain") && !text.IsEmpty)
            {
                domain = (text[0] == '.' ? text[1..] : text).ToString().ToLowerInvariant();
            }
            else if (Is(attribute, "Path"))
            {
                path = text.StartsWith('/') ? text.ToString() : null;
            }

            isSecure |= Is(attribute, "Secure");
        }

        return new(name, value, domain.Length == 0 ? address.IdnHost : domain, path ?? FolderOf(address.AbsolutePath))
        {
            IsHostOnly = domain.Length == 0,
            IsSecure = isSecure,
            Expires = maxAge ?? expires ?? DateTimeOffset.MaxValue,
        };
    }

    // The rules on Secure and on prefixes are later than the RFC; curl and browsers agree on them.
    private static string? Check(StoredCookie cookie, Uri address) =>
        !cookie.IsForHost(address) || (cookie.Domain != address.IdnHost && !cookie.Domain.Contains('.', StringComparison.Ordinal)) ? $"it is for the domain {cookie.Domain}"
        : cookie.IsSecure && !StoredCookie.IsSecureAddress(address) ? "it is marked Secure and didn't come over HTTPS"
        : cookie.Name.StartsWith("__Secure-", StringComparison.OrdinalIgnoreCase) && !cookie.IsSecure ? "its prefix requires Secure"
        : cookie.Name.StartsWith("__Host-", StringComparison.OrdinalIgnoreCase) && cookie is not { IsSecure: true, IsHostOnly: true, Path: "/" } ? "its prefix requires Secure, Path=/, and no Domain"
        : null;

    private static bool Split(ReadOnlySpan<char> pair, out ReadOnlySpan<char> name, out ReadOnlySpan<char> value)
    {
        var equals = pair.IndexOf('=');
        name = (equals < 0 ? pair : pair[..equals]).Trim(Blanks);
        value = equals < 0 ? [] : pair[(equals + 1)..].Trim(Blanks);
        return equals >= 0;
    }

    private static bool Is(ReadOnlySpan<char> text, string word) => text.Equals(word, StringComparison.OrdinalIgnoreCase);

    private static string FolderOf(string path) => path.LastIndexOf('/') is > 0 and var slash ? path[..slash] : "/";

    private static DateTimeOffset? ParseAge(ReadOnlySpan<char> text, DateTimeOffset now)
    {
        var digits = text.StartsWith('-') ? text[1..] : text;
        return digits.IsEmpty || digits.ContainsAnyExceptInRange('0', '9') ? null
            : text[0] == '-' ? DateTimeOffset.MinValue
            : int.TryParse(digits, CultureInfo.InvariantCulture, out var seconds) ? now.AddSeconds(seconds)
            : DateTimeOffset.MaxValue;
    }

    private static bool TryFill<T>(ref T? part, T? value)
        where T : struct => part is null && (part = value) is not null;

    private static (int, int, int)? ParseTime(ReadOnlySpan<char> token) =>
        ParseDigits(token, 1, 2, out token) is { } hour && token.StartsWith(':')
        && ParseDigits(token[1..], 1, 2, out token) is { } minute && token.StartsWith(':')
        && ParseDigits(token[1..], 1, 2, out _) is { } second ? (hour, minute, second) : null;

    private static int? ParseMonth(ReadOnlySpan<char> token) =>
        token.Length >= 3 && "jan feb mar apr may jun jul aug sep oct nov dec".AsSpan().IndexOf(token[..3], StringComparison.OrdinalIgnoreCase) is >= 0 and var at ? (at / 4) + 1 : null;

    private static int? ParseDigits(ReadOnlySpan<char> token, int min, int max, out ReadOnlySpan<char> rest)
    {
        var length = token.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : token.Length;
        rest = token[length..];
        return length >= min && length <= max ? int.Parse(token[..length], CultureInfo.InvariantCulture) : null;
    }
}

/// <summary>A cookie of a user. Each character of its name and value stands for one byte.</summary>
internal sealed record StoredCookie(string Name, string Value, string Domain, string Path)
{
    public bool IsHostOnly { get; init; }

    public bool IsSecure { get; init; }

    public DateTimeOffset Expires { get; init; }

    public static bool IsSecureAddress(Uri address) =>
        address.Scheme is "https" or "wss" || address.IsLoopback || address.IdnHost.EndsWith(".localhost", StringComparison.Ordinal);

    public bool IsFor(Uri address) => IsForHost(address) && IsForPath(address.AbsolutePath) && (!IsSecure || IsSecureAddress(address));

    public bool IsForHost(Uri address) => address.IdnHost is var host
        && (host == Domain || (!IsHostOnly && host.EndsWith(Domain, StringComparison.Ordinal) && host[^(Domain.Length + 1)] == '.' && !IPAddress.IsValid(host)));

    private bool IsForPath(string path) =>
        path.StartsWith(Path, StringComparison.Ordinal) && (path.Length == Path.Length || Path[^1] == '/' || path[Path.Length] == '/');
}
