using System.Collections.Immutable;

namespace Orca.Hosting;

/// <summary>Starts runs while its host keeps running. <c>AddOrcaRunner</c> registers it. Thread-safe.</summary>
/// <remarks>It never stops the host, sets its exit code, or writes to its console. A host that shuts down stops its runs.</remarks>
public interface IOrcaRunner
{
    /// <summary>Gets the runs in progress and the last 20 that have ended, in the order of their starts.</summary>
    IReadOnlyList<OrcaRun> Runs { get; }

    /// <summary>Fetches the package, validates the plan, and announces the run. It doesn't wait for drones to join.</summary>
    /// <param name="request">What to run.</param>
    /// <param name="cancellationToken">Cancels only the start. To end a run, call <see cref="OrcaRun.Stop(string)"/>.</param>
    /// <returns>The run.</returns>
    /// <exception cref="OrcaStartException">Nothing was started. The message says why.</exception>
    Task<OrcaRun> StartAsync(OrcaRunRequest request, CancellationToken cancellationToken = default);

    /// <summary>Finds one of <see cref="Runs"/>, or returns <see langword="null"/>.</summary>
    /// <param name="id">The run's ID.</param>
    OrcaRun? Find(string id);
}

/// <summary>A run couldn't start. Other runs aren't affected.</summary>
public sealed class OrcaStartException : Exception
{
    internal OrcaStartException(params ImmutableArray<Problem> problems)
        : base(string.Join(Environment.NewLine, problems)) => Problems = problems;

    /// <summary>Gets the causes, each with what to do.</summary>
    public ImmutableArray<Problem> Problems { get; }

    /// <summary>Gets whether a retry can succeed, because the runner is full, Redis is unavailable, or the host is stopping.</summary>
    public bool IsTransient { get; internal init; }
}
