using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Counts;

namespace Orca.Outputs.Views;

/// <summary>The tables of what was counted inside the target.</summary>
internal static class CountTables
{
    public const string Title = "The target's work";

    public static Table[] List(RunReport report) => report.Work is { } work ? [Endpoints(report, work), Items(report, work)] : [];

    public static Cell ToCell(WorkKind kind, double? value) => value is { } known
        ? Cell.Figure(CountText.Value(kind, known), known) with { Tone = known == 0 ? Tone.Faint : Tone.Plain }
        : Cell.Figure("unknown", null) with { Tone = Tone.Doubtful };

    private static TableColumn<EndpointWork> ToColumn(WorkKind kind)
    {
        var column = new TableColumn<EndpointWork>(CountLimits.NameOf(kind), endpoint => ToCell(kind, endpoint.Of(kind)?.Mean));
        return kind switch
        {
            _ when CountKind.Basic.Contains(kind) => column with { Width = 11 },
            _ => column with { Priority = kind == WorkKind.Sent ? Priority.PageOnly : Priority.High },
        };
    }

    // The notes need a row, also if no request was traced.
    private static Table Endpoints(RunReport report, TargetWork work)
    {
        var table = Table.Of(Title, work.Endpoints.DefaultIfEmpty(new() { Scenario = "all", Name = "any endpoint" }),
        [
            new("each request to", endpoint => CountText.Name(endpoint, report)) { Width = 30 },
            .. CountKind.ListShown(work).Select(ToColumn),
            new("counted", endpoint => Cell.Count(endpoint.Counted), Priority.Low) { Width = 9 },
            new("sent", endpoint => Cell.Count(endpoint.Requests), Priority.PageOnly),
        ]);
        return table with { Notes = [.. CountText.Notes(work).Select(text => new TableNote(text))] };
    }

    private static Table Items(RunReport report, TargetWork work)
    {
        var counted = from endpoint in work.Endpoints
                      from kind in CountKind.ListShown(work)
                      from item in endpoint.Of(kind)?.Items ?? []
                      select (Of: CountText.Name(endpoint, report), Kind: kind, Item: item);
        var allocated = work.Allocations.Select(item => (Of: "any endpoint", Kind: WorkKind.Allocated, Item: item));
        var table = Table.Of("Where the work comes from", counted.Concat(allocated),
        [
            new("each request to", row => row.Of),
            new("kind", row => CountLimits.NameOf(row.Kind), Priority.Low),
            new("amount", row => ToCell(row.Kind, row.Item.Each)),
            new("of", row => new(row.Item.Name) { IsCode = true }),
            new("in", row => CountText.Place(row.Item) is { } place ? new(place) : null, Priority.High),
        ]);
        return table with { For = ShownIn.Page | ShownIn.Markdown };
    }
}
