using Microsoft.AspNetCore.Http;
using Orca.Analysis.Trends;
using Orca.Dashboard.Access;
using Orca.Hosting.History;
using Orca.Outputs.Views;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Shows the stored figures of a run whose report is on another machine.</summary>
internal static class StoredRunPage
{
    public const string UncertainNote = "? The true value could be higher, because work or counts are missing.";

    public static IResult Show(Visit visit, FinishedRun run, List<FinalFigures> figures, Problem? problem) =>
        new PageFrame(visit, $"{run.Summary.Name}: {run.Verdict}") { Name = run.Summary.Id }.Show(page =>
        {
            WriteHead(visit, run, page);
            PageFrame.WriteProblem(problem, page);
            var withScenario = FigureNames.HasSeveralScenarios(figures);
            foreach (var kind in figures.GroupBy(subject => subject.Kind).OrderBy(kind => FigureNames.GetRank(kind.Key)))
            {
                HtmlTable.Write(CreateTable(kind, withScenario), page, level: 2);
            }
        });

    private static void WriteHead(Visit visit, FinishedRun run, Markup page)
    {
        var summary = run.Summary;
        page.Add($"""
            <section class="lead {run.Verdict}" id="stored"><p><span class="verdict">{run.State}</span> {summary.Name}</p>
            <div class="actions">{PageFrame.Part(actions => DeleteDialog.WriteButton(visit, summary.Identity, actions))}</div>
            <h1>{(summary.Sentence.Length > 0 ? summary.Sentence : $"Run {summary.Id}")}</h1>
            <p class="meta"><span>started <b>{HistoryPart.CreateTime(summary.Time.UtcDateTime).Html ?? Trusted.None}</b></span>
            """);
        (string Name, string? Value)[] facts =
            [("team", summary.Team), ("by", summary.StartedBy), ("target", summary.Target),
                .. summary.Tags.Select(tag => (tag.Key, tag.Value))];
        foreach (var (name, value) in facts.Where(fact => fact.Value is not null))
        {
            page.Add($"<span>{name} <b>{value}</b></span>");
        }

        page.Add($"""
            </p><p>The report isn't on this machine, so these are the metrics in Elasticsearch.
            <a href="{run.GetHistoryLink(visit.Root)}">Show the test's history</a></p></section>
            """);
    }

    private static Table CreateTable(IGrouping<string, FinalFigures> kind, bool withScenario)
    {
        var table = Table.Of(FigureNames.GetHeading(kind.Key), kind,
        [
            new(kind.Key, subject => FigureNames.GetTitle(subject, withScenario)),
            new("result", subject => subject.Result is { } result ? new(result, result == "failed" ? Tone.Bad : Tone.Plain) : null),
            .. kind.SelectMany(subject => subject.Values.Keys).Distinct().Select(CreateColumn),
        ]);
        return table with { Notes = [new(kind.Any(subject => subject.Uncertain is not null) ? UncertainNote : null)] };
    }

    private static TableColumn<FinalFigures> CreateColumn(string name)
    {
        var priority = FigureNames.GetStatistic(name) is "p95_ms" or "failed" or "value" ? Priority.Always : Priority.Low;
        return new(FigureNames.GetLabel(name), Read, priority);

        Cell Read(FinalFigures subject)
        {
            var cell = Cell.InUnit(FigureNames.GetValue(subject, name), FigureNames.GetUnit(subject, name));
            return subject.IsUncertain(name) ? cell with { Text = $"{cell.Text}?" } : cell;
        }
    }
}
