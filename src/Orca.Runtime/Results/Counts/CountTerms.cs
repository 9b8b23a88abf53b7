using Orca.Plans;

namespace Orca.Results.Counts;

/// <summary>What a comparison of counts knows besides its runs.</summary>
internal sealed record CountTerms
{
    public const string AllowOption = "--allow-unknown-queries";

    /// <summary>Gets the file of accepted rises, or null if the comparison has no command line.</summary>
    public AcceptedRises? Accepted { get; init; }

    /// <summary>Gets whether the other counts decide if the queries can't be counted.</summary>
    public bool AllowsUnknownQueries { get; init; }

    /// <summary>Gets the endpoints that the baseline never reached, because an earlier one is new.</summary>
    public IReadOnlyList<(string Scenario, string Name)> Unreached { get; init; } = [];

    /// <summary>Finds why a service with a database has uncounted queries, or returns null.</summary>
    public static string? FindQueryGap(IEnumerable<RunReport> runs) => runs.Select(run => run.Work)
        .Where(work => work is { UsesDatabase: true } && work.FindGapOfAll() is null)
        .Select(work => work!.FindGap(WorkKind.Queries)).OfType<string>().FirstOrDefault();
}
