using Orca.Measurement;

namespace Orca.Results.Facts;

/// <summary>Says how many failures of a scenario can be due to tokens that Orca didn't renew in time.</summary>
/// <remarks>Each request without a valid token explains one failed request and one failed iteration, but no status from 500 on.</remarks>
internal sealed class LapsedTokens(ScenarioMeasurement work)
{
    private readonly long _lapsed = work.Tokens?.Lapsed ?? 0;

    /// <summary>Gets the most requests that the target can have refused for that. With clock skew, it may have taken them all.</summary>
    /// <remarks>A token can also expire on its way.</remarks>
    public long Refused =>
        _lapsed > 0 && CountRequests(IsRefusal) > 0 ? Math.Max(_lapsed, CountRequests(kind => kind == "401") - work.Tokens!.Refused) : 0;

    /// <summary>Returns the greatest share of some failures that can be due to a lapse, or 1 if there are none.</summary>
    /// <param name="failures">The failed iterations, steps, or requests, by kind.</param>
    /// <param name="requests">The failed requests in them, which show what an exception was about.</param>
    public double ShareOf(KeyValuePair<string, ErrorCount>[] failures, KeyValuePair<string, ErrorCount>[] requests)
    {
        double all = Count(failures);
        if (all == 0)
        {
            return 1;
        }

        var byFailures = CountOthers(failures, Math.Max(_lapsed, Refused)) / all;
        var byRequests = CountOthers(requests, Refused) / Math.Max(all, Count(requests));
        return 1 - Math.Max(byFailures, byRequests);
    }

    private static long CountOthers(KeyValuePair<string, ErrorCount>[] failures, long ofLapse) =>
        Math.Max(Count(failures) - ofLapse, Count(failures.Where(error => IsServerError(error.Key))));

    private static long Count(IEnumerable<KeyValuePair<string, ErrorCount>> failures) =>
        failures.Where(error => error.Key != HttpMeasurement.Interrupted).Sum(error => error.Value.Count);

    private static bool IsServerError(string kind) =>
        kind is ['5', _, _] || kind.StartsWith($"{HttpMeasurement.StatusPrefix}5", StringComparison.Ordinal);

    private static bool IsRefusal(string kind) => kind is "401" or "403" or "grpc:Unauthenticated" or "grpc:PermissionDenied";

    private long CountRequests(Func<string, bool> isOfKind) => work.Requests.Sum(http => http.CountErrors(isOfKind));
}
