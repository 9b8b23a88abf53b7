using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>Writes the top of the page: the verdict, the size of the run, the thresholds, and what to do next.</summary>
internal static class VerdictPart
{
    public static void Write(RunReport report, List<TableSection> linked, Markup page, PageExtras extras)
    {
        var (verdict, sentence) = (report.Verdict.ToString().ToLowerInvariant(), report.Sentence);
        var target = Uri.TryCreate(report.Plan.Target(), UriKind.Absolute, out var parsed) ? NameTarget(parsed, report.Name) : "";
        var name = report.Name.Length > 0 ? report.Name : report.RunId;
        var summary = ResultSummary.Of(report);
        if (report.Diagnosis is { Causes.IsEmpty: false } diagnosis)
        {
            // The evidence follows in its own section.
            summary = summary with { Causes = [.. DiagnosisPart.ListCauses(diagnosis).Append(diagnosis.Note).OfType<string>()] };
        }

        page.Add($"<section class=\"lead {new Trusted(verdict)}{Trusted.If(sentence.IsWarning, " warned")}\" id=\"overview\">");
        page.Add($"<p><span class=\"verdict\"{Trusted.If(extras.IsLive, " role=\"status\"")}>{extras.State ?? verdict}</span>");
        page.Add($"{name} <small>{target}</small></p>{extras.Actions}");
        SummaryPart.WriteHead(summary, page);
        if (sentence.Request is { } request)
        {
            page.Add($"<pre>{request.Text}</pre>");
        }

        if (extras.IsLive && Phrases.Join(summary.Advice, RequestText.Slowest(report)) is { } advice)
        {
            page.Add($"<p>{advice}</p>");
        }

        WriteMeta(report, page, extras);
        if (linked.Count > 0)
        {
            page.Add($"<nav class=\"sections\" aria-label=\"Sections\">");
            linked.ForEach(section => page.Add($"<a href=\"#{section.Id}\">{section.Title}</a>"));
            page.Add($"<a href=\"#plan\">Plan</a></nav>");
        }

        page.Add($"</section>");
        ThresholdsPart.Write(report, page, extras.IsLive);
        SummaryPart.WriteAdvice(extras.IsLive ? [] : OverviewPart.List(report), summary.Notes, page);
    }

    private static void WriteMeta(RunReport report, Markup page, PageExtras extras)
    {
        page.Add($"<p class=\"meta\">");
        if (report.StartTime is { } start)
        {
            var warmUp = WorkText.SayWarmUp(report.WarmUp);
            var gone = report.Drones.Where(drone => drone.Lost).CountBy(drone => WorkText.WasStopped(report, drone) ? "stopped" : "lost");
            var whole = extras is { IsLive: true, Duration: { } planned } ? Figures.Clock(planned) : "load";
            var failed = report.Totals.Failed > 0 ? $", {Figures.Count(report.Totals.Failed)} failed" : "";
            var rate = Figures.Rate(report.Totals.Rate, report.TotalsUnit);
            var noun = report.Totals.Finished == 1 ? "iteration" : "iterations";
            page.Add($"<span><b>{Figures.Clock(report.RunTime)}</b> of {whole}{warmUp}</span>");
            page.Add($"<span><b>{Figures.Count(report.Totals.Finished)}</b> {noun}, {rate}{failed}</span>");
            if (!extras.IsLive && DescribeUnfinished(report.Totals) is { } unfinished)
            {
                page.Add($"<span>{unfinished}</span>");
            }

            foreach (var part in WorkText.ListUncounted(report.Totals))
            {
                page.Add($"<span class=\"is-bad\">{part}</span>");
            }

            if (RequestText.Totals(report) is { } requests)
            {
                page.Add($"<span>{requests}</span>{RequestsPart.ListResponses(RequestText.OfSteps(report))}");
            }

            var without = string.Concat(gone.Select(how => $", {how.Value} {how.Key}"));
            page.Add($"<span>{Figures.Count(report.Places, "drone")}{without}</span>");
            page.Add($"<span>started {start.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC</span>");
        }
        else if (!extras.IsLive)
        {
            page.Add($"<span>the load never began</span>");
            page.Add($"<span>ended {report.EndTime.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC</span>");
        }

        var environment = report.Request?.Fields.GetValueOrDefault("environment", []).FirstOrDefault();
        (string Name, string? Value)[] owners = [("team", report.Team), ("started by", report.StartedBy), ("environment", environment)];
        foreach (var (name, value) in owners.Where(owner => owner.Value is not null))
        {
            page.Add($"<span>{name} <b>{value}</b></span>");
        }

        foreach (var (key, value) in report.Tags)
        {
            if (Uri.TryCreate(value, UriKind.Absolute, out var address) && address.Scheme is "http" or "https")
            {
                page.Add($"<span>{key}: <a href=\"{address.AbsoluteUri}\" rel=\"noreferrer\">{value}</a></span>");
                continue;
            }

            page.Add($"<span>{key}: {value}</span>");
        }

        page.Add($"</p>");
    }

    // Findings count among the finished iterations, the started ones, or all that were due. This says how those add up.
    private static string? DescribeUnfinished(WorkStatistics work)
    {
        var unstarted = work.Dropped + work.Missed;
        var all = Figures.Count(work.Finished + work.Interrupted + unstarted);
        return (work.Interrupted, unstarted) switch
        {
            (0, 0) => null,
            (_, 0) => $"{Figures.Count(work.Interrupted)} more interrupted, of {all} in all",
            (0, _) => $"{Figures.Count(unstarted)} more never started, of {all} in all",
            _ => $"{Figures.Count(work.Interrupted)} more interrupted and {Figures.Count(unstarted)} never started, of {all} in all",
        };
    }

    // The run of a URL is named after its host.
    private static string NameTarget(Uri target, string run) => target.Host == run ? $"on port {target.Port}" : $"on {target.Authority}";
}
