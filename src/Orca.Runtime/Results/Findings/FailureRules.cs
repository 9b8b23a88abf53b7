using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about iterations and requests that failed.</summary>
internal static class FailureRules
{
    /// <summary>The share of failed iterations from which on nobody would set a higher limit.</summary>
    private const double ClearlyFailed = 0.1;

    public static IEnumerable<RunFinding> FewIterationsMayFail(RunOutcome run, Judgement judged)
    {
        var delays = run.Judged.Delays;
        var failed = run.Failed.ToLookup(work => ViolationOf(work) is { Gap: not DataGap.LostRows } || ExplainsThreshold(work));
        var causes = failed[true].Select(work => (Work: work, Cause: work.Explain(delays.LostDrone ? DroneDelays.NoRowLeft : null)))
            .GroupBy(found => (found.Cause.Kind, found.Cause.Where, Scenario: found.Cause.Request is null ? found.Work.Index : -1,
                ViolationOf(found.Work)?.Trouble))
            .OrderByDescending(group => group.Sum(found => found.Work.Iterations.Count));
        foreach (var group in causes)
        {
            yield return Merge(run, [.. group]) with { Violation = ViolationOf(group.First().Work) };
        }

        foreach (var work in run.Failed.Where(work => failed[false].Contains(work) || ViolationOf(work) is { IsInDoubt: true }
            || judged.Find(Rule.StraysFailed, work.Name) is not null))
        {
            var (overLimit, strays) = (work.FindOverLimit(), judged.Find(Rule.StraysFailed, work.Name));
            if ((overLimit ?? (strays is null ? null : [.. work.Work.Requests])) is { } requests
                && FailedRequests.Among(requests, work.Work) is { Failure: var cause } finding)
            {
                yield return finding with
                {
                    Scenario = work.Name,
                    Violation = overLimit is null ? strays : null,
                    NamesScenario = run.Plan.Scenarios.Length > 1,
                    Advice = WithExpectation(run, cause, isBackground: overLimit is null),
                };
            }

            if (ViolationOf(work) is { Gap: DataGap.LostRows } lost)
            {
                var withoutRows = delays.CountWithoutRows(work.Work.Errors);
                yield return new LostRows(withoutRows, work.Work.Finished) { Scenario = work.Name, Violation = lost };
            }
        }

        Violation? ViolationOf(FailedWork work) => judged.Find(Rule.IterationsFailed, work.Name);

        bool ExplainsThreshold(FailedWork work) =>
            ViolationOf(work) is null && HasBrokenThreshold(work, delays.CountWithoutRows(work.Work.Errors));
    }

    /// <summary>The first sentence always names failed requests. They are a warning unless thresholds allow for them.</summary>
    public static IEnumerable<RunFinding> RequestsShouldSucceed(RunOutcome run)
    {
        if (FailedRequests.Among([.. run.Judged.Swarm.Requests], run.Judged.Swarm) is not { } finding)
        {
            yield break;
        }

        var unlimited = run.Failed.Find(failed => failed.Work.Requests.Sum(http => http.Failed) > failed.AllowedRequests)?.Name;
        var add = unlimited is null ? null : SuggestedThreshold.ToFail(run, unlimited, "http.errors");
        yield return finding with
        {
            Severity = unlimited is null ? Severity.Note : Severity.Warning,
            Mention = Mention.OtherRequests,
            Advice = Join(AdviseToExpect(run, finding.Failure), add) is { } text ? new("expect-or-limit-errors", text) : null,
        };
    }

    /// <summary>A retry hides an error from the test, but the target has still made it.</summary>
    public static IEnumerable<RunFinding> ExplainRetries(RunOutcome run, Judgement judged) =>
        from work in run.Failed
        where judged.Find(Rule.IterationsFailed, work.Name) is { IsInDoubt: false }
        where WereRetriedErrors(work, work.Explain(null))
        let threshold = SuggestedThreshold.ToAllow(run, work.Name, "http.errors")
        where threshold is not null
        select new RetriedErrors(work.Work.Retried)
        {
            Scenario = work.Name,
            Mention = Mention.AsideWithAdvice,
            Advice = new("allow-retried-errors", $"To allow such errors, add {threshold}."),
        };

    public static IEnumerable<RunFinding> ExplainDefaultLimit(RunOutcome run)
    {
        var examples = run.Failed.Where(work => IsJustOver(work, run.Judged.Delays.CountWithoutRows(work.Work.Errors)))
            .Select(work => $"{work.Name} errors < {(work.Iterations.Share < 0.05 ? 5 : 10)}%")
            .Select(text => run.Plan.Kind == TestKind.Code ? $"'{text}'" : $"--threshold \"{text}\"").ToList();
        if (examples.Count > 0)
        {
            var text = $"By default, {Figures.Percent(FailedWork.DefaultLimit)} of the iterations may fail. "
                + $"To change this, add {(examples.Count == 1 ? "a threshold" : "thresholds")} such as {List(examples)}.";
            yield return new PlainFinding("default-error-limit", Severity.Note, text);
        }

        static bool IsJustOver(FailedWork work, long excused) => work.AreTooMany(excused) && !work.HasNothingWorked(excused)
            && !HasBrokenThreshold(work, excused) && work.Iterations.Without(excused).Share < ClearlyFailed;
    }

    // A challenge, a probe, and hedging are no errors, so they get the advice to expect them instead.
    private static bool WereRetriedErrors(FailedWork work, FailureCause cause) => work.Work.Retried > 0
        && !work.AreTooMany(excused: work.Work.Retried) && cause.Kind is not ("401" or "404" or nameof(TimeoutException));

    // A broken threshold fails the run anyway, and the failures say more about why.
    private static bool HasBrokenThreshold(FailedWork work, long excused) =>
        work.HasBrokenLimit && work.Iterations.Without(excused).Share > FailedWork.DefaultLimit;

    /// <summary>Makes one finding of scenarios whose iterations failed with the same cause.</summary>
    private static FailedIterations Merge(RunOutcome run, List<(FailedWork Work, FailureCause Cause)> group)
    {
        var cause = group[0].Cause with
        {
            Count = group.Sum(found => found.Cause.Count),
            IsOnlyResponse = group.TrueForAll(found => found.Cause.IsOnlyResponse),
        };
        var tally = new Tally(group.Sum(found => found.Work.Iterations.Count), group.Sum(found => found.Work.Iterations.Of));
        return new(cause, tally, FailureCause.Since(run, [.. group.Select(found => found.Work.Index)]))
        {
            Scenario = group.Count == 1 ? group[0].Work.Name : null,
            Subject = cause.Where.Length > 0 ? cause.Where : null,
            Advice = group.Exists(found => found.Work.Work.Survived > 0 && !WereRetriedErrors(found.Work, cause))
                ? WithExpectation(run, cause)
                : cause.Advice,
            Requests = (cause.Request, cause.Request is null ? 0 : cause.Count),
            Limit = cause.IsOutOfRows ? LimitOwner.Test : LimitOwner.Target,
        };
    }

    /// <summary>Adds the line that allows a failure, if a healthy target can give that on purpose.</summary>
    public static Advice WithExpectation(RunOutcome run, FailureCause cause, bool isBackground = false)
    {
        var isUnlikely = cause.Kind is ['5', _, _] and not "503" || HttpMeasurement.IsUnreachable(cause.Kind);
        return !isUnlikely && AdviseToExpect(run, cause, isBackground) is { } line
            ? new(cause.Advice.Code, Join(cause.Advice.For(run.Plan.Kind).Text, line)!) { Subject = cause.Kind }
            : cause.Advice;
    }

    public static string? AdviseToExpect(RunOutcome run, FailureCause cause, bool isBackground = false)
    {
        var (outcome, what) = cause.Kind switch
        {
            "401" when run.Judged.Swarm.Tokens?.Withheld > 0 => default,
            var kind when HttpMeasurement.IsStatus(kind) => (kind, "this status"),
            HttpMeasurement.GraphQl => (StatusSet.GraphQl, "such errors"),
            _ when run.Plan.Kind != TestKind.Code => default,
            nameof(TimeoutException) => (StatusSet.Timeout, "this, as with hedging or long polling"),
            var kind when kind.StartsWith(nameof(HttpRequestException), StringComparison.Ordinal) => (StatusSet.NoResponse, "this"),
            _ => default,
        };
        return outcome is null ? null : $"If the test expects {what}, {NameExpectation(run, outcome, isBackground)}.";
    }

    /// <summary>Says how a test expects an outcome. What a user expects ends with its iteration, which background work outlives.</summary>
    public static string NameExpectation(RunOutcome run, string outcome, bool isBackground = false) => (run.Plan.Kind, outcome) switch
    {
        (TestKind.Code, _) when !isBackground =>
            $"call user.Expect({(outcome is [>= '0' and <= '9', ..] ? outcome : $"\"{outcome}\"")}) first",
        (TestKind.HttpFile, ['4' or '5', _, _]) =>
            $"add the line '> {{% client.assert(response.status < 400 || response.status === {outcome}) %}}' below the request",
        _ => $"add --set http.expect={outcome}",
    };
}

internal sealed record FailedIterations(FailureCause Failure, Tally Iterations, (TimeSpan? From, TimeSpan? To) When)
    : RunFinding(Failure.IsOutOfRows ? "rows-ran-out" : "iterations-failed", Severity.Failed)
{
    public override (string, double?)[] Values =>
    [
        ("failed", Iterations.Count), ("iterations", Iterations.Of), ("withThisCause", Failure.Count), ("status", Failure.Request?.Status),
        ("from", When.From?.TotalMilliseconds), ("to", When.To?.TotalMilliseconds),
    ];

    public override string Describe()
    {
        var ((failed, all), count, what, since) = (Iterations, Failure.Count, Failure.What, DescribeTime());
        var ofAll = $"of {Figures.Count(all, "iteration")}";
        var iterations = failed == all ? All(failed, "iteration") : $"{Figures.Count(Math.Min(count, failed))} {ofAll}";
        return Failure switch
        {
            { IsOutOfRows: true } => $"{what}{since}: {iterations} of '{Scenario}' failed.",
            { Request: null } => $"{Capitalize(iterations)} of '{Scenario}' failed{since} {what}.",
            { IsOnlyResponse: true } => $"{what} for {All(count, "request")}.",
            _ when failed == 0 && Scenario is null => $"{what}, and several scenarios had no successful request.",
            _ when failed == 0 => $"{what}, and no request of '{Scenario}' succeeded.",
            _ when count < failed && failed < all =>
                $"{what}{since}: {Figures.Count(failed)} {ofAll} failed, {Figures.Count(count)} for this reason.",
            { Request.Status: not null } when count < failed =>
                $"{what}{since}: {iterations} failed, {Figures.Count(count)} for this reason.",
            _ => $"{what}{since}: {iterations} failed.",
        };
    }

    private string DescribeTime()
    {
        if (When.From is not { } from)
        {
            return "";
        }

        // The requests had been waiting for some time by then.
        var timeouts = HttpMeasurement.IsTimeout(Failure.Kind) ? ", with timeouts" : "";
        var until = When.To is { } to ? $"to {Figures.Time(to.TotalMilliseconds)}" : "on";
        return $"{timeouts} from {Figures.Time(from.TotalMilliseconds)} {until}";
    }
}

internal sealed record RetriedErrors(long Iterations) : RunFinding("errors-retried", Severity.Note)
{
    public override (string, double?)[] Values => [("iterations", Iterations)];

    public override string Describe() =>
        $"In {Figures.Count(Iterations, "iteration")}, the same endpoint succeeded afterward, but a retried error still counts.";
}

/// <summary>Requests that failed, whatever became of their iterations.</summary>
internal sealed record FailedRequests(FailureCause Failure, long Failed, long Sent) : RunFinding("requests-failed", Severity.Failed)
{
    public bool NamesScenario { get; init; }

    public override (string, double?)[] Values =>
        [("failed", Failed), ("requests", Sent), ("withThisCause", Failure.Count), ("status", Failure.Request?.Status)];

    private string Counted =>
        $"{(Sent == 1 ? "1 request" : Part(Failed, Sent, "request"))}{(NamesScenario ? $" of '{Scenario}'" : "")} failed";

    /// <summary>Returns the failures among some of a scenario's requests, or null if it has none.</summary>
    public static FailedRequests? Among(List<HttpMeasurement> requests, ScenarioMeasurement work)
    {
        var failed = requests.Sum(http => http.Failed);
        return FailureCause.FindAmong(requests, work) is not { } cause ? null : new(cause, failed, requests.Sum(http => http.Requests))
        {
            Subject = cause.Where,
            Requests = (cause.Request, cause.Request is null ? 0 : failed),
        };
    }

    public override string Describe() =>
        $"{Counted}: {Failure.What}{(Failure.Count < Failed ? $" ({Figures.Count(Failure.Count)} of them)" : "")}.";

    /// <summary>Says what the decisive finding leaves out; null if it accounts for all failed requests.</summary>
    public string? DescribeBeside(RunFinding first) => first.Requests switch
    {
        var told when told.Count >= Failed => null,
        (null, _) => $"Also, {Describe()}",
        _ => $"In all, {Counted}.",
    };
}

/// <summary>Failures for lack of the unique rows that a lost drone took with it: of iterations or, without those, of starts.</summary>
internal sealed record LostRows(long Failed, long? Iterations) : RunFinding("rows-lost", Severity.Invalid)
{
    public override (string, double?)[] Values => [("failed", Failed), ("iterations", Iterations)];

    public override bool YieldsTo(RunFinding earlier) => earlier is LostRows && earlier.Scenario == Scenario;

    public static Advice Extend(Advice advice) =>
        new("provide-spare-rows", $"{advice} The rows of a lost drone stay unused, so provide spare rows.");

    public override string Describe()
    {
        var what = Iterations is { } all
            ? $"{Part(Failed, all, "iteration")} of '{Scenario}' failed"
            : $"starting a user of '{Scenario}' failed {Figures.Count(Failed, "time")}";
        return $"{Because!.Describe()}, and the other drones ran out of unique rows: {what}.";
    }
}
