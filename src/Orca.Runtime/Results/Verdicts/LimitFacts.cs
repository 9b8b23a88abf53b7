using System.Text.Json;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>Collects what the <see cref="VerdictRule"/> must know of one violation. Times are in milliseconds.</summary>
internal sealed class LimitFacts(RunOutcome run, Violation one)
{
    /// <summary>So many samples can meet a stall by chance, however short it is.</summary>
    private const int FewSamples = 10;

    private readonly RunOutcome _place = one.Planned?.Location is { } location ? run.In(location) : run;
    private readonly ScenarioMeasurement _set = one.FindSet(run);
    private readonly CountedFailures _failures = new(run, one);

    private bool IsUpperLimit => one.Planned?.Operator is "<" or "<=";

    private double Timeout => run.Plan.Scenarios.Where(scenario => one.Scenario is JudgedWork.SwarmName || scenario.Name == one.Scenario)
        .Min(scenario => scenario.Http.Timeout > TimeSpan.Zero ? scenario.Http.Timeout : TimeSpan.MaxValue).TotalMilliseconds;

    public ViolatedLimit Collect()
    {
        var type = FindType();
        var failures = type == LimitType.Failures ? _failures.Sort() : null;
        return new()
        {
            Name = one.Result?.Text ?? JsonNamingPolicy.CamelCase.ConvertName($"{one.Rule}"),
            Scenario = one.Scenario,
            Type = type,
            Troubles = [.. FindTroubles()],
            Failures = failures,
            Delay = type switch
            {
                LimitType.Amount => MeasureAmount(),
                LimitType.Time when one.Result is { Unit: "ms" } => MeasureTime(),
                LimitType.Time => _place.Judged.Delays.Measure(_set, FindSilence()),
                _ => failures?.Timeouts > 0 ? Measure(FindTimeout(), failures.Excess) : null,
            },
        };
    }

    private LimitType FindType() => one.Rule switch
    {
        _ when one.Gap is not null => LimitType.Incomplete,
        _ when _failures.All > 0 => LimitType.Failures,
        Rule.ThresholdBroken => FindType(one.Planned!.Statistic, one.Result!),
        Rule.StuckUsers or Rule.MessagesStopped or Rule.ChannelStopped => LimitType.Time,
        Rule.ArrivalsDropped or Rule.IterationsUnfinished or Rule.NoneFinished or Rule.PollsUnfinished => LimitType.Amount,
        Rule.NothingMeasured => LimitType.Amount,

        // No request succeeded, because the end of the run cut them all.
        Rule.IterationsFailed => LimitType.Time,
        _ => LimitType.Observation,
    };

    private LimitType FindType(Statistic statistic, ThresholdResult result) => result switch
    {
        { Value: null } => NeverOccurred() ? LimitType.Certain : LimitType.Amount,
        _ when statistic.Work is not null => result.Value >= result.Limit ? LimitType.Certain : LimitType.Observation,
        { Unknown: true, IsBrokenAnyway: false } => LimitType.Amount,
        { Unit: "ms" } when IsUpperLimit => LimitType.Time,
        _ when statistic.Kind == StatisticKind.Stuck => LimitType.Time,
        _ when statistic.Kind == StatisticKind.Dropped => LimitType.Amount,
        _ when ThresholdJudge.IsAmount(statistic) && !one.Planned!.InPercent && result.Value <= result.Limit => LimitType.Amount,
        _ => LimitType.Observation,
    };

    // What never occurred although whole iterations passed is a mistake in the threshold, or in the target.
    private bool NeverOccurred() => _set.Passed > 0 && !run.EndedEarly
        && _place.Judged.FindStage(one.Planned!) is not { Measured.Response.Count: 0 }
        && (one.Planned!.Step is { } name ? !_set.Steps.ContainsKey(name) && !_set.Endpoints.ContainsKey(name) : !HasUnanswered());

    private bool HasUnanswered() => _set.Requests.Any(http => http.Broken > 0);

    private IEnumerable<GeneratorTrouble> FindTroubles()
    {
        (GeneratorTrouble Trouble, bool HasIt)[] troubles =
        [
            (GeneratorTrouble.OutOfResource, _place.MachineLimits.Count > 0),
            (GeneratorTrouble.CutOff, run.Unreachable.Concat(run.CutOff).Any(drone => drone.IsIn(one.Planned?.Location))),
            (GeneratorTrouble.MissingLoad, _place.LacksLoad || (run.EndedEarly && one.Result is not { EndedRun: true })),
            (GeneratorTrouble.ExpiredToken, _place.Judged.Swarm.Tokens?.Lapsed > 0),
        ];
        return troubles.Where(each => each.HasIt).Select(each => each.Trouble);
    }

    private GeneratorDelay MeasureAmount()
    {
        // Work that the end has cut took the grace period at least.
        var isCut = _set.Finished == 0 || one.Rule == Rule.PollsUnfinished;
        var time = Math.Max(DroneDelays.ReadUsualTime(_set), isCut ? run.Plan.Grace.TotalMilliseconds : 0);
        var excess = one switch
        {
            { Result.Unknown: true } => _set.Dropped + _set.Interrupted,
            { Rule: Rule.ArrivalsDropped } or { Planned.Statistic.Kind: StatisticKind.Dropped } => _set.Dropped,
            { Result.Margin: { } margin } => -margin * _set.Started,
            _ => _set.Started,
        };
        return Measure(time, excess);
    }

    // Think time would make the bound wider, though Orca can only have delayed the rest.
    private GeneratorDelay MeasureTime()
    {
        var (planned, work) = (one.AsJudged, _place.Judged);
        var hasThinking = _set.Thinking is not null && planned is { Step: null, Statistic: { Of: null, OfRequests: null, Name: null } };
        var active = hasThinking ? ThresholdEvaluator.Read(planned with { Statistic = planned.Statistic with { OfActive = true } }, work) : null;
        var time = Math.Min(one.Result!.Value!.Value, active?.Value ?? double.MaxValue);
        return Measure(time, one.Result.Excess ?? _set.Started);
    }

    /// <summary>Returns for how long the first user that got stuck, or the first that timed out, has waited.</summary>
    private double FindSilence()
    {
        var since = _place.Judged.Stuck.Where(stuck => one.Scenario is JudgedWork.SwarmName || stuck.Scenario == one.Scenario)
            .Min(stuck => (TimeSpan?)stuck.Since);
        var untilCanceled = (run.Ending.RunTime + run.Plan.Grace - since)?.TotalMilliseconds ?? 0;
        return Math.Max(1000, Math.Min(untilCanceled, FindTimeout()));
    }

    /// <summary>Returns the shortest timeout that was reached. A test can have its own, which only the times of its failures show.</summary>
    private double FindTimeout()
    {
        IEnumerable<(Dictionary<string, ErrorCount> Errors, Histogram Times)> places =
        [
            (_set.Errors, _set.Active(ok: false)),
            .. _set.Steps.Values.Select(step => (step.Errors, step.NotOk)),
            .. _set.Endpoints.Values.Select(endpoint => (endpoint.Http.Errors, endpoint.Http.NotOk)),
        ];
        return places.Where(place => place.Times.Count > 0 && WorkRates.CountTimeouts(place.Errors) > 0)
            .Select(place => TimeStatistics.Milliseconds(place.Times.Max)).Append(Timeout).Min();
    }

    /// <summary>Measures the drones' delay beside a time, for a limit that would hold without some of its work.</summary>
    private GeneratorDelay Measure(double time, double excess)
    {
        var share = (excess - FewSamples) / Math.Max(1, Math.Max(_set.Started, one.Result?.Times ?? 0));
        return _place.Judged.Delays.Measure(_set, time, share, withEarlyWork: CountEarlyWork() >= excess);
    }

    /// <summary>Counts the limit's work that can have run before the measured time: in the warm-up, or while the first users started.</summary>
    private long CountEarlyWork()
    {
        if (one.Rule == Rule.StartsFailed || !ReferenceEquals(_set, _place.Judged.FindScenario(one.Scenario))
            || (one.Planned is { Step: { } name, Statistic.Of: null } && StartWork.IsOfStart(_set, name)))
        {
            return long.MaxValue;
        }

        var isOfRequests = one.Planned is { Step: null, Statistic: { OfRequests: not null } or { Kind: StatisticKind.HttpErrors } };
        var ofStarts = isOfRequests ? _set.RequestsWithin(StepMeasurement.StartUser).Sum(http => http.Requests) : 0;
        return ofStarts + WorkRates.CountTimeouts(_set.ErrorsWithoutTime);
    }
}
