using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orca.Dashboard.Access;
using Orca.Dashboard.History;
using Orca.Hosting.History;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Writes a row for each test: its latest verdicts, the times of its latest variant, and its last lasting change.</summary>
internal static class TestRows
{
    private const int FailedRank = 1, MostVerdicts = 8, ChartWidth = 120, ChartHeight = 28, ChartMargin = 3;

    public static IResult Show(Visit visit, List<TestNews> tests, Problem? problem) =>
        new PageFrame(visit, "Tests") { Name = "Tests" }.Show(page =>
        {
            page.Add($"<h1 class=\"headline\">{(tests.Count == 0 ? "No runs found." : "Choose a test to see its history.")}</h1>");
            PageFrame.WriteProblem(problem, page);
            Write(visit, tests, int.MaxValue, page);
        });

    /// <summary>Writes the rows. Tests that have become worse, or failed last, come first, and none of them is left out.</summary>
    public static void Write(Visit visit, List<TestNews> tests, int most, Markup page)
    {
        most = Math.Max(most, tests.Count(test => GetRank(test) <= FailedRank));
        page.Add($"<ul class=\"card tests\" id=\"plans\" aria-label=\"Tests\">");
        foreach (var test in tests.OrderBy(GetRank).Take(most))
        {
            WriteRow(visit, test, page);
        }

        if (tests.Count > most)
        {
            page.Add($"<li><a href=\"{visit.Root}history\">Show all {tests.Count} tests</a></li>");
        }

        page.Add($"</ul>");
    }

    // Single runs would push out those that have a trend.
    private static int GetRank(TestNews test) => test switch
    {
        { LastChange.Lead.IsWorse: true } => 0,
        { Variants: [{ Variant.Runs: [{ Summary.Verdict: Results.Verdict.Failed }, ..] }, ..] } => FailedRank,
        { Variants: [{ Variant.Runs.Count: 1 }] } => 3,
        _ => 2,
    };

    private static void WriteRow(Visit visit, TestNews test, Markup page)
    {
        var variant = test.Variants[0].Variant;
        var runs = test.Variants.SelectMany(news => news.Variant.Runs).Distinct().OrderByDescending(run => run.Summary.Time).ToList();
        var variants = test.Variants.Count > 1 ? $" in {test.Variants.Count} variants" : "";
        page.Add($"""
            <li data-key="{runs[0].Test}"><div>
            <h3><a href="{variant.Latest.GetHistoryLink(visit.Root)}">{HistoryPart.BreakAtDots(runs[0].Test)}</a></h3>
            <small>{Figures.Count(runs.Count, "run")}{variants}</small></div><span class="verdicts">
            """);
        foreach (var run in runs.Take(MostVerdicts).Reverse())
        {
            var label = $"{run.Verdict} on {run.SayDay(runs[0])}";
            page.Add($"<a class=\"{run.Verdict}\" href=\"{run.GetLink(visit.Root)}\" title=\"{label}\" aria-label=\"{label}\"></a>");
        }

        var (p99, kind) = variant.Latest.Summary.GetP99();
        page.Add($"</span>");
        DrawTimes(variant, page);
        page.Add($"<small class=\"p99\">last p99 <b>{Figures.Time(p99)}</b>{$" {kind}".TrimEnd()}</small><span class=\"actions\">");
        StartDialog.WriteStart(visit, runs[0], page);
        page.Add($"</span>");
        if (test.LastChange is { } change)
        {
            page.Add($"<a class=\"change {ChangeList.GetTone(change)}\" href=\"{change.First.GetHistoryLink(visit.Root)}\">");
            page.Add($"{ChangeList.Say(change)}</a>");
        }
        else if (test.Variants.Select(news => news.Found?.Problem).OfType<Problem>().FirstOrDefault() is { } problem)
        {
            page.Add($"<p class=\"change invalid\">{problem.What}</p>");
        }

        page.Add($"</li>");
    }

    // The chart begins at zero, so that noise looks small.
    private static void DrawTimes(TestVariant variant, Markup page)
    {
        var runs = new TestHistory(variant, most: RecentChanges.ShownRuns).Compared;
        var times = runs.Select(run => run.Summary.GetP99().Time).OfType<double>().ToList();
        if (times.Count < 2 || times.Max() is not (> 0 and var highest))
        {
            page.Add($"<span class=\"times\"></span>");
            return;
        }

        var points = times.Select((time, i) => string.Create(CultureInfo.InvariantCulture,
            $"{(double)ChartWidth * i / (times.Count - 1):0.#},{ChartHeight - ((ChartHeight - ChartMargin) * time / highest):0.#}"));
        var label = $"The p99 of the last {times.Count} valid runs, from {Figures.Time(times.Min())} to {Figures.Time(highest)}";
        page.Add($"""
            <svg class="times" viewBox="0 0 {ChartWidth} {ChartHeight}" role="img"><title>{label}</title>
            <polyline points="{string.Join(' ', points)}"/></svg>
            """);
    }
}
