using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>Writes all causes and patterns with their evidence, and what Orca saw inside the target.</summary>
internal static class DiagnosisPart
{
    public static TableSection Section { get; } = new("diagnosis", "Diagnosis", []);

    public static void Write(Diagnosis diagnosis, string title, bool hasCharts, Markup page)
    {
        page.Add($"<section id=\"{Section.Id}\"><h2>{title}</h2><div class=\"stack\">");
        foreach (var cause in diagnosis.Causes)
        {
            Write("Cause", cause, hasCharts, page);
        }

        foreach (var pattern in diagnosis.Patterns)
        {
            Write("Pattern", pattern, hasCharts, page);
        }

        foreach (var profile in diagnosis.Profiles ?? [])
        {
            FlamePart.Write(profile, diagnosis.Causes.FirstOrDefault()?.Kind, page);
        }

        HtmlTable.Write(DiagnosisTables.Splits(diagnosis), page);
        if (diagnosis.Slowest is { } slowest)
        {
            HtmlTable.Write(DiagnosisTables.Waterfall(slowest), page);
        }

        HtmlTable.Write(DiagnosisTables.Watched(diagnosis), page);
        page.Add($"</div></section>");
    }

    /// <summary>Lists the causes for the head of the page. A saturated machine comes last, because it has no line to fix.</summary>
    public static IEnumerable<string> ListCauses(Diagnosis diagnosis) =>
        diagnosis.Causes.OrderBy(cause => !cause.IsOfService).Select((cause, index) => $"{(index == 0 ? "Cause" : "Also")}: {cause.Text}");

    private static void Write(string label, DiagnosisFinding finding, bool hasCharts, Markup page)
    {
        var when = hasCharts && finding.From is { } from ? HtmlTable.PeriodButton(from, finding.To ?? from) : Trusted.None;
        page.Add($"<div class=\"card finding\"><header><h3>{label}: {DiagnosisText.NameKinds(finding.Kind)}</h3>{when}</header>");
        page.Add($"<p>{CodeSpans.ToHtml(finding.Text)}</p><ul>");
        foreach (var sentence in finding.Evidence)
        {
            page.Add($"<li>{CodeSpans.ToHtml(sentence)}</li>");
        }

        page.Add($"</ul></div>");
    }
}
