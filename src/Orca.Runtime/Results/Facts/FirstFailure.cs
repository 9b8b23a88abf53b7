using Orca.Measurement;

namespace Orca.Results.Facts;

/// <summary>Finds the failure that later ones follow from, as two 401s follow from a refused registration.</summary>
internal static class FirstFailure
{
    // The edges of the measured time cut a few iterations.
    private const double LeastShare = 0.9;

    /// <summary>Returns the earliest failure before another that was about as frequent, or null.</summary>
    /// <param name="work">The scenario.</param>
    /// <param name="requests">The requests of the steps to look at.</param>
    /// <param name="later">The requests of the step with the other failure.</param>
    /// <param name="kind">The kind of that failure.</param>
    public static (HttpMeasurement Http, ErrorStatistics Error)? Before(
        ScenarioMeasurement work, IEnumerable<HttpMeasurement> requests, HttpMeasurement later, string kind)
    {
        var order = work.Steps.Values.FirstOrDefault(step => step.Http == later)?.Order ?? 0;
        var earlier = work.Steps.Values.Where(step => step.Order > 0 && step.Order < order && requests.Contains(step.Http))
            .OrderBy(step => step.Order).Select(step => step.Http!);
        foreach (var http in earlier)
        {
            if (ErrorStatistics.Create(http.Errors).FirstOrDefault(error => CanCause(error, later.Errors[kind].Count)) is { } error)
            {
                return (http, error);
            }
        }

        // Inside a step, the order is unknown. But a user is often unauthorized because something else failed.
        var mostAtOne = work.Endpoints.Values.Max(endpoint => endpoint.Http.Errors.GetValueOrDefault(kind)?.Count) ?? long.MaxValue;
        var other = ErrorStatistics.Create(later.Errors).FirstOrDefault(error => error.Kind is "400" or "409" or "422" or "429");
        return kind == "401" && other is not null && CanCause(other, mostAtOne) ? (later, other) : null;
    }

    private static bool CanCause(ErrorStatistics error, long failures) =>
        error.Count >= LeastShare * failures && error.Kind != HttpMeasurement.Interrupted && !LimitKind.Contains(error.Kind);
}
