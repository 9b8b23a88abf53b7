using Microsoft.Extensions.Options;
using Orca.Analysis.Comparing;
using Orca.Hosting.Leaders;
using Orca.Hosting.Services;
using Orca.Hosting.Watchers;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Runs.Leading;

namespace Orca.Hosting.Experiments;

/// <summary>Leads what is more than one plain run: an experiment, a run whose service Orca builds and starts, or both.</summary>
/// <remarks>The package is locked once, so all runs use the same bytes.</remarks>
internal sealed class ExperimentLauncher(
    RunLauncher launcher,
    SinkFactory factory,
    IEnumerable<IRunSink> sinks,
    DiagnosticsPackage diagnostics,
    IOptions<OrcaOptions> configured,
    OrcaRun whole,
    TimeProvider clock,
    ITestSource? tests = null,
    IExperiment? experiment = null)
{
    private const string WhyNoTimes = CountComparison.WhyNoTimesWithHook;

    private readonly OrcaOptions _options = configured.Value;
    private readonly ExperimentOutput _output = new(configured.Value, clock);
    private readonly HashSet<Uri?> _watched = [];
    private int _started;
    private int? _drones;

    // A baseline at a URL runs as it is, so the new side must too.
    private bool HasHook =>
        _options is { CountWork: true, Service: not null } && experiment is not ComparisonExperiment { HasAddress: true };

    public Task<LoadTestResult> RunAsync() => launcher.GuardAsync(whole, async () =>
    {
        if (experiment is not null && (_options.Mode != LeaderMode.Start || !string.IsNullOrWhiteSpace(_options.RunId)))
        {
            const string Advice = "Remove Orca__RunId and Orca__Mode.";
            return Reject(new Problem("Each run of a series is new, and gets its own ID.") { Advice = Advice });
        }

        var outcome = await launcher.PrepareAsync(_options, tests, whole.Stopping).ConfigureAwait(false);
        if (!outcome.TryGet(out var prepared, out var problems))
        {
            return Reject(problems);
        }

        return await (_options.Service is { } service ? RunServiceAsync(service, prepared) : RunAllAsync(prepared)).ConfigureAwait(false);
    });

    private static LoadTestResult Reject(params IEnumerable<Problem> problems) => new(ExitCode.BadInput, null, [.. problems]);

    private static RunPlan WithoutTimeLimits(RunPlan plan)
    {
        var limits = plan.Thresholds.Where(threshold => StatisticText.IsTime(threshold.Statistic) || threshold.IsMetricTime).ToList();
        return plan with
        {
            Thresholds = plan.Thresholds.RemoveRange(limits),
            Warnings = [.. plan.Warnings, .. limits.Select(limit => $"'{limit.Text}' isn't evaluated. {WhyNoTimes}")],
        };
    }

    // These mistakes shouldn't cost a build.
    private Problem? Check(RunPlan plan) => experiment switch
    {
        CapacityExperiment when HasHook =>
            new($"A capacity search needs realistic latencies. {WhyNoTimes}") { Advice = "Leave out --count-work." },
        ComparisonExperiment comparison when comparison.ReadTerms().Problems is [var unreadable, ..] => unreadable,
        null or ComparisonExperiment when !_options.Once => CountLimits.Check(plan, _options.CountWork, HasHook),
        _ => null,
    };

    private async Task<LoadTestResult> RunServiceAsync(ServiceSettings settings, PreparedRun prepared)
    {
        if (!ServiceProject.Find(settings.Path).TryGet(out var project, out var problems)
            || !LaunchProfile.Read(project).TryGet(out var profile, out problems))
        {
            return Reject(problems);
        }

        if (Check(prepared.Plan) is { } unfit)
        {
            return Reject(unfit);
        }

        var limitsProcess = prepared.Plan.Thresholds.Any(threshold => TargetMetricReader.IsOfProcess(threshold, prepared.Plan));
        _options.Diagnose |= limitsProcess && !_options.WatchesTarget && !_options.Once;
        prepared = HasHook ? prepared with { Plan = WithoutTimeLimits(prepared.Plan), HasHook = true } : prepared;
        IDiagnostics? counter = null;
        if (HasHook && !(await diagnostics.LoadAsync(_options, whole.Stopping).ConfigureAwait(false)).TryGet(out counter, out problems))
        {
            return Reject(problems);
        }

        using var hook = counter is null ? null : new HookFile(counter.OpenHook());
        var environment = new ServiceEnvironment(settings, profile, hook?.FullName);
        using var builder = new ServiceBuilder(project, settings, clock, line => _output.WriteLine(line));
        if (experiment is ComparisonExperiment { HasAddress: false } comparison)
        {
            return await CompareBuildsAsync(comparison, builder, environment, prepared).ConfigureAwait(false);
        }

        var built = await builder.BuildAsync(whole.Stopping).ConfigureAwait(false);
        if (!built.TryGet(out var build, out problems))
        {
            return Reject(problems);
        }

        return await new ServiceTarget(build, environment.For(build), launcher, whole, clock, tests).RunAsync(prepared, (ready, _, _) =>
        {
            _output.WriteLine($"{build.Title} is ready at {ready.Plan.Target!.Scheme}://{ready.Plan.Target.Authority}");
            return RunAllAsync(ready);
        }).ConfigureAwait(false);
    }

    private async Task<LoadTestResult> CompareBuildsAsync(
        ComparisonExperiment comparison, ServiceBuilder builder, ServiceEnvironment environment, PreparedRun prepared)
    {
        var built = await builder.BuildBothAsync(comparison.Baseline, comparison.TestFile, whole.Stopping).ConfigureAwait(false);
        if (!built.TryGet(out var builds, out var problems))
        {
            return Reject(problems);
        }

        var coverage = new ChangeCoverage(builds, diagnostics, _options, HasHook);
        var sides = new SidePair(CreateSide(builds.Baseline, null), CreateSide(builds.Candidate, coverage), builds.Difference);
        comparison = HasHook && !comparison.HasGivenRounds ? comparison with { Rounds = 1 } : comparison;
        return await comparison.RunAsync(prepared.Plan.Name, expected: default, sides, _output).ConfigureAwait(false);

        ServiceSide CreateSide(ServiceBuild build, ChangeCoverage? own) =>
            new(new(build, environment.For(builds.Candidate), launcher, whole, clock, tests), prepared, RunOneAsync) { Coverage = own };
    }

    /// <summary>Makes the one run, or all runs of the experiment, on a target that keeps running.</summary>
    private Task<LoadTestResult> RunAllAsync(PreparedRun prepared)
    {
        return experiment?.RunAsync(prepared.Spec, tests, RunNextAsync, _output)
            ?? launcher.RunAsync(whole, new(_options, new PreparedSource(prepared, tests?.Tests)), sinks);

        async Task<LoadTestResult> RunNextAsync(RunSpec spec, string folder)
        {
            // With the same seed, later runs would repeat the keys that the target has stored or cached.
            // A program tears down once, after all runs.
            var plan = spec.Plan with { Seed = spec.Plan.Seed ^ _started++ };
            var next = prepared with { Spec = spec with { Plan = plan }, TearDown = null };
            var result = await RunOneAsync(next, folder).ConfigureAwait(false);
            return prepared.FindServiceExit?.Invoke() is { } exit ? new(ExitCode.Failed, null, [exit]) : result;
        }
    }

    /// <summary>Runs one run of the experiment, and stores its report below a folder.</summary>
    private async Task<LoadTestResult> RunOneAsync(PreparedRun prepared, string folder)
    {
        if (whole.Stopping.IsCancellationRequested)
        {
            return new(whole.StoppedExitCode, null, []);
        }

        var plan = _drones is { } drones ? prepared.Plan with { Quorum = Quorum.Exactly(drones) } : prepared.Plan;

        // Each side of a comparison has its own listener, but both have the same named processes.
        var watchedBefore = !_watched.Add(_options.FindsListener ? plan.Target : null);
        var order = new RunSettings(_options, new PreparedSource(prepared with { Plan = plan }, tests?.Tests))
        {
            Out = folder,
            Console = ConsoleOutput.None,
            Once = false,
            Watch = new(watchedBefore, experiment is ComparisonExperiment ? Sampling.Fixed : Sampling.OnSigns, prepared.HasHook),
        };
        var run = launcher.Start(order, [_output, .. await factory.CreateAsync().ConfigureAwait(false)]);
        await using var stopping = whole.Stopping.Register(() => run.Stop(whole.StopRequest ?? new("the host stops", Interrupted: false))).ConfigureAwait(false);
        await using var abandoning = whole.Abandoned.Register(run.Abandon).ConfigureAwait(false);
        var result = await run.Completion.ConfigureAwait(false);
        _drones ??= result.Report?.Drones.Count(drone => drone.Rank is not null);
        return result;
    }
}

/// <summary>Several runs that answer one question together.</summary>
internal interface IExperiment
{
    /// <summary>Makes the runs, and shows the answer.</summary>
    /// <param name="spec">The run to vary.</param>
    /// <param name="tests">The source of the plan, or null for a package.</param>
    /// <param name="run">Makes a run, and stores its report below a folder.</param>
    /// <param name="output">Shows the progress and the answer.</param>
    Task<LoadTestResult> RunAsync(
        RunSpec spec, ITestSource? tests, Func<RunSpec, string, Task<LoadTestResult>> run, ExperimentOutput output);
}
