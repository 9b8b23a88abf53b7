using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orca.Analysis.Comparing;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Thresholds;

namespace Orca.Analysis.Capacity;

/// <summary>Makes the plan of a trial from one scenario or the workload, and some conditions, and judges its report.</summary>
internal sealed partial record TrialRules(Scenario Scenario, ImmutableArray<Threshold> Conditions)
{
    private const string DefaultTime = "p99 < 1s";
    private const string DefaultActiveTime = "active.p99 < 1s";
    private const double WarmUpShare = 0.2;

    /// <summary>Gets the name of the time that trials show.</summary>
    public string P99Name => this switch
    {
        { Queue: { } queue } => $"delivery.{queue}.p99",
        { IsAboutActive: true } => "active.p99",
        _ => "p99",
    };

    /// <summary>Gets the queue whose deliveries trials show: the first that a condition names, or else the plan's first.</summary>
    public string? Queue { get; private init; }

    private bool IsAboutActive => Conditions.Any(condition => condition.Statistic.OfActive);

    /// <summary>Gets whether the last condition is the one that Orca adds if no other is about time.</summary>
    private bool HasDefaultTime { get; init; }

    /// <summary>Chooses the scenario and the conditions. Without any, the plan's thresholds apply, as far as they hold at any rate.</summary>
    public static Outcome<TrialRules> Create(RunPlan plan, string? name, string? until)
    {
        var senders = plan.Scenarios.Except(ConsumerScenarios.Find(plan, plan.Scenarios)).Where(one => !one.IsChore).ToList();
        name ??= plan.Workload?.Name ?? (senders is [var sender] ? sender.Name : null);
        string[] names = [.. plan.Scenarios.Select(known => known.Name)];
        if (plan.Scenarios.Union(plan.Loads).Where(known => known.Name == (name ?? known.Name)).ToList() is not [var scenario])
        {
            return name is null
                ? new Problem($"A search needs one scenario, but the plan has {names.Length}: {string.Join(", ", names)}.")
                {
                    Advice = "Choose one with --scenario, or give them weights in a workload.",
                }
                : new Problem($"The plan has no scenario '{Redaction.ForDisplay(name)}'.") { Advice = NearestName.Advice(name, names) };
        }

        List<Threshold> conditions = until is not null ? [] :
        [
            .. plan.Thresholds.Where(threshold => FindFault(threshold, scenario, plan) is null)
                .Select(threshold => threshold with { Abort = false, After = default }),
        ];
        var needsTime = until is null && !conditions.Exists(condition => StatisticText.IsTime(condition.Statistic));
        string[] defaults = needsTime ? [DefaultTime] : [];
        foreach (var text in until is null ? defaults : Commas().Split(until))
        {
            if (!ThresholdText.ParseNew(PlainText.OneLine(text).Trim()).TryGet(out var condition, out var problems))
            {
                return problems;
            }

            if (FindFault(condition, scenario, plan) is { } fault)
            {
                return new Problem($"The condition '{condition.Text}' {fault}.") { Advice = "Write conditions such as \"p99 < 200ms, errors < 0.1%\"." };
            }

            conditions.Add(condition);
        }

        return new TrialRules(scenario, [.. conditions]) { HasDefaultTime = needsTime, Queue = ChooseQueue(plan, conditions) };
    }

    /// <summary>Returns the time that <see cref="P99Name"/> names.</summary>
    public double? P99Of(CapacityTrial trial) => Queue is null ? trial.P99 : trial.DeliveryP99;

    /// <summary>Returns rules whose default condition leaves out think time, once a trial has thought; otherwise null.</summary>
    /// <remarks>A search doesn't begin with them, so that the answer for a test that never thinks names the plain p99.</remarks>
    public TrialRules? LeaveOutThinking(RunReport report) =>
        HasDefaultTime && WorkOf(report).Active is not null
        && ThresholdText.Parse(DefaultActiveTime).TryGet(out var active, out _)
            ? new(Scenario, Conditions.SetItem(Conditions.Length - 1, active)) { Queue = Queue }
            : null;

    public RunPlan CreatePlan(RunPlan plan, RateSearch search, CapacityTrial trial)
    {
        var warmUp = plan.WarmUp > TimeSpan.Zero ? plan.WarmUp : TimeSpan.FromMilliseconds(Math.Floor(WarmUpShare * search.Length.TotalMilliseconds));
        var length = warmUp + search.LengthOf(trial);
        RateStage stage = new(trial.Rate, trial.Rate, length) { Name = Scenario.MainStageName, Unit = plan.RateUnit };
        var searched = Scenario.WithLoad([stage], search.Pause) with { Pace = default };
        plan = plan with { WarmUp = search.Pause + warmUp, Thresholds = Conditions };
        if (plan.Workload?.Name == Scenario.Name)
        {
            var mix = plan.FindAll(Scenario.Name).Select(one => one.Share!.Apply(searched, one) with { Pace = default });
            return plan with { Workload = searched, Scenarios = [.. mix, .. ListBeside(plan, searched)] };
        }

        // The receivers of queues stay, and use the pause for what an earlier trial has left.
        var receivers = ConsumerScenarios.Find(plan, [searched, .. plan.Scenarios.Where(other => other.Name != Scenario.Name)])
            .Select(other => Hold(other, searched.End)).ToList();
        var conditions = receivers.Count == 0 ? Conditions : [.. Conditions.Select(WithoutReceivers)];
        return plan with { Thresholds = conditions, Workload = null, Scenarios = [searched, .. receivers] };
    }

    /// <summary>Returns the plan of the scenarios that the searched one follows, which run once before the trials; or null.</summary>
    public RunPlan? CreatePreparation(RunPlan plan) => ScenarioOrder.CreatePreparation(plan, ScenarioOrder.ListBefore(plan, Scenario));

    public CapacityTrial Judge(CapacityTrial trial, RunReport report)
    {
        var work = WorkOf(report);
        trial = trial with
        {
            P99 = ((IsAboutActive ? work.Active : null) ?? work.Response)?.P99,
            DeliveryP99 = report.Queues?.FirstOrDefault(queue => queue.Name == Queue)?.Delay?.P99,
            Failed = ListSearched(report).Max(scenario => Failures.Of(scenario).Worst.Share),
            Duration = report.EndTime - report.StartTime is { } whole && whole > report.RunTime ? whole : report.RunTime,
            RunId = report.RunId,
            Diagnosis = report.Diagnosis is { Traces: not null } watched ? watched : null,
            Saturation = report.Remarks.FirstOrDefault(remark => remark.Code == "machine-full")?.Text,
            Slowest = NameSlowest(report),
        };
        if (!report.LoadChanges.IsEmpty)
        {
            return trial with { Verdict = Verdict.Invalid, Reason = "The load was changed by hand." };
        }

        if (OwnLimit.Find(report) is { } limit)
        {
            return trial with { Verdict = Verdict.Invalid, Reason = limit.Text, MetLimit = limit.Owner };
        }

        var reasons = report.Reasons.Where(found => !IsOfRareStep(found, trial, report));
        var grown = (report.Queues ?? []).Where(queue => queue.IsGrowing).Select(DescribeGrowth).FirstOrDefault();
        var reason = reasons.Append(grown).OfType<VerdictReason>().MaxBy(found => found.Verdict);
        return trial with
        {
            Verdict = reason?.Verdict ?? Verdict.Passed,
            Reason = reason switch
            {
                { Verdict: Verdict.Invalid } => $"{reason.Text} {reason.Advice}".TrimEnd(),
                { Drones.IsEmpty: false } =>
                    Phrases.Join(report.Remarks.FirstOrDefault(one => one.Drones == reason.Drones)?.Text, reason.Text),
                _ => reason?.Text,
            },
        };
    }

    private string? NameSlowest(RunReport report)
    {
        ImmutableArray<EndpointStatistics> endpoints = [.. ListSearched(report).SelectMany(scenario => scenario.Measured.Endpoints)];
        var hasFailedTime = report.Thresholds.Any(limit => limit is { Passed: false, Unit: "ms" });
        return Queue is null && endpoints.Length > 1 && hasFailedTime ? RequestText.Slowest(endpoints) : null;
    }

    private static IEnumerable<ScenarioReport> ListSearched(RunReport report) => report.Scenarios.Take(report.Workload?.Mix.Length ?? 1);

    private static WorkStatistics WorkOf(RunReport report) => report.Workload is null ? report.Scenarios[0].Measured : report.Totals;

    /// <summary>Lists the scenarios that run beside a workload, each with the level of its longest stage for the whole trial.</summary>
    private static IEnumerable<Scenario> ListBeside(RunPlan plan, Scenario searched) =>
        from scenario in plan.Scenarios.Except(ScenarioOrder.ListBefore(plan, plan.Workload!))
        where scenario.Share is null && !ScenarioOrder.ListBefore(plan, scenario).Exists(before => before.Share is not null)
        let held = scenario.MainStage switch
        {
            RateStage rate => rate with { From = Math.Max(rate.From, rate.To), To = Math.Max(rate.From, rate.To), Iterations = null },
            UsersStage users => users with { From = Math.Max(users.From, users.To), To = Math.Max(users.From, users.To) },
            _ => (LoadStage?)null,
        }
        where held is not null
        select scenario.WithLoad([held with { Duration = searched.End, Name = null }]);

    private static string? ChooseQueue(RunPlan plan, List<Threshold> conditions) =>
        plan.Queues.Select(queue => queue.Name).MaxBy(name => conditions.Exists(condition => condition.Statistic.Name == name));

    private static Scenario Hold(Scenario receivers, TimeSpan length)
    {
        var users = ConsumerScenarios.CountUsers(receivers);

        // A scenario with one iteration for each user may be no consumer, but an import that must not repeat.
        var stage = ConsumerScenarios.HasOneIterationEach(receivers)
            ? receivers.Load[0] with { Duration = receivers.Load[0].Duration + length }
            : new UsersStage(users, users, length);
        return receivers.WithLoad([stage]);
    }

    // The iteration of a listener is as long as the trial.
    private Threshold WithoutReceivers(Threshold condition)
    {
        var text = $"'{Scenario.Name}' {SwarmPrefix().Replace(condition.Text, "")}";
        var isOfAll = condition is { Scenario: JudgedWork.SwarmName, Step: null, IsWildcard: false, Statistic.Of: null };
        return isOfAll && ThresholdText.Parse(text).TryGet(out var own, out _) ? own : condition;
    }

    private static VerdictReason DescribeGrowth(QueueStatistics queue) => new()
    {
        Verdict = Verdict.Failed,
        Text = $"The backlog of '{queue.Name}' grew to {Figures.Count(queue.PeakBacklog, "message")}.",
    };

    private static IEnumerable<Scenario> ListInTrials(RunPlan plan, Scenario searched) =>
        plan.FindAll(searched.Name).Concat(searched.Name == plan.Workload?.Name ? ListBeside(plan, searched) : []);

    private static string? FindFault(Threshold condition, Scenario scenario, RunPlan plan) =>
        !ListInTrials(plan, scenario).Any(searched => condition.IsAbout(searched.Name)) ? $"isn't about the scenario '{scenario.Name}'"
        : condition.Stage is not null || (condition.StageName ?? scenario.MainStageName) != scenario.MainStageName
            || (condition.IsOfStage && !plan.FindAll(scenario.Name).Any(searched => condition.IsAbout(searched.Name)))
            ? "names a stage, but a search replaces the stages"
        : TargetMetricReader.FindFault(condition, plan) is not null ? "doesn't fit the plan's target metrics"
        : condition is { Statistic: { Kind: StatisticKind.Rate or StatisticKind.Count, Ok: not false } } || (condition is { InPercent: false, Operator: ">" or ">=" } && ThresholdJudge.IsAmount(condition.Statistic))
            ? "depends on the rate, which the search changes"
        : condition.Operator is ">" or ">=" && (StatisticText.IsTime(condition.Statistic)
            || condition.Statistic.Kind is StatisticKind.Errors or StatisticKind.HttpErrors or StatisticKind.StreamErrors)
            ? "must say what a trial has to meet, not when to stop"
        : null;

    // A rare step needn't occur in so short a trial.
    private static bool IsOfRareStep(VerdictReason reason, CapacityTrial trial, RunReport report) =>
        trial.Kind == TrialKind.Recover
        && report.Thresholds.Any(threshold => threshold.Text == reason.Threshold && threshold.Value is null);

    [GeneratedRegex(@"^swarm\s+", RegexOptions.IgnoreCase)]
    private static partial Regex SwarmPrefix();

    // Not those in a quoted name or in a number.
    [GeneratedRegex(@"((?<!\d),|,(?!\d))(?=[^']*('[^']*'[^']*)*$)", RegexOptions.ExplicitCapture)]
    private static partial Regex Commas();
}
