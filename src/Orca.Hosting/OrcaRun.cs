using Orca.Analysis.Trends;
using Orca.Plans;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;

namespace Orca.Hosting;

/// <summary>A run that you can wait for, change, or stop. Safe for use from any thread.</summary>
/// <remarks>Its methods act as the host. To ask the rules of <c>Authorize</c>, call those of <see cref="IOrcaRunner"/>.</remarks>
public sealed class OrcaRun
{
    private const string ByHost = "the host";

    private readonly TaskCompletionSource<LoadTestResult> _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _abandoned = new();
    private readonly CancellationTokenSource _handingOver = new();
    private StopRequest? _stop;
    private RunPlan? _plan;

    /// <summary>Creates a run that has ended, such as in a fake runner.</summary>
    /// <param name="id">The run's ID.</param>
    /// <param name="result">Its result. The run has the intervals and events of its report.</param>
    public OrcaRun(string id, LoadTestResult result)
        : this(id)
    {
        ArgumentNullException.ThrowIfNull(result);
        IsFollowed = true;
        Complete(result);
    }

    internal OrcaRun(string id)
    {
        Id = id;
        Listed = new(id, "", OrcaRunState.Waiting);
    }

    /// <summary>Gets the run's ID, which its report and the <c>orca</c> command use too.</summary>
    public string Id { get; }

    /// <summary>Gets the run's result, once it has ended. Never faults.</summary>
    public Task<LoadTestResult> Completion => _completion.Task;

    /// <summary>Gets how far the run has come.</summary>
    public OrcaRunState State => Tracker.State;

    /// <summary>Gets the place of a runner's run among those that wait for drones, from 1, or <see langword="null"/>.</summary>
    public int? PlaceInLine => State == OrcaRunState.Waiting ? Tracker.News.Place?.Number : null;

    /// <summary>Gets the plan with credentials masked. It's <see langword="null"/> before the start, and from Elasticsearch.</summary>
    public RunPlan? Plan { get => _plan; init => _plan = value; }

    /// <summary>Gets the run as a list shows it now, with who started it.</summary>
    public OrcaRunSummary Summary => Tracker.News switch
    {
        { Result.Report: { } report } => OrcaRunSummary.Of(RunSummary.Of(report)) with { Id = Id },
        var news => Listed with
        {
            State = State,
            PlaceInLine = PlaceInLine,
            Announced = news.Progress?.Document.Announced ?? Listed.Announced,
        },
    };

    /// <summary>The summary without a report.</summary>
    internal OrcaRunSummary Listed { get; set; }

    /// <summary>Whether its intervals and its result come from a follower, because another process has led it.</summary>
    internal bool IsFollowed { get; set; }

    /// <summary>Whether this process takes it over, so that the result will come from that leader.</summary>
    internal bool IsAdopted { get; set; }

    /// <summary>Whether the leader sets the exit code of the process. False if <see cref="OrcaHostingExtensions.RunOrcaAsync"/> returns it instead.</summary>
    internal bool SetsExitCode { get; set; } = true;

    /// <summary>Where the run's state is. Null until the run has a leader, and after its end.</summary>
    internal LeaderOptions? Source { get; set; }

    /// <summary>Completes when drones can see the run.</summary>
    internal TaskCompletionSource Announced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal RunTracker Tracker { get; } = new();

    /// <summary>The first request to stop, or null.</summary>
    internal StopRequest? StopRequest => Volatile.Read(ref _stop);

    /// <summary>Cancelled when the run should drain.</summary>
    internal CancellationToken Stopping => _stopping.Token;

    /// <summary>Cancelled when the run is abandoned.</summary>
    internal CancellationToken Abandoned => _abandoned.Token;

    /// <summary>Cancelled when its leader should leave the run to another one.</summary>
    internal CancellationToken HandingOver => _handingOver.Token;

    internal int StoppedExitCode => StopRequest is { Interrupted: true } ? ExitCode.Interrupted : ExitCode.Aborted;

    internal LoadTestResult AbandonedResult => new(StoppedExitCode, null, [new("The run was abandoned before it ended, so its measurements are lost.")]);

    /// <summary>Returns the merged metrics of each interval, by default a second, until the run has ended.</summary>
    /// <param name="cancellationToken">Cancels only the reading.</param>
    /// <remarks>A reader never slows the run. One that starts late or falls behind gets the latest 256 intervals.</remarks>
    public IAsyncEnumerable<RunInterval> ReadIntervalsAsync(CancellationToken cancellationToken = default) =>
        Tracker.Intervals.ReadAsync(cancellationToken);

    /// <summary>Returns the run's events until it has ended, with a sample of the test's own warnings and errors.</summary>
    /// <param name="cancellationToken">Cancels only the reading.</param>
    /// <remarks>A reader that starts late gets the latest 1,024 events first.</remarks>
    public IAsyncEnumerable<RunEvent> ReadEventsAsync(CancellationToken cancellationToken = default) =>
        Tracker.Events.ReadAsync(cancellationToken);

    /// <summary>Stops the load. The run ends as <see cref="Verdict.Aborted"/>, with a report of the load until that time. Only the first reason counts.</summary>
    /// <param name="reason">Who stops the run, and why. Shown in the report.</param>
    /// <remarks>
    /// Running iterations can finish within the plan's grace period.
    /// While Redis is unavailable, Orca repeats the stop for as long as this host runs.
    /// To learn whether Redis has it, call <see cref="IOrcaRunner.StopAsync"/>.
    /// </remarks>
    public void Stop(string reason)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        Stop(new StopRequest(reason, Interrupted: false));
    }

    /// <summary>Changes the arrival rate of a scenario, on all drones a few seconds from now.</summary>
    /// <param name="scenario">The scenario's name.</param>
    /// <param name="perSecond">The iterations per second of the whole swarm. 0 pauses the scenario.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    /// <returns>The change, or the problems that prevent it.</returns>
    public Task<Outcome<LoadChange>> ChangeRateAsync(string scenario, decimal perSecond, CancellationToken cancellationToken = default) =>
        ChangeLoadAsync(scenario, $"{ValueText.Format(perSecond)}/s", ByHost, cancellationToken);

    /// <summary>Changes the number of virtual users of a scenario, on all drones a few seconds from now.</summary>
    /// <param name="scenario">The scenario's name.</param>
    /// <param name="users">The users of the whole swarm. 0 pauses the scenario.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    /// <returns>The change, or the problems that prevent it.</returns>
    public Task<Outcome<LoadChange>> ChangeUsersAsync(string scenario, int users, CancellationToken cancellationToken = default) =>
        ChangeLoadAsync(scenario, $"{users} users", ByHost, cancellationToken);

    /// <summary>Returns a scenario to the load of its plan, on all drones a few seconds from now.</summary>
    /// <param name="scenario">The scenario's name, or <c>swarm</c> for all scenarios.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    /// <returns>The change, or the problems that prevent it.</returns>
    public Task<Outcome<LoadChange>> RestoreLoadAsync(string scenario, CancellationToken cancellationToken = default) =>
        ChangeLoadAsync(scenario, ManualLoad.Planned, ByHost, cancellationToken);

    /// <summary>Changes the load of a scenario on all drones at the same run time, a few seconds from now.</summary>
    /// <param name="scenario">The scenario's name, or <c>swarm</c> for all scenarios.</param>
    /// <param name="load">The load of the whole swarm, such as <c>800/s</c>, <c>200 users</c>, <c>pause</c>, or <c>planned</c>.</param>
    /// <param name="by">Who changes the load, and why.</param>
    /// <param name="cancellationToken">Cancels waiting for the leader. The change can still apply.</param>
    /// <returns>The change with its run time, or why the load can't be changed.</returns>
    internal async Task<Outcome<LoadChange>> ChangeLoadAsync(string scenario, string load, string by, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        ArgumentNullException.ThrowIfNull(load);
        ArgumentException.ThrowIfNullOrWhiteSpace(by);
        return Completion.IsCompleted ? new Problem("The run has ended.")
            : Source is { } source ? await new LoadChangeSender(source.Store, source.Names, Id, source.Clock)
                .SendAsync(scenario, load, by, cancellationToken).ConfigureAwait(false)
            : new Problem("The run hasn't started yet.") { Advice = "Try again when its drones are ready." };
    }

    internal void Stop(StopRequest request)
    {
        if (Interlocked.CompareExchange(ref _stop, request, null) is null)
        {
            _stopping.Cancel();
        }
    }

    /// <summary>Puts a request to stop into the store, where it outlives this process. Returns why it can't, or null.</summary>
    internal async Task<Problem?> SendStopAsync(StopRequest request, CancellationToken ct)
    {
        var problem = Source is { } source
            ? await new SwarmOverview(source.Store, source.Names).StopAsync(Id, request, ct).ConfigureAwait(false)
            : new("The run has ended.");
        if (problem is null)
        {
            // Redis can lose it.
            Stop(request);
        }

        return problem;
    }

    /// <inheritdoc cref="SwarmOverview.RenewAsync"/>
    internal async Task<Problem?> RenewAsync(CancellationToken ct) =>
        Source is { } source ? await new SwarmOverview(source.Store, source.Names).RenewAsync(Id, ct).ConfigureAwait(false) : null;

    /// <summary>Ends the run without waiting for its iterations or its report.</summary>
    internal void Abandon()
    {
        _stopping.Cancel();
        _abandoned.Cancel();
    }

    internal void HandOver() => _handingOver.Cancel();

    internal void Describe(RunPlan shown, RunTerms? terms, DateTimeOffset announced)
    {
        Listed = Listed with
        {
            Name = shown.Name,
            Package = shown.Package?.Id,
            Tags = shown.Tags,
            StartedBy = terms?.StartedBy,
            Team = terms?.Team,
            Time = announced,
        };
        _plan = shown;
    }

    internal void Complete(LoadTestResult result)
    {
        if (IsFollowed && result.Report is { } report)
        {
            Tracker.Add(report.Intervals, report.Events);
        }

        Tracker.Finish(result);
        _completion.TrySetResult(result);
        Tracker.Intervals.End();
        Tracker.Events.End();

        // A store in memory has all snapshots of the run.
        Source = null;
    }
}
