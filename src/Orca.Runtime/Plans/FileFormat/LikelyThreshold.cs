using System.Globalization;
using System.Text.RegularExpressions;

namespace Orca.Plans.FileFormat;

/// <summary>Rewrites a threshold that can be in the notation of another tool, so that it says what it would mean there.</summary>
internal static partial class LikelyThreshold
{
    /// <summary>Returns the likely statistic, operator, and limit, or null if the threshold has only one reading.</summary>
    /// <param name="threshold">The threshold as Orca reads it.</param>
    /// <param name="statistic">Its statistic as written.</param>
    /// <param name="limit">Its limit as written.</param>
    public static string? Find(Threshold threshold, string statistic, string limit)
    {
        if (threshold.Statistic.Rank > 0)
        {
            return threshold.Operator is "<" or "<=" ? FromQuantile(threshold, statistic, limit) : null;
        }

        if (threshold.InPercent || !ValueText.TryParse(limit, out decimal number, out _) || number is <= 0 or > 100)
        {
            return null;
        }

        return (threshold.Statistic, threshold.Operator) switch
        {
            ({ Kind: not StatisticKind.Checks } share, "<" or "<=") when StatisticText.IsShare(share) && number >= 1 =>
                $"{statistic} {threshold.Operator} {Write(number)}%",

            // In k6, a rate is a share.
            ({ Kind: StatisticKind.Rate, Ok: false }, "<" or "<=") =>
                $"errors {threshold.Operator} {Write(number < 1 ? 100 * number : number)}%",
            ({ Kind: StatisticKind.Rate, Ok: true }, ">" or ">=") when number is > 0.5m and <= 1 or > 50 =>
                $"errors {threshold.Operator.Replace('>', '<')} {Write(100 - (number <= 1 ? 100 * number : number))}%",
            _ => null,
        };
    }

    // Prometheus and others write the 95th percentile as 0.95, and the maximum as 1.0.
    private static string? FromQuantile(Threshold threshold, string statistic, string limit)
    {
        var (written, rank) = (Decimals().Match(statistic), (decimal)threshold.Statistic.Rank);
        return written.Success && rank <= 1 ? $"{statistic[..written.Index]}p{Write(100 * rank)} {threshold.Operator} {limit}" : null;
    }

    private static string Write(decimal number) => number.ToString("0.############", CultureInfo.InvariantCulture);

    [GeneratedRegex(@"[pP]\(?[0-9]*[.,][0-9]+\)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Decimals();
}
