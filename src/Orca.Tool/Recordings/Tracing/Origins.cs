using Orca.Tool.Recordings.Explaining;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Words;
using Orca.Tool.Scripts;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Where the values of a visit can come from: the person, the browser, a response, or the test's environment.</summary>
internal sealed class Origins(Journey journey, Recording recording, Learned evidence)
{
    private readonly Dictionary<string, Secret> _secrets = [];

    private readonly HashSet<string> _private =
    [
        .. recording.Exchanges.SelectMany(exchange => exchange.Cookies.Concat(exchange.SetCookies)).Select(cookie => cookie.Value)
            .Distinct().Where(cookie => cookie.Length >= 16 && Shapes.IsRandom(cookie)),
        .. (recording.Typed ?? []).ValuesOf("password").Where(password => !PersonalValues.IsOrdinary(password)),
    ];

    public PersonalValues Personal { get; } = new(journey);

    public MadeValues Made { get; } = new(journey.Steps.Select(step => step.Request));

    public Sources Sources => field ??= new(journey, Personal.Of);

    public Choices Choices => field ??= new(journey, Sources, evidence);

    /// <summary>Returns whether a value is a password or a session's cookie, which no test may contain.</summary>
    public bool IsPrivate(string name, string text) => _private.Contains(text) || Shapes.PasswordName().IsMatch(name)
        || (Credentials.IsName(name) && text.Length >= 6 && text is not "undefined" && !Shapes.WordsOf(name).Contains("signature"));

    public Secret SecretFor(string name, string text)
    {
        if (!_secrets.TryGetValue(text, out var secret))
        {
            var stem = string.Join('_', Shapes.WordsOf(name).TakeLast(4).DefaultIfEmpty("secret"));
            _secrets[text] = secret = new(_secrets.Values.Any(other => other.Name == stem) ? $"{stem}{_secrets.Count + 1}" : stem);
        }

        return secret;
    }
}
