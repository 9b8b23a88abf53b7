using System.Globalization;
using Orca.Results.Text;
using Orca.Results.Views;

namespace Orca.Results.Files.Page;

/// <summary>Writes the top of the page: the verdict, what to do about it, and the thresholds.</summary>
internal static class VerdictPart
{
    public static void Write(RunReport report, Markup page, PageExtras extras)
    {
        var (verdict, sentence) = (report.Verdict.ToString().ToLowerInvariant(), report.Sentence);
        var target = Uri.TryCreate(report.Plan.Target(), UriKind.Absolute, out var parsed) ? $"on {parsed.Authority}" : "";
        page.Add($"<section class=\"lead {new Trusted(verdict)}{Trusted.If(sentence.IsWarning, " warned")}\" id=\"overview\">");
        page.Add($"<p><span class=\"verdict\"{Trusted.If(extras.IsLive, " role=\"status\"")}>{extras.State ?? verdict}</span> {(report.Name.Length > 0 ? report.Name : report.RunId)} <small>{target}</small></p>{extras.Actions}");
        page.Add($"<h1>{sentence.Text}</h1>");
        if ((sentence.Effect ?? sentence.Advice) is not null)
        {
            page.Add($"<p>{sentence.Effect} {sentence.Advice}</p>");
        }

        if (DiagnosisText.Lead(report) is { } lead)
        {
            page.Add($"<p><b>{lead}</b></p>");
        }

        foreach (var remark in DiagnosisText.Remarks(report))
        {
            page.Add($"<p>{remark}</p>");
        }

        if (sentence.Request is { } request)
        {
            page.Add($"<pre>{request.Request} → {$"{request.Status}"}\n{request.Body}</pre>");
        }

        foreach (var reason in report.FurtherReasons)
        {
            page.Add($"<p>{reason.Text} {reason.Advice} {Windows(reason)}</p>");
        }

        if (RequestText.Slowest(report) is { } slowest)
        {
            page.Add($"<p>{slowest}</p>");
        }

        foreach (var note in report.Notes)
        {
            page.Add($"<p class=\"note\">{note}</p>");
        }

        WriteMeta(report, page, extras);
        page.Add($"</section>");
        if (!report.Thresholds.IsEmpty)
        {
            WriteThresholds(report, page, extras.IsLive);
        }
    }

    private static Trusted Windows(VerdictReason reason)
    {
        const int most = 4;
        var more = reason.Windows.Length > most ? $" <small>and {reason.Windows.Length - most} more</small>" : "";
        return new(string.Join(' ', reason.Windows.Take(most).Select(window => HtmlTable.PeriodButton(window.From, window.To).Markup)) + more);
    }

    private static void WriteMeta(RunReport report, Markup page, PageExtras extras)
    {
        page.Add($"<p class=\"meta\">");
        if (report.StartTime is { } start)
        {
            var warmUp = report.WarmUp > TimeSpan.Zero ? $", of which {Figures.Clock(report.WarmUp)} warm-up" : "";
            var lost = report.Drones.Count(drone => drone.Lost);
            page.Add($"<span><b>{Figures.Clock(report.RunTime)}</b> of {(extras.IsLive ? Figures.Clock(extras.Duration) : "load")}{warmUp}</span>");
            page.Add($"<span><b>{Figures.Count(report.Totals.Finished)}</b> {(report.Totals.Finished == 1 ? "iteration" : "iterations")}, {Figures.Rate(report.Totals.Rate)}</span>");
            foreach (var part in WorkText.ListUncounted(report.Totals))
            {
                page.Add($"<span class=\"is-bad\">{part}</span>");
            }

            if (RequestText.Totals(report) is { } requests)
            {
                page.Add($"<span>{requests}</span>{RequestsPart.ListResponses(RequestText.OfSteps(report))}");
            }

            page.Add($"<span>{Figures.Count(report.Drones.Length, "drone")}{(lost > 0 ? $", {lost} lost" : "")}</span>");
            page.Add($"<span>started {start.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC</span>");
        }
        else if (!extras.IsLive)
        {
            page.Add($"<span>the load never began</span>");
        }

        if (report.Packages is [var package, ..])
        {
            page.Add($"<span>{package.Id} {package.Version}</span>");
        }

        foreach (var (key, value) in report.Tags)
        {
            page.Add($"<span>{key}: {value}</span>");
        }

        page.Add($"</p>");
    }

    /// <summary>Writes each threshold as a figure, with a bar that shows how much of the limit is used.</summary>
    private static void WriteThresholds(RunReport report, Markup page, bool isLive)
    {
        page.Add($"<section class=\"limits\" aria-label=\"Thresholds\">");
        foreach (var threshold in report.Thresholds)
        {
            var isMinimum = threshold.Text.LastIndexOf('>') >= threshold.Subject.Length;
            var isMaximum = threshold.Text.LastIndexOf('<') >= threshold.Subject.Length;
            var used = isLive && threshold.Undecided ? 0 : !threshold.Passed ? 1 : threshold.Margin is not { } margin ? 0 : isMinimum && threshold.Unit != "%" ? 1 / (1 + margin) : 1 - margin;
            page.Add($"<div class=\"{new Trusted(threshold.Passed ? "passed" : threshold.Undecided ? "invalid" : "failed")}\"><h2 title=\"{threshold.Text}\">{threshold.Subject}{(isLive ? ", so far" : "")}</h2>");
            page.Add($"<p><b>{(threshold.Value is { } value ? Figures.InUnit(value, threshold.Unit) : "–")}</b> {(isMaximum ? "of" : isMinimum ? "of at least" : "must be")} {Figures.InUnit(threshold.Limit, threshold.Unit)}</p>");
            page.Add($"<span class=\"room\"><i style=\"width:{Math.Clamp(used * 100, 0, 100):0.#}%\"></i></span>");
            var notes = string.Join(", ", Notes(threshold, isLive));
            var failedAt = threshold.Passed || threshold.Undecided ? null : threshold.FirstFailedAt;
            if (notes.Length > 0 || failedAt is not null)
            {
                page.Add($"<small>{(failedAt is { } at ? new Trusted($"first failed at {HtmlTable.PeriodButton(at, at).Markup} ") : Trusted.None)}{notes}</small>");
            }

            page.Add($"</div>");
        }

        page.Add($"</section>");
    }

    private static IEnumerable<string> Notes(ThresholdResult threshold, bool isLive)
    {
        if (threshold.Unknown)
        {
            yield return "unknown: too much work was dropped, missed, or interrupted";
        }
        else if (threshold.Value is null)
        {
            yield return isLive ? "not measured yet" : "never occurred";
        }
        else if (threshold.Undecided)
        {
            yield return "undecided";
        }

        if (threshold.Few)
        {
            yield return "few samples";
        }

        if (threshold.EndedRun)
        {
            yield return "ended the run";
        }
    }
}
