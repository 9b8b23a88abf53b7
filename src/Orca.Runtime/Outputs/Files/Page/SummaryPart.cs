using System.Text.RegularExpressions;
using Orca.Outputs.Views;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>Writes a <see cref="ResultSummary"/> on the page of any result.</summary>
internal static partial class SummaryPart
{
    private const int MostUnfoldedWarnings = 5, MostWindows = 4;

    /// <summary>Writes what stands on the verdict's color: the headline, its causes and details, and the warnings.</summary>
    public static void WriteHead(ResultSummary summary, Markup page)
    {
        page.Add($"<h1>{SpaceBeforeUnit().Replace(summary.Headline, "\u00A0")}</h1>");
        if (summary.Details.Length > 0)
        {
            page.Add($"<p>{CodeSpans.ToHtml(summary.Details)}</p>");
        }

        foreach (var cause in summary.Causes)
        {
            var label = CauseLabel().Match(cause).Value;
            page.Add($"<p class=\"cause\"><b>{label}</b>{CodeSpans.ToHtml(cause[label.Length..])}</p>");
        }

        WriteWarnings([.. summary.Warnings.Take(MostUnfoldedWarnings)], page);
        if (summary.Warnings.Skip(MostUnfoldedWarnings).ToList() is [_, ..] folded)
        {
            page.Add($"<details><summary>{Figures.Count(folded.Count, "more warning")}</summary>");
            WriteWarnings(folded, page);
            page.Add($"</details>");
        }
    }

    /// <summary>Writes what follows the table of what failed: labeled lines, such as the next step, and the notes.</summary>
    public static void WriteAdvice(IEnumerable<(string Label, string? Text)> lines, IReadOnlyList<string> notes, Markup page)
    {
        var shown = lines.Where(line => line.Text is not null).ToList();
        if (shown.Count + notes.Count == 0)
        {
            return;
        }

        page.Add($"<dl class=\"overview\">");
        foreach (var (label, text) in shown)
        {
            page.Add($"<dt>{label}</dt><dd>{CodeSpans.ToHtml(text!)}</dd>");
        }

        foreach (var (index, note) in notes.Index())
        {
            page.Add($"{Trusted.If(index == 0, "<dt>Notes</dt>")}<dd class=\"note\">{CodeSpans.ToHtml(note)}</dd>");
        }

        page.Add($"</dl>");
    }

    private static void WriteWarnings(List<ResultWarning> warnings, Markup page)
    {
        if (warnings is [])
        {
            return;
        }

        page.Add($"<ul class=\"warnings\" aria-label=\"Warnings\">");
        foreach (var warning in warnings)
        {
            var (first, others) = Headline.SplitFirstSentence(warning.Text);
            page.Add($"<li>{CodeSpans.ToHtml(first)} <small>{CodeSpans.ToHtml(others)}</small> {WriteWindows(warning)}</li>");
        }

        page.Add($"</ul>");
    }

    private static Trusted WriteWindows(ResultWarning warning)
    {
        var more = warning.Windows.Length > MostWindows ? $" <small>and {warning.Windows.Length - MostWindows} more</small>" : "";
        var buttons = warning.Windows.Take(MostWindows).Select(window => HtmlTable.PeriodButton(window.From, window.To).Markup);
        return new(string.Join(' ', buttons) + more);
    }

    [GeneratedRegex(@"(?<=\d) (?=[µm]?s\b|[kMG]?B\b)")]
    private static partial Regex SpaceBeforeUnit();

    [GeneratedRegex("^(?:Cause|Also)[^:]{0,30}:")]
    private static partial Regex CauseLabel();
}
