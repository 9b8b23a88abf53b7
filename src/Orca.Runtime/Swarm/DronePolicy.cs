using System.IO.Enumeration;
using Orca.Packages;
using Orca.Plans;

namespace Orca.Swarm;

/// <summary>What a drone accepts. An announcement can't change it.</summary>
/// <param name="AllowedPackages">The IDs of the packages that it loads, as patterns with <c>*</c> and <c>?</c>.</param>
internal sealed record DronePolicy(IReadOnlyList<string> AllowedPackages)
{
    /// <summary>Allows any package, for swarms that no other machine can reach.</summary>
    public static DronePolicy Any { get; } = new(["*"]) { AcceptsFromLeader = true, LendsAccount = true };

    /// <summary>The hosts that a test may send requests to. Default: all.</summary>
    public TargetRules AllowedTargets { get; init; } = TargetRules.Any;

    /// <summary>Whether it runs packages and requests that come from the leader. Default: no.</summary>
    public bool AcceptsFromLeader { get; init; }

    /// <summary>Whether a plan can log in with the account that the drone runs as. Default: no.</summary>
    public bool LendsAccount { get; init; }

    /// <summary>The secrets that it gives out only if <see cref="AllowedTargets"/> says where they can go. Default: none.</summary>
    public IReadOnlyCollection<string> GuardedSecrets { get; init; } = [];

    /// <summary>Returns why a drone in a location declines a plan, or null.</summary>
    public static Problem? RefuseLocation(RunPlan plan, string? location)
    {
        var wanted = string.Join(" or ", plan.Locations.Select(one => $"'{one.Name}'"));
        return plan.AcceptsDroneIn(location) ? null : new($"The plan needs drones in {wanted}, and this one {SayWhere(location)}.");
    }

    /// <summary>Says where a drone is, as the end of a sentence that begins with it.</summary>
    public static string SayWhere(string? location) => location is null ? "has no location" : $"is in '{location}'";

    /// <summary>Returns why the drone declines the test of a run, or null.</summary>
    public Problem? Refuse(PackageLock pinned, bool isFromLeader)
    {
        if (BuiltInPackage.IsIn(pinned))
        {
            return AcceptsFromLeader || (!AllowedTargets.Patterns.IsEmpty && Refuse(pinned.Root) is null) ? null : new("This drone doesn't accept a URL or a .http file from a leader.")
            {
                Advice = $"Start it with --accept-from-leader, or with --allow {BuiltInPackage.Id} and an --allow-target.",
            };
        }

        return AcceptsFromLeader || !isFromLeader ? Refuse(pinned.Root) : new($"{pinned.Root.Id} comes from the leader, and this drone takes packages only from its feeds.")
        {
            Advice = "Start it with --accept-from-leader (Orca:AcceptFromLeader), or run the test with --push FEED.",
        };
    }

    /// <summary>Returns why the drone declines a package, or null.</summary>
    public Problem? Refuse(PackageVersion package) =>
        AllowedPackages.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, package.Id))
            ? null
            : new Problem($"AllowedPackages ({(AllowedPackages.Count == 0 ? "empty" : string.Join(", ", AllowedPackages))}) does not allow {package.Id}.")
            {
                Advice = "Add its ID to AllowedPackages of this drone if it is to run it.",
            };

    /// <summary>Returns why the drone declines a plan, or null.</summary>
    public Problem? Refuse(RunPlan plan)
    {
        var forbidden = plan.Target is { } target && !AllowedTargets.Allows(target)
            ? $"{target.Host}:{target.Port}"
            : plan.Scenarios.Select(scenario => AllowedTargets.FindForbidden(scenario.Http)).FirstOrDefault(found => found is not null);
        if (forbidden is not null)
        {
            return new($"AllowedTargets ({AllowedTargets}) does not allow {forbidden}.")
            {
                Advice = "Add it to AllowedTargets of this drone if it may be put under load.",
            };
        }

        var guarded = SecretMask.ListNamed(plan).Intersect(GuardedSecrets, StringComparer.OrdinalIgnoreCase);
        if (AllowedTargets.Patterns.IsEmpty && guarded.FirstOrDefault() is { } secret)
        {
            return new($"The plan needs the secret '{secret}', and this drone gives out secrets only if it has AllowedTargets.")
            {
                Advice = "Start it with --allow-target (Orca:AllowedTargets) for each host that may get them.",
            };
        }

        return LendsAccount || plan.Scenarios.All(scenario => scenario.Http.Auth?.Accounts != HttpAuth.ProcessAccount)
            ? null
            : new("The plan logs in with the account of the process, which needs --lend-account (Orca:LendAccount).")
            {
                Advice = "Start the drone with it, or name an account in the plan.",
            };
    }
}
