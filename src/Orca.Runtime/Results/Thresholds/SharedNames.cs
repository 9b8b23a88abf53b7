using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Decides what a threshold means whose name fits both a step and an endpoint.</summary>
/// <remarks>They differ: a step includes redirects, and several steps can share an endpoint.</remarks>
internal static class SharedNames
{
    /// <summary>Returns an upper limit on errors or times as one on the endpoint, if a step has the same name. Otherwise null.</summary>
    public static Threshold? ForEndpoint(Threshold threshold, JudgedWork work)
    {
        if (threshold is not { Step: { } name, IsOfEndpoint: false, Statistic.Of: null } || !IsUpperLimit(threshold)
            || work.FindScenario(threshold.Scenario) is not { } set)
        {
            return null;
        }

        var measured = set.CountOf(name) > 0 ? set : work.FindStartingIn(threshold.Scenario, name) ?? set;
        return measured.Steps.ContainsKey(name) && measured.Endpoints.ContainsKey(name) ? threshold with { IsOfEndpoint = true } : null;
    }

    /// <summary>Returns whether Orca named the step of a threshold.</summary>
    public static bool IsNamedByOrca(Threshold threshold, JudgedWork work) =>
        (work.Plan.Kind != TestKind.Code && !work.Plan.Titles.Contains(threshold.Step!))
        || work.FindScenario(threshold.Scenario)?.Pages?.NamedSteps.ContainsKey(threshold.Step!) == true;

    /// <summary>Returns the worse result. A value beyond the limit outweighs an unknown one.</summary>
    public static ThresholdResult Worse(ThresholdResult step, ThresholdResult endpoint)
    {
        if (endpoint.Value is null || (Weigh(endpoint), endpoint.Value).CompareTo((Weigh(step), step.Value ?? double.MaxValue)) <= 0)
        {
            return step;
        }

        var result = endpoint with { IsOfEndpoint = true };
        return result is { Passed: false, Unknown: false, Predicate: { } was }
            ? result.Saying($"{was.TrimEnd('.')}, counting all requests to that endpoint.")
            : result;

        static int Weigh(ThresholdResult result) => result switch { { Passed: true } => 0, { Unknown: true } => 1, _ => 2 };
    }

    private static bool IsUpperLimit(Threshold threshold)
    {
        var isOnErrors = threshold.CountsFailures || threshold.Statistic.Kind == StatisticKind.HttpErrors;
        var isOnTimes = StatisticText.IsTime(threshold.Statistic) && threshold.Statistic.Ok != false;
        return (isOnErrors || isOnTimes) && threshold is { Operator: "<" or "<=" } or { Operator: "==", Value: 0 };
    }
}
