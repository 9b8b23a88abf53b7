using System.Collections.Immutable;
using System.Text;

namespace Orca.Plans;

/// <summary>Hides credentials in plans and rejected input: <c>https://user:password@host</c> becomes <c>https://***@host</c>.</summary>
internal static class Redaction
{
    private const int MaxDisplayLength = 60;

    public static string HideCredentials(string text) => Credentials.Hide(text);

    /// <inheritdoc cref="Credentials.FindNamed"/>
    public static string HideNamed(string text) => Credentials.Hide(text, Credentials.FindNamed(text));

    /// <summary>Makes text from outside safe to show in a message: short, on one line, and without credentials.</summary>
    public static string ForDisplay(string text)
    {
        var shown = HideCredentials(text.Length > PlanLimits.MaxTextLength ? text[..PlanLimits.MaxTextLength] : text);
        var runes = PlainText.Cut(shown, MaxDisplayLength).EnumerateRunes();
        return string.Concat(runes.Select(rune => Rune.IsControl(rune) || rune == Rune.ReplacementChar ? "?" : $"{rune}"));
    }

    /// <summary>Hides all that may be a user and a password in an address that can't be parsed.</summary>
    public static string ForDisplayOfAddress(string text)
    {
        var at = text.LastIndexOf('@');
        var start = text.IndexOf("://", StringComparison.Ordinal) is >= 0 and var scheme && scheme < at ? scheme + 3 : 0;
        return ForDisplay(at < 0 ? text : text[..start] + Credentials.Hidden + text[at..]);
    }

    /// <summary>Hides credentials in the target, headers, proxy, parameters, tags, and link of a plan.</summary>
    public static RunPlan HideCredentials(RunPlan plan) => HideCredentials(plan, [.. plan.ReplacedSecrets]);

    private static RunPlan HideCredentials(RunPlan plan, string[] secrets) => plan with
    {
        ReplacedSecrets = [],
        Target = plan.Target is null ? null : HideCredentials(plan.Target),
        Parameters = HideCredentials(plan.Parameters, secrets),
        Traces = plan.Traces is { Link: { } link } ? plan.Traces with { Link = HideNamed(link) } : plan.Traces,
        Tags = plan.Tags.ToImmutableSortedDictionary(tag => tag.Key, tag => HideInTag(tag.Key, tag.Value), plan.Tags.KeyComparer),
        Scenarios = [.. plan.Scenarios.Select(scenario =>
            scenario with { Http = HideCredentials(scenario.Http, secrets), Parameters = HideCredentials(scenario.Parameters, secrets) })],
    };

    /// <summary>Hides the whole value of a setting whose name is that of a credential, or else the credentials in it.</summary>
    public static string HideCredentials(string name, string value) =>
        value.Length > 0 && Credentials.IsName(name) && !bool.TryParse(value, out _)
            ? Credentials.Hidden
            : Credentials.Hide(value, [.. Credentials.Find(value), .. PathKeys.FindAtStart(value)]);

    private static string HideInTag(string name, string value) =>
        Credentials.IsName(name) ? HideCredentials(name, value) : HideNamed(value);

    private static string HideCredentials(string name, string value, string[] secrets) =>
        secrets.Contains(value) ? Credentials.Hidden : HideCredentials(name, value);

    private static HttpSettings HideCredentials(HttpSettings http, string[] secrets) => http with
    {
        Headers = http.Headers.ToImmutableSortedDictionary(
            pair => pair.Key, pair => HideCredentials(pair.Key, pair.Value, secrets), StringComparer.OrdinalIgnoreCase),
        Auth = http.Auth is null ? null : HideCredentials(http.Auth),
        Proxy = Uri.TryCreate(http.Proxy, UriKind.Absolute, out var proxy) && proxy.UserInfo.Length > 0 ? $"{proxy.Scheme}://{Credentials.Hidden}@{proxy.Authority}" : http.Proxy,
    };

    private static HttpAuth HideCredentials(HttpAuth auth) => auth with
    {
        Password = auth.Password is null ? null : Credentials.Hidden,
        ClientSecret = auth.ClientSecret is null ? null : Credentials.Hidden,
        TokenUrl = auth.TokenUrl is null ? null : HideCredentials(auth.TokenUrl),
        Fields = auth.Fields.ToImmutableSortedDictionary(
            pair => pair.Key, pair => HideCredentials(pair.Key, pair.Value), StringComparer.Ordinal),
    };

    // A user name such as "token=x" takes the host with it.
    private static Uri HideCredentials(Uri address) =>
        Uri.TryCreate(HideCredentials(address.OriginalString), UriKind.Absolute, out var hidden) ? hidden : new($"{address.Scheme}://{address.Authority}/");

    private static ImmutableSortedDictionary<string, ParameterValue> HideCredentials(
        ImmutableSortedDictionary<string, ParameterValue> parameters, string[] secrets) =>
        parameters.ToImmutableSortedDictionary(
            pair => pair.Key,
            pair => pair.Value.Text is null ? pair.Value : pair.Value with { Text = HideCredentials(pair.Key, pair.Value.Text, secrets) },
            parameters.KeyComparer);
}
