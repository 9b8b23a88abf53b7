using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Results;
using Orca.Runs;

namespace Orca.Hosting.Leaders;

/// <summary>Leads the runs that a host's code or its dashboard starts, and stops them when the host stops.</summary>
internal sealed class OrcaRunner(
    IOptionsFactory<OrcaOptions> defaults,
    OptionsCheck check,
    RunLauncher launcher,
    SinkFactory sinks,
    TimeProvider clock,
    ILogger<OrcaRunner> logger) : IOrcaRunner, IHostedLifecycleService, IAsyncDisposable
{
    private const int KeptEnded = 20;

    private readonly Lock _lock = new();
    private readonly List<(OrcaRun Run, Task Following)> _runs = [];
    private readonly Queue<OrcaRun> _ended = [];
    private bool _isStopping;

    /// <summary>Gets or sets what the reports say if the host stops.</summary>
    public string StopReason { get; set; } = "the host stops";

    public IReadOnlyList<OrcaRun> Runs
    {
        get
        {
            lock (_lock)
            {
                return _runs.ConvertAll(entry => entry.Run);
            }
        }
    }

    public OrcaRun? Find(string id) => Runs.LastOrDefault(run => run.Id == id);

    public async Task<OrcaRun> StartAsync(OrcaRunRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Check() is { } invalid)
        {
            throw new OrcaStartException(invalid);
        }

        var options = ReadOptions();
        var preparing = new ConfiguredRun(options, clock).PrepareAsync(request, launcher.CountLocalDrones(options), cancellationToken);
        return (await preparing.ConfigureAwait(false)).TryGet(out var prepared, out var problems)
            ? await StartAsync(options, prepared, cancellationToken).ConfigureAwait(false)
            : throw new OrcaStartException(problems);
    }

    /// <summary>Starts a prepared run, and waits until it is announced.</summary>
    public async Task<OrcaRun> StartAsync(OrcaOptions options, PreparedRun prepared, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        options.Mode = LeaderMode.Start;
        options.RunId = null;
        var run = Lead(options, new PreparedSource(prepared));
        try
        {
            await Task.WhenAny(run.Announced.Task, run.Completion).WaitAsync(ct).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            run.Stop("its start was canceled");
            throw;
        }

        if (run.Announced.Task.IsCompleted)
        {
            return run;
        }

        Forget(run);
        var failed = await run.Completion.ConfigureAwait(false);
        throw new OrcaStartException(failed.Problems) { IsTransient = failed.ExitCode != ExitCode.BadInput };
    }

    /// <summary>Leads a run that has lost its leader, however many others there are.</summary>
    public void TakeOver(string id)
    {
        try
        {
            var options = ReadOptions();
            options.Mode = LeaderMode.Resume;
            options.RunId = id;
            Lead(options, tests: null);
        }
        catch (OrcaStartException e)
        {
            HostingLog.RunHadProblem(logger, id, e.Problems[0]);
        }
    }

    // This comes before any service stops. So sinks and drones of this host still work, and requests that follow a run can end.
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        List<(OrcaRun Run, Task Following)> all;
        lock (_lock)
        {
            _isStopping = true;
            all = [.. _runs];
        }

        all.ForEach(entry => entry.Run.Stop(StopReason));
        var ending = Task.WhenAll(all.Select(entry => entry.Following));
        await ending.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        all.ForEach(entry => entry.Run.Abandon());
    }

    // A host can be disposed without a stop, as in a unit test.
    public ValueTask DisposeAsync() => _isStopping ? default : new(StoppingAsync(CancellationToken.None));

    Task IHostedLifecycleService.StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedService.StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostedLifecycleService.StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private OrcaOptions ReadOptions()
    {
        try
        {
            var options = defaults.Create(Options.DefaultName);
            return check.Problems.Count == 0 ? options : throw new OrcaStartException([.. check.Problems]);
        }
        catch (Exception e) when (OptionsCheck.GetProblems(e) is [_, ..] problems)
        {
            throw new OrcaStartException([.. problems]);
        }
    }

    private OrcaRun Lead(OrcaOptions options, ITestSource? tests)
    {
        options.Console = ConsoleOutput.None;
        options.Once = false;

        // A test that crashes must not end the host.
        options.Isolation ??= TestIsolation.Process;
        lock (_lock)
        {
            if (FindRefusal(options) is { } refusal)
            {
                throw new OrcaStartException(refusal) { IsTransient = true };
            }

            // A run outlives the web request that starts it, so it must not keep that request's trace, log scope, or user.
            using var detached = ExecutionContext.SuppressFlow();
            var run = launcher.Start(options, tests, CreateSinks());
            _runs.Add((run, Task.Run(() => FollowAsync(run))));
            return run;
        }
    }

    private Problem? FindRefusal(OrcaOptions options)
    {
        if (_isStopping)
        {
            return new("The host is stopping, so it starts no more runs.");
        }

        var leading = _runs.Count(entry => !entry.Run.Completion.IsCompleted);
        return options.Mode == LeaderMode.Start && leading >= options.MaxRuns
            ? new($"This host already leads as many runs as Orca:MaxRuns allows ({options.MaxRuns}).")
            {
                Advice = "Wait for one to end, or stop one.",
            }
            : null;
    }

    private IRunSink[] CreateSinks()
    {
        try
        {
            return sinks.Create();
        }
        catch (Exception e)
        {
            throw new OrcaStartException(new Problem($"Creating a sink for the run failed with {e.GetType().Name}: {e.Message}"));
        }
    }

    private async Task FollowAsync(OrcaRun run)
    {
        foreach (var problem in (await run.Completion.ConfigureAwait(false)).Problems)
        {
            HostingLog.RunHadProblem(logger, run.Id, problem);
        }

        lock (_lock)
        {
            if (!run.Announced.Task.IsCompleted)
            {
                Forget(run);
                return;
            }

            _ended.Enqueue(run);
            if (_ended.Count > KeptEnded)
            {
                Forget(_ended.Dequeue());
            }
        }
    }

    private void Forget(OrcaRun run)
    {
        lock (_lock)
        {
            _runs.RemoveAll(entry => entry.Run == run);
        }
    }
}
