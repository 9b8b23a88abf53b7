using Orca.Results;
using Orca.Results.Findings;
using Orca.Results.Text;

namespace Orca.Analysis.Comparing;

/// <summary>Warns of what fails nothing, but can make a comparison's finding meaningless.</summary>
internal static class ComparisonWarnings
{
    /// <summary>The least rise of a status's share that is named.</summary>
    private const double LeastRise = 0.1;

    /// <summary>The z-score from which that rise is no chance.</summary>
    private const double LeastScore = 3;

    public static RunComparison AddTo(RunComparison comparison)
    {
        if (comparison.Finding is Finding.NotComparable or Finding.MoreFailures)
        {
            return comparison;
        }

        return comparison.Warn(
        [
            DescribeStatuses(comparison),
            comparison.Candidate.SelectMany(run => run.Remarks).FirstOrDefault(remark => remark.Code == PartRules.InputIgnored)?.Text,
            .. comparison.ExitCode == ExitCode.Passed ? ComparisonWording.ListFailedRuns(comparison) : [],
        ]);
    }

    /// <summary>Returns whether a run's own warning is one of these, and so needs no note.</summary>
    public static bool Cover(RunSentence sentence) => sentence.Code is PartRules.InputIgnored;

    private static string? DescribeStatuses(RunComparison comparison)
    {
        var baseline = ListStatuses(comparison.Baseline);
        var changes = from endpoint in ListStatuses(comparison.Candidate)
                      where baseline.Contains(endpoint.Key)
                      from status in endpoint.Select(count => count.Status).Distinct()
                      let before = Proportion.Of(status, baseline[endpoint.Key])
                      let after = Proportion.Of(status, endpoint)
                      where HasRisen(before, after)
                      orderby after.Share - before.Share descending
                      select $"The statuses of {endpoint.Key} changed: {status} went from {Figures.Percent(before.Share)} "
                          + $"to {Figures.Percent(after.Share)} of its accepted responses.";
        return changes.FirstOrDefault();
    }

    // A two-proportion z-test.
    private static bool HasRisen(Proportion before, Proportion after)
    {
        var pooled = (before.Count + after.Count) / (before.All + after.All);
        var error = Math.Sqrt(pooled * (1 - pooled) * ((1 / before.All) + (1 / after.All)));
        return after.Share - before.Share >= Math.Max(LeastRise, LeastScore * error);
    }

    // Failures are compared by themselves.
    private static ILookup<string, StatusCount> ListStatuses(IEnumerable<RunReport> runs) => (
        from endpoint in runs.SelectMany(run => run.Scenarios).SelectMany(scenario => scenario.Measured.Endpoints)
        from count in endpoint.Http.GrpcStatuses?.Select(calls => new StatusCount(GrpcStatus.Prefix + calls.Status, calls.Count))
            ?? endpoint.Http.Statuses.Select(responses => new StatusCount($"{responses.Status}", responses.Count))
        let accepted = count.Count - endpoint.Http.Failures.Where(error => error.Kind == count.Status).Sum(error => error.Count)
        where accepted > 0
        select (endpoint.Name, Count: count with { Count = accepted })).ToLookup(found => found.Name, found => found.Count);

    private sealed record StatusCount(string Status, long Count);

    private sealed record Proportion(double Count, double All)
    {
        public double Share => Count / All;

        public static Proportion Of(string status, IEnumerable<StatusCount> counts) =>
            new(counts.Where(count => count.Status == status).Sum(count => count.Count), counts.Sum(count => count.Count));
    }
}
