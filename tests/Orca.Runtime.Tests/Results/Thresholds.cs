using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Tests.Results;

/// <summary>Creates thresholds for tests.</summary>
internal static class Thresholds
{
    public static Threshold That(string text, Statistic statistic, string comparison, double value, bool percent = false)
    {
        var where = text.Split(' ')[0].Split('/');
        return new()
        {
            Text = text,
            Scenario = where[0],
            Step = where.Length > 1 ? where[1] : null,
            Statistic = statistic,
            Operator = comparison,
            Value = value,
            InPercent = percent,
        };
    }

    public static Statistic Percentile(double percentile) => new(StatisticKind.Percentile) { Percentile = percentile };

    public static ImmutableArray<Threshold> Parse(params string[] texts) =>
        [.. texts.Select(text => ThresholdText.Parse(text).TryGet(out var read, out _) ? read : throw new ArgumentException(text))];
}
