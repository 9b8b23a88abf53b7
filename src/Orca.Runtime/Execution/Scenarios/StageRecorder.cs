using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Execution.Scenarios;

/// <summary>Records work under the stage of the load that it belongs to. All times are timestamps. Thread-safe.</summary>
/// <remarks>The leader can't derive this from intervals: they have other edges, and count an iteration when it ends.</remarks>
internal sealed class StageRecorder
{
    private readonly ScenarioLoad _load;
    private readonly ScenarioRecorder _recorder;
    private readonly RunClock _clock;

    // The start of each period, and the end of the last one.
    private readonly long[] _edges;
    private readonly StageNeeds[] _needs;

    public StageRecorder(StagePeriod[] periods, ScenarioLoad load, RunPlan plan)
    {
        _needs = [.. periods.Select(period => new StageNeeds([.. plan.Thresholds.Where(one => IsOf(one, period))]))];
        (_load, _recorder, _clock) = (load, load.Recorder, load.Run.Clock);
        _edges = [.. periods.Select(period => _clock.TimestampAt(period.From)), _clock.TimestampAt(periods[^1].To)];

        // An empty stage tells the leader that this drone records stages.
        _recorder.Stage(0);

        bool IsOf(Threshold threshold, StagePeriod period) => threshold.FindStage(plan, load.Scenario) == period.Number;
    }

    /// <summary>Records a finished iteration. Without an error kind it passed.</summary>
    public void Iteration(long due, long now, long thinkTime, string? errorKind, bool isArrival)
    {
        var (period, hasTimedOut) = (PeriodAt(due), errorKind is not null && HttpMeasurement.IsTimeout(errorKind));
        if (!hasTimedOut)
        {
            // As in the scenario's rate, think time doesn't delay an arrival, and closed load counts by its parts.
            AddDone(isArrival ? now - thinkTime : due, isArrival ? now - thinkTime : now);
        }

        if (period < 0)
        {
            return;
        }

        var (stage, response) = (_recorder.Stage(period), _clock.Nanoseconds(now - due));
        stage.Response.Record(response);
        stage.Failed += errorKind is null ? 0 : 1;
        stage.TimedOut += hasTimedOut ? 1 : 0;
        stage.Overdue += isArrival && !hasTimedOut && now - thinkTime > EndOf(period) ? 1 : 0;
        stage.LastEnd = Math.Max(stage.LastEnd, _clock.At(now).Ticks);
        if (thinkTime > 0)
        {
            stage.WithThinking.Record(response);
            stage.WithoutThinking.Record(response - _clock.Nanoseconds(thinkTime));
        }
    }

    public void Interrupted(long due)
    {
        if (PeriodAt(due) is >= 0 and var period)
        {
            _recorder.Stage(period).Interrupted++;
        }
    }

    /// <summary>Returns this thread's figures of a step in the stage in which it began, or null if no threshold needs them.</summary>
    public StagePart? FindStep(long began, int step) =>
        PeriodAt(began) is >= 0 and var period && _needs[period] is { HasParts: true } needs && needs.Has(_recorder.NameOfStep(step))
            ? _recorder.Stage(period).Step(step)
            : null;

    public void Request(long began, UserStep[] outer, in RequestMeasurement request)
    {
        if (PeriodAt(began) is not (>= 0 and var period))
        {
            return;
        }

        var (stage, needs) = (_recorder.Stage(period), _needs[period]);
        var isCut = request.Failure?.Kind == HttpMeasurement.Interrupted;
        var hasFailed = request.Failure is not null && !isCut;
        stage.Requests++;
        stage.FailedRequests += hasFailed ? 1 : 0;
        if (needs.HasRequestTimes)
        {
            (stage.RequestTimes ??= new(stage.Response.Precision)).Record(request);
        }

        if (needs.HasParts && needs.Has(_recorder.Endpoints.NameOf(request.Endpoint)))
        {
            var endpoint = stage.Endpoint(request.Endpoint);
            endpoint.Times.RecordIfKnown(isCut ? -1 : request.Time);
            endpoint.Failed += hasFailed ? 1 : 0;
            endpoint.Interrupted += isCut ? 1 : 0;
            if (needs.HasRequestsOfParts)
            {
                endpoint.AddRequest(request, hasFailed);
            }
        }

        if (needs.HasRequestsOfParts)
        {
            FindStep(began, request.Step)?.AddRequest(request, hasFailed);
            foreach (var step in outer)
            {
                FindStep(began, step.Number)?.AddRequest(request, hasFailed);
            }
        }
    }

    private void AddDone(long from, long to)
    {
        to = Math.Max(to, from + 1);
        for (var period = Math.Max(0, PeriodAt(from)); period < _edges.Length - 1 && _edges[period] < to; period++)
        {
            var inside = Math.Max(0, Math.Min(to, EndOf(period)) - Math.Max(from, _edges[period]));
            _recorder.Stage(period).Done += (long)Math.Round(EdgeMeasurement.Whole * inside / (to - from));
        }
    }

    private long EndOf(int period) => Math.Min(_edges[period + 1], _load.EndsAt);

    // Returns -1 before the first period. What begins after the last one belongs to it.
    private int PeriodAt(long at) => _edges.AsSpan(..^1).BinarySearch(at) is var found && found >= 0 ? found : ~found - 1;

    /// <summary>What the thresholds on one stage need beside its iterations. Each costs histograms.</summary>
    private sealed class StageNeeds(List<Threshold> thresholds)
    {
        private readonly HashSet<string> _names = [.. thresholds.Select(one => one.Step).OfType<string>()];
        private readonly bool _hasAll = thresholds.Exists(one => one.IsOfEachStep);

        public bool HasParts => _names.Count > 0;

        public bool HasRequestTimes { get; } = thresholds.Exists(one => one is { Step: null, Statistic.OfRequests: not null });

        public bool HasRequestsOfParts { get; } = thresholds.Exists(
            one => one is { Step: not null, Statistic: { OfRequests: not null } or { Kind: StatisticKind.HttpErrors } });

        public bool Has(string name) => _hasAll || _names.Contains(name);
    }
}
