using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using Orca.Execution.Logins;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>Collects the credentials that requests have carried in their addresses, headers, cookies, and bodies.</summary>
internal sealed partial class RequestSecrets(bool withCookies)
{
    /// <summary>How much of a body is searched.</summary>
    public const int MaxBodyBytes = 64 * 1024;

    // From this length on, a text is unlikely to be a setting or a word.
    private const int LongValue = 16;

    public HashSet<string> Found { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds a request. Its body is an <see cref="HttpContent"/>, the parts of one, or null.</summary>
    public void AddRequest(Uri address, HttpRequestHeaders headers, object? body)
    {
        try
        {
            AddText(address.AbsoluteUri);
            foreach (var (name, values) in headers.NonValidated)
            {
                AddHeader(name, values.ToString());
            }

            AddBody(body);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The request belongs to the test, which may be changing it, and a JSON body runs the test's converters.
        }
    }

    public void AddHeader(string name, string value)
    {
        if (name.Equals("Cookie", StringComparison.OrdinalIgnoreCase))
        {
            foreach (var cookie in value.Split(';', StringSplitOptions.TrimEntries).Select(cookie => cookie.Split('=', 2)))
            {
                AddCookie(cookie[0], cookie[^1]);
            }

            return;
        }

        AddText(value);
        if (!Credentials.IsName(name))
        {
            return;
        }

        // The scheme helps to debug, so it stays.
        var words = value.Split(' ', 2, StringSplitOptions.TrimEntries);
        var credentials = words[0].Length <= LongValue ? words[^1] : value;
        Add(credentials);
        var decoded = new byte[credentials.Length];
        if (words[0].Equals("Basic", StringComparison.OrdinalIgnoreCase)
            && Convert.TryFromBase64String(credentials, decoded, out var length))
        {
            // Without a password, the user name is a key.
            var pair = Encoding.UTF8.GetString(decoded, 0, length).Split(':', 2);
            Add(pair[^1].Length > 0 ? pair[^1] : pair[0]);
        }
    }

    /// <summary>Adds a cookie, with one character for each byte. One that looks like a setting or an address is no secret.</summary>
    public void AddCookie(string name, string value)
    {
        value = Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(value.Trim('"')));
        var isRandom = value.Length >= LongValue || (value.Length >= 8 && value.Any(char.IsAsciiDigit));
        var isSecret = Credentials.IsName(name) || SessionName().IsMatch(name) || isRandom;
        if (withCookies && isSecret && !Address().IsMatch(Uri.UnescapeDataString(value)))
        {
            Add(value);
        }
    }

    public void Add(string secret)
    {
        // A server knows the decoded value, and of a signed one, such as "s:ID.signature", often only the ID.
        var plain = UnescapedText.Levels(secret).Last().Text;
        if (SecretMask.IsDistinctive(plain))
        {
            // Decoding has made a space of each plus, which has another Base64.
            Found.UnionWith([secret, Uri.UnescapeDataString(secret), CookieJar.ToBytes(plain), plain.Replace(' ', '+')]);
            Found.UnionWith(plain.Split('.', ':', '|').Where(piece => piece.Length >= LongValue));
        }
    }

    private void AddBody(object? body)
    {
        switch (body)
        {
            case IEnumerable<HttpContent> parts:
                foreach (var part in parts)
                {
                    AddPart(part);
                }

                break;
            case CountingContent counted:
                AddText(Encoding.UTF8.GetString(counted.Start));
                AddBody(counted.Bytes > counted.Start.Length || counted.Inner is MultipartContent ? counted.Inner : null);
                break;
            case HttpContent content:
                AddText(Read(content));
                break;
            default:
                break;
        }
    }

    private void AddPart(HttpContent part)
    {
        if (part.Headers.ContentDisposition?.Name is { } name && Credentials.IsName(name.Trim('"')))
        {
            Add(Read(part));
        }

        AddBody(part);
    }

    private void AddText(string text)
    {
        foreach (var part in Credentials.Find(text))
        {
            Add(text[part]);
        }
    }

    /// <summary>Returns the start of a body that can be read twice, or else nothing.</summary>
    private static string Read(HttpContent content)
    {
        if (content is not (ByteArrayContent or ReadOnlyMemoryContent or JsonContent))
        {
            return "";
        }

        using var start = new StartStream();
        Serialize(content, start, null, CancellationToken.None);
        return Charsets.Of(content).GetString(start.ToArray());
    }

    // The protected method, because CopyTo refuses a body that the test has disposed.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "SerializeToStream")]
    private static extern void Serialize(HttpContent content, Stream stream, TransportContext? context, CancellationToken ct);

    [GeneratedRegex("sess|sid$|auth", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SessionName();

    [GeneratedRegex("^(https?://|/[a-z0-9/._-]*$)", RegexOptions.ExplicitCapture)]
    private static partial Regex Address();

    private sealed class StartStream : MemoryStream
    {
        public override void Write(byte[] buffer, int offset, int count) =>
            base.Write(buffer, offset, Math.Min(count, MaxBodyBytes - (int)Length));

        public override void Write(ReadOnlySpan<byte> buffer) => base.Write(buffer[..Math.Min(buffer.Length, MaxBodyBytes - (int)Length)]);
    }
}
