using System.Collections.Immutable;
using Orca.Outputs.Console;
using Orca.Results;
using Orca.Results.Series;

namespace Orca.Hosting.Live;

/// <summary>Collects the data for the live view. Safe for use from any thread.</summary>
internal sealed class LiveState(TimeProvider clock)
{
    private const int MostPoints = 2000;
    private const int MostNotes = 200;

    private readonly Lock _lock = new();
    private readonly List<LivePoint> _course = [];
    private readonly List<LiveNote> _notes = [];
    private readonly SlowRates _rates = new();
    private readonly WrittenLines _written = new();
    private readonly Dictionary<string, TimeStatistics> _times = new(StringComparer.Ordinal);
    private readonly Dictionary<string, StepStatistics[]> _steps = new(StringComparer.Ordinal);
    private readonly HashSet<string> _lost = new(StringComparer.Ordinal);
    private readonly HashSet<string> _stoppedDrones = new(StringComparer.Ordinal);
    private readonly List<(string Old, string New)> _replaced = [];
    private RunStarted? _started;
    private RunInterval? _last;
    private long _begun;
    private TimeSpan _untilStart;
    private bool _stopped;
    private bool _thinks;
    private (long Asked, long Arrived, long Finished, long Failed, long Dropped, long Missed) _sums;
    private (long All, long Failed) _requests;

    public void Begin(RunStarted started)
    {
        lock (_lock)
        {
            _started = started;
            _begun = clock.GetTimestamp();
            _untilStart = started.StartTime - clock.GetUtcNow();
        }
    }

    public void Add(RunInterval interval)
    {
        lock (_lock)
        {
            var total = interval.Total;
            _sums = (
                _sums.Asked + total.ArrivalsAsked, _sums.Arrived + total.Arrivals, _sums.Finished + total.Ok + total.Failed,
                _sums.Failed + total.Failed, _sums.Dropped + total.Dropped, _sums.Missed + total.Missed);
            _requests = (_requests.All + (total.Http?.Requests ?? 0), _requests.Failed + (total.Http?.Failed ?? 0));
            if (interval.Correction)
            {
                return;
            }

            _last = interval;
            _rates.Add(interval);
            _course.Add(new(interval.To, total.Active ?? total.Response, QueueSeries.ListBacklogs(interval)));
            _thinks |= total.Active is not null;
            Trim(_course, MostPoints);
            foreach (var figures in interval.WarmUp.Concat(interval.Scenarios).Where(figures => figures.Response is not null))
            {
                _times[figures.Name] = figures.Active ?? figures.Response!;
            }

            foreach (var parts in interval.Scenarios.Concat(interval.WarmUp).GroupBy(figures => figures.Name, StringComparer.Ordinal))
            {
                var earlier = _steps.GetValueOrDefault(parts.Key, [])
                    .Select(step => new StepStatistics { Name = step.Name, Order = step.Order });
                var now = parts.SelectMany(part => part.Steps.Select(step => step with { Order = interval.GetOrder(part, step) }));
                if (now.UnionBy(earlier, step => step.Name).ToArray() is [_, ..] steps)
                {
                    _steps[parts.Key] = steps;
                }
            }
        }
    }

    public void Add(RunEvent happened)
    {
        lock (_lock)
        {
            if (happened is { Kind: RunEventKind.DroneLost, Drone: { } drone })
            {
                _lost.Add(drone);
                _ = happened.IsStopOf(drone) ? _stoppedDrones.Add(drone) : _stoppedDrones.Remove(drone);
            }

            if (happened is { Replaces: { } old, Drone: { } late })
            {
                _lost.Remove(old);
                _replaced.Add((old, late));
            }

            _stopped |= happened.Kind == RunEventKind.StopRequested;
            Note(new(happened.RunTime is { } at && at >= TimeSpan.Zero ? at : null, happened.Text, ConsoleProgress.IsGrave(happened)));
        }
    }

    private static RunStarted Replace(RunStarted run, (string Old, string New) names) =>
        run.Drones.FirstOrDefault(drone => drone.Id == names.Old) is { } old
            ? run with { Drones = run.Drones.Replace(old, old with { Id = names.New }) }
            : run;

    /// <summary>Adds a line that was written to the console.</summary>
    public void Add(string line)
    {
        lock (_lock)
        {
            if (_written.Read(line) is { } written)
            {
                Note(written with { At = _started is not null && Elapsed() is var at && at >= TimeSpan.Zero ? at : null });
            }
        }
    }

    /// <summary>Gets the current data, or null before the run has started.</summary>
    public LiveView? View()
    {
        lock (_lock)
        {
            if (_started is not { } started)
            {
                return null;
            }

            var elapsed = Elapsed();
            return new()
            {
                Started = _replaced.Aggregate(started, Replace),
                Elapsed = elapsed,
                Draining = _stopped || elapsed >= started.Plan.Duration,
                Last = _last,
                Thinks = _thinks,
                Times = _times.ToImmutableDictionary(StringComparer.Ordinal),
                Steps = _steps.ToImmutableDictionary(StringComparer.Ordinal),
                Rates = _rates.Rates,
                Course = [.. _course],
                Lost = [.. _lost],
                StoppedDrones = [.. _stoppedDrones],
                Notes = [.. _notes],
                Asked = _sums.Asked,
                Arrived = _sums.Arrived,
                Finished = _sums.Finished,
                Failed = _sums.Failed,
                Requests = _requests.All,
                FailedRequests = _requests.Failed,
                Dropped = _sums.Dropped,
                Missed = _sums.Missed,
            };
        }
    }

    private TimeSpan Elapsed() => clock.GetElapsedTime(_begun) - _untilStart;

    private void Note(LiveNote note)
    {
        _notes.Add(note);
        Trim(_notes, MostNotes);
    }

    private static void Trim<T>(List<T> list, int most)
    {
        if (list.Count > most)
        {
            list.RemoveRange(0, list.Count - most);
        }
    }
}
