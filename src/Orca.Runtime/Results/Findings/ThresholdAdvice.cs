using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Counts;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Thresholds;

namespace Orca.Results.Findings;

/// <summary>Gives one lead for a failed threshold, by the statistic that failed.</summary>
internal static class ThresholdAdvice
{
    public const string SeeCharts = "see-charts";
    public const string LookAtStep = "look-at-step";
    public const string LookAtEndpoint = "look-at-endpoint";
    public const string UseActiveTime = "use-active-time";

    public static readonly Advice RaiseGrace =
        new("raise-grace", "The grace period ended during think time. Raise 'grace', or put the threshold on a step.");

    private static readonly Advice Charts = new(SeeCharts, "See the charts in the report for when it happened.");

    public static Advice ForMissingSamples(Threshold planned, RunPlan plan) => new("check-samples",
        TargetMetricReader.IsOfProcess(planned, plan)
            ? "Check that Orca watched the process for the whole time."
            : "Check that each leader had --prometheus, that Prometheus kept scraping, and that the query always has a value.");

    public static Advice For(Threshold planned, ThresholdResult result, JudgedWork judged) =>
        ForSubject(planned, result, judged.For(planned)) ?? ForWork(planned, result, judged.For(planned));

    /// <summary>Returns the advice that follows from what the threshold names, or null.</summary>
    private static Advice? ForSubject(Threshold planned, ThresholdResult result, JudgedWork judged)
    {
        if (ThresholdEvaluator.FindUnknownLocation(planned, judged) is not null)
        {
            return new("check-location", "Correct the threshold, or start a drone with that --location.");
        }

        var (work, statistic) = (judged.FindScenario(planned.Scenario)!, planned.Statistic);
        if (statistic.IsOfTarget)
        {
            return Charts;
        }

        if (planned.IsWildcard && work.Finished > 0)
        {
            return new("check-wildcard", "Check that the scenario has steps or sends requests, or remove the threshold.");
        }

        if (statistic.Of is not null)
        {
            return result.Value is null
                ? new("check-messages", "Check that the target sends messages, and the name in the threshold.")
                : Charts;
        }

        return null;
    }

    private static Advice ForWork(Threshold planned, ThresholdResult result, JudgedWork judged)
    {
        var (work, statistic) = (judged.FindScenario(planned.Scenario)!, planned.Statistic);
        if (statistic.Work is { } kind && result.Value is not null)
        {
            var lead = CountText.LeadOverLimit(kind, [.. CountThresholds.ListItems(planned, judged)], result.Value.Value - result.Limit)
                ?? "See the target's work in the report.";
            return new("look-at-code", lead) { Subject = planned.Step, Statistic = result.Subject };
        }

        if (planned.Location is not null && work.Started == 0)
        {
            return new("load-location", "That location ran no iteration. Give the scenario more users, or the location a larger share.");
        }

        if (result is { Value: null } or { Unknown: true } && work.Steps.GetValueOrDefault(planned.Step ?? "")?.CutPolls > 0)
        {
            return UnfinishedRules.FinishPolling;
        }

        var stage = judged.FindStage(planned);
        if (result.Value is null)
        {
            return stage is null || (planned.Step is not null && stage.Measured.Response.Count > 0)
                ? ForMissingValue(statistic, work)
                : new("check-stage", "Check the number of the stage, and the target's log. The stage may be too short for an iteration.");
        }

        if (result.Unknown && planned is { Step: null, Statistic.OfRequests: null }
            && 2 * work.InterruptedThinking > work.Interrupted + work.Dropped)
        {
            return RaiseGrace;
        }

        return StatisticText.IsTime(statistic) ? ForTime(planned, result, work, stage?.Measured) : Charts;
    }

    private static Advice ForMissingValue(Statistic statistic, ScenarioMeasurement work)
    {
        if (statistic.Kind == StatisticKind.Dropped && work.Finished > 0)
        {
            return new("use-rate", "Only a rate can drop arrivals. Remove the threshold, or give the scenario a rate.");
        }

        var zero = statistic.MetricStatistic is "count" or "sum" or "rate" ? " If a counter may stay at zero, also call Count with 0." : "";
        return work.Finished == 0
            ? NoneFinished.CheckLog
            : new("correct-name", $"Correct the name in the threshold, or the test.{zero}")
            {
                Statistic = statistic.MetricStatistic,
                WithoutCode = "Correct the name after --threshold.",
            };
    }

    private static Advice ForTime(Threshold planned, ThresholdResult result, ScenarioMeasurement work, StageMeasurement? stage)
    {
        var statistic = planned.Statistic;
        var name = statistic.Kind == StatisticKind.Percentile
            ? $"p{Figures.Number(statistic.Percentile)}"
            : $"{statistic.Kind}".ToLowerInvariant();
        var quoted = $"{planned.Scenario} {name}";
        var active = work.Thinking is not null
            && planned is { Step: null, Statistic: { OfActive: false, OfRequests: null }, Operator: "<" or "<=" }
            ? Read(stage?.Active() ?? work.Active())
            : (double?)null;
        if (active < result.Limit)
        {
            var text = $"That includes think time: without it, it was {Figures.Value(result with { Value = active })}.";
            return new(UseActiveTime, $"{text} To limit only the target, write active.{name}.") { Statistic = quoted };
        }

        // In a stage, steps and endpoints have figures only for their own thresholds.
        if (stage is not null || statistic.OfRequests == RequestFigure.FirstByte)
        {
            return Charts;
        }

        if (!result.IsOfEndpoint && statistic.OfRequests is null && FindSlowest(work, planned.Step, statistic) is { } slowest)
        {
            var text = $"Look at step '{slowest}' first: its {name} was {Figures.Time(Read(work.Steps[slowest].Service))}.";
            return new(LookAtStep, text) { Subject = slowest, Statistic = quoted };
        }

        var leads = planned.Step is { } named ? FindEndpoints(work, named, result.IsOfEndpoint) : null;
        var endpoints = EndpointStatistics.Create(work, 0, leads).ToList();
        return RequestText.Slowest(endpoints, name, ReadEndpoint) is { } lead
            ? new(LookAtEndpoint, lead) { Subject = endpoints.MaxBy(ReadEndpoint)!.Name, Statistic = quoted }
            : Charts;

        double? ReadEndpoint(EndpointStatistics endpoint) =>
            work.Endpoints.GetValueOrDefault(endpoint.Name)?.Times is { Count: > 0 } times ? Read(times) : null;

        double Read(Histogram times) => statistic.Kind switch
        {
            StatisticKind.Mean => times.Mean,
            StatisticKind.Min => times.Min,
            StatisticKind.Max => times.Max,
            _ => times.ValueAt(statistic.Percentile),
        } / 1e6;
    }

    /// <summary>Finds the endpoints that explain the time of a name. Its step can include redirects to others.</summary>
    private static List<string> FindEndpoints(ScenarioMeasurement work, string name, bool isOfEndpoint)
    {
        if (isOfEndpoint || !work.Endpoints.ContainsKey(name) || work.Steps.GetValueOrDefault(name) is not { Http: { } sent } step
            || sent.Requests <= step.Ok + step.Failed + step.Interrupted)
        {
            return [name];
        }

        // Requests aren't counted by step and endpoint together. But the slowest request of the step can show as that of an endpoint.
        var isOnlyStep = work.Requests.Sum(http => http.Requests) == sent.Requests;
        return [.. work.Endpoints.Where(one => isOnlyStep || one.Value.Http.Total.Max == sent.Total.Max).Select(one => one.Key)];
    }

    /// <summary>Finds the innermost of several steps that added most to a statistic of the iterations, or of a step around it.</summary>
    private static string? FindSlowest(ScenarioMeasurement work, string? within, Statistic statistic)
    {
        var whole = Math.Max(1, within is null ? work.Finished : work.CountOf(within));
        var added = work.Steps.Where(step => step.Value.Service.Count > 0 && step.Key != within && IsInside(step.Key))
            .ToDictionary(step => step.Key, step => EstimateAdded(step.Value.Service, whole, statistic));
        if (added.Count < 2)
        {
            return null;
        }

        // The time of a step that the steps inside it don't explain is its own.
        var slowest = added.MaxBy(step => step.Value - added.Where(one => work.Steps[one.Key].Parent == step.Key).Sum(one => one.Value));
        return slowest.Value > 0 ? slowest.Key : null;

        bool IsInside(string step) => within is null
            ? !work.PathOf(step).Exists(
                outer => outer is StepMeasurement.StartUser or StepMeasurement.StopUser && work.CountOf(step) <= work.CountOf(outer))
            : work.PathOf(step).Contains(within);
    }

    // A rare step adds only to the tail that it can fill, and a repeated one adds each time.
    private static double EstimateAdded(Histogram times, long whole, Statistic statistic)
    {
        var each = (double)times.Count / whole;
        if (statistic.Kind == StatisticKind.Mean)
        {
            return each * times.Mean;
        }

        var tail = statistic.Kind switch { StatisticKind.Min => 1, StatisticKind.Max => 0, _ => 1 - (statistic.Percentile / 100) };
        return each < tail ? 0 : times.ValueAt(100 * (1 - (tail / Math.Min(1, each)))) + (Math.Max(0, each - 1) * times.ValueAt(50));
    }
}
