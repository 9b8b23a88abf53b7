namespace Orca.Analysis.Trends;

/// <summary>Reads and deletes the runs that leaders have stored. Orca.Elasticsearch implements it for Orca.Dashboard.</summary>
/// <remarks>A problem is one sentence that anyone may see.</remarks>
internal interface IRunArchive
{
    /// <summary>Lists all finished runs. Calls must not overlap.</summary>
    Task<ArchivedRuns> ListAsync(CancellationToken ct);

    /// <summary>Reads the figures of the runs with some IDs, and returns them by <see cref="RunSummary.Identity"/>. Thread-safe.</summary>
    Task<Outcome<Dictionary<string, List<FinalFigures>>>> ReadAsync(IReadOnlyCollection<string> runIds, CancellationToken ct);

    /// <summary>Deletes a run's documents, also those that this host hasn't sent. Returns why it can't, or null. Thread-safe.</summary>
    Task<Problem?> DeleteAsync(DeletedRun run, CancellationToken ct);
}

/// <summary>The runs that could be read, and why there are no others.</summary>
internal sealed record ArchivedRuns(IReadOnlyList<RunSummary> Runs, Problem? Problem = null);
