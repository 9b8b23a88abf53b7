using System.Text.RegularExpressions;
using Orca.Analysis.Experiments;
using Orca.Outputs.Views;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>A headline is short, and what it leaves out of the stored texts appears below it. Each method returns null if so.</summary>
internal static class SummaryLaws
{
    public static string? FindFault(RunReport report) => FindFault(
        ResultSummary.Of(report), [$"{report.Sentence}", .. report.FurtherReasons.Select(reason => reason.Text), .. report.Notes]);

    public static string? FindFault(ExperimentResult answer) =>
        FindFault(answer.Summary with { Notes = [.. answer.Summary.Notes, .. answer.Evidence] }, [answer.Sentence, .. answer.Notes]);

    public static string? FindFault(ResultSummary summary, string[] stored)
    {
        if (summary.Headline.Split(' ').Length > 25 || summary.Headline.Length is 0 or > 180)
        {
            return $"The headline is empty or too long: {summary.Headline}";
        }

        var warnings = summary.Warnings.Select(warning => warning.Text);
        string?[] shown = [summary.Headline, summary.Details, .. summary.Causes, .. warnings, summary.Advice, .. summary.Notes, "Also"];
        var lost = ListWords(stored).Except(ListWords(shown), StringComparer.OrdinalIgnoreCase).FirstOrDefault();
        return lost is null ? null : $"The summary lacks '{lost}' of: {string.Join(' ', stored)}";
    }

    private static IEnumerable<string> ListWords(string?[] texts) =>
        Regex.Matches(string.Join(' ', texts), @"\w+").Select(word => word.Value);
}
