using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Orca.Plans.FileFormat;

namespace Orca.Plans;

/// <summary>The options that choose scenarios, change their load, or add thresholds. Their settings depend on the plan below them.</summary>
internal sealed class LoadOverride
{
    private static readonly TimeSpan TimeForIterations = TimeSpan.FromHours(24);

    /// <summary>Gets what problems call the source of these options.</summary>
    public string LayerName { get; init; } = "command line";

    /// <summary>Gets the stages that replace each chosen scenario's load. Default: none.</summary>
    public ImmutableArray<LoadStage> Stages { get; init; } = [];

    public string? Rate { get; set; }

    public int? Users { get; set; }

    public long? Iterations { get; set; }

    public TimeSpan? For { get; set; }

    /// <summary>Gets the scenarios to run. Default: none, so all run.</summary>
    public List<string> Scenarios { get; } = [];

    public List<string> Thresholds { get; } = [];

    /// <summary>Gets the locations that replace those of the plan, such as <c>eu=70%</c>. Default: none.</summary>
    public List<string> Locations { get; } = [];

    /// <summary>Gets or sets whether the plan already has these options, so that they only have to outlast further settings.</summary>
    public bool IsApplied { get; set; }

    private bool ReplacesLoad => this is not { Rate: null, Users: null, Iterations: null, Stages: [] };

    private bool SetsLoad => ReplacesLoad || For is not null;

    /// <summary>Combines the options with settings. A setting of a whole load comes before them, and all others after them, because a pace or a warm-up must fit the new load.</summary>
    public Outcome<PlanLayer[]> ToLayers(IReadOnlyDictionary<string, string> settings)
    {
        var derives = SetsLoad && !IsApplied;
        var isEarly = settings.ToLookup(setting => derives && IsWholeLoad(setting.Key, setting.Value));
        if (!PlanLayer.FromSettings("settings", isEarly[true].ToDictionary()).TryGet(out var early, out var problems)
            || !PlanLayer.FromSettings("settings", isEarly[false].ToDictionary()).TryGet(out var late, out problems))
        {
            return problems;
        }

        var locations = string.Join(',', Locations.Select(Quote));
        PlanLayer?[] layers =
        [
            Locations.Count > 0 ? new(LayerName, $$"""{ "locations": [{{locations}}] }""") : null,
            isEarly.Contains(true) ? early : null,
            derives ? new(LayerName, "{}") { Derive = Stages is [] ? Derive : ReplaceStages } : null,
            isEarly.Contains(false) ? late : null,
            SetsLoad || Thresholds.Count > 0 ? new(LayerName, "{}") { Derive = Finish } : null,
            Scenarios.Count > 0 ? new(LayerName, "{}") { OnlyScenarios = [.. Scenarios] } : null,
        ];
        return layers.OfType<PlanLayer>().ToArray();
    }

    /// <summary>Quotes a text, because a setting that looks like a number is read as one.</summary>
    public static string Quote(string text) => JsonValue.Create(text).ToJsonString();

    /// <summary>Creates a layer that adds thresholds to those of a plan.</summary>
    private static Outcome<PlanLayer> AddThresholds(string layer, RunPlan plan, IEnumerable<string> texts) => PlanLayer.FromSettings(
        layer, texts.Index().ToDictionary(added => $"thresholds[{plan.Thresholds.Length + added.Index}]", added => Quote(added.Item)));

    private static bool IsWholeLoad(string path, string value) => PlanPath.Split(path) switch
    {
        ["scenarios", _, "load"] or [Scenario.WorkloadName, "load"] => true,
        ["scenarios"] or ["scenarios", _] or [Scenario.WorkloadName] => value.Contains("\"load\"", StringComparison.Ordinal),
        _ => false,
    };

    // Checks that no setting undid an option, and adds the thresholds.
    private Outcome<PlanLayer> Finish(RunPlan plan)
    {
        // With --users or --iterations, the new plan no longer shows which scenarios are the consumers.
        var chosen = Chosen(plan);
        var mayHaveConsumers = !plan.Queues.IsEmpty && chosen.Exists(scenario => FindUndone(scenario) is null);
        foreach (var scenario in chosen.Where(scenario => !mayHaveConsumers || scenario.Load.Any(stage => stage is RateStage)))
        {
            if (FindUndone(scenario) is { } option)
            {
                return new Problem($"'{option}' and a setting give '{scenario.Name}' different loads.") { Advice = "Remove the option, or the setting in --set or Orca__Set__." };
            }
        }

        var missing = Thresholds.Where(text => !IsApplied || !plan.Thresholds.Any(threshold => threshold.Text.Trim() == text.Trim()))
            .Where(text => !IsApplied || !IsLeftOut(text, plan));
        return AddThresholds(LayerName, plan, missing);
    }

    private static string PathOf(Scenario scenario, RunPlan plan) =>
        ReferenceEquals(scenario, plan.Workload) ? Scenario.WorkloadName : $"scenarios['{scenario.Name}']";

    // A packed plan has the default for its former load written out, except in a workload.
    private static void SetLoad(Scenario scenario, RunPlan plan, ImmutableArray<LoadStage> load, Dictionary<string, string> settings)
    {
        settings[$"{PathOf(scenario, plan)}.load"] = PlanWriter.Load(load).ToJsonString();
        if (!ReferenceEquals(scenario, plan.Workload))
        {
            settings[$"{PathOf(scenario, plan)}.maxUsers"] = $"{ScenarioReader.MaxUsersUnder(scenario, load)}";
        }
    }

    /// <summary>Returns what the options set the load of: only the workload's total, if the run has a part of it.</summary>
    private List<Scenario> Chosen(RunPlan plan)
    {
        var running = plan.Scenarios.Where(scenario => Runs(scenario, plan)).ToList();
        if (running.Exists(scenario => scenario.Share is not null))
        {
            return [plan.Workload!];
        }

        return running.FindAll(scenario => !scenario.IsChore) is [_, ..] loads ? loads : running;
    }

    private bool Runs(Scenario scenario, RunPlan plan) => Scenarios is [] || Scenarios.SelectMany(plan.FindAll).Contains(scenario);

    private bool IsLeftOut(string threshold, RunPlan plan) =>
        Scenarios.Count > 0 && ThresholdText.Parse(threshold).TryGet(out var read, out _) && !read.FindScenarios(plan).Any();

    // Without --users, a scenario keeps the most users that its own load has.
    private long CountUsers(Scenario scenario, long iterations) =>
        Math.Clamp(Users ?? ConsumerScenarios.CountUsers(scenario), 1, iterations);

    private bool HasIterations(Scenario scenario) => scenario.Load switch
    {
        [IterationsStage(var count, var users, _)] => count == Iterations && Math.Min(Users ?? users, count) == users,
        [RateStage rate] => Rate is not null && rate.Iterations == Iterations,
        _ => false,
    };

    private bool HasUsers(LoadStage stage) => stage switch
    {
        UsersStage(var first, var last, _) => first == Users && last == Users,
        IterationsStage { IsPerUser: true } own => own.Users == Users,
        _ => false,
    };

    // Other users must not change the number of iterations that each one's data suffices for.
    private static string KeepIterationsPerUser(Scenario scenario) =>
        scenario.Load is [IterationsStage { IsPerUser: true } own] ? $", \"iterationsPerUser\": {own.Iterations / own.Users}" : "";

    private string? FindUndone(Scenario scenario) =>
        ValueText.TryParseRate(Rate ?? "", out var rate, out _) && !scenario.Load.All(stage => stage is RateStage(var first, var last, _) && first == rate && last == rate) ? "--rate"
        : Iterations is not null && !HasIterations(scenario) ? "--iterations"
        : Iterations is null && Users is not null && !scenario.Load.All(HasUsers) ? "--users"
        : For is not null && scenario.End - scenario.StartAfter != For ? "--for"
        : null;

    private Outcome<PlanLayer> Derive(RunPlan plan)
    {
        if (this is { Rate: not null, Users: not null })
        {
            return new Problem("'--rate' and '--users' both set the load.") { Advice = "Use only one of them." };
        }

        if (this is { Rate: not null, Iterations: not null, For: not null })
        {
            return new Problem("'--rate' and '--iterations' decide how long the load lasts, and so does '--for'.")
            {
                Advice = "Use only two of them.",
            };
        }

        Dictionary<string, string> settings = [];
        if (Iterations is not null || (Rate is not null && Chosen(plan).Any(one => EndsInWarmUp(one, plan))))
        {
            // They could all end within a warm-up that was meant for another load.
            settings["warmUp"] = "0s";
        }

        foreach (var scenario in Chosen(plan).Except(FindConsumers(plan)))
        {
            var (path, time) = (PathOf(scenario, plan), DurationText.Format(For ?? scenario.End - scenario.StartAfter));
            if (Rate is not null && Load.Rate(Rate).For(For ?? scenario.End - scenario.StartAfter) is { Unreadable: null } rate)
            {
                SetLoad(scenario, plan, [rate with { Iterations = CountArrivals(scenario) }], settings);
            }
            else if (Iterations is { } count)
            {
                var (users, limit) = (CountUsers(scenario, count), DurationText.Format(For ?? TimeForIterations));
                settings[$"{path}.load"] = $$"""[{ "iterations": {{count}}, "users": {{users}}, "for": "{{limit}}" }]""";
            }
            else if (Users is not null)
            {
                settings[$"{path}.load"] = $$"""[{ "users": {{Users}}{{KeepIterationsPerUser(scenario)}}, "for": "{{time}}" }]""";
            }
            else if (For is not null && scenario.Load.Length > 1)
            {
                var owner = path == Scenario.WorkloadName ? path : $"scenarios.{scenario.Name}";
                return new Problem($"'--for' sets the length of one stage, but '{scenario.Name}' has {scenario.Load.Length}.")
                {
                    Advice = $"Add --rate or --users, or use --set {owner}.load[0].for={time}.",
                    Code = ProblemCode.SeveralStages,
                };
            }
            else if (For is not null)
            {
                settings[$"{path}.load[0].for"] = time;
            }
        }

        KeepConsumers(plan, settings);
        return WithoutStageThresholds(plan, settings);
    }

    private Outcome<PlanLayer> ReplaceStages(RunPlan plan)
    {
        Dictionary<string, string> settings = Stages.All(stage => stage is IterationsStage) ? new() { ["warmUp"] = "0s" } : [];
        foreach (var scenario in Chosen(plan).Except(FindConsumers(plan)))
        {
            SetLoad(scenario, plan, Stages, settings);
        }

        KeepConsumers(plan, settings);
        return WithoutStageThresholds(plan, settings);
    }

    // Another rate must not change the number of iterations that the test's data suffices for.
    private long? CountArrivals(Scenario scenario) => scenario.Load switch
    {
        _ when Iterations is not null || For is not null => Iterations,
        [RateStage own] => own.Iterations,
        var load when load.All(stage => stage is IterationsStage { IsPerUser: true } or PauseStage) =>
            load.OfType<IterationsStage>().Sum(stage => stage.Iterations),
        _ => null,
    };

    private bool EndsInWarmUp(Scenario scenario, RunPlan plan) =>
        CountArrivals(scenario) is not null && scenario.StartAfter + GetNewLength(scenario) <= scenario.WarmUpEnd(plan.WarmUp);

    private List<Scenario> FindConsumers(RunPlan plan) => ReplacesLoad ? ConsumerScenarios.Find(plan, [.. Chosen(plan)]) : [];

    /// <summary>Keeps the number of consumers, and lets them outlast the senders by as much as before.</summary>
    private void KeepConsumers(RunPlan plan, Dictionary<string, string> settings)
    {
        var senders = Chosen(plan).Except(FindConsumers(plan)).ToList();
        var iterations = Stages.OfType<IterationsStage>().FirstOrDefault()?.Iterations ?? (Rate is null ? Iterations : null);
        foreach (var consumers in FindConsumers(plan))
        {
            var users = ConsumerScenarios.CountUsers(consumers);
            var end = senders.Max(sender => sender.StartAfter + GetNewLength(sender));
            var shift = end - senders.Max(sender => sender.End);
            var shifted = consumers.End - consumers.StartAfter + shift;
            if (ConsumerScenarios.HasOneIterationEach(consumers))
            {
                // Their time is only a limit.
                settings[$"scenarios['{consumers.Name}'].load[0].for"] =
                    DurationText.Format(shift > TimeSpan.Zero ? shifted : consumers.Load[0].Duration);
                continue;
            }

            // Nobody knows how long fixed iterations take. A listener's iterations end when all messages have arrived.
            LoadStage stage = iterations is { } count
                ? new IterationsStage(Math.Max(count, users), users, end)
                : new UsersStage(users, users, shifted > TimeSpan.Zero ? shifted : end);
            if (iterations is not null || shift != TimeSpan.Zero)
            {
                settings[$"scenarios['{consumers.Name}'].load"] = PlanWriter.Load([stage]).ToJsonString();
            }
        }
    }

    private TimeSpan GetNewLength(Scenario scenario)
    {
        if (Stages is not [])
        {
            return TimeSpan.FromTicks(Stages.Sum(stage => stage.Duration.Ticks));
        }

        if (ValueText.TryParseRate(Rate ?? "", out var rate, out _) && CountArrivals(scenario) is { } arrivals)
        {
            var exact = new RateStage(rate, rate, default).Lasting(arrivals).Duration;
            return TimeSpan.FromMilliseconds(Math.Ceiling(exact.TotalMilliseconds));
        }

        return For ?? (Iterations is null ? scenario.End - scenario.StartAfter : TimeForIterations);
    }

    // A new load has other stages. The run names the thresholds that it leaves out.
    private Outcome<PlanLayer> WithoutStageThresholds(RunPlan plan, Dictionary<string, string> settings)
    {
        var loads = plan.Loads.Where(one => settings.ContainsKey($"{PathOf(one, plan)}.load")).ToList();
        var replaced = loads.SelectMany(one => plan.FindAll(one.Name)).ToList();
        var hasOneStage = Stages.Length <= 1;
        foreach (var load in loads.Where(one => hasOneStage && one.MainStageName is not null))
        {
            var (key, name) = ($"{PathOf(load, plan)}.load", load.MainStageName);
            var stages = JsonNode.Parse(settings[key])!;
            stages[0]!["name"] = name;
            settings[key] = stages.ToJsonString();
        }

        // With stages of their own, those that don't run leave the whole new total to the others.
        foreach (var other in replaced.Where(scenario => scenario.Share is not null && !Runs(scenario, plan)))
        {
            SetLoad(other, plan, other.Load, settings);
        }

        var kept = plan.Thresholds.RemoveAll(threshold => threshold.IsOfStage && threshold.FindScenarios(plan).Intersect(replaced)
            .Any(scenario => !hasOneStage || threshold.StageName is null || threshold.StageName != scenario.MainStageName));
        if (kept.Length < plan.Thresholds.Length)
        {
            JsonArray written = [.. kept.Select(threshold => PlanWriter.Threshold(threshold.Text, threshold.After, threshold.Abort))];
            settings["thresholds"] = written.ToJsonString();
        }

        return PlanLayer.FromSettings(LayerName, settings).TryGet(out var layer, out var problems)
            ? layer with { ReplacesStages = true }
            : problems;
    }
}
