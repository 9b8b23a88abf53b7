using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orca.Plans.FileFormat;

/// <summary>Reads the HTTP settings of a plan or a scenario.</summary>
internal static class HttpReader
{
    private const int MaxItems = 100;

    private static readonly (string Word, Version Value)[] Versions =
        [("1.1", HttpVersion.Version11), ("2", HttpVersion.Version20), ("3", HttpVersion.Version30)];

    public static PlanValue<Version> Version { get; } = new(
        ReadVersion,
        version => Array.Find(Versions, known => known.Value == version).Word ?? version.ToString(),
        $$"""{ "enum": [ "{{string.Join("\", \"", Versions.Select(version => version.Word))}}" ] }""");

    /// <summary>Gets the kind of the headers of some settings. <see cref="Read"/> adds those of a scenario to the plan's.</summary>
    public static PlanValue<HttpSettings> Headers { get; } = new((_, _) => null, WriteHeaders)
    {
        AreSame = (one, other) => one.Headers.Count == other.Headers.Count && one.Headers.All(other.Headers.Contains)
            && one.SecretHeaders.Count == other.SecretHeaders.Count && one.SecretHeaders.All(other.SecretHeaders.Contains),
    };

    /// <summary>Returns whether a text can name a header or a method (RFC 9110, section 5.6.2).</summary>
    public static bool IsToken(string text) => text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || "!#$%&'*+-.^_`|~".Contains(c));

    /// <summary>Returns whether a value has the form <c>{ "secret": … }</c>.</summary>
    public static bool NamesSecret(PlanNode value) => value.Members is [{ Key: "secret" }];

    /// <summary>Reads the section <c>http</c>. Its keys override those of the plan.</summary>
    public static HttpSettings Read(PlanSection parent, HttpSettings defaults)
    {
        if (parent.Section("http") is not { } section)
        {
            return defaults;
        }

        section.RejectUnknownKeys(PlanKeys.Http.Names);
        if (section.Has("certificateKey") && !section.Has("certificate") && defaults.Certificate is null)
        {
            section.AddMissing("certificate", "Name the certificate that the key belongs to.");
        }

        var (headers, secretHeaders) = ReadHeaders(section, defaults);
        var auth = AuthReader.Read(section, defaults.Auth);
        var http = PlanKeys.Http.Read(section, defaults with { Headers = headers, SecretHeaders = secretHeaders, Auth = auth });
        if (FindConflict(http) is { } conflict && conflict != FindConflict(defaults))
        {
            section.Problems.Add(section.Path, section.Node.Source, conflict, "Set http.version to 1.1.");
        }

        return http;
    }

    private static string? FindConflict(HttpSettings http) => http switch
    {
        { Version.Major: > 1, Auth.IsForConnections: true } => "NTLM and Negotiate don't work over HTTP/2 or HTTP/3",
        { Version.Major: > 2, ChoosesEnds: true } => "unixSocket, resolve, and sourceAddresses don't work over HTTP/3",
        _ => null,
    };

    public static string? ReadTrust(PlanSection section, string key) =>
        ReadText(section, key, HttpSettings.TrustAny, HttpSettings.TrustMachine);

    private static JsonObject WriteHeaders(HttpSettings http)
    {
        var json = new JsonObject(http.Headers.Select(header => KeyValuePair.Create(header.Key, (JsonNode?)header.Value)));
        foreach (var (name, secret) in http.SecretHeaders)
        {
            json[name] = PlanWriter.Parameter(new(null, secret));
        }

        return json;
    }

    private static string? ReadText(PlanSection section, string key, params string[] words) =>
        section.Text(key, PlanLimits.MaxTextLength) is { } text ? Array.Find(words, word => word.Equals(text, StringComparison.OrdinalIgnoreCase)) ?? text : null;

    // On the command line, a list is easier without brackets and quotes: http.expect=404,5xx.
    public static ImmutableArray<string>? ReadExpect(PlanSection section, string key)
    {
        if (section.Node.Find(key) is not { } value)
        {
            return null;
        }

        var statuses = new List<string>();
        foreach (var (item, path) in value.IsScalar ? [(value, section.PathOf(key))] : section.Items(key, MaxItems))
        {
            var texts = item.Text.Trim('[', ']').Split(',', Math.Max(1, MaxItems - statuses.Count), StringSplitOptions.TrimEntries);
            if (texts.All(text => StatusSet.Parse(text) is not null))
            {
                statuses.AddRange(texts);
            }
            else
            {
                section.AddWrongType(item, path, "a status", StatusSet.Advice);
            }
        }

        return [.. statuses];
    }

    private static (IReadOnlyDictionary<string, string> Plain, IReadOnlyDictionary<string, string> Secret) ReadHeaders(
        PlanSection parent, HttpSettings defaults)
    {
        if (parent.Section("headers") is not { } section)
        {
            return (defaults.Headers, defaults.SecretHeaders);
        }

        var headers = defaults.Headers.ToImmutableSortedDictionary(StringComparer.OrdinalIgnoreCase);
        var secrets = defaults.SecretHeaders.ToImmutableSortedDictionary(StringComparer.OrdinalIgnoreCase);

        // Layers can write one name in different cases. The latest layer wins.
        foreach (var (name, value) in section.Node.Members.OrderBy(header => header.Value.Source.Order))
        {
            var path = section.PathOf(name);
            if (!IsToken(name))
            {
                section.Problems.Add(path, value.Source, "This isn't a valid header name", "Write a name such as X-Tenant, without spaces or a colon.");
            }
            else if (name.ToLowerInvariant() is "content-length" or "transfer-encoding")
            {
                section.Problems.Add(path, value.Source, "This header follows from the body of each request", "Remove it.");
            }
            else if (NamesSecret(value))
            {
                (headers, secrets) = (headers.Remove(name), secrets.SetItem(name, section.Section(name)!.Text("secret") ?? ""));
            }
            else if (!value.IsScalar)
            {
                section.AddWrongType(value, path, "text", "To send a secret, write { \"secret\": \"name\" }.");
            }
            else if (value is not { Kind: JsonValueKind.String, Text.Length: > 0 } || section.ParseText(value, path, PlanLimits.MaxTextLength) is not null)
            {
                (headers, secrets) = (headers.SetItem(name, value.Text), secrets.Remove(name));
            }
        }

        if (headers.Count + secrets.Count is > MaxItems and var count)
        {
            section.Problems.Add(section.Path, section.Node.Source, $"{count} headers are more than the maximum of {MaxItems}");
        }

        return (headers, secrets);
    }

    public static string? ReadProxy(PlanSection section, string key)
    {
        var text = ReadText(section, key, HttpSettings.ProxyMachine, HttpSettings.ProxyNone);
        if (text is null or HttpSettings.ProxyMachine or HttpSettings.ProxyNone
            || (Uri.TryCreate(text, UriKind.Absolute, out var proxy) && proxy is { Scheme: "http" or "https" or "socks4" or "socks4a" or "socks5", Port: > 0 }))
        {
            return text;
        }

        // Without the text, which may have a password.
        section.Problems.Add(section.PathOf(key), section.Node.Find(key)!.Source, "This isn't the address of a proxy", "Write machine, none, or an address such as http://proxy.example:3128 or socks5://proxy.example:1080.");
        return null;
    }

    // On the command line, 2 is a number.
    private static Version? ReadVersion(PlanSection section, string key)
    {
        if (section.Node.Find(key) is not { } value)
        {
            return null;
        }

        foreach (var (word, version) in Versions)
        {
            if (value.IsScalar && value.Text == word)
            {
                return version;
            }
        }

        section.Problems.Add(section.PathOf(key), value.Source, "This isn't a known HTTP version", $"Use one of: {string.Join(", ", Versions.Select(version => version.Word))}.");
        return null;
    }
}
