using System.CommandLine;
using Microsoft.OpenApi;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Turns the options and a document's security schemes into a login. The test names its credentials, and contains none.</summary>
internal sealed class ApiLogin(Dictionary<string, string> headers)
{
    private const string Authorization = "Authorization";

    private readonly Dictionary<string, string> _secretHeaders = headers.Keys.Where(IsSecret).ToDictionary(name => name, NameSecret);

    /// <summary>Gets the fields of each query that have a secret.</summary>
    public List<(string Name, Secret Secret)> InQuery { get; } = [];

    /// <summary>Gets what would log in, if the test doesn't; or null.</summary>
    public string? Advice { get; private set; }

    /// <summary>Gets the credentials of the rehearsal's headers.</summary>
    public IEnumerable<string> Values =>
        _secretHeaders.Select(one => headers.GetValueOrDefault(one.Key) ?? OneUser.FindSecret(one.Value) ?? "");

    /// <summary>Returns the name of the secret for a header or a field, such as <c>xApiKey</c> for <c>X-API-Key</c>.</summary>
    public static string NameSecret(string name)
    {
        var words = string.Concat(name.Take(60).Select(c => char.IsAsciiLetterOrDigit(c) ? char.ToLowerInvariant(c) : ' '))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries).DefaultIfEmpty("key");
        return string.Concat(words.Select((word, i) => i == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..]));
    }

    /// <summary>Completes the options of a login. The document's identity provider counts only if it is on the target.</summary>
    public static Problem? CompleteOptions(ParseResult parsed, OrcaOptions options, ApiDocument document, Uri target)
    {
        if (!parsed.Has(HttpOptions.Auth) && (parsed.Has(HttpOptions.Client) || parsed.Has(HttpOptions.Account)))
        {
            HttpOptions.Auth.Apply!(options, parsed.Has(HttpOptions.Client) ? "oauth2" : "basic");
        }

        if (!parsed.Has(HttpOptions.Client) || parsed.Has(HttpOptions.TokenUrl) || parsed.Has(HttpOptions.Authority))
        {
            return null;
        }

        var (address, scopes) = (
            from scheme in document.Logins.SelectMany(login => login)
            let flow = parsed.Has(HttpOptions.Account) ? scheme.Key.Flows?.Password : scheme.Key.Flows?.ClientCredentials
            where flow?.TokenUrl is not null
            select (new Uri(target, flow.TokenUrl!), scheme.Value)).FirstOrDefault();
        if (address is null || address.GetLeftPart(UriPartial.Authority) != target.GetLeftPart(UriPartial.Authority))
        {
            var named = address is null ? "no address" : $"{Redaction.ForDisplayOfAddress($"{address}")}, on another host,";
            return new($"The document names {named} for tokens.") { Advice = "Add --token-url or --authority." };
        }

        HttpOptions.TokenUrl.Apply!(options, address.AbsoluteUri);
        (parsed.Has(HttpOptions.Scope) ? [] : scopes).ForEach(scope => HttpOptions.Scope.Apply!(options, scope));
        return null;
    }

    /// <summary>Takes the first scheme whose secrets the environment has. Without a rehearsal, it needn't have them.</summary>
    public void Choose(ApiDocument document, bool rehearses)
    {
        var ways = document.Logins.Select(login => login.Keys.Select(PlaceOf).ToList()).Where(way => way is not [])
            .OrderBy(way => way.Exists(place => place.IsInQuery)).ToList();
        var chosen = ways.Append([(Name: Authorization, IsInQuery: false)])
            .FirstOrDefault(way => way.TrueForAll(one => OneUser.HasSecret(NameSecret(one.Name))));
        if (_secretHeaders.Count > 0 || (chosen ?? (rehearses ? null : ways.FirstOrDefault())) is not { } way)
        {
            var name = ways.FirstOrDefault()?[0].Name ?? Authorization;
            var value = name == Authorization ? "that header's whole value, such as 'Bearer TOKEN'" : "the key";
            Advice = _secretHeaders.Count > 0 ? null : $"Set Orca__Secrets__{NameSecret(name)} to {value}, or add --account or --client";
            return;
        }

        InQuery.AddRange(way.Where(one => one.IsInQuery).Select(one => (one.Name, new Secret(NameSecret(one.Name)))));
        way.FindAll(one => !one.IsInQuery).ForEach(one => _secretHeaders[one.Name] = NameSecret(one.Name));
    }

    public bool Sends(string name) => headers.Keys.Concat(_secretHeaders.Keys).Concat(InQuery.Select(one => one.Name))
        .Contains(name, StringComparer.OrdinalIgnoreCase);

    public HttpSettings ForTest(HttpSettings http) =>
        http with { Headers = headers.Where(one => !_secretHeaders.ContainsKey(one.Key)).ToDictionary(), SecretHeaders = _secretHeaders };

    public HttpSettings ForRehearsal(HttpSettings http) =>
        http with { Headers = headers, SecretHeaders = _secretHeaders.Where(one => !headers.ContainsKey(one.Key)).ToDictionary() };

    private static bool IsSecret(string header) => Credentials.IsName(header);

    private static (string Name, bool IsInQuery) PlaceOf(IOpenApiSecurityScheme scheme) => scheme switch
    {
        { Type: SecuritySchemeType.ApiKey, In: ParameterLocation.Cookie } => ("Cookie", false),
        { Type: SecuritySchemeType.ApiKey, In: ParameterLocation.Query, Name: [_, ..] name } => (name, true),
        { Type: SecuritySchemeType.ApiKey, Name: { } name } when HttpReader.IsToken(name) => (name, false),
        _ => (Authorization, false),
    };
}
