using System.Text.Json;
using Orca.Analysis.Experiments;
using Orca.Outputs.Files;
using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Leaks;

/// <summary>Shows the result of a leak test.</summary>
internal sealed class LeakExperimentResult(LeakReport report) : ExperimentResult
{
    public override string Label => LeakWording.Word(report.Result);

    public override string Badge => report.Result == LeakResult.Leaks ? $"failed: {Label}" : Label;

    public override Tone Tone => report.Result switch { LeakResult.NoLeak => Tone.Good, LeakResult.Leaks => Tone.Bad, _ => Tone.Doubtful };

    public override string Sentence => report.Sentence;

    public override IReadOnlyList<string> Notes => report.Notes;

    public override string Scope =>
        $"{Figures.Count(report.Rounds.Length, "round")} of '{report.Name}', against {string.Join(", ", report.Services)}.";

    // The first of the other notes supports the headline.
    public override ResultSummary Summary
    {
        get
        {
            var others = Notes.Except(report.Warnings).Where(note => note != report.Advice).ToList();
            var summary = ResultSummary.Of($"{Sentence} {others.FirstOrDefault()}", report.Warnings);
            return summary with { Advice = report.Advice, Notes = [.. others.Skip(1)] };
        }
    }

    public override Table Highlights => report.Kept.IsEmpty ? base.Highlights : Table;

    public override string JsonName => "leaks.json";

    public override string Title => report.Name;

    public override IReadOnlyList<JUnitCase> Cases => [CreateWhole("the test for leaks", report.ExitCode)];

    public override Table Table => report.Kept.IsEmpty ? RoundsTable : Table.Of("What grew between the snapshots", report.Kept,
    [
        new("type", kept => TypeNames.Shorten(kept.Type)),
        new("retained by", kept => kept.Holder ?? "no single object"),
        new("more objects", kept => Cell.Count(kept.Count)),
        new("requests sent", kept => Cell.Count(kept.Requests), Priority.Low),
        new("for each request", kept => Size((double)kept.Bytes / kept.Requests)),
    ]);

    private Table RoundsTable => Table.Of("Rounds", report.Rounds.Index().ToList(),
    [
        new("round", round => Name(round.Item.Kind)),
        new("requests", round => Cell.Count(round.Item.Requests)),
        new("managed heap", round => Size(round.Item.HeapBytes)),
        new("kept for each request", round =>
            Size(round.Item.Kind == LeakRoundKind.Load ? Growth.Of([report.Rounds[round.Index - 1], round.Item]) : null)),
        new("native memory", round => Size(round.Item.NativeBytes), Priority.Low),
    ]);

    public static string Name(LeakRoundKind kind) => kind switch
    {
        LeakRoundKind.WarmUp => "warm-up",
        LeakRoundKind.Load => "load",
        _ => "after idle",
    };

    public override string ToJson() => JsonSerializer.Serialize(report, ExperimentJson.Readable.LeakReport);

    public override void WriteDetails(Markup page)
    {
        if (report.Rounds.IsEmpty)
        {
            return;
        }

        page.Add($"<section><h2 class=\"unseen\">Chart</h2>");
        WriteChart("Managed heap", round => round.HeapBytes, Growth.Least, page);
        if (report.Result == LeakResult.NativeGrowth)
        {
            WriteChart("Native memory", round => round.NativeBytes.GetValueOrDefault(), Growth.LeastNative, page);
        }

        page.Add($"</section>");
        HtmlTable.Write(RoundsTable, page, level: 2);
    }

    private static Cell Size(double? bytes) => Cell.Figure(bytes is { } known ? LeakWording.Size(known) : "–", bytes);

    // A leak is small beside the whole heap, so the chart begins at the lowest point.
    private void WriteChart(string what, Func<LeakRound, long> read, int least, Markup page)
    {
        var lowest = report.Rounds.Min(read);
        var (unit, unitName) = report.Rounds.Max(read) - lowest < 4_000_000 ? (1e3, "kB") : (1e6, "MB");
        var sent = 0.0;
        var points = report.Rounds.Select(round => (round.Kind, X: sent += round.Requests, Y: (read(round) - lowest) / unit)).ToList();
        var (_, x, y) = points.FindLast(point => point.Kind == LeakRoundKind.WarmUp);
        var limit = y + ((sent - x) * least / unit);
        ChartLine[] lines =
        [
            new("", "faint", [.. points.Select(point => (point.X, point.Y))]),
            new($"limit: {LeakWording.Size(least)} for each request", "warn", [(x, y), (sent, limit)]) { IsDashed = true },
            Mark(LeakRoundKind.WarmUp, "dim", "○"),
            Mark(LeakRoundKind.Load, Tone switch { Tone.Good => "good", Tone.Bad => "bad", _ => "ink" }, "●"),
            Mark(LeakRoundKind.AfterRest, "ink", "◇"),
        ];
        new Chart(
            $"{what} above {LeakWording.Size(lowest)}, by the number of requests",
            ChartAxis.Linear([sent], Figures.Number),
            ChartAxis.Linear(lines.SelectMany(line => line.Points).Select(point => point.Y), size => $"{Figures.Number(size)} {unitName}"),
            lines)
        { Height = 260 }.Write(page);

        ChartLine Mark(LeakRoundKind kind, string color, string symbol) =>
            new(Name(kind), color, [.. points.Where(point => point.Kind == kind).Select(point => (point.X, point.Y))]) { Symbol = symbol };
    }
}
