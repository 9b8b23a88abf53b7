using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Orca.Execution.Logins;

/// <summary>A server's challenge for Digest authentication (RFC 7616), which answers any number of requests. Thread-safe.</summary>
/// <remarks>
/// .NET's own Digest asks for a new challenge before each request, so the target would get twice the requests that browsers send.
/// </remarks>
internal sealed partial class DigestChallenge
{
    private readonly Dictionary<string, string> _fields = new(StringComparer.OrdinalIgnoreCase);
    private string? _firstClientNonce;
    private int _count;

    private DigestChallenge(string parameters)
    {
        // .NET reads the bytes of a header as Latin-1.
        foreach (Match field in Field().Matches(Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(parameters))))
        {
            _fields.TryAdd(field.Groups["name"].Value, Escape().Replace(field.Groups["value"].Value, "$1"));
        }
    }

    /// <summary>Gets whether the server has refused only the age of the last answer.</summary>
    public bool IsStale => IsOn("stale");

    private string Algorithm => _fields.GetValueOrDefault("algorithm", "MD5").ToUpperInvariant();

    private bool IsSupported => _fields.ContainsKey("realm") && _fields.ContainsKey("nonce")
        && Algorithm is "MD5" or "MD5-SESS" or "SHA-256" or "SHA-256-SESS"
        && _fields.GetValueOrDefault("qop", "auth").Split(',', StringSplitOptions.TrimEntries)
            .Contains("auth", StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the first challenge of a response that Orca can answer, or null.</summary>
    public static DigestChallenge? Find(HttpResponseMessage response) => response.Headers.WwwAuthenticate
        .Where(header => header.Scheme.Equals("Digest", StringComparison.OrdinalIgnoreCase))
        .Select(header => new DigestChallenge(header.Parameter ?? ""))
        .FirstOrDefault(challenge => challenge.IsSupported);

    /// <summary>Returns the value of <c>Authorization</c> for the next request.</summary>
    public string Answer(Account account, string method, string path, string clientNonce)
    {
        var (realm, nonce) = (_fields["realm"], _fields["nonce"]);
        var count = Interlocked.Increment(ref _count).ToString("x8", CultureInfo.InvariantCulture);
        var secret = Hash($"{account.Name}:{realm}:{account.Password}");
        if (Algorithm.EndsWith("-SESS", StringComparison.Ordinal))
        {
            // A server keeps the key of the first answer (RFC 2617, section 3.2.2.2), or makes it from each. This suits both.
            clientNonce = Interlocked.CompareExchange(ref _firstClientNonce, clientNonce, null) ?? clientNonce;
            secret = Hash($"{secret}:{nonce}:{clientNonce}");
        }

        // Without qop, the server follows RFC 2069.
        var counts = _fields.ContainsKey("qop");
        var response = Hash($"{secret}:{nonce}:{(counts ? $"{count}:{clientNonce}:auth:" : "")}{Hash($"{method}:{path}")}");
        string?[] fields =
        [
            $"username={Quote(IsOn("userhash") ? Hash($"{account.Name}:{realm}") : account.Name)}",
            $"realm={Quote(realm)}, nonce={Quote(nonce)}, uri={Quote(path)}, response={Quote(response)}",
            counts ? $"qop=auth, nc={count}, cnonce={Quote(clientNonce)}" : null,
            _fields.TryGetValue("algorithm", out var algorithm) ? $"algorithm={algorithm}" : null,
            _fields.TryGetValue("opaque", out var opaque) ? $"opaque={Quote(opaque)}" : null,
            IsOn("userhash") ? "userhash=true" : null,
        ];
        return $"Digest {string.Join(", ", fields.OfType<string>())}";
    }

    private static string Quote(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private bool IsOn(string name) => "true".Equals(_fields.GetValueOrDefault(name), StringComparison.OrdinalIgnoreCase);

    [SuppressMessage("Security", "CA5351", Justification = "The server chooses the algorithm.")]
    private string Hash(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return Convert.ToHexStringLower(
            Algorithm.StartsWith("MD5", StringComparison.Ordinal) ? MD5.HashData(bytes) : SHA256.HashData(bytes));
    }

    [GeneratedRegex("""\G[\s,]*(?<name>[\w*-]+)\s*=\s*("(?<value>(\\.|[^"\\])*)"|(?<value>[^\s,"]*))""", RegexOptions.ExplicitCapture)]
    private static partial Regex Field();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}
