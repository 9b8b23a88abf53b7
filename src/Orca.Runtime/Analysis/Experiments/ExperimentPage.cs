using Orca.Outputs.Files.Page;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Experiments;

/// <summary>Writes the page of an answer, with the style and the script of a run's page.</summary>
internal static class ExperimentPage
{
    public const string Style = """
        .mark + #theme { margin-left: auto; }
        figure:has(> .drawn) > header { padding-right: 1.25rem; }
        .evidence { display: grid; gap: .75rem; padding: .9rem 1.25rem; border-top: 1px solid var(--line); overflow-wrap: anywhere; }
        .diff pre { margin-top: .25rem; padding-left: 2ch; text-indent: -2ch; color: var(--dim); }
        .diff del { color: var(--bad); background: var(--bad-soft); text-decoration: none; font-weight: 700; }
        .diff ins { color: var(--good); background: var(--good-soft); text-decoration: none; font-weight: 700; }
        .drawn { padding: .9rem 2rem 2.2rem 4.6rem; }
        .drawn svg { display: block; overflow: visible; }
        .drawn text { fill: var(--dim); font-size: 12px; }
        .drawn .called { fill: var(--ink); font-weight: 600; }
        .drawn polyline { fill: none; stroke-width: 1.6; vector-effect: non-scaling-stroke; }
        """;

    public static string Write(ExperimentResult answer)
    {
        var page = new Markup();
        page.Add($"<!doctype html><html lang=\"en\" data-theme=\"light\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">");
        page.Add($"<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; script-src '{new Trusted(PageAssets.ScriptHash)}'; base-uri 'none'; form-action 'none'\">");
        page.Add($"<title>{answer.Summary.Headline}</title><style>{new Trusted(PageAssets.Style + Style)}</style></head><body>");
        page.Add($"<header class=\"bar\"><span class=\"mark\">{new Trusted(Icons.Orca)}<span>Orca</span></span><button id=\"theme\" type=\"button\" aria-pressed=\"false\">Dark</button></header>");
        page.Add($"<main id=\"content\">");
        WriteContent(answer, page);
        page.Add($"</main><script>{new Trusted(PageAssets.Script)}</script></body></html>");
        return page.ToString();
    }

    public static void WriteContent(ExperimentResult answer, Markup page)
    {
        var verdict = answer.BadgeTone switch { Tone.Good => "passed", Tone.Bad => "failed", Tone.Doubtful => "invalid", _ => "aborted" };
        var summary = answer.Summary;
        page.Add($"<section class=\"lead {verdict}\"><p><span class=\"verdict\">{answer.Badge}</span></p>");
        SummaryPart.WriteHead(summary, page);
        page.Add($"<p class=\"meta\">{answer.Scope}</p></section>");
        HtmlTable.Write(answer.Highlights, page, level: 2);
        WriteEvidence(answer, page);
        SummaryPart.WriteAdvice([("Next", summary.Advice)], summary.Notes, page);
        answer.WriteDetails(page);
    }

    private static void WriteEvidence(ExperimentResult answer, Markup page)
    {
        if (answer is { Evidence: [], Diffs: [] })
        {
            return;
        }

        page.Add($"<details class=\"fold\"><summary>{ExperimentResult.EvidenceTitle}</summary><div class=\"evidence\">");
        foreach (var text in answer.Evidence)
        {
            page.Add($"<p>{CodeSpans.ToHtml(text)}</p>");
        }

        foreach (var diff in answer.Diffs)
        {
            diff.Write(page);
        }

        page.Add($"</div></details>");
    }
}
