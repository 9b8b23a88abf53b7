using System.ComponentModel;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Orca.Elasticsearch;

public partial class ElasticsearchOptions
{
    internal const long DefaultSpoolLimit = 1L << 30;

    /// <summary>Gets or sets a token to send if there is neither an API key nor a user. Default: none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? BearerToken { get; set; }

    /// <summary>Gets or sets whether requests are compressed. Default: yes.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool Gzip { get; set; } = true;

    /// <summary>Gets or sets how the names of the data streams and the index end. Default: the swarm's name.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? Namespace { get; set; }

    /// <summary>Gets or sets the Kibana space, unless <see cref="Kibana"/> names one.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? KibanaSpace { get; set; }

    /// <summary>Gets or sets how long a request may take. Default: 30 s.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets or sets how long a run waits at its end for documents to be stored. Default: 30 s.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Drain { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets or sets how long new templates keep intervals. Default: 90 days.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Retention { get; set; } = TimeSpan.FromDays(90);

    /// <summary>Gets or sets how long new templates keep events. Default: 365 days.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan EventRetention { get; set; } = TimeSpan.FromDays(365);

    /// <summary>Gets or sets an option that has no effect any more: every run creates what is missing.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool SetUp { get; set; }

    /// <summary>Gets or sets an option that has no effect any more.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public long SpoolLimit { get; set; } = DefaultSpoolLimit;

    /// <summary>Use <see cref="Folder"/>. Default: the folder in which Orca 1.0 left its documents.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Spool
    {
        get => Folder ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".orca", "elasticsearch");

        // The configuration binder writes back what it has read.
        set => Folder = value == Spool ? Folder : value;
    }

    /// <summary>Gets the addresses of Kibana, including the space.</summary>
    internal string KibanaAddress => string.IsNullOrEmpty(KibanaSpace) || Kibana!.Contains("/s/", StringComparison.Ordinal)
        ? Kibana!
        : string.Join(',', Split(Kibana).Select(address => $"{address.TrimEnd('/')}/s/{Uri.EscapeDataString(KibanaSpace)}"));

    /// <summary>Returns the name under which a swarm's runs are stored.</summary>
    internal string GetStoredName(string swarm) => string.IsNullOrEmpty(Namespace) ? swarm : Namespace;

    internal void SetRetention(string path, JsonNode template) =>
        template["template"]?["lifecycle"]?["data_retention"] = $"{(long)Math.Ceiling((path.EndsWith("events", StringComparison.Ordinal) ? EventRetention : Retention).TotalDays)}d";

    private void ValidateLegacy(Action<string, string?> check)
    {
        check(nameof(Namespace), string.IsNullOrEmpty(Namespace) || ValidNamespace().IsMatch(Namespace) ? null : $"is '{Namespace}'. Use 1 to 80 of a-z, 0-9, '.', '_' and '-'");
        check(nameof(RequestTimeout), RequestTimeout.TotalSeconds is >= 0.1 and <= 600 ? null : $"is {RequestTimeout}, but it must be 100 ms to 10 minutes");
        check(nameof(Drain), Drain.TotalSeconds is >= 0 and <= 30 ? null : $"is {Drain}, but it must be 0 to 30 s");
        check(nameof(Retention), Retention.TotalDays >= 1 ? null : $"is {Retention}, but it must be at least a day");
        check(nameof(EventRetention), EventRetention.TotalDays >= 1 ? null : $"is {EventRetention}, but it must be at least a day");
    }

    [GeneratedRegex(@"^[a-z0-9][a-z0-9._-]{0,79}\z")]
    private static partial Regex ValidNamespace();
}
