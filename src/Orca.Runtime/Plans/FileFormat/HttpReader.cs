using System.Collections.Immutable;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Reads the HTTP settings of a plan or a scenario.</summary>
internal static class HttpReader
{
    private const int MaxItems = 100;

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

        section.RejectUnknownKeys(PlanKeys.Http);
        if (section.Has("certificateKey") && !section.Has("certificate") && defaults.Certificate is null)
        {
            section.AddMissing("certificate", "Name the certificate that the key belongs to.");
        }

        var (headers, secretHeaders) = ReadHeaders(section, defaults);
        var http = NetworkReader.Read(section, defaults) with
        {
            Auth = AuthReader.Read(section, defaults.Auth),
            Version = ReadVersion(section) ?? defaults.Version,
            Compression = section.Flag("compression") ?? defaults.Compression,
            Timeout = section.Time("timeout", TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(1)) ?? defaults.Timeout,
            Trust = ReadText(section, "trust", HttpSettings.TrustAny, HttpSettings.TrustMachine) ?? defaults.Trust,
            Connections = section.Word("connections", PlanKeys.Connections) ?? defaults.Connections,
            Expect = ReadExpect(section) ?? defaults.Expect,
            Headers = headers,
            SecretHeaders = secretHeaders,
            Reactor = section.Flag("reactor") ?? defaults.Reactor,
            DiscardBodies = section.Flag("discardBodies") ?? defaults.DiscardBodies,
            Assets = section.Flag("assets") ?? defaults.Assets,
            Redirects = section.Flag("redirects") ?? defaults.Redirects,
            NamedCookies = section.Word("cookies", PlanKeys.Cookies) ?? defaults.NamedCookies,
            Proxy = ReadProxy(section) ?? defaults.Proxy,
            Certificate = ReadText(section, "certificate") ?? defaults.Certificate,
            CertificateKey = ReadText(section, "certificateKey") ?? (section.Has("certificate") ? null : defaults.CertificateKey),
        };
        if (FindConflict(http) is { } conflict && conflict != FindConflict(defaults))
        {
            section.Problems.Add(section.Path, section.Node.Source, conflict, "Set http.version to 1.1.");
        }

        return http;
    }

    private static string? FindConflict(HttpSettings http) => http switch
    {
        { Version.Major: > 1, Auth.IsForConnections: true } => "NTLM and Negotiate don't work over HTTP/2 or HTTP/3",
        { Version.Major: > 2, HasRoutes: true } => "unixSocket, resolve, and sourceAddresses don't work over HTTP/3",
        _ => null,
    };

    private static string? ReadText(PlanSection section, string key, params string[] words) =>
        section.Text(key, PlanLimits.MaxTextLength) is { } text ? Array.Find(words, word => word.Equals(text, StringComparison.OrdinalIgnoreCase)) ?? text : null;

    // On the command line, a list is easier without brackets and quotes: http.expect=404,5xx.
    private static ImmutableArray<string>? ReadExpect(PlanSection section)
    {
        if (section.Node.Find("expect") is not { } value)
        {
            return null;
        }

        var statuses = new List<string>();
        foreach (var (item, path) in value.IsScalar ? [(value, section.PathOf("expect"))] : section.Items("expect", MaxItems))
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
        foreach (var (name, value) in section.Node.Members)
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

    private static string? ReadProxy(PlanSection section)
    {
        var text = ReadText(section, "proxy", HttpSettings.ProxyMachine, HttpSettings.ProxyNone);
        if (text is null or HttpSettings.ProxyMachine or HttpSettings.ProxyNone
            || (Uri.TryCreate(text, UriKind.Absolute, out var proxy) && proxy is { Scheme: "http" or "https" or "socks4" or "socks4a" or "socks5", Port: > 0 }))
        {
            return text;
        }

        // Without the text, which may have a password.
        section.Problems.Add(section.PathOf("proxy"), section.Node.Find("proxy")!.Source, "This isn't the address of a proxy", "Write machine, none, or an address such as http://proxy.example:3128 or socks5://proxy.example:1080.");
        return null;
    }

    // On the command line, 2 is a number.
    private static Version? ReadVersion(PlanSection section)
    {
        if (section.Node.Find("version") is not { } value)
        {
            return null;
        }

        foreach (var (word, version) in PlanKeys.HttpVersions)
        {
            if (value.IsScalar && value.Text == word)
            {
                return version;
            }
        }

        section.Problems.Add(section.PathOf("version"), value.Source, "This isn't a known HTTP version", $"Use one of: {string.Join(", ", PlanKeys.HttpVersions.Select(version => version.Word))}.");
        return null;
    }
}
