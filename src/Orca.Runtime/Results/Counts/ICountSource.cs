using Orca.Results.Merging;

namespace Orca.Results.Counts;

/// <summary>Counts what the target does for each request. The leader asks it after the load, and before it builds the report.</summary>
internal interface ICountSource
{
    /// <summary>Returns the counts, or null if the run didn't ask for them. If it throws, they are incomplete.</summary>
    Task<TargetWork?> CountAsync(EndedLoad load, CancellationToken ct);
}
