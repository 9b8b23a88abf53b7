namespace Orca.Results.Facts;

/// <summary>Finds the load of one scenario that the drones didn't deliver.</summary>
internal sealed class Shortfalls(RunOutcome run, int scenario)
{
    private readonly ScenarioCompleteness _load = run.Judged.GetLoad(scenario);
    private readonly TimeSpan _waited = run.Judged.GetDelayedTime(scenario);

    private TimeSpan MissingUserTime => _load.UserTimePlanned - _load.UserTime;

    /// <summary>Gets the missing user time, if failed starts explain it and not the drones. Otherwise null.</summary>
    public LoadShortfall? OfFailedStarts =>
        MissingUserTime - ((1 - run.Plan.Limits.Delivered) * _load.UserTimePlanned) is var tooMuch
        && run.Ending.Aborted is null && tooMuch > TimeSpan.Zero && new StartWork(run, scenario).Explain(tooMuch)
            ? OfUsers(ShortfallKind.UserTime, MissingUserTime)
            : null;

    public static List<LoadShortfall> Find(RunOutcome run) => run.Ending is { Started: true, Aborted: null }
        ? [.. Enumerable.Range(0, run.Plan.Scenarios.Length).SelectMany(scenario => new Shortfalls(run, scenario).Find())]
        : [];

    private IEnumerable<LoadShortfall> Find()
    {
        var work = run.Totals.Measured[scenario];
        if (_load.Missed + Math.Max(0, _load.ArrivalsUnaccounted) is > 0 and var arrivals)
        {
            yield return new(_load.Name, ShortfallKind.Arrivals, (double)arrivals / Math.Max(arrivals, _load.ArrivalsPlanned), arrivals);
        }

        var unsent = MissingUserTime > TimeSpan.Zero && OfFailedStarts is null ? MissingUserTime : TimeSpan.Zero;
        if (unsent > TimeSpan.Zero)
        {
            yield return OfUsers(ShortfallKind.UserTime, unsent);
        }

        if (_waited > TimeSpan.Zero && _load.UserTimePlanned > TimeSpan.Zero)
        {
            yield return OfUsers(ShortfallKind.Waits, _waited + unsent);
        }

        if (work.NeverBegan > 0)
        {
            var share = Math.Min(1, (double)work.NeverBegan / Math.Max(1, run.Planned[scenario].MaxUsers));
            yield return new(_load.Name, ShortfallKind.NeverBegan, share, work.NeverBegan);
        }

        if (run.Planned[scenario].IsOpenOnly && run.Judged.RatesOf(scenario) is { FellBehind: FellBehind.Yes } rates)
        {
            var due = Math.Max(1, run.Judged.ArrivalsDue(_load.Name));
            var left = Math.Max(0, due - rates.Count(Measurement.Counted.Iterations, ""));
            yield return new(_load.Name, ShortfallKind.Backlog, left / due, left) { Delay = run.Judged.Delays.Measure(work) };
        }
    }

    // A busy drone does fewer iterations, which mustn't make those of the missing time seem few.
    private LoadShortfall OfUsers(ShortfallKind kind, TimeSpan missing)
    {
        var (working, done) = (_load.UserTime - _waited, run.Totals.Measured[scenario].Started - _load.ArrivalsStarted);
        var iterations = working > TimeSpan.Zero && done > 0 ? done * (missing / working) : run.Planned[scenario].MaxUsers;
        return new(_load.Name, kind, Math.Min(1, missing / _load.UserTimePlanned), iterations);
    }
}
