using System.Globalization;
using System.Text.RegularExpressions;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Recognizes what a browser made, so that the test makes it again: times, new IDs, and the random values of OAuth.</summary>
internal sealed partial class MadeValues(IEnumerable<Exchange> requests)
{
    private readonly Dictionary<string, Value> _made = [];
    private readonly List<string> _verifiers = [.. requests.SelectMany(request => request.Values.ValuesOf("code_verifier"))];

    public Value? Known(string text) => _made.GetValueOrDefault(text);

    /// <summary>Returns how to make a value that no response had, or null.</summary>
    public Value? Make(Exchange request, Wanted wanted)
    {
        var (name, text) = (wanted.Name.ToLowerInvariant(), wanted.Text);
        if (name == "code_challenge")
        {
            var pkce = new Variable("pkce", new Computed(Function.NewPkce));
            var verifier = new Computed(Function.Verifier, pkce);
            _made[_verifiers.Find(each => PageUsers.ChallengeOf(each) == text) ?? text] = verifier;
            var isHashed = request.Values.ValueOf("code_challenge_method") == "S256";
            return isHashed ? new Computed(Function.Challenge, pkce) : verifier;
        }

        if (name is "state" or "nonce" && request.Values.ValueOf("response_type") is not "")
        {
            return Keep(wanted, Hex(32));
        }

        if (name == "traceparent")
        {
            return Value.Join("00-", Hex(32), "-", Hex(16), "-01");
        }

        return Time(text, request) ?? (NewId(request, wanted) is { } id ? Keep(wanted, id) : null);
    }

    // A value that is sent once needs no name.
    private Value Keep(Wanted wanted, Value made)
    {
        var texts = requests.SelectMany(request => request.Values.Concat(request.Headers).Append(new("", request.Address.AbsolutePath)))
            .Where(field => field.Name is not ("Referer" or "referer")).Select(field => field.Value);
        return texts.Count(text => text.Contains(wanted.Text)) == 1 ? made : _made[wanted.Text] = new Variable(wanted.Hint, made);
    }

    private static Computed Hex(int length) => length == 32 ? new(Function.NewGuidDigits) : new(Function.NewHex, length);

    // An ID that only reads, or that names the application, is a constant of a script.
    private static Computed? NewId(Exchange request, Wanted wanted)
    {
        var isOfRequest = OfRequest().IsMatch(wanted.Name);
        var isInsidePath = request.Address.AbsolutePath.TrimEnd('/').Contains($"/{wanted.Text}/");
        if (!isOfRequest && (!request.Writes || isInsidePath || Constant().IsMatch(wanted.Name) || Credentials.IsName(wanted.Name)))
        {
            return null;
        }

        if (Guid.TryParseExact(wanted.Text, "D", out _))
        {
            return new(Function.NewGuid);
        }

        var isRandom = Shapes.IsRandom(wanted.Text) && wanted.Text.Any(char.IsLetter) && !wanted.Text.AsSpan().ContainsAny("./:");
        return isRandom && (isOfRequest || Wanted.IsId(wanted.Name)) ? Hex(wanted.Text.Length) : null;
    }

    private static Value? Time(string text, Exchange request)
    {
        if (request.IsItsTimestamp(text))
        {
            return new Computed(text.Length == 10 ? Function.UnixSeconds : Function.UnixMilliseconds);
        }

        if (!IsoTime().IsMatch(text) || !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time)
            || !request.IsNear(time))
        {
            return null;
        }

        return Value.Join(new Computed(text.Contains('.') ? Function.IsoMilliseconds : Function.IsoSeconds), "Z");
    }

    [GeneratedRegex(@"idempoten|(request|correlation|trace|operation|mutation)[-_]?id", Shapes.AnyCase)]
    private static partial Regex OfRequest();

    [GeneratedRegex("client|tenant|app|site|subscription|query", Shapes.AnyCase)]
    private static partial Regex Constant();

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$")]
    private static partial Regex IsoTime();
}
