using Orca.Execution.Http;
using Orca.Plans;

namespace Orca.Hosting.Programs;

/// <summary>The <c>SetUp</c> and the <c>TearDown</c> of a program. They run once, or for each start of its service.</summary>
internal sealed record ProgramFixture(
    Func<SetUpContext, CancellationToken, Task>? SetUp,
    Func<SetUpContext, CancellationToken, Task>? TearDown,
    Func<string, string?> FindSecret,
    HttpSetUp Http,
    TextWriter Console)
{
    /// <summary>Runs the setup, then the load on the plan with the values that the setup has shared, and then the teardown.</summary>
    public async Task<LoadTestResult> RunAsync(
        RunPlan plan, Func<RunPlan, ProgramLifecycle, Task<LoadTestResult>> load, CancellationToken ct)
    {
        var context = new SetUpContext(plan, FindSecret) { HttpSetUp = Http };
        using var lifecycle = new ProgramLifecycle(context, TearDown, TimeProvider.System);
        await lifecycle.SetUpAsync(SetUp, Console, ct).ConfigureAwait(false);
        await context.CloseHttpAsync().ConfigureAwait(false);
        var result = await load(context.Plan, lifecycle).ConfigureAwait(false);

        // After a single load, the leader has done this before its report.
        return await lifecycle.TearDownAsync().ConfigureAwait(false) is { } unclean
            ? result with { ExitCode = Math.Max(result.ExitCode, ExitCode.Failed), Problems = result.Problems.Add(unclean) }
            : result;
    }
}
