using System.Collections.Immutable;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Memory;
using Orca.Plans;

namespace Orca.Isolation;

/// <summary>The parameters of a scenario as configuration: those of the plan, overridden by those of the scenario, with secrets resolved.</summary>
internal static class Parameters
{
    public static Outcome<ConfigurationRoot> Build(Scenario scenario, RunPlan plan, IReadOnlyDictionary<string, string> secrets)
    {
        var values = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        var problems = new SortedDictionary<string, Problem>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, value) in plan.Parameters.SetItems(scenario.Parameters))
        {
            if (value.Secret is not { } secret)
            {
                values[key] = value.Text;
            }
            else if (secrets.TryGetValue(secret, out var resolved))
            {
                values[key] = resolved;
            }
            else
            {
                problems[key] = new Problem($"Parameter '{key}' of scenario '{scenario.Name}' is the secret '{secret}', which this drone doesn't have.")
                {
                    Advice = $"Set Orca:Secrets:{secret} in the drone's configuration, or the variable Orca__Secrets__{secret}.",
                };
            }
        }

        foreach (var secret in scenario.Http.Secrets.Where(secret => !secrets.ContainsKey(secret)))
        {
            problems[$"http.{secret}"] = new(
                $"The requests of scenario '{scenario.Name}' need the secret '{secret}', which this drone doesn't have.")
            {
                Advice = $"Set Orca:Secrets:{secret} in the drone's configuration, or the variable Orca__Secrets__{secret}.",
            };
        }

        return problems.Count == 0
            ? new ConfigurationRoot([new MemoryConfigurationProvider(new MemoryConfigurationSource { InitialData = values })])
            : problems.Values.ToImmutableArray();
    }
}
