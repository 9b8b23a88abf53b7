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
        if (_options.Mode != LeaderMode.Start || !string.IsNullOrWhiteSpace(_options.RunId))
        {
            return new(ExitCode.BadInput, null, [new("Each run of a series is new, and gets its own ID.") { Advice = "Remove Orca__RunId and Orca__Mode." }]);
        }

        var output = new SeriesOutput(_options, clock);
        return await launcher.GuardAsync(whole, async () => (await launcher.PrepareAsync(_options, tests, whole.Stopping).ConfigureAwait(false)).TryGet(out var prepared, out var problems)
            ? await series.RunAsync(prepared.Plan, tests, (plan, folder) => RunOneAsync(prepared, plan, folder, output), output).ConfigureAwait(false)
            : new(ExitCode.BadInput, null, problems)).ConfigureAwait(false);
    }

    private async Task<LoadTestResult> RunOneAsync(PreparedRun prepared, RunPlan plan, string folder, SeriesOutput output)
    {
        if (whole.Stopping.IsCancellationRequested)
        {
            return new(whole.StoppedExitCode, null, []);
        }

        // With the same seed, later runs would repeat the keys that the target has stored or cached.
        plan = plan with { Seed = plan.Seed ^ _started++, Quorum = _drones is { } drones ? Quorum.Exactly(drones) : plan.Quorum };

        // Each side of a comparison has its own listener, but both have the same named processes.
        var watchedBefore = !_watched.Add(_options.FindsListener ? plan.Target : null);
        var options = _options.ForSeries(folder, watchedBefore, series is ComparisonSeries ? Sampling.Fixed : Sampling.OnSigns);

        // A program tears down once, after all runs.
        var source = new PreparedSource(prepared with { Plan = plan, TearDown = null }, tests?.Tests);
        var run = launcher.Start(options, source, [output, .. sinks.Create()]);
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
