using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Reads the workload and the weights, and gives each scenario with a weight its stages.</summary>
internal sealed class WorkloadReader
{
    private const string Key = Scenario.WorkloadName;

    private readonly Dictionary<string, WorkloadShare> _shares = new(StringComparer.Ordinal);
    private readonly PlanSection? _section;

    public WorkloadReader(PlanSection root, PlanSection scenarios)
    {
        var sections = scenarios.Node.Members.Where(member => member.Value.Find("weight") is not null)
            .Select(member => (member.Key, Section: new PlanSection(member.Value, scenarios.PathOf(member.Key), root.Problems))).ToList();
        var weighted = sections.FindAll(one => KeepsWeight(one.Section));
        ImmutableArray<decimal> weights = [.. weighted.Select(one => ReadWeight(one.Section))];
        foreach (var (index, (name, _)) in weighted.Index())
        {
            _shares[name] = new(weights, index);
        }

        if (!root.Has(Key))
        {
            weighted.FirstOrDefault().Section?.Reject("weight", "A weight is a share of the workload, but the plan has none",
                "Add its total: \"workload\": { \"load\": [ { \"rate\": \"3600/h\", \"for\": \"30m\" } ] }, or Workload(…) in code.");
        }
        else if (sections.Count == 0)
        {
            root.Reject(Key, "No scenario has a share of the workload", "Give some a weight in place of their load.");
        }
        else if (scenarios.Has(Key))
        {
            scenarios.Reject(Key, $"'{Key}' is a reserved name in a plan with a workload", "Choose another name.");
        }
        else if (weighted.Count > 0 && (_section = root.Section(Key)) is { } section)
        {
            Total = ReadTotal(section);
        }
    }

    /// <inheritdoc cref="RunPlan.Workload"/>
    public Scenario? Total { get; }

    /// <summary>Gets where the workload's stages come from, or null.</summary>
    public PlanSource? Source => _section?.Node.Find("load")?.Source;

    public bool HasShare(string scenario) => _shares.ContainsKey(scenario);

    /// <summary>Returns a scenario that has a weight with its share of the stages. After a problem, it has none.</summary>
    public Scenario Divide(Scenario scenario, PlanSection section)
    {
        if (section.Has("startAfter"))
        {
            section.Reject("startAfter", "A scenario with a weight starts with the workload", "Give the workload this setting instead.");
        }

        if (Total is null)
        {
            return scenario;
        }

        var share = _shares[scenario.Name];
        foreach (var (index, stage) in Total.Load.Index().Where(_ => !section.Problems.Any))
        {
            var (total, thing) = stage switch
            {
                UsersStage users => (Math.Max(users.From, users.To), "users"),
                IterationsStage { IsPerUser: true } own => (own.Users, "users"),
                IterationsStage shared => (shared.Iterations, "iterations"),
                _ => ((stage as RateStage)?.Iterations ?? 0, "iterations"),
            };
            if (FindLeftOut(scenario.Name, share, total, thing) is var (what, advice))
            {
                section.Problems.Add(PlanPath.Item(_section!.PathOf("load"), index), Source, what, advice);
            }
        }

        return share.Apply(Total, scenario);
    }

    /// <summary>Returns what is wrong and what to do if a scenario would get nothing of some users or iterations, or null.</summary>
    public static (string What, string Advice)? FindLeftOut(string scenario, WorkloadShare share, long total, string things) =>
        total > 0 && share.OfCount(total) == 0
            ? (string.Create(CultureInfo.InvariantCulture, $"With a total of {total:N0}, '{scenario}' would get no {things}"),
                string.Create(CultureInfo.InvariantCulture, $"The next total that gives each some is {share.FindEnough(total):N0}."))
            : null;

    // A later layer can take a scenario out of the workload, or put it in.
    private static bool KeepsWeight(PlanSection scenario)
    {
        var (weight, load) = (scenario.Node.Find("weight")!.Source.Order, scenario.Node.Find("load")?.Source.Order);
        if (weight == load)
        {
            scenario.Reject("weight", "The scenario has both 'weight' and 'load'", "Remove one: a weight gives it the workload's stages.");
        }

        return load is null || weight > load;
    }

    private static decimal ReadWeight(PlanSection scenario)
    {
        var value = scenario.Node.Find("weight")!;
        if (value.Kind is JsonValueKind.Number or JsonValueKind.String
            && ValueText.TryParse(value.Text.TrimEnd('%'), out decimal weight, out _)
            && weight is >= PlanLimits.MinWeight and <= PlanLimits.MaxWeight)
        {
            return decimal.Round(weight, 6);
        }

        scenario.Reject("weight", $"{Redaction.ForDisplay(value.Text)} isn't a valid weight".TrimStart(),
            "Write a number from 0.001 to 1,000,000, such as 60. To leave the scenario out, name the others with --scenario.");
        return 1;
    }

    private static Scenario ReadTotal(PlanSection section)
    {
        section.RejectUnknownKeys(PlanKeys.Workload.Names);
        var total = PlanKeys.Workload.Read(section, new() { Name = Key, Test = Key, Load = ScenarioReader.Load(section) });
        if (total.Load.SkipLast(1).Any(stage => stage is IterationsStage))
        {
            section.Reject("load", "Each scenario would end the fixed iterations at another time, and so shift the later stages",
                "Move them to a scenario of their own, and name that in the workload's 'startAfter'.");
        }

        return total;
    }
}
