using Orca.Plans;
using Orca.Results;
using Orca.Runs;
using Orca.Swarm;

namespace Orca.Hosting;

/// <summary>The run that a host leads. Use it to wait for the end of the run, to change its load, or to stop it. Safe for use from any thread.</summary>
public sealed class OrcaRun
{
    private const string ByHost = "the host";

    private readonly TaskCompletionSource<LoadTestResult> _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _abandoned = new();
    private StopRequest? _stop;

    internal OrcaRun(string id) => Id = id;

    /// <summary>Gets the run's ID, which its report and the <c>orca</c> command use too.</summary>
    public string Id { get; }

    /// <summary>Gets the run's result, once it has ended. Never faults.</summary>
    public Task<LoadTestResult> Completion => _completion.Task;

    /// <summary>Whether the leader sets the exit code of the process. False if <see cref="OrcaHostingExtensions.RunOrcaAsync"/> returns it instead.</summary>
    internal bool SetsExitCode { get; set; } = true;

    /// <summary>Sends changes of the load to the run's leader. Null until the run has one.</summary>
    internal LoadChangeSender? Changes { get; set; }

    /// <summary>Completes when drones can see the run.</summary>
    internal TaskCompletionSource Announced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal IntervalFeed Feed { get; } = new();

    /// <summary>The first request to stop, or null.</summary>
    internal StopRequest? StopRequest => Volatile.Read(ref _stop);

    /// <summary>Cancelled when the run should drain.</summary>
    internal CancellationToken Stopping => _stopping.Token;

    /// <summary>Cancelled when the run is abandoned.</summary>
    internal CancellationToken Abandoned => _abandoned.Token;

    internal int StoppedExitCode => StopRequest is { Interrupted: true } ? ExitCode.Interrupted : ExitCode.Aborted;

    internal LoadTestResult AbandonedResult => new(StoppedExitCode, null, [new("The run was abandoned before it ended, so its measurements are lost.")]);

    /// <summary>Returns the merged metrics of each interval, by default a second, until the run has ended.</summary>
    /// <param name="cancellationToken">Cancels only the reading.</param>
    /// <remarks>A reader never slows the run. One that starts late or falls behind gets the latest 256 intervals.</remarks>
    public IAsyncEnumerable<RunInterval> ReadIntervalsAsync(CancellationToken cancellationToken = default) =>
        Feed.ReadAsync(cancellationToken);

    /// <summary>Stops the load. The run ends as <see cref="Verdict.Aborted"/>, with a report of the load until that time. Only the first reason counts.</summary>
    /// <param name="reason">Who stops the run, and why. Shown in the report.</param>
    public void Stop(string reason)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        Stop(new StopRequest(reason, Interrupted: false));
    }

    /// <summary>Changes the load of a scenario on all drones at the same run time, a few seconds from now. The report shows the change.</summary>
    /// <param name="scenario">The scenario's name, or <c>swarm</c> for all scenarios.</param>
    /// <param name="load">The load of the whole swarm, such as <c>800/s</c>, <c>200 users</c>, <c>pause</c>, or <c>planned</c>.</param>
    /// <param name="by">Who changes the load, and why.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    /// <returns>The change with its run time, or why the load can't be changed.</returns>
    public async Task<Outcome<LoadChange>> ChangeLoadAsync(string scenario, string load, string by, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        ArgumentNullException.ThrowIfNull(load);
        ArgumentException.ThrowIfNullOrWhiteSpace(by);
        return Completion.IsCompleted ? new Problem("The run has ended.")
            : Changes is { } changes ? await changes.SendAsync(scenario, load, by, cancellationToken).ConfigureAwait(false)
            : new Problem("The run hasn't started yet.") { Advice = "Try again when its drones are ready." };
    }

    /// <summary>Changes the arrival rate of a scenario, as <see cref="ChangeLoadAsync"/> does.</summary>
    /// <param name="scenario">The scenario's name.</param>
    /// <param name="perSecond">The iterations per second of the whole swarm. 0 pauses the scenario.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    public Task<Outcome<LoadChange>> ChangeRateAsync(string scenario, decimal perSecond, CancellationToken cancellationToken = default) =>
        ChangeLoadAsync(scenario, $"{ValueText.Format(perSecond)}/s", ByHost, cancellationToken);

    /// <summary>Changes the number of virtual users of a scenario, as <see cref="ChangeLoadAsync"/> does.</summary>
    /// <param name="scenario">The scenario's name.</param>
    /// <param name="users">The users of the whole swarm. 0 pauses the scenario.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    public Task<Outcome<LoadChange>> ChangeUsersAsync(string scenario, int users, CancellationToken cancellationToken = default) =>
        ChangeLoadAsync(scenario, $"{users} users", ByHost, cancellationToken);

    /// <summary>Returns a scenario to the load of its plan, as <see cref="ChangeLoadAsync"/> does.</summary>
    /// <param name="scenario">The scenario's name, or <c>swarm</c> for all scenarios.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    public Task<Outcome<LoadChange>> RestoreLoadAsync(string scenario, CancellationToken cancellationToken = default) =>
        ChangeLoadAsync(scenario, ManualLoad.Planned, ByHost, cancellationToken);

    internal void Stop(StopRequest request)
    {
        if (Interlocked.CompareExchange(ref _stop, request, null) is null)
        {
            _stopping.Cancel();
        }
    }

    /// <summary>Ends the run without waiting for its iterations or its report.</summary>
    internal void Abandon()
    {
        _stopping.Cancel();
        _abandoned.Cancel();
    }

    internal void Complete(LoadTestResult result)
    {
        _completion.TrySetResult(result);
        Feed.End();

        // A store in memory has all snapshots of the run.
        Changes = null;
    }
}
