using System.Text.RegularExpressions;
using Orca.Results.Files.Page;
using Orca.Results.Text;
using Orca.Results.Views;

namespace Orca.Results.Answers;

/// <summary>Writes the page of an answer, with the style and the script of a run's page.</summary>
internal static partial class AnswerPage
{
    public const string Style = """
        .mark + #theme { margin-left: auto; }
        figure:has(> .drawn) > header { padding-right: 1.25rem; }
        .diff { background: var(--card); padding: .5rem .75rem; border-radius: 4px; }
        .diff code { display: block; margin-top: .25rem; font: .85rem/1.4 var(--mono); overflow-wrap: anywhere; }
        .diff .removed { color: var(--bad); }
        .diff .added { color: var(--good); }
        .drawn { padding: .9rem 2rem 2.2rem 4.6rem; }
        .drawn svg { display: block; overflow: visible; }
        .drawn text { fill: var(--dim); font-size: 12px; }
        .drawn .called { fill: var(--ink); font-weight: 600; }
        .drawn polyline { fill: none; stroke-width: 1.6; vector-effect: non-scaling-stroke; }
        """;

    public static string Write(Answer answer)
    {
        var page = new Markup();
        page.Add($"<!doctype html><html lang=\"en\" data-theme=\"light\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">");
        page.Add($"<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; script-src '{new Trusted(PageAssets.ScriptHash)}'; base-uri 'none'; form-action 'none'\">");
        page.Add($"<title>{answer.Sentence}</title><style>{new Trusted(PageAssets.Style + Style)}</style></head><body>");
        page.Add($"<header class=\"bar\"><span class=\"mark\">{new Trusted(Icons.Orca)}<span>Orca</span></span><button id=\"theme\" type=\"button\" aria-pressed=\"false\">Dark</button></header>");
        page.Add($"<main id=\"content\">");
        WriteContent(answer, page);
        page.Add($"</main><script>{new Trusted(PageAssets.Script)}</script></body></html>");
        return page.ToString();
    }

    public static void WriteContent(Answer answer, Markup page)
    {
        var verdict = answer.Tone switch { Tone.Good => "passed", Tone.Bad => "failed", Tone.Doubtful => "invalid", _ => "aborted" };
        var headline = SpaceBeforeUnit().Replace(answer.Sentence, "\u00A0");
        page.Add($"<section class=\"lead {verdict}\"><p><span class=\"verdict\">{answer.Label}</span></p><h1>{headline}</h1>");
        WriteDiffs([.. answer.Diffs], page);
        foreach (var note in answer.Notes)
        {
            page.Add($"<p>{note}</p>");
        }

        page.Add($"<p class=\"meta\">{answer.Scope}</p></section>");
        answer.WriteDetails(page);
    }

    private static void WriteDiffs(List<TextDiff> diffs, Markup page)
    {
        var shown = Math.Min(diffs.Count, TextDiff.MostUnfolded);
        diffs[..shown].ForEach(diff => diff.Write(page));
        if (diffs.Count > shown)
        {
            page.Add($"<details><summary>{Figures.Count(diffs.Count - shown, "more change")} of SQL</summary>");
            diffs[shown..].ForEach(diff => diff.Write(page));
            page.Add($"</details>");
        }
    }

    [GeneratedRegex(@"(?<=\d) (?=[µm]?s\b|[kMG]?B\b)")]
    private static partial Regex SpaceBeforeUnit();
}
