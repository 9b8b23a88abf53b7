using Orca.Hosting.Leaders;
using Orca.Hosting.Services;
using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Hosting.Experiments;

/// <summary>Makes a built service the target of a test.</summary>
internal sealed class ServiceTarget(
    ServiceBuild build, ServiceEnvironment environment, RunLauncher launcher, OrcaRun whole, TimeProvider clock, ITestSource? tests)
{
    /// <summary>The variable that names a file in which the test of a checkout notes the assembly that it starts.</summary>
    public const string RecordVariable = "ORCA_SERVICE_RECORD";

    public delegate Task<LoadTestResult> RunTest(PreparedRun prepared, RunningService service, CancellationToken ct);

    public ServiceBuild Build => build;

    public ServiceSettings Settings => environment.Settings;

    /// <summary>Starts the service, runs the test between its setup and its teardown, ends the service, and stores its log.</summary>
    public Task<LoadTestResult> RunAsync(PreparedRun prepared, RunTest run) =>
        launcher.GuardAsync(whole, () => StartAndRunAsync(prepared, run));

    // The test's own target keeps its path, and its scheme if that is one of WebSockets.
    private static Uri Retarget(Uri? target, Uri service) => new UriBuilder(target ?? service)
    {
        Scheme = target?.Scheme is "ws" or "wss" ? service.Scheme.Replace("http", "ws", StringComparison.Ordinal) : service.Scheme,
        Host = service.Host,
        Port = service.Port,
    }.Uri;

    private async Task<LoadTestResult> StartAndRunAsync(PreparedRun prepared, RunTest run)
    {
        whole.Stopping.ThrowIfCancellationRequested();
        if (Environment.GetEnvironmentVariable(RecordVariable) is { } record)
        {
            await File.WriteAllTextAsync(record, build.Program.Assembly, whole.Stopping).ConfigureAwait(false);
        }

        var service = new RunningService(build, environment, clock);
        LoadTestResult result;
        await using (service.ConfigureAwait(false))
        {
            if (!(await service.StartAsync(whole.Stopping).ConfigureAwait(false)).TryGet(out var address, out var problems))
            {
                return new(ExitCode.BadInput, null, problems);
            }

            var tags = prepared.Plan.Tags.SetItem(RunPlan.ServiceTag, prepared.HasHook ? $"{build.Title} (counting)" : build.Title);
            var plan = prepared.Plan with { Target = Retarget(prepared.Plan.Target, address) };
            plan = tags.Count <= PlanLimits.MaxTags ? plan with { Tags = tags } : plan;
            prepared = prepared with { Plan = plan, FindServiceExit = service.FindExit };
            prepared = service.Warning is null ? prepared : prepared with { Warnings = [.. prepared.Warnings, service.Warning] };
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
            launcher.GuardAsync(whole, () => run(ready with { TearDown = () => EndLoadAsync(ready) }, service, whole.Stopping));

        // The leader writes the report after this.
        async Task<Problem?> EndLoadAsync(PreparedRun ready)
        {
            await service.AwaitPendingExitAsync().ConfigureAwait(false);
            return ready.TearDown is { } tearDown ? await tearDown().ConfigureAwait(false) : null;
        }
    }
}
