using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Results.Counts;

/// <summary>Reads the counts of a report by their kind.</summary>
internal static class ReportedCounts
{
    public static WorkCount? Of(this EndpointWork endpoint, WorkKind kind) => CountKind.Of(kind).Get(endpoint);

    /// <summary>Returns the count of one step's requests to an endpoint, or null. Its histogram is empty if that is unknown.</summary>
    public static WorkCount? Of(this EndpointWork endpoint, StepWork step, WorkKind kind)
    {
        if (step.Counted == 0)
        {
            return null;
        }

        return endpoint.Steps is [_] ? endpoint.Of(kind) : step.Counts?.GetValueOrDefault(CountLimits.NameOf(kind));
    }

    /// <summary>Estimates how many requests a step sent to an endpoint. Only some are traced, so each stands for several.</summary>
    public static double EstimateRequests(this EndpointWork endpoint, StepWork step) =>
        (double)endpoint.Requests * step.Counted / Math.Max(1, endpoint.Counted);

    public static WorkCount Constant(int count, long requests) =>
        new() { Mean = count, Spread = ImmutableSortedDictionary<int, long>.Empty.Add(count, requests) };
}
