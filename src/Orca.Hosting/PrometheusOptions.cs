namespace Orca.Hosting;

/// <summary>The Prometheus server of a leader, bound from the configuration section <c>Orca:Prometheus</c>.</summary>
/// <remarks>Anyone who can start a plan on this host can read what the login can.</remarks>
public sealed class PrometheusOptions
{
    /// <summary>The configuration section that these options are bound from.</summary>
    public const string Section = "Orca:Prometheus";

    /// <summary>Gets or sets the server's address, without <c>/api/v1</c>, such as <c>http://localhost:9090</c>. Default: none.</summary>
    public string? Url { get; set; }

    /// <summary>Gets or sets the user for basic authentication. Default: none.</summary>
    public string? User { get; set; }

    /// <summary>Gets or sets the password of <see cref="User"/>. Default: none.</summary>
    public string? Password { get; set; }

    /// <summary>Gets or sets a bearer token, in place of a user. Default: none.</summary>
    public string? Token { get; set; }

    /// <summary>Gets further headers of each request, such as <c>X-Scope-OrgID</c> for Mimir. Default: none.</summary>
    public IDictionary<string, string> Headers { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);

    internal bool IsSet => !string.IsNullOrWhiteSpace(Url);

    /// <summary>Says what is wrong with an address, after its name; null if nothing is.</summary>
    internal static string? CheckUrl(string text) => (Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null) switch
    {
        not { Scheme: "http" or "https", Query: "" } => "isn't the address of Prometheus. Write it as http://localhost:9090.",
        { UserInfo: not "" } => "has credentials. Set them in Orca__Prometheus__User and Orca__Prometheus__Password instead.",
        _ => null,
    };
}
