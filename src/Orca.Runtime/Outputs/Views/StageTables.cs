using Orca.Results;

namespace Orca.Outputs.Views;

/// <summary>The tables of stages, one for each scenario that has several.</summary>
internal static class StageTables
{
    private const string CountNote = "An iteration counts in the stage in which it was due, and a request in the one in which it began.";
    private const string ActiveNote = "The times of stages are active times: they leave out think time.";
    private const string ChangeNote = "* The load was changed by hand.";

    public static IEnumerable<Table> List(RunReport report) =>
        report.Scenarios.Where(scenario => scenario.Stages is [_, ..]).Select(Create);

    private static Table Create(ScenarioReport scenario)
    {
        var stages = scenario.Stages!.Value;
        var (hasRequests, haveAnyFailed) = (stages.Any(stage => stage.Requests > 0), stages.Any(stage => stage.FailedRequests > 0));
        var hasUnfinished = stages.Any(stage => stage.Unfinished > 0);
        var table = Table.Of($"Stages of {scenario.Name}", stages,
        [
            new($"{scenario.Name}: stage", stage => $"{stage.Number}: {stage.Load}{(stage.Changed ? " *" : "")}") { Width = 30 },
            new("from", stage => Cell.Duration(stage.From), Priority.PageOnly),
            new("to", stage => Cell.Duration(stage.To), Priority.PageOnly),
            new("count", stage => Cell.Count(stage.Finished), Priority.High) { Width = 11 },
            new("failed", stage => Cell.Failures(stage.Failed), Priority.High) { Width = 9 },
            new("unfinished", stage => hasUnfinished ? Cell.Count(stage.Unfinished) : null, Priority.PageOnly),
            new("requests", stage => hasRequests ? Cell.Count(stage.Requests) : null, Priority.PageOnly),
            new("http.errors", stage => haveAnyFailed ? Cell.Failures(stage.FailedRequests) : null, Priority.High),
            new("rate", stage => Cell.Rate(stage.Rate)) { Width = 11 },
            Time("p50", 50, times => times.P50, Priority.Low),
            Time("p90", 90, times => times.P90, Priority.PageOnly),
            Time("p95", 95, times => times.P95, Priority.Always),
            Time("p99", 99, times => times.P99, Priority.Always),
            Time("max", 100, times => times.Max, Priority.Low),
        ]);
        return table with
        {
            Notes =
            [
                new(CountNote, ShownIn.Page),
                new(stages.Any(stage => stage.Active is not null) ? ActiveNote : null),
                new(stages.Any(stage => stage.Changed) ? ChangeNote : null),
            ],
        };
    }

    private static TableColumn<StageStatistics> Time(string name, double rank, Func<TimeStatistics, double> read, Priority priority) =>
        WorkTables.Percentile<StageStatistics>(
            name,
            rank,
            stage => (stage.Active ?? stage.Response) is { } times ? read(times) : null,
            stage => 100.0 * stage.Finished / Math.Max(1, stage.Finished + stage.Unfinished),
            priority);
}
