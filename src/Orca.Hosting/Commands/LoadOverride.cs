using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Hosting.Commands;

/// <summary>The options that change the load of all scenarios, or add thresholds. Their settings depend on the plan below them.</summary>
internal sealed class LoadOverride
{
    public string? Rate { get; set; }

    public int? Users { get; set; }

    public TimeSpan? For { get; set; }

    public List<string> Thresholds { get; } = [];

    public PlanLayer[] ToLayers() => this is { Rate: null, Users: null, For: null, Thresholds: [] } ? [] : [new("command line", "{}") { Derive = Derive }];

    private Outcome<PlanLayer> Derive(RunPlan plan)
    {
        if (this is { Rate: not null, Users: not null })
        {
            return new Problem("'--rate' and '--users' both set the load.") { Advice = "Use only one of them." };
        }

        var settings = Thresholds.Index().ToDictionary(added => $"thresholds[{plan.Thresholds.Length + added.Index}]", added => RunOptions.Quote(added.Item));
        foreach (var scenario in plan.Scenarios)
        {
            var (path, time) = ($"scenarios['{scenario.Name}']", DurationText.Format(For ?? scenario.End - scenario.StartAfter));
            if (ValueText.TryParseRate(Rate ?? "", out var rate, out _))
            {
                settings[$"{path}.load"] = $$"""[{ "rate": {{ValueText.Format(rate)}}, "for": "{{time}}" }]""";
                settings[$"{path}.pace"] = "0s";

                // A packed plan has the default for its former load written out.
                settings[$"{path}.maxUsers"] = $"{(scenario.MaxUsers == ScenarioReader.DefaultMaxUsers(scenario.Load) ? ScenarioReader.DefaultMaxUsers([new RateStage(rate, rate, default)]) : scenario.MaxUsers)}";
            }
            else if (Users is not null)
            {
                settings[$"{path}.load"] = $$"""[{ "users": {{Users}}, "for": "{{time}}" }]""";
            }
            else if (For is not null && scenario.Load.Length > 1)
            {
                return new Problem($"'--for' sets the length of one stage, but '{scenario.Name}' has {scenario.Load.Length}.") { Advice = $"Add --rate or --users, or use --set scenarios.{scenario.Name}.load[0].for={time}." };
            }
            else if (For is not null)
            {
                settings[$"{path}.load[0].for"] = time;
            }
        }

        return PlanLayer.FromSettings("command line", settings);
    }
}
