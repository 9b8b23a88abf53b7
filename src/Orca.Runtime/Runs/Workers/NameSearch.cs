using System.Reflection;
using Orca.Execution.Platform;
using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Runs.Workers;

/// <summary>Tells the names in scenarios that a run leaves out from misspelled ones, by the texts in the code.</summary>
internal static class NameSearch
{
    private static readonly string[] Products = ["Runtime", "Hosting", "Tool", "Dashboard", "Diagnostics", "Pages", "Blazor"];

    public static IEnumerable<string> FindNamesOfThresholds(RunPlan plan, IEnumerable<Assembly> code)
    {
        var names = plan.Thresholds.Where(threshold => ScenarioChoice.MayBeOfOthers(threshold, plan))
            .Select(threshold => threshold.Step ?? threshold.Statistic.Name).OfType<string>().ToList();
        if (names.Count == 0)
        {
            return [];
        }

        var texts = code.SelectMany(UniqueFeedSearch.ListCode).Distinct()
            .Where(assembly => !Products.Any(product => assembly.GetName().Name == $"Orca.{product}"))
            .SelectMany(CompiledCode.ListTexts).Where(text => ThresholdText.FindSubject(text) is null).ToHashSet();
        var segments = texts.SelectMany(text => text.Split('?')[0].Split('/')).Append("{id}").Append("").ToHashSet();

        // Code builds the path of an endpoint from parts.
        return names.Where(name => texts.Contains(name) || (name.Split('/') is [_, _, ..] parts && parts.Skip(1).All(segments.Contains)));
    }
}
