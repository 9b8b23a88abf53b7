using Orca.Plans;
using Orca.Results.Statistics;

namespace Orca.Results.Counts;

/// <summary>Accepts a few more distinct queries that read clearly fewer rows, as with <c>AsSplitQuery</c> or a page's count.</summary>
internal static class SplitQueries
{
    private const int MostQueries = 5;

    // What a further command costs in EF Core, its driver, and their tracing.
    private const double BytesOfQuery = 25_000;

    /// <param name="row">A compared count of an endpoint, or of one of its steps.</param>
    /// <param name="all">All compared counts of that endpoint. For each kind, that of the whole endpoint comes first.</param>
    /// <param name="runs">The endpoint's counts in each run.</param>
    public static ComparedWork Excuse(ComparedWork row, List<ComparedWork> all, Sides<EndpointWork> runs)
    {
        if (row.Finding != Finding.MoreWork || HasLongerLoop(runs)
            || all.Find(other => other.Kind == WorkKind.Rows) is not { Finding: Finding.LessWork } rows
            || all.Find(other => other.Kind == WorkKind.Queries && other.Name == row.Name) is not { } queries)
        {
            return row;
        }

        var added = queries.Candidate - queries.Baseline;
        var isExcused = added is > 0 and <= MostQueries
            && (row.Kind == WorkKind.Queries || (row.Kind == WorkKind.Allocated && row.Candidate - row.Baseline <= added * BytesOfQuery));
        return !isExcused ? row : row with
        {
            Finding = Finding.AcceptedWork,
            ToAccept = null,
            Text = $"{row.Name} {CountWording.Change(row)}. That passes, because it {CountWording.Change(rows)}, and has no new loop.",
        };
    }

    private static bool HasLongerLoop(Sides<EndpointWork> runs)
    {
        var repeats = runs.Select(run => run.Steps.Sum(step => CountRepeats(run.Of(step, WorkKind.Queries))));
        return repeats.Candidate.Average() > repeats.Baseline.Average();
    }

    // Requests with very different counts have a loop too, even if its mean is below 1.
    private static double CountRepeats(WorkCount? queries) => queries is null ? 0
        : Math.Max(queries.Items.Sum(item => Math.Max(0, item.Each - 1)), queries.Spread.Keys.LastOrDefault() - queries.Items.Length);
}
