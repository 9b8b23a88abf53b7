using System.Collections.Immutable;
using System.Globalization;
using Orca.Measurement;
using Orca.Measurement.Queues;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Findings;
using Orca.Results.Merging;
using Orca.Results.Queues;
using Orca.Results.Series;
using Orca.Results.Text;
using Orca.Results.Thresholds;
using Orca.Results.Verdicts;

namespace Orca.Results.Reporting;

/// <summary>Merges the snapshots of all drones into intervals, checks the thresholds, and creates the report at the end.</summary>
/// <remarks>
/// The report's totals come from the newest snapshot of each drone, because a snapshot contains everything that the drone has measured so far.
/// Intervals are the differences between snapshots. Not thread-safe: only the leader's loop uses it.
/// </remarks>
internal sealed class RunLedger
{
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(5);

    // A report's cost grows with its steps and endpoints. The dashboard takes a run without one for 30 s as unfinished.
    private const int ManyNames = 100;
    private static readonly TimeSpan PeriodOfManyNames = TimeSpan.FromSeconds(15);

    private readonly RunStarted _started;
    private readonly Dictionary<MemberKey, LedgerMember> _members = [];
    private readonly List<RunEvent> _events = [];
    private readonly List<RunEvent> _newEvents = [];
    private readonly Dictionary<Threshold, ThresholdResult> _broken = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Threshold, TimeSpan> _firstFailed = new(ReferenceEqualityComparer.Instance);
    private readonly ImmutableArray<PlannedLoad> _planned;
    private readonly IntervalSeries _series;
    private ImmutableArray<LoadChange> _changes = [];
    private TimeSpan _reportDue = ReportPeriod;
    private bool _owesReceipt;

    public RunLedger(RunStarted started)
    {
        _started = started;
        _series = new(started, _members.Values);
        _planned = _series.Planned;
        foreach (var drone in started.Drones)
        {
            GetMember(new(drone.Id, drone.Life)).Location = drone.Location;
        }
    }

    /// <summary>The intervals closed so far.</summary>
    public IReadOnlyList<RunInterval> Intervals => _series.Closed;

    public IReadOnlyList<RunEvent> Events => _events;

    private RunPlan Expected => ScenarioOrder.Expect(_started.Plan, _changes);

    /// <summary>Restores the intervals and events that earlier leaders stored in Redis. Call this before any other method except <see cref="Follow"/>.</summary>
    /// <remarks>
    /// Add the newest snapshots before you close intervals. The next interval is a wide one, with all work that is in the snapshots but not in the
    /// restored intervals. If an interval can't be read, it's ignored, and so are all intervals after it. They are decoded one at a time, because
    /// all together may not fit into memory.
    /// </remarks>
    /// <param name="series">The stored intervals, in order.</param>
    /// <param name="events">The stored events, in order.</param>
    /// <param name="restored">Called for each restored interval, with a function that decodes its detail again.</param>
    /// <param name="checkpoint">What replaces the intervals before the stored ones, or null.</param>
    /// <returns>Why the restore ended before the last interval, or null.</returns>
    public Problem? Restore(
        IEnumerable<ReadOnlyMemory<byte>> series,
        IEnumerable<RunEvent> events,
        Action<RunInterval, Func<IntervalDetail>>? restored = null,
        Checkpoint? checkpoint = null)
    {
        _series.Resume();
        _events.InsertRange(0, events);
        foreach (var threshold in _started.Plan.Thresholds)
        {
            if (_events.Find(happened => happened.Threshold == threshold.Text)?.RunTime is { } at)
            {
                _firstFailed.TryAdd(threshold, at);
            }
        }

        if (checkpoint is not null && Take(checkpoint.Sum, _series.Restore(checkpoint)) is { } mismatch)
        {
            return mismatch;
        }

        return series
            .Select(bytes => StoredResults.DecodeInterval(bytes).TryGet(out var stored, out var problems)
                ? Take(stored, _series.Restore(stored))
                : problems[0])
            .FirstOrDefault(problem => problem is not null);

        Problem? Take(StoredInterval stored, RunInterval? interval)
        {
            if (interval is null)
            {
                return new($"Interval {stored.Interval.Number} of an earlier leader doesn't match the plan or the intervals before it.");
            }

            _series.History.Shorten();
            restored?.Invoke(interval with { Detail = null }, () => stored.Decode(_started.Plan)!.Value.Work.ToDetail());
            RestoreFacts(stored);
            return null;
        }
    }

    /// <summary>Creates what can replace all closed intervals for <see cref="Restore"/>. Any thread may read it.</summary>
    public Checkpoint CreateCheckpoint() => _series.CreateCheckpoint();

    /// <summary>Adds a snapshot. Returns false if the same or a newer one of that life exists.</summary>
    public bool Add(Snapshot snapshot)
    {
        if (_members.Count > 1)
        {
            DroneTags.AddTo(snapshot);
        }

        return GetMember(new(snapshot.Header.Drone, snapshot.Header.Life)).Add(snapshot);
    }

    /// <summary>Adds what the leader's sources have measured.</summary>
    public void Add(SeriesSample sample) => _series.Samples.Add(sample);

    /// <summary>Finds the end of the last interval: that of the load, or of the last measurements.</summary>
    public TimeSpan FindEnd(RunEnding ending) =>
        _members.Values.Select(member => member.MeasuredTo).Append(ending.Started ? ending.RunTime : TimeSpan.Zero).Max();

    /// <summary>Takes all changes of the load so far. Intervals and the verdict then expect the changed load.</summary>
    public void Follow(ImmutableArray<LoadChange> changes)
    {
        if (!changes.SequenceEqual(_changes))
        {
            _changes = changes;
            foreach (var load in _planned)
            {
                load.Follow(changes);
            }
        }
    }

    /// <summary>Takes what the roster says about the members, and adds those that have joined during the load.</summary>
    public void FollowRoster(IEnumerable<MemberStanding> standings)
    {
        foreach (var standing in standings)
        {
            var member = GetMember(new(standing.Drone.Id, standing.Drone.Life));
            (member.Standing, member.Location) = (standing, standing.Drone.Location);
        }
    }

    /// <summary>Adds an event to the report.</summary>
    public void Note(RunEvent happened) => _events.Add(happened);

    /// <summary>Returns the events that the ledger itself created since the last call. They're in the report already.</summary>
    public IReadOnlyList<RunEvent> TakeEvents()
    {
        RunEvent[] events = [.. _newEvents];
        _newEvents.Clear();
        return events;
    }

    /// <summary>Closes intervals that all live members have reported, or that ended more than two interval lengths ago.</summary>
    public IReadOnlyList<RunInterval> CloseIntervals(IReadOnlyCollection<MemberKey> live, TimeSpan runTime)
    {
        foreach (var member in _members.Values)
        {
            member.IsLive = false;
        }

        foreach (var key in live)
        {
            GetMember(key).IsLive = true;
        }

        foreach (var member in _members.Values.Where(member => !member.IsLive))
        {
            member.BeforeLoss ??= member.Newest;
            member.WasLostAtOnce |= member is { Newest: null, From.Ticks: 0 } && !_started.TakenOver;
        }

        List<RunInterval> closed = [];
        while (_series.CloseNext(runTime) is { } interval)
        {
            var (thresholds, end) = (CheckThresholds(), _started.Plan.HasFollowers ? Expected.Duration : (TimeSpan?)null);
            var detail = interval.Detail! with { ReportSoFar = ReportIfDue(), ExpectedEnd = end };
            closed.Add(interval with { Thresholds = thresholds, Detail = detail });
        }

        // Without a member, this leader could know less of its log than an earlier one has confirmed.
        _owesReceipt |= !_started.Plan.Queues.IsEmpty && closed is [.., { Missing.IsEmpty: true }];
        _series.History.Shorten();
        return closed;
    }

    /// <summary>Confirms the drones' events of queues, once after each interval.</summary>
    public QueueConfirmation ConfirmQueues()
    {
        var confirmation = _owesReceipt ? _series.Queues.Confirm() : default;
        _owesReceipt = false;
        return confirmation;
    }

    /// <summary>Returns whether the newest snapshots may leave out events of queues that only a checkpoint has.</summary>
    public bool NeedsCheckpoint() => !_started.Plan.Queues.IsEmpty
        && _series.Queues.MayBeBehind(_members.Values.Select(member => member.InQueues with { Snapshot = member.Newest?.Queues ?? new() }));

    public void TakeCheckpoint(QueueReceipt? checkpoint) => _series.Queues.Checkpoint = checkpoint;

    /// <summary>Returns the failed thresholds that end the run.</summary>
    public IReadOnlyList<ThresholdResult> BrokenAbortingThresholds() =>
        [.. _started.Plan.Thresholds.Where(threshold => threshold.Abort && _broken.ContainsKey(threshold)).Select(threshold => _broken[threshold])];

    /// <summary>Returns a follower that can start now, or must not start at all. Null if all still wait, or have started.</summary>
    public ReadyFollower? FindReadyFollower()
    {
        var plan = _started.Plan.HasFollowers ? _started.Plan.After(_changes) : null;
        if (plan?.Loads.FirstOrDefault(IsReady) is not { } follower)
        {
            return null;
        }

        var at = _members.Values.Where(member => member.IsLive).Min(member => member.MeasuredTo);
        var run = Describe(new() { EndTime = _started.StartTime + at, RunTime = at, IsProvisional = true }, AddNewest());
        return new(follower.Name, Predecessors.FindFailed(run.With(CheckThresholdsAtEnd(run)), plan.FindAll(follower.Follows!)));

        bool IsReady(Scenario scenario) => scenario.IsWaiting(_changes) && scenario.StartAfter > _series.ClosedTo
            && plan!.FindAll(scenario.Follows!).All(before => Predecessors.HasEnded(before, plan.Grace, _members.Values));
    }

    /// <summary>Returns the work of a load that has ended, before it has a verdict.</summary>
    public JudgedWork GetWork(EndedLoad load) => Describe(load.Ending, load.Totals).Judged;

    /// <summary>Closes the remaining intervals, decides the verdict, and creates the report.</summary>
    public RunReport Complete(RunEnding ending) => Complete(EndLoad(ending), ending.Work);

    /// <summary>Creates the report of a load that has ended, with what was counted inside its target.</summary>
    public RunReport Complete(EndedLoad load, TargetWork? counts) => Report(load.Ending with { Work = counts }, load.Totals, load.Last);

    /// <summary>Closes the last intervals, and adds up the measurements.</summary>
    public EndedLoad EndLoad(RunEnding ending)
    {
        foreach (var member in _members.Values)
        {
            member.IsLive = false;
        }

        if (ending.RunTime <= TimeSpan.Zero && _members.Values.All(member => member.Newest is null))
        {
            ending = ending with { Started = false };
        }

        ending = GivingUp.AddTo(ending, _members.Values, _planned, _events);
        var (totals, end) = (AddNewest(), FindEnd(ending));
        List<RunInterval> last = [];
        while (_series.CloseRest(end) is { } interval)
        {
            last.Add(interval);
        }

        if (_series.CloseCorrection() is { } correction)
        {
            last.Add(correction);
        }

        // A snapshot disappeared from Redis, or was replaced by an older one, while the run had no leader. Its work still counts.
        if (_series.Unmatched is { } unmatched)
        {
            totals.Add(unmatched);
            var iterations = unmatched.Measured.Concat(unmatched.WarmUp).Sum(set => set.Started);
            _events.Add(new(
                RunEventKind.Warning,
                ending.EndTime,
                string.Create(CultureInfo.InvariantCulture, $"{iterations:N0} iterations from before the change of leader are missing in the drones' measurements. The totals include them, but no drone's metrics do."))
            {
                Code = "unmatched-work",
            });
        }

        return new(_started.Plan, _started.StartTime, ending, totals) { Earlier = [.. _series.Closed.SkipLast(last.Count)], Last = last };
    }

    /// <summary>Creates a report up to the last closed interval, with the verdict that the run would get if it ended there.</summary>
    public RunReport ReportSoFar(TimeSpan loadEnd)
    {
        // The closed intervals lack the work of snapshots that came late, which would look like missing load.
        var (at, totals) = (_series.ClosedTo, AddNewest());
        return Report(new() { EndTime = _started.StartTime + at, RunTime = at < loadEnd ? at : loadEnd, IsProvisional = true }, totals, []) with { Detail = null };
    }

    /// <summary>Creates the report that remains if this process is killed. A short run is spared the work, which could delay its load.</summary>
    private RunReport? ReportIfDue()
    {
        var (at, whole) = (_series.ClosedTo, _started.Plan.Duration);
        if (whole <= 2 * ReportPeriod || at < _reportDue)
        {
            return null;
        }

        var names = _series.ClosedWork.Measured.Sum(set => set.Steps.Count + set.Endpoints.Count + set.OtherClients.Count);
        _reportDue = at + (names < ManyNames ? ReportPeriod : PeriodOfManyNames);
        var ofAll = _started.Plan.Iterations is null ? $" of {Figures.Clock(Expected.Duration)}" : "";
        var unfinished = new Problem($"The run is unfinished: these metrics end at {Figures.Clock(at)}{ofAll}.") { Advice = "Its process was killed, or is still running." };
        var ending = new RunEnding { EndTime = _started.StartTime + at, RunTime = at < whole ? at : whole, Aborted = unfinished, IsProvisional = true };
        return Report(ending, _series.ClosedWork, []) with { Intervals = [], Detail = null };
    }

    private MeasuredWork AddNewest()
    {
        var totals = new MeasuredWork(_started.Plan);
        foreach (var member in _members.Values.Where(member => member.Newest is not null))
        {
            totals.Add(member.Newest!);
        }

        return totals;
    }

    private RunReport Report(RunEnding ending, MeasuredWork totals, List<RunInterval> last)
    {
        var outcome = Describe(ending, totals);
        return ReportBuilder.Build(outcome, CheckThresholdsAtEnd(outcome), last);
    }

    private RunOutcome Describe(RunEnding ending, MeasuredWork totals)
    {
        var ranks = _started.Drones.ToDictionary(drone => new MemberKey(drone.Id, drone.Life), drone => drone.Rank);
        var members = _members.Values
            .OrderBy(member => ranks.GetValueOrDefault(member.Key, int.MaxValue)).ThenBy(member => member.From)
            .ThenBy(member => member.Key.Drone, StringComparer.Ordinal).ThenBy(member => member.Key.Life, StringComparer.Ordinal).ToList();
        return new(_started, ending, totals, _planned, _series, members, _events)
        {
            Changes = [.. _changes.Where(change => change.IsByHand && (ending.IsProvisional || change.From < ending.RunTime))],
            StageEnds = _changes.RemoveAll(change => change.IsByHand),
        };
    }

    /// <summary>A target that takes no connection ends the run within three intervals, unless a threshold still allows for that.</summary>
    public bool IsTargetUnreachable()
    {
        var plan = _started.Plan;
        var allowed = plan.Thresholds.Where(threshold => threshold is { Step: null, InPercent: true, Value: > FailedWork.DefaultLimit })
            .Where(threshold => threshold.Statistic.Kind is StatisticKind.Errors or StatisticKind.HttpErrors)
            .Select(threshold => threshold.Value).DefaultIfEmpty().Min();
        var from = plan.WarmUp + ((plan.Duration - plan.WarmUp) * allowed);
        if (_series.ClosedTo <= from || _series.Closed.Reverse().TakeWhile(interval => interval.To > from).Skip(3).Any())
        {
            return false;
        }

        return _series.ClosedWork.Measured.SelectMany(set => set.Requests).Any(http => http.Broken > 0)
            && _members.Values.All(HasFoundNoTarget);
    }

    // A drone without a result may still be connecting, unless it has no load.
    private bool HasFoundNoTarget(LedgerMember member)
    {
        var parts = member.Newest?.Scenarios.SelectMany(one => (ScenarioMeasurement[])[one.Measured, one.WarmUp]).ToList();
        if (parts is null || parts.Exists(set => set.Connections?.Connect.Count > 0 || set.Streams.Values.Any(HasConnected)))
        {
            return false;
        }

        var steps = parts.SelectMany(set => set.Requests).Where(http => http.Requests > 0).ToList();
        return steps.Count > 0
            ? steps.TrueForAll(http => http.CountErrors(HttpMeasurement.IsUnreachable) == http.Requests)
            : parts.TrueForAll(set => set.Started == 0 && set.UserTicks == 0) && !_planned.Any(load => load.IsOpen);

        static bool HasConnected(StreamMeasurement stream) =>
            stream is { Level: StreamMeasurement.Connection, Opened: > 0 } or { Received: > 0 };
    }

    private void RestoreFacts(StoredInterval stored)
    {
        foreach (var (member, delay) in stored.DelaysAtWarmUp)
        {
            GetMember(member).DelayAtWarmUp = delay;
        }

        foreach (var (index, result, predicate) in stored.FirstFailed)
        {
            if (_started.Plan.Thresholds.ElementAtOrDefault(index) is { } threshold && threshold.Text == result.Text)
            {
                var whole = result with { Step = threshold.Step, Predicate = predicate };
                AddFailure(threshold, whole, stored.Interval.To);
            }
        }
    }

    private LedgerMember GetMember(MemberKey key)
    {
        if (!_members.TryGetValue(key, out var member))
        {
            _members.Add(key, member = new(key, _started.Plan.WarmUp));
        }

        return member;
    }

    /// <summary>Checks all thresholds against the closed intervals during the run.</summary>
    private ImmutableArray<ThresholdResult> CheckThresholds()
    {
        var at = _series.ClosedTo;
        if (_started.Plan.Thresholds.IsEmpty || at <= _started.Plan.WarmUp)
        {
            return [];
        }

        var soFar = new RunEnding { EndTime = _started.StartTime + at, RunTime = at, IsProvisional = true };
        var run = new RunOutcome(_started, soFar, _series.ClosedWork, _planned, _series, [.. _members.Values], _events);
        var (work, blame) = (run.Judged, new Blame(run));
        var results = ImmutableArray.CreateBuilder<ThresholdResult>(_started.Plan.Thresholds.Length);
        foreach (var threshold in _started.Plan.Thresholds)
        {
            var result = blame.Word(Judgement.WeighSoFar(run, Violation.Of(threshold, ThresholdJudge.Judge(threshold, work))));

            // A percentile of few samples is often too high at first.
            var isBroken = ThresholdJudge.IsBrokenEarly(threshold, result) && !ThresholdJudge.CanStillBeReached(threshold, result, work);
            isBroken |= ThresholdEvaluator.FindUnknownLocation(threshold, work) is not null;
            if (at >= threshold.After && isBroken && (threshold.Abort || !result.Few))
            {
                AddFailure(threshold, result, at);
            }

            // Intervals keep their results, and a wildcard can have hundreds of matches.
            results.Add(WithHistory(threshold, result) with { Wildcard = result.Wildcard is { } all ? new(all.Count, all.Worst) : null });
        }

        return results.MoveToImmutable();
    }

    private void AddFailure(Threshold threshold, ThresholdResult result, TimeSpan at)
    {
        if (_firstFailed.TryAdd(threshold, at))
        {
            var happened =
                new RunEvent(RunEventKind.ThresholdFailed, _started.StartTime + at, $"{Announce(threshold, result)} {result.Reason}")
            {
                RunTime = at,
                Code = "threshold-failed",
                Threshold = threshold.Text,
            };
            Note(happened);
            _newEvents.Add(happened);
        }

        if (threshold.Abort)
        {
            _broken.TryAdd(threshold, WithHistory(threshold, result));
        }
    }

    private static string Announce(Threshold threshold, ThresholdResult result) =>
        $"Threshold '{result.Wildcard?.Worst ?? threshold.Text}' {(threshold.Abort ? "failed" : "is failing so far")}.";

    private ThresholdResult WithHistory(Threshold threshold, ThresholdResult result) =>
        _firstFailed.TryGetValue(threshold, out var at) ? result with { FirstFailedAt = at } : result;

    /// <summary>Checks all thresholds against the whole run. A threshold that ended the run keeps its result from that time.</summary>
    private ImmutableArray<ThresholdResult> CheckThresholdsAtEnd(RunOutcome outcome)
    {
        if (!outcome.Ending.Started)
        {
            return [.. _started.Plan.Thresholds.Select(threshold =>
                ThresholdJudge.Judge(threshold, outcome.Judged) with { Reason = "The load never began." })];
        }

        return
        [
            .. _started.Plan.Thresholds.Select(threshold =>
                outcome.Ending.AbortedByThreshold && _broken.TryGetValue(threshold, out var broken)
                    ? broken.Adding($"It ended the run after {Figures.Clock(broken.FirstFailedAt ?? default)}.") with { EndedRun = true }
                    : WithHistory(threshold, ThresholdJudge.Judge(threshold, outcome.Judged))),
        ];
    }
}
