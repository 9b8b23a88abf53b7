using Orca.Dashboard.Access;
using Orca.Dashboard.History;
using Orca.Hosting.History;
using Orca.Outputs.Views;
using Orca.Plans;
using Orca.Results.Text;

namespace Orca.Dashboard.Pages;

/// <summary>Writes the history: a row for each test, and one page of the rows that the filter leaves.</summary>
internal sealed class HistoryPart(
    Visit visit, IReadOnlyList<HistoryEntry> all, FinishedRuns finished, List<TestNews> tests, DateTimeOffset now)
{
    private const int MostTests = 5;

    private readonly string _plan = visit.Query("plan");
    private readonly PastExperiment? _experiment =
        all.OfType<PastExperiment>().FirstOrDefault(experiment => experiment.Folder == visit.Query("series"));

    public void Write(Markup page)
    {
        var words = visit.Query("q").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var found = (_experiment?.Runs ?? all).Where(row => words.All(word => Matches(row, word))).ToList();
        page.Add($"""
            <section id="history"><div class="title"><h2>History</h2>
            <input type="search" id="filter" data-kept value="{visit.Query("q")}" placeholder="Filter by test, tag, or words"
            aria-label="Filter the history"></div>
            """);
        PageFrame.WriteProblem(finished.Problem, page);
        var matching = tests.Select(test => new TestNews(
            test.Variants.FindAll(news => news.Variant.Runs.Exists(run => words.All(word => Matches(run, word))))));
        TestRows.Write(visit, [.. matching.Where(test => _experiment is null && test.Variants.Count > 0)], MostTests, page);
        page.Add($"<div id=\"past\">");
        if (_plan.Length > 0)
        {
            page.Add($"<p><span>These are the runs of one plan.</span><button type=\"button\" name=\"plan\">Show all plans</button></p>");
        }

        if (_experiment is not null)
        {
            page.Add($"""
                <p id="series"><span><a href="{_experiment.GetLink(visit.Root)}">{_experiment.Sentence}</a></span>
                <button type="button" name="series">Show the whole history</button></p>
                """);
        }

        WriteRuns(_plan.Length == 0 ? found : found.FindAll(row => (row as PastRun)?.Plan == _plan), page);
        WriteGone(page);
        page.Add($"</div></section><div id=\"tray\" data-kept hidden><span role=\"status\"></span><a class=\"button primary\">Compare them</a></div>");
    }

    // The page keeps a tick while a filter hides its row, so it can't tell by itself that the run was deleted.
    private void WriteGone(Markup page)
    {
        var runs = all.OfType<PastRun>().Concat(all.OfType<PastExperiment>().SelectMany(experiment => experiment.Runs));
        foreach (var gone in visit.Context.Request.Query["ticked"].Except(runs.Select(run => run.Reference)))
        {
            page.Add($"<data class=\"gone\" value=\"{gone}\" hidden></data>");
        }
    }

    private static IEnumerable<string> GetTags(IReadOnlyDictionary<string, string>? tags, bool isWhole = false) =>
        tags?.Where(tag => tag.Key != FeedPositions.Name)
            .Select(tag => $"{tag.Key}={(isWhole ? tag.Value : FinishedRun.ShortenHash(tag.Value))}") ?? [];

    // A whole tag must match exactly, so that pr=4 doesn't find pr=41.
    private static bool Matches(string word, IReadOnlyDictionary<string, string>? tags, params string?[] texts)
    {
        var shownAndWhole = GetTags(tags).Concat(GetTags(tags, isWhole: true));
        return word.Contains('=', StringComparison.Ordinal) && !word.EndsWith('=')
            ? shownAndWhole.Any(tag => tag.Split(' ')[0].Equals(word, StringComparison.OrdinalIgnoreCase))
            : shownAndWhole.Concat(texts).Any(text => text?.Contains(word, StringComparison.OrdinalIgnoreCase) == true);
    }

    private static bool Matches(FinishedRun run, string word) => Matches(
        word, run.Summary.Tags, run.Summary.Name, run.Summary.Id, run.Summary.StartedBy, run.Verdict, run.Summary.Sentence,
        run.Summary.Setup?.Endpoint);

    private bool Matches(HistoryEntry run, string word) =>
        Matches(word, run.Head?.Tags, run.Name, run.Head?.RunId, run.Head?.StartedBy, GetWord(run), run.Sentence,
            run.Head?.Setup?.Endpoint, (run as PastExperiment)?.Kind);

    private string GetWord(HistoryEntry row) => row.IsRunning(now) ? "running" : row.Word;

    private void WriteRuns(List<HistoryEntry> runs, Markup page)
    {
        if (runs.Count == 0)
        {
            var none = finished.Runs.Count == 0
                ? "No reports yet. Each run appears here when it ends."
                : "This machine has no reports. Choose a test to see its runs in Elasticsearch.";
            page.Add($"<p><span>{(all.Count == 0 ? none : "No report on this machine matches the filter.")}</span></p>");
            return;
        }

        var first = int.TryParse(visit.Query("skip"), out var skip) ? Math.Clamp(skip, 0, runs.Count - 1) : 0;
        var next = Math.Min(first + HomePage.MostRows, runs.Count);
        HtmlTable.Write(CreateTable(runs[first..next]), page);
        if (next - first < runs.Count)
        {
            page.Add($"""
                <p><span>{first + 1} to {next} of {Figures.Count(runs.Count, "run")}</span>
                <button type="button" name="skip" value="{Math.Max(0, first - HomePage.MostRows)}"{Trusted.If(first == 0, " disabled")}>Newer</button>
                <button type="button" name="skip" value="{next}"{Trusted.If(next == runs.Count, " disabled")}>Older</button></p>
                """);
        }
    }

    private static Cell CreateTick(PastRun run) => Draw(cell => cell.Add($"""
        <input type="checkbox" value="{run.Reference}" aria-label="Compare {run.Folder}"{Trusted.If(run.IsDamaged, " disabled")}>
        """));

    private static Cell CreateP99(PastRun run) => run.Summary?.GetP99() is (var time, { } kind)
        ? Cell.Time(time) with { Html = PageFrame.Part(cell => cell.Add($"{Figures.Time(time)}<br><small>{kind}</small>")) }
        : Cell.Time(run.P99);

    /// <summary>Lets a name such as Acme.Shop.LoadTests wrap between its words.</summary>
    public static Trusted BreakAtDots(string name) => new(Markup.Escape(name).Replace(".", ".<wbr>", StringComparison.Ordinal));

    public static Cell CreateTime(DateTime utc) => Cell.Figure("", null) with
    {
        Html = PageFrame.Part(cell => cell.Add($"<time datetime=\"{utc:O}\">{utc:yyyy-MM-dd HH:mm} UTC</time>")),
    };

    public static Cell Draw(Action<Markup> write) => new("") { Html = PageFrame.Part(write) };

    private Table CreateTable(List<HistoryEntry> rows)
    {
        TableColumn<HistoryEntry>[] columns =
        [
            new("test", row => Draw(cell => WriteName(row, cell))),
            new("what happened", row => Draw(cell => WriteSentence(row, cell))),
            new("started by", row => row.Head?.StartedBy is { } user ? new Cell(user) : null, Priority.Low),
            new("tags", row => string.Join(' ', GetTags(row.Head?.Tags)) is { Length: > 0 } tags ? new Cell(tags) : null, Priority.Low),
            new("p99", row => row is PastRun run ? CreateP99(run) : null, Priority.High),
            new("when", row => CreateTime(row.Time.UtcDateTime)),
            new("compare", row => row is PastRun run ? CreateTick(run) : null),
        ];
        var ofFolder = finished.Runs.Exists(run => run.Report is null) ? "Runs on this machine" : "Runs";
        var title = _experiment is null ? ofFolder : $"The runs of this {_experiment.Kind}";
        return Table.Of(title, rows, columns, row => new() { Key = row.Folder }) with { KeepsOrder = true };
    }

    // All URLs of a host have its name.
    private void WriteName(HistoryEntry row, Markup page)
    {
        page.Add($"<a href=\"{row.GetLink(visit.Root)}\">{BreakAtDots(row.Name ?? row.Folder)}</a>");
        if (row.Head?.Setup?.Endpoint is { } endpoint)
        {
            page.Add($" <small>{endpoint}</small>");
        }
    }

    private void WriteSentence(HistoryEntry row, Markup page)
    {
        var sentence = row switch
        {
            PastExperiment experiment when experiment.IsRunning(now) => $"The {experiment.Kind} is in progress in another process.",
            PastRun when row.IsRunning(now) => $"The run is in progress in another process, for {Figures.Clock(row.Head!.RunTime)} so far.",
            _ => row.Sentence,
        };
        page.Add($"<span class=\"verdict {(row.IsRunning(now) ? "running" : row.Tone)}\">{GetWord(row)}</span>");
        page.Add($"{sentence}");
        if (row is PastExperiment { Runs.Count: > 0 } withRuns)
        {
            var runs = Figures.Count(withRuns.Runs.Count, "run");
            page.Add($"<small><a href=\"{withRuns.GetLinkToRuns(visit.Root)}\">{withRuns.Kind} of {runs}</a></small>");
        }
        else if (row is PastExperiment stored)
        {
            page.Add($"<small>{stored.Kind}</small>");
        }
        else if (_experiment is not null)
        {
            page.Add($"<small>{_experiment.GetPart((PastRun)row)} · {row.Head?.Target?.Authority}</small>");
        }
    }
}
