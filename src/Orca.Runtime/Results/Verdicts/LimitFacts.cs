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
    private readonly RunOutcome _place = one.Planned?.Location is { } location ? run.In(location) : run;
    private readonly ScenarioMeasurement _set = one.FindSet(run);
    private readonly CountedFailures _failures = new(run, one);

    private bool IsUpperLimit => one.Planned?.Operator is "<" or "<=";

    private IEnumerable<StuckUsers> Stuck => _place.Judged.Stuck.Where(stuck => IsAbout(stuck.Scenario));

    private double Timeout => run.Plan.Scenarios.Where(scenario => IsAbout(scenario.Name))
        .Min(scenario => scenario.Http.Timeout > TimeSpan.Zero ? scenario.Http.Timeout : TimeSpan.MaxValue).TotalMilliseconds;

    /// <summary>Returns whether load is missing, a drone was away, or at least some number of arrivals wasn't sent.</summary>
    public static bool LacksLoad(RunOutcome run, double arrivals = 0) => run.LacksDrones || run.Outages.All.Count > 0
        || run.Shortfalls.Exists(load => VerdictRule.IsMissing(load, run.Plan.Limits))
        || run.Shortfalls.Where(load => load.Kind == ShortfallKind.Arrivals).Sum(load => load.Iterations) >= Math.Max(1, arrivals);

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
                LimitType.Time when one.Result is { IsTime: true } => MeasureTime(),
                LimitType.Time => Measure(FindSilence(), Stuck.Sum(stuck => stuck.Times)),
                _ => failures?.Timeouts > 0 ? Measure(FindTimeout(), failures.Excess) : null,
            },
        };
    }

    private bool IsAbout(string scenario) => one.Scenario is JudgedWork.SwarmName || scenario == one.Scenario;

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
        _ when statistic.IsOfTarget => result.Value >= result.Limit ? LimitType.Certain : LimitType.Amount,
        _ when statistic.Work is not null => result.Value >= result.Limit ? LimitType.Certain : LimitType.Observation,
        { Unknown: true, IsBrokenAnyway: false } => LimitType.Amount,
        { IsTime: true } when IsUpperLimit => LimitType.Time,
        _ when statistic.Kind == StatisticKind.Stuck => LimitType.Time,
        _ when statistic.Kind == StatisticKind.Dropped => LimitType.Amount,
        _ when result.Value <= result.Limit && GrowsWithSpeed(statistic) => LimitType.Amount,
        _ => LimitType.Observation,
    };

    // Once a fixed number of iterations has passed, a faster drone would have counted no more.
    private bool GrowsWithSpeed(Statistic statistic) => ThresholdJudge.IsAmount(statistic) && !one.Planned!.InPercent
        && (ThresholdJudge.IsRate(statistic) || run.Plan.Iterations is not { } planned || run.Judged.Swarm.Passed < planned);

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
            (GeneratorTrouble.MissingLoad,
                LacksLoad(_place, CountExcessAmount()) || (run.EndedEarly && one.Result is not { EndedRun: true })),
            (GeneratorTrouble.ExpiredToken, _place.Judged.Swarm.Tokens?.Lapsed > 0),
        ];
        return troubles.Where(each => each.HasIt).Select(each => each.Trouble);
    }

    private GeneratorDelay MeasureAmount()
    {
        // Work that the end has cut took the grace period at least.
        var isHiddenByCuts = one.Result is { Unknown: true } && _set is { Interrupted: > 0, Dropped: 0, Missed: 0 };
        var isCut = _set.Finished == 0 || one.Rule == Rule.PollsUnfinished || isHiddenByCuts;
        var time = Math.Max(DroneDelays.ReadUsualTime(_set), isCut ? run.Plan.Grace.TotalMilliseconds : 0);
        return Measure(time, CountExcessAmount());
    }

    /// <summary>Estimates how many more iterations a limit on an amount would have needed.</summary>
    private double CountExcessAmount() => one switch
    {
        { Result.Unknown: true } => _set.Dropped + _set.Interrupted,
        { Rule: Rule.ArrivalsDropped } or { Planned.Statistic.Kind: StatisticKind.Dropped } => _set.Dropped,
        { Planned.Statistic.Kind: StatisticKind.Count, Result: { Margin: { } margin, Value: { } count } result } =>
            Math.Min(-margin * _set.Started, result.Limit - count),
        { Result.Margin: { } margin } => -margin * _set.Started,
        _ => _set.Started,
    };

    // Think time would make the bound wider, though Orca can only have delayed the rest.
    private GeneratorDelay MeasureTime()
    {
        var planned = one.AsJudged;
        var ofActive = planned with { Statistic = planned.Statistic with { OfActive = true } };
        var hasThinking = _set.Thinking is not null && planned is { Step: null, Statistic: { Of: null, OfRequests: null, Name: null } };
        var active = hasThinking ? ThresholdEvaluator.Read(ofActive, _place.Judged).Value : null;
        var time = Math.Min(one.Result!.Value!.Value, active ?? double.MaxValue);
        return Measure(time, one.Result.Excess ?? _set.Started);
    }

    /// <summary>Returns for how long the first stuck user has waited. A user is stuck after a second at the earliest.</summary>
    private double FindSilence()
    {
        var since = Stuck.Min(stuck => (TimeSpan?)stuck.Since);
        var untilCanceled = (run.Ending.RunTime + run.Plan.Grace - since)?.TotalMilliseconds ?? 0;
        return Math.Max(1000, Math.Min(untilCanceled, FindTimeout()));
    }

    /// <summary>Returns the shortest timeout that was reached. Only the times of failures show a test's own.</summary>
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
        // The probe samples time, and so much work can have been done in the little time that it takes at the run's highest rate.
        var perIteration = Math.Max(1, (one.Result?.Times ?? 0) / Math.Max(1.0, _set.Started));
        var atHighestRate = FindHighestRate() * (run.Ending.RunTime - run.Plan.WarmUp).TotalSeconds;
        var share = (excess - DroneDelays.FewSamples) / (perIteration * Math.Max(1, Math.Max(_set.Started, atHighestRate)));

        // Within a stall, the probe's delays fall to zero. Half of that time gives their median.
        return _place.Judged.Delays.Measure(_set, time, share / 2, withEarlyWork: CountEarlyWork() >= excess);
    }

    private double FindHighestRate() => (
        from interval in run.Series.Closed
        where !interval.Correction && interval.To > run.Plan.WarmUp && interval.To - interval.From >= run.Started.Interval
        let started = interval.Scenarios.Where(scenario => IsAbout(scenario.Name)).Sum(scenario => scenario.Started)
        select started / (interval.To - interval.From).TotalSeconds).DefaultIfEmpty().Max();

    /// <summary>Counts the limit's work that can have run in the warm-up, or while the first users started.</summary>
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
