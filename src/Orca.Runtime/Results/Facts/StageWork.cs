using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Results.Facts;

/// <summary>What one stage of a scenario did up to a run time.</summary>
/// <param name="Period">The stage. Its time ends earlier than planned if the load was stopped, or its iterations were done.</param>
/// <param name="Measured">What all drones measured for it.</param>
/// <param name="Unfinished">The iterations without a time. During the run, some of them still run.</param>
/// <param name="Rate">How many iterations the target finished in a second.</param>
internal sealed record StageWork(StagePeriod Period, StageMeasurement Measured, long Unfinished, double Rate)
{
    private const double NotableShare = 0.01;

    /// <summary>Lists the stages of a scenario; none if its own figures say the same.</summary>
    /// <remarks>The stages of a location end with those of the whole run, and lack no more than these.</remarks>
    public static List<StageWork> List(JudgedWork judged, int scenario)
    {
        var (planned, work, whole) = (judged.Planned[scenario], judged.Measured[scenario], judged.Part?.Whole.StagesOf(scenario));

        // Even the first stage can overload the target, so only its quickest arrivals are sure to have met no backlog.
        var usual = work.Stages.Values.Where(one => one.Response.Count > 0).Min(one => (long?)one.Active().ValueAt(5)) ?? 0;
        return
        [
            .. StagePeriod.Of(planned.Scenario, judged.Plan.WarmUp).Select((period, index) =>
                Create(judged, scenario, period, Find(index), usual, whole?[index])),
        ];

        StageMeasurement Find(int index) => work.Stages.GetValueOrDefault(StageMeasurement.KeyOf(index)) ?? new(work.Precision);
    }

    /// <summary>Describes the only measured stage of a scenario, for which drones keep no separate figures.</summary>
    public static StageWork OfWhole(StagePeriod period, ScenarioMeasurement work, double rate)
    {
        var response = work.ResponseOk.Plus(work.ResponseFailed);
        var whole = new StageMeasurement(work.Precision)
        {
            Response = response,
            WithThinking = response,
            WithoutThinking = work.Active(),
            Failed = work.ResponseFailed.Count,
            Requests = work.Requests.Sum(http => http.Requests),
            FailedRequests = work.Requests.Sum(http => http.Failed),
            RequestTimes = RequestTimes.Sum(work.Endpoints.Values, work.Precision),
        };
        foreach (var (name, step) in work.Steps)
        {
            whole.Steps[name] = ToPart(step.Service, step.Outcomes.Failed, step.Interrupted, [.. work.RequestsWithin(name)]);
            whole.Steps[name].RequestTimes = step.RequestTimes;
        }

        foreach (var (name, endpoint) in work.Endpoints)
        {
            whole.Endpoints[name] = ToPart(endpoint.Times, endpoint.Http.Failed, endpoint.Http.Cut, [endpoint.Http]);
            whole.Endpoints[name].RequestTimes = RequestTimes.Sum([endpoint], work.Precision);
        }

        return new(period, whole, work.Dropped + work.Missed + work.Interrupted, rate);

        static StagePart ToPart(Histogram times, long failed, long interrupted, List<HttpMeasurement> requests) => new(times.Precision)
        {
            Times = times,
            Failed = failed,
            Interrupted = interrupted,
            Requests = requests.Sum(http => http.Requests),
            FailedRequests = requests.Sum(http => http.Failed),
        };
    }

    /// <summary>Adds up a stage of several scenarios. Returns null for none.</summary>
    public static StageWork? Sum(List<StageWork> stages)
    {
        if (stages is [] or [_])
        {
            return stages.FirstOrDefault();
        }

        var precision = stages[0].Measured.Response.Precision;
        var sum = new StageMeasurement(precision);
        stages.ForEach(stage => StageMeasurement.Figures.AddSince(sum, stage.Measured, null, precision));

        // Stages with one name can lie at different times.
        var times = new LoadTimes(stages.Select(stage => (stage.Period.From, stage.Period.To))).Length;
        var rate = times > TimeSpan.Zero ? stages.Sum(stage => stage.Rate * ((stage.Period.To - stage.Period.From) / times)) : 0;
        var from = stages.Min(stage => stage.Period.From);
        var to = stages.Where(stage => stage.Period.To > stage.Period.From).Select(stage => stage.Period.To).DefaultIfEmpty(from).Max();
        return new(stages[0].Period with { From = from, To = to }, sum, stages.Sum(stage => stage.Unfinished), rate);
    }

    /// <summary>Finds what a threshold is about in this stage: its iterations, a step, or an endpoint. Null if it didn't occur.</summary>
    public StagePart? FindPart(Threshold threshold)
    {
        if (threshold.Step is { } name)
        {
            return (threshold.IsOfEndpoint ? null : Measured.Steps.GetValueOrDefault(name)) ?? Measured.Endpoints.GetValueOrDefault(name);
        }

        return new(Measured.Response.Precision)
        {
            Times = threshold.Statistic.OfActive ? Measured.Active() : Measured.Response,
            Failed = Measured.Failed,
            Requests = Measured.Requests,
            FailedRequests = Measured.FailedRequests,
            RequestTimes = Measured.RequestTimes,
        };
    }

    private static StageWork Create(
        JudgedWork judged, int scenario, StagePeriod period, StageMeasurement stage, long usual, StageWork? whole)
    {
        var (planned, until) = (judged.Planned[scenario], judged.Until);
        var isDone = period.Stages is [IterationsStage block] && stage.Response.Count == block.Iterations;
        var to = whole?.Period.To
            ?? TimeSpan.FromTicks(Math.Clamp(isDone ? stage.LastEnd : until.Ticks, period.From.Ticks, period.To.Ticks));
        var lacking = Math.Min(planned.Arrivals(period.From, to) - stage.Response.Count, whole?.Unfinished ?? long.MaxValue);
        var unfinished = Math.Max(stage.Interrupted, lacking);

        // All arrivals count, unless more were left at the end of their stage than the times without a backlog explain.
        var explained = planned.Arrivals(TimeSpan.FromTicks(Math.Max(period.From.Ticks, to.Ticks - (2 * usual / 100))), to);
        var keptUp = !period.IsPause && Array.TrueForAll(period.Stages, one => one is RateStage or PauseStage)
            && stage.Overdue + unfinished <= Math.Max(2 + explained, NotableShare * stage.Response.Count);
        var cut = stage.Interrupted > 0 ? stage.Interrupted * judged.RatesOf(scenario).CountedShareOfCut : 0;
        var done = keptUp ? stage.Response.Count - stage.TimedOut + cut : stage.Done / EdgeMeasurement.Whole;

        // A pause shows what the target worked off in it.
        var time = Array.Exists(period.Stages, one => one.HasLoad) ? planned.Times.Between(period.From, to) : to - period.From;
        return new(period with { To = to }, stage, unfinished, time > TimeSpan.Zero ? done / time.TotalSeconds : 0);
    }
}
