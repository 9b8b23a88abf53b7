using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Hosting.Connectors;
using Orca.Hosting.History;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;

namespace Orca.Hosting.Leaders;

/// <summary>Leads the runs that a runner starts or takes over. When the host stops, it stops them, or hands them over.</summary>
internal sealed class LedRuns(
    RunLauncher launcher,
    SinkFactory sinks,
    RunBoard board,
    ReportHistory history,
    ISwarmConnector connector,
    TimeProvider clock,
    ILogger<OrcaRunner> logger,
    DashboardRole? dashboard = null) : IHostedLifecycleService, IAsyncDisposable
{
    private const int KeptEnded = 20;

    private static readonly TimeSpan RetryTakeoverAfter = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly List<OrcaRun> _runs = [];
    private readonly Queue<OrcaRun> _ended = [];
    private readonly Dictionary<OrcaRun, (bool HandsOver, Task Leading)> _leaders = [];
    private readonly CancellationTokenSource _stopping = new();
    private bool _isStopping;

    /// <inheritdoc cref="IOrcaRunner.Runs"/>
    public IReadOnlyList<OrcaRun> Runs
    {
        get
        {
            lock (_lock)
            {
                return [.. _runs];
            }
        }
    }

    public bool HandsOver(OrcaOptions options) => options.HandOverRuns && connector.AcceptsOtherProcesses;

    /// <summary>Begins to lead a new run. If this host knows a run with its ID already, it returns that one.</summary>
    /// <exception cref="OrcaStartException">The host is full, or stops.</exception>
    public OrcaRun Start(OrcaRun run, OrcaOptions options, PreparedRun prepared)
    {
        lock (_lock)
        {
            if (board.Find(run.Id) is null && FindRefusal(options) is { } refusal)
            {
                throw new OrcaStartException(refusal) { IsTransient = true };
            }

            var known = board.Add(run);
            if (known == run)
            {
                _runs.Add(run);
                AddLeader(run, HandsOver(options), () => LeadNewAsync(run, RunSettings.OfRunner(options, new PreparedSource(prepared))));
            }

            return known;
        }
    }

    /// <summary>Leads a followed run that has lost its leader, however many others there are.</summary>
    /// <param name="run">The run.</param>
    /// <param name="options">The host's options.</param>
    /// <param name="handsOver">Whether the run's own host has asked for hand-overs.</param>
    /// <param name="isHandedOver">Whether its leader has left it on purpose.</param>
    public void TakeOver(OrcaRun run, OrcaOptions options, bool handsOver, bool isHandedOver)
    {
        lock (_lock)
        {
            if (_isStopping || _leaders.Keys.Any(leader => leader.Id == run.Id))
            {
                return;
            }

            // The attempt has a separate handle, because the run continues if it fails.
            var attempt = new OrcaRun(run.Id);
            run.IsAdopted = true;
            if (isHandedOver)
            {
                HostingLog.TakesHandedOver(logger, run.Id);
            }
            else
            {
                HostingLog.TakesOver(logger, run.Id);
            }

            AddLeader(attempt, handsOver || HandsOver(options), () =>
                LeadAdoptedAsync(run, attempt, RunSettings.OfRunner(options, tests: null)));
        }
    }

    public void Forget(DeletedRun deleted)
    {
        lock (_lock)
        {
            _runs.RemoveAll(run => run.Id == deleted.Run && run.Completion.IsCompleted && RunRemover.IsOf(deleted, run));
        }
    }

    // This comes before any service stops. So sinks and drones of this host still work, and requests that follow a run can end.
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        Dictionary<OrcaRun, (bool HandsOver, Task Leading)> all;
        lock (_lock)
        {
            _isStopping = true;
            all = new(_leaders);
        }

        foreach (var (run, leader) in all)
        {
            if (leader.HandsOver && run.StopRequest is null)
            {
                run.HandOver();
            }
            else
            {
                run.Stop(dashboard is null ? "the host stops" : "the dashboard stops");
            }
        }

        await _stopping.CancelAsync();
        var ending = Task.WhenAll(all.Values.Select(leader => leader.Leading));
        await ending.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        all.Keys.ToList().ForEach(run => run.Abandon());
        await board.DisposeAsync();
        if (all.Count > 0 && dashboard?.WaitForPages is { } waitForPages)
        {
            await waitForPages().WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // A host can be disposed without a stop, as in a unit test. A leader may wait for Redis without an end.
    public async ValueTask DisposeAsync()
    {
        if (_isStopping)
        {
            return;
        }

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1), clock);
        await StoppingAsync(patience.Token);
    }

    Task IHostedLifecycleService.StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private Problem? FindRefusal(OrcaOptions options)
    {
        if (_isStopping)
        {
            return new("The host is stopping, so it starts no more runs.");
        }

        return _runs.Count(run => !run.Completion.IsCompleted) >= options.MaxRuns
            ? new($"This host already leads as many runs as Orca:MaxRuns allows ({options.MaxRuns}).")
            {
                Advice = "Wait for one to end, or stop one.",
            }
            : null;
    }

    private void AddLeader(OrcaRun run, bool handsOver, Func<Task> lead)
    {
        _leaders[run] = (handsOver, Detached.Run(LeadAndLeaveAsync));

        async Task LeadAndLeaveAsync()
        {
            await lead();
            lock (_lock)
            {
                _leaders.Remove(run);
            }
        }
    }

    private async Task LeadNewAsync(OrcaRun run, RunSettings settings)
    {
        var leading = LeadAsync(run, settings);
        await Task.WhenAny(run.Announced.Task, leading);
        var isAnnounced = run.Announced.Task.IsCompleted;
        if (isAnnounced && dashboard is not null)
        {
            board.Follow(run);
        }

        var result = await leading;
        if (isAnnounced && result.IsLedElsewhere && (dashboard is not null || HandsOver(settings.Host)))
        {
            Forget(run);
            run.IsFollowed = true;
            board.Follow(run);
            return;
        }

        if (!isAnnounced || result.IsLedElsewhere)
        {
            board.Remove(run);
        }

        Complete(run, result);
    }

    private async Task LeadAdoptedAsync(OrcaRun run, OrcaRun attempt, RunSettings settings)
    {
        var leading = LeadAsync(attempt, settings);
        if (await Task.WhenAny(attempt.Announced.Task, leading) != leading)
        {
            lock (_lock)
            {
                _runs.Add(run);
            }
        }

        var result = await leading;
        if (result.Report is not null || attempt.Abandoned.IsCancellationRequested)
        {
            Complete(run, result);
            return;
        }

        Forget(run);
        run.IsAdopted = false;
        Log(run, result.IsLedElsewhere ? [] : result.Problems);
        if (!result.IsLedElsewhere && attempt.Source is not null)
        {
            // The leader gave up, so Redis has probably lost the run. Its follower would wait forever.
            board.Remove(run);
            run.Complete(result with { IsLedElsewhere = true });
        }

        var pause = result.IsLedElsewhere ? RunTimings.Poll : RetryTakeoverAfter;
        await Task.Delay(pause, clock, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<LoadTestResult> LeadAsync(OrcaRun run, RunSettings settings)
    {
        // A constructor can wait for a database. Neither other runs nor a stop wait for it.
        var creating = Task.Run(sinks.CreateAsync);
        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(run.Stopping, run.HandingOver);
        IRunSink[] created;
        try
        {
            created = await creating.WaitAsync(leaving.Token);
        }
        catch (OperationCanceledException) when (leaving.IsCancellationRequested)
        {
            _ = Task.Run(async () => await sinks.ReleaseAsync(await creating));
            return new(ExitCode.Aborted, null, [new("The run was stopped before its sinks were ready.")]);
        }
        catch (Exception e)
        {
            return new(ExitCode.BadInput, null, [new($"Creating a sink for the run failed with {e.GetType().Name}: {e.Message}")]);
        }

        var result = await launcher.RunAsync(run, settings, created);
        await sinks.ReleaseAsync(created);
        return result;
    }

    private void Complete(OrcaRun run, LoadTestResult result)
    {
        lock (_lock)
        {
            if (!run.Announced.Task.IsCompleted)
            {
                Forget(run);
            }
            else
            {
                _ended.Enqueue(run);
            }

            if (_ended.Count > KeptEnded)
            {
                Forget(_ended.Dequeue());
            }
        }

        history.Expire();

        // Another replica has started the run of this key first, which is what keys are for.
        var isRepeat = result.IsLedElsewhere && !run.Announced.Task.IsCompleted;
        run.Complete(result);
        Log(run, isRepeat ? [] : result.Problems);
    }

    private void Log(OrcaRun run, IEnumerable<Problem> problems)
    {
        foreach (var problem in problems)
        {
            HostingLog.RunHadProblem(logger, run.Id, problem);
        }
    }

    private void Forget(OrcaRun run)
    {
        lock (_lock)
        {
            _runs.Remove(run);
        }
    }
}

/// <summary>Marks a host with a dashboard. Its runner follows all runs of the swarm, and takes over each that loses its leader.</summary>
internal sealed class DashboardRole
{
    /// <summary>Gets or sets what gives open pages the time to fetch the end of their runs before the web server stops.</summary>
    public Func<Task>? WaitForPages { get; set; }
}
