using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using Orca.Plans;

namespace Orca.Hosting;

/// <summary>Starts runs while its host keeps running. <c>AddOrcaRunner</c> registers it. Thread-safe.</summary>
/// <remarks>It never stops the host, sets its exit code, or writes to its console. A fake needs only the first three members.</remarks>
public interface IOrcaRunner
{
    /// <summary>Gets the runs that this host leads and the last 20 that it has led, in the order of their starts.</summary>
    IReadOnlyList<OrcaRun> Runs { get; }

    /// <summary>Fetches the package, validates the plan, and announces the run. It doesn't wait for drones to join.</summary>
    /// <param name="request">What to run.</param>
    /// <param name="cancellationToken">Cancels only the start. To end a run, call <see cref="OrcaRun.Stop(string)"/>.</param>
    /// <returns>The run, or the one that an earlier request with the same key has started.</returns>
    /// <exception cref="OrcaStartException">Nothing was started. The message says why.</exception>
    Task<OrcaRun> StartAsync(OrcaRunRequest request, CancellationToken cancellationToken = default);

    /// <summary>Finds one of <see cref="Runs"/>, or returns <see langword="null"/>.</summary>
    /// <param name="id">The run's ID.</param>
    OrcaRun? Find(string id);

    /// <summary>Finds any run of the swarm: in this host, in Redis, in the folder of reports, or in Elasticsearch.</summary>
    /// <param name="id">The run's ID.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>The run, or <see langword="null"/>.</returns>
    /// <exception cref="IOException">Redis is unavailable, and nothing else has the run.</exception>
    Task<OrcaRun?> FindAsync(string id, CancellationToken cancellationToken = default) => Task.FromResult(Find(id));

    /// <summary>Lists the runs of those of the same places that are available: runs in progress first, and then the latest.</summary>
    /// <param name="cancellationToken">Cancels the listing.</param>
    Task<IReadOnlyList<OrcaRunSummary>> ListAsync(CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<OrcaRunSummary>>([.. Runs.Reverse().Select(run => run.Summary)]);

    /// <summary>Finds a run as <see cref="FindAsync"/> does, unless a filter of <c>ShowRuns</c> hides it from a user.</summary>
    /// <param name="user">Who asks.</param>
    /// <param name="id">The run's ID.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <exception cref="IOException">Redis is unavailable, and nothing else has the run.</exception>
    Task<OrcaRun?> FindForAsync(ClaimsPrincipal user, string id, CancellationToken cancellationToken = default) => throw NotImplemented();

    /// <summary>
    /// Lists the runs as <see cref="ListAsync"/> does, without those that a filter of <c>ShowRuns</c> hides from a user.
    /// </summary>
    /// <param name="user">Who asks.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    Task<IReadOnlyList<OrcaRunSummary>> ListForAsync(ClaimsPrincipal user, CancellationToken cancellationToken = default) =>
        throw NotImplemented();

    /// <summary>Fetches a package, and reads its tests, environments, and plan, without running its code.</summary>
    /// <param name="request">The package, and any values that override its plan.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <exception cref="OrcaStartException">The package isn't allowed or can't be read, or the request is invalid.</exception>
    Task<OrcaPackage> DescribeAsync(OrcaRunRequest request, CancellationToken cancellationToken = default) =>
        throw NotImplemented();

    /// <summary>Stops any run of the swarm for a user, whom the report names. It doesn't wait for the end.</summary>
    /// <param name="id">The run's ID.</param>
    /// <param name="user">Who stops it.</param>
    /// <param name="reason">Why. Shown in the report.</param>
    /// <param name="cancellationToken">Cancels waiting. The run can still stop.</param>
    /// <returns>The run, or why it can't be stopped. If Redis is unavailable, the problem is temporary.</returns>
    /// <exception cref="UnauthorizedAccessException">A rule of <c>Authorize</c> refuses the user.</exception>
    Task<Outcome<OrcaRun>> StopAsync(string id, ClaimsPrincipal user, string reason, CancellationToken cancellationToken = default) =>
        throw NotImplemented();

    /// <summary>Changes the load of any run of the swarm for a user, on all drones a few seconds from now.</summary>
    /// <param name="id">The run's ID.</param>
    /// <param name="user">Who changes it.</param>
    /// <param name="scenario">The scenario's name, or <c>swarm</c> for all scenarios.</param>
    /// <param name="load">The load, such as <c>800/s</c>, <c>200 users</c>, <c>pause</c>, or <c>planned</c>.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    /// <returns>The change, or why the load can't be changed. If Redis is unavailable, the problem is temporary.</returns>
    /// <exception cref="UnauthorizedAccessException">A rule of <c>Authorize</c> refuses the user.</exception>
    Task<Outcome<LoadChange>> ChangeLoadAsync(
        string id, ClaimsPrincipal user, string scenario, string load, CancellationToken cancellationToken = default) =>
        throw NotImplemented();

    /// <summary>Deletes a finished run for a user: from Redis, from Elasticsearch, and from the folder of each replica.</summary>
    /// <param name="id">The run's ID.</param>
    /// <param name="user">Who deletes it.</param>
    /// <param name="cancellationToken">Cancels waiting. The run can still be deleted.</param>
    /// <returns>The run that is gone, or why it isn't.</returns>
    /// <exception cref="UnauthorizedAccessException">A rule refuses the user, or <see cref="OrcaOptions.AllowDelete"/> is off.</exception>
    Task<Outcome<OrcaRunSummary>> DeleteAsync(string id, ClaimsPrincipal user, CancellationToken cancellationToken = default) =>
        throw NotImplemented();

    /// <summary>Gets how many drones the swarm has, and how many its runs want.</summary>
    /// <param name="cancellationToken">Cancels waiting for Redis.</param>
    /// <exception cref="IOException">Redis is unavailable.</exception>
    Task<OrcaSwarmStatus> GetSwarmAsync(CancellationToken cancellationToken = default) => throw NotImplemented();

    private NotSupportedException NotImplemented([CallerMemberName] string method = "") =>
        new($"{GetType().Name} doesn't implement IOrcaRunner.{method}. Add that method to the class.");
}

/// <summary>The drones and runs of a swarm. Without Redis, each run has separate drones, which aren't counted.</summary>
/// <param name="WantedDrones">How many drones the running and waiting runs want together.</param>
/// <param name="Drones">How many drones are alive.</param>
/// <param name="RunningRuns">How many runs have drones.</param>
/// <param name="WaitingRuns">How many runs wait for drones.</param>
public sealed record OrcaSwarmStatus(int WantedDrones, int Drones, int RunningRuns, int WaitingRuns)
{
    /// <summary>Gets how many of the wanted drones must be in each location.</summary>
    public IReadOnlyDictionary<string, int> WantedByLocation { get; init; } = ImmutableDictionary<string, int>.Empty;
}

/// <summary>A run couldn't start. Other runs aren't affected.</summary>
public sealed class OrcaStartException : Exception
{
    /// <summary>Creates the exception, such as in a fake runner.</summary>
    /// <param name="problems">The causes.</param>
    public OrcaStartException(params ImmutableArray<Problem> problems)
        : base(string.Join(Environment.NewLine, problems)) => Problems = problems;

    /// <summary>Gets the causes, each with what to do.</summary>
    public ImmutableArray<Problem> Problems { get; }

    /// <summary>
    /// Gets whether a retry can succeed, because the host already leads <see cref="OrcaOptions.MaxRuns"/> runs, Redis is unavailable, or
    /// the host is stopping.
    /// </summary>
    public bool IsTransient { get; init; }

    /// <summary>Gets whether a rule of <c>Authorize</c> has refused the user.</summary>
    public bool IsForbidden { get; init; }
}
