using Orca.Hosting.Connectors;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Diagnostics.Watching;

/// <summary>Where a leader and the watchers of a swarm meet.</summary>
internal sealed record WatchChannel(ISwarmStore Store, Mailboxes Mail, SwarmNames Names, WatcherList Watchers, TimeProvider Clock)
{
    /// <summary>How long Redis keeps a batch that no leader takes.</summary>
    public static readonly TimeSpan BatchExpiry = TimeSpan.FromSeconds(20);

    /// <summary>Returns null for a swarm in memory, which has no watchers.</summary>
    public static WatchChannel? Open(ISwarmConnector? connector, string swarm, TimeProvider clock)
    {
        if (connector?.Mailboxes is not { } mail)
        {
            return null;
        }

        var names = connector.GetNames(swarm);
        return new(connector.Store, mail, names, new(connector.Store, names, clock), clock);
    }
}
