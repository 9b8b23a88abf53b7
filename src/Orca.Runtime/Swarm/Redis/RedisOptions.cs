namespace Orca.Swarm.Redis;

/// <summary>Configures the connection to Redis. Bound from the configuration section <c>Orca:Redis</c>.</summary>
public sealed class RedisOptions
{
    /// <summary>The configuration section that these options are bound from.</summary>
    public const string Section = "Orca:Redis";

    /// <summary>Gets the servers, each <c>host:port</c> or <c>host</c> (port 6379): one, or the nodes of one deployment. Default: none; at least one is needed.</summary>
    /// <remarks>Orca resolves the host names again for each new connection.</remarks>
    public IList<string> Endpoints { get; } = [];

    /// <summary>Gets or sets the name of the ACL user. Default: the server's default user.</summary>
    public string? User { get; set; }

    /// <summary>Gets or sets the password. Default: none.</summary>
    public string? Password { get; set; }

    /// <summary>Gets or sets the name under which Sentinel monitors the primary. The endpoints are then those of the Sentinels. Default: none.</summary>
    public string? ServiceName { get; set; }

    /// <summary>Gets or sets the password of the Sentinels' default user. Default: <see cref="User"/> and <see cref="Password"/> apply to them too.</summary>
    public string? SentinelPassword { get; set; }

    /// <summary>Gets or sets whether to connect by TLS. Default: only to Azure Managed Redis, and to Azure Cache on port 6380.</summary>
    public bool Tls
    {
        get => GivenTls ?? (Endpoints.Count > 0 && RedisClient.ImpliesTls(Endpoints));
        set => GivenTls = value;
    }

    /// <summary>Gets or sets the name that the server's certificate must be for. Default: the endpoint's host.</summary>
    public string? TlsHost { get; set; }

    /// <summary>Gets or sets the path of a PEM file with the certificate authorities to trust, instead of the machine's. Default: the machine's.</summary>
    public string? TlsAuthority { get; set; }

    /// <summary>Gets or sets the database's number, 0 or more. Default: 0.</summary>
    public int Database { get; set; }

    /// <summary>Gets or sets the tenant: a prefix for all of Orca's keys in Redis, so that teams can share a server. 1 to 40 of <c>a-z</c>, <c>0-9</c> and <c>-</c>. Default: none.</summary>
    public string Tenant { get; set; } = "";

    /// <summary>Gets or sets the time limit for connecting, 100 ms to 1 min. Default: 5 s.</summary>
    /// <remarks>On the command line, the default is 4 s.</remarks>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets or sets the time limit for each Redis command, 100 ms to 1 min. Default: 3 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>What <see cref="Tls"/> was set to, or null if it follows the endpoints.</summary>
    internal bool? GivenTls { get; set; }
}
