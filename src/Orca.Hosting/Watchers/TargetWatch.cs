using Orca.Results;

namespace Orca.Hosting.Watchers;

/// <summary>How one run watches its target.</summary>
/// <param name="WatchedBefore">
/// Whether an earlier run of the experiment has watched it. A missing source is then a gap, not bad input.
/// </param>
/// <param name="Sampling">When a diagnosis samples stacks.</param>
/// <param name="HasHook">Whether the service has Orca's startup hook.</param>
internal sealed record TargetWatch(bool WatchedBefore, Sampling Sampling, bool HasHook)
{
    // Only a comparison of checkouts sets the variable.
    public static TargetWatch OfProcess(bool hasHook) => Environment.GetEnvironmentVariable(OrcaOptions.WatchedBeforeVariable) is { } before
        ? new(before == "true", Sampling.Fixed, hasHook)
        : new(WatchedBefore: false, Sampling.Routine, hasHook);
}
