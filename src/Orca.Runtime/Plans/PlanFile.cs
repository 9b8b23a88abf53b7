using System.Collections.Immutable;
using System.Text.Json;
using Orca.Plans.FileFormat;

namespace Orca.Plans;

/// <summary>Reads, validates, and writes plans in the format of <c>orca.json</c>.</summary>
internal static class PlanFile
{
    /// <summary>Merges layers into one plan and validates it. The keys of later layers override those of earlier ones.</summary>
    /// <returns>The plan, or all its problems.</returns>
    public static Outcome<RunPlan> Read(IReadOnlyList<PlanLayer> layers, PlanReadOptions options)
    {
        if (layers.FirstOrDefault(layer => layer.Derive is not null) is { } open)
        {
            return Read([.. layers.TakeWhile(layer => layer != open)], options with { PackageRequired = false }).TryGet(out var below, out var faults) && open.Derive!(below).TryGet(out var derived, out faults)
                ? Read([.. layers.Select(layer => layer == open ? derived : layer)], options)
                : faults;
        }

        var problems = new PlanProblems();
        var warnings = new LayerWarnings();
        var secrets = new DeclaredSecrets(options.PlanOfPackage);
        var hasGivenTarget = false;
        var merged = new PlanNode(JsonValueKind.Object, new PlanSource("the plan", -1, 0));
        foreach (var (order, layer) in layers.Index())
        {
            if (PlanJson.Parse(layer, order, problems) is { } root)
            {
                if (layer.IsOverride)
                {
                    CheckScenarios(merged, root, problems);
                }

                secrets.Add(root);
                hasGivenTarget |= (layer.IsOverride || layer.IsEnvironment) && root.Find("target") is not null;
                var before = merged;
                merged = PlanMerge.Merge(merged, root, "", problems);
                warnings.Add(before, merged, layer);
            }
        }

        // Without the broken layers, validation would report keys as missing that those layers may define.
        if (problems.Any)
        {
            return problems.ToImmutable();
        }

        if (!new PlanReader(new PlanSection(merged, "", problems), options).Read().TryGet(out var plan, out var invalid))
        {
            return invalid;
        }

        string[] chosen = [.. layers.SelectMany(layer => layer.OnlyScenarios)];
        plan = plan with
        {
            Warnings = warnings.Find(plan, chosen),
            IgnoredInput = Join(" ", layers.Select(layer => layer.Warning).OfType<string>()),
            HasGivenTarget = hasGivenTarget,
            ReplacedSecrets = secrets.FindReplacements(plan),
            Environments = Join(", ", layers.Where(layer => layer.IsEnvironment).Select(layer => Path.GetFileName(layer.Name))),
        };
        return ScenarioChoice.Keep(plan, chosen);
    }

    private static string? Join(string separator, IEnumerable<string> texts) =>
        string.Join(separator, texts) is { Length: > 0 } joined ? joined : null;

    // A setting with a misspelled name would otherwise create a scenario.
    private static void CheckScenarios(PlanNode plan, PlanNode settings, PlanProblems problems)
    {
        if (plan.Find("scenarios") is not { Members.Count: > 0 } known || settings.Find("scenarios") is not { } changed)
        {
            return;
        }

        foreach (var (name, scenario) in changed.Members.Where(scenario => known.Find(scenario.Key) is null && scenario.Value.Find("load") is not { Kind: JsonValueKind.Array }))
        {
            problems.Add(PlanPath.Join("scenarios", name), scenario.Source, $"The plan has no scenario '{Redaction.ForDisplay(name)}'", NearestName.Advice(name, [.. known.Members.Select(member => member.Key)]));
        }
    }

    /// <summary>Reads the plan of a run document.</summary>
    internal static Outcome<RunPlan> ReadAnnounced(string plan) => Read([new PlanLayer("run document", plan)], new PlanReadOptions { PackageRequired = true });

    /// <summary>Reads the plan in a report of any version.</summary>
    /// <remarks>Reports before 3.0 leave out two keys whose defaults were different then.</remarks>
    public static Outcome<RunPlan> ReadOfReport(JsonElement plan) => Read(
        [new("report", """{ "http": { "tlsResumption": true, "libraries": false } }"""), new("report", plan.GetRawText())],
        new() { IsOfReport = true });

    /// <summary>Writes a plan as JSON. Reading the JSON gives the same plan.</summary>
    public static string Write(RunPlan plan) => PlanWriter.Write(plan).ToJsonString(PlanWriter.Options)
        .Replace("\uFFFD", @"\uFFFD", StringComparison.Ordinal); // Without the escape, the reader takes it for a wrong encoding.

    /// <summary>Writes a plan as JSON, but hides credentials in URLs.</summary>
    public static string WriteRedacted(RunPlan plan) => Write(Redaction.HideCredentials(plan));
}

/// <summary>Options for reading a plan.</summary>
internal sealed record PlanReadOptions
{
    /// <summary>The package that contains the plan file, or null. Used if the plan names no package.</summary>
    public PackageRequest? Package { get; init; }

    /// <summary>Whether to report a problem if neither the plan nor <see cref="Package"/> names a package.</summary>
    public bool PackageRequired { get; init; }

    /// <summary>Whether the plan is that of a report, which can have a threshold that a new run rejects.</summary>
    public bool IsOfReport { get; init; }

    /// <summary>The package's own <c>orca.json</c>, or null. What it declares secret stays secret in any other plan.</summary>
    public string? PlanOfPackage { get; init; }

    /// <summary>The name of the plan if the plan has neither a name nor a package.</summary>
    public string DefaultName { get; init; } = "plan";
}
