using System.CommandLine;
using System.Text;
using Microsoft.OpenApi;
using Orca.Hosting;
using Orca.Hosting.Commands;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Tool.Scripts;

namespace Orca.Tool.Apis;

/// <summary>Turns the options and a document's security schemes into a login. The test names its credentials, and contains none.</summary>
internal sealed class ApiLogin(Dictionary<string, string> headers, ApiDocument document)
{
    private const string Authorization = "Authorization";

    private readonly Dictionary<string, string> _secretHeaders = headers.Keys
        .Where(name => Credentials.IsName(name) || document.KeyNames.Contains(name, StringComparer.OrdinalIgnoreCase))
        .ToDictionary(name => name, NameSecret);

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
            let url = flow?.TokenUrl is { } own && Uri.TryCreate(target, own, out var whole) ? whole : null
            where url is not null
            select (url, scheme.Value)).FirstOrDefault();
        if (address is null || address.GetLeftPart(UriPartial.Authority) != target.GetLeftPart(UriPartial.Authority))
        {
            var named = address is null ? "no address" : $"{Redaction.ForDisplayOfAddress($"{address}")}, on another host,";
            return new($"The document names {named} for tokens.") { Advice = "Add --token-url or --authority." };
        }

        HttpOptions.TokenUrl.Apply!(options, address.AbsoluteUri);
        (parsed.Has(HttpOptions.Scope) ? [] : scopes).ForEach(scope => HttpOptions.Scope.Apply!(options, scope));
        return null;
    }

    /// <summary>Returns the headers of the request for the document, which can't know the schemes yet.</summary>
    public static Dictionary<string, string> ForDocument(ParseResult parsed, Dictionary<string, string> headers)
    {
        var login = parsed.Get(HttpOptions.Account) is { } account && account.Contains(':') && !parsed.Has(HttpOptions.Client)
            && parsed.Get(HttpOptions.Auth) is null or "basic"
            ? $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(account))}"
            : OneUser.FindSecret(NameSecret(Authorization));
        return login is null or "" || headers.ContainsKey(Authorization) ? headers : new(headers) { [Authorization] = login };
    }

    /// <summary>Takes the first scheme whose secrets the environment has. Without a rehearsal, it needn't have them.</summary>
    /// <param name="rehearses">Whether the reads are rehearsed.</param>
    /// <param name="hasAuth">Whether the options give the header <c>Authorization</c>.</param>
    public void Choose(bool rehearses, bool hasAuth)
    {
        var hasLogin = hasAuth || _secretHeaders.Count > 0;
        var ways = document.Logins.Where(login => login.Count > 0).Select(login => login.Keys.Select(PlaceOf).ToList())
            .OrderBy(way => way.Exists(place => place.IsInQuery)).Append([(Authorization, false)])
            .Select(way => way.FindAll(place => !Sends(place.Name) && !(hasAuth && place.Name == Authorization))).ToList();
        var hasSchemes = ways.Count > 1;
        var assumed = hasSchemes && !rehearses && !hasLogin ? ways[0] : null;
        if ((ways.Find(way => way.TrueForAll(IsSet)) ?? assumed) is not { } way)
        {
            var name = ways[0].Find(place => !IsSet(place)).Name;
            var value = name == Authorization ? "that header's whole value, such as 'Bearer TOKEN'" : "the key";
            Advice = $"Set Orca__Secrets__{NameSecret(name)} to {value}, or add --account or --client";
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

    private static bool IsSet((string Name, bool IsInQuery) place) => OneUser.HasSecret(NameSecret(place.Name));

    private static (string Name, bool IsInQuery) PlaceOf(IOpenApiSecurityScheme scheme) => scheme switch
    {
        { Type: SecuritySchemeType.ApiKey, In: ParameterLocation.Cookie } => ("Cookie", false),
        { Type: SecuritySchemeType.ApiKey, In: ParameterLocation.Query, Name: [_, ..] name } => (name, true),
        { Type: SecuritySchemeType.ApiKey, Name: { } name } when HttpReader.IsToken(name) => (name, false),
        _ => (Authorization, false),
    };
}
