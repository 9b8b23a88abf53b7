using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Gets the value of a threshold on all requests of a scenario, stage, step, or endpoint, such as <c>http.p95</c>.</summary>
internal static class RequestThresholds
{
    public static ThresholdReading Read(Threshold threshold, ScenarioMeasurement set, JudgedWork work)
    {
        var (name, statistic) = (ThresholdEvaluator.NameSender(threshold), threshold.Statistic);
        if (FindTimes(threshold, set, work) is not { Total.Count: > 0 } requests)
        {
            return ThresholdReading.Missing($"{name} finished no request in the measured time.");
        }

        return statistic switch
        {
            { Kind: StatisticKind.Count } => new(requests.Total.Count, ""),
            { Kind: StatisticKind.Rate } => new(GetRate(threshold, set, work), "/s"),
            { OfRequests: RequestFigure.FirstByte } when requests.FirstByte.Count == 0 =>
                ThresholdReading.Missing($"{name} got no complete response in the measured time."),
            { OfRequests: RequestFigure.FirstByte } =>
                ThresholdEvaluator.Time(threshold, requests.FirstByte) with { Untimed = ShareOf(requests.Broken) },
            _ => ThresholdEvaluator.Time(threshold, statistic.Ok == true ? requests.Total.Since(requests.NotOk) : requests.Total) with
            {
                Untimed = ShareOf(requests.Interrupted),
            },
        };

        double ShareOf(long count) => (double)count / (requests.Total.Count + requests.Interrupted);
    }

    private static RequestTimes? FindTimes(Threshold threshold, ScenarioMeasurement set, JudgedWork work)
    {
        if (threshold.IsOfStage)
        {
            return work.FindStage(threshold)!.FindPart(threshold)!.RequestTimes;
        }

        return ThresholdEvaluator.SubjectOf(threshold, set) switch
        {
            (Counted.Step, var step) => set.Steps[step].RequestTimes,
            (Counted.Endpoint, var name) => set.Endpoints.TryGetValue(name, out var one) ? RequestTimes.Sum([one], set.Precision) : null,
            _ => RequestTimes.Sum(set.Endpoints.Values, set.Precision),
        };
    }

    // Drones follow the backlog of each endpoint. A step gets its share of their rates.
    private static double GetRate(Threshold threshold, ScenarioMeasurement set, JudgedWork work)
    {
        if (ThresholdEvaluator.SubjectOf(threshold, set) is (Counted.Endpoint, var endpoint))
        {
            return work.GetRate(threshold.Scenario, Counted.Endpoint, endpoint);
        }

        var ofAll = set.Endpoints.Keys.Sum(name => work.GetRate(threshold.Scenario, Counted.Endpoint, name));
        return ofAll * set.RequestsWithin(threshold.Step).Sum(CountFinished) / Math.Max(1, set.Requests.Sum(CountFinished));

        static long CountFinished(HttpMeasurement http) => http.Requests - http.CountErrors(HttpMeasurement.IsUnanswered);
    }
}
