using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Console;

namespace Orca.Results.Judging;

/// <summary>Puts what <see cref="VerdictJudge"/> finds into words, and then writes the report's first sentence and notes. It remembers what it has said, so as not to repeat it.</summary>
internal sealed class VerdictWording(RunOutcome run, ImmutableArray<ThresholdResult> thresholds)
{
    public const string NoneFinishedAdvice = "Check the target's log, or make the load longer than one iteration takes. An iteration can also return when ct is canceled.";

    /// <summary>The share of a p99 from which on the report mentions that it was the drones' own delay.</summary>
    private const double NotableDelay = 0.2;

    private readonly DroneDelays _delays = run.Judged.Delays;

    // The reasons that are about failed requests, by their text, with how many requests each accounts for.
    private readonly Dictionary<string, (FailedRequest Request, long Count)> _aboutRequests = new(StringComparer.Ordinal);
    private string _explanation = "";

    /// <summary>Gets or sets whether the notes explain the default limit on failed iterations.</summary>
    public bool ShowsDefaultLimit { get; set; }

    private string AllThresholds => thresholds.Length == 2 ? "Both thresholds" : $"All {thresholds.Length} thresholds";

    /// <summary>Writes the report's first sentence: the first reason and its effect on the thresholds, or how well the run passed. It always names failed requests.</summary>
    public RunSentence Summarize(ImmutableArray<VerdictReason> reasons)
    {
        var work = run.Judged.Swarm;
        var failures = FailureCause.FindAmong([.. work.Requests], work);
        if (reasons is not [var first, .. var others])
        {
            return failures is null ? SummarizePassed() : SummarizePassedWith(failures);
        }

        var (request, told) = _aboutRequests.GetValueOrDefault(first.Text);
        var untold = failures is null || told >= work.Requests.Sum(http => http.Failed) ? ""
            : request is null ? $"Also, {DescribeFailures(work.Requests, failures)}"
            : $"In all, {CountFailures(work.Requests)}.";

        // The drones' delay is a sentence of its own, and what followed from it the next one.
        var isDelay = _explanation.Length > 0 && first.Text.StartsWith(_explanation, StringComparison.Ordinal);
        var effect = string.Join(' ', ((string[])[isDelay ? first.Text[_explanation.Length..] : "", DescribeThresholds(first, others), untold]).Where(part => part.Length > 0));
        return new(isDelay ? _explanation.TrimEnd() : first.Text) { Effect = effect.Length == 0 ? null : effect, Advice = first.Advice, Request = request };
    }

    /// <summary>Returns notes that help to read the figures, such as how much of a scenario's times was the drones' own delay.</summary>
    public ImmutableArray<string> Notes() =>
    [
        .. run.Changes.IsEmpty ? [] : (string[])[DescribeChanges()],
        .. from scenario in Enumerable.Range(0, run.Plan.Scenarios.Length)
           let work = run.Totals.Measured[scenario]
           where work.Finished > 0 && !_delays.KeptUp(work)
           let p99 = TimeStatistics.Milliseconds(work.ResponseOk.Plus(work.ResponseFailed).ValueAt(99))
           let delay = Math.Min(p99, _delays.EstimateDelay(new(StatisticKind.Percentile) { Percentile = 99 }, isResponse: true, work))
           where delay >= NotableDelay * p99
           let rate = run.Planned[scenario].HasUsers ? " It also lowered the rate." : ""
           let cause = ExplainDelays()
           select $"Up to {Figures.Time(delay)} of the p99 of '{run.Plan.Scenarios[scenario].Name}' ({Figures.Time(p99)}) was the drones' own delay.{rate}{(cause.What.Length > 0 ? $" {cause.What}{cause.Advice}" : "")}",
        .. ShowsDefaultLimit ? (string[])[$"By default, {Figures.Percent(VerdictJudge.DefaultErrors)} of the iterations may fail. To change this, add a threshold such as '{run.Plan.Scenarios[0].Name} errors < 5%'."] : [],
        .. run.Judged.Swarm.Notes.OrderBy(note => note.Key, StringComparer.Ordinal).Select(note => note.Value.Sample).OfType<string>(),
        .. Enumerable.Range(0, run.Plan.Scenarios.Length).SelectMany(NotesOf),
    ];

    private string DescribeChanges()
    {
        const int Most = 6;
        var shown = run.Changes.Take(Most).Select(change => $"{(run.Plan.Scenarios.Length > 1 ? $"{change.Scenario} " : "")}{change.Load} from {Figures.Clock(change.From)}");
        var more = run.Changes.Length > Most ? $", and {run.Changes.Length - Most} more" : "";
        return $"The load was changed by hand: {string.Join(", ", shown)}{more}. All figures and thresholds cover the changed load.";
    }

    /// <summary>Describes scenarios whose iterations failed with the same cause.</summary>
    public string FailedIterations(List<FailedScenario> group)
    {
        var (cause, name, since) = (group[0].Cause, run.Plan.Scenarios[group[0].Index].Name, FailureCause.Since(run, [.. group.Select(found => found.Index)]));
        var (finished, failed, count) = (group.Sum(found => found.Work.Finished), group.Sum(found => found.Work.ResponseFailed.Count), group.Sum(found => found.Cause.Count));
        var iterations = failed == finished ? All(failed, "iteration") : $"{Figures.Count(Math.Min(count, failed))} of {Figures.Count(finished, "iteration")}";
        var text = cause.Request is null ? $"{char.ToUpperInvariant(iterations[0])}{iterations[1..]} of '{name}' failed{since} {cause.What}"
            : group.All(found => found.Cause.IsOnlyResponse) ? $"{cause.What} to {All(count, "request")}"
            : failed == 0 ? $"{cause.What}, and no request succeeded"
            : count < failed && failed < finished ? $"{cause.What}{since}: {Figures.Count(failed)} of {Figures.Count(finished, "iteration")} failed, {Figures.Count(count)} for this reason"
            : $"{cause.What}{since}: {iterations} failed";
        return Remember($"{text}.", cause, count);
    }

    /// <summary>Describes requests that failed too often, whatever became of their iterations.</summary>
    public (string Text, string Advice) FailedRequests(string scenario, ScenarioMeasurement work, List<HttpMeasurement> requests)
    {
        var cause = FailureCause.FindAmong(requests, work)!;
        var text = DescribeFailures(requests, cause, run.Plan.Scenarios.Length > 1 ? $" of '{scenario}'" : "");
        return (Remember(text, cause, requests.Sum(http => http.Failed)), $"{cause.Advice} {(HttpMeasurement.IsRejection(cause.Kind) ? AdviseToExpect(cause) : "")}".TrimEnd());
    }

    public string FailedStarts(string scenario, StepMeasurement start, FailureCause cause)
    {
        var times = Figures.Count(start.Failed, "time");
        return Remember(cause.Request is null ? $"Starting a user of '{scenario}' failed {times} {cause.What}." : $"{cause.What}: starting a user of '{scenario}' failed {times}.", cause, cause.Count);
    }

    /// <summary>Explains why the drones didn't keep up. Returns nothing after the first call, so that the report explains it only once.</summary>
    public (string What, string? Advice) ExplainDelays()
    {
        if (_explanation.Length > 0)
        {
            return ("", null);
        }

        var (what, advice) = _delays.Diagnose(run.Judged.Swarm);
        _explanation = what + " ";
        return (_explanation, advice);
    }

    /// <summary>Says where to look if a threshold failed: at the step or endpoint that took longest, or at a name that never occurred.</summary>
    public string Advise(Threshold planned, ThresholdResult threshold)
    {
        if (threshold.Value is null)
        {
            return run.Judged.FindScenario(planned.Scenario)!.Finished == 0 ? NoneFinishedAdvice : "Correct the name in the threshold, or the test.";
        }

        var (work, isTime) = (run.Judged.FindScenario(planned.Scenario)!, StatisticText.IsTime(planned.Statistic));
        var steps = work.Steps.Where(step => isTime && planned.Step is null && step.Value.Service.Count > 0 && step.Key != StepMeasurement.StartUser).ToList();
        return steps.Count > 1 && steps.MaxBy(step => step.Value.Service.ValueAt(99)) is var slowest
            ? $"Look at step '{slowest.Key}' first: its p99 was {Figures.Time(slowest.Value.Service.ValueAt(99) / 1e6)}."
            : RequestText.Slowest([.. EndpointStatistics.Create(work, 0).Where(endpoint => isTime && (planned.Step ?? endpoint.Name) == endpoint.Name)]) ?? "See the charts in the report for when it happened.";
    }

    public static string Name(string comparison) => comparison switch
    {
        "<" => "less than ",
        "<=" => "at most ",
        ">" => "more than ",
        ">=" => "at least ",
        "!=" => "other than ",
        _ => "",
    };

    public static string Part(long part, long whole, string what) =>
        $"{Figures.Count(part)} of {Figures.Count(whole)} {what} ({Figures.Percent((double)part / whole)})";

    public static string Names(ImmutableArray<string> drones) => drones.Length switch
    {
        0 => "a drone",
        1 => $"drone {drones[0]}",
        <= 4 => "drones " + string.Join(", ", drones),
        _ => $"drones {string.Join(", ", drones.Take(3))} and {drones.Length - 3} more",
    };

    /// <summary>Says how many thresholds the other reasons are about: those that failed, or else those that are undecided.</summary>
    private string DescribeThresholds(VerdictReason first, ImmutableArray<VerdictReason> others)
    {
        var (failed, undecided) = (Count(Verdict.Failed), Count(Verdict.Invalid));
        var (count, state) = failed > 0 ? (failed, "failed") : (undecided, undecided == 1 ? "is undecided" : "are undecided");
        return count == 0 ? ""
            : first.Threshold is not null ? $"{Figures.Count(count, "other threshold")} {state}."
            : thresholds.Length == 1 ? $"So the threshold {state}."
            : count == thresholds.Length ? $"{AllThresholds} {state}."
            : $"{count} of {thresholds.Length} thresholds {state}.";

        int Count(Verdict verdict) => others.Count(reason => reason.Threshold is not null && reason.Verdict == verdict);
    }

    private RunSentence SummarizePassed()
    {
        var work = run.Judged.Swarm;
        var (passed, failed, span) = (work.ResponseOk.Count, work.ResponseFailed.Count, run.Judged.GetSpan(JudgedWork.SwarmName).TotalSeconds);
        var rate = Figures.Rate(Math.Round((passed + failed) / Math.Max(span, 1e-7), 1));
        if (thresholds.Where(threshold => threshold is { Margin: not null, Value: not null }).MinBy(threshold => threshold.Margin) is { } closest)
        {
            var value = Figures.InUnit(closest.Value!.Value, closest.Unit);
            return new(thresholds.Length == 1
                ? $"The threshold '{closest.Text}' held at {rate}, with {value}."
                : closest.Margin == 1 ? $"{AllThresholds} held at {rate}."
                : $"{AllThresholds} held at {rate}. The closest was '{closest.Text}', with {value}.");
        }

        var p99 = TimeStatistics.Milliseconds(work.ResponseOk.Plus(work.ResponseFailed).ValueAt(99));
        return new($"{(failed == 0 ? $"All {Figures.Count(passed)}" : $"{Figures.Count(passed)} of {Figures.Count(passed + failed)}")} iterations passed at {rate}, with a p99 of {Figures.Time(p99)}.")
        {
            Advice = thresholds.IsEmpty ? $"To fail a run that is too slow, add a threshold such as '{run.Plan.Scenarios[0].Name} p99 < {Math.Ceiling(p99 / 10) * 20:0}ms'." : null,
        };
    }

    private RunSentence SummarizePassedWith(FailureCause failures)
    {
        var unlimited = run.Plan.Scenarios.Zip(run.Totals.Measured, (scenario, work) => (scenario.Name, Work: work))
            .Where(scenario => scenario.Work.Requests.Sum(http => http.Failed) > new RequestRules(scenario.Name, scenario.Work, run.Plan, thresholds).AllowedRequests)
            .Select(scenario => scenario.Name).FirstOrDefault();
        var advice = $"{AdviseToExpect(failures)} {(unlimited is null ? "" : $"To fail such a run, add the threshold '{unlimited} http.errors < 1%'.")}".Trim();
        return new(DescribeFailures(run.Judged.Swarm.Requests, failures))
        {
            Effect = SummarizePassed().Text,
            Advice = advice.Length > 0 ? advice : null,
            Request = failures.Request,
            IsWarning = unlimited is not null,
        };
    }

    private IEnumerable<string> NotesOf(int scenario)
    {
        var (name, work, warmUp) = (run.Plan.Scenarios[scenario].Name, run.Totals.Measured[scenario], run.Totals.WarmUp[scenario]);
        if (work.Finished > 0 && !work.Requests.Any(http => http.Failed > 0) && FailureCause.FindAmong([.. warmUp.Requests], warmUp) is { } cause)
        {
            yield return $"During the warm-up of '{name}', {DescribeFailures(warmUp.Requests, cause)}";
        }

        if (run.Members.Any(member => member.Newest is { } newest && run.Totals.FindScenario(newest, scenario)?.Measured is { Endpoints.Count: 0 } own && own.Requests.Any()) && work.Endpoints.Count > 0)
        {
            yield return $"The endpoints of '{name}' lack the requests of drones that run Orca 2.0. Update these drones.";
        }

        if (work.Endpoints.Count > EndpointTable.Cap || work.Endpoints.ContainsKey(NameTable.OtherName))
        {
            yield return $"'{name}' requested more than {EndpointTable.Cap} endpoints, and the rest is counted as '{NameTable.OtherName}'. If its paths contain data, name the endpoints in the test.";
        }

        if (run.Members.Any(member => member.Newest is { } newest && run.Totals.FindScenario(newest, scenario) is { NamesOverCap: > 0 }))
        {
            yield return $"'{name}' used more than {Figures.Count(NameTable.Cap)} names of steps, checks, metrics, or error kinds, and the rest is counted as '{NameTable.OtherName}'. Use fixed names, without data.";
        }
    }

    private string Remember(string text, FailureCause cause, long requests)
    {
        if (cause.Request is { } request)
        {
            _aboutRequests[text] = (request, requests);
        }

        return text;
    }

    private static string DescribeFailures(IEnumerable<HttpMeasurement> requests, FailureCause cause, string of = "") =>
        $"{CountFailures(requests, of)}: {cause.What}{(cause.Count < requests.Sum(http => http.Failed) ? $" ({Figures.Count(cause.Count)} of them)" : "")}.";

    private static string CountFailures(IEnumerable<HttpMeasurement> requests, string of = "")
    {
        var (failed, all) = (requests.Sum(http => http.Failed), requests.Sum(http => http.Requests));
        return $"{(all == 1 ? "1 request" : Part(failed, all, "requests"))}{of} failed";
    }

    private static string AdviseToExpect(FailureCause cause) =>
        HttpMeasurement.IsStatus(cause.Kind) ? $"If the test asks for this status, call user.Expect({(char.IsAsciiDigit(cause.Kind[0]) ? cause.Kind : $"\"{cause.Kind}\"")}) first." : "";

    private static string All(long count, string one) => count == 1 ? $"the only {one}" : $"all {Figures.Count(count, one)}";
}

/// <summary>A scenario whose iterations failed too often, with its index in the plan.</summary>
internal sealed record FailedScenario(int Index, ScenarioMeasurement Work, FailureCause Cause);
