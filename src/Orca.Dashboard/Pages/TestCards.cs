using Microsoft.AspNetCore.Http;
using Orca.Dashboard.Access;
using Orca.Dashboard.History;
using Orca.Hosting.History;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Writes a link to the history of each test, for each of its loads and targets.</summary>
internal static class TestCards
{
    public static IResult Show(Visit visit, FinishedRuns all) => new PageFrame(visit, "Tests") { Name = "Tests" }.Show(page =>
    {
        page.Add($"<h1 class=\"headline\">{(all.Runs.Count == 0 ? "No runs found." : "Choose a test to see its history.")}</h1>");
        PageFrame.WriteProblem(all.Problem, page);
        Write(visit, all.Runs, int.MaxValue, page);
    });

    public static void Write(Visit visit, IEnumerable<FinishedRun> runs, int most, Markup page)
    {
        // Tests with one run would push out those that have a trend.
        var groups = runs.GroupBy(run => run.Summary.Name).SelectMany(TestHistory.GroupByLoad)
            .OrderBy(group => group.Runs.Count == 1).ThenByDescending(group => group.Latest.Summary.Time).ToList();
        page.Add($"<nav class=\"plans\" id=\"plans\" aria-label=\"The history of each test\">");
        foreach (var group in groups.Take(most))
        {
            var latest = group.Latest.Summary;
            var times = latest.ActiveP99 is null ? "" : $" {WorkText.WithoutThinking}";
            var link = group.Latest.GetHistoryLink(visit.Root);
            page.Add($"""
                <a class="card" href="{link}" data-key="{link}"><span>{latest.Name}</span>
                <em class="{group.Latest.Verdict}">{group.Latest.Verdict}</em>
                <small>{Describe(group)}</small>
                <small>last p99 <b>{Figures.Time(latest.ActiveP99 ?? latest.ResponseP99)}</b>{times}</small>
                <u>Charts over time</u></a>
                """);
        }

        if (groups.Count > most)
        {
            page.Add($"<a class=\"full\" href=\"{visit.Root}history\">Show all tests</a>");
        }

        page.Add($"</nav>");
    }

    /// <summary>Such as <c>30 runs · plan 3fa2 · 100/s · https://shop.example</c>.</summary>
    public static string Describe(RunGroup group)
    {
        var latest = group.Latest.Summary;
        var typical = group.Runs.Find(run => run.Flaw is null)?.Summary ?? latest;
        var plan = latest.Fingerprint is { Length: > 4 } hash ? $"plan {hash[..4]}" : null;
        var rate = typical.Rate is { } known ? Figures.Rate(Math.Round(known, 1)) : null;
        return string.Join(" · ", new[] { Figures.Count(group.Runs.Count, "run"), plan, rate, latest.Target }.OfType<string>());
    }
}
