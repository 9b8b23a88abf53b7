using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Series;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>Writes a title, a description, and a table for each chart. The script draws the charts.</summary>
internal static class ChartsPart
{
    private const int UsualTargetCharts = 3;

    /// <summary>Writes the charts of the first screen, which lie below each other on one time axis.</summary>
    public static void WriteFirst(RunReport report, Markup page, PageExtras extras)
    {
        page.Add($"<section class=\"card\" id=\"time\" aria-label=\"Over time\"><noscript><p class=\"note\">The charts need JavaScript. The tables contain all metrics of the run, and intervals.csv those of each interval.</p></noscript>");
        page.Add($"<div class=\"tools\"><label>Show <select id=\"scope\"><option value=\"all\">all scenarios</option>");
        foreach (var (i, scenario) in report.Scenarios.Index())
        {
            page.Add($"<option value=\"s{i}\">{scenario.Name}</option>");
        }

        foreach (var group in PageData.Steps(report).GroupBy(step => step.Scenario, StringComparer.Ordinal))
        {
            page.Add($"<optgroup label=\"steps of {group.Key}\">");
            foreach (var (id, _, step) in group)
            {
                page.Add($"<option value=\"{id}\">{step}</option>");
            }

            page.Add($"</optgroup>");
        }

        page.Add($"</select></label>");
        page.Add($"<span class=\"segments\" id=\"base\" role=\"group\" aria-label=\"Which times\">");
        page.Add($"<button type=\"button\" value=\"active\" aria-pressed=\"false\" title=\"Without think time\" hidden>active</button>");
        page.Add($"<button type=\"button\" value=\"response\" aria-pressed=\"true\" title=\"From the intended start, including waiting\">response</button><button type=\"button\" value=\"service\" aria-pressed=\"false\" title=\"From the actual start\">service</button></span>");
        page.Add($"<span class=\"segments\" id=\"scale\" role=\"group\" aria-label=\"Scale of times\"><button type=\"button\" value=\"linear\" aria-pressed=\"true\">linear</button><button type=\"button\" value=\"log\" aria-pressed=\"false\">log</button></span>");
        page.Add($"<button id=\"zoom-out\" type=\"button\" disabled>Whole run</button><span class=\"window\" id=\"window\" role=\"status\"></span></div>");
        Figure(page, "rate", "Load");
        page.AppendMarkup(extras.Steering.Markup);
        Figure(page, "latency", "Response times");
        if (report.Locations is not null)
        {
            SeriesFigure(page, RunSeries.Locations, "Locations");
        }

        var wanted = Math.Max(UsualTargetCharts, PageSeries.ListOwnMetrics(report).Count);
        for (var i = 0; i < Math.Min(PageSeries.CountNames(report).GetValueOrDefault(RunSeries.Target), wanted); i++)
        {
            SeriesFigure(page, RunSeries.Target, "Target", place: i);
        }

        if (RequestsPart.HasAny(report))
        {
            Figure(page, "statuses", "Responses");
        }

        Figure(page, "errors", "Errors");
        page.Add($"<div id=\"strip\" role=\"group\" aria-label=\"Planned stages and events\"></div>");
        page.Add($"<p class=\"note no-print\">Drag across a chart to zoom all charts. Double-click or press 0 to show the whole run. In a selected chart, press ← and → to read values, and + and − to zoom. Select an entry in a legend to show or hide its line.</p></section>");
    }

    public static void WriteOthers(RunReport report, Markup page)
    {
        page.Add($"<section id=\"more\"><h2>More charts</h2><div class=\"charts\">");
        Figure(page, "heat", "Heat map of response times", "number of iterations by response time", isFull: true, new("<span class=\"scale\">few <canvas id=\"heat-scale\" aria-hidden=\"true\"></canvas> many</span>"));
        page.Add($"<div class=\"card spread\"><header><h3>Spread</h3><p>response times of the visible period, with heights on a square root scale</p></header><div id=\"spread\"></div></div>");
        Figure(page, "users", "Virtual users", "at the end of each interval");
        foreach (var group in PageSeries.CountNames(report).Keys.Except([RunSeries.Target, RunSeries.Drones, RunSeries.Locations]))
        {
            SeriesFigure(page, group, char.ToUpperInvariant(group.FirstOrDefault(' ')) + string.Concat(group.Skip(1)), "of all scenarios");
        }

        var drones = report.Drones.Length > PageSeries.MaxDrones
            ? $"the {PageSeries.MaxDrones} of {Figures.Count(report.Drones.Length)} drones with the longest delays"
            : "of each drone";
        SeriesFigure(page, RunSeries.Drones, "Drone health", drones);
        if (RequestsPart.HasAny(report))
        {
            Figure(page, "bytes", "Bytes over HTTP", "sent and received");
        }

        page.Add($"</div></section>");
    }

    /// <summary>
    /// Writes the chart of a group. The script fills its list of names, and first shows the one at <paramref name="place"/>.
    /// </summary>
    private static void SeriesFigure(Markup page, string group, string title, string about = "", int place = 0)
    {
        var (id, names) = (place == 0 ? group : $"{group}-{place}", new Markup());
        names.Add($"""<select id="{id}-series" aria-label="{title}: which series" data-group="{group}" data-place="{place}"></select>""");
        Figure(page, id, title, about, more: new(names.ToString()));
    }

    private static void Figure(Markup page, string id, string title, string about = "", bool isFull = false, Trusted more = default)
    {
        page.Add($"<figure class=\"{Trusted.If(about.Length > 0, "card")}{Trusted.If(isFull, " full")}\" aria-labelledby=\"{id}-title\"><header><h3 id=\"{id}-title\">{title}</h3><p>{about}</p>{new Trusted(more.Markup ?? "")}</header>");
        page.Add($"<div class=\"plot\" id=\"chart-{id}\" tabindex=\"0\" role=\"group\" aria-roledescription=\"chart\" aria-labelledby=\"{id}-title\"></div><p class=\"nothing\" hidden></p><span class=\"said unseen\" aria-live=\"polite\"></span>");
        page.Add($"<details><summary>As a table</summary><div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"{title}, as a table\"></div></details></figure>");
    }
}
