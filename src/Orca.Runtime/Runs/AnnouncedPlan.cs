using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Swarm;

namespace Orca.Runs;

/// <summary>Keeps thresholds on stages and locations out of the announced plan, because drones before 2.4 reject them.</summary>
internal static class AnnouncedPlan
{
    public static RunPlan ForDrones(RunPlan plan) => plan with { Thresholds = plan.Thresholds.RemoveAll(IsNew) };

    /// <inheritdoc cref="RunDocument.Thresholds"/>
    public static ImmutableArray<AnnouncedThreshold>? ListThresholds(RunPlan plan) => plan.Thresholds.Any(IsNew)
        ? [.. plan.Thresholds.Select(threshold => new AnnouncedThreshold(threshold.Text, threshold.After, threshold.Abort))]
        : null;

    /// <summary>Keeps the thresholds from which a drone learns which of its failures are counted, and which requests to time.</summary>
    public static RunPlan ForDroneIn(string? location, RunPlan plan) => plan with
    {
        Thresholds = plan.Thresholds.RemoveAll(
            one => one.Statistic.OfRequests is null && (one.Stage is not null || (one.Location ?? location) != location)),
    };

    /// <summary>Reads the plan that a drone in a location runs.</summary>
    public static Outcome<RunPlan> ReadForDroneIn(string? location, RunDocument document)
    {
        if (!Read(document).TryGet(out var plan, out var problems))
        {
            return problems;
        }

        return ForDroneIn(location, document.NamesCookies ? plan : WithNamedCookies(plan));
    }

    /// <summary>Reads the whole plan, for a leader that takes over or a follower.</summary>
    public static Outcome<RunPlan> Read(RunDocument document)
    {
        if (document.Thresholds is not { } thresholds)
        {
            return PlanFile.ReadAnnounced(document.Plan);
        }

        JsonObject layer = new() { ["thresholds"] = new JsonArray([.. thresholds.Select(Write)]) };
        PlanLayer[] layers = [new("run document", document.Plan), new("run document", layer.ToJsonString())];
        return PlanFile.Read(layers, new() { PackageRequired = true });

        static JsonNode Write(AnnouncedThreshold threshold) => PlanWriter.Threshold(threshold.Expect, threshold.After, threshold.Abort);
    }

    // A leader before Orca 2.3 leaves out 'perUser', and means it.
    private static RunPlan WithNamedCookies(RunPlan plan) =>
        plan with { Scenarios = [.. plan.Scenarios.Select(one => one with { Http = one.Http with { NamedCookies = one.Http.Cookies } })] };

    // A drone that can't time requests for a threshold must reject it.
    private static bool IsNew(Threshold threshold) =>
        threshold.Statistic.OfRequests is null && (threshold.Stage is not null || threshold.Location is not null);
}
