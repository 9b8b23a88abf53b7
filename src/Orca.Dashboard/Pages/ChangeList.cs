using Orca.Analysis.Trends;
using Orca.Dashboard.Access;
using Orca.Hosting.History;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Writes the lasting changes of a test.</summary>
internal static class ChangeList
{
    private const int MostUnfolded = 5;

    /// <summary>Writes the card with which a test's history begins.</summary>
    public static void Write(Visit visit, TestHistory history, HistoryChanges found, Markup page)
    {
        page.Add($"<section class=\"card\" id=\"changes\"><h2>{found.Sentence}</h2>");
        WriteRange(0, MostUnfolded);
        if (found.Changes.Count > MostUnfolded)
        {
            page.Add($"<details><summary>{Figures.Count(found.Changes.Count - MostUnfolded, "earlier change")}</summary>");
            WriteRange(MostUnfolded, found.Changes.Count);
            page.Add($"</details>");
        }

        page.Add($"</section>");

        void WriteRange(int from, int to)
        {
            var link = $"{history.Variant.Latest.GetHistoryLink(visit.Root)}&branch={Uri.EscapeDataString(history.Branch ?? "")}";
            foreach (var (number, change) in found.Changes.Index().Take(from..to))
            {
                var chart = $"{link}&skip={history.Skipped}&figure={FigureNames.GetStatistic(change.Lead.Metric)}#change-{number}";
                page.Add($"""
                    <div class="change {GetTone(change)}"><p>{Say(change)}</p><small>{string.Join(' ', change.ListDetails())}</small>
                    <small><a href="{chart}">Chart</a> · <a href="{change.LastBefore.GetLink(visit.Root)}">Last run before</a> ·
                    <a href="{change.First.GetLink(visit.Root)}">First run after</a></small></div>
                    """);
            }
        }
    }

    public static string GetTone(HistoryChange change) => change.Lead.IsWorse ? "failed" : "passed";

    /// <summary>Returns the change's sentence, whose day the browser shows in its time zone.</summary>
    public static Trusted Say(HistoryChange change) => PageFrame.Part(text => text.Add($"""
        <b>{change.Headline}</b> on <time data-day datetime="{change.First.Summary.Time.UtcDateTime:O}">{change.Day}</time>:
        {change.Size}, {change.Commits}.
        <small>{change.Suspect}</small>
        """));
}
