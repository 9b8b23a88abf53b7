using System.Collections.Immutable;
using Orca.Results.Series;

namespace Orca.Results.Merging;

/// <summary>A source of the target's metrics. After the load, the leader reads all its values again, to judge the thresholds.</summary>
internal interface ITargetSource : ISeriesSource
{
    /// <summary>Waits for late values. Returns those that were first measured after the load, if the source samples rarely.</summary>
    Task<ImmutableArray<SeriesValue>> CompleteAsync(EndedLoad load, CancellationToken ct);
}
