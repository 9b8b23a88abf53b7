using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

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

    /// <summary>Gets or sets a PEM file with the certificate authorities to trust instead of the system's. Default: the system's.</summary>
    public string? CaFile { get; set; }

    /// <summary>Gets or sets the SHA-256 fingerprint of a certificate in the server's chain, as Elasticsearch shows it when it starts. Orca then checks nothing else in the chain. Default: none.</summary>
    public string? Fingerprint { get; set; }

    /// <summary>Gets or sets the address of Kibana, for dashboards and for a link to each stored run. To use a Kibana space, add <c>/s/</c> and its name. Default: none.</summary>
    public string? Kibana { get; set; }

    /// <summary>Gets or sets the local folder in which Orca buffers a run's results until Elasticsearch has accepted them. Default: the folder for reports.</summary>
    public string? Folder { get; set; }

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

        ValidateLegacy(Check);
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
}
