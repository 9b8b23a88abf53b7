using Orca.Plans;

namespace Orca.Results.Counts;

/// <summary>Chooses between a changed query and the allocation samples, as the place of a rise in allocations.</summary>
internal static class AllocationCause
{
    // The runtime takes one sample for each 100 kB. Fewer than ten can fall on any method by chance.
    private const double LeastSampledBytes = 1_000_000;

    /// <summary>Returns the method of the endpoint's changed query, unless the samples prove another place. Otherwise null.</summary>
    public static string? FindChangedQuery(ComparedWork row, ComparedEndpoint endpoint)
    {
        if (row is not { Kind: WorkKind.Allocated, Finding: Finding.MoreWork or Finding.AcceptedWork })
        {
            return null;
        }

        var (before, after) = (SumByMethod(endpoint.Runs.Baseline), SumByMethod(endpoint.Runs.Candidate));
        var most = after.Select(method => method.Value - before.GetValueOrDefault(method.Key)).DefaultIfEmpty().Max();
        var requests = endpoint.Runs.Candidate.Sum(run => run.Counted);
        var isProven = most >= (row.Candidate - row.Baseline) / 2 && most * requests >= LeastSampledBytes;
        return isProven
            ? null
            : SqlChanges.Find([endpoint]).FirstOrDefault(change => change is { Candidate: not null, Method: not null })?.Method;
    }

    public static ComparedWork Describe(ComparedWork row, string method)
    {
        var plain = CountWording.Describe(row, new([], []));
        return plain with
        {
            Text = $"{plain.Text} Its query in {method} has changed.",
            Cause = new(CountText.WithoutLine(method)!, 0) { Method = method },
        };
    }

    private static Dictionary<string, double> SumByMethod(EndpointWork[] runs) => runs.SelectMany(run => run.Allocated?.Items ?? [])
        .Where(item => item.Method is not null).GroupBy(item => CountText.WithoutLine(item.Method)!)
        .ToDictionary(same => same.Key, same => same.Sum(item => item.Each) / runs.Length);
}
