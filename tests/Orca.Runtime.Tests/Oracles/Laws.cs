using System.Text.Json.Nodes;
using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>A law that a case broke.</summary>
/// <param name="Law">The number in README.md.</param>
/// <param name="Fault">What is wrong, the same text for all cases of its kind.</param>
/// <param name="Detail">The figures of this case.</param>
internal sealed record Violation(int Law, string Fault, string Detail)
{
    public override string ToString() => $"Law {Law}: {Fault}. {Detail}";
}

/// <summary>Holds the report of one scenario, as users get it in JSON, against the target's log and the reference.</summary>
internal sealed partial class Laws(OracleRun run, RunReport report, JsonNode work, Script script)
{
    private readonly Case _case = run.Case;
    private readonly Reference _reference = new(run.Case, script, run.Visits);
    private readonly List<Violation> _violations = [];

    // Only for the text of a violation. No law reads it.
    private string Sentence => $"{report.Sentence}";

    private IEnumerable<VerdictReason> Findings => report.Reasons.Concat(report.Remarks);

    private bool RanToItsEnd => report.RunTime.TotalSeconds >= _case.Scripts.Max(known => known.End);

    private bool IsAlone => _case.Scripts.Length == 1;

    private bool AllStarted =>
        Number(work["dropped"]) == 0 && _reference.Visits.TrueForAll(visit => visit.Kind != VisitKind.Start || visit.Thrown is null);

    private bool HasRowsLeft => !run.Visits.Exists(visit => visit.Thrown is DataFeedExhaustedException);

    // So few times can't always rule out a long tail. The run must then say so.
    private bool IsUnsureOfBacklog => _reference.Iterations.Count <= 40 && Has("backlog-possible");

    private bool IsTargetHealthy =>
        _case.Target with { Latency = 0, Jitter = 0, Caches = false, SetsCookies = false } == new TargetKind { Latency = 0 };

    private IEnumerable<(Limit Limit, ThresholdResult Result)> Limits =>
        _case.Limits.Zip(report.Thresholds).Where(limit => limit.First.Scenario == script.Name);

    public static List<Violation> Check(OracleRun run, RunReport report)
    {
        var json = JsonNode.Parse(RunReportJson.Write(report with { Intervals = [] }))!;
        return [.. run.Case.Scripts.SelectMany((script, i) => new Laws(run, report, json["scenarios"]![i]!["measured"]!, script).Check())];
    }

    private List<Violation> Check()
    {
        VerdictIsThatOfItsReasons();
        if (!_case.Links.IsEmpty)
        {
            return CheckHosts();
        }

        OnlyAFailedSetUpPreventsTheLoad();
        if (report.StartTime is null)
        {
            return _violations;
        }

        TimesAreThoseOfTheReference();
        ThresholdsReadTheSameTimes();
        EachEventHasItsOwnTime();
        FailuresAfterTheWarmUpCount();
        NoRuleEndsTheWarmUp();
        HealthyRateIsTheRateAsked();
        RateIsWhatTheTargetFinished();
        ClosedRateGoesByTheUsersTime();
        StuckWorkCounts();
        InterruptionHidesOnlyWhatItCut();
        FailedRequestsFailWhatSentThem();
        OnlyItsOwnLimitExcusesAFailure();
        LateFailuresCount();
        SomethingMustWork();
        BranchesKeepTheirFigures();
        LimitOfTheTestIsNotTheTargets();
        ThinkTimeIsNotActiveTime();
        UsersLeaveAsPlanned();
        FailuresCauseNoStorm();
        RowsAreNotRepeated();
        AdviceHasEvidence();
        UsersThatNeverStartCount();
        ForgottenRequestsCount();
        ThresholdsSeeAllRequests();
        TargetThatAnswersIsNotUnreachable();
        EveryPartHasAConsequence();
        CookiesStayWithTheirVisitor();
        ScheduleIsThePlans();
        return _violations;
    }

    private void EachEventHasItsOwnTime()
    {
        var awaited = _reference.Deeds.Select(deed => deed.Act).OfType<Get>().Where(get => get.Handling != Handling.Forget);
        foreach (var path in awaited.Select(get => get.Path).Distinct())
        {
            var logged = run.Target.Log.Count(line => line.Path == path && _reference.IsMeasured(line.Arrived));
            var counted = Number(Named("endpoints", $"GET {path}")?["http"]?["requests"]);
            var sentAfterCut = _reference.Measured<Get>(get => get.Path == path).Count(deed => deed.IsCut && deed.Time == 0);
            var (law, fault) = path == "/logout"
                ? (9, "The requests of a stop aren't reported")
                : (1, "Requests differ from the target's log");
            Expect((!IsAlone && path.StartsWith("/log", StringComparison.Ordinal))
                || (counted >= logged && counted <= logged + sentAfterCut),
                law, fault, $"{path}: {counted} for {logged}.");
        }

        foreach (var act in script.AllActs)
        {
            var counted = act switch
            {
                InStep step => Number(Named("steps", step.Name)?["ok"]) + Number(Named("steps", step.Name)?["failed"]),
                Check check => Number(Named("checks", check.Name)?[check.Passes ? "passed" : "failed"]),
                Count count => Number(Named("metrics", count.Metric)?["count"]),
                _ => (double?)null,
            };
            var done = _reference.Measured<Act>(known => ReferenceEquals(known, act)).Count(deed => !deed.IsCut);
            Expect(counted is null || counted == done, 1, "Steps, checks, or metrics are filed under another time",
                $"{act.GetType().Name}: {counted} for {done}.");
        }
    }

    private void FailuresAfterTheWarmUpCount()
    {
        var all = _reference.Finished.Concat(_reference.CarriedOver).ToList();
        foreach (var (limit, result) in Limits.Where(
            limit => limit.Limit is { Place: null, Statistic: "errors" } && IsPlain(limit.Result)))
        {
            var (failed, cut) = (all.Count(_reference.FailedInMeasuredTime), _reference.Iterations.FindAll(visit => visit.IsCut));
            var cutFailed = cut.Count(visit => Reference.FailuresBeforeCut(visit).Any(deed => _reference.IsMeasured(deed.Ended)));
            var withCut = all.Count + Math.Max(cutFailed, cut.Count(visit => _reference.IsMeasured(_reference.DueOf(visit))));
            var share = 100 * Math.Max((double)failed / Math.Max(1, all.Count), (double)(failed + cutFailed) / Math.Max(1, withCut));
            Expect(!HasPlainFailures || IsNear(result.Value ?? 0, share, 0.001), 1, "Failures after the warm-up don't count",
                $"{limit}: {result.Value} for {share}.");
        }
    }

    private void NoRuleEndsTheWarmUp() => Expect(
        report.RunTime.TotalSeconds > _case.WarmUp || !run.WasEndedByRule,
        1, "A rule ended the run in its warm-up", Sentence);

    private void HealthyRateIsTheRateAsked()
    {
        if (!script.IsOpen || !IsTargetHealthy || !_reference.AllEnded || !AllStarted || !HasRowsLeft || _reference.Finished.Count == 0)
        {
            return;
        }

        // Only a slow target, whose times vary, can look as if it fell behind.
        var tolerance = _case.Target.Jitter >= 1 || _case.Target.Caches ? 0.25 : 0.001;
        foreach (var (name, reported, count) in Rates(_reference.Finished))
        {
            var asked = count / _reference.Span;
            Expect(!RanToItsEnd || IsNear(reported, asked, tolerance), 2, "The rate of a healthy target isn't the rate asked",
                $"{name}: {reported} for {asked}.");
        }

        foreach (var (limit, result) in Limits.Where(limit => limit.Limit is { Statistic: "rate", Place: null } && limit.Result.EndedRun))
        {
            var whole = new OracleRun(_case with { Limits = [limit with { Aborts = false }] }).Run().Thresholds[0];
            Expect(!whole.Passed, 2, "A rate that the plan would reach ends the run", $"{result.Reason} At the end, it is {whole.Value}.");
        }
    }

    private void RateIsWhatTheTargetFinished()
    {
        var isSteady = script.Load is [RateStage stage] && stage.From == stage.To && _case.Changes.IsEmpty;

        // A request that ends as the test expects has finished, also by a timeout.
        var hasExpectedTimeouts = script.AllActs.Any(act => act is Allow) && _reference.Deeds.Exists(deed => deed.HasTimedOut);
        if (!isSteady || !IsAlone || !RanToItsEnd || script.AllActs.Any(act => act is Think or Call) || script.LogsIn
            || _case.Target.DeadFrom < script.End || hasExpectedTimeouts)
        {
            return;
        }

        var window = run.Target.Log.Where(line => line.Done >= _case.WarmUp && line.Done <= script.End).ToList();
        var backlog = _reference.Iterations.Count(visit => visit.Ended > script.End || visit.HasTimedOut) - _reference.CarriedOver.Count;
        if (_case.Target.Latency + _case.Target.BodyTime > 0.2 || _case.Target.Hangs
            || backlog < 0.3 * _reference.Iterations.Count || IsUnsureOfBacklog)
        {
            return;
        }

        foreach (var endpoint in work["endpoints"]!.AsArray())
        {
            var (name, reported) = ($"{endpoint!["name"]}", Number(endpoint["rate"]));
            var finished = window.Count(line => name == $"GET {line.Path}") / _reference.Span;
            Expect(Math.Abs(reported - finished) <= (0.15 * finished) + (1.01 / _reference.Span),
                2, "The rate isn't what the target finished", $"{name}: {reported} for {finished}.");
        }
    }

    private void ClosedRateGoesByTheUsersTime()
    {
        if (_reference.SteadyUsers is null || !RanToItsEnd || !_reference.AllEnded || _reference.Finished.Count == 0)
        {
            return;
        }

        var done = _reference.Iterations.Sum(visit => visit.Time == 0 ? (_reference.IsMeasured(visit.Began) ? 1 : 0)
            : Math.Max(0, Math.Min(visit.Ended, script.End) - Math.Max(visit.Began, _case.WarmUp)) / visit.Time);
        var (reported, rate) = (Number(work["rate"]), done / _reference.Span);
        Expect(IsNear(reported, rate, 0.001), 2, "The closed rate counts work from outside its time", $"{reported} for {rate}.");
    }

    private void StuckWorkCounts()
    {
        var isSaid = Has("stuck-users");
        Expect(!isSaid || !IsAlone || !IsTargetHealthy || _case.Target.Latency > 0.5
            || _case.Timeout < 1, 3, "Users of a healthy target are stuck", Sentence);

        // A request that ends as the test expects is progress, also by a timeout.
        var allowsSilence = _case.Limits.Any(limit => limit.Statistic == "stuck") || script.AllActs.Any(act => act is Allow);
        if (!IsAlone || !RanToItsEnd || allowsSilence)
        {
            return;
        }

        var stuck = _reference.SurelyStuck().ToList();
        var time = stuck.Sum(found => Math.Max(0, Math.Min(found.Visit.Ended, script.End) - Math.Max(found.Since, _case.WarmUp)));
        var fails = _reference.SteadyUsers is { } users
            ? time > 0.101 * users * _reference.Span
            || 2 * stuck.Count(found => found.Since < script.End && found.Visit.Ended > script.End) > users
            : script.IsOpen && stuck.Count(
            found => found.Visit.IsCut && _reference.IsMeasured(_reference.DueOf(found.Visit))) > 0.01 * Number(work["started"]);
        Expect(!fails || report.Verdict != Verdict.Passed, 3, "A run with stuck users passes", Sentence);
        Expect(!fails || report.Verdict == Verdict.Passed || isSaid, 3, "The report doesn't name stuck users", Sentence);
        ShortTimeoutsHideNoSilentServer();
    }

    private void ShortTimeoutsHideNoSilentServer()
    {
        var silence = script.End - Math.Max(_case.Target.FrozenFrom, _case.WarmUp);
        var onlyAsks = script.AllActs.All(act => act is not (Think or Call or Fail)) && script.Pace == 0 && _case.Target.Latency < 0.1;
        Expect(_reference.SteadyUsers is null || _case.Target.FrozenTo < 1e6 || silence < 2 || !onlyAsks
            || report.Verdict != Verdict.Passed,
            3, "A server that stays frozen passes", Sentence);
    }

    private void InterruptionHidesOnlyWhatItCut()
    {
        foreach (var (limit, result) in Limits.Where(
            limit => limit.Limit is { Place: not null, Statistic: ['p', ..] } && IsPlain(limit.Result)))
        {
            var deeds = _reference.Measured<Act>(act => limit.Place == Reference.PlaceOf(act)).ToList();
            var cut = deeds.Count(deed => deed.IsCut);
            Expect(!result.Unknown || cut > 0
                || Number(work["dropped"]) > 0, 4, "A percentile is unknown, though nothing of it was cut", $"{limit}");
            Expect(!result.Passed || 2 * cut <= deeds.Count, 4, "A percentile holds, though most of it was cut", $"{limit}");
        }
    }

    private void OnlyItsOwnLimitExcusesAFailure()
    {
        if (!HasPlainFailures)
        {
            return;
        }

        var all = _reference.Finished.Concat(_reference.CarriedOver).ToList();
        var ofVisits = all.ConvertAll(
            visit => Reference.FailuresOf(visit).Where(deed => _reference.IsMeasured(deed.Ended) && !_reference.IsCovered(visit, deed)));
        var isTooMany = ofVisits.Count(failures => failures.Any()) > 0.01 * all.Count;
        var uncovered = all.Zip(ofVisits).Count(one => one.Second.Any(deed => !Reference.IsHidden(one.First, deed)));
        var fault = _case.WarmUp > 0 && _case.Limits.IsEmpty ? "Failures after the warm-up pass" : "Something else excuses failures";
        Expect(uncovered <= 0.01 * all.Count || report.Verdict != Verdict.Passed, _case.WarmUp > 0 && _case.Limits.IsEmpty
            ? 1
            : 5, fault, $"{uncovered} of {all.Count}. {Sentence}");

        var hasWorked = _reference.Finished.Exists(_reference.HasWorked);
        var isComplete = IsAlone && RanToItsEnd && _reference.AllEnded && script.Load[0] is not IterationsStage && !Fails(script.TearDown);
        Expect(isTooMany || _reference.IsDroneRefused || _reference.GotNoResponse || !hasWorked || !isComplete
            || !report.Thresholds.All(result => result.Passed) || report.Verdict == Verdict.Passed,
            5, "A run fails, though its thresholds hold and cover its failures", Sentence);
    }

    private void BranchesKeepTheirFigures()
    {
        foreach (var step in script.AllActs.OfType<InStep>().Where(_ => _case.WarmUp == 0))
        {
            var reported = Named("steps", step.Name);
            var (counted, sent) = (Number(reported?["http"]?["requests"]),
                _reference.Measured<Get>(_ => true).Count(deed => Reference.NameOf(deed.Step) == step.Name));
            Expect(counted == sent, 6, "A step has the requests of another branch", $"{step.Name}: {counted} for {sent}.");

            var times = _reference.Visits.SelectMany(visit => visit.Deeds.Where(deed => ReferenceEquals(deed.Act, step) && !deed.IsCut)
                .Select(deed => 1000 * (deed.Time - Reference.ThinkTime(visit, deed)))).DefaultIfEmpty().Average();
            Expect(script.Forgets || IsNear(Number(reported?["service"]?["mean"]), times, 0.001),
                6, "Think time of another branch shortens a step",
                $"{step.Name}: {reported?["service"]?["mean"]} for {times}.");
        }
    }

    private void LimitOfTheTestIsNotTheTargets()
    {
        if (!IsAlone || !IsTargetHealthy || _case.Timeout < 30 || script.AllActs.Any(act => act is Fail)
            || report.Verdict == Verdict.Passed || Fails(script.TearDown) || script.LockedOutEvery > 0)
        {
            return;
        }

        var isTargetBlamed = report.Reasons.Any(reason => reason is { Code: "arrivals-dropped", AdviceCode: not "raise-max-users" });
        var active = _reference.Finished.Select(visit => visit.Ended - _reference.DueOf(visit) - Reference.ThinkTime(visit))
            .DefaultIfEmpty(1e6).Max();
        var isByThinking = Number(work["dropped"]) > 0.01 * (Number(work["started"]) + Number(work["dropped"]))
            && active * 20 < 0.5 * script.MaxUsers;
        Expect(!isByThinking || !isTargetBlamed, 7, "The target is blamed for users that think", Sentence);
        var withoutRow = _reference.Finished.Count(visit => visit.Thrown is DataFeedExhaustedException);
        Expect(withoutRow <= 0.01 * _reference.Finished.Count || !_case.Limits.IsEmpty
            || report.Sentence.Code == "rows-ran-out",
            7, "The sentence doesn't say that the test's rows ran out", Sentence);
    }

    private void ThinkTimeIsNotActiveTime()
    {
        if (_reference.Finished.Exists(visit => Reference.ThinkTime(visit) > 0) && AllStarted && !script.Forgets)
        {
            var active = _reference.Finished.Average(visit => 1000 * (visit.Ended - _reference.DueOf(visit) - Reference.ThinkTime(visit)));
            Expect(IsNear(Number(work["active"]?["mean"]), active, 0.001), 8, "No figure leaves think time out",
                $"{work["active"]?["mean"]} for {active}.");
        }
    }

    private void UsersLeaveAsPlanned()
    {
        if (!RanToItsEnd || !_case.Changes.IsEmpty || script.Load.Any(stage => stage is UsersStage users && users.From != users.To))
        {
            return;
        }

        foreach (var visits in _reference.Visits.GroupBy(visit => visit.User).Select(user => user.ToList()))
        {
            foreach (var (last, stop) in visits.Zip(visits.Skip(1)).Where(pair => pair.Second.Kind == VisitKind.Stop && !pair.First.IsCut))
            {
                var due = Math.Max(last.Ended, DismissalAfter(stop.User, last.Began, last.Ended));
                Expect(stop.Began <= due + 0.001 || _reference.Visits.Count(visit => visit.Kind == VisitKind.Stop) > 64,
                    9, "A user stays that the plan no longer wants", $"User {stop.User} stopped at {stop.Began}, not at {due}.");
            }

            var (starts, stops) = (visits.Count(visit => visit is { Kind: VisitKind.Start, Thrown: null }),
                visits.Count(visit => visit.Kind == VisitKind.Stop));
            Expect(starts == stops || _case.Grace < 30
                || !_reference.AllEnded, 9, "A user isn't stopped once for each start", $"{starts} starts, {stops} stops.");
            var rows = visits.Where(visit => visit is { Kind: VisitKind.Start, Row: not null }).Select(visit => visit.Row).Distinct()
                .Count();
            Expect(rows <= 1 || !_reference.AllEnded
                || !AllStarted, 9, "A user that returns gets other rows", $"User {visits[0].User} got {rows}.");
        }
    }

    private void FailuresCauseNoStorm()
    {
        foreach (var visits in _reference.Visits.Where(_ => _reference.SteadyUsers is not null).GroupBy(visit => visit.User)
            .Select(user => user.ToList()))
        {
            var thought = 0.0;
            foreach (var (visit, next) in visits.Zip(visits.Skip(1)).Where(pair => pair.First.Kind == VisitKind.Iteration))
            {
                var pause = Reference.ThinkTime(visit) + next.Began - visit.Ended;
                Expect(visit.Thrown is null || next.Kind != VisitKind.Iteration || pause >= thought - 0.001,
                    9, "A failure takes a user's think time away", $"{pause} s after {thought} s.");
                thought = visit.Thrown is null ? Reference.ThinkTime(visit) : thought;
            }
        }
    }

    private void RowsAreNotRepeated()
    {
        var rows = _reference.Iterations.Where(visit => visit.Row is not null).Select(visit => visit.Row).ToList();
        Expect(rows.Distinct().Count() == rows.Count
            || rows.Count > 1_000, 10, "Rows repeat while most are unused", $"{rows.Distinct().Count()} rows in {rows.Count} iterations.");

        // With several scenarios, the plan doesn't say which one a feed is for.
        var hasEnough = IsAlone && script is { Load: [IterationsStage stage], Feed: { } feed, LogsIn: false } && feed.Rows >= stage.Iterations;
        Expect(!hasEnough || _reference.Iterations.TrueForAll(visit => visit.Thrown is not DataFeedExhaustedException),
            10, "As many rows as iterations don't suffice", Sentence);
    }

    private void AdviceHasEvidence()
    {
        foreach (var (limit, result) in Limits.Where(
            limit => limit.Limit is { Place: null, Statistic: "p95" or "p99" } && IsPlain(limit.Result)))
        {
            var slow = _reference.Finished.Count(visit => 1000 * visit.Time > 1.02 * result.Limit);
            var isClear = slow >= 10 && 2 * slow > _reference.Finished.Count;
            Expect(!isClear
                || !result.Few, 12, "Few samples are named, though more can't change the verdict", $"{limit}: {result.Reason}");
        }

        if (report.Reasons is [{ Threshold: { } text, AdviceCode: "look-at-step" } reason, ..]
            && Limits.FirstOrDefault(limit => $"{limit.Limit}" == text).Limit is { Place: null, Statistic: "p50" or "mean" } failed)
        {
            // Medians add up only where each step runs once in each iteration.
            var steps = script.AllActs.OfType<InStep>().ToDictionary(step => step.Name, step => _reference.Times(step.Name));
            if (script.Forgets || (failed.Statistic == "p50" && steps.Values.Any(times => times.Count != Number(work["finished"]))))
            {
                return;
            }

            var added = steps.Where(step => step.Value.Count > 0)
                .ToDictionary(step => step.Key, step => step.Value.Count * Reference.Statistic(step.Value, failed.Statistic));
            Expect(Own(reason.Subject!) >= added.Keys.Max(Own) - (0.03 * added.Values.Max()), 12,
                "The lead isn't the step that added most to the statistic that failed", Sentence);

            double Own(string step) => added[step] - _reference.Deeds.Where(deed => Reference.NameOf(deed.Step) == step)
                .Select(Reference.NameOf).OfType<string>().Distinct().Sum(inner => added.GetValueOrDefault(inner));
        }
    }

    /// <summary>Gets whether the reference alone decides which iterations failed. Parallel branches blur the order of events.</summary>
    private bool HasPlainFailures => AllStarted && !script.Forgets && HasRowsLeft && !(IsParallel && _case.WarmUp > 0);

    private bool IsParallel => script.AllActs.Any(act => act is Together);

    private static bool IsPlain(ThresholdResult result) => !result.EndedRun;

    private IEnumerable<(string Name, double Reported, int Count)> Rates(List<Visit> finished)
    {
        yield return ("iterations", Number(work["rate"]), finished.Count);
        foreach (var act in script.AllActs)
        {
            var reported = act switch
            {
                InStep step => Named("steps", step.Name),
                Get get => Named("endpoints", $"GET {get.Path}"),
                Count count => Named("metrics", count.Metric),
                _ => null,
            };
            if (reported is not null)
            {
                yield return ($"{reported["name"]}", Number(reported["rate"]),
                    finished.Sum(visit => visit.Deeds.Count(
                        deed => act is Get get ? (deed.Act as Get)?.Path == get.Path : deed.Act == act)));
            }
        }
    }

    /// <summary>Returns the first time after another at which the plan doesn't want a user.</summary>
    private double DismissalAfter(long user, double after, double busyUntil)
    {
        var from = 0.0;
        foreach (var stage in script.Load)
        {
            // If the user's iteration outlasts a pause, the plan wants it again.
            var isOver = from + stage.Duration.TotalSeconds <= busyUntil;
            if (script.IsClosed && from > after && !isOver && user >= ((stage as UsersStage)?.To ?? 0))
            {
                return from;
            }

            from += stage.Duration.TotalSeconds;
        }

        return from;
    }

    private bool Has(string code) => Findings.Any(finding => finding.Code == code);

    private JsonNode? Named(string list, string name) => work[list]!.AsArray().FirstOrDefault(item => $"{item!["name"]}" == name);

    private static double Number(JsonNode? figure) => figure?.GetValue<double>() ?? 0;

    private static bool IsNear(double value, double right, double share) => Math.Abs(value - right) <= (share * right) + 0.002;

    private void Expect(bool holds, int law, string fault, string detail)
    {
        if (!holds)
        {
            _violations.Add(new(law, fault, $"'{script.Name}': {detail}"));
        }
    }
}
