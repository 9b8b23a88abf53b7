using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orca.Results;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>What a leader needs to lead a run.</summary>
internal sealed record LeaderOptions
{
    public required string Leader { get; init; }

    public required string RunId { get; init; }

    public required SwarmNames Names { get; init; }

    public required ISwarmStore Store { get; init; }

    /// <summary>The store in which runs with <see cref="LocalDrones"/> see each other, or null if they needn't.</summary>
    public ISwarmStore? SharedStore { get; init; }

    /// <summary>Sends packages to the drones of a run without a feed, or null if the store can't carry them.</summary>
    public PackageSender? Sender { get; init; }

    /// <summary>The number of drones if all are in this process, or null if others can join. The leader waits for no more than these.</summary>
    public int? LocalDrones { get; init; }

    /// <summary>Whether a leader without a plan waits for a run that doesn't exist yet. Default: no.</summary>
    public bool StandsBy { get; init; }

    /// <summary>Whether a leader without a plan returns as soon as it sees that the run has another leader. Default: no.</summary>
    public bool Adopts { get; init; }

    public required IReadOnlyList<IRunSink> Sinks { get; init; }

    public required TimeProvider Clock { get; init; }

    public required Random Random { get; init; }

    public required ILogger Logger { get; init; }
}

/// <summary>The result of a leader.</summary>
/// <param name="ExitCode">The exit code of the process.</param>
/// <param name="Report">The report, or null if the run didn't get that far.</param>
/// <param name="Problems">What prevented the run, or went wrong besides it.</param>
internal sealed record RunResult(int ExitCode, RunReport? Report, ImmutableArray<Problem> Problems)
{
    /// <summary>Whether the run's result is up to another leader.</summary>
    public bool IsLedElsewhere { get; init; }
}
