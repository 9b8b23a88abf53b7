using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Queues;

namespace Orca.Results.Thresholds;

/// <summary>Gets the value of a threshold on a declared queue, and the range in which the missing messages leave it.</summary>
internal static class QueueThresholds
{
    public static QueueTally? QueueOf(Threshold? threshold, JudgedWork work) =>
        threshold?.Statistic is { Of: not null, Name: { } name } ? work.Queues.Find(queue => queue.Name == name) : null;

    /// <summary>Returns whether a threshold replaces the rule that no message may be lost.</summary>
    public static bool LimitLosses(QueueTally queue, RunPlan plan) => plan.Thresholds.Any(
        limit => limit is { Statistic.Of: StreamFigure.Lost, Operator: "<" or "<=" or "==" } && limit.Statistic.Name == queue.Name);

    public static ThresholdReading Read(Threshold threshold, QueueTally queue, JudgedWork work)
    {
        var isTime = StatisticText.IsTime(threshold.Statistic);
        if (queue.Account.Sent == 0 || (isTime && queue.Shortest.Count == 0))
        {
            return ThresholdReading.Missing($"The queue '{queue.Name}' had no message in the measured time.");
        }

        var least = ReadBound(threshold, queue, work, isUpper: false);
        var delivered = isTime && queue.Account.Delay.Count > 0 ? ThresholdEvaluator.Time(threshold, queue.Account.Delay) : least;

        // The account knows each message, so iterations without a time don't make a percentile unknown.
        return (delivered.Value > least.Value ? delivered : least) with { Percentile = null };
    }

    /// <summary>Returns whether the threshold could both hold and break, by what became of the missing messages.</summary>
    public static bool IsInDoubt(Threshold threshold, ThresholdResult result, QueueTally queue, JudgedWork work)
    {
        if (queue.Account.Gap != QueueGap.None && threshold is { Statistic.Of: StreamFigure.Lost, Operator: "<" or "<=" or "==" })
        {
            // The losses before the gap can already be too many.
            return result.Passed || !(result.Value >= result.Limit);
        }

        if (queue.Account.Gap != QueueGap.None || result.Value is null)
        {
            return queue.Account.Gap != QueueGap.None;
        }

        var least = ReadBound(threshold, queue, work, isUpper: false).Value!.Value;
        var most = ReadBound(threshold, queue, work, isUpper: true).Value!.Value;
        double[] possible = [least, most, Math.Max(least, Math.Min(most, result.Limit))];
        return possible.DistinctBy(value => ThresholdJudge.Holds(threshold.Operator, value, result.Limit)).Count() > 1;
    }

    private static ThresholdReading ReadBound(Threshold threshold, QueueTally queue, JudgedWork work, bool isUpper)
    {
        // The last stamps of a lost drone are in no account unless they arrive, so no such run proves that nothing was lost.
        var unknown = isUpper ? Math.Max(queue.Unknown, queue.Witnesses.LostDrone ? 1 : 0) : 0;
        var counts = queue.ToCounts();
        var row = QueueCount.All.First(row => row.Statistic == threshold.Statistic.Of);
        var count = row.Get(counts) + (row.MayLackUnknown ? unknown : 0);
        return threshold.Statistic switch
        {
            _ when row.FailuresAmong is { } whole => ThresholdEvaluator.Part(threshold, count, Math.Max(1, whole(counts))),
            { Kind: StatisticKind.Count } => new(count, ""),
            { Kind: StatisticKind.Rate } => new(GetRate(count, queue, work.GetSpan(threshold.Scenario)), "/s"),
            { Kind: StatisticKind.Mean } when isUpper && queue.Lost + unknown > 0 => new(double.PositiveInfinity, "ms"),
            _ => ThresholdEvaluator.Time(threshold, isUpper ? queue.Longest : queue.Shortest),
        };
    }

    // A steady delay only shifts the arrivals. But with a growing backlog, they take longer than the load.
    private static double GetRate(long count, QueueTally queue, TimeSpan load)
    {
        var arriving = queue.Account.Trend.IsRising ? queue.Account.Delivered / queue.ArrivalRate : 0;
        return load > TimeSpan.Zero ? count / Math.Max(load.TotalSeconds, arriving) : 0;
    }
}
