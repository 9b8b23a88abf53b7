using System.Globalization;
using Orca.Measurement;

namespace Orca.Results.Text;

/// <summary>What all outputs say about requests, in the same words.</summary>
internal static class RequestText
{
    /// <summary>Lists the requests of each step that has any.</summary>
    public static IEnumerable<HttpStatistics> OfSteps(RunReport report) =>
        report.Scenarios.SelectMany(scenario => scenario.Measured.Steps).Select(step => step.Http).OfType<HttpStatistics>();

    /// <summary>Lists the endpoints, the slowest first. If there are several scenarios, each name begins with its scenario.</summary>
    public static List<EndpointStatistics> Endpoints(RunReport report) => Rank(report, work => work.Endpoints);

    /// <summary>Does the same for the requests of other clients.</summary>
    public static List<EndpointStatistics> OtherClients(RunReport report) => Rank(report, work => work.OtherClients ?? []);

    private static List<EndpointStatistics> Rank(RunReport report, Func<WorkStatistics, IEnumerable<EndpointStatistics>> list)
    {
        var endpoints = (from scenario in report.Scenarios
                         from endpoint in list(scenario.Measured)
                         let name = report.Scenarios.Length == 1 ? endpoint.Name : $"{scenario.Name}: {endpoint.Name}"
                         select endpoint with { Name = name, RateUnit = scenario.RateUnit })
            .ToList();
        return [.. endpoints.OrderByDescending(endpoint => GetRankingTime(endpoint, endpoints.Count).Value)];
    }

    /// <summary>Returns the percentile that ranks an endpoint. Of many with few requests, one stall would choose the top p95.</summary>
    public static (int Percentile, double? Value) GetRankingTime(EndpointStatistics endpoint, int endpoints) =>
        endpoints > 10 && endpoint.Times is { Count: < 100 } few ? (50, few.P50) : (95, endpoint.Times?.P95);

    /// <summary>Lists the failed requests by kind, the most frequent first: by endpoint if those have them all, or else by step.</summary>
    public static List<(string Where, ErrorStatistics Error)> Failures(RunReport report)
    {
        var endpoints = Endpoints(report);
        var parts = endpoints.Sum(endpoint => endpoint.Http.Failed) >= OfSteps(report).Sum(http => http.Failed)
            ? endpoints.Select(endpoint => (endpoint.Name, endpoint.Http))
            : report.Scenarios.SelectMany(scenario => scenario.Measured.Steps.Where(step => step.Http is not null).Select(step => (Name: $"{scenario.Name}/{step.Name}", Http: step.Http!)));
        return [.. parts.SelectMany(part => part.Http.Failures.Select(error => (part.Name, Error: error))).OrderByDescending(found => found.Error.Count)];
    }

    /// <summary>Counts requests by how they ended: a status code, a gRPC call's own status, or an error without a response.</summary>
    public static IEnumerable<(string Kind, long Count)> CountResponses(IEnumerable<HttpStatistics> all) => all
        .SelectMany(http => http.Statuses
            .Select(status => (Kind: status.Status.ToString(CultureInfo.InvariantCulture), Count: status.Count - (status.Status == 200 ? http.GrpcStatuses?.Sum(call => call.Count) ?? 0 : 0)))
            .Concat((http.GrpcStatuses ?? []).Select(call => (Kind: GrpcStatus.Prefix + call.Status, call.Count)))
            .Concat(CountMissing(http)))
        .GroupBy(some => some.Kind, some => some.Count, StringComparer.Ordinal).OrderBy(some => some.Key, StringComparer.Ordinal)
        .Select(some => (some.Key, Count: some.Sum())).Where(some => some.Count > 0);

    // A missing response that the test expects has no error.
    private static IEnumerable<(string Kind, long Count)> CountMissing(HttpStatistics http)
    {
        var errors = http.Errors.Where(error =>
            http.Broken > 0 && !HttpMeasurement.IsStatus(error.Kind) && error.Kind != HttpMeasurement.GraphQl);
        return errors.Select(error => (error.Kind, error.Count)).Append(("no response", http.Broken - errors.Sum(error => error.Count)));
    }

    /// <summary>Such as <c>28 × 200, 2 × 503</c>.</summary>
    public static string ListResponses(IEnumerable<HttpStatistics> all) =>
        string.Join(", ", CountResponses(all).Select(some => $"{Figures.Count(some.Count)} × {ShortKind(some.Kind)}"));

    public static string ShortKind(string kind) => kind.Split('.')[^1];

    /// <summary>Such as <c>344 requests · 34.4/s · 235 failed (68.3%)</c>; null if there were none.</summary>
    public static string? Totals(RunReport report)
    {
        var steps = OfSteps(report).ToList();
        var (requests, failed, resent) = (steps.Sum(http => http.Requests), steps.Sum(http => http.Failed), steps.Sum(http => http.Resent));
        var rate = GetRate(report) is { } known ? $" · {Figures.Rate(known)}" : "";
        var share = failed > 0 ? $" ({Figures.Percent((double)failed / requests)})" : "";
        return requests == 0 ? null : $"{Figures.Count(requests, "request")}{rate} · {Figures.Count(failed)} failed{share}{(resent > 0 ? $" · {Figures.Count(resent)} resent" : "")}";
    }

    /// <summary>Names the slowest of several endpoints, unless a failed time has a lead already, or it is far below all limits.</summary>
    public static string? Slowest(RunReport report)
    {
        var (endpoints, limits) = (Endpoints(report), report.Thresholds.Where(threshold => threshold.Unit == "ms").ToList());
        var hasLead = report.Diagnosis?.First is not null || limits.Exists(limit => !limit.Passed);
        var cannotMatter = limits.Count > 0 && endpoints.TrueForAll(endpoint =>
            limits.TrueForAll(limit => !(endpoint.Times?.P95 >= ThresholdResult.NotableShare * limit.Limit)));
        return endpoints.Count < 2 || hasLead || cannotMatter ? null : Slowest(endpoints);
    }

    /// <summary>Names the slowest of some endpoints, by the time that ranks them.</summary>
    public static string? Slowest(IReadOnlyList<EndpointStatistics> endpoints)
    {
        var (percentile, _) = endpoints.Select(endpoint => GetRankingTime(endpoint, endpoints.Count)).MaxBy(time => time.Value);
        return Slowest(endpoints, $"p{percentile}", endpoint => GetRankingTime(endpoint, endpoints.Count).Value);
    }

    /// <summary>Names the endpoint that is slowest by a statistic, and where its time went; null if there is none.</summary>
    public static string? Slowest(IReadOnlyList<EndpointStatistics> endpoints, string statistic, Func<EndpointStatistics, double?> read)
    {
        if (endpoints.MaxBy(read) is not { } slowest || read(slowest) is not { } value)
        {
            return null;
        }

        (string Name, double Time)[] phases = [("waiting for the response", slowest.Waiting), ("connecting", slowest.Connecting), ("the download", slowest.Download)];
        var (phase, time) = phases.MaxBy(phase => phase.Time);
        var share = time > 0 ? time / phases.Sum(phase => phase.Time) : 1;
        return $"{slowest.Name} {(endpoints.Count > 1 ? "was the slowest endpoint, with" : "had")} a {statistic} of {Figures.Time(value)}; {Figures.Percent(share)} of its time was {phase}.";
    }

    private static double? GetRate(RunReport report) =>
        report.RequestRate ?? (Endpoints(report) is [_, ..] endpoints ? endpoints.Sum(endpoint => endpoint.Rate) : null);
}
