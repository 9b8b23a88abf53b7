using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Orca.Plans;

namespace Orca.Hosting;

/// <summary>Names the package that <see cref="IOrcaRunner"/> should run, and the values that override its plan.</summary>
/// <param name="Package">The ID of the test package, in a feed of <c>nuget.config</c> or of <see cref="OrcaOptions.Feeds"/>.</param>
public sealed record OrcaRunRequest(string Package)
{
    private const string LayerName = "request";
    private const int MaxKey = 200;

    /// <summary>Gets the package's version, a floating version such as <c>2.*</c>, or a range. Default: the latest stable one.</summary>
    public string? Version { get; init; }

    /// <summary>Gets the address of the system under load. Default: the plan's.</summary>
    public Uri? Target { get; init; }

    /// <summary>Gets how many drones the run needs. Default: the plan's number.</summary>
    /// <remarks>Without Redis, it can't exceed <see cref="OrcaOptions.Drones"/>.</remarks>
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

    /// <summary>Gets a plan that replaces the package's <c>orca.json</c>, including its thresholds and secrets. Default: none.</summary>
    /// <remarks>You can't combine it with <see cref="Environment"/>.</remarks>
    public RunPlan? Plan { get; init; }

    /// <summary>Gets the only scenarios to run, with their thresholds. Default: none, so all run.</summary>
    public IList<string> Scenarios { get; init; } = [];

    /// <summary>Gets the stages that replace the load of each scenario that runs. Default: none, so each keeps its load.</summary>
    /// <remarks>The package's thresholds stay, except those on the replaced stages.</remarks>
    public IList<LoadStage> Load { get; init; } = [];

    /// <summary>Gets settings of the plan by path, as for <c>--set</c>: <c>warmUp</c> → <c>10s</c>. Default: none.</summary>
    /// <remarks>They can't add a secret, a file, or a route to another server, such as a proxy.</remarks>
    public IDictionary<string, string> Set { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets a text with which repeats of this request start only one run, on any replica. Default: none.</summary>
    /// <remarks>It has at most 200 characters, and lasts until a day after the run. Another request with it is refused.</remarks>
    public string? Key { get; init; }

    /// <summary>Gets who starts the run, for the rules of <c>Authorize</c> and for the report. Default: nobody.</summary>
    [JsonIgnore]
    public ClaimsPrincipal? User { get; init; }

    internal static Problem? CheckKey(string? key) => key is null || (key.Length <= MaxKey && !string.IsNullOrWhiteSpace(key))
        ? null
        : new("The key is blank or too long.") { Advice = $"Write 1 to {MaxKey} characters, such as nightly-2027-01-02." };

    internal Problem? Check() => this switch
    {
        _ when string.IsNullOrWhiteSpace(Package) => new("The request names no package.") { Advice = "Pass the ID of a test package." },
        { Plan: not null, Environment: not null } => new("The request has both a plan and an environment.") { Advice = "Remove one." },
        _ when Load?.Any(stage => stage is null) == true => new("A stage of the request's load is null.") { Advice = "Remove it." },
        _ => CheckKey(Key),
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

    /// <summary>Writes a valid request as a text that is the same for each repeat.</summary>
    internal string WriteText() => JsonSerializer.Serialize<object?[]>(
    [
        Package, Version, Target?.OriginalString, Quorum, Environment, Thresholds, Scenarios, ToJson(Parameters), ToJson(Tags), ToJson(Set),
        Plans.FileFormat.PlanWriter.Load(Load ?? []), Plan is null ? null : PlanFile.Write(Plan),
    ]);

    /// <inheritdoc cref="Leaders.Caller.Fields"/>
    internal IEnumerable<(string Field, string? Value)> ListFields() =>
    [
        ("environment", Environment ?? ""), ("target", Target?.OriginalString ?? ""), ("quorum", $"{Quorum}"),
        ("load", Load is { Count: > 0 } ? null : ""), ("plan", Plan is null ? "" : null),
        .. ListPairs("parameters", Parameters), .. ListPairs("tags", Tags), .. ListPairs("set", Set),
        .. (Thresholds ?? []).Select(text => ("thresholds", (string?)text)),
        .. (Scenarios ?? []).Select(name => ("scenarios", (string?)name)),
    ];

    // A request that was bound from JSON can have null anywhere.
    internal Outcome<PlanLayer[]> WriteOverrides()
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

        var load = new LoadOverride { LayerName = LayerName, Stages = [.. Load ?? []] };
        load.Scenarios.AddRange((Scenarios ?? []).Select(name => name ?? ""));
        load.Thresholds.AddRange((Thresholds ?? []).Select(text => text ?? ""));
        var settings = Set?.ToDictionary(setting => setting.Key, setting => setting.Value ?? "null") ?? [];
        if (!load.ToLayers(settings).TryGet(out var layers, out var problems))
        {
            return problems;
        }

        // The typed values win, because a host may fix the target, and pass its user's settings on.
        PlanLayer typed = new(LayerName, keys.ToJsonString());
        return settings.Count == 0 ? (PlanLayer[])[typed, .. layers] : [typed, .. layers, typed];
    }

    private static IEnumerable<(string, string?)> ListPairs(string field, IDictionary<string, string>? pairs) =>
        pairs?.Select(pair => (field, (string?)$"{pair.Key}={pair.Value}")) ?? [];

    private static JsonObject ToJson(IDictionary<string, string>? texts) =>
        new(texts?.OrderBy(text => text.Key, StringComparer.Ordinal)
            .Select(text => KeyValuePair.Create(text.Key, (JsonNode?)text.Value)) ?? []);
}
