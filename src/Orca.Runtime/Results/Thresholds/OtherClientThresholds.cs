using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Finds the thresholds that name an endpoint of other clients on another host.</summary>
internal static class OtherClientThresholds
{
    /// <summary>Returns measurements with only the endpoint of other clients that a threshold means, or null if it means none.</summary>
    public static ScenarioMeasurement? FindEndpoint(Threshold threshold, ScenarioMeasurement set) =>
        threshold.Step is { } name && set.OtherClients.TryGetValue(name, out var row) && !IsOwn(name, set)
            ? new(set.Precision) { Endpoints = new() { [name] = row } }
            : null;

    /// <summary>Returns the rate of some requests. They have no backlog of their own, so they follow that of the iterations.</summary>
    public static double GetRate(JudgedWork work, string scenario, long requests)
    {
        var (set, seconds) = (work.FindScenario(scenario)!, work.GetSpan(scenario).TotalSeconds);
        var (iterations, rate) = (WorkRates.CountFinished(set, Counted.Iterations, ""), work.GetRate(scenario));
        return seconds == 0 ? 0 : requests / (iterations > 0 && rate > 0 ? Math.Max(seconds, iterations / rate) : seconds);
    }

    public static long CountUnanswered(HttpStatistics http) =>
        http.Errors.Where(error => HttpMeasurement.IsUnanswered(error.Kind)).Sum(error => error.Count);

    private static bool IsOwn(string name, ScenarioMeasurement set) => set.Steps.ContainsKey(name) || set.Endpoints.ContainsKey(name);
}
