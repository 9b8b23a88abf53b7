using Microsoft.AspNetCore.Http;
using Orca.Analysis.Comparing;
using Orca.Analysis.Experiments;
using Orca.Dashboard.Access;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Compares the ticked runs, as <c>orca compare</c> does.</summary>
internal static class ComparePage
{
    /// <param name="visit">The request.</param>
    /// <param name="runs">Two runs or more, the oldest first.</param>
    public static IResult Show(Visit visit, List<RunReport> runs)
    {
        var (by, baseline, candidate) = Split(runs);
        var comparison = ComparisonJudge.Compare(baseline, candidate);
        var hint =
            runs.Count == 2 ? "For a firmer judgment, run each several times in turn, and tick all those runs." : $"divided by {by}";
        return new PageFrame(visit, comparison.Sentence) { Name = "Comparison" }.Show(page =>
        {
            ExperimentPage.WriteContent(new ComparisonExperimentResult(comparison), page);
            page.Add($"<section><h2>The two builds <small>{hint}</small></h2><div class=\"cols\">");
            WriteSide(visit, "Baseline", baseline, page);
            WriteSide(visit, "New", candidate, page);
            page.Add($"</div></section>");
        });
    }

    /// <summary>Divides runs by the first property that has exactly two values among them. The side of the oldest run is the baseline.</summary>
    public static (string By, List<RunReport> Baseline, List<RunReport> Candidate) Split(List<RunReport> runs)
    {
        List<(string Name, Func<RunReport, object?> Of)> properties =
            [("target", run => run.Target), ("package version", run => run.Packages.FirstOrDefault()?.Version)];
        foreach (var tag in runs.SelectMany(run => run.Tags.Keys).Distinct())
        {
            properties.Add(($"the tag '{tag}'", run => run.Tags.GetValueOrDefault(tag)));
        }

        foreach (var (name, of) in properties)
        {
            if (runs.GroupBy(of).ToList() is [var baseline, var candidate])
            {
                return (name, [.. baseline], [.. candidate]);
            }
        }

        return ("time, so a change of the machines also shows as a difference", runs[..(runs.Count / 2)], runs[(runs.Count / 2)..]);
    }

    private static void WriteSide(Visit visit, string name, List<RunReport> runs, Markup page)
    {
        page.Add($"<div class=\"card\"><h3>{name}</h3>");
        runs.ForEach(run => page.Add($"<p><a href=\"{visit.Root}runs/{Uri.EscapeDataString(run.Identity)}\">{run.RunId}</a> {run.Sentence.Text}</p>"));
        page.Add($"<p>{PageFrame.Part(part => StartDialog.WriteAgain(visit, runs[^1], "Run more of this…", part))}</p></div>");
    }
}
