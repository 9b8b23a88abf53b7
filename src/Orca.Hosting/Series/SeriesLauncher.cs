using Microsoft.Extensions.Options;
using Orca.Hosting.Leaders;
using Orca.Plans;
using Orca.Results;
using Orca.Runs;

namespace Orca.Hosting.Series;

/// <summary>Leads a series of runs in place of a host's one run. The package is locked once, so all runs use the same bytes.</summary>
internal sealed class SeriesLauncher(IRunSeries series, RunLauncher launcher, SinkFactory sinks, IOptions<OrcaOptions> configured, OrcaRun whole, TimeProvider clock, ITestSource? tests = null)
{
    private readonly OrcaOptions _options = configured.Value;
    private readonly HashSet<Uri?> _watched = [];
    private int _started;
    private int? _drones;

    public async Task<LoadTestResult> RunAsync()
    {
        if (Check() is { } unfit)
        {
            return new(ExitCode.BadInput, null, [unfit]);
        }

        return await launcher.GuardAsync(whole, async () => (await launcher.PrepareAsync(_options, tests, whole.Stopping).ConfigureAwait(false)).TryGet(out var prepared, out var problems)
            ? await RunAsync(prepared, new(_options, clock)).ConfigureAwait(false)
            : new(ExitCode.BadInput, null, problems)).ConfigureAwait(false);
    }

    public Problem? Check() => _options.Mode != LeaderMode.Start || !string.IsNullOrWhiteSpace(_options.RunId)
        ? new("Each run of a series is new, and gets its own ID.") { Advice = "Remove Orca__RunId and Orca__Mode." }
        : null;

    public Task<LoadTestResult> RunAsync(PreparedRun prepared, SeriesOutput output)
    {
        return series.RunAsync(prepared.Plan, tests, RunNextAsync, output);

        async Task<LoadTestResult> RunNextAsync(RunPlan plan, string folder)
        {
            // With the same seed, later runs would repeat the keys that the target has stored or cached.
            // A program tears down once, after all runs.
            var next = prepared with { Plan = plan with { Seed = plan.Seed ^ _started++ }, TearDown = null };
            var result = await RunOneAsync(next, folder, output).ConfigureAwait(false);
            return prepared.FindServiceExit?.Invoke() is { } exit ? new(ExitCode.Failed, null, [exit]) : result;
        }
    }

    /// <summary>Runs one run of the series, and stores its report below a folder.</summary>
    public async Task<LoadTestResult> RunOneAsync(PreparedRun prepared, string folder, SeriesOutput output)
    {
        if (whole.Stopping.IsCancellationRequested)
        {
            return new(whole.StoppedExitCode, null, []);
        }

        var plan = _drones is { } drones ? prepared.Plan with { Quorum = Quorum.Exactly(drones) } : prepared.Plan;

        // Each side of a comparison has its own listener, but both have the same named processes.
        var watchedBefore = !_watched.Add(_options.FindsListener ? plan.Target : null);
        var order = new RunOrder(_options, new PreparedSource(prepared with { Plan = plan }, tests?.Tests))
        {
            Out = folder,
            Console = ConsoleOutput.None,
            Once = false,
            Watch = new(watchedBefore, series is ComparisonSeries ? Sampling.Fixed : Sampling.OnSigns, prepared.HasHook),
        };
        var run = launcher.Start(order, [output, .. await sinks.CreateAsync().ConfigureAwait(false)]);
        await using var stopping = whole.Stopping.Register(() => run.Stop(whole.StopRequest ?? new("the host stops", Interrupted: false))).ConfigureAwait(false);
        await using var abandoning = whole.Abandoned.Register(run.Abandon).ConfigureAwait(false);
        var result = await run.Completion.ConfigureAwait(false);
        _drones ??= result.Report?.Drones.Count(drone => drone.Rank is not null);
        return result;
    }
}

/// <summary>Several runs that answer one question together.</summary>
internal interface IRunSeries
{
    /// <summary>Makes the runs, and shows the answer.</summary>
    /// <param name="plan">The plan to vary.</param>
    /// <param name="tests">The source of the plan, or null for a package.</param>
    /// <param name="run">Runs a plan, and stores its report below a folder.</param>
    /// <param name="output">Shows the progress and the answer.</param>
    Task<LoadTestResult> RunAsync(RunPlan plan, ITestSource? tests, Func<RunPlan, string, Task<LoadTestResult>> run, SeriesOutput output);
}
