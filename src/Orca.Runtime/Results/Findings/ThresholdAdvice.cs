using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Console;
using Orca.Results.Judging;

namespace Orca.Results.Findings;

/// <summary>Gives one lead for a failed threshold, by the statistic that failed.</summary>
internal static class ThresholdAdvice
{
    public const string SeeCharts = "see-charts";
    public const string LookAtStep = "look-at-step";
    public const string LookAtEndpoint = "look-at-endpoint";

    private static readonly Advice Charts = new(SeeCharts, "See the charts in the report for when it happened.");

    public static Advice For(Threshold planned, ThresholdResult result, JudgedWork judged)
    {
        var (work, statistic) = (judged.FindScenario(planned.Scenario)!, planned.Statistic);
        if (statistic.Of is not null)
        {
            return result.Value is null
                ? new("check-messages", "Check that the target sends messages, and the name in the threshold.")
                : Charts;
        }

        if (result.Value is null)
        {
            var zero = statistic.MetricStatistic is "count" or "sum" or "rate"
                ? " If a counter may stay at zero, also call Count with 0."
                : "";
            return work.Finished == 0
                ? NoneFinished.CheckLog
                : new("correct-name", $"Correct the name in the threshold, or the test.{zero}") { Statistic = statistic.MetricStatistic };
        }

        if (result.Unknown && planned.Step is null && 2 * work.InterruptedThinking > work.Interrupted + work.Dropped)
        {
            return new("raise-grace", "The grace ended while users thought. Raise it, or put the threshold on a step.");
        }

        if (!StatisticText.IsTime(statistic))
        {
            return Charts;
        }

        var name = statistic.Kind == StatisticKind.Percentile
            ? $"p{Figures.Number(statistic.Percentile)}"
            : $"{statistic.Kind}".ToLowerInvariant();
        var quoted = $"{planned.Scenario} {name}";
        var active = work.Thinking is not null && planned is { Step: null, Statistic.OfActive: false, Operator: "<" or "<=" }
            ? Read(work.Active())
            : (double?)null;
        if (active < result.Limit)
        {
            var text = $"That includes think time: without it, it was {Figures.Time(active)}.";
            return new("use-active-time", $"{text} To judge only the target, write active.{name}.") { Statistic = quoted };
        }

        var steps = work.Steps.Where(step => planned.Step is null && step.Value.Service.Count > 0)
            .Where(step => step.Key is not (StepMeasurement.StartUser or StepMeasurement.StopUser)).ToList();
        if (steps.Count > 1 && steps.MaxBy(step => Read(step.Value.Service)) is var slowest)
        {
            var text = $"Look at step '{slowest.Key}' first: its {name} was {Figures.Time(Read(slowest.Value.Service))}.";
            return new(LookAtStep, text) { Subject = slowest.Key, Statistic = quoted };
        }

        var endpoints = EndpointStatistics.Create(work, 0).Where(endpoint => (planned.Step ?? endpoint.Name) == endpoint.Name).ToList();
        return RequestText.Slowest(endpoints, name, ReadEndpoint) is { } lead
            ? new(LookAtEndpoint, lead) { Subject = endpoints.MaxBy(ReadEndpoint)!.Name, Statistic = quoted }
            : Charts;

        double? ReadEndpoint(EndpointStatistics endpoint) => work.Endpoints.GetValueOrDefault(endpoint.Name)?.Http is { } http
            && (http.Total.Count > 0 ? http.Total : http.FirstByte) is { Count: > 0 } times ? Read(times) : null;

        double Read(Histogram times) => statistic.Kind switch
        {
            StatisticKind.Mean => times.Mean,
            StatisticKind.Min => times.Min,
            StatisticKind.Max => times.Max,
            _ => times.ValueAt(statistic.Percentile),
        } / 1e6;
    }
}
