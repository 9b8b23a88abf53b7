using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Orca.Elasticsearch;

/// <summary>Where to store runs. Bound from the configuration section <c>Orca:Elasticsearch</c>.</summary>
public partial class ElasticsearchOptions
{
    /// <summary>The configuration section that these options are bound from.</summary>
    public const string Section = "Orca:Elasticsearch";

    /// <summary>Gets or sets the address of Elasticsearch or OpenSearch. Separate several nodes of one cluster with commas. Required.</summary>
    public string Url { get; set; } = "";

    /// <summary>Gets or sets an API key, as Kibana shows it or as <c>id:key</c>. Default: none.</summary>
    public string? ApiKey { get; set; }

    /// <summary>Gets or sets the user name, if you don't use an API key. Default: none.</summary>
    public string? UserName { get; set; }

    /// <summary>Gets or sets the user's password. Default: none.</summary>
    public string? Password { get; set; }

    /// <summary>Gets or sets a bearer token, which Orca sends if there is neither an API key nor a user. Default: none.</summary>
    public string? BearerToken { get; set; }

    /// <summary>Gets or sets a PEM file with the certificate authorities to trust instead of the system's. Default: the system's.</summary>
    public string? CaFile { get; set; }

    /// <summary>Gets or sets the SHA-256 fingerprint of a certificate in the server's chain, as Elasticsearch shows it when it starts. Orca then checks nothing else in the chain. Default: none.</summary>
    public string? Fingerprint { get; set; }

    /// <summary>Gets or sets the address of Kibana or OpenSearch Dashboards, for dashboards and for a link to each stored run. To use a Kibana space, add <c>/s/</c> and its name. Default: none.</summary>
    public string? Kibana { get; set; }

    /// <summary>Gets or sets the Kibana space, unless the address of Kibana names one. Default: none.</summary>
    public string? KibanaSpace { get; set; }

    /// <summary>Gets or sets the local folder in which Orca buffers a run's results until Elasticsearch has accepted them. Default: the folder for reports.</summary>
    public string? Folder { get; set; }

    /// <summary>
    /// Gets or sets how the names of the data streams and indexes end: 1 to 80 of <c>a-z</c>, <c>0-9</c>, <c>.</c>, <c>_</c>, and
    /// <c>-</c>.
    /// Default: the swarm's name.
    /// </summary>
    public string? Namespace { get; set; }

    /// <summary>
    /// Gets or sets how long intervals are kept, at least a day. It applies when Orca creates or updates its templates. Default: 90 days.
    /// </summary>
    public TimeSpan Retention { get; set; } = TimeSpan.FromDays(90);

    /// <summary>
    /// Gets or sets how long events are kept, at least a day. It applies when Orca creates or updates its templates. Default: 365 days.
    /// </summary>
    public TimeSpan EventRetention { get; set; } = TimeSpan.FromDays(365);

    /// <summary>Gets or sets whether Orca compresses its requests. Default: <c>true</c>.</summary>
    public bool Gzip { get; set; } = true;

    /// <summary>Gets or sets how long a request may take, from 100 ms to 10 minutes. Default: 30 s.</summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets or sets how long a run waits at its end for its documents to be stored, at most 30 s. Default: 30 s.</summary>
    public TimeSpan Drain { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the addresses of Kibana, including the space.</summary>
    internal string KibanaAddress => string.IsNullOrEmpty(KibanaSpace) || Kibana!.Contains("/s/", StringComparison.Ordinal)
        ? Kibana!
        : string.Join(',', Split(Kibana).Select(address => $"{address.TrimEnd('/')}/s/{Uri.EscapeDataString(KibanaSpace)}"));

    /// <summary>Returns what is wrong with the options. Doesn't connect to anything.</summary>
    internal IReadOnlyList<Problem> Validate()
    {
        List<Problem> problems = [];
        Check(nameof(Url), string.IsNullOrWhiteSpace(Url) ? "is empty. Set an address such as https://elastic.example:9200" : CheckAddress(Url));
        Check(nameof(Kibana), string.IsNullOrWhiteSpace(Kibana) ? null : CheckAddress(Kibana));
        Check(nameof(ApiKey), string.IsNullOrEmpty(ApiKey) || string.IsNullOrEmpty(UserName + Password) ? null : "and a user are both set. Set only one of them");
        Check(nameof(UserName), string.IsNullOrEmpty(UserName) == string.IsNullOrEmpty(Password) ? null : "needs Password, and the other way round. Set both");
        Check(nameof(Fingerprint), string.IsNullOrWhiteSpace(Fingerprint) || Fingerprint.Count(char.IsAsciiHexDigit) == 64 ? null : $"is '{Fingerprint}', but a SHA-256 fingerprint has 64 hexadecimal digits");
        try
        {
            Check(nameof(CaFile), string.IsNullOrWhiteSpace(CaFile) || ReadAuthorities().Count > 0 ? null : $"is '{CaFile}', which contains no certificate in PEM format");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            Check(nameof(CaFile), $"is '{CaFile}', which can't be read: {error.Message.TrimEnd('.')}");
        }

        var isName = string.IsNullOrEmpty(Namespace) || ValidNamespace().IsMatch(Namespace);
        Check(nameof(Namespace), isName ? null : $"is '{Namespace}'. Use 1 to 80 of a-z, 0-9, '.', '_' and '-'");
        Check(nameof(Retention), Retention.TotalDays >= 1 ? null : $"is {Retention}, but it must be at least a day");
        Check(nameof(EventRetention), EventRetention.TotalDays >= 1 ? null : $"is {EventRetention}, but it must be at least a day");
        var isTimeout = RequestTimeout.TotalSeconds is >= 0.1 and <= 600;
        Check(nameof(RequestTimeout), isTimeout ? null : $"is {RequestTimeout}, but it must be 100 ms to 10 minutes");
        Check(nameof(Drain), Drain.TotalSeconds is >= 0 and <= 30 ? null : $"is {Drain}, but it must be 0 to 30 s");
        return problems;

        void Check(string option, string? fault)
        {
            if (fault is not null)
            {
                problems.Add(new($"{Section}:{option} {fault}."));
            }
        }
    }

    /// <summary>Splits a list of addresses.</summary>
    internal static string[] Split(string addresses) => addresses.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    internal X509Certificate2Collection ReadAuthorities()
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPemFile(CaFile!);
        return authorities;
    }

    private static string? CheckAddress(string list) => Split(list).Select(address =>
        !Uri.TryCreate(address, UriKind.Absolute, out var uri) || uri.Scheme is not ("http" or "https") ? $"is '{address}', which isn't an http or https address"
        : uri.UserInfo.Length > 0 ? $"contains credentials for {uri.Host}. Set UserName and Password instead"
        : null).FirstOrDefault(fault => fault is not null);

    internal string GetFolder(string reports) => string.IsNullOrWhiteSpace(Folder) ? reports : Folder;

    /// <summary>Returns the name under which a swarm's runs are stored.</summary>
    internal string GetStoredName(string swarm) => string.IsNullOrEmpty(Namespace) ? swarm : Namespace;

    internal void SetRetention(string path, JsonNode template)
    {
        var retention = path.EndsWith("events", StringComparison.Ordinal) ? EventRetention : Retention;
        template["template"]?["lifecycle"]?["data_retention"] = $"{(long)Math.Ceiling(retention.TotalDays)}d";
    }

    [GeneratedRegex(@"^[a-z0-9][a-z0-9._-]{0,79}\z")]
    private static partial Regex ValidNamespace();
}
