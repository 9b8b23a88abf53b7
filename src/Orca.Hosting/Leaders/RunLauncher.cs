using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orca.Analysis.Comparing;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Hosting.Drones;
using Orca.Hosting.Telemetry;
using Orca.Hosting.Watchers;
using Orca.Isolation;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Plans.Schedule;
using Orca.Results;
using Orca.Results.Series;
using Orca.Runs.Leading;
using Orca.Runs.Workers;

namespace Orca.Hosting.Leaders;

/// <summary>Starts runs, one after another or side by side. Signals, the exit code, and the end of the process are up to the caller.</summary>
/// <remarks>On Redis, the runs use the drones of the swarm. In memory, each run gets its own store and drones.</remarks>
internal sealed class RunLauncher(
    ISwarmConnector shared,
    DroneGroup drones,
    SinkFactory factory,
    DiagnosticsPackage diagnostics,
    OrcaTelemetry telemetry,
    ILoggerFactory loggers,
    TimeProvider clock,
    IRunWatcher? watcher = null)
{
    private const string LocalLocations =
        "This run has no swarm, so the drones of all its locations run on this machine. Add --redis to send the load from there.";

    private const string NoPrometheus = "This run doesn't read the plan's target metrics. Add --prometheus URL to chart them.";

    private static readonly TimeSpan DronesTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Starts a run, and returns at once.</summary>
    /// <param name="settings">The run.</param>
    /// <param name="sinks">Get the progress and the report, in addition to console and files. Use each for one run only.</param>
    public OrcaRun Start(RunSettings settings, params IEnumerable<IRunSink> sinks)
    {
        var run = CreateRun(settings.Host.RunId, clock);
        _ = Task.Run(async () =>
        {
            var result = await RunAsync(run, settings, sinks).ConfigureAwait(false);
            await factory.ReleaseAsync(sinks).ConfigureAwait(false);
            run.Complete(result);
        });
        return run;
    }

    /// <summary>Leads a run whose handle already exists, such as that of a host. The caller completes it. Never throws.</summary>
    public Task<LoadTestResult> RunAsync(OrcaRun run, RunSettings settings, IEnumerable<IRunSink> sinks) => GuardAsync(run, async () =>
    {
        var (options, tests) = settings;
        using var ended = new CancellationTokenSource();
        using var replaced = CancellationTokenSource.CreateLinkedTokenSource(ended.Token);
        var working = Task.CompletedTask;
        IRunSink? diagnosis = null;
        LoadTestResult? result = null;
        var written = new WrittenFiles();
        FilesSink? files = null;
        var prometheus = CreatePrometheus(run, settings);
        try
        {
            if (options is { WatchesTarget: true, FindsLeaks: false }
                && !(await diagnostics.CreateSinkAsync(options, settings.Watch, shared, run.Stopping).ConfigureAwait(false))
                    .TryGet(out diagnosis, out var missing))
            {
                return new(ExitCode.BadInput, null, missing);
            }

            var connector = shared.AcceptsOtherProcesses ? shared : new InMemoryConnector(clock);
            var leading = CreateOptions(run, settings, connector, sinks.Append(diagnosis).Append(prometheus).OfType<IRunSink>());
            files = leading.Sinks.OfType<FilesSink>().FirstOrDefault();
            PreparedRun? prepared = null;
            LocalRun local = new(tests?.Tests, settings.Isolation, settings.Console, () => prepared is { NeedsProcess: true })
            {
                IsOfAuthor = options.IsOfCommand && settings.RunsPackage,
                WroteFiles = written.Add,
            };
            working = StartDrones(DroneGroup.GetLocations(options), replaced.Token);
            if (settings.Mode != LeaderMode.Start)
            {
                HostingLog.Waiting(loggers.CreateLogger<LeaderService>(), leading.Leader, leading.RunId);
                return await LeadAsync(run, leading, prepared: null).ConfigureAwait(false);
            }

            if (!(await PrepareAsync(options, tests, run.Stopping).ConfigureAwait(false)).TryGet(out prepared, out var problems))
            {
                return new(ExitCode.BadInput, null, problems);
            }

            if (Refuse(prepared.Plan, settings) is { } refusal)
            {
                return new(ExitCode.BadInput, null, [refusal]);
            }

            prepared = prepared with
            {
                Spec = Finish(prepared.Spec, settings, leading.Sinks),
                LeaderSendsPackages = options.SendPackages && leading.Sender is not null,
                Warnings = [.. prepared.Warnings, .. WarnOfUnreadMetrics(prepared.Plan, settings)],
            };
            if (connector != shared && !prepared.Plan.Locations.IsEmpty)
            {
                // The drones started before the plan was known, so that they could warm up.
                await replaced.CancelAsync().ConfigureAwait(false);
                await working.ConfigureAwait(false);
                var locations = SlotDeal.PlaceDrones(prepared.Plan, options.Drones);
                (working, leading) = (StartDrones(locations, ended.Token), leading with { LocalDrones = locations.Length });
                prepared = prepared with
                {
                    Plan = prepared.Plan with { Quorum = Quorum.Exactly(locations.Length) },
                    Warnings = settings.Once ? prepared.Warnings : [.. prepared.Warnings, LocalLocations],
                };
            }

            return prepared.LeaderSendsPackages && leading.Sender!.Check(prepared.Lock) is { } tooLarge
                ? new(ExitCode.BadInput, null, [tooLarge])
                : result = await LeadAsync(run, leading, prepared).ConfigureAwait(false);

            Task StartDrones(IReadOnlyList<string?> locations, CancellationToken ct) => connector == shared
                ? Task.CompletedTask
                : drones.RunAsync(options, locations, connector, local, ct);
        }
        finally
        {
            files?.Unlock();
            await ended.CancelAsync().ConfigureAwait(false);
            await working.WaitAsync(DronesTimeout, clock, run.Abandoned).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            KeepFiles(written, result, run, settings);
            foreach (var source in ((IRunSink?[])[diagnosis, prometheus]).OfType<IAsyncDisposable>())
            {
                await source.DisposeAsync().ConfigureAwait(false);
            }
        }
    });

    public static OrcaRun CreateRun(string? id, TimeProvider clock) => new(ConfiguredRun.NullIfBlank(id) ?? CreateRunId(clock));

    /// <summary>Returns how many drones a run gets from this process, or null if it uses a swarm.</summary>
    public int? CountLocalDrones(OrcaOptions options) => shared.AcceptsOtherProcesses ? null : options.Drones;

    /// <summary>Reads the plan, and locks its package.</summary>
    public async Task<Outcome<PreparedRun>> PrepareAsync(OrcaOptions options, ITestSource? tests, CancellationToken ct)
    {
        var local = CountLocalDrones(options);
        var preparing = tests?.PrepareAsync(options, local, clock, ct) ?? new ConfiguredRun(options, clock).PrepareAsync(local, ct);
        var outcome = await preparing.ConfigureAwait(false);
        if (tests is not PreparedSource && outcome.TryGet(out var prepared, out _))
        {
            RunPreface.Write(prepared, options, Console.Error);
        }

        return outcome;
    }

    /// <summary>Turns each exception of a run into its result.</summary>
    public async Task<LoadTestResult> GuardAsync(OrcaRun run, Func<Task<LoadTestResult>> lead)
    {
        try
        {
            return await lead().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (run.Abandoned.IsCancellationRequested)
        {
            return run.AbandonedResult;
        }
        catch (OperationCanceledException) when (run.StopRequest is { } stop)
        {
            return new(run.StoppedExitCode, null, [new($"The run was stopped before it started: {stop.Reason}")]);
        }
        catch (Exception e)
        {
            HostingLog.Broken(loggers.CreateLogger<LeaderService>(), e);
            return new(ExitCode.Aborted, null, [new($"Orca itself failed: {e.Message}") { Advice = "Please report this with the details from the log." }]);
        }
    }

    private void KeepFiles(WrittenFiles written, LoadTestResult? result, OrcaRun run, RunSettings settings)
    {
        foreach (var folder in written.MoveTo(result?.Folder, result?.Report?.Drones.Length ?? 1))
        {
            if (settings.Host.IsOfCommand && !settings.IsOfRunner)
            {
                Console.Error.WriteLine($"The files that the test wrote are in {folder}");
            }
            else
            {
                WorkerLog.FilesKept(loggers.CreateLogger<LeaderService>(), run.Id, folder);
            }
        }
    }

    private PrometheusSource? CreatePrometheus(OrcaRun run, RunSettings settings) =>
        settings is { Host.Prometheus.IsSet: true, Once: false } ? new(settings.Host.Prometheus, clock, run.Stopping) : null;

    private static string[] WarnOfUnreadMetrics(RunPlan plan, RunSettings settings) =>
        plan.TargetMetrics.IsEmpty || settings.Host.Prometheus.IsSet || settings.Once ? [] : [NoPrometheus];

    private static Problem? Refuse(RunPlan plan, RunSettings settings) =>
        settings.Host.Allowed.Refuse(plan) ?? (settings.Once ? null : CheckThresholds(plan, settings.Host, settings.Watch.HasHook));

    private static Problem? CheckThresholds(RunPlan plan, OrcaOptions host, bool hasHook) =>
        CountLimits.Check(plan, host.CountWork, hasHook) ?? TargetMetricReader.Check(plan, host.WatchesTarget, host.Prometheus.IsSet);

    private static RunSpec Finish(RunSpec spec, RunSettings settings, IEnumerable<IRunSink> sinks)
    {
        var plan = sinks.OfType<ISeriesSource>().Aggregate(spec.Plan, (before, source) => source.Prepare(before));
        plan = settings.IsOfRunner ? plan : RevisionTags.AddTo(plan, Environment.GetEnvironmentVariable);
        return spec with
        {
            Plan = settings.Once ? TakeOnce(plan) : plan,
            LeaderTargets = settings.Host.Allowed.Targets.Patterns,
            Rows = spec.Rows ?? settings.Host.Rows,
        };
    }

    // Fixed iterations end the run as soon as they have finished. There is time to debug them.
    private static RunPlan TakeOnce(RunPlan plan) => ScenarioOrder.WithOneIterationEach(plan) with
    {
        Thresholds = [],
        ThresholdsBeforeOnce = plan.Thresholds,
        Locations = [.. plan.Locations.Take(1).Select(location => location with { Share = 1 })],
        WarmUp = TimeSpan.Zero,
    };

    private async Task<LoadTestResult> LeadAsync(OrcaRun run, LeaderOptions options, PreparedRun? prepared)
    {
        run.Source = options;
        if (prepared is not null)
        {
            run.Describe(prepared.ShownPlan, prepared.Terms, clock.GetUtcNow());
        }

        run.Tracker.Reach(options.LocalDrones is null ? OrcaRunState.Waiting : OrcaRunState.Preparing);
        await (watcher?.WatchAsync(run) ?? Task.CompletedTask).ConfigureAwait(false);
        var leader = new Leader(options, prepared) { Leading = () => run.Announced.TrySetResult() };
        await using var handingOver = run.HandingOver.Register(leader.HandOver).ConfigureAwait(false);
        await using var stopping = run.Stopping.Register(() =>
        {
            if (run.StopRequest is { } stop)
            {
                leader.RequestStop(stop.Reason, stop.Interrupted, stop.By);
            }
        }).ConfigureAwait(false);
        using var activity = OrcaTelemetry.Activities.StartActivity("orca.run");
        activity?.SetTag("orca.swarm", options.Names.Swarm);
        var result = await leader.RunAsync(run.Abandoned).ConfigureAwait(false);
        activity?.SetTag("orca.run.id", result.Report?.RunId);
        activity?.SetTag("orca.run.verdict", result.Report?.Verdict.ToString());
        activity?.SetStatus(result.ExitCode == ExitCode.Passed ? ActivityStatusCode.Ok : ActivityStatusCode.Error);
        return new(result.ExitCode, result.Report, result.Problems) { IsLedElsewhere = result.IsLedElsewhere };
    }

    // Run IDs sort by time.
    public static string CreateRunId(TimeProvider clock) =>
        clock.GetUtcNow().ToString("yyyyMMdd-HHmmss-", CultureInfo.InvariantCulture) + RandomNumberGenerator.GetString("abcdefghjkmnpqrstuvwxyz23456789", 4);

    private LeaderOptions CreateOptions(OrcaRun run, RunSettings settings, ISwarmConnector connector, IEnumerable<IRunSink> sinks) => new()
    {
        // Changes with every restart, even if the process ID is the same.
        Leader = $"{Environment.MachineName}-{Environment.ProcessId}-{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(2))}",
        RunId = run.Id,
        StandsBy = settings.Mode == LeaderMode.StandBy,
        Adopts = settings is { IsOfRunner: true, Mode: LeaderMode.Resume },
        Names = connector.GetNames(settings.Host.Swarm),
        Store = connector.Store,
        SharedStore = settings.IsOfRunner && connector != shared ? shared.Store : null,
        Sender = connector.Chunks is { } chunks ? new(chunks, new(ConfiguredRun.GetPackageOptions(settings.Host).CacheFolder)) : null,
        LocalDrones = CountLocalDrones(settings.Host),
        Sinks = [.. CreateOutputs(settings), new TelemetrySink(telemetry, clock), run.Tracker, .. sinks],
        Clock = clock,
        Random = new Random(RandomNumberGenerator.GetInt32(int.MaxValue)),
        Logger = loggers.CreateLogger<Leader>(),
    };

    private static IEnumerable<IRunSink> CreateOutputs(RunSettings settings)
    {
        if (settings.Once)
        {
            return [OnceSink.ForStandardOutput(settings.Host.Verbose)];
        }

        IRunSink[] files = [new LastTimeSink(settings.Out), new FilesSink(settings.Out)];
        return settings.Console == ConsoleOutput.None ? files : [ConsoleSink.ForStandardOutput(settings.Console == ConsoleOutput.Verdict), .. files];
    }
}

/// <summary>A plan whose tests are compiled into a program, or built into Orca.</summary>
internal interface ITestSource
{
    /// <summary>Gets the tests that are compiled in, by scenario, or null.</summary>
    IReadOnlyDictionary<string, TestRegistration>? Tests => null;

    /// <summary>Points a plan at the address of a baseline. Returns null if that only takes another target.</summary>
    RunSpec? Retarget(RunSpec spec, Uri address) => null;

    /// <summary>Calls <paramref name="run"/> between the setup and the teardown that each start of a service needs.</summary>
    Task<LoadTestResult> AroundAsync(PreparedRun prepared, Func<PreparedRun, Task<LoadTestResult>> run, CancellationToken ct) =>
        run(prepared);

    /// <summary>Prepares a run for a number of drones in this process, or for a swarm if that is null.</summary>
    Task<Outcome<PreparedRun>> PrepareAsync(OrcaOptions options, int? drones, TimeProvider clock, CancellationToken ct);
}

/// <summary>Shows the runs that this process leads. Orca.Dashboard implements it.</summary>
internal interface IRunWatcher
{
    /// <summary>Begins to show a run that is about to get its leader.</summary>
    Task WatchAsync(OrcaRun run);
}

/// <summary>Runs exactly what was prepared, even if a feed has a later version by now.</summary>
internal sealed record PreparedSource(PreparedRun Run, IReadOnlyDictionary<string, TestRegistration>? Tests = null) : ITestSource
{
    public Task<Outcome<PreparedRun>> PrepareAsync(OrcaOptions options, int? drones, TimeProvider clock, CancellationToken ct) =>
        Task.FromResult<Outcome<PreparedRun>>(Run);
}
