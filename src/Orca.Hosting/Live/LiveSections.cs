using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Hosting.Live;

/// <summary>The sections of the live view below its head. A narrow terminal shows fewer columns.</summary>
internal static class LiveSections
{
    private const int MostName = 24;
    private const int MostNoteLines = 3;

    public static LiveLine Title(string text, int width)
    {
        var title = new LiveLine().Add(" ").Add(text, LiveStyles.Faint).Add(" ");
        return title.Add(new string('─', Math.Max(0, width - title.Width - 1)), LiveStyles.Faint);
    }

    /// <summary>A row for each scenario, and below it for as many of its failing and slowest steps as fit.</summary>
    public static IEnumerable<LiveLine> Scenarios(LiveView view, int width, int mostSteps)
    {
        const int Figure = 9;
        var name = Math.Clamp(width - 1 - (7 * Figure), ConsoleTable.LeastText, MostName);
        var rows = view.Started.Plan.Scenarios.SelectMany(scenario => ListRows(view, scenario.Name, mostSteps)).ToList();
        var names = rows.ToLookup(row => row.Kind, row => row.Name);
        var fitScenario = Column.FitApart(names[RowKind.Group], name, Column.FitEnds);
        var fitStep = Column.FitApart(names[RowKind.Member], name - 2, Column.FitEnds);
        var table = Table.Of("Scenarios", rows,
        [
            new("scenario", row => row.Kind == RowKind.Group ? fitScenario(row.Name) : fitStep(row.Name)) { Width = name },
            new("asked", row => Cell.Figure(row.Asked, null) with { Tone = Tone.Faint }, Priority.Low) { Width = Figure + 3 },
            new("rate", row => row.Rate is { } rate ? Cell.Rate(Math.Round(rate, rate < 1 ? 2 : 1)) : Cell.InUnit(null, ""))
            {
                Width = Figure + 3,
            },
            new("users", row => row.Users is { } users ? Cell.Count(users) : null, Priority.Low) { Width = Figure },
            new("failed", row => Cell.Share(row.Failed, row.Finished) with { Tone = Cell.Failures(row.Failed).Tone }) { Width = Figure },
            new("p50", row => Cell.Time(row.Times?.P50), Priority.Low) { Width = Figure + 1 },
            new("p95", row => Cell.Time(row.Times?.P95), Priority.High) { Width = Figure + 1 },
            new("p99", row => Cell.Time(row.Times?.P99)) { Width = Figure + 1 },
        ],
        row => new() { Kind = row.Kind });
        return Write(table, width);
    }

    public static List<LiveLine> Thresholds(LiveView view, int width)
    {
        const int ValueWidth = 11, MarginWidth = 14;
        var (planned, now) = (view.Started.Plan.Thresholds, view.Last?.Thresholds ?? []);
        var broken = now.Count(result => GetTone(result) == Tone.Bad);
        var title = broken > 0 ? $"thresholds · {broken} broken" : "thresholds";
        var text = Math.Max(ConsoleTable.LeastText - 2, width - 3 - ValueWidth - (width >= 46 ? MarginWidth : 0));

        // Failed thresholds come first, in case not all fit.
        var rows = planned.Select((threshold, i) => (threshold.Text, Result: i < now.Length ? now[i] : null));
        var fit = Column.FitApart(planned.Select(threshold => threshold.Text), text, Column.FitEnds);
        var table = Table.Of("Thresholds", rows.OrderBy(row => row.Result?.Passed ?? true),
        [
            new(Column.Fit(title, text), row =>
                new(fit(row.Text), GetTone(row.Result) == Tone.Bad ? Tone.Bad : Tone.Plain)),
            new("now", row => row.Result is { } result ? Cell.Figure(Figures.Value(result), result.Value) : Cell.InUnit(null, ""))
            {
                Width = ValueWidth,
            },
            new("to spare", row => width >= 46 ? GetMargin(row.Result) : null, Priority.Low) { Width = MarginWidth },
        ],
        row => new() { Mark = GetTone(row.Result) });
        var lines = Write(table, width);
        if (lines.Count > 0)
        {
            lines[0] = Title(lines[0].Plain[1..], width);
        }

        return lines;
    }

    public static List<LiveLine> Drones(LiveView view, int width)
    {
        List<LiveLine> lines = [Title("drones", width)];
        var limit = view.Started.Plan.Limits.Lateness.TotalMilliseconds;
        var name = Math.Clamp(view.Started.Drones.Max(drone => drone.Id.Length) + 1, 8, 20);
        var fit = Column.FitApart(view.Started.Drones.Select(drone => drone.Id), name, Column.Fit);
        var drones = view.Started.Drones
            .Select(drone => (
                Id: fit(drone.Id),
                Figures: view.Last?.Drones.FirstOrDefault(figures => figures.Drone == drone.Id),
                IsLost: view.Lost.Contains(drone.Id)))
            .OrderByDescending(drone => drone.IsLost)
            .ThenByDescending(drone => view.Last is not null && drone.Figures is null)
            .ThenByDescending(drone => Worst(drone.Figures) > limit);
        foreach (var (id, figures, isLost) in drones)
        {
            var line = new LiveLine().Add(" ");
            var gone = view.StoppedDrones.Contains(id) ? "stopped" : "lost";
            lines.Add(isLost ? line.Add("✗ ", LiveStyles.Bad).Left(id, name).Add(gone, LiveStyles.Bad)
                : view.Last is null ? line.Add("· ", LiveStyles.Faint).Left(id, name)
                : figures is null ? line.Add("○ ", LiveStyles.Doubtful).Left(id, name).Add("silent", LiveStyles.Doubtful)
                : Health(line, id, name, figures, view.Last.Seconds, limit, width));
        }

        return lines;
    }

    public static List<LiveLine> Notes(LiveView view, int width)
    {
        if (view.Notes.IsEmpty)
        {
            return [];
        }

        List<LiveLine> lines = [Title("events", width)];
        var time = width < 60 ? 6 : 8;
        foreach (var note in view.Notes)
        {
            var (first, style) = (true, note.Grave ? LiveStyles.Bad : LiveStyles.Plain);
            foreach (var part in Column.Wrap(note.Text, Math.Max(10, width - time - 4)).Take(MostNoteLines))
            {
                var at = first && note.At is { } moment ? Figures.Clock(moment) : "";
                lines.Add(new LiveLine().Right(at, time, LiveStyles.Faint).Add(first ? note.Grave ? " ! " : " · " : "   ", note.Grave ? style : LiveStyles.Faint).Add(part, style));
                first = false;
            }
        }

        return lines;
    }

    private static LiveLine Health(LiveLine line, string id, int name, DroneFigures figures, double seconds, double limit, int width)
    {
        const int CpuWidth = 10, DelayWidth = 17, RateWidth = 10, MemoryWidth = 11;
        var isLate = Worst(figures) > limit;
        line.Add("● ", isLate ? LiveStyles.Doubtful : LiveStyles.Good).Left(id, name).Add("cpu ", LiveStyles.Faint).Right(Figures.Percent(figures.Cpu), CpuWidth - 4)
            .Add("  late ", LiveStyles.Faint).Right(Figures.Time(figures.LatenessP99), 8, isLate ? LiveStyles.Doubtful : LiveStyles.Plain);
        if (width - line.Width >= DelayWidth + RateWidth)
        {
            line.Add("  delay ", LiveStyles.Faint).Right(Figures.Time(figures.SchedulingDelayP99), DelayWidth - 8, isLate ? LiveStyles.Doubtful : LiveStyles.Plain);
        }

        foreach (var (text, cell) in ((string, int)[])[(Figures.Rate(Math.Round(figures.Started / seconds)), RateWidth), (Figures.Bytes(figures.WorkingSet), MemoryWidth)])
        {
            if (width - line.Width > cell)
            {
                line.Right(text, cell, LiveStyles.Faint);
            }
        }

        return line;
    }

    private static IEnumerable<WorkRow> ListRows(LiveView view, string scenario, int mostSteps)
    {
        // In the interval in which the warm-up ends, a scenario has both parts.
        IntervalFigures[] parts = view.Last is { } last
            ? [.. last.Scenarios.Concat(last.WarmUp).Where(part => part.Name == scenario)]
            : [];
        var (due, users) = (parts.Sum(part => part.ArrivalsAsked), parts.Select(part => part.UsersAsked).DefaultIfEmpty().Max());
        var asked = users > 0 ? Figures.Count(users, "user") : "–";
        var (finished, failed) = (parts.Sum(part => part.Ok + part.Failed), parts.Sum(part => part.Failed));
        yield return new(
            RowKind.Group, scenario, GetRate(null, parts.Sum(part => part.Rate)), finished, failed, view.Times.GetValueOrDefault(scenario))
        {
            Asked = due > 0 ? Figures.Rate(Math.Round(due / view.Last!.Seconds, 1)) : asked,
            Users = parts.Select(part => part.Users).DefaultIfEmpty().Max(),
        };
        var worst = view.Steps.GetValueOrDefault(scenario, [])
            .OrderByDescending(step => (step.Failed > 0, step.Service?.P95)).Take(mostSteps);
        foreach (var step in StepStatistics.InVisitOrder(worst))
        {
            yield return new(RowKind.Member, step.Name, GetRate(step.Name, step.Rate), step.Ok + step.Failed, step.Failed, step.Service);
        }

        double? GetRate(string? step, double ofInterval) => view.Rates.TryGetValue((scenario, step), out var rate) ? rate : ofInterval;
    }

    /// <summary>A threshold that doesn't hold can still pass if it has few samples, or if the drones may have caused it.</summary>
    private static Tone GetTone(ThresholdResult? result) => result switch
    {
        null => Tone.Faint,
        { Passed: true } => Tone.Good,
        { Few: true } or { Undecided: true } => Tone.Doubtful,
        _ => Tone.Bad,
    };

    private static Cell GetMargin(ThresholdResult? result)
    {
        var text = result switch
        {
            { Passed: true, Margin: { } margin } => Figures.Percent(margin),
            { Passed: false, Undecided: true } => "undecided",
            { Passed: false, Few: true } => "few samples",
            { Passed: false, FirstFailedAt: { } at } => $"since {Figures.Clock(at)}",
            _ => "",
        };
        return Cell.Figure(text, result?.Margin) with { Tone = result is { Passed: true } ? Tone.Faint : GetTone(result) };
    }

    private static List<LiveLine> Write(Table table, int width) =>
    [
        .. ConsoleTable.Layout(table with { MostRows = int.MaxValue }, width - 1)
            .Select(pieces => pieces.Aggregate(new LiveLine().Add(" "), (line, piece) => line.Add(piece.Text, GetStyle(piece)))),
    ];

    private static double Worst(DroneFigures? figures) => Math.Max(figures?.LatenessP99 ?? 0, figures?.SchedulingDelayP99 ?? 0);

    // The heads of the percentiles are the legend of the chart.
    private static string GetStyle((string Text, Tone Tone) piece) => (piece.Tone, piece.Text.TrimStart()) switch
    {
        (Tone.Faint, "p50") => LiveStyles.P50,
        (Tone.Faint, "p95") => LiveStyles.P95,
        (Tone.Faint, "p99") => LiveStyles.P99,
        (Tone.Faint, _) => LiveStyles.Faint,
        (Tone.Strong, _) => LiveStyles.Strong,
        (Tone.Good, _) => LiveStyles.Good,
        (Tone.Doubtful, _) => LiveStyles.Doubtful,
        (Tone.Bad, _) => LiveStyles.Bad,
        _ => LiveStyles.Plain,
    };

    private sealed record WorkRow(RowKind Kind, string Name, double? Rate, long Finished, long Failed, TimeStatistics? Times)
    {
        public string Asked { get; init; } = "";

        public int? Users { get; init; }
    }
}
