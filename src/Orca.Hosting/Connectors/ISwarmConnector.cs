using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Hosting.Connectors;

/// <summary>Connects the leader and drones of this host to their swarm.</summary>
internal interface ISwarmConnector : IAsyncDisposable
{
    /// <summary>Whether drones and leaders of other processes can join the swarm.</summary>
    bool AcceptsOtherProcesses { get; }

    /// <summary>The name that separates teams on one server, or an empty string.</summary>
    string Tenant { get; }

    /// <summary>Why the connection to the swarm is lost, or null.</summary>
    Problem? ConnectionProblem { get; }

    /// <summary>Gets the names under which a swarm stores its state. The options must be valid.</summary>
    SwarmNames GetNames(string swarm) =>
        SwarmNames.Of(Tenant, swarm).TryGet(out var names, out var problems) ? names : throw new InvalidOperationException(problems[0].ToString());

    /// <summary>Gets the store that the leader and drones of this host use. The first call connects.</summary>
    ISwarmStore Store { get; }

    /// <summary>Gets where a leader puts packages for its drones, or null if they share its cache.</summary>
    PackageChunks? Chunks => null;

    /// <summary>Gets where a leader and watchers leave their messages, or null if the swarm can have no watchers.</summary>
    Mailboxes? Mailboxes => null;
}

/// <summary>Keeps the state of a swarm in the memory of this process.</summary>
internal sealed class InMemoryConnector(TimeProvider clock) : ISwarmConnector
{
    public bool AcceptsOtherProcesses => false;

    public string Tenant => "";

    public Problem? ConnectionProblem => null;

    public ISwarmStore Store { get; } = new InMemorySwarmStore(clock);

    public ValueTask DisposeAsync() => default;
}
