using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Queues;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>The rules that a run must keep, as docs/guide/verdicts.md lists them. They don't ask who is to blame.</summary>
internal sealed class Rules(RunOutcome run, int scenario)
{
    private readonly string _name = run.Plan.Scenarios[scenario].Name;
    private readonly ScenarioCompleteness _load = run.Judged.GetLoad(scenario);
    private readonly ScenarioMeasurement _work = run.Totals.Measured[scenario];
    private readonly StartWork _starts = new(run, scenario);

    private ValidityLimits Limits => run.Plan.Limits;

    /// <summary>Returns the violations of all rules but the thresholds.</summary>
    public static IEnumerable<Violation> Check(RunOutcome run) => !run.Ending.Started ? [] :
    [
        .. from scenario in run.Plan.Scenarios.Index()
           from check in new Rules(run, scenario.Index).CheckScenario()
           where check.IsBroken
           select new Violation(check.Rule, scenario.Item.Name),
        .. CheckRun(run).Where(check => check.IsBroken).Select(check => new Violation(check.Rule, JudgedWork.SwarmName)),
    ];

    /// <summary>Returns whether a threshold is a violation: it is broken or in doubt, and its time has come.</summary>
    public static bool Counts(RunOutcome run, Violation threshold) => run.Ending.Started
        && (threshold.Rule == Rule.ThresholdBroken || threshold.IsInDoubt) && !IsOpen(run, threshold.Planned!, threshold.Result!)
        && !SkippedThresholds.Contains(run, threshold.Planned!, threshold.Result!);

    /// <summary>Returns the rule that a queue breaks, or null. While the run goes on, any message can still arrive.</summary>
    public static Rule? FindBroken(RunOutcome run, QueueTally queue) => queue switch
    {
        _ when run.Ending.IsProvisional => null,
        { Lost: > 0 } when !QueueThresholds.LimitLosses(queue, run.Plan) => Rule.MessagesLost,
        { Account.Gap: not QueueGap.None } or { Account.Sent: 0, Witnesses.LostDrone: true } => Rule.MessagesUnknown,
        _ when queue.Account.Sent == queue.Account.Withdrawn => Rule.QueueUnused,
        _ when QueueThresholds.LimitLosses(queue, run.Plan) => null,
        { Unknown: > 0 } or { Witnesses.LostDrone: true } => Rule.MessagesUnknown,
        _ => null,
    };

    /// <summary>Returns whether no poll of a step got its result. A threshold on errors decides about those that timed out.</summary>
    public static bool WasNeverDone(RunOutcome run, string scenario, UnfinishedPolls polls) => polls.Done == 0
        && (polls.TimedOut == 0 || !run.Plan.Thresholds.Any(one => one.CountsFailures && one.Covers(polls.Step) && one.IsAbout(scenario)));

    private (Rule Rule, bool IsBroken)[] CheckScenario()
    {
        var unfinished = _load.IterationsPlanned - _load.IterationsFinished ?? 0;
        var unfinishedByStarts = unfinished > 0 && _work.Interrupted == 0
            && _starts.Explain(TimeSpan.FromMilliseconds(unfinished * _work.ServiceOk.Mean / 1e6));
        var startsCostLoad = unfinishedByStarts
            || new Shortfalls(run, scenario).OfFailedStarts?.Iterations >= VerdictRule.FewIterations;
        return
        [
            (Rule.StuckUsers, AreTooManyStuck()),
            (Rule.IterationsFailed, run.Failed[scenario].AreTooMany(excused: 0) && !AreFailuresAllowedOnce()),
            (Rule.StraysFailed, run.Failed[scenario].AreTooManyStrays(excused: 0)),
            (Rule.SentToLogin, LoginPages.FindUnreached(_work).Any()),
            (Rule.RequestsFailedOnce, HaveRequestsFailedOnce()),
            (Rule.StartsFailed, (_starts.TooFewStarted || startsCostLoad) && !_starts.AreAllowed),
            (Rule.MessagesStopped, HaveMessagesStopped()),
            (Rule.ArrivalsDropped, _load.Dropped > Limits.NotStarted * run.Judged.ArrivalsDue(_name)),
            (Rule.IterationsUnfinished, unfinished > 0 && !unfinishedByStarts),
            (Rule.NoneFinished, !run.EndedEarly && _work.Finished == 0 && _work.Interrupted + run.Totals.WarmUp[scenario].Interrupted > 0),
            (Rule.PollsUnfinished, !run.EndedEarly && run.Judged.PollsOf(scenario).Exists(polls => WasNeverDone(run, _name, polls))),
            (Rule.ArrivalsMissing, IsMissing(ShortfallKind.Arrivals)),
            (Rule.UserTimeMissing, IsMissing(ShortfallKind.UserTime)),
            (Rule.LoadDelayed, IsMissing(ShortfallKind.NeverBegan) || IsMissing(ShortfallKind.Backlog) || HaveUsersWaited()),
        ];
    }

    private static (Rule Rule, bool IsBroken)[] CheckRun(RunOutcome run)
    {
        var hasMeasured = run.Judged.Swarm is { Finished: > 0 } or { Listening.Listeners: > 0 };
        var isOfThreshold = run.Plan.Thresholds.Zip(run.Thresholds).Any(one => one.Second.EndedRun && !IsOpen(run, one.First, one.Second));
        return
        [
            (Rule.ChannelStopped, SilentChannel.Find(run).Any()),
            (Rule.MessagesLost, run.Judged.Queues.Exists(queue => FindBroken(run, queue) == Rule.MessagesLost)),
            (Rule.MessagesUnknown, run.Judged.Queues.Exists(queue => FindBroken(run, queue) == Rule.MessagesUnknown)),
            (Rule.QueueUnused, run.Judged.Queues.Exists(queue => FindBroken(run, queue) == Rule.QueueUnused)),
            (Rule.NothingMeasured, !hasMeasured && run.Ending is { AbortedByThreshold: false, IsProvisional: false }),
            (Rule.PartFailed, run.Ending.Failures.Any(run.Ending.IsFatal)),

            // The target took no connection, or the threshold broke under an earlier leader.
            (Rule.EndedByThreshold, run.Ending.AbortedByThreshold && !isOfThreshold),
        ];
    }

    /// <summary>Whether the run ended before the threshold's scenario or stage was measured, or goes on and can still reach it.</summary>
    private static bool IsOpen(RunOutcome run, Threshold planned, ThresholdResult result) => run.Ending.Limit is null && result switch
    {
        _ when planned.Statistic.Work is not null => run.Ending.IsProvisional,
        { Value: null } when run.Ending.IsProvisional && planned is { Statistic.IsOfTarget: true } or { IsWildcard: true } => true,
        { Value: null } => (run.EndedEarly && run.Judged.GetSpan(planned.Scenario) == TimeSpan.Zero)
            || ((run.EndedEarly || run.Ending.IsProvisional) && !StageThresholds.HasBegun(planned, run.Judged)),
        _ => run.Ending.IsProvisional && ThresholdJudge.CanStillBeReached(planned, result, run.Judged),
    };

    private bool AreTooManyStuck() => run.Judged.Stuck.Exists(stuck => stuck.Scenario == _name)
        && Without(limit => limit.Statistic.Kind == StatisticKind.Stuck) is { } rest
        && rest.Stuck.Exists(stuck => stuck.Scenario == _name && stuck.AreTooMany);

    private bool HaveMessagesStopped() => !run.Plan.IsOnce && SilentListeners.Find(run.Judged, _name) is { AreTooMany: true } users
        && (users.GotNothing || (Without(AllowsGap) is { } rest && SilentListeners.Find(rest, _name) is { AreTooMany: true }));

    private static bool AllowsGap(Threshold limit) =>
        limit is { Statistic: { Of: StreamFigure.Gap, Kind: StatisticKind.Max }, Operator: "<" or "<=" };

    /// <summary>Returns the work for which no threshold replaces a default limit, or null if one covers all locations.</summary>
    private JudgedWork? Without(Func<Threshold, bool> replaces) =>
        run.Plan.Thresholds.Any(limit => limit.Location is null && limit.IsAbout(_name) && replaces(limit))
            ? null
            : run.Outside(limit => limit.IsAbout(_name) && replaces(limit)).Judged;

    private bool AreFailuresAllowedOnce() => run.Plan.ThresholdsBeforeOnce is not null
        && run.Failed[scenario] is { HaveAllSurvived: true, NoRequestSucceeded: false } && !HaveRequestsFailedOnce();

    // With --once, the thresholds of the test only say which failed requests are allowed.
    private bool HaveRequestsFailedOnce()
    {
        if (run.Plan.ThresholdsBeforeOnce?.RemoveAll(threshold => threshold.IsOfStage) is not { } thresholds)
        {
            return false;
        }

        var failed = new FailedWork(run, [.. thresholds.Select(limit => ThresholdJudge.Judge(limit, run.Judged))], scenario, thresholds);
        return failed.Work.Requests.Sum(http => http.Failed) > failed.AllowedRequests;
    }

    private bool IsMissing(ShortfallKind kind) =>
        run.Shortfalls.Exists(load => load.Scenario == _name && load.Kind == kind && VerdictRule.IsMissing(load, Limits));

    // The share of the waits includes the missing user time, which may be all that is worth telling.
    private bool HaveUsersWaited() => IsMissing(ShortfallKind.Waits)
        && (!IsMissing(ShortfallKind.UserTime) || run.Judged.GetDelayedTime(scenario) > _load.UserTimePlanned - _load.UserTime);
}
