using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>The tables of the workload's mix, and of stages: one for the workload, and one for each scenario that has several.</summary>
internal static class StageTables
{
    private const string CountNote = "An iteration counts in the stage in which it was due, and a request in the one in which it began.";
    private const string ChangeNote = "* The load was changed by hand.";
    private const string UsersNote = "The weights divide users, so the shares are those of their time, not of the iterations.";

    public static IEnumerable<Table> List(RunReport report)
    {
        if (report.Workload is { } workload)
        {
            yield return CreateMix(workload, report.RateUnit);
            yield return Create(Scenario.WorkloadName, workload.Stages ?? []);
        }

        foreach (var scenario in report.Scenarios.Where(scenario => scenario.Stages is [_, ..]))
        {
            var table = Create(scenario.Name, scenario.Stages!.Value);
            var hasWeight = report.Workload?.Mix.Any(share => share.Scenario == scenario.Name) == true;
            yield return hasWeight ? table with { For = ShownIn.Page, IsFolded = true } : table;
        }
    }

    private static Table CreateMix(WorkloadReport workload, string? unit)
    {
        var table = Table.Of("Mix", workload.Mix.Where(_ => workload.Mix.Any(share => share.Share > 0)),
        [
            new("mix", share => share.Scenario) { Width = 30 },
            new("count", share => Cell.Count(share.Finished), Priority.Low) { Width = 11 },
            new("planned", share => Cell.Share(share.PlannedShare)) { Width = 9 },
            new("achieved", share => Cell.Share(share.Share)) { Width = 11 },
            new("planned rate", share => share.PlannedRate is { } rate ? Cell.Rate(rate, unit) : null, Priority.High) { Width = 14 },
            new("rate", share => Cell.Rate(share.Rate, unit), Priority.High) { Width = 11 },
        ]);
        return table with { Notes = [new(workload.IsOfUsers ? UsersNote : null)] };
    }

    private static Table Create(string owner, ImmutableArray<StageStatistics> stages)
    {
        var (hasRequests, haveAnyFailed) = (stages.Any(stage => stage.Requests > 0), stages.Any(stage => stage.FailedRequests > 0));
        var hasUnfinished = stages.Any(stage => stage.Unfinished > 0);
        var table = Table.Of($"Stages of {owner}", stages.SelectMany(ListRows),
        [
            new($"{owner}: stage", row => row.Name) { Width = 30 },
            new("from", row => Cell.Duration(row.Stage.From), Priority.PageOnly),
            new("to", row => Cell.Duration(row.Stage.To), Priority.PageOnly),
            new("count", row => Cell.Count(row.Stage.Finished), Priority.High) { Width = 11 },
            new("failed", row => Cell.Failures(row.Stage.Failed), Priority.High) { Width = 9 },
            new("unfinished", row => hasUnfinished ? Cell.Count(row.Stage.Unfinished) : null, Priority.PageOnly),
            new("requests", row => hasRequests ? Cell.Count(row.Stage.Requests) : null, Priority.PageOnly),
            new("http.errors", row => haveAnyFailed ? Cell.Failures(row.Stage.FailedRequests) : null, Priority.High),
            new("rate", row => Cell.Rate(row.Stage.Rate, row.Stage.RateUnit)) { Width = 11 },
            Time("p50", 50, times => times.P50, Priority.Low),
            Time("p90", 90, times => times.P90, Priority.PageOnly),
            Time("p95", 95, times => times.P95, Priority.Always),
            Time("p99", 99, times => times.P99, Priority.Always),
            Time("max", 100, times => times.Max, Priority.Low),
        ],
        row => new() { Kind = row.Kind });
        return table with
        {
            Notes =
            [
                new(CountNote, ShownIn.Page),
                new(stages.Any(stage => stage.Active is not null) ? WorkText.ActiveNote : null),
                new(stages.Any(stage => stage.Changed) ? ChangeNote : null),
            ],
        };
    }

    // The rows have the times that those of a scenario have.
    private static IEnumerable<Row> ListRows(StageStatistics stage)
    {
        yield return new(stage, $"{stage.Name ?? $"{stage.Number}"}: {stage.Load}{(stage.Changed ? " *" : "")}", stage.Response, default);
        if (stage.Active is not null)
        {
            yield return new(stage, WorkText.ActiveRow, stage.Active, RowKind.Aspect);
        }
    }

    private static TableColumn<Row> Time(string name, double rank, Func<TimeStatistics, double> read, Priority priority) =>
        WorkTables.Percentile<Row>(
            name,
            rank,
            row => row.Times is { } times ? read(times) : null,
            row => 100.0 * row.Stage.Finished / Math.Max(1, row.Stage.Finished + row.Stage.Unfinished),
            priority);

    private sealed record Row(StageStatistics Stage, string Name, TimeStatistics? Times, RowKind Kind);
}
