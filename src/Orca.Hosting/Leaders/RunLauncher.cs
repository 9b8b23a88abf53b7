using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Hosting.Drones;
using Orca.Hosting.Telemetry;
using Orca.Hosting.Watchers;
using Orca.Isolation;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Comparing;
using Orca.Results.Console;
using Orca.Results.Files;
using Orca.Results.Series;
using Orca.Runs;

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

    private static readonly TimeSpan DronesTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Starts a run, and returns at once.</summary>
    /// <param name="options">Valid options. Don't change them during the run.</param>
    /// <param name="tests">The plan and its tests, or null for the plan file or package that the options name.</param>
    /// <param name="sinks">Get the progress and the report, in addition to console and files. Use each for one run only.</param>
    public OrcaRun Start(OrcaOptions options, ITestSource? tests, params IEnumerable<IRunSink> sinks)
    {
        var run = CreateRun(options.RunId, clock);
        _ = Task.Run(async () =>
        {
            var result = await RunAsync(run, options, tests, sinks).ConfigureAwait(false);
            await Task.WhenAll(sinks.Select(ReleaseAsync)).ConfigureAwait(false);
            run.Complete(result);
        });
        return run;
    }

    /// <summary>Leads a run whose handle already exists, such as that of a host. The caller completes it. Never throws.</summary>
    public Task<LoadTestResult> RunAsync(OrcaRun run, OrcaOptions options, ITestSource? tests, IEnumerable<IRunSink> sinks) => GuardAsync(run, async () =>
    {
        using var ended = new CancellationTokenSource();
        using var replaced = CancellationTokenSource.CreateLinkedTokenSource(ended.Token);
        var working = Task.CompletedTask;
        IRunSink? diagnosis = null;
        try
        {
            if (options is { WatchesTarget: true, FindsLeaks: false }
                && !(await diagnostics.CreateSinkAsync(options, shared, run.Stopping).ConfigureAwait(false))
                    .TryGet(out diagnosis, out var missing))
            {
                return new(ExitCode.BadInput, null, missing);
            }

            var connector = shared.AcceptsOtherProcesses ? shared : new InMemoryConnector(clock);
            var leading = CreateOptions(run, options, connector, diagnosis is null ? sinks : sinks.Append(diagnosis));
            PreparedRun? prepared = null;
            working = StartDrones(DroneGroup.GetLocations(options), replaced.Token);
            if (options.Mode != LeaderMode.Start)
            {
                HostingLog.Waiting(loggers.CreateLogger<LeaderService>(), leading.Leader, leading.RunId);
                return await LeadAsync(run, leading, prepared: null).ConfigureAwait(false);
            }

            if (!(await PrepareAsync(options, tests, run.Stopping).ConfigureAwait(false)).TryGet(out prepared, out var problems))
            {
                return new(ExitCode.BadInput, null, problems);
            }

            if (Refuse(prepared.Plan, options) is { } refusal)
            {
                return new(ExitCode.BadInput, null, [refusal]);
            }

            var plan = leading.Sinks.OfType<ISeriesSource>().Aggregate(prepared.Plan, (before, source) => source.Prepare(before));
            plan = RevisionTags.AddTo(plan, Environment.GetEnvironmentVariable);
            plan = options.Allowed.Targets.AddTo(plan);
            prepared = prepared with
            {
                Plan = options.Once ? TakeOnce(plan) : plan,
                LeaderSendsPackages = options.SendPackages && leading.Sender is not null,
            };
            if (connector != shared && !plan.Locations.IsEmpty)
            {
                // The drones started before the plan was known, so that they could warm up.
                await replaced.CancelAsync().ConfigureAwait(false);
                await working.ConfigureAwait(false);
                var locations = LocationRules.PlaceLocally(prepared.Plan, options.Drones);
                (working, leading) = (StartDrones(locations, ended.Token), leading with { LocalDrones = locations.Length });
                prepared = prepared with
                {
                    Plan = prepared.Plan with { Quorum = Quorum.Exactly(locations.Length) },
                    Warnings = options.Once ? prepared.Warnings : [.. prepared.Warnings, LocalLocations],
                };
            }

            return prepared.LeaderSendsPackages && leading.Sender!.Check(prepared.Lock) is { } tooLarge
                ? new(ExitCode.BadInput, null, [tooLarge])
                : await LeadAsync(run, leading, prepared).ConfigureAwait(false);

            Task StartDrones(IReadOnlyList<string?> locations, CancellationToken ct) => connector == shared
                ? Task.CompletedTask
                : drones.RunAsync(options, locations, connector, tests?.Tests, () => prepared is { NeedsProcess: true }, ct);
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await working.WaitAsync(DronesTimeout, clock, run.Abandoned).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ((diagnosis as IAsyncDisposable)?.DisposeAsync() ?? default).ConfigureAwait(false);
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

    private static Problem? Refuse(RunPlan plan, OrcaOptions options) =>
        options.Allowed.Refuse(plan) ?? (options.Once ? null : CountLimits.Check(plan, options.CountWork, options.HasHook));

    // A sink that throws or hangs doesn't change the run's result.
    private async Task ReleaseAsync(IRunSink sink)
    {
        try
        {
            await Task.Run(() => factory.ReleaseAsync(sink)).WaitAsync(DisposeTimeout, clock).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            HostingLog.SinkNotDisposed(loggers.CreateLogger<LeaderService>(), sink.GetType().Name, e.Message);
        }
    }

    // Fixed iterations end the run as soon as they have finished. There is time to debug them.
    private static RunPlan TakeOnce(RunPlan plan) => plan with
    {
        Thresholds = [],
        ThresholdsBeforeOnce = plan.Thresholds,
        Locations = [.. plan.Locations.Take(1).Select(location => location with { Share = 1 })],
        WarmUp = TimeSpan.Zero,
        Scenarios = [.. plan.Scenarios.Select(scenario => scenario with { Load = [new IterationsStage(1, 1, TimeSpan.FromHours(1))], StartAfter = TimeSpan.Zero })],
    };

    private Task<LoadTestResult> LeadAsync(OrcaRun run, LeaderOptions options, PreparedRun? prepared) =>
        watcher?.WatchAsync(options, () => RunLeaderAsync(run, options, prepared)) ?? RunLeaderAsync(run, options, prepared);

    private static async Task<LoadTestResult> RunLeaderAsync(OrcaRun run, LeaderOptions options, PreparedRun? prepared)
    {
        var leader = new Leader(options, prepared) { Leading = () => run.Announced.TrySetResult() };
        run.Changes = new(options.Store, options.Names, options.RunId, options.Clock);
        await using var stopping = run.Stopping.Register(() =>
        {
            if (run.StopRequest is { } stop)
            {
                leader.RequestStop(stop.Reason, stop.Interrupted);
            }
        }).ConfigureAwait(false);
        using var activity = OrcaTelemetry.Activities.StartActivity("orca.run");
        activity?.SetTag("orca.swarm", options.Names.Swarm);
        var result = await leader.RunAsync(run.Abandoned).ConfigureAwait(false);
        activity?.SetTag("orca.run.id", result.Report?.RunId);
        activity?.SetTag("orca.run.verdict", result.Report?.Verdict.ToString());
        activity?.SetStatus(result.ExitCode == ExitCode.Passed ? ActivityStatusCode.Ok : ActivityStatusCode.Error);
        return new(result.ExitCode, result.Report, result.Problems);
    }

    // Run IDs sort by time.
    private static string CreateRunId(TimeProvider clock) =>
        clock.GetUtcNow().ToString("yyyyMMdd-HHmmss-", CultureInfo.InvariantCulture) + RandomNumberGenerator.GetString("abcdefghjkmnpqrstuvwxyz23456789", 4);

    private LeaderOptions CreateOptions(OrcaRun run, OrcaOptions options, ISwarmConnector connector, IEnumerable<IRunSink> sinks) => new()
    {
        // Changes with every restart, even if the process ID is the same.
        Leader = $"{Environment.MachineName}-{Environment.ProcessId}-{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(2))}",
        RunId = run.Id,
        StandsBy = options.Mode == LeaderMode.StandBy,
        Names = connector.GetNames(options.Swarm),
        Store = connector.Store,
        Sender = connector.Chunks is { } chunks ? new(chunks, new(ConfiguredRun.GetPackageOptions(options).CacheFolder)) : null,
        LocalDrones = connector.AcceptsOtherProcesses ? null : options.Drones,
        Sinks = [.. CreateOutputs(options), new TelemetrySink(telemetry, clock), run.Feed, .. sinks],
        Clock = clock,
        Random = new Random(RandomNumberGenerator.GetInt32(int.MaxValue)),
        Logger = loggers.CreateLogger<Leader>(),
    };

    private static IEnumerable<IRunSink> CreateOutputs(OrcaOptions options)
    {
        if (options.Once)
        {
            return [OnceSink.ForStandardOutput(options.Verbose)];
        }

        IRunSink[] files = [new LastTimeSink(options.Out), new FilesSink(options.Out)];
        return options.Console == ConsoleOutput.None ? files : [ConsoleSink.ForStandardOutput(options.Console == ConsoleOutput.Verdict), .. files];
    }
}

/// <summary>A plan whose tests are compiled into a program, or built into Orca.</summary>
internal interface ITestSource
{
    /// <summary>Gets the tests that are compiled in, by scenario, or null.</summary>
    IReadOnlyDictionary<string, TestRegistration>? Tests => null;

    /// <summary>Points a plan at the address of a baseline. Returns null if that only takes another target.</summary>
    RunPlan? Retarget(RunPlan plan, Uri address) => null;

    /// <summary>Calls <paramref name="run"/> between the setup and the teardown that each start of a service needs.</summary>
    Task<LoadTestResult> AroundAsync(PreparedRun prepared, Func<PreparedRun, Task<LoadTestResult>> run, CancellationToken ct) =>
        run(prepared);

    /// <summary>Prepares a run for a number of drones in this process, or for a swarm if that is null.</summary>
    Task<Outcome<PreparedRun>> PrepareAsync(OrcaOptions options, int? drones, TimeProvider clock, CancellationToken ct);
}

/// <summary>Shows the runs that this process leads. Orca.Dashboard implements it.</summary>
internal interface IRunWatcher
{
    /// <summary>Calls <paramref name="lead"/> once, and returns its result.</summary>
    Task<LoadTestResult> WatchAsync(LeaderOptions run, Func<Task<LoadTestResult>> lead);
}

/// <summary>Runs exactly what was prepared, even if a feed has a later version by now.</summary>
internal sealed record PreparedSource(PreparedRun Run, IReadOnlyDictionary<string, TestRegistration>? Tests = null) : ITestSource
{
    public Task<Outcome<PreparedRun>> PrepareAsync(OrcaOptions options, int? drones, TimeProvider clock, CancellationToken ct) =>
        Task.FromResult<Outcome<PreparedRun>>(Run);
}
