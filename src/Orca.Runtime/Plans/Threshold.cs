using System.Globalization;

namespace Orca.Plans;

/// <summary>A condition for a run to pass, such as <c>checkout/pay errors &lt; 0.5%</c>.</summary>
public sealed record Threshold
{
    /// <summary>Gets the threshold as written in the plan.</summary>
    public required string Text { get; init; }

    /// <summary>Gets the name of the scenario. <c>swarm</c> stands for all scenarios.</summary>
    public required string Scenario { get; init; }

    /// <summary>Gets the name of the step or endpoint, <c>*</c> for each one, or <see langword="null"/> for whole iterations.</summary>
    public string? Step { get; init; }

    /// <summary>Gets the number of the one stage that it is about, from 1, or <see langword="null"/>.</summary>
    public int? Stage { get; init; }

    /// <summary>Gets the name of the one stage that it is about, or <see langword="null"/>.</summary>
    public string? StageName { get; init; }

    /// <summary>Gets the one location whose drones it is about, or <see langword="null"/> for all drones.</summary>
    public string? Location { get; init; }

    /// <summary>Gets the statistic to compare.</summary>
    public required Statistic Statistic { get; init; }

    /// <summary>Gets the comparison operator: <c>&lt;</c>, <c>&lt;=</c>, <c>&gt;</c>, <c>&gt;=</c>, <c>==</c> or <c>!=</c>.</summary>
    public required string Operator { get; init; }

    /// <summary>Gets the value to compare with: milliseconds for times, a share from 0 to 1 if <see cref="InPercent"/>, a number per second for rates, or a plain number.</summary>
    public required double Value { get; init; }

    /// <summary>Gets whether the plan has the value in percent, or as a fraction such as 0.01. The threshold then compares a share, not a count.</summary>
    public bool InPercent { get; init; }

    /// <summary>Gets the run time from which the leader checks the threshold during the run. Default: 0.</summary>
    public TimeSpan After { get; init; }

    /// <summary>Gets whether the run ends if the threshold fails. Default: no.</summary>
    public bool Abort { get; init; }

    /// <summary>Gets whether the plan compares a custom metric with a time, such as <c>500ms</c>.</summary>
    internal bool IsMetricTime { get; init; }

    /// <summary>Gets whether the plan compares a metric of the target with a size, such as <c>500MB</c>.</summary>
    internal bool IsSize { get; init; }

    /// <summary>Gets the <see cref="Plans.RateUnit"/> of a limit such as <c>3600/h</c>.</summary>
    internal string? RateUnit { get; init; }

    /// <summary>Gets whether <c>*</c> stands for the scenario, so that it holds for each one and not for their sum.</summary>
    internal bool IsOfEachScenario { get; init; }

    /// <summary>Gets whether <c>*</c> stands for the step, so that it holds for each step and each endpoint.</summary>
    internal bool IsOfEachStep { get; init; }

    /// <summary>Gets the text after a wildcard, which its matches share; or null if it neither has nor matches one.</summary>
    internal string? Condition { get; init; }

    internal bool IsWildcard => IsOfEachScenario || IsOfEachStep;

    internal bool IsOfStage => Stage is not null || StageName is not null;

    /// <summary>Gets whether <see cref="Step"/> means the endpoint, although a step has the same name.</summary>
    internal bool IsOfEndpoint { get; init; }

    /// <summary>Gets whether the threshold is about how often its iterations, step, or endpoint failed.</summary>
    internal bool CountsFailures =>
        Statistic is { Kind: StatisticKind.Errors } or { Kind: StatisticKind.Count or StatisticKind.Rate, Ok: false };

    internal bool IsAbout(string scenario) => Scenario == scenario || Scenario == LoadChange.AllScenarios;

    internal bool Covers(string? step) => IsOfEachStep ? step is not null : Step == step;

    /// <summary>Returns the scenarios that it is about. With a stage, these are the ones that have it.</summary>
    internal IEnumerable<Scenario> FindScenarios(RunPlan plan) =>
        plan.Scenarios.Where(scenario => IsOfStage ? FindStage(plan, scenario) is not null : IsAbout(scenario.Name));

    /// <summary>Returns the number of its stage in a scenario, or null. Among several scenarios, a number means the workload's.</summary>
    internal int? FindStage(RunPlan plan, Scenario scenario)
    {
        if (!IsAbout(scenario.Name))
        {
            return null;
        }

        if (StageName is not null)
        {
            return scenario.Load.Index().Where(stage => stage.Item.Name == StageName).Min(stage => (int?)stage.Index + 1);
        }

        return Scenario == scenario.Name || plan.Scenarios.Length == 1 || scenario.Share is not null ? Stage : null;
    }
}

/// <summary>The statistic that a threshold compares.</summary>
/// <param name="Kind">The kind of statistic.</param>
public sealed record Statistic(StatisticKind Kind)
{
    /// <summary>Gets the percentile, above 0 and at most 100, if <see cref="Kind"/> is a percentile.</summary>
    public double Percentile { get; init; }

    /// <summary>Gets whether the statistic is about service time (<c>service.p99</c>) instead of response time.</summary>
    public bool OfService { get; init; }

    /// <summary>Gets whether the statistic is about active time (<c>active.p99</c>): response time without think time.</summary>
    public bool OfActive { get; init; }

    /// <summary>Gets which iterations count: all finished ones (<see langword="null"/>), <c>ok.…</c> (true) or <c>failed.…</c> (false).</summary>
    public bool? Ok { get; init; }

    /// <summary>Gets the name of the check or metric, if <see cref="Kind"/> is one of them.</summary>
    public string? Name { get; init; }

    /// <summary>Gets the statistic of a metric (<c>count</c>, <c>rate</c>, <c>last</c>, <c>min</c>, <c>max</c>, <c>mean</c>, <c>p99</c> …).</summary>
    public string? MetricStatistic { get; init; }

    /// <summary>Gets which figure of streams or stamps the statistic is about, or null. A channel is in <see cref="Name"/>.</summary>
    internal StreamFigure? Of { get; init; }

    /// <summary>Gets which figure of all requests in its scope the statistic is about, as in <c>http.p95</c>, or null.</summary>
    internal RequestFigure? OfRequests { get; init; }

    /// <summary>Gets which of the target's work the statistic is about, or null.</summary>
    internal WorkKind? Work { get; init; }

    /// <summary>Gets whether it is about a metric of the target. <see cref="Name"/> says which.</summary>
    internal bool IsOfTarget => Kind == StatisticKind.TargetMetric;

    /// <summary>Gets the percentile, also that of a metric, or 0 for other statistics.</summary>
    internal double Rank => MetricStatistic is ['p', .. var digits] && double.TryParse(digits, CultureInfo.InvariantCulture, out var rank)
        ? rank
        : Percentile;
}

/// <summary>The kinds of statistics that a threshold can compare.</summary>
public enum StatisticKind
{
    /// <summary>A percentile of the time, in milliseconds.</summary>
    Percentile,

    /// <summary>The mean time, in milliseconds.</summary>
    Mean,

    /// <summary>The shortest time, in milliseconds.</summary>
    Min,

    /// <summary>The longest time, in milliseconds.</summary>
    Max,

    /// <summary>Finished iterations or steps per second.</summary>
    Rate,

    /// <summary>The number of finished iterations or steps.</summary>
    Count,

    /// <summary>Failed iterations or steps, as a count or a share of the finished ones.</summary>
    Errors,

    /// <summary>How often a check passed, as a count or a share.</summary>
    Checks,

    /// <summary>A custom metric of the test.</summary>
    Metric,

    /// <summary>Iterations that never started because no virtual user was free, as a count or a share of the scheduled ones.</summary>
    Dropped,

    /// <summary>Failed requests, as a count or a share of all requests.</summary>
    HttpErrors,

    /// <summary>The share of the planned user time in which users were stuck, or of the arrivals that were canceled while stuck.</summary>
    Stuck,

    /// <summary>Streams that failed, or messages that were lost, repeated, or out of order, as a count or a share.</summary>
    StreamErrors,

    /// <summary>What the target does for each request, such as <c>target.queries</c>.</summary>
    TargetWork,

    /// <summary>A metric of the target over time, such as <c>target.cpu.mean</c>.</summary>
    TargetMetric,
}

/// <summary>The kinds of work that Orca counts inside the target.</summary>
public enum WorkKind
{
    /// <summary>Commands to a database. A batch is one, and the steps of a transaction are none.</summary>
    Queries,

    /// <summary>Calls to other services.</summary>
    Calls,

    /// <summary>Exceptions that are thrown, also those that the service catches or throws again.</summary>
    Exceptions,

    /// <summary>The bytes that the whole service allocates or, if Orca has started it, those of a request.</summary>
    Allocated,

    /// <summary>The rows that queries return.</summary>
    Rows,

    /// <summary>The tables that queries read without searching an index.</summary>
    Scans,

    /// <summary>The bytes of a response's body.</summary>
    Sent,
}

internal enum RequestFigure
{
    Total,
    FirstByte,
}

internal enum StreamFigure
{
    /// <summary>The messages that virtual users sent on streams, as a count or, with <c>.rate</c>, per second.</summary>
    Sent,

    /// <summary>The messages that virtual users received on streams, as a count or, with <c>.rate</c>, per second.</summary>
    Received,

    /// <summary>The time from the request to the first message received.</summary>
    First,

    /// <summary>The time between two received messages of a stream.</summary>
    Gap,

    /// <summary>Streams that broke, or that the server ended with an error, as a count or a share.</summary>
    Errors,

    /// <summary>The time from <c>Stamp</c> to <c>Received</c>, for each receiver.</summary>
    Delivery,

    /// <summary>Messages that are missing between two that a receiver got from one sender.</summary>
    Lost,

    /// <summary>Messages that the same receiver got more than once.</summary>
    Duplicates,

    /// <summary>Messages that arrived after a message that the same sender sent later.</summary>
    Reordered,
}
