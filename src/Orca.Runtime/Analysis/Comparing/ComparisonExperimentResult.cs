using System.Collections.Immutable;
using System.Text.Json;
using Orca.Analysis.Experiments;
using Orca.Outputs.Files;
using Orca.Outputs.Views;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Text;
using static Orca.Analysis.Comparing.ComparisonWording;

namespace Orca.Analysis.Comparing;

/// <summary>Shows a comparison.</summary>
internal sealed class ComparisonExperimentResult(RunComparison comparison) : ExperimentResult
{
    private const string UnprovenIncrease = "unproven increase", WithinBounds = "within bounds";
    private const int MostChangedCharts = 6;
    private const int MostPoints = 200;

    public override string Label => comparison switch
    {
        { UnreachedEndpoints: not null, ExitCode: ExitCode.Passed } => "partly compared",
        _ when IsUnproven => UnprovenIncrease,
        { Finding: Finding.SameWork } => HasHook ? WithinBounds : "same counts",
        { Finding: Finding.LessWork } when !HasHook || comparison.Work!.Value.Any(HasGrown) => "lower counts",
        _ => Word(comparison.Finding),
    };

    public override string Badge => comparison switch
    {
        { Finding: Finding.NotJudged or Finding.NotComparable } => Label,
        { ExitCode: ExitCode.Failed } => $"failed: {Label}",
        _ when Summary.Warnings.Count is > 0 and var count => $"passed: {Label}, with {Figures.Count(count, "warning")}",
        _ => $"passed: {Label}",
    };

    public override Tone Tone => comparison.Finding switch
    {
        _ when IsUnproven => Tone.Plain,
        Finding.Same or Finding.SameWork or Finding.AcceptedWork => Tone.Good,
        Finding.CannotTell => Tone.Plain,
        var finding => ToneOf(finding),
    };

    public override string Sentence => comparison.Sentence;

    public override IReadOnlyList<string> Notes => comparison.Notes;

    public override ResultSummary Summary
    {
        get
        {
            var summary = ResultSummary.Of(Sentence, [.. comparison.Warnings.Where(warning => !IsExpected(warning))]);
            var advice = Notes.FirstOrDefault(note => note.StartsWith(CountWording.IfIntended, StringComparison.Ordinal));
            return summary with
            {
                Details = ResultSummary.Remove(summary.Details, Evidence),
                Causes = comparison.Causes,
                Advice = advice,
                Notes = [.. Notes.Except([.. Evidence, .. comparison.Causes, .. comparison.Warnings]).Where(note => note != advice)],
            };
        }
    }

    // The only change is the headline itself.
    public override IReadOnlyList<string> Evidence =>
        [.. CountWording.ListChanges(comparison.Work ?? []).Where(change => !Sentence.StartsWith(change, StringComparison.Ordinal))];

    public override IReadOnlyList<TextDiff> Diffs =>
        [.. (comparison.ChangedSql ?? []).Select(change => new TextDiff(SqlChanges.Title(change), SqlChanges.ToDiff(change)))];

    public override string Scope => $"Baseline: {Describe(comparison.Baseline)}. New: {Describe(comparison.Candidate)}.";

    public override string JsonName => "comparison.json";

    public override string Title => comparison.Candidate.Concat(comparison.Baseline).FirstOrDefault()?.Name ?? "comparison";

    public override IReadOnlyList<JUnitCase> Cases =>
    [
        CreateWhole("the comparison as a whole", comparison.ExitCode),
        .. (comparison.Work ?? []).Select(ToCase),
        .. ListRows().Select(named => ToCase(named.Name, named.Row)),
    ];

    // An endpoint's first row is its gravest, and the cause of the others.
    public override Table Highlights
    {
        get
        {
            if (comparison.ExitCode != ExitCode.Failed)
            {
                var changed = WorkRows.Where(HasChanged).DistinctBy(row => (row.Name, row.Finding));
                return CreateTable(comparison.Work is null ? "Findings" : "What changed", TimeRows, changed);
            }

            var times = TimeRows.Where(row => ToneOf(row.Figure.Finding) == Tone.Bad);
            var work = WorkRows.Where(row => row.Finding == Finding.MoreWork).DistinctBy(row => row.Name);
            var table = CreateTable("What failed", times, work);

            // The mark replaces the finding, which leaves room for the code.
            var rows = table.Rows.Select(row => row with { Mark = Tone.Bad, Cells = [.. row.Cells[..^2], null, row.Cells[^1]] });
            return table with { Rows = [.. rows] };
        }
    }

    public override Table Table => CreateTable("All findings", TimeRows, WorkRows);

    // The gravest findings come first. Beside the work, only the times and failures that have changed are news.
    private IEnumerable<(string Name, ComparedFigure Figure)> TimeRows => ListRows()
        .Where(named => comparison.Work is null || named.Row.Finding > Finding.CannotTell)
        .OrderByDescending(named => named.Row.Finding).Select(named => (named.Name, named.Row.Decisive));

    private IEnumerable<ComparedWork> WorkRows => (comparison.Work ?? []).Where(IsWorthShowing).OrderByDescending(HasChanged);

    private HashSet<string> Thinking { get; } = Subject.FindThinking([.. comparison.Baseline, .. comparison.Candidate]);

    private string Active => Thinking.Count > 0 ? "active." : "";

    public override string ToJson() => JsonSerializer.Serialize(comparison, ExperimentJson.Readable.RunComparison);

    public override void WriteDetails(Markup page)
    {
        if (comparison.Rows.IsEmpty)
        {
            return;
        }

        if (Table.Rows.Length > Highlights.Rows.Length)
        {
            HtmlTable.Write(Table with { IsFolded = true }, page);
        }

        ComparedProfiles.WriteGraphs(comparison, page);
        page.Add($"<section><h2>All runs over each other</h2><div class=\"charts\">");
        foreach (var row in comparison.Rows.Where(row => row is { Finding: Finding.Slower or Finding.Faster } && HasOwnChart(row)).OrderByDescending(row => row.Decisive.Change).Take(MostChangedCharts))
        {
            var isActive = row.Kind == Subject.ScenarioKind && Thinking.Contains(row.Name);
            var subject = new Subject(row.Kind, row.Scenario, row.Name) { IsActive = isActive };
            var percentile = Percentile.All.Single(known => subject.NameOf(known) == row.Decisive.Name);
            var title = $"{row.Decisive.Name} of {Name(comparison, row)}";
            WriteChart(page, title, Figures.Time, interval => Read(percentile, subject.TimesIn(interval)));
        }

        foreach (var percentile in Percentile.All[..2])
        {
            var title = $"{Active}{percentile.Name} of all scenarios";
            WriteChart(page, title, Figures.Time, interval => Read(percentile, TimesOf(interval.Total)));
        }

        WriteChart(page, "Finished iterations", Figures.Rate, interval => interval.Total.Rate);
        WriteChart(page, "Failures", Figures.Rate, interval => Math.Max(interval.Total.Failed, interval.Total.Http?.Failed ?? 0) / interval.Seconds);
        page.Add($"</div></section>");
        var figures = ListRows().SelectMany(named => named.Row.Figures.Select(figure => (named.Name, figure)));
        HtmlTable.Write(CreateTable("All metrics", figures) with { IsFolded = true }, page);
        HtmlTable.Write(ListRuns() with { IsFolded = true }, page);
    }

    private static JUnitCase ToCase(string name, ComparedRow row)
    {
        var figure = row.Decisive;
        var text = $"{Name(figure)} went from {Value(figure, figure.Baseline)} to {Value(figure, figure.Candidate)}.";
        var result = ToneOf(row.Finding) == Tone.Bad ? JUnitCase.Failure : null;
        return new(name) { Group = $"{row.Kind}s", Result = result, Type = Word(row.Finding), Message = text, Lines = [text] };
    }

    private static JUnitCase ToCase(ComparedWork row) => new($"{row.Name} {CountLimits.NameOf(row.Kind)}")
    {
        Group = "work",
        Result = row.Finding switch { Finding.MoreWork => JUnitCase.Failure, Finding.NotComparable => JUnitCase.Error, _ => null },
        Type = Word(row.Finding),
        Message = row.Text,
        Lines = [row.Text],
    };

    private static TableRow ToRow(ComparedWork row)
    {
        var (before, after) = CountWording.Round(row.Baseline, row.Candidate);
        var change = before > 0 ? (after / before) - 1 : (double?)null;
        return new()
        {
            Cells =
            [
                row.Name, CountLimits.NameOf(row.Kind),
                CountTables.ToCell(row.Kind, before), CountTables.ToCell(row.Kind, after),
                change is null ? null : Cell.Figure(Signed(change), change), null,
                new(WordOf(row), ToneOf(row.Finding)),
                row.Cause?.Method is { } method ? new(CountText.LineOf(method)) { Html = new(Markup.Escape(method)) } : null,
            ],
        };
    }

    private bool IsUnproven => comparison is { Finding: Finding.SameWork, Work: { } rows } && rows.Any(row => row.IsUnproven);

    // Other SQL is no surprise on endpoints whose lower or accepted counts are the result.
    private bool IsExpected(string warning) => comparison.ChangedSql is { } sql && warning == SqlChanges.Summarize(sql)
        && sql.SelectMany(change => change.Endpoints).All(name => WorkRows.Any(row => row.Name == name && row.Finding > Finding.SameWork));

    private bool HasHook => comparison.Baseline.Concat(comparison.Candidate).All(run => run.Work is { HasHook: true });

    // Equal builds differ by less than a tenth.
    private static bool HasGrown(ComparedWork row) => row.Candidate > 1.1 * row.Baseline;

    private static bool HasChanged(ComparedWork row) => row.Finding > Finding.SameWork || row.IsUnproven || HasGrown(row);

    private static bool IsWorthShowing(ComparedWork row) => row.Baseline + row.Candidate > 0
        && (HasGrown(row) || row is not { Kind: Plans.WorkKind.Scans or Plans.WorkKind.Sent, Finding: Finding.SameWork });

    private static string WordOf(ComparedWork row) => row switch
    {
        { IsUnproven: true } => UnprovenIncrease,
        { Finding: Finding.SameWork, Kind: Plans.WorkKind.Scans } => row.Candidate > row.Baseline ? "may read more" : "no lost index",
        { Finding: Finding.SameWork } when CountKind.Basic.Contains(row.Kind) && row.Candidate < 0.9 * row.Baseline => "unproven fall",
        { Finding: Finding.SameWork } when row.Candidate > CountKind.Of(row.Kind).Bound?.Factor * row.Baseline => "small amount",
        { Finding: Finding.SameWork } => CountKind.Costs.Contains(row.Kind) ? WithinBounds : "same",
        { Finding: Finding.NotJudged } => "not compared",
        _ => Word(row.Finding),
    };

    private static Tone ToneOf(Finding finding) => finding switch
    {
        Finding.Slower or Finding.MoreFailures or Finding.MoreWork => Tone.Bad,
        Finding.CannotTell or Finding.NotComparable => Tone.Doubtful,
        Finding.Faster or Finding.LessWork => Tone.Good,
        _ => Tone.Plain,
    };

    private static string Describe(ImmutableArray<RunReport> runs) =>
        Figures.Count(runs.Length, "run") + (runs.Select(run => run.Plan.Target()).Distinct().ToList() is [{ Length: > 0 } target] ? $" on {target}" : "");

    private static double? Read(Percentile percentile, TimeStatistics? times) => times is null ? null : percentile.Of(times);

    private TimeStatistics? TimesOf(IntervalFigures figures) => (Thinking.Count > 0 ? figures.Active : null) ?? figures.Response;

    // Intervals have no endpoints, and an only scenario is in the charts of all.
    private bool HasOwnChart(ComparedRow row) => row.Kind == Subject.StepKind || (row.Kind == Subject.ScenarioKind && comparison.Baseline[0].Scenarios.Length > 1);

    /// <summary>Names the rows. A step and an endpoint with the same requests are one row: that with the graver finding.</summary>
    private IEnumerable<(string Name, ComparedRow Row)> ListRows()
    {
        RunReport[] runs = [.. comparison.Baseline, .. comparison.Candidate];
        var steps = Subject.FindStepsOfEndpoints([.. runs.Select(RenamedEndpoints.For(runs))]);
        foreach (var alike in comparison.Rows.GroupBy(row => steps.GetValueOrDefault(SubjectOf(row), SubjectOf(row))))
        {
            var (first, last) = (alike.First(), alike.Last());
            var name = Name(comparison, first) + (first.Name == last.Name ? "" : $" ({last.Name})");
            yield return (name, first.Finding > last.Finding ? first : last);
        }

        static Subject SubjectOf(ComparedRow row) => new(row.Kind, row.Scenario, row.Name);
    }

    private Table CreateTable(string title, IEnumerable<(string Name, ComparedFigure Figure)> times, IEnumerable<ComparedWork> work)
    {
        var table = CreateTable(title, times);
        return table with { Rows = [.. table.Rows, .. work.Select(ToRow)] };
    }

    private Table CreateTable(string title, IEnumerable<(string Name, ComparedFigure Figure)> rows) => Table.Of(title, rows,
    [
        new("name", row => row.Name),
        new("metric", row => Name(row.Figure)),
        new("baseline", row => Cell.Figure(Value(row.Figure, row.Figure.Baseline), row.Figure.Baseline), Priority.High),
        new("new", row => Cell.Figure(Value(row.Figure, row.Figure.Candidate), row.Figure.Candidate), Priority.High),
        new("change", row => row.Figure.Change is { } change ? Cell.Figure(Signed(change), change) : null,
            comparison.Work is null ? Priority.Always : Priority.PageOnly),
        new("interval", row => Interval(row.Figure) is { } interval ? Cell.Figure(interval, row.Figure.Low) : null, Priority.Low),
        new("finding", row => Word(row.Figure, comparison.Tolerance) is [_, ..] word ? new(word, ToneOf(row.Figure.Finding)) : null),
        new("where", _ => null),
    ]);

    private Table ListRuns()
    {
        var runs = comparison.Baseline.Select(run => (Side: "baseline", Run: run))
            .Concat(comparison.Candidate.Select(run => (Side: "new", Run: run)));
        return Table.Of("All runs", runs.OrderBy(row => row.Run.EndTime),
        [
            new("run", row => row.Run.RunId),
            new("iterations", row => Cell.Count(row.Run.Totals.Finished), Priority.Low),
            new("failed", row => Cell.Failures(row.Run.Totals.Failed), Priority.High),
            new($"{Active}p50", row => Time(row.Run.Totals, times => times.P50, 50), Priority.Low),
            new($"{Active}p95", row => Time(row.Run.Totals, times => times.P95, 95)),
            new($"{Active}p99", row => Time(row.Run.Totals, times => times.P99, 99), Priority.High),
            new("build", row => row.Side),
        ]);

        Cell Time(WorkStatistics work, Func<TimeStatistics, double?> read, double percentile)
        {
            var times = Thinking.Count > 0 ? work.Active : work.Response;
            return Cell.Percentile(times is null ? null : read(times), percentile, work.KnownPercentile);
        }
    }

    private void WriteChart(Markup page, string title, Func<double, string> format, Func<RunInterval, double?> read)
    {
        ChartLine[] lines =
        [
            .. comparison.Baseline.Select(run => new ChartLine("baseline", "p50", ReadPoints(run, read)) { IsDashed = true }),
            .. comparison.Candidate.Select(run => new ChartLine("new", "p95", ReadPoints(run, read))),
        ];
        var points = lines.SelectMany(line => line.Points).ToList();
        new Chart(title, ChartAxis.Linear(points.Select(point => point.X), seconds => Figures.Clock(TimeSpan.FromSeconds(seconds))), ChartAxis.Linear(points.Select(point => point.Y), format), lines).Write(page);
    }

    // A short last interval would look like a sudden drop. Of a long run, the peaks remain.
    private static List<(double X, double Y)> ReadPoints(RunReport run, Func<RunInterval, double?> read) =>
    [
        .. run.Intervals.Where(interval => !interval.Correction && (interval.Number == 0 || interval.To - interval.From >= run.Interval / 2) && read(interval) is not null)
            .Select(interval => (X: (interval.From.TotalSeconds + interval.To.TotalSeconds) / 2, Y: read(interval)!.Value)).Chunk(1 + (run.Intervals.Length / MostPoints)).Select(near => near.MaxBy(point => point.Y)),
    ];
}
