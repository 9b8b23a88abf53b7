using System.Collections.Immutable;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Memory;
using Orca.Plans;

namespace Orca.Isolation;

/// <summary>The parameters of a scenario as configuration: those of the plan, overridden by those of the scenario, with secrets resolved.</summary>
internal static class Parameters
{
    /// <param name="scenario">The scenario.</param>
    /// <param name="plan">Its plan.</param>
    /// <param name="secrets">The secrets of the drone.</param>
    /// <param name="readMissing">
    /// For a program whose <c>SetUp</c> runs on the leader, and may be the only code that needs a secret. A missing secret is then
    /// a problem only when the test reads it, and this gets that problem.
    /// </param>
    public static Outcome<ConfigurationRoot> Build(
        Scenario scenario, RunPlan plan, IReadOnlyDictionary<string, string> secrets, Action<Problem>? readMissing = null)
    {
        var missing = new Dictionary<string, Problem>(StringComparer.OrdinalIgnoreCase);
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
                values[key] = null;
                IDictionary<string, Problem> unmet = readMissing is null ? problems : missing;
                unmet[key] = new Problem($"Parameter '{key}' of scenario '{scenario.Name}' is the secret '{secret}', which this drone doesn't have.")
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
            ? new ConfigurationRoot([new Values(values, missing, readMissing)])
            : problems.Values.ToImmutableArray();
    }

    private sealed class Values(Dictionary<string, string?> values, Dictionary<string, Problem> missing, Action<Problem>? readMissing)
        : MemoryConfigurationProvider(new() { InitialData = values })
    {
        public override bool TryGet(string key, out string? value)
        {
            if (!missing.TryGetValue(key, out var problem))
            {
                return base.TryGet(key, out value);
            }

            readMissing!(problem);
            throw new InvalidOperationException(problem.ToString());
        }
    }
}
