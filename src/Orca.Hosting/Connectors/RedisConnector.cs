using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Swarm;
using Orca.Swarm.Redis;
using StackExchange.Redis;

namespace Orca.Hosting.Connectors;

/// <summary>Connects the leader and drones of this host to a swarm over Redis. They share one connection, which the first of them opens.</summary>
internal sealed class RedisConnector : ISwarmConnector
{
    // Reading the value validates it. The constructor doesn't read it, so that the host can report all invalid options at once.
    private readonly IOptions<RedisOptions> _options;
    private readonly Lazy<RedisConnection> _connection;

    public RedisConnector(IOptions<RedisOptions> options, ILoggerFactory loggers, TimeProvider clock, HostConnection? shared = null)
    {
        _options = options;
        _connection = new(() => new(
            _options.Value,
            $"orca-{Environment.MachineName}-{Environment.ProcessId}",
            clock,
            loggers.CreateLogger<RedisConnection>(),
            new Random(RandomNumberGenerator.GetInt32(int.MaxValue)),
            shared?.Get()));
    }

    public bool AcceptsOtherProcesses => true;

    public string Tenant => _options.Value.Tenant;

    public Problem? ConnectionProblem => _connection is { IsValueCreated: true, Value: { IsConnected: false } connection } ? connection.Away : null;

    public ISwarmStore Store => new RedisSwarmStore(_connection.Value);

    public PackageChunks Chunks => new(_connection.Value);

    public Mailboxes Mailboxes => new(_connection.Value);

    public ValueTask DisposeAsync() => _connection.IsValueCreated ? _connection.Value.DisposeAsync() : default;
}

/// <summary>Gets the Redis connection of the host, which also disposes it.</summary>
internal sealed class HostConnection(Func<IConnectionMultiplexer> get)
{
    private readonly Lazy<IConnectionMultiplexer> _connection = new(get);

    public IConnectionMultiplexer Get() => _connection.Value;
}
