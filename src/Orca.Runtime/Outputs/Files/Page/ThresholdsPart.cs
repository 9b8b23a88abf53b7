using Orca.Outputs.Views;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>Writes each threshold as a figure, with what it is a figure of, and a bar that shows how much of the limit is used.</summary>
internal static class ThresholdsPart
{
    public static void Write(RunReport report, Markup page, bool isLive)
    {
        if (report.Thresholds.IsEmpty)
        {
            return;
        }

        // On a live page, they keep their places.
        var rows = report.Thresholds.SelectMany(threshold => isLive ? [threshold] : threshold.Rows);
        page.Add($"<section class=\"limits\" aria-label=\"Thresholds\"><h2 class=\"full\">Thresholds</h2>");
        foreach (var threshold in rows.OrderBy(threshold => !isLive && threshold.Passed))
        {
            Write(threshold, report, page, isLive);
        }

        page.Add($"</section>");
    }

    private static void Write(ThresholdResult threshold, RunReport report, Markup page, bool isLive)
    {
        var state = threshold switch
        {
            _ when report.StartTime is null => "aborted",
            { Passed: true } => "passed",
            { Undecided: true } => "invalid",
            _ => "failed",
        };
        var planned = ThresholdText.Parse(threshold.Text).TryGet(out var parsed, out _) ? parsed : null;
        var sign = planned?.Operator[0];
        var relation = sign switch { '<' => "limit", '>' => "minimum", '!' => "must not be", _ => "must be" };
        var used = threshold switch
        {
            _ when report.StartTime is null => 0,
            { Undecided: true } when isLive => 0,
            { Passed: false } => 1,
            { Margin: { } margin } => sign == '>' && threshold.Unit != "%" ? 1 / (1 + margin) : 1 - margin,
            _ => 0,
        };

        page.Add($"<div class=\"{state}\"><h3 title=\"{threshold.Text}\">{threshold.Subject}{(isLive ? ", so far" : "")}</h3>");
        page.Add($"<p><b>{Figures.Value(threshold)}</b> <span>{relation} {Figures.Limit(threshold)}</span></p>");
        page.Add($"<span class=\"room\"><i style=\"width:{Math.Clamp(used * 100, 0, 100):0.#}%\"></i></span>");
        if (planned is not null)
        {
            page.Add($"<small>{Describe(planned, report)}</small>");
        }

        if (threshold is { Passed: false, Undecided: false, FirstFailedAt: { } at })
        {
            page.Add($"<small>first failed at {HtmlTable.PeriodButton(at, at)}</small>");
        }

        page.Add($"<small>{string.Join(", ", Notes(threshold, isLive))}</small></div>");
    }

    private static string Describe(Threshold threshold, RunReport report)
    {
        var work = report.Scenarios.Where(scenario => threshold.IsAbout(scenario.Name)).Select(scenario => scenario.Measured).ToList();
        var outcome = threshold.Statistic.Ok switch { true => "passed ", false => "failed ", null => "" };
        var things = outcome + threshold.Step switch
        {
            _ when threshold.Statistic.OfRequests is not null => "requests",
            null => "iterations",
            _ when threshold.IsOfEachStep => "runs of each step and endpoint",
            var name when work.Exists(one => one.Steps.Any(step => step.Name == name)) => "runs of this step",
            var name when work.Exists(one => one.Endpoints.Any(endpoint => endpoint.Name == name)) => "requests to this endpoint",
            var name when work.Exists(one => one.OtherClients?.Any(row => row.Name == name) == true) => "requests of other clients",
            _ => "runs of this step or endpoint",
        };
        var thinking = work.Exists(one => one.Active is not null) ? ", with think time" : "";
        return threshold.Statistic switch
        {
            { Of: StreamFigure.First } => "time to the first message",
            { Of: StreamFigure.Gap } => "time between messages",
            { Of: StreamFigure.Errors } => "failed streams",
            { Of: StreamFigure.Delivery } when StatisticText.IsTime(threshold.Statistic) => "time from sender to receiver",
            { Of: not null } => "messages",
            { IsOfTarget: true } => "a metric of the target",
            { Work: not null } => "the target's work for each request",
            { Kind: StatisticKind.Rate or StatisticKind.Count } => things,
            { Kind: StatisticKind.Errors } => $"failed {things}",
            { Kind: StatisticKind.HttpErrors } => "failed requests",
            { Kind: StatisticKind.Checks } => "passed checks",
            { Kind: StatisticKind.Metric } => "a metric of the test",
            { Kind: StatisticKind.Dropped } => "arrivals without a free user",
            { Kind: StatisticKind.Stuck } => "stuck user time or arrivals",
            { OfRequests: RequestFigure.FirstByte } => "time to the first byte of responses",
            _ when threshold.Step is not null || threshold.Statistic.OfRequests is not null => $"time of {things}",
            { OfActive: true } => $"time of whole {things}, {WorkText.WithoutThinking}",
            { OfService: true } => $"time of whole {things}, from their actual start",
            _ => $"time of whole {things}{thinking}",
        };
    }

    private static IEnumerable<string> Notes(ThresholdResult threshold, bool isLive)
    {
        var state = threshold switch
        {
            { Unknown: true } => "unknown: too much work was dropped, missed, or interrupted",
            { Undecided: true } when !isLive => "undecided",
            { Value: null } => isLive ? "not measured yet" : "no samples",
            { Undecided: true } => "undecided",
            _ => null,
        };
        string?[] notes = [state, threshold.Note, threshold.Few ? "few samples" : null, threshold.EndedRun ? "ended the run" : null];
        return notes.OfType<string>();
    }
}
