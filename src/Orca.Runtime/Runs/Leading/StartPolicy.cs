using Orca.Packages;
using Orca.Plans;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>What a leader may start, whatever its drones accept.</summary>
/// <param name="Packages">The IDs of packages, as patterns. No patterns allow all.</param>
/// <param name="Targets">The hosts that its runs may put under load.</param>
internal sealed record StartPolicy(IReadOnlyList<string> Packages, TargetRules Targets)
{
    /// <summary>Gets whether a plan can log in with the account of the process. Default: yes.</summary>
    public bool LendsAccount { get; init; } = true;

    private DronePolicy Rules => new([.. Packages.DefaultIfEmpty("*")]) { AllowedTargets = Targets, LendsAccount = LendsAccount };

    public Problem? Refuse(string package) => Rules.Refuse(new PackageVersion(package, "")) is { } refusal
        ? refusal with { Advice = "Choose another package, or add this one to Orca:AllowedPackages of the host that starts the run." }
        : null;

    public Problem? Refuse(RunPlan plan) => Rules.Refuse(plan) is { } refusal
        ? refusal with { Advice = "Choose another target, or add this one to Orca:AllowedTargets of the host that starts the run." }
        : null;
}
