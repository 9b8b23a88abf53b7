using System.Text;
using System.Text.RegularExpressions;

namespace Orca.Execution.Connections;

/// <summary>Watches the rounds of NTLM or Negotiate that .NET's handler makes for one request.</summary>
/// <remarks>
/// The handler returns only the last response. But it asks how to decode each header of each response, and writes the request's
/// headers anew in each round. So this class decodes two headers. It passes on the cookies of a challenge in time for the answer,
/// and hides a refusal of NTLM's first message, on which the handler would throw and leave its connection open.
/// </remarks>
internal sealed partial class Handshake : IDisposable
{
    private const string ChallengeHeader = "WWW-Authenticate";
    private const string Ntlm = "NTLM";
    private const string HiddenNtlm = "NT_M";

    private static readonly HttpRequestOptionsKey<Handshake> Key = new("Orca.Handshake");

    private readonly HttpRequestMessage _request;
    private readonly Action<IEnumerable<string>> _onChallenge;
    private readonly string? _own;
    private List<string>? _cookies;
    private string? _answer;
    private bool _isChallenge;

    /// <summary>Begins to watch a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="onChallenge">Gets the cookies that a challenge sets.</param>
    public Handshake(HttpRequestMessage request, Action<IEnumerable<string>> onChallenge)
    {
        (_request, _onChallenge) = (request, onChallenge);
        _own = _answer = ReadAuthorization(request);
        request.Options.Set(Key, this);
    }

    /// <summary>Gets whether the handler has answered a challenge.</summary>
    public bool HasBegun => ReadAuthorization(_request) != _own;

    public static string? ReadAuthorization(HttpRequestMessage request) =>
        request.Headers.NonValidated.TryGetValues("Authorization", out var values) ? values.ToString() : null;

    /// <summary>Serves as a handler's <see cref="SocketsHttpHandler.ResponseHeaderEncodingSelector"/>.</summary>
    public static Encoding? ChooseEncoding(string header, HttpRequestMessage request) =>
        header is "Set-Cookie" or ChallengeHeader && request.Options.TryGetValue(Key, out var handshake)
            ? new HeaderEncoding(handshake, header)
            : null;

    /// <summary>Gives the last response the challenges that the server sent.</summary>
    public static void Restore(HttpResponseMessage response)
    {
        if (response.Headers.NonValidated.TryGetValues(ChallengeHeader, out var values))
        {
            string[] sent = [.. values.Select(value => value.Replace(HiddenNtlm, Ntlm, StringComparison.Ordinal))];
            response.Headers.Remove(ChallengeHeader);
            response.Headers.TryAddWithoutValidation(ChallengeHeader, sent);
        }
    }

    public void Dispose() => ((IDictionary<string, object?>)_request.Options).Remove(Key.Key);

    private string Read(string header, string value)
    {
        // Each round has another answer.
        if (ReadAuthorization(_request) is var answer && answer != _answer)
        {
            (_answer, _isChallenge, _cookies) = (answer, false, null);
        }

        if (header == ChallengeHeader)
        {
            _isChallenge = true;
            value = HasBegun ? Refusal().Replace(value, HiddenNtlm) : value;
        }
        else
        {
            (_cookies ??= []).Add(value);
        }

        if (_isChallenge && _cookies is { } cookies)
        {
            _cookies = null;
            _onChallenge(cookies);
        }

        return value;
    }

    // NTLM without a second message: the signature in Base64, and the 32 bytes that even the shortest has.
    [GeneratedRegex(@"(?<=^|,\s*)(?i:NTLM)(?=$|[\s,])(?! +TlRMTVNTUAAC[A-Za-z0-9+/]{31})", RegexOptions.CultureInvariant)]
    private static partial Regex Refusal();

    /// <summary>Decodes Latin-1, as the handler would, and shows the text to the handshake, which keeps its length.</summary>
    private sealed class HeaderEncoding(Handshake handshake, string header) : Encoding
    {
        public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
        {
            handshake.Read(header, Latin1.GetString(bytes, byteIndex, byteCount)).CopyTo(chars.AsSpan(charIndex));
            return byteCount;
        }

        public override int GetCharCount(byte[] bytes, int index, int count) => count;

        public override int GetMaxCharCount(int byteCount) => byteCount;

        public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
            Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

        public override int GetByteCount(char[] chars, int index, int count) => count;

        public override int GetMaxByteCount(int charCount) => charCount;
    }
}
