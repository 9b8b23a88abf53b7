using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orca.Hosting.Connectors;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Hosting.Commands;

/// <summary>Checks that Redis answers before a command starts. A refused connection or password fails at the first attempt.</summary>
/// <remarks>On a busy machine, a handshake with a healthy server can time out. So a server that takes connections is tried again.</remarks>
internal static class RedisCheck
{
    private const int MaxAttempts = 5;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns a problem that names the server, or null.</summary>
    public static async Task<Problem?> RunAsync(Func<IHost> buildHost, CancellationToken ct)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var host = buildHost();
            var clock = host.Services.GetRequiredService<TimeProvider>();
            var began = clock.GetTimestamp();
            await using var connector = host.Services.GetRequiredService<ISwarmConnector>();
            var problem = await new SwarmOverview(connector.Store, connector.GetNames("default")).ReachAsync(ct).ConfigureAwait(false);
            if (problem is null || attempt == MaxAttempts)
            {
                return problem;
            }

            // A timer can fire a little early.
            var options = host.Services.GetRequiredService<IOptions<RedisOptions>>().Value;
            var hasTimedOut = clock.GetElapsedTime(began).Ticks >= 0.9 * Math.Min(options.ConnectTimeout.Ticks, options.Timeout.Ticks);
            if (!hasTimedOut || !await TakesConnectionsAsync(options, clock, ct).ConfigureAwait(false))
            {
                return problem;
            }
        }
    }

    private static async Task<bool> TakesConnectionsAsync(RedisOptions options, TimeProvider clock, CancellationToken ct)
    {
        var probes = new RedisClient(options, "orca").CreateConfiguration().EndPoints.Select(async endpoint =>
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            using var limit = new CancellationTokenSource(ProbeTimeout, clock);
            try
            {
                await socket.ConnectAsync(endpoint, limit.Token).ConfigureAwait(false);
                return true;
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                return false;
            }
        });
        return (await Task.WhenAll(probes).WaitAsync(ct).ConfigureAwait(false)).Contains(true);
    }
}
