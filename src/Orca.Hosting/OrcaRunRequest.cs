using System.Text.Json.Nodes;
using Orca.Plans;

namespace Orca.Hosting;

/// <summary>What <see cref="IOrcaRunner"/> should run. The values override those of the plan.</summary>
/// <param name="Package">The ID of the test package.</param>
public sealed record OrcaRunRequest(string Package)
{
    private const string LayerName = "request";

    /// <summary>Gets the package's version, a floating version such as <c>2.*</c>, or a range. Default: the latest stable one.</summary>
    public string? Version { get; init; }

    /// <summary>Gets the address of the system under load. Default: the plan's.</summary>
    public Uri? Target { get; init; }

    /// <summary>Gets how many drones the run needs. Default: the plan's number.</summary>
    public int? Quorum { get; init; }

    /// <summary>Gets parameters for the tests, in addition to the plan's. Default: none.</summary>
    public IDictionary<string, string> Parameters { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets texts to include in the report, in addition to the plan's. Default: none.</summary>
    public IDictionary<string, string> Tags { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets thresholds, such as <c>browse p99 &lt; 250ms</c>, in addition to the plan's. Default: none.</summary>
    public IList<string> Thresholds { get; init; } = [];

    /// <summary>Gets the environment whose <c>orca.&lt;environment&gt;.json</c> in the package overrides its plan. Default: none.</summary>
    /// <remarks>Separate several with commas, as in <c>staging,soak</c>. Later ones win.</remarks>
    public string? Environment { get; init; }

    /// <summary>Gets a plan to use instead of the package's <c>orca.json</c>. Default: none.</summary>
    public RunPlan? Plan { get; init; }

    internal Problem? Check() => this switch
    {
        _ when string.IsNullOrWhiteSpace(Package) => new("The request names no package.") { Advice = "Pass the ID of a test package." },
        { Plan: not null, Environment: not null } => new("The request has both a plan and an environment.") { Advice = "Remove one." },
        _ => null,
    };

    internal Outcome<PlanLayer> WritePlan()
    {
        try
        {
            return new PlanLayer(LayerName, PlanFile.Write(Plan! with { Package = null }));
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or NullReferenceException)
        {
            return new Problem($"The request's plan is incomplete: {e.Message}")
            {
                Advice = "Give it scenarios, each with a different name, a test, and a load.",
            };
        }
    }

    // A request that was bound from JSON can have null anywhere.
    internal PlanLayer[] WriteOverrides()
    {
        JsonObject keys = new() { ["parameters"] = ToJson(Parameters), ["tags"] = ToJson(Tags) };
        if (Target is not null)
        {
            keys["target"] = Target.OriginalString;
        }

        if (Quorum is not null)
        {
            keys["quorum"] = Quorum;
        }

        string[] thresholds = [.. (Thresholds ?? []).Select(text => text ?? "")];
        return
        [
            new(LayerName, keys.ToJsonString()),
            new(LayerName, "{}") { Derive = plan => LoadOverride.AddThresholds(LayerName, plan, thresholds) },
        ];
    }

    private static JsonObject ToJson(IDictionary<string, string>? texts) =>
        new(texts?.Select(text => KeyValuePair.Create(text.Key, (JsonNode?)text.Value)) ?? []);
}
