using System.Collections.Immutable;
using System.Text.Json;

namespace Orca.Plans.FileFormat;

/// <summary>Reads one scenario and its stages.</summary>
internal static class ScenarioReader
{
    /// <summary>The word that stands for all scenarios in a threshold. No scenario can have this name.</summary>
    public const string AllScenarios = "swarm";

    private static readonly ImmutableArray<string> AllStageKeys =
        [.. PlanKeys.UsersStage.Union(PlanKeys.RateStage).Union(PlanKeys.IterationsStage).Union(PlanKeys.PauseStage)];

    public static Scenario? Read(string name, PlanNode node, PlanSection scenarios, HttpSettings http, WorkloadReader workload)
    {
        var problems = scenarios.Problems;
        var path = scenarios.PathOf(name);
        if (string.Equals(name, AllScenarios, StringComparison.OrdinalIgnoreCase))
        {
            problems.Add(path, node.Source, $"'{name}' is a reserved name: in thresholds, it stands for all scenarios", "Choose another name.");
        }
        else if (!NameRules.IsScenario(name))
        {
            problems.Add(path, node.Source, $"'{Redaction.ForDisplay(name)}' isn't a valid scenario name", NameRules.ScenarioAdvice);
        }

        if (scenarios.ParseSection(node, path) is not { } section)
        {
            return null;
        }

        section.RejectUnknownKeys(PlanKeys.Scenario.Names);
        var load = workload.HasShare(name) ? [] : Load(section);
        var scenario = new Scenario { Name = name, Test = section.Text("test") ?? name, Load = load, MaxUsers = DefaultMaxUsers(load) };
        scenario = PlanKeys.Scenario.Read(section, workload.HasShare(name) ? workload.Divide(scenario, section) : scenario) with
        {
            // The key 'connections' is older than 'http'.
            Http = HttpReader.Read(section, http with { Connections = section.Word<ConnectionMode>("connections") ?? http.Connections }),
            Parameters = ParameterReader.Read(section),
        };

        // A pace belongs to the load that it was written for.
        var ofLoad = workload.HasShare(name) ? workload.Source : section.Node.Find("load")?.Source;
        if (!CanHavePace(scenario) && section.Node.Find("pace")?.Source.Order < ofLoad?.Order)
        {
            scenario = scenario with { Pace = TimeSpan.Zero };
        }

        CheckScenario(scenario, section);
        return scenario;
    }

    /// <summary>Returns a scenario's <c>maxUsers</c> under another load: the default follows the load, and any other limit stays.</summary>
    public static int MaxUsersUnder(Scenario scenario, ImmutableArray<LoadStage> load) => scenario.MaxUsers == DefaultMaxUsers(scenario.Load) ? DefaultMaxUsers(load) : scenario.MaxUsers;

    /// <summary>Gets the arrivals of 30 s at the peak rate, at least 100 and at most 20,000.</summary>
    public static int DefaultMaxUsers(ImmutableArray<LoadStage> load)
    {
        var peak = load.OfType<RateStage>().Select(stage => Math.Max(stage.From, stage.To)).DefaultIfEmpty().Max();
        return (int)Math.Clamp(decimal.Ceiling(30 * Math.Clamp(peak, 0, PlanLimits.MaxRate)),
            PlanLimits.MinDefaultRateUsers, PlanLimits.MaxDefaultRateUsers);
    }

    private static bool CanHavePace(Scenario scenario) => scenario.Load.Any(stage => stage is UsersStage or IterationsStage);

    private static void CheckScenario(Scenario scenario, PlanSection section)
    {
        // Each stage's duration is limited, so the sum can't overflow.
        if (scenario.StartAfter + scenario.Load.Aggregate(TimeSpan.Zero, (sum, stage) => sum + stage.Duration) > PlanLimits.MaxScenarioDuration)
        {
            section.Problems.Add(section.PathOf("load"), section.Node.Source, "The scenario takes longer than 7 days", "Shorten its stages or 'startAfter'.");
        }

        if (scenario.Load.Length > 0 && !section.Problems.Any && !scenario.Load.Any(stage => stage.HasLoad))
        {
            section.Problems.Add(section.PathOf("load"), section.Node.Source, "The scenario has no load", "Set users, a rate, or iterations above 0 in one stage, or remove the scenario.");
        }

        if (scenario.Pace > TimeSpan.Zero && !section.Problems.Any && !CanHavePace(scenario))
        {
            section.Problems.Add(section.PathOf("pace"), section.Node.Source, "A pace has no effect here, because the rate decides when iterations start", "Remove 'pace', or use a users stage.");
        }

        var started = scenario.Load.Select((stage, i) => (Users: (stage as RateStage)?.Users, Index: i)).FirstOrDefault(stage => stage.Users > scenario.MaxUsers);
        if (started.Users is { } users)
        {
            section.Problems.Add(
                PlanPath.Join(PlanPath.Item(section.PathOf("load"), started.Index), "users"),
                section.Node.Source,
                $"The stage starts {users} users, but the scenario has at most {scenario.MaxUsers}",
                "Lower 'users' or raise the scenario's 'maxUsers'.");
        }
    }

    public static ImmutableArray<LoadStage> Load(PlanSection section)
    {
        if (!section.Has("load"))
        {
            section.AddMissing("load", "Write its stages: \"load\": [ { \"users\": 20, \"for\": \"1m\" } ].");
            return [];
        }

        var items = section.Items("load", PlanLimits.MaxStages);
        if (section.Node.Find("load") is { Kind: JsonValueKind.Array, Items.Count: 0 } empty)
        {
            section.Problems.Add(section.PathOf("load"), empty.Source, "The load has no stages", "Write at least one: { \"users\": 20, \"for\": \"1m\" }.");
        }

        HashSet<string> names = [];
        var stages = items.Select(item => section.ParseSection(item.Node, item.Path)).OfType<PlanSection>()
            .Select(one => Stage(one) is { } stage ? stage with { Name = ReadName(one, names) } : null);
        return [.. stages.ToList().OfType<LoadStage>()];
    }

    private static string? ReadName(PlanSection stage, HashSet<string> earlier)
    {
        var name = stage.Text("name");
        if (name is not null && !NameRules.IsStage(name))
        {
            stage.Reject("name", $"'{Redaction.ForDisplay(name)}' isn't a valid name for a stage", NameRules.StageAdvice);
        }
        else if (name is not null && !earlier.Add(name))
        {
            stage.Reject("name", $"Two stages have the name '{name}'", "Give each its own.");
        }

        return name;
    }

    private static LoadStage? Stage(PlanSection stage)
    {
        var kinds = new[] { "rate", "iterations", "pause" }.Where(stage.Has).ToList();
        if (kinds.Contains("rate"))
        {
            kinds.Remove("iterations");
        }

        if (kinds.Count > 1)
        {
            stage.Problems.Add(stage.Path, stage.Node.Source, $"The stage has both '{kinds[0]}' and '{kinds[1]}'", "A stage has only one of users, rate, iterations, and pause. Write two stages.");
            return null;
        }

        if (kinds.Count == 0 && !stage.Has("users"))
        {
            if (!stage.RejectUnknownKeys(AllStageKeys))
            {
                stage.Problems.Add(stage.Path, stage.Node.Source, "The stage has none of users, rate, iterations, and pause", "Write one of them.");
            }

            return null;
        }

        return kinds.FirstOrDefault() switch
        {
            "rate" => Rate(stage),
            "iterations" => Iterations(stage),
            "pause" => Pause(stage),
            _ when stage.Has("iterationsPerUser") => IterationsPerUser(stage),
            _ => Users(stage),
        };
    }

    private static UsersStage? Users(PlanSection stage)
    {
        RejectUnknownKeys(stage, PlanKeys.UsersStage, "users");
        var from = stage.Int("users", 0, PlanLimits.MaxUsers);
        var to = stage.Int("to", 0, PlanLimits.MaxUsers) ?? from;
        return For(stage) is { } time && from is not null && to is not null ? new UsersStage(from.Value, to.Value, time) : null;
    }

    private static IterationsStage? IterationsPerUser(PlanSection stage)
    {
        RejectUnknownKeys(stage, PlanKeys.UsersStage.Remove("to"), "iterationsPerUser");
        var users = stage.Int("users", 1, PlanLimits.MaxUsers);
        var each = stage.Long("iterationsPerUser", 1, PlanLimits.MaxIterations / PlanLimits.MaxUsers);
        return For(stage) is { } time && users is not null && each is not null ? Orca.Load.Users(users.Value, each.Value).For(time) : null;
    }

    private static RateStage? Rate(PlanSection stage)
    {
        RejectUnknownKeys(stage, PlanKeys.RateStage, "rate");
        var from = stage.Rate("rate");
        var to = stage.Rate("to") ?? from;
        var users = stage.Int("users", 0, PlanLimits.MaxRateUsers);
        var arrivals = stage.Word<ArrivalPattern>("arrivals") ?? ArrivalPattern.Uniform;
        var unit = RateUnit.Of(stage.Node.Find("to")?.Text ?? "") ?? RateUnit.Of(stage.Node.Find("rate")!.Text);
        RateStage? rate = from is null || to is null
            ? null
            : new(from.Value, to.Value, default) { Arrivals = arrivals, Users = users, Unit = unit };
        if (stage.Has("iterations"))
        {
            return stage.Long("iterations", 1, PlanLimits.MaxIterations) is { } iterations && rate is not null
                ? CheckIterations(rate.Lasting(iterations), stage)
                : null;
        }

        return For(stage) is { } time && rate is not null ? rate with { Duration = time } : null;
    }

    private static RateStage? CheckIterations(RateStage rate, PlanSection stage)
    {
        var (fault, advice) = rate switch
        {
            _ when stage.Has("for") => (
                "The stage has both 'for' and 'iterations'", "Remove one of them: the rate and the iterations decide how long it lasts."),
            { Arrivals: ArrivalPattern.Poisson } => (
                "Poisson arrivals can't have a fixed number of iterations", "Use even arrivals, or give the stage a time instead."),
            _ when rate.Duration == TimeSpan.Zero || rate.Duration > PlanLimits.MaxScenarioDuration => (
                "The iterations take longer than 7 days at this rate", "Raise the rate, or lower the iterations."),
            _ => (null, null),
        };
        if (fault is null)
        {
            return rate;
        }

        stage.Problems.Add(stage.Path, stage.Node.Source, fault, advice);
        return null;
    }

    private static IterationsStage? Iterations(PlanSection stage)
    {
        RejectUnknownKeys(stage, PlanKeys.IterationsStage, "iterations");
        if (!stage.Has("users"))
        {
            stage.AddMissing("users", "Write how many users share the iterations.");
        }

        var iterations = stage.Long("iterations", 1, PlanLimits.MaxIterations);
        var users = stage.Int("users", 1, PlanLimits.MaxUsers);
        return For(stage) is { } time && iterations is not null && users is not null ? new IterationsStage(iterations.Value, users.Value, time) : null;
    }

    private static PauseStage? Pause(PlanSection stage)
    {
        RejectUnknownKeys(stage, PlanKeys.PauseStage, "pause");
        return stage.Time("pause", new TimeSpan(1), PlanLimits.MaxScenarioDuration) is { } time ? new PauseStage(time) : null;
    }

    private static TimeSpan? For(PlanSection stage)
    {
        if (!stage.Has("for"))
        {
            stage.AddMissing("for", "Write how long the stage lasts: \"for\": \"1m\".");
        }

        return stage.Time("for", new TimeSpan(1), PlanLimits.MaxScenarioDuration);
    }

    private static void RejectUnknownKeys(PlanSection stage, ImmutableArray<string> known, string kind)
    {
        foreach (var (key, value) in stage.Node.Members.Where(member => !known.Contains(member.Key)))
        {
            var isStageKey = AllStageKeys.Contains(key);
            stage.Problems.Add(
                stage.PathOf(key),
                value.Source,
                isStageKey ? $"'{key}' isn't a key of {kind} stages" : $"'{Redaction.ForDisplay(key)}' isn't a known key",
                isStageKey ? $"Use one of: {string.Join(", ", known)}." : stage.Problems.IsFull ? null : NearestName.Advice(key, known));
        }
    }
}
