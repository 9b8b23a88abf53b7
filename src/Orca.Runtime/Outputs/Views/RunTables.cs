using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>The tables of a run. The console, <c>summary.md</c>, and the page write those of <see cref="List"/>.</summary>
internal static class RunTables
{
    public const string DronesSection = "drones";

    private const int MostErrors = 10;

    /// <summary>Lists the tables by the sections of the page. If the load never began, there are only those of events.</summary>
    public static TableSection[] List(RunReport report, bool isLive = false) => report.StartTime is null
        ? [ListLog(report), new("events", "Events", [SwarmTables.Events(report)])]
        : ListMeasured(report, isLive);

    private static TableSection ListLog(RunReport report) => new("log", "Test's log", [SwarmTables.Log(report)]);

    private static TableSection[] ListMeasured(RunReport report, bool isLive) =>
    [
        new("statistics", "Statistics",
            [WorkTables.Measured(report), .. StageTables.List(report), LocationTables.Times(report), WorkTables.WarmUp(report)]),
        new("requests", "Requests",
        [
            RequestTables.Endpoints(report), RequestTables.OtherClients(report),
            DiagnosisTables.SlowParts(report), ProfileTables.Hottest(report),
            RequestTables.Slowest(report), RequestTables.Steps(report), RequestTables.Connections(report), RequestTables.Tokens(report),
        ]),
        new("work", "Work", CountTables.List(report)),
        new("messages", "Streams", [StreamTables.Messages(report), StreamTables.Ends(report), StreamTables.Delivery(report)]),
        new("queues", "Queues", [StreamTables.Queues(report)]),
        new("findings", "Errors and checks",
            [FailedRequests(report), Errors(report), BriefErrors(report), Outcomes(report), Checks(report), Metrics(report)]),
        ListLog(report),
        new(DronesSection, "Load and drones",
            [SwarmTables.Load(report), DroneTables.Times(report), DroneTables.Health(report, isLive), SwarmTables.Events(report)]),
    ];

    /// <summary>The thresholds, the failed ones first. The console ends with them, and <c>summary.md</c> begins with them.</summary>
    public static Table Thresholds(RunReport report)
    {
        var table =
            Table.Of("Thresholds", report.Thresholds.SelectMany(threshold => threshold.Rows).OrderBy(threshold => threshold.Passed),
        [
            new("thresholds", threshold => threshold.Text) { Width = 52 },
            new("value", threshold => Cell.Figure(Figures.Value(threshold), threshold.Value)) { Width = 9 },
            new("to spare", threshold => threshold.Passed ? Cell.Share(threshold.Margin) : null, Priority.Low),
            new("note", threshold => Explain(threshold) is [_, ..] note ? new(note, Tone.Faint) : null, Priority.High),
        ],
        threshold => new() { Mark = Mark(threshold) });
        return table with { MostRows = int.MaxValue };

        static Tone Mark(ThresholdResult threshold) =>
            threshold switch { { Passed: true } => Tone.Good, { Undecided: true } => Tone.Doubtful, _ => Tone.Bad };

        static string Explain(ThresholdResult threshold)
        {
            var state = threshold switch
            {
                { Unknown: true } => "unknown",
                { Undecided: true } => "undecided",
                { Value: null } => "no samples",
                _ => null,
            };
            return string.Join(", ", new[] { state, threshold.Note, threshold.Few ? "few samples" : null }.OfType<string>());
        }
    }

    // The page lists them among the errors, with an example.
    private static Table FailedRequests(RunReport report)
    {
        var table = Table.Of("Failed requests", RequestText.Failures(report),
        [
            new("failed requests", row => row.Where),
            new("result", row => RequestText.ShortKind(row.Error.Kind)),
            new("count", row => Cell.Count(row.Error.Count)),
        ]);

        // The console's sentence names the most frequent failure, which says enough if there is no other.
        var isExplained = table.Rows.Length == 1 && ErrorText.NamesRequests(report);
        return table with { For = isExplained ? ShownIn.Markdown : ShownIn.Console | ShownIn.Markdown, MostRows = MostErrors };
    }

    /// <summary>For the console: the errors with each message once, and none at all if the sentence reports them.</summary>
    private static Table BriefErrors(RunReport report)
    {
        var rows = ListErrors(report).Where(row => row.For.HasFlag(ShownIn.Console)).ToList();
        var table = Table.Of("Errors", rows.TrueForAll(row => ErrorText.IsExplained(report, row.Error)) ? [] : rows.Index(),
        [
            new("errors of", row => row.Item.Where),
            new("kind", row => row.Item.Error.Kind),
            new("count", row => Cell.Count(row.Item.Error.Count)),
            new("example", row => Example(row.Index, row.Item.Error), Priority.High),
        ]);
        return table with { For = ShownIn.Console, MostRows = MostErrors };

        Cell? Example(int index, ErrorStatistics error) => error.Sample switch
        {
            null => null,
            _ when ErrorText.IsExplained(report, error) => new("(see below)", Tone.Faint),
            _ when rows.Take(index).Any(above => HasSameMessage(above.Error, error)) => new("(see above)", Tone.Faint),
            var sample => new(sample),
        };
    }

    private static Table Errors(RunReport report)
    {
        var table = Table.Of("Errors", ListErrors(report),
        [
            new("errors of", row => row.Where),
            new("kind", row => row.Error.Kind),
            new("count", row => Cell.Count(row.Error.Count)),
            new("share", row => Cell.Share(row.Error.Count, row.Of), Priority.PageOnly),
            new("example from", row => row.Error.Drone is { } drone ? new(drone) : null, Priority.PageOnly),
            new("example", row => Example(row.Error), Priority.High),
        ]);
        return table with { For = ShownIn.Page };

        static Cell? Example(ErrorStatistics error)
        {
            if (error.Example is null)
            {
                return error.Sample is null ? null : new(error.Sample) { IsCode = true };
            }

            var fold = $"<details><summary>Request and response</summary>{Markup.Escape(error.Example)}</details>";
            return new(error.Sample ?? "") { IsCode = true, Html = new(Markup.Escape(error.Sample ?? "") + fold) };
        }
    }

    private static IEnumerable<(string Where, long Of, ErrorStatistics Error, ShownIn For)> ListErrors(RunReport report) =>
        report.Scenarios.SelectMany(ListErrors).OrderByDescending(row => row.Error.Count);

    private static IEnumerable<(string Where, long Of, ErrorStatistics Error, ShownIn For)> ListErrors(ScenarioReport scenario)
    {
        var work = scenario.Measured;
        foreach (var error in work.Errors)
        {
            yield return (scenario.Name, work.Finished, error, ShownIn.All);
        }

        foreach (var step in StepStatistics.InVisitOrder(work.Steps))
        {
            foreach (var error in step.Errors)
            {
                // An error of a step is often also the error of its iteration.
                var isRepeated = work.Errors.Any(other => other.Kind == error.Kind && HasSameMessage(other, error));
                if (isRepeated && step.Http?.Failures.Any(request => request.Count == error.Count) == true)
                {
                    // The row of its requests names the step.
                    continue;
                }

                yield return ($"{scenario.Name} / {step.Name}", step.Ok + step.Failed, error, isRepeated ? ShownIn.Page : ShownIn.All);
            }

            foreach (var error in step.Http?.Failures ?? [])
            {
                // A URL and a .http file have one scenario, whose name is 'requests'.
                var owner = scenario.Name == "requests" ? step.Name : $"{scenario.Name} / {step.Name}";
                yield return ($"requests of {owner}", step.Http!.Requests, error, ShownIn.Page);
            }
        }
    }

    // Only the sample of an iteration ends with the line of the test.
    private static bool HasSameMessage(ErrorStatistics one, ErrorStatistics other) =>
        ErrorText.GetMessage(one.Sample) == ErrorText.GetMessage(other.Sample);

    // Quick failures flatter a scenario's percentiles, and timeouts hide how fast the rest was.
    private static Table Outcomes(RunReport report)
    {
        var rows = from scenario in report.Scenarios
                   let work = scenario.Measured
                   where work is { ResponseOk: not null, ResponseFailed: not null }
                   from part in new[] { (Name: "passed", Times: work.ResponseOk!), (Name: "failed", Times: work.ResponseFailed!) }
                   select (Name: $"{scenario.Name}, {part.Name}", part.Times);
        return Table.Of("Times by outcome", rows,
        [
            new("iterations", row => row.Name) { Width = 30 },
            new("count", row => Cell.Count(row.Times.Count)) { Width = 11 },
            new("p50", row => Cell.Time(row.Times.P50)) { Width = 9 },
            new("p95", row => Cell.Time(row.Times.P95)) { Width = 9 },
            new("max", row => Cell.Time(row.Times.Max), Priority.Low) { Width = 9 },
        ]);
    }

    private static Table Checks(RunReport report)
    {
        var checks = from scenario in report.Scenarios
                     from check in scenario.Measured.Checks
                     orderby check.Failed == 0
                     select check with { Name = $"{scenario.Name} / {check.Name}" };
        return Table.Of("Checks", checks,
        [
            new("checks", check => check.Name) { Width = 30 },
            new("passed", check => Cell.Count(check.Passed), Priority.Low) { Width = 11 },
            new("failed", check => Cell.Failures(check.Failed)) { Width = 9 },
            new("share passed", check => Cell.Share(check.Passed, check.Passed + check.Failed)),
        ],
        check => new() { Mark = check.Failed == 0 ? Tone.Good : Tone.Bad });
    }

    private static Table Metrics(RunReport report)
    {
        var metrics = report.Scenarios.SelectMany(
            scenario => scenario.Measured.Metrics, (scenario, metric) => metric with { Name = $"{scenario.Name} / {metric.Name}" });
        return Table.Of("Custom metrics", metrics,
        [
            new("metrics", metric => metric.Name) { Width = 30 },
            new("kind", metric => metric.Kind, Priority.PageOnly),
            new("count", metric => Cell.Count(metric.Count)),
            new("rate", metric => Cell.Rate(metric.Rate), Priority.Low),
            Value("last", metric => metric.Last, Priority.Always),
            Value("min", metric => metric.Min, Priority.Low),
            Value("mean", metric => metric.Mean, Priority.PageOnly),
            Value("p50", metric => metric.P50, Priority.Low),
            Value("p90", metric => metric.P90, Priority.PageOnly),
            Value("p95", metric => metric.P95, Priority.Always),
            Value("p99", metric => metric.P99, Priority.PageOnly),
            Value("max", metric => metric.Max, Priority.High),
        ]);

        static TableColumn<MetricStatistics> Value(string name, Func<MetricStatistics, double?> read, Priority priority) =>
            new(name, metric => read(metric) is { } value ? Cell.InUnit(value, metric.Unit ?? "") : null, priority);
    }
}

/// <summary>The tables below one heading of the page.</summary>
internal sealed record TableSection(string Id, string Title, Table[] Tables)
{
    public bool IsOnPage => Tables.Any(table => table.Rows.Any(row => (table.For & row.For).HasFlag(ShownIn.Page)));
}
