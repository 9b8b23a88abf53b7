using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>The one place that says whether a violation may not be the target's fault.</summary>
/// <remarks>
/// A violation is excused if any row of the table applies to it, and the first such row is the one that the report names. So more
/// troubles only add excuses. Nothing else excuses anything: not a drone that is slow or far, nor one that gets errors from a replica.
/// </remarks>
internal sealed partial class Excuses(RunOutcome run)
{
    private Row[] Table => field ??=
    [
        // A drone ended the load at a limit of its machine, such as open files or memory. That excuses everything.
        new(Excuse.MachineLimit, _ => run.Ending.Limit is not null) { OnlyAtEnd = true },

        // The measurements can't decide a threshold.
        new(Excuse.StageInWarmUp, one => one.Planned is { Stage: not null } planned && WorkOf(one).FindStage(planned) is null),
        new(Excuse.MissingMessages, DependsOnMissingMessages) { EvenIfHeld = true },
        new(Excuse.Clocks, IsWithinClockError) { EvenIfHeld = true },
        new(Excuse.TooManySenders, HeldWithUnfollowedSenders) { EvenIfHeld = true },
        new(Excuse.Uncounted, LacksCounts) { EvenIfHeld = true },
        new(Excuse.MetricValues, HeldWithFlawedValues) { EvenIfHeld = true },

        // Load is missing. That explains too little work, but no failure, and no time that is too long. A stopped drone counts as lost.
        new(Excuse.NoLeader, one => run.Ending.GaveUp.Count > 0 && IsTooLittleWork(one)),
        new(Excuse.RedisAway, one => IsTooLittleWork(one) && ScenariosOf(one).Any(run.Outages.AccountFor)),
        new(Excuse.LostDrone, one => WorkOf(one).Delays.LostDrone && IsTooLittleWork(one) && !WereMostArrivalsMissed(one)),
        new(Excuse.LostRows, one => HasFailures(one, IsLostRow) && !OtherFailuresBreak(one)),

        // A drone met a limit, such as ports, and went on. It is then also slow and does less, so only other failures still count.
        new(Excuse.MachineLimit, one => HasMetLimit(one) && !OtherFailuresOutweighLimit(one)) { OnlyAtEnd = true },

        // The drones were behind: they missed arrivals, or delayed their users. Any missing load ends up here at the latest.
        new(Excuse.LateDrones, one => IsMissingLoad(one) || LacksLoad(one) || IsUndoneByLateDrones(one)),
        new(Excuse.OwnDelay, one => one.Result is { Unknown: false } && HoldsWithoutOwnDelay(one)),

        // Some drones had no network. Judged again without their work, the run doesn't have the violation, or another row excuses it.
        // All work of a drone that never connected is left out, and that of a lost drone after its loss.
        new(Excuse.Unreachable, one => CanBeOf(run.Unreachable, one) && IsGoneIn(WithoutUnreachable, one)) { OnlyAtEnd = true },
        new(Excuse.CutOff, one => CanBeOf(run.CutOff, one) && IsGoneIn(WithoutCutOffFor(one), one)) { OnlyAtEnd = true },

        // The drones were so far behind that responses may have waited inside them for good.
        new(Excuse.Swamped, one => WereSwamped(one) && CanBeUnanswered(one)) { OnlyAtEnd = true },

        // Without the requests that timed out while a drone was congested, there aren't too many failures, and there is enough work.
        new(Excuse.Swamped, AreOwnTimeouts) { OnlyAtEnd = true },
        new(Excuse.Swamped, IsLowForOwnTimeouts) { OnlyAtEnd = true },

        // Congestion took most of the iterations' time. That can cost load, and outlast a short grace period.
        new(Excuse.Swamped, one => IsLowForCongestion(one) || IsUnknownForCongestion(one)),

        // The identity provider gave no token in time.
        new(Excuse.NoToken, one => run.Judged.Swarm.Tokens?.Lapsed > 0 && CanBeUnauthorized(one)) { OnlyAtEnd = true },

        // A threshold that is itself undecided ended the load.
        new(Excuse.EndedEarly, IsLowForExcusedEnd) { OnlyAtEnd = true },

        // The plan left nothing to judge.
        new(Excuse.CutThinking, IsUnknownOnlyForCutThinking),
        new(Excuse.NoIterations, one => one.Rule == Rule.NothingMeasured && run.Totals.WarmUp.All(work => work.Finished == 0)),
    ];

    /// <summary>Gets a threshold that ended the run, if all that did have an excuse.</summary>
    public Violation? ExcusedEnd =>
        run.Plan.Thresholds.Zip(run.Thresholds, Violation.Of).Where(one => one.Result!.EndedRun).Select(AddTo).ToList() is var ends
        && ends.TrueForAll(one => one.Excuse is not null) ? ends.FirstOrDefault() : null;

    private Judgement WithoutUnreachable => field ??= Without(lost: []);

    private Judgement WithoutUnreachableOrCutOff => field ??= Without(run.CutOff);

    private Judgement WithoutErrorsOfCutOff => field ??= Without(run.CutOff, keepsErrors: false);

    public Violation AddTo(Violation violation) => AddTo(violation, Table);

    /// <summary>Excuses a threshold while the load runs. It then doesn't end the run.</summary>
    public Violation AddSoFar(Violation threshold) => AddTo(threshold, Table.Where(row => !row.OnlyAtEnd));

    /// <summary>Returns by how many milliseconds the drones' clocks can falsify a threshold on the delay of messages, or 0.</summary>
    public double ClockError(Violation one) => one.Result?.Value is not null && StatisticText.IsTime(one.Planned!.Statistic)
        ? (QueueThresholds.QueueOf(one.Planned, run.Judged)?.Witnesses.ClockError
            ?? new(ChannelOf(one)?.ClockError ?? 0)).TotalMilliseconds
        : 0;

    /// <summary>Returns how many milliseconds of a time were the drones' own delay, at the same percentile over all drones.</summary>
    public double OwnDelay(Violation one)
    {
        var delay = EstimateDelay(one, AsJudged(one));
        if (!IsOfCongestedStarts(one))
        {
            return delay;
        }

        // The quickest start shows what the target takes at least.
        var min = AsJudged(one) with { Statistic = one.Planned!.Statistic with { Kind = StatisticKind.Min } };
        var least = ThresholdEvaluator.Read(min, WorkOf(one)).Value - (Congestion.MarginOfStarts * EstimateDelay(one, min));
        return Math.Max(delay, Math.Min(Congestion.MarginOfStarts * delay, one.Result!.Value - least ?? 0));
    }

    private double EstimateDelay(Violation one, Threshold threshold)
    {
        var (work, set) = (WorkOf(one), WarmUpOf(one) ?? SetOf(one));
        var time = threshold.Statistic;
        var isResponse = threshold.Step is null && time is { OfService: false, Of: null, OfRequests: null };

        // Drones measure their delays for all work of a scenario. The longest can all be in one stage, or in the work that was ok.
        var share = StageThresholds.GetShare(threshold, work) * ThresholdEvaluator.ShareOfTimes(threshold, work);
        return time.Kind switch
        {
            _ when share >= 1 || time.Kind == StatisticKind.Max => Estimate(time),
            StatisticKind.Mean => Math.Min(Estimate(time) / share, Estimate(time with { Kind = StatisticKind.Max })),
            _ => Estimate(time with { Kind = StatisticKind.Percentile, Percentile = 100 - (share * (100 - time.Percentile)) }),
        };

        double Estimate(Statistic statistic) =>
            work.Delays.EstimateDelay(statistic, isResponse, set, ThresholdEvaluator.SubjectOf(threshold, set));
    }

    /// <summary>Returns what a rate or a count could have been if the drones had delivered the whole load.</summary>
    public double WithWholeLoad(Violation one)
    {
        var (work, set) = (WorkOf(one), SetOf(one));
        var undelivered = work.Undelivered(one.Scenario) + work.Delays.CountWithoutRows(set.Errors);
        return one.Result!.Value!.Value * (1 + (undelivered / Math.Max(1, StageThresholds.GetShare(one.Planned!, work) * set.Started)));
    }

    private static Violation AddTo(Violation one, IEnumerable<Row> rows) =>
        one with { Excuse = rows.FirstOrDefault(row => (one.Rule != Rule.ThresholdHeld || row.EvenIfHeld) && row.AppliesTo(one))?.Excuse };

    private bool IsWithinClockError(Violation one) =>
        ClockError(one) is > 0 and var error && Math.Abs(one.Result!.Value!.Value - one.Result.Limit) <= error;

    // During the run, some messages are always on their way.
    private bool DependsOnMissingMessages(Violation one) => one.Rule == Rule.MessagesUnknown
        || (QueueThresholds.QueueOf(one.Planned, run.Judged) is { } queue && !one.Result!.EndedRun
            && !(run.Ending.IsProvisional && one.Result.Passed) && QueueThresholds.IsInDoubt(one.Planned!, one.Result, queue, run.Judged));

    private bool HeldWithUnfollowedSenders(Violation one) =>
        one is { Rule: Rule.ThresholdHeld, Planned.Statistic.Kind: StatisticKind.StreamErrors } && ChannelOf(one)?.Unfollowed > 0;

    private bool HeldWithFlawedValues(Violation one) =>
        one.Rule == Rule.ThresholdHeld && MetricFlaws.FindDoubt(one.Planned!, one.Result!, run.Judged) is not null;

    private bool LacksCounts(Violation one) => one.Planned is { } planned && CountThresholds.IsInDoubt(planned, one.Result!, run.Judged);

    private bool IsUnknownOnlyForCutThinking(Violation one) => one.Result is { Unknown: true, Value: { } value } && Holds(one, value)
        && !ThresholdJudge.StaysUnknown(AsJudged(one), WorkOf(one), withoutThinking: true);

    private bool IsTooLittleWork(Violation one) =>
        (IsMissingLoad(one) && one.Rule != Rule.LoadDelayed) || IsUndoneWork(one) || LacksLoad(one);

    private static bool IsMissingLoad(Violation one) =>
        one.Rule is Rule.ArrivalsMissing or Rule.UserTimeMissing or Rule.LoadDelayed;

    private static bool IsUndoneWork(Violation one) =>
        one.Rule is Rule.ArrivalsDropped or Rule.IterationsUnfinished or Rule.NoneFinished or Rule.PollsUnfinished or Rule.NothingMeasured;

    /// <summary>Whether the load that the drones didn't deliver explains a broken threshold.</summary>
    private bool LacksLoad(Violation one)
    {
        var (work, set) = (WorkOf(one), SetOf(one));
        return one switch
        {
            { Planned: null } => false,
            { Result.Value: null } => (work.FindStage(one.Planned)?.Measured.Response.Count ?? set.Finished) == 0
                && (work.Delays.LostDrone || (set.Started == 0 && WasHeldUp(one))),

            // Whatever its value: only missed or lost arrivals make the percentile unknown, and not what the target held up.
            { Result.Unknown: true } => !ThresholdJudge.StaysUnknown(AsJudged(one), work, withoutThinking: false),
            { Planned.Statistic.Kind: StatisticKind.Dropped } => work.MayHaveDropped(one.Scenario),
            _ => IsLowAmount(one) && Holds(one, WithWholeLoad(one)),
        };
    }

    // Under closed load, users can spend the whole measured time in an iteration that began in the warm-up.
    private bool WasHeldUp(Violation one) =>
        WorkOf(one).Undelivered(one.Scenario) > 0 || ScenariosOf(one).Any(WereLate) || WereSwamped(one);

    private static bool IsLowAmount(Violation one) => one.Planned is { InPercent: false, Operator: ">" or ">=" }
        && one.Result!.Value is not null && ThresholdJudge.IsAmount(one.Planned.Statistic);

    private static bool IsLowCount(Violation one) => IsLowAmount(one) && !StatisticText.IsRate(one.Planned!.Statistic);

    private bool IsLowForExcusedEnd(Violation one) => IsLowCount(one) && !one.Result!.EndedRun && ExcusedEnd is not null;

    private bool WereMostArrivalsMissed(Violation one) => one.Rule == Rule.ArrivalsMissing
        && run.Judged.GetLoad(run.IndexOf(one.Scenario)) is var load && load.Missed > Math.Max(0, load.ArrivalsUnaccounted);

    private bool IsUndoneByLateDrones(Violation one) => IsUndoneWork(one) && ScenariosOf(one).Any(WereLate) && !OutlastedGrace(one);

    // Delays that are tiny beside the grace period don't explain iterations that outlast all of it.
    private bool OutlastedGrace(Violation one) => one.Rule is Rule.NoneFinished or Rule.PollsUnfinished
        && 10 * FindLongestDelay(one) < run.Plan.Grace;

    private TimeSpan FindLongestDelay(Violation one) =>
        TimeSpan.FromMilliseconds(WorkOf(one).Delays.EstimateDelay(new(StatisticKind.Max), isResponse: true, SetOf(one)));

    private bool WereLate(int scenario) => run.Totals.Measured[scenario] is var work && (!run.Judged.Delays.KeptUp(work)
        || run.Judged.DroppedAfterStalls(scenario)
        || work.Missed > run.Plan.Limits.NotStarted * run.Judged.ArrivalsDue(run.Plan.Scenarios[scenario].Name));

    private bool HoldsWithoutOwnDelay(Violation one) => one is { Planned.Operator: "<" or "<=", Result.Value: { } value }
        && StatisticText.IsTime(one.Planned.Statistic) && Holds(one, value - OwnDelay(one));

    /// <summary>Whether requests without a valid token explain a violation. A refusal is quick, so it breaks no limit on a time.</summary>
    private bool CanBeUnauthorized(Violation one) => one.Rule switch
    {
        Rule.ThresholdBroken when one.Planned!.Statistic.Work is not null => one.Result!.Value is not { } count || count < one.Result.Limit,
        Rule.ThresholdBroken => !StatisticText.IsTime(one.Planned!.Statistic) && !BreaksWithoutLapse(one),
        Rule.IterationsFailed when run.Failed[run.IndexOf(one.Scenario)] is var failed =>
            !failed.AreTooMany(excused: (long)Math.Round(failed.Iterations.Count * ShareOfLapse(one))),
        Rule.StraysFailed when run.Failed[run.IndexOf(one.Scenario)] is var failed =>
            !failed.AreTooManyStrays(excused: new LapsedTokens(failed.Work).Refused),
        Rule.RequestsFailedOnce => AreMostUnauthorized(one, run.Failed[run.IndexOf(one.Scenario)].Work.Steps.Values),
        Rule.StartsFailed => AreMostUnauthorized(one, new StartWork(run, run.IndexOf(one.Scenario)).Steps),
        _ => one.Rule is Rule.EndedByThreshold or Rule.SentToLogin,
    };

    private bool BreaksWithoutLapse(Violation one) =>
        one.Planned is { Stage: null } and ({ CountsFailures: true } or { Statistic.Kind: StatisticKind.HttpErrors })
        && ShareOfLapse(one) is < 1 and var share && !Holds(one, Math.Round(one.Result!.Value!.Value * (1 - share), 9));

    private double ShareOfLapse(Violation one)
    {
        var requests = one.Planned is null
            ? SetOf(one).Requests.SelectMany(http => http.Errors)
            : FailuresOf(one with { Planned = AsJudged(one) with { Statistic = new(StatisticKind.HttpErrors) } });
        return new LapsedTokens(SetOf(one)).ShareOf([.. FailuresOf(one)], [.. requests]);
    }

    // Without a token, the test can also fail before it sends a request.
    private bool AreMostUnauthorized(Violation one, IEnumerable<StepMeasurement> steps)
    {
        var requests = steps.Select(step => step.Http).OfType<HttpMeasurement>().ToList();
        var refused = requests.Sum(http => http.CountErrors(kind => kind is "401" or "grpc:Unauthenticated"));
        var others = requests.Sum(http => http.Failed) - refused;
        return others <= refused || 2 * others < FailuresOf(one).Sum(error => error.Value.Count);
    }

    private bool HasMetLimit(Violation one) =>
        (one.Planned?.Location is null ? run.MachineLimits : MachineLimit.Find(WorkOf(one).Measured, ended: null)).Count > 0;

    // A process at its limit also fails in ways that Orca doesn't recognize. So without a threshold, the other failures must be more.
    private bool OtherFailuresOutweighLimit(Violation one) => OtherFailuresBreak(one) && CountFailures(one) is var (own, others)
        && (one.Rule == Rule.ThresholdBroken || (one.Rule == Rule.IterationsFailed && others > own));

    /// <summary>Whether a violation is about too many failures, and they are still too many without the generator's own.</summary>
    private bool OtherFailuresBreak(Violation one) => CountFailures(one) is (var own, > 0 and var others) && one.Rule switch
    {
        Rule.IterationsFailed => run.Failed[run.IndexOf(one.Scenario)].AreTooMany(excused: own),
        Rule.StraysFailed => run.Failed[run.IndexOf(one.Scenario)].AreTooManyStrays(excused: own),
        Rule.StartsFailed => others >= own,

        // Drones don't say why the iterations of a stage failed.
        _ => one.Planned!.Stage is null && !Holds(one, one.Result!.Value!.Value * others / (own + others)),
    };

    /// <summary>Counts the generator's own failures, of all its troubles together, and the others.</summary>
    private (long Own, long Others) CountFailures(Violation one)
    {
        var failures = FailuresOf(one).Where(error => error.Key != HttpMeasurement.Interrupted).ToList();
        var timeouts = failures.Where(error => HttpMeasurement.IsTimeout(error.Key)).Sum(error => error.Value.Count);
        var own = (long)Math.Round(failures.Sum(error => OwnShareOf(error.Key) * error.Value.Count));
        return (own, failures.Sum(error => error.Value.Count) - own);

        double OwnShareOf(string kind) => kind switch
        {
            _ when LimitKind.Contains(kind) || IsLostRow(kind) => 1,
            _ when !HttpMeasurement.IsTimeout(kind) => 0,
            _ => WereSwamped(one) || run.CutOff.Count > 0 ? 1 : Math.Min(1, CountOwnTimeouts(one) / timeouts),
        };
    }

    private bool HasFailures(Violation one, Func<string, bool> isOfKind) => FailuresOf(one).Any(error => isOfKind(error.Key));

    // The drones that take over from a lost one don't get its unique rows.
    private bool IsLostRow(string kind) => kind == DroneDelays.NoRowLeft && run.Judged.Delays.LostDrone;

    /// <summary>Returns the failures that a violation is about, by their kind. Most violations have none.</summary>
    private IEnumerable<KeyValuePair<string, ErrorCount>> FailuresOf(Violation one) => one switch
    {
        { Rule: Rule.IterationsFailed } when run.Failed[run.IndexOf(one.Scenario)].Work is var work =>
            work.AllErrors.Any() ? work.AllErrors : work.Requests.SelectMany(http => http.Errors),
        { Rule: Rule.StraysFailed } => SetOf(one).Requests.SelectMany(http => http.Errors),
        { Rule: Rule.StartsFailed } => new StartWork(run, run.IndexOf(one.Scenario)).Errors,
        { Planned.Operator: "<" or "<=" or "==", Result.Value: not null } =>
            ThresholdEvaluator.FailuresOf(AsJudged(one), WarmUpOf(one) ?? SetOf(one)),
        _ => [],
    };

    /// <summary>Returns the failures of the scenario, step, or endpoint that a threshold on a time is about.</summary>
    private IEnumerable<KeyValuePair<string, ErrorCount>> ErrorsOf(Violation one, StatisticKind kind) =>
        ThresholdEvaluator.FailuresOf(AsJudged(one) with { Statistic = new(kind) }, SetOf(one));

    // A threshold that ended the run may hold over the whole run, with or without these drones.
    private bool CanBeOf(List<DroneWork> drones, Violation one) => drones.Exists(drone => drone.IsIn(one.Planned?.Location))
        && (one.Result is not { EndedRun: true } || !ThresholdJudge.Judge(one.Planned!, run.Judged).Passed);

    // Fixed iterations are always unfinished without some of their work. What only a lost drone explains is left to its own row.
    private static bool IsGoneIn(Judgement rest, Violation one) => one.Rule == Rule.IterationsUnfinished
        || !rest.Violations.Exists(again => (again.Rule, again.Scenario, again.Planned) == (one.Rule, one.Scenario, one.Planned)
            && again.Excuse is null or Excuse.CutOff);

    // The error statuses that a lost drone got still count, but they explain no stuck user and no long time.
    private Judgement WithoutCutOffFor(Violation one) => one.Rule == Rule.StuckUsers
        || (one.Planned?.Statistic is { } statistic && (statistic.Kind == StatisticKind.Stuck || StatisticText.IsTime(statistic)))
            ? WithoutErrorsOfCutOff
            : WithoutUnreachableOrCutOff;

    private Judgement Without(List<DroneWork> lost, bool keepsErrors = true) =>
        new(ThresholdJudge.JudgeRest(run.WithoutUnreachableAnd(lost, keepsErrors)));

    private static bool Holds(Violation one, double value) => ThresholdJudge.Holds(one.Planned!.Operator, value, one.Result!.Limit);

    // A name can fit both a step and an endpoint.
    private static Threshold AsJudged(Violation one) => one.Planned! with { IsOfEndpoint = one.Result!.IsOfEndpoint };

    private JudgedWork WorkOf(Violation one) => one.Planned is null ? run.Judged : run.Judged.For(one.Planned);

    private ScenarioMeasurement SetOf(Violation one) => WorkOf(one).FindScenario(one.Scenario)!;

    /// <summary>Returns the work of the warm-up, if a violation is about that, because the measured time has none of its kind.</summary>
    private ScenarioMeasurement? WarmUpOf(Violation one)
    {
        var work = one.Rule switch
        {
            Rule.StartsFailed => new StartWork(run, run.IndexOf(one.Scenario)).Work,
            Rule.IterationsFailed => run.Failed[run.IndexOf(one.Scenario)].Work,
            _ => one.Planned is null ? null : ThresholdEvaluator.FindWarmUp(one.Planned, WorkOf(one)),
        };
        return ReferenceEquals(work, SetOf(one)) ? null : work;
    }

    private DeliveryMeasurement? ChannelOf(Violation one) =>
        one is { Planned.Statistic: { Of: not null, Name: { } name }, Result.Value: not null }
            ? SetOf(one).Deliveries.GetValueOrDefault(name)
            : null;

    private IEnumerable<int> ScenariosOf(Violation one) =>
        one.Scenario == JudgedWork.SwarmName ? Enumerable.Range(0, run.Plan.Scenarios.Length) : [run.IndexOf(one.Scenario)];

    private sealed record Row(Excuse Excuse, Func<Violation, bool> AppliesTo)
    {
        /// <summary>Gets whether it also puts a threshold in doubt that held, because its data is incomplete or inexact.</summary>
        public bool EvenIfHeld { get; init; }

        /// <summary>Gets whether it applies only to the final verdict, so that a broken threshold still ends the load early.</summary>
        public bool OnlyAtEnd { get; init; }
    }
}

/// <summary>Why a violation may not be the target's fault. <see cref="Excuses"/> says when each applies.</summary>
internal enum Excuse
{
    MachineLimit,
    StageInWarmUp,
    MissingMessages,
    Clocks,
    TooManySenders,
    Uncounted,
    MetricValues,
    NoLeader,
    RedisAway,
    LostDrone,
    LostRows,
    LateDrones,
    OwnDelay,
    Swamped,
    Unreachable,
    CutOff,
    NoToken,
    EndedEarly,
    CutThinking,
    NoIterations,
}
