using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Swarm;

/// <summary>A <see cref="RunSpec"/> as it travels to drones, and on to their test processes.</summary>
/// <remarks>Its plan stays a text until someone needs it, so a drone can decline a plan that it can't read, and say why.</remarks>
/// <param name="Plan">The plan as a plan file, with its seed.</param>
/// <param name="Notes">What the plan knows, but its file doesn't say.</param>
internal sealed record EncodedSpec(string Plan, PlanNotes Notes)
{
    public RequestSet? Requests { get; init; }

    public string? RequestsHash { get; init; }

    public required ImmutableArray<string> LeaderTargets { get; init; }

    public ImmutableArray<string>? AuthorizedTargets { get; init; }

    public required ImmutableArray<SharedValue> Shared { get; init; }

    public FeedPositions? Rows { get; init; }

    public string? Culture { get; init; }

    public static EncodedSpec Of(RunSpec spec) => new(PlanFile.Write(spec.Plan), PlanNotes.Of(spec.Plan))
    {
        Requests = spec.Requests,
        RequestsHash = spec.RequestsHash,
        LeaderTargets = spec.LeaderTargets,
        AuthorizedTargets = spec.AuthorizedTargets,
        Shared = spec.Shared,
        Rows = spec.Rows,
        Culture = spec.Culture,
    };

    public Outcome<RunSpec> Decode()
    {
        if (!PlanFile.ReadAnnounced(Plan).TryGet(out var plan, out var problems))
        {
            return problems;
        }

        return new RunSpec(Notes.AddTo(plan))
        {
            Requests = Requests,
            RequestsHash = RequestsHash,
            LeaderTargets = LeaderTargets,
            AuthorizedTargets = AuthorizedTargets,
            Shared = Shared,
            Rows = Rows,
            Culture = Culture,
        };
    }
}

/// <summary>The members of a <see cref="RunPlan"/> that say how the user gave it, which the merged plan file doesn't show.</summary>
internal sealed record PlanNotes(
    TestKind Kind,
    ImmutableArray<string> Titles,
    ImmutableArray<string> ReplacedSecrets,
    bool LeavesOutScenarios,
    bool HasGivenTarget,
    ImmutableArray<string> Warnings,
    string? IgnoredInput = null)
{
    public static PlanNotes Of(RunPlan plan) =>
        new(plan.Kind, plan.Titles, plan.ReplacedSecrets, plan.LeavesOutScenarios, plan.HasGivenTarget, plan.Warnings, plan.IgnoredInput);

    public RunPlan AddTo(RunPlan plan) => plan with
    {
        Kind = Kind,
        Titles = Titles,
        ReplacedSecrets = ReplacedSecrets,
        LeavesOutScenarios = LeavesOutScenarios,
        HasGivenTarget = HasGivenTarget,
        Warnings = Warnings,
        IgnoredInput = IgnoredInput,
    };
}
