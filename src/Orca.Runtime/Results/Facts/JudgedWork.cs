using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results.Merging;

namespace Orca.Results.Facts;

/// <summary>Compares the measured work with the planned load, up to a run time.</summary>
internal sealed class JudgedWork(RunPlan plan, ImmutableArray<PlannedLoad> planned, MeasuredWork work, TimeSpan to, DroneDelays delays)
{
    private readonly WorkRates?[] _rates = new WorkRates?[plan.Scenarios.Length];
    private readonly Dictionary<string, TimeSpan> _spans = [];
    private readonly List<StageWork>?[] _stages = new List<StageWork>?[plan.Scenarios.Length];
    private readonly Dictionary<(string, int?, string?), StageWork?> _stagesOfThresholds = [];
    private ScenarioMeasurement? _swarm;

    public const string SwarmName = "swarm";

    public RunPlan Plan => plan;

    public DroneDelays Delays => delays;

    public ImmutableArray<PlannedLoad> Planned => planned;

    public ImmutableArray<ScenarioMeasurement> Measured => work.Measured;

    /// <summary>The stuck users of each scenario that has any.</summary>
    public List<StuckUsers> Stuck =>
        field ??= [.. Enumerable.Range(0, planned.Length).Select(i => StuckUsers.Find(this, i)).OfType<StuckUsers>()];

    /// <summary>Whether all work was done before the plan's end. The iterations of all stages are then expected.</summary>
    public bool IsDone { get; init; }

    /// <summary>Gets what was counted inside the target, or null. It is known only at the end of a run.</summary>
    public TargetWork? Target { get; init; }

    public IReadOnlyList<RunInterval> Intervals { get; init; } = [];

    /// <inheritdoc cref="RunEnding.TargetReadings"/>
    public TargetReading[]? TargetReadings { get; init; }

    /// <inheritdoc cref="RunEnding.IsProvisional"/>
    public bool IsProvisional { get; init; }

    /// <summary>Gets the declared queues. They are always those of all drones.</summary>
    public List<Queues.QueueTally> Queues { get; init; } = [];

    /// <summary>Gets by how many milliseconds the round trips of the drones differ.</summary>
    public double DistanceSpread { get; init; }

    /// <summary>Gets the newest snapshot of each drone.</summary>
    public List<Snapshot> Drones { get; init; } = [];

    /// <summary>Gets what finds the work of a location, or null.</summary>
    public Func<string, JudgedWork>? Locate { get; init; }

    /// <summary>Gets which part of the run this is, or null for all locations.</summary>
    public LocationPart? Part { get; init; }

    /// <summary>Gets the same work with that of the drones that are left out here, or null if none is.</summary>
    public JudgedWork? Uncut { get; init; }

    /// <summary>All scenarios together.</summary>
    public ScenarioMeasurement Swarm => _swarm ??= Merge(work.Measured);

    /// <summary>Gets whether users that wait for their responses have sent much less, because they waited for the drones.</summary>
    public bool HasStarvedUsers => work.Measured.Where((_, scenario) => !planned[scenario].IsOpenOnly).Any(Delays.AreStarved);

    /// <summary>Returns the work that a threshold is about: that of its location, or this.</summary>
    public JudgedWork For(Threshold threshold) => threshold.Location is { } name && Locate is not null ? Locate(name) : this;

    public ScenarioMeasurement? FindScenario(string scenario) =>
        scenario == SwarmName ? Swarm : IndexOf(scenario) is >= 0 and var index ? work.Measured[index] : null;

    public ScenarioMeasurement FindWarmUp(string scenario) => scenario == SwarmName ? Merge(work.WarmUp) : work.WarmUp[IndexOf(scenario)];

    /// <summary>Finds the warm-up of a scenario, if a step or endpoint occurred there at most once for each user that started.</summary>
    public ScenarioMeasurement? FindStartingIn(string scenario, string name) =>
        FindWarmUp(scenario) is var warmUp
            && Math.Max(warmUp.CountOf(name), warmUp.OtherClients.GetValueOrDefault(name)?.Http.Requests ?? 0) is > 0 and var count
            && count <= warmUp.CountOf(StepMeasurement.StartUser) ? warmUp : null;

    /// <summary>Gets how long a scenario was measured: its stages, without warm-up, pauses, and the time after iterations.</summary>
    public TimeSpan GetSpan(string scenario) =>
        _spans.TryGetValue(scenario, out var span) ? span : _spans[scenario] = GetSpan(scenario, to);

    /// <summary>Gets the run time at which a scenario ends, or its iterations were done.</summary>
    public TimeSpan EndOf(int scenario)
    {
        if (Part is not null)
        {
            return Part.Whole.EndOf(scenario);
        }

        var planEnd = planned[scenario].Scenario.End;
        if (!IsEndedByIterations(scenario))
        {
            return planEnd;
        }

        var done = TimeSpan.FromMicroseconds(work.Measured[scenario].Edges?.LastEnds.Max ?? 0);
        return done > TimeSpan.Zero && done < planEnd ? done : planEnd;
    }

    /// <summary>The run time up to which the work is measured.</summary>
    public TimeSpan Until => to;

    /// <inheritdoc cref="StageWork.List"/>
    public List<StageWork> StagesOf(int scenario) =>
        _stages[scenario] ??= StageWork.List(this, scenario);

    /// <summary>Finds the stage of a threshold in all its scenarios. Null if it names none, or that ended within the warm-up.</summary>
    public StageWork? FindStage(Threshold threshold)
    {
        var key = (threshold.Scenario, threshold.Stage, threshold.StageName);
        if (threshold.IsOfStage && !_stagesOfThresholds.ContainsKey(key))
        {
            var stages = IndexesOf(threshold.Scenario).Select(scenario => FindStage(threshold, scenario));
            _stagesOfThresholds[key] = StageWork.Sum([.. stages.OfType<StageWork>()]);
        }

        return _stagesOfThresholds.GetValueOrDefault(key);
    }

    /// <summary>Does the same in one scenario, which may not have that stage.</summary>
    public StageWork? FindStage(Threshold threshold, int scenario)
    {
        if (threshold.FindStage(plan, plan.Scenarios[scenario]) is not { } number)
        {
            return null;
        }

        if (StagesOf(scenario) is [_, ..] stages)
        {
            return stages.Find(stage => stage.Period.Number == number);
        }

        var (whole, window) = (plan.Scenarios[scenario], WindowOf(scenario, to));
        return StageWork.OfWhole(new(number, [.. whole.Load], window.From, window.To), work.Measured[scenario], GetRate(whole.Name));
    }

    /// <summary>Lists the measured times that a threshold is about so far, with their pauses, and without those of chores.</summary>
    public List<RunWindow> FindWindows(Threshold threshold)
    {
        if (threshold.IsOfStage)
        {
            return FindStage(threshold)?.Period is { } stage ? [new(stage.From, TimeSpan.Min(stage.To, to))] : [];
        }

        var scenarios = IndexesOf(threshold.Scenario).Where(index => threshold.Scenario != SwarmName || !plan.Scenarios[index].IsChore);
        List<RunWindow> joined = [];
        foreach (var next in scenarios.Select(index => WindowOf(index, to)).Where(one => one.To > one.From).OrderBy(one => one.From))
        {
            if (joined is [.., var last] && next.From <= last.To)
            {
                joined[^1] = new(last.From, TimeSpan.Max(last.To, next.To));
            }
            else
            {
                joined.Add(next);
            }
        }

        return joined;
    }

    public List<UnfinishedPolls> PollsOf(int scenario) => UnfinishedPolls.List(work.Measured[scenario], work.WarmUp[scenario]);

    public WorkRates RatesOf(int scenario) =>
        _rates[scenario] ??= new(work.Measured[scenario], work.WarmUp[scenario], planned[scenario], WindowOf(scenario, to))
        {
            DistanceSpread = DistanceSpread,
            Cut = CutWork.Find(this, scenario, WindowOf(scenario, to)),
            Drones = Drones.Count < 2 ? [] : [.. Drones.Select(drone => work.FindScenario(drone, scenario)).OfType<ScenarioSnapshot>()],
        };

    /// <summary>Gets how often the target finished an iteration, a step, a request, or a metric's value in a second.</summary>
    public double GetRate(string scenario, Counted kind = Counted.Iterations, string name = "") =>
        GetSpan(scenario).TotalSeconds is > 0 and var seconds ? IndexesOf(scenario).Sum(i => RatesOf(i).Count(kind, name)) / seconds : 0;

    /// <summary>
    /// Estimates, during the run, what a rate can be at the end, if the rest of the plan runs without a further backlog.
    /// </summary>
    public double GetReachableRate(string scenario, double rateSoFar)
    {
        var (soFar, whole) = (GetRate(scenario), GetSpan(scenario, TimeSpan.MaxValue).TotalSeconds);
        var count = IndexesOf(scenario).Sum(i => RatesOf(i).CountReachable(Running(work.Measured[i]) + Running(work.WarmUp[i])));
        return soFar > 0 && whole > 0 ? Math.Max(rateSoFar, rateSoFar / soFar * count / whole) : double.PositiveInfinity;

        static long Running(ScenarioMeasurement set) => Math.Max(0, set.Started - set.Finished - set.Interrupted);
    }

    /// <summary>Gets the statistic <c>stuck</c>. For the swarm, it is the highest of any scenario.</summary>
    public double GetStuckShare(string scenario) =>
        Stuck.Where(stuck => scenario == SwarmName || stuck.Scenario == scenario).Select(stuck => stuck.Share).DefaultIfEmpty().Max();

    /// <summary>Returns whether think time alone keeps some users from doing a number of iterations, however fast the rest is.</summary>
    public bool ThinksTooLong(int scenario, long iterations, int users)
    {
        var set = work.Measured[scenario];
        var seconds = (set.ResponseOk.Plus(set.ResponseFailed).Mean - set.Active().Mean) / 1e9;
        return iterations * seconds > users * GetSpan(plan.Scenarios[scenario].Name).TotalSeconds;
    }

    /// <summary>Counts all arrivals: started, dropped, or missed.</summary>
    public long ArrivalsDue(string scenario) => scenario == SwarmName
        ? plan.Scenarios.Sum(candidate => ArrivalsDue(candidate.Name))
        : IndexOf(scenario) is >= 0 and var index ? planned[index].ArrivalsStarted(work.Measured[index]) + work.Measured[index].Dropped + work.Measured[index].Missed : 0;

    /// <summary>Gets the planned and the delivered load of one scenario.</summary>
    public ScenarioCompleteness GetLoad(int scenario)
    {
        var (load, set, warmUp) = (planned[scenario], work.Measured[scenario], work.WarmUp[scenario]);
        var end = load.Scenario.End < to ? load.Scenario.End : to;
        var from = load.Scenario.WarmUpEnd(plan.WarmUp);
        var (arrivals, users) = end > from ? (load.Arrivals(from, end), load.UserTime(from, end)) : (0, TimeSpan.Zero);
        var iterations = IsDone ? load.Iterations : load.IterationsDue(to);
        long? iterated = load.HasUsers || load.Iterations == 0 ? (load.Iterations == 0 ? 0 : null)
            : load.IsOpen ? set.Started + warmUp.Started - set.Lateness.Count - warmUp.Lateness.Count - set.Interrupted - warmUp.Interrupted
            : set.Finished + warmUp.Finished;
        var startedArrivals = load.ArrivalsStarted(set);
        if (Part?.Whole.GetLoad(scenario) is { } whole)
        {
            arrivals = Part.Expect(startedArrivals + set.Dropped + set.Missed, whole.ArrivalsPlanned, whole.ArrivalsUnaccounted);
            users = new(Part.Expect(set.UserTime.Ticks, whole.UserTimePlanned.Ticks, (whole.UserTimePlanned - whole.UserTime).Ticks));
            iterations = Part.Expect(iterated ?? 0, whole.IterationsPlanned, whole.IterationsPlanned - whole.IterationsFinished ?? 0);
        }

        var working = set.UserTime - GetDelayedTime(scenario);
        return new()
        {
            Name = load.Scenario.Name,
            ArrivalsPlanned = arrivals,
            ArrivalsStarted = startedArrivals,
            Dropped = set.Dropped,
            Missed = set.Missed,
            ArrivalsUnaccounted = arrivals - startedArrivals - set.Dropped - set.Missed,
            UserTimePlanned = users,
            UserTime = set.UserTime,
            IterationsPlanned = iterations,
            IterationsFinished = iterated,
            Interrupted = set.Interrupted,
            Delivered = Math.Clamp(
                Math.Min(
                    Math.Min(arrivals > 0 ? (double)startedArrivals / arrivals : 1, users > TimeSpan.Zero ? working / users : 1),
                    iterations > 0 && iterated is { } done ? (double)done / iterations : 1),
                0,
                1),
        };
    }

    /// <summary>Returns whether a scenario's users ask for a rate, because they think or keep a pace.</summary>
    public bool HasPauses(int scenario) => work.Measured[scenario] is var set && (plan.Scenarios[scenario].Pace > TimeSpan.Zero
        || set.Paces > 0 || set.Thinking is not null || work.WarmUp[scenario].Thinking is not null || set.InterruptedThinking > 0);

    /// <summary>Gets the user time that was lost by waiting for the drones. Users without pauses ask for no rate, and lose none.</summary>
    public TimeSpan GetDelayedTime(int scenario)
    {
        var set = work.Measured[scenario];
        var asksForRate = planned[scenario].HasUsers && HasPauses(scenario);
        var lost = asksForRate ? delays.EstimateLostTime(set, plan.Scenarios[scenario].Pace) : TimeSpan.Zero;
        return lost < set.UserTime ? lost : set.UserTime;
    }

    /// <summary>Gets the share of the work that has no time, because it was dropped, missed, interrupted, or lost with a drone. If it's 5%, percentiles above p95 are unknown.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="kind">Whose times are meant. An interruption hides only what it cut.</param>
    /// <param name="name">The name of the step or endpoint.</param>
    public double UnknownShare(string scenario, Counted kind = Counted.Iterations, string name = "")
    {
        var (set, lost) = (FindScenario(scenario)!, (Uncut ?? this).LostArrivals(scenario));
        var notStarted = set.Dropped + set.Missed + lost;
        var interrupted = set.Interrupted - kind switch
        {
            Counted.Iterations => 0,
            Counted.Metric => set.InterruptedThinking,
            _ => set.InterruptedInPlace,
        };
        var cut = kind switch
        {
            Counted.Step when set.Steps.GetValueOrDefault(name) is { } step && Math.Max(step.Interrupted, step.CutPolls) is var open =>
                Share(open, step.Ok + step.Failed + open),
            Counted.Endpoint when (set.Endpoints.GetValueOrDefault(name) ?? set.OtherClients.GetValueOrDefault(name))?.Http is { } http =>
                Share(http.Cut, http.Requests),
            _ => 0,
        };
        var ofIterations = Share(notStarted + Math.Max(0, interrupted), set.Started + notStarted);
        return ofIterations + cut - (ofIterations * cut);
    }

    private TimeSpan GetSpan(string scenario, TimeSpan until) => Part?.Whole.GetSpan(scenario, until)
        ?? new LoadTimes(IndexesOf(scenario).SelectMany(index => GetMeasuredTimes(index, until).Periods)).Length;

    private LoadTimes GetMeasuredTimes(int scenario, TimeSpan until)
    {
        var window = WindowOf(scenario, until);
        var times = planned[scenario].Times.Within(window.From, window.To);
        foreach (var (index, period) in StagePeriod.Of(planned[scenario].Scenario, plan.WarmUp).Index())
        {
            if (period.Stages is [IterationsStage block]
                && work.Measured[scenario].Stages.GetValueOrDefault(StageMeasurement.KeyOf(index)) is { } stage
                && stage.Response.Count == block.Iterations)
            {
                times = times.Without(new(stage.LastEnd), period.To);
            }
        }

        return times;
    }

    private RunWindow WindowOf(int scenario, TimeSpan until)
    {
        var (asRun, end) = (planned[scenario].Scenario, EndOf(scenario));
        var from = TimeSpan.Max(asRun.StartAfter, asRun.WarmUpEnd(plan.WarmUp));
        end = end < until ? end : until;
        return new(from, end > from ? end : from);
    }

    private IEnumerable<int> IndexesOf(string scenario) =>
        scenario == SwarmName ? Enumerable.Range(0, plan.Scenarios.Length) : [IndexOf(scenario)];

    private static double Share(long part, long whole) => whole == 0 ? 0 : (double)part / whole;

    /// <summary>Counts the arrivals that were lost with a drone.</summary>
    private long LostArrivals(string scenario) => !delays.LostDrone ? 0
        : scenario == SwarmName ? plan.Scenarios.Sum(candidate => LostArrivals(candidate.Name))
        : Math.Max(0, GetLoad(IndexOf(scenario)).ArrivalsUnaccounted);

    private bool IsEndedByIterations(int scenario) =>
        plan.Scenarios[scenario].Load.LastOrDefault(stage => stage.HasLoad) is IterationsStage
        && GetLoad(scenario).IterationsFinished >= planned[scenario].Iterations;

    private int IndexOf(string scenario)
    {
        for (var i = 0; i < plan.Scenarios.Length; i++)
        {
            if (plan.Scenarios[i].Name == scenario)
            {
                return i;
            }
        }

        return -1;
    }

    private ScenarioMeasurement Merge(ImmutableArray<ScenarioMeasurement> sets)
    {
        if (sets.Length == 1)
        {
            return sets[0];
        }

        var swarm = new ScenarioMeasurement(plan.Precision);
        foreach (var set in sets)
        {
            swarm.Add(set);
        }

        return swarm;
    }
}

/// <summary>How the work of one location relates to that of its run.</summary>
/// <param name="Whole">The work of all locations.</param>
/// <param name="Share">The location's planned share of the load.</param>
/// <param name="LacksDrones">Whether it has lost a drone.</param>
/// <param name="Known">The locations that the run's drones have.</param>
internal sealed record LocationPart(JudgedWork Whole, double Share, bool LacksDrones, IReadOnlyCollection<string> Known)
{
    /// <summary>Estimates how much of a load was planned for the location.</summary>
    /// <remarks>
    /// A share of a few users is never exact. So a location lacks no more than the whole run does, unless others took over its load.
    /// </remarks>
    /// <param name="own">What the location delivered.</param>
    /// <param name="planned">What was planned for the whole run.</param>
    /// <param name="missing">What the whole run lacks.</param>
    public long Expect(long own, long planned, long missing) =>
        own + Math.Clamp((long)Math.Round(Share * planned) - own, 0, LacksDrones ? long.MaxValue : Math.Max(0, missing));
}
