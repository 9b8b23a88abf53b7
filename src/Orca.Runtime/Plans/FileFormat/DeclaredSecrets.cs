using System.Collections.Immutable;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Collects the parameters and headers that any layer declares secret, so that a text in their place is masked too.</summary>
internal sealed class DeclaredSecrets
{
    private readonly HashSet<string> _parameters = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _headers = new(StringComparer.OrdinalIgnoreCase);

    public DeclaredSecrets(string? planOfPackage)
    {
        if (planOfPackage is not null && PlanJson.Parse(new("orca.json", planOfPackage), 0, new()) is { } root)
        {
            Add(root);
        }
    }

    public void Add(PlanNode layer)
    {
        AddOwn(layer);
        foreach (var (_, scenario) in layer.Find("scenarios")?.Members ?? [])
        {
            AddOwn(scenario);
        }
    }

    /// <summary>Lists the texts that stand in the place of secrets.</summary>
    public ImmutableArray<string> FindReplacements(RunPlan plan)
    {
        var parameters = plan.Parameters.Concat(plan.Scenarios.SelectMany(scenario => scenario.Parameters))
            .Where(pair => _parameters.Contains(pair.Key)).Select(pair => pair.Value.Text ?? "");
        var headers = plan.Scenarios.SelectMany(scenario => scenario.Http.Headers)
            .Where(pair => _headers.Contains(pair.Key)).Select(pair => pair.Value);
        var texts = parameters.Union(headers).Where(text => text is not ("" or Credentials.Hidden)).ToList();
        return texts.Count == 0 ? [] : [.. texts];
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
