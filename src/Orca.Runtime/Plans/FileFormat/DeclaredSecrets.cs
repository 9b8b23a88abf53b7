using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Collects the parameters and headers that any layer declares secret, so that a text in their place is masked too.</summary>
internal sealed class DeclaredSecrets
{
    // Drones of all versions mask a parameter whose name ends like this.
    private const string Suffix = "-secret";
    public const string Prefix = Redaction.PrivatePrefix + "replaced:";

    private readonly HashSet<string> _parameters = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _headers = new(StringComparer.OrdinalIgnoreCase);

    public DeclaredSecrets(string? planOfPackage)
    {
        if (planOfPackage is not null && PlanJson.Parse(new("orca.json", planOfPackage), 0, new()) is { } root)
        {
            Add(root);
        }
    }

    /// <summary>Returns the texts that stand in the place of secrets.</summary>
    public static IEnumerable<string> FindReplacements(RunPlan plan) =>
        plan.Parameters.Where(pair => pair.Key.StartsWith(Prefix, StringComparison.Ordinal)).Select(pair => pair.Value.Text ?? "");

    public void Add(PlanNode layer)
    {
        AddOwn(layer);
        foreach (var (_, scenario) in layer.Find("scenarios")?.Members ?? [])
        {
            AddOwn(scenario);
        }
    }

    /// <summary>Lists those texts as private parameters, so that each drone and each later leader of the run knows them.</summary>
    public RunPlan MarkReplacements(RunPlan plan)
    {
        if (_parameters.Count + _headers.Count == 0)
        {
            return plan;
        }

        var parameters = plan.Parameters.Concat(plan.Scenarios.SelectMany(scenario => scenario.Parameters))
            .Where(pair => _parameters.Contains(pair.Key)).Select(pair => pair.Value.Text ?? "");
        var headers = plan.Scenarios.SelectMany(scenario => scenario.Http.Headers)
            .Where(pair => _headers.Contains(pair.Key)).Select(pair => pair.Value);
        var marks = FindReplacements(plan).Union(parameters).Union(headers).Where(text => text is not ("" or Credentials.Hidden))
            .Select((text, i) => KeyValuePair.Create($"{Prefix}{i}{Suffix}", new ParameterValue(text)));
        return plan with { Parameters = plan.Parameters.SetItems(marks) };
    }

    private void AddOwn(PlanNode owner)
    {
        if (owner.Find("parameters") is { Kind: JsonValueKind.Object })
        {
            var parameters = ParameterReader.Read(new(owner, "", new()));
            _parameters.UnionWith(parameters.Where(pair => pair.Value.Secret is not null).Select(pair => pair.Key));
        }

        var headers = owner.Find("http")?.Find("headers")?.Members ?? [];
        _headers.UnionWith(headers.Where(pair => pair.Value.Find("secret") is not null).Select(pair => pair.Key));
    }
}
