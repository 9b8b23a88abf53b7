using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Gets the value of a threshold on streams or stamps.</summary>
internal static class StreamThresholds
{
    public static ThresholdReading Read(Threshold threshold, JudgedWork work)
    {
        if (QueueThresholds.QueueOf(threshold, work) is { } queue)
        {
            return QueueThresholds.Read(threshold, queue, work);
        }

        var (set, seconds) = (work.FindScenario(threshold.Scenario)!, work.GetSpan(threshold.Scenario).TotalSeconds);
        return threshold.Statistic.Name is { } channel
            ? ReadChannel(threshold, channel, set.Deliveries.GetValueOrDefault(channel), seconds)
            : ReadStreams(threshold, set, work.FindWarmUp(threshold.Scenario), seconds);
    }

    private static ThresholdReading ReadStreams(Threshold threshold, ScenarioMeasurement set, ScenarioMeasurement warmUp, double seconds)
    {
        var before = StreamMeasurement.Sum(threshold.Step, warmUp);
        var stream = StreamMeasurement.Sum(threshold.Step, set) ?? (before?.LeftOpen > 0 ? new(set.Precision) : null);
        if (stream is null)
        {
            return ThresholdReading.Missing($"{ThresholdEvaluator.Name(threshold)} had no stream in the measured time.");
        }

        var figures = StreamStatistics.Create("", stream, before, seconds);
        var isRate = threshold.Statistic.Kind == StatisticKind.Rate;
        return threshold.Statistic.Of switch
        {
            StreamFigure.Sent => isRate ? new(figures.SentRate, "/s") : new(figures.Sent, ""),
            StreamFigure.Received => isRate ? new(figures.ReceivedRate, "/s") : new(figures.Received, ""),
            StreamFigure.Errors => ThresholdEvaluator.Part(threshold, figures.Failed, Math.Max(1, figures.Count)),
            StreamFigure.Gap => Time(threshold, stream.Gap, "had no stream with two messages"),

            // All users can have connected by the end of the warm-up.
            _ => Time(threshold, stream.Opened == 0 && before is not null ? before.First : stream.First, "received no message"),
        };
    }

    private static ThresholdReading ReadChannel(Threshold threshold, string name, DeliveryMeasurement? channel, double seconds)
    {
        if (channel is not { Received: > 0 })
        {
            return ThresholdReading.Missing($"{ThresholdEvaluator.Name(threshold)} received no stamp of '{name}' in the measured time.");
        }

        var arrived = channel.Received - channel.Duplicates;
        return threshold.Statistic switch
        {
            { Of: StreamFigure.Lost } => ThresholdEvaluator.Part(threshold, channel.Lost, channel.Expected),
            { Of: StreamFigure.Duplicates } => ThresholdEvaluator.Part(threshold, channel.Duplicates, channel.Received),
            { Of: StreamFigure.Reordered } => ThresholdEvaluator.Part(threshold, channel.Reordered, channel.Received),
            { Kind: StatisticKind.Count } => new(arrived, ""),
            { Kind: StatisticKind.Rate } => new(seconds > 0 ? arrived / seconds : 0, "/s"),
            _ => Time(threshold, channel.Delay, $"received no stamp of '{name}' that was made during the load"),
        };
    }

    private static ThresholdReading Time(Threshold threshold, Histogram times, string otherwise) => times.Count > 0
        ? ThresholdEvaluator.Time(threshold, times)
        : ThresholdReading.Missing($"{ThresholdEvaluator.Name(threshold)} {otherwise}.", "ms");
}
