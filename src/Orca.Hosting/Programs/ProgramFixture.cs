using System.Collections.Immutable;
using Orca.Execution.Http;
using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Hosting.Programs;

/// <summary>The <c>SetUp</c> and the <c>TearDown</c> of a program. They run once, or for each start of its service.</summary>
internal sealed record ProgramFixture(
    Func<SetUpContext, CancellationToken, Task>? SetUp,
    Func<SetUpContext, CancellationToken, Task>? TearDown,
    Func<string, string?> FindSecret,
    HttpSetUp Http,
    TextWriter Console)
{
    /// <summary>Gets the rules of the run's leader, which apply to the requests of both parts too.</summary>
    public required StartPolicy Allowed { get; init; }

    /// <summary>Runs the setup, then the load with the values that the setup has shared, and then the teardown.</summary>
    public async Task<LoadTestResult> RunAsync(
        RunPlan plan, Func<ImmutableArray<SharedValue>, ProgramLifecycle, Task<LoadTestResult>> load, CancellationToken ct)
    {
        // The leader refuses such a plan, and says why.
        var isAllowed = Allowed.Refuse(plan) is null;
        var context = new SetUpContext(plan, FindSecret) { HttpSetUp = Http, Targets = Allowed.Targets };
        using var lifecycle = new ProgramLifecycle(context, isAllowed ? TearDown : null, TimeProvider.System);
        await lifecycle.SetUpAsync(isAllowed ? SetUp : null, Console, ct).ConfigureAwait(false);
        await context.CloseHttpAsync().ConfigureAwait(false);
        var result = await load(context.Shared.All, lifecycle).ConfigureAwait(false);

        // After a single load, the leader has done this before its report.
        return await lifecycle.TearDownAsync().ConfigureAwait(false) is { } unclean
            ? result with { ExitCode = Math.Max(result.ExitCode, ExitCode.Failed), Problems = result.Problems.Add(unclean) }
            : result;
    }
}
