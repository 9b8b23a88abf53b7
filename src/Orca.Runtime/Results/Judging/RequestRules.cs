using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results.Judging;

/// <summary>Decides what the failed requests of one scenario mean for the verdict.</summary>
internal sealed class RequestRules(string scenario, ScenarioMeasurement work, RunPlan plan, ImmutableArray<ThresholdResult> results)
{
    private readonly List<(Threshold Planned, ThresholdResult Result)> _limits =
    [
        .. plan.Thresholds.Zip(results).Where(limit => limit.First is { Statistic.Kind: StatisticKind.HttpErrors } threshold && (threshold.Scenario == scenario || threshold.Scenario == JudgedWork.SwarmName)),
    ];

    /// <summary>Gets whether every request got no response, or an unexpected status from 500 on.</summary>
    public bool NoneSucceeded => RequestsOfLoad > 0 && work.Requests.Sum(http => http.Broken + http.CountErrors(kind => kind is [>= '5' and <= '9', _, _])) >= RequestsOfLoad;

    /// <summary>Gets whether the target rejected more than half of the requests, and neither a threshold nor the test's checks deal with that.</summary>
    public bool MostWereRejected
    {
        get
        {
            var rejected = work.Requests.Sum(Rejected);
            return (rejected - CountLimited(_limits, Rejected)) * 2 > Math.Max(0, RequestsOfLoad - Redirected(rejected)) && work.CheckedRejections * 2 <= rejected;

            static long Rejected(HttpMeasurement http) => http.CountErrors(HttpMeasurement.IsRejection);
        }
    }

    /// <summary>Gets how many failed requests are within thresholds that held.</summary>
    public long AllowedRequests => CountLimited(_limits.Where(limit => limit.Result.Passed), http => http.Failed);

    /// <summary>Gets how many iterations failed by those requests. The default limit on failed iterations applies to the others.</summary>
    public long AllowedIterations => Math.Clamp(
        work.Errors.Where(error => error.Key != HttpMeasurement.TooManyRedirects && FailureCause.IsOfRequest(error.Key)).Sum(error => error.Value.Count)
            - (work.Requests.Sum(Fatal) - CountLimited(_limits.Where(limit => limit.Result.Passed), Fatal)),
        0,
        AllowedRequests);

    // A successful login must not hide that nothing worked afterwards.
    private long RequestsOfLoad => work.Requests.Sum(http => http.Requests) - work.AnsweredBeforeLoad;

    /// <summary>Finds the requests that broke a threshold on <c>http.errors</c>, or returns null.</summary>
    public List<HttpMeasurement>? FindOverLimit() => _limits.Where(limit => !limit.Result.Passed && limit.Result.Value >= limit.Result.Limit)
        .Select(limit => work.RequestsOf(limit.Planned.Step).ToList()).FirstOrDefault(requests => requests.Exists(http => http.Failed > 0));

    private static long Fatal(HttpMeasurement http) => http.Failed - http.CountErrors(HttpMeasurement.IsRejection);

    // If all that the test asked for was rejected after a redirect, that is more than half.
    private long Redirected(long rejected) =>
        work.Requests.Sum(http => http.Statuses.Where(status => status.Key is 301 or 302 or 303 or 307 or 308).Sum(status => status.Value)) is var redirects
            && redirects + rejected >= RequestsOfLoad && redirects <= 3 * rejected ? redirects : 0;

    // Each request is in the scenario, in a step, and under an endpoint, so only limits of the same kind add up.
    private long CountLimited(IEnumerable<(Threshold Planned, ThresholdResult Result)> limits, Func<HttpMeasurement, long> count) => limits
        .Select(limit => limit.Planned.Step).Distinct().GroupBy(name => name is null ? (bool?)null : work.Steps.ContainsKey(name))
        .Select(names => names.SelectMany(work.RequestsOf).Sum(count)).DefaultIfEmpty().Max();
}
