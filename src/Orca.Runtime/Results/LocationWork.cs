using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Measurement.Histograms;

namespace Orca.Results;

/// <summary>What the drones of one location did in an interval, in all scenarios. It's small, because a leader stores each.</summary>
/// <param name="Name">The location.</param>
/// <param name="IsWarmUp">Whether this is the work of the warm-up, or that after it.</param>
/// <param name="Response">The response times of iterations.</param>
internal sealed record LocationWork(string Name, bool IsWarmUp, Histogram Response)
{
    /// <summary>Gets the response times without think time, or null if no user thought.</summary>
    public Histogram? Active { get; init; }

    public long Failed { get; init; }

    public long Requests { get; init; }

    public long FailedRequests { get; init; }

    private bool IsEmpty => Response.Count + Requests == 0;

    /// <summary>Adds up the parts of each location, separately for the warm-up.</summary>
    public static ImmutableArray<LocationWork> Sum(IEnumerable<LocationWork> parts) =>
    [
        .. parts.Where(part => !part.IsEmpty).GroupBy(part => (part.Name, part.IsWarmUp))
            .Select(same => same.Aggregate((sum, part) => sum.Plus(part))).OrderBy(sum => sum.Name, StringComparer.Ordinal),
    ];

    /// <summary>Returns what is in some work but not in other work.</summary>
    public static ImmutableArray<LocationWork> Except(ImmutableArray<LocationWork> work, ImmutableArray<LocationWork> other) => Sum(
        work.Select(own => own.Since(other.FirstOrDefault(one => (one.Name, one.IsWarmUp) == (own.Name, own.IsWarmUp)))));

    public LocationWork Plus(LocationWork other) => this with
    {
        Response = Response.Plus(other.Response),
        Active = (Active ?? other.Active) is null ? null : (Active ?? Response).Plus(other.Active ?? other.Response),
        Failed = Failed + other.Failed,
        Requests = Requests + other.Requests,
        FailedRequests = FailedRequests + other.FailedRequests,
    };

    /// <summary>Returns what a drone did in a scenario between two of its snapshots.</summary>
    public static LocationWork Of(string name, bool isWarmUp, ScenarioMeasurement now, ScenarioMeasurement? before) =>
        new LocationWork(name, isWarmUp, now.ResponseOk.Plus(now.ResponseFailed))
        {
            Active = now.Thinking is null ? null : now.Active(),
            Failed = now.ResponseFailed.Count,
            Requests = now.Requests.Sum(http => http.Requests),
            FailedRequests = now.Requests.Sum(http => http.Failed),
        }.Since(before is null ? null : Of(name, isWarmUp, before, null));

    private LocationWork Since(LocationWork? earlier) => earlier is null ? this : this with
    {
        Response = Response.Since(earlier.Response),
        Active = Active?.Since(earlier.Active ?? earlier.Response),
        Failed = Math.Max(0, Failed - earlier.Failed),
        Requests = Math.Max(0, Requests - earlier.Requests),
        FailedRequests = Math.Max(0, FailedRequests - earlier.FailedRequests),
    };
}
