using System.Net;
using Microsoft.Extensions.Options;
using Orca.Hosting.Connectors;
using Orca.Swarm.Redis;
using StackExchange.Redis;

namespace Orca.Hosting.Drones;

/// <summary>Lets a drone accept code from a leader only over a Redis server that has a password or is on this machine.</summary>
internal sealed class AcceptFromLeaderRules(IOptions<RedisOptions> redis, HostConnection? shared = null) : IValidateOptions<OrcaOptions>
{
    public ValidateOptionsResult Validate(string? name, OrcaOptions options) => options.AcceptFromLeader && FindOpenServer() is { } open
        ? ValidateOptionsResult.Fail(
            $"Orca:AcceptFromLeader (--accept-from-leader) needs a Redis server with a password, or on loopback: anyone who reaches {EndPointCollection.ToString(open)} could run any code here. "
            + "Give the server a password, and set Orca:Redis:Password.")
        : ValidateOptionsResult.Success;

    private static bool IsLoopback(EndPoint endpoint) =>
        endpoint is IPEndPoint ip ? IPAddress.IsLoopback(ip.Address) : endpoint is not DnsEndPoint named || named.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    private EndPoint? FindOpenServer()
    {
        try
        {
            var (password, endpoints) = shared?.Get() is { } connection
                ? (ConfigurationOptions.Parse(connection.Configuration, ignoreUnknown: true).Password, connection.GetEndPoints(configuredOnly: true))
                : (redis.Value.Password, [.. redis.Value.Endpoints.Select(RedisClient.ParseEndpoint).OfType<EndPoint>()]);
            return string.IsNullOrEmpty(password) ? Array.Find(endpoints, endpoint => !IsLoopback(endpoint)) : null;
        }
        catch (OptionsValidationException)
        {
            // The host reports the options for Redis, and doesn't start.
            return null;
        }
    }
}
