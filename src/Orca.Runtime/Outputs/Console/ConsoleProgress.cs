using Orca.Outputs.Views;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Series;
using Orca.Results.Text;

namespace Orca.Outputs.Console;

/// <summary>Writes the lines that appear during a run.</summary>
internal sealed class ConsoleProgress(ConsoleColors ink)
{
    private const int LinesToHeader = 20, LinesToGraceNote = 3;

    private int _lines;
    private int? _linesAtStop;
    private bool _hasNamedActive;

    /// <summary>Whether to highlight an event.</summary>
    public static bool IsGrave(RunEvent happened) =>
        happened.Kind is RunEventKind.DroneLost or RunEventKind.DroneFailed or RunEventKind.ThresholdFailed or RunEventKind.Warning;

    public static IEnumerable<string> Begin(RunStarted started)
    {
        var plan = started.Plan;
        yield return "";
        yield return Column.Fit($" {Column.OneLine(plan.Name)}", Column.LineWidth);
        var drones = Figures.Count(started.Drones.Length, "drone");
        var warmUp = WorkText.SayWarmUp(plan.WarmUp);
        var bound = plan.Scenarios.Any(scenario => scenario.Load.Any(stage => stage is IterationsStage)) ? "at most " : "";
        var length = plan.Iterations is null ? $"{bound}{Figures.Clock(plan.ExpectedDuration)} of load" : WorkText.SayLength(plan);
        yield return Column.Fit($" run {started.RunId} · {drones} · {length}{warmUp}", Column.LineWidth);
        yield return "";
    }

    public IEnumerable<string> Interval(RunInterval interval)
    {
        if (_lines++ % LinesToHeader == 0)
        {
            yield return ink.Faint(Line("time", "users", "planned", "rate", "planned", "p50", "p95", "p99", "failed", "drop+miss", "drones"));
        }

        var total = interval.Total;
        if (total.Active is not null && !_hasNamedActive)
        {
            _hasNamedActive = true;
            yield return ink.Faint($"{"",8} · Times are {WorkText.WithoutThinking}.");
        }

        var times = total.Active ?? total.Response;
        var finished = total.Ok + total.Failed;
        var due = Math.Round(total.ArrivalsAsked / interval.WorkSeconds, 1);
        var lost = total.Dropped + total.Missed;
        var line = Line(
            Figures.Clock(interval.To),
            Figures.Count(total.Users),
            total is { UsersAsked: > 0, ArrivalsAsked: 0 } ? Figures.Count(total.UsersAsked) : "–",
            Figures.Rate(Math.Round(total.Rate, 1)),

            // The rate also counts the iterations of closed load, which no arrivals are due for.
            total is { ArrivalsAsked: > 0, UsersAsked: 0 } ? Figures.Rate(due) : "–",
            Figures.Time(times?.P50),
            Figures.Time(times?.P95),
            Figures.Time(times?.P99),
            total.Failed > 0 ? Figures.Percent((double)total.Failed / finished) : "–",
            lost > 0 ? Figures.Count(lost) : "–",
            Figures.Count(interval.Drones.Select(drone => drone.Drone).Distinct().Count()));
        yield return lost > 0 || total.Failed > 0 ? ink.Doubtful(line) : line;
        foreach (var note in NotesOn(interval))
        {
            yield return note;
        }
    }

    private IEnumerable<string> NotesOn(RunInterval interval)
    {
        if (_lines == _linesAtStop + LinesToGraceNote)
        {
            yield return ink.Faint($"{"",8} · Running iterations may use their grace period. A second Ctrl-C loses the report.");
        }

        var streams = interval.Series.Where(StreamSeries.IsSummed).ToLookup(value => value.Figure ?? value.Name, value => value.Value);
        if (streams.Count > 0)
        {
            var (sent, received) = (streams["sent"].Sum() / interval.WorkSeconds, streams["received"].Sum() / interval.WorkSeconds);
            yield return ink.Faint($"{"",8} · {Figures.Count((long)streams[StreamSeries.Open].Sum(), "open stream")}, messages: "
                + $"{Figures.Rate(Math.Round(sent, 1))} sent, {Figures.Rate(Math.Round(received, 1))} received");
        }

        foreach (var backlog in QueueSeries.ListBacklogs(interval))
        {
            yield return ink.Faint($"{"",8} · {backlog.Name}: {Figures.Count((long)backlog.Value)}");
        }

        if (interval.CountFailedStarts() is > 0 and var starts)
        {
            yield return ink.Doubtful($"{"",8} ! Starting a user failed {Figures.Count(starts, "time")}.");
        }

        if (interval.Total.Http is { } http && http.Failed > interval.Total.Failed)
        {
            // A request can count as failed in a later interval than the one in which it ended.
            var failed = http.Failed > http.Requests
                ? Figures.Count(http.Failed, "request")
                : $"{Figures.Count(http.Failed)} of {Figures.Count(http.Requests, "request")}";
            yield return ink.Doubtful(Column.Fit($"{"",8} ! {failed} failed. {RequestText.ListResponses([http])}".TrimEnd(), Column.LineWidth));
        }
    }

    public IEnumerable<string> Event(RunEvent happened)
    {
        if (happened.Code == "stop-requested")
        {
            _linesAtStop ??= _lines;
        }

        var grave = IsGrave(happened);
        var time = Column.Right(happened.RunTime is { } at && at >= TimeSpan.Zero ? Figures.Clock(at) : "", 8);
        var (first, margin) = (true, new string(' ', 11));
        foreach (var part in Column.Wrap(happened.Text, Column.LineWidth - margin.Length))
        {
            var line = first ? $"{time} {(grave ? "!" : "·")} {part}" : margin + part;
            yield return grave ? ink.Bad(line) : ink.Faint(line);
            first = false;
        }
    }

    private static string Line(
        string time, string users, string asked, string rate, string due, string p50, string p95, string p99, string failed, string lost, string drones) =>
        $"{Column.Right(time, 8)}{Column.Right(users, 8)}{Column.Right(asked, 8)}{Column.Right(rate, 10)}{Column.Right(due, 10)}"
        + $"{Column.Right(p50, 10)}{Column.Right(p95, 10)}{Column.Right(p99, 10)}{Column.Right(failed, 8)}{Column.Right(lost, 10)}{Column.Right(drones, 8)}";
}
