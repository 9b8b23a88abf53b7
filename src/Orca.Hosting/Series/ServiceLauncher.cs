using Microsoft.Extensions.Options;
using Orca.Hosting.Leaders;
using Orca.Hosting.Services;
using Orca.Hosting.Watchers;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Comparing;
using Orca.Runs;

namespace Orca.Hosting.Series;

/// <summary>Leads a run or a series whose target Orca builds, starts, and ends.</summary>
internal sealed class ServiceLauncher(
    RunLauncher launcher,
    IEnumerable<IRunSink> sinks,
    DiagnosticsPackage diagnostics,
    IOptions<OrcaOptions> configured,
    OrcaRun whole,
    TimeProvider clock,
    ITestSource? tests = null,
    IRunSeries? series = null,
    SeriesLauncher? runs = null)
{
    private const string WhyNoTimes = CountComparison.WhyNoTimesWithHook;
    private const string ColdStarts =
        "Each run began with a cold service. To leave that time out, add a warm-up that is shorter than the run, such as --set warmUp=5s.";

    private readonly OrcaOptions _options = configured.Value;
    private readonly ServiceSettings _settings = configured.Value.Service!;
    private readonly SeriesOutput _output = new(configured.Value, clock);

    private delegate Task<LoadTestResult> RunTest(PreparedRun prepared, RunningService service);

    // A baseline at a URL runs as it is, so the new side must too.
    private bool CountsWork => _options.CountWork && series is not ComparisonSeries { HasAddress: true };

    public Task<LoadTestResult> RunAsync() => launcher.GuardAsync(whole, async () =>
    {
        if (!ServiceProject.Find(_settings.Path).TryGet(out var project, out var problems)
            || !LaunchProfile.Read(project).TryGet(out var profile, out problems)
            || !(await launcher.PrepareAsync(_options, tests, whole.Stopping).ConfigureAwait(false)).TryGet(out var prepared, out problems))
        {
            return new(ExitCode.BadInput, null, problems);
        }

        if (Check(prepared.Plan) is { } unfit)
        {
            return new(ExitCode.BadInput, null, [unfit]);
        }

        prepared = CountsWork ? prepared with { Plan = WithoutTimeLimits(prepared.Plan), HasHook = true } : prepared;
        IDiagnostics? counter = null;
        if (CountsWork && !(await diagnostics.LoadAsync(_options, whole.Stopping).ConfigureAwait(false)).TryGet(out counter, out problems))
        {
            return new(ExitCode.BadInput, null, problems);
        }

        using var hook = counter is null ? null : new HookFile(counter.OpenHook());
        var environment = new ServiceEnvironment(_settings, profile, hook?.FullName);
        using var builder = new ServiceBuilder(project, _settings, clock, line => _output.WriteLine(line));
        if (series is ComparisonSeries { HasAddress: false } comparison)
        {
            var both = await builder.BuildBothAsync(comparison.Baseline, whole.Stopping).ConfigureAwait(false);
            return both.TryGet(out var builds, out problems)
                ? await CompareAsync(comparison, builds, environment.For(builds.Candidate), prepared).ConfigureAwait(false)
                : new(ExitCode.BadInput, null, problems);
        }

        return (await builder.BuildAsync(whole.Stopping).ConfigureAwait(false)).TryGet(out var build, out problems)
            ? await WithServiceAsync(build, environment.For(build), prepared, (ready, _) => RunAllAsync(build, ready))
                .ConfigureAwait(false)
            : new(ExitCode.BadInput, null, problems);
    });

    private static RunPlan WithoutTimeLimits(RunPlan plan)
    {
        var limits = plan.Thresholds.Where(threshold => StatisticText.IsTime(threshold.Statistic) || threshold.IsMetricTime).ToList();
        return plan with
        {
            Thresholds = plan.Thresholds.RemoveRange(limits),
            Warnings = [.. plan.Warnings, .. limits.Select(limit => $"'{limit.Text}' isn't evaluated. {WhyNoTimes}")],
        };
    }

    // The test's own target keeps its path, and its scheme if that is one of WebSockets.
    private static Uri Retarget(Uri? target, Uri service) => new UriBuilder(target ?? service)
    {
        Scheme = target?.Scheme is "ws" or "wss" ? service.Scheme.Replace("http", "ws", StringComparison.Ordinal) : service.Scheme,
        Host = service.Host,
        Port = service.Port,
    }.Uri;

    // These mistakes shouldn't cost a build.
    private Problem? Check(RunPlan plan) => runs?.Check() ?? series switch
    {
        CapacitySeries when CountsWork =>
            new($"A capacity search needs realistic latencies. {WhyNoTimes}") { Advice = "Leave out --count-work." },
        null or ComparisonSeries when !_options.Once => CountLimits.Check(plan, _options.CountWork, hasHook: CountsWork),
        _ => null,
    };

    /// <summary>Runs the one run, or all runs of a series, on one start of the service.</summary>
    private Task<LoadTestResult> RunAllAsync(ServiceBuild build, PreparedRun prepared)
    {
        _output.WriteLine($"{build.Title} is ready at {prepared.Plan.Target!.Scheme}://{prepared.Plan.Target.Authority}");
        return runs?.RunAsync(prepared, _output)
            ?? launcher.RunAsync(whole, new(_options, new PreparedSource(prepared, tests?.Tests)), sinks);
    }

    /// <summary>Compares two builds. Each run gets a new start of its side, so the sides never run at the same time.</summary>
    private async Task<LoadTestResult> CompareAsync(
        ComparisonSeries comparison, ComparedBuilds builds, ServiceEnvironment environment, PreparedRun prepared)
    {
        var coverage = new ChangeCoverage(builds, diagnostics, _options, CountsWork);
        var rounds = CountsWork && !comparison.HasGivenRounds ? 1 : comparison.Rounds;
        var restarts = new Restarts(Annotate);
        return await (comparison with { Rounds = rounds, Restarts = restarts })
            .RunAsync(prepared.Plan.Name, expected: default, RunSideAsync, _output).ConfigureAwait(false);

        Task<LoadTestResult> RunSideAsync(Turn turn, string folder)
        {
            // A database that nothing resets still has the unique rows of earlier runs.
            var plan = (_settings.Prepare is null ? turn.Rows : FeedPositions.Start).AddTo(prepared.Plan);
            var side = prepared with { Plan = plan with { Seed = plan.Seed ^ (turn.Round - 1) } };
            var build = turn.IsBaseline ? builds.Baseline : builds.Candidate;
            return launcher.GuardAsync(whole, () => WithServiceAsync(build, environment, side, async (ready, service) =>
            {
                var result = await runs!.RunOneAsync(ready, folder, _output).ConfigureAwait(false);
                if (!turn.IsBaseline && service.FindExit() is null)
                {
                    await coverage.ReadAsync(service.ProcessId, whole.Stopping).ConfigureAwait(false);
                }

                return result;
            }));
        }

        RunComparison Annotate(RunComparison result)
        {
            string?[] notes =
            [
                result.ExitCode == ExitCode.Passed ? coverage.Describe() : null,
                !CountsWork && prepared.Plan.WarmUp == TimeSpan.Zero ? ColdStarts : null,
                builds.Commit is { } commit ? $"The baseline is commit {commit}." : null,
            ];
            return result with
            {
                Notes = [.. result.Notes, .. notes.OfType<string>()],
                BaselineCommit = builds.Commit?.Id,
                UntestedMethods = CountsWork ? coverage.Untested : null,
            };
        }
    }

    /// <summary>Starts the service, runs the test between its setup and its teardown, ends the service, and stores its log.</summary>
    private async Task<LoadTestResult> WithServiceAsync(
        ServiceBuild build, ServiceEnvironment environment, PreparedRun prepared, RunTest run)
    {
        whole.Stopping.ThrowIfCancellationRequested();
        var service = new RunningService(build, environment, clock);
        LoadTestResult result;
        await using (service.ConfigureAwait(false))
        {
            if (!(await service.StartAsync(whole.Stopping).ConfigureAwait(false)).TryGet(out var address, out var problems))
            {
                return new(ExitCode.BadInput, null, problems);
            }

            var tags = prepared.Plan.Tags.SetItem(RunPlan.ServiceTag, CountsWork ? $"{build.Title} (counting)" : build.Title);
            var plan = prepared.Plan with { Target = Retarget(prepared.Plan.Target, address) };
            plan = tags.Count <= PlanLimits.MaxTags ? plan with { Tags = tags } : plan;
            prepared = prepared with { Plan = plan, FindServiceExit = service.FindExit };
            result = await (tests?.AroundAsync(prepared, LoadAsync, whole.Stopping) ?? LoadAsync(prepared)).ConfigureAwait(false);
            await service.AwaitPendingExitAsync().ConfigureAwait(false);
        }

        if (result.Folder is { } folder && await service.SaveLogAsync(folder).ConfigureAwait(false) is { } unsaved)
        {
            result = result with { Problems = result.Problems.Add(unsaved) };
        }

        if (service.FindExit() is not { } exit)
        {
            return result;
        }

        var others = result.Problems.RemoveAll(problem => problem.Code == exit.Code);
        return result with { ExitCode = ExitCode.Failed, Problems = others.Add(service.Explain(exit.What) with { Code = exit.Code }) };

        // It never throws, so that the teardown also runs after Ctrl-C.
        Task<LoadTestResult> LoadAsync(PreparedRun ready) =>
            launcher.GuardAsync(whole, () => run(ready with { TearDown = () => EndLoadAsync(ready) }, service));

        // The leader writes the report after this.
        async Task<Problem?> EndLoadAsync(PreparedRun ready)
        {
            await service.AwaitPendingExitAsync().ConfigureAwait(false);
            return ready.TearDown is { } tearDown ? await tearDown().ConfigureAwait(false) : null;
        }
    }
}
