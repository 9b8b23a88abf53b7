using static Orca.Elasticsearch.Dashboards.Line;

namespace Orca.Elasticsearch.Dashboards;

/// <summary>The dashboards, and their panels. Queries are in Lucene's syntax, and <see cref="RunDocuments"/> has the fields.</summary>
internal static class Panels
{
    public const string RunDashboard = "orca-run";

    private const string Scenario = "orca.scenario.name", Drone = "orca.drone.id";
    private const string Measured = " AND orca.phase:measured";

    private static readonly Panel Verdict = new VerdictChart("verdict", "Verdict");

    private static readonly Panel Load = new TimeChart("load", "Load", "orca.scope:scenario", Scenario, "iterations/s")
    {
        Lines = [Rate("started", "orca.iterations.started"), Rate("planned", "orca.load.target") with { IsPlan = true }],
    };

    private static readonly Panel Latency = new TimeChart("latency", "Response time of iterations", "orca.scope:scenario", Scenario, "ms")
    {
        Lines = [Percentile("p99", "orca.latency", 99), Percentile("p95", "orca.latency", 95), Percentile("p50", "orca.latency", 50)],
    };

    private static readonly Panel Failures = new TimeChart("failures", "Failures", "orca.scope:(scenario OR step)", Scenario, "per second")
    {
        Lines = [Rate("iterations", "orca.iterations.failed"), Rate("requests", "orca.http.failed")],
    };

    private static readonly Panel Users = new TimeChart("users", "Virtual users", "orca.scope:scenario", Scenario, "users")
    {
        Lines = [Highest("active", "orca.users.active"), Highest("planned", "orca.users.target") with { IsPlan = true }],
    };

    private static readonly Panel Steps =
        new TimeChart("steps", "p95 of steps", "orca.scope:step AND _exists_:orca.service.p95_ms", "orca.step.name", "ms")
        {
            Lines = [Percentile("", "orca.service", 95)],
        };

    // A step has its own documents of the same errors.
    private static readonly Panel Errors = new CountChart(
        "errors", "Errors of iterations", $"orca.scope:error{Measured} AND NOT _exists_:orca.step.name", "error.type", "orca.errors.count");

    private static readonly Panel Statuses =
        new CountChart("statuses", "HTTP statuses", $"orca.scope:status{Measured}", "http.response.status_code", "orca.http.responses");

    private static readonly Panel Checks =
        new CountChart("checks", "Failed checks", $"orca.scope:check{Measured}", "orca.check.name", "orca.check.failed")
        {
            Others = "orca.check.passed",
        };

    private static readonly Panel Thresholds = new Table("thresholds", "Thresholds", View.Results, "orca.final.kind:threshold")
    {
        Columns = [.. Final("name", "result", "values.value", "values.limit", "unit")],
    };

    private static readonly Panel Figures = new Table("figures", "Steps and endpoints", View.Results, "orca.final.kind:(step OR endpoint)")
    {
        Columns = [.. Final("scenario", "name", "values.count", "values.failed", "values.p95_ms", "uncertain")],
    };

    private static readonly Panel Events = new Table("events", "Events", View.Events, "*") { Columns = ["event.action", Drone, "message"] };

    private static readonly Panel Runs = new Table("runs", "Runs", View.Runs, "*")
    {
        Columns = ["orca.run.name", "orca.run.id", "orca.run.status", "orca.iterations.total", "orca.latency.p95_ms", "orca.run.reason"],
    };

    /// <summary>Gets the dashboards. Each lists its rows from the top, with their heights.</summary>
    public static IReadOnlyList<Dashboard> Dashboards { get; } =
    [
        new(RunDashboard, "Orca: a run", "The verdict, load, latency, and errors of one run.")
        {
            Rows =
            [
                new(6, Verdict),
                new(9, Load, Latency),
                new(9, Failures, Errors),
                new(10, Users, Steps),
                new(10, Statuses, Checks),
                new(10, Thresholds),
                new(14, Figures),
                new(14, Events),
            ],
        },
        new("orca-compare", "Orca: runs compared", "The final metrics from run to run.")
        {
            OpensWith = "now-90d",
            Rows =
            [
                new(
                    12,
                    new HistoryChart("scenario-history", "p95 of scenarios", "scenario", "response_p95_ms", "ms"),
                    new HistoryChart("failure-history", "Failed iterations", "scenario", "failed_share", "%") { Factor = 100 }),
                new(
                    12,
                    new HistoryChart("step-history", "p95 of steps, from run to run", "step", "p95_ms", "ms"),
                    new HistoryChart("endpoint-history", "p95 of endpoints", "endpoint", "p95_ms", "ms")),
                new(20, Runs),
            ],
        },
        new("orca-drones", "Orca: drones", "The health of the machines that generate the load.")
        {
            Rows =
            [
                new(6, Verdict),
                new(
                    10,
                    OfDrones("drone-load", "Load of each drone", "iterations/s", Rate("", "orca.iterations.started")),
                    OfDrones("drone-delay", "Scheduling delay, p99 of each interval", "ms", Highest("", "orca.drone.lag_ms"))),
                new(
                    10,
                    OfDrones("drone-cpu", "CPU", "%", Highest("", "orca.drone.cpu_pct")),
                    OfDrones("drone-memory", "Memory", "MB", Highest("", "orca.drone.memory_bytes") with { Factor = 1e-6 })),
                new(14, Events),
            ],
        },
    ];

    public static IEnumerable<Panel> All => Dashboards.SelectMany(dashboard => dashboard.Rows).SelectMany(row => row.Panels).Distinct();

    private static IEnumerable<string> Final(params string[] fields) => fields.Select(field => $"orca.final.{field}");

    private static TimeChart OfDrones(string id, string title, string unit, Line line) =>
        new(id, title, "orca.scope:drone", Drone, unit) { Lines = [line] };
}

internal sealed record Dashboard(string Id, string Title, string Description)
{
    public required Row[] Rows { get; init; }

    /// <summary>Gets the start of the time range that it opens with. Default: the time picker stays as it is.</summary>
    public string? OpensWith { get; init; }
}

/// <summary>Panels of equal width, side by side.</summary>
internal sealed record Row(int Height, params Panel[] Panels);

/// <summary>A chart or a table.</summary>
internal abstract record Panel(string Id, string Title);

/// <summary>A saved search that shows the latest documents.</summary>
internal sealed record Table(string Id, string Title, View View, string Query) : Panel(Id, Title)
{
    public required string[] Columns { get; init; }
}
