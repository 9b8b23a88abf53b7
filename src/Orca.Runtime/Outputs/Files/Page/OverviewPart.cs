using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>Words the lines below the thresholds of a finished run: what was slowest, what failed, and what to do next.</summary>
internal static class OverviewPart
{
    public static (string Label, string? Text)[] List(RunReport report)
    {
        // The advice for a time that was too long already names the slow part, by the statistic that failed.
        var sentence = report.Sentence;
        var namesSlowest = sentence.AdviceCode is "look-at-step" or "look-at-endpoint";
        var namesErrors = sentence.Code is "iterations-failed" or "requests-failed" or "rows-ran-out"
            && RequestText.Failures(report) is not [_, _, ..];
        return
        [
            ("Slowest", namesSlowest ? sentence.Advice : DescribeSlowest(report)),
            ("Errors", namesErrors ? null : DescribeErrors(report)),
            ("Next", (namesSlowest ? null : sentence.Advice) ?? Suggest(report)),
        ];
    }

    private static string? DescribeSlowest(RunReport report)
    {
        if (RequestText.Endpoints(report) is [{ Times: not null } endpoint, _, ..] endpoints)
        {
            var (percentile, time) = RequestText.GetRankingTime(endpoint, endpoints.Count);
            return $"{endpoint.Name}, with {Format(percentile, time!.Value, endpoint.KnownPercentile)} for a single request.";
        }

        var steps = report.Scenarios.SelectMany(scenario => scenario.Measured.Steps).Where(step => step.Service is not null).ToList();
        return steps.Count > 1 && steps.MaxBy(step => step.Service!.P95) is { } slowest
            ? $"The step '{slowest.Name}', with {Format(95, slowest.Service!.P95, slowest.KnownPercentile)}."
            : null;

        static string Format(int percentile, double time, double? known) =>
            $"a p{percentile} of {(known < percentile ? "at least " : "")}{Figures.Time(time)}";
    }

    private static string? DescribeErrors(RunReport report)
    {
        var requests = RequestText.OfSteps(report).ToList();
        var checks = report.Scenarios.SelectMany(scenario => scenario.Measured.Checks).ToList();
        (long Failed, long All, string Noun)[] counts =
        [
            (report.Totals.Failed, report.Totals.Finished, "measured iteration"),
            (requests.Sum(http => http.Failed), requests.Sum(http => http.Requests), "request"),
            (checks.Sum(check => check.Failed), checks.Sum(check => check.Passed + check.Failed), "check"),
        ];
        var parts = counts.Where(count => count.Failed > 0)
            .Select(count => $"{Figures.Count(count.Failed)} of {Figures.Count(count.All, count.Noun)}").ToList();
        if (parts.Count == 0)
        {
            return null;
        }

        var failed = $"{Phrases.List(parts)} failed.";
        return RequestText.Failures(report) is [var (where, error), ..]
            ? $"{failed} Most failed requests: {where}, {Figures.Count(error.Count)} × {RequestText.ShortKind(error.Kind)}."
            : failed;
    }

    private static string? Suggest(RunReport report)
    {
        var times = report.Thresholds.Where(threshold => threshold.Unit == "ms").ToList();
        var wasSlow = report.Verdict == Verdict.Failed && times.Exists(time => time is { Passed: false, Value: not null });
        return report switch
        {
            { Diagnosis.Causes.IsEmpty: false } => "Fix the cause, and compare both builds with --against.",
            { Diagnosis.Watched.IsEmpty: false } when wasSlow => "See the charts for when it was slow, and what the target did then.",
            _ when wasSlow => "Run the test again with --diagnose, to look for the cause inside the target.",
            _ when DescribeErrors(report) is not null => "See what failed under Errors and checks.",
            { Verdict: not Verdict.Passed } or { Sentence.IsWarning: true } => null,
            _ when times.Count == 0 => "No threshold limits the times. To fail a slow run, add one, such as --threshold \"p95 < 500ms\".",
            _ => "Find the target's limit with 'orca find', or compare two builds with --against.",
        };
    }
}
