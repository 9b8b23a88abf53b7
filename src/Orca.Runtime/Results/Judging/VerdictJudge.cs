using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Console;
using Orca.Results.Merging;
using static Orca.Results.Judging.VerdictWording;

namespace Orca.Results.Judging;

/// <summary>Decides the verdict on a run, and collects all reasons for it. Aborted outweighs failed, which outweighs invalid, which outweighs passed.</summary>
/// <remarks>If the drones could have caused a problem, the run is invalid, not failed.</remarks>
internal sealed class VerdictJudge(RunOutcome run, ImmutableArray<ThresholdResult> thresholds, ImmutableArray<ScenarioCompleteness> loads, VerdictWording wording)
{
    /// <summary>The maximum share of failed iterations, unless the plan sets a limit.</summary>
    public const double DefaultErrors = 0.01;

    /// <summary>The share of failed iterations from which on nobody would set a higher limit.</summary>
    private const double ClearlyFailed = 0.1;

    /// <summary>The minimum number of missing arrivals or iterations that makes a run invalid.</summary>
    private const int FewestUndelivered = 10;

    /// <summary>What is known of load that no snapshot accounts for: it may have reached the target.</summary>
    private const string Unknown = "are missing from the results";

    private readonly List<VerdictReason> _reasons = [];
    private readonly DroneDelays _delays = run.Judged.Delays;
    private readonly RedisOutages _outages = new(run);

    private Dictionary<TimeSpan, RunInterval> Intervals => field ??= run.Series.Closed.Where(interval => !interval.Correction).DistinctBy(interval => interval.From).ToDictionary(interval => interval.From);

    private bool EndedEarly => run.Ending is { AbortedByThreshold: true } or { Interrupted: true } or { Aborted: not null };

    private ValidityLimits Limits => run.Plan.Limits;

    /// <summary>Returns the reasons for the verdict, the decisive ones first.</summary>
    public ImmutableArray<VerdictReason> Judge()
    {
        if (run.Ending.Aborted is { } problem)
        {
            AddAborted(problem);
        }
        else if (run.Ending.Interrupted)
        {
            Add(Verdict.Aborted, $"The run was interrupted after {Figures.Clock(run.Ending.RunTime)}.");
        }

        if (!run.Ending.Started)
        {
            return [.. _reasons];
        }

        JudgeErrors();
        for (var i = 0; i < loads.Length; i++)
        {
            JudgeDropped(i);
            JudgeIterations(i);
            JudgeFinished(i);
            if (run.Ending.Aborted is null)
            {
                JudgeArrivals(i);
                JudgeUserTime(i);
            }
        }

        JudgeNothingMeasured();
        JudgeThresholds();
        return [.. _reasons.OrderByDescending(reason => reason.Verdict)];
    }

    public static Verdict Decide(ImmutableArray<VerdictReason> reasons) => reasons.IsEmpty ? Verdict.Passed : reasons.Max(reason => reason.Verdict);

    public static int ExitCode(Verdict verdict, RunEnding ending) => verdict switch
    {
        Verdict.Aborted when ending.Interrupted => Orca.ExitCode.Interrupted,
        Verdict.Aborted => Orca.ExitCode.Aborted,
        Verdict.Invalid => Orca.ExitCode.Invalid,
        Verdict.Failed => Orca.ExitCode.Failed,
        _ => Orca.ExitCode.Passed,
    };

    private void AddAborted(Problem problem)
    {
        // Why drones didn't take part says more than how many are missing.
        var reasons = run.Events.Where(happened => happened is { Kind: RunEventKind.DroneDeclined or RunEventKind.DroneDropped, Drone: not null })
            .GroupBy(happened => happened.Text[(happened.Text.IndexOf(": ", StringComparison.Ordinal) + 2)..], StringComparer.Ordinal)
            .Where(reason => !run.Ending.Started && problem.What.Contains(reason.Key, StringComparison.Ordinal)).OrderByDescending(reason => reason.Count()).ToList();
        foreach (var reason in reasons)
        {
            Add(Verdict.Aborted, reason.Count() == 1 ? reason.Key : $"{reason.Key} This kept {reason.Count()} drones from taking part.", drones: [.. reason.Select(happened => happened.Drone!)]);
        }

        if (reasons.Count == 0)
        {
            var what = problem.Where is null ? problem.What : $"{problem.Where}: {problem.What}";
            Add(Verdict.Aborted, what.EndsWith('.') ? what : $"{what}.", problem.Advice);
        }
    }

    /// <summary>Gets the work in which to look for errors. If no iteration finished after the warm-up, this can be the work of the warm-up.</summary>
    private ScenarioMeasurement WorkOf(int scenario) =>
        run.Totals.Measured[scenario].Finished == 0 && run.Totals.WarmUp[scenario] is { IsEmpty: false } warmUp && (EndedEarly || warmUp.Finished > 0) ? warmUp : run.Totals.Measured[scenario];

    private void JudgeErrors()
    {
        var rules = loads.Select((load, scenario) => new RequestRules(load.Name, WorkOf(scenario), run.Plan, thresholds)).ToList();
        var failed = Enumerable.Range(0, loads.Length).ToLookup(scenario => FailedTooOften(scenario, rules[scenario], excused: _delays.CountWithoutRows(WorkOf(scenario).Errors)));
        var causes = failed[true].Select(scenario => new FailedScenario(scenario, WorkOf(scenario), FailureCause.Find(WorkOf(scenario), _delays.LostDrone ? DroneDelays.NoRowLeft : null)))
            .GroupBy(found => found.Cause.Request is null ? $"{found.Index}" : found.Cause.What, StringComparer.Ordinal)
            .OrderByDescending(group => group.Sum(found => found.Work.ResponseFailed.Count)).Select(group => group.ToList());
        foreach (var group in causes)
        {
            Add(Verdict.Failed, wording.FailedIterations(group), group[0].Cause.Advice, group is [var only] ? loads[only.Index].Name : null);
        }

        foreach (var scenario in failed[false])
        {
            if ((rules[scenario].FindOverLimit() ?? (rules[scenario].MostWereRejected ? [.. WorkOf(scenario).Requests] : null)) is { } requests)
            {
                var (text, advice) = wording.FailedRequests(loads[scenario].Name, WorkOf(scenario), requests);
                Add(Verdict.Failed, text, advice, loads[scenario].Name);
            }

            if (_delays.CountWithoutRows(WorkOf(scenario).Errors) is > 0 and var withoutRows && FailedTooOften(scenario, rules[scenario], excused: 0))
            {
                AddLostRows(scenario, $"{Part(withoutRows, WorkOf(scenario).Finished, "iterations")} of '{loads[scenario].Name}' failed");
            }
        }
    }

    private bool FailedTooOften(int scenario, RequestRules requests, long excused)
    {
        var (name, work) = (loads[scenario].Name, WorkOf(scenario));
        var (finished, failed) = (work.Finished - excused, work.ResponseFailed.Count - excused);
        if ((finished > 0 && failed == finished) || requests.NoneSucceeded)
        {
            return true;
        }

        var limits = run.Plan.Thresholds.Zip(thresholds).Where(threshold => LimitsErrors(threshold.First, name)).ToList();
        if (limits.Count > 0)
        {
            return failed > DefaultErrors * finished && limits.Exists(limit => limit.Second is { Passed: false, Undecided: false });
        }

        var fails = failed - requests.AllowedIterations > DefaultErrors * finished;
        wording.ShowsDefaultLimit |= fails && failed < ClearlyFailed * finished && requests.FindOverLimit() is null;
        return fails;
    }

    /// <summary>Makes sure that a run without a measured iteration never passes, if no other rule has found the cause.</summary>
    private void JudgeNothingMeasured()
    {
        if (_reasons.Count > 0 || run.Judged.Swarm.Finished > 0 || run.Ending.AbortedByThreshold || run.Ending.IsProvisional)
        {
            return;
        }

        if (run.Totals.WarmUp.Any(work => work.Finished > 0))
        {
            Add(Verdict.Failed, "Nothing was measured: all iterations began during the warm-up.", "Shorten the warm-up, or make the load longer.");
        }
        else
        {
            Add(Verdict.Invalid, "Nothing was measured: no iteration was started.", "Make the load longer, or use fewer users on each drone.", cause: CauseOfGap);
        }
    }

    private void JudgeDropped(int scenario)
    {
        var load = loads[scenario];
        var due = load.ArrivalsStarted + load.Dropped + load.Missed;
        if (load.Dropped > Limits.NotStarted * due)
        {
            AddUnlessDronesCaused(
                scenario,
                InvalidCause.UsersExhausted,
                $"{Part(load.Dropped, due, "arrivals")} of '{load.Name}' found none of its {Figures.Count(run.Planned[scenario].MaxUsers)} users free",
                "Make the target faster, lower the rate, or raise 'maxUsers'.",
                WindowsWhere(interval => interval.Scenarios[scenario] is var figures && figures.Dropped > Limits.NotStarted * (figures.Arrivals + figures.Dropped + figures.Missed)));
        }
    }

    private void JudgeIterations(int scenario)
    {
        var (load, work) = (loads[scenario], run.Totals.Measured[scenario]);
        var missing = load.IterationsPlanned - load.IterationsFinished;
        if (missing > 0 && (work.Interrupted > 0 || !AddFailedStarts(scenario, TimeSpan.FromMilliseconds(missing.Value * work.ServiceOk.Mean / 1e6))))
        {
            AddUnlessDronesCaused(
                scenario,
                null,
                $"'{load.Name}' finished {Figures.Count(load.IterationsFinished!.Value)} of {Figures.Count(load.IterationsPlanned)} iterations in time",
                "Make the target faster, or give the stage more users or time.",
                []);
        }
    }

    private void JudgeFinished(int scenario)
    {
        var (name, work, warmUp) = (loads[scenario].Name, run.Totals.Measured[scenario], run.Totals.WarmUp[scenario]);
        if (!EndedEarly && work.Finished == 0 && work.Interrupted + warmUp.Interrupted > 0 && !_reasons.Exists(reason => reason.Scenario == name))
        {
            AddUnlessDronesCaused(scenario, null, $"no iteration of '{name}' finished in the measured time", NoneFinishedAdvice, [], "The load was too short, or the target too slow");
        }
    }

    /// <summary>Adds a reason to fail the run. If the drones could have caused the problem, the run is invalid instead.</summary>
    private void AddUnlessDronesCaused(int scenario, InvalidCause? cause, string what, string advice, ImmutableArray<RunWindow> windows, string why = "The target was too slow")
    {
        var load = loads[scenario];
        if (_outages.Explain(scenario))
        {
            AddOutage($"which may be why {what}.", load.Name, windows);
        }
        else if (_delays.LostDrone)
        {
            Add(Verdict.Invalid, $"Orca lost {Names(LostDrones)}, which may be why {what}.", LostAdvice, load.Name, InvalidCause.DroneLost, LostDrones, windows);
        }
        else if (!_delays.KeptUp(run.Totals.Measured[scenario]) || load.Missed > Limits.NotStarted * (load.ArrivalsStarted + load.Dropped + load.Missed))
        {
            AddDelays($"This may be why {what}.", load.Name, [], windows);
        }
        else
        {
            Add(Verdict.Failed, $"{why}: {what}.", advice, load.Name, cause, [], windows);
        }
    }

    private void JudgeArrivals(int scenario)
    {
        var load = loads[scenario];
        var lost = Math.Max(0, load.ArrivalsUnaccounted);
        var undelivered = load.Missed + lost;
        if (undelivered >= FewestUndelivered && undelivered > (1 - Limits.Delivered) * load.ArrivalsPlanned)
        {
            AddUndelivered(
                scenario,
                lost >= load.Missed ? CauseOfGap : InvalidCause.Generator,
                $"{Part(undelivered, load.ArrivalsPlanned, "arrivals")} of '{load.Name}' {(lost > 0 ? Unknown : "were not started")}",
                interval => interval.Scenarios[scenario] is { ArrivalsAsked: > 0 } figures
                    && figures.Arrivals + figures.Dropped < Limits.Delivered * figures.ArrivalsAsked && !StartedInNext(interval, scenario));
        }
    }

    private void JudgeUserTime(int scenario)
    {
        var load = loads[scenario];
        var (missing, allowed) = (load.UserTimePlanned - load.UserTime, (1 - Limits.Delivered) * load.UserTimePlanned);
        if (missing > allowed && IterationsIn(missing) >= FewestUndelivered && !AddFailedStarts(scenario, missing - allowed))
        {
            AddUndelivered(
                scenario,
                CauseOfGap,
                $"{Figures.Number(missing.TotalSeconds)} of {Figures.Number(load.UserTimePlanned.TotalSeconds)} user-seconds ({Figures.Percent(missing / load.UserTimePlanned)}) of '{load.Name}' {(run.Unfinished.IsEmpty ? "were not delivered" : Unknown)}",
                interval => interval.Scenarios[scenario] is var figures && figures.UserTime < Limits.Delivered * figures.UserTimeAsked);
        }

        double IterationsIn(TimeSpan time) =>
            load.UserTime > TimeSpan.Zero ? (run.Totals.Measured[scenario].Started - load.ArrivalsStarted) * (time / load.UserTime) : double.PositiveInfinity;
    }

    /// <summary>Adds a reason to fail the run if the missing time of virtual users is time in which they couldn't start.</summary>
    private bool AddFailedStarts(int scenario, TimeSpan missing)
    {
        if (run.Totals.Measured[scenario].Steps.GetValueOrDefault(StepMeasurement.StartUser) is not { Failed: > 0 } start
            || missing > start.Failed * (StepMeasurement.RetryStartAfter + TimeSpan.FromMilliseconds(start.Service.Mean / 1e6)))
        {
            return false;
        }

        if (_delays.CountWithoutRows(start.Errors) * 2 > start.Failed)
        {
            AddLostRows(scenario, $"starting a user of '{loads[scenario].Name}' failed {Figures.Count(start.Failed, "time")}");
            return true;
        }

        var (cause, name) = (FailureCause.Find(start), loads[scenario].Name);
        Add(Verdict.Failed, wording.FailedStarts(name, start, cause), cause.Advice, name);
        return true;
    }

    private void AddUndelivered(int scenario, InvalidCause cause, string what, Func<RunInterval, bool> when)
    {
        var (name, windows) = (loads[scenario].Name, WindowsWhere(when));
        if (_outages.Explain(scenario))
        {
            AddOutage($"so {what}.", name, windows);
        }
        else if (cause == InvalidCause.DroneLost)
        {
            Add(Verdict.Invalid, $"Orca lost {Names(LostDrones)}, so {what}.", LostAdvice, name, cause, LostDrones, windows);
        }
        else
        {
            AddDelays($"So {what}.", name, DronesThatMissed(scenario), windows);
        }
    }

    private void AddOutage(string what, string? scenario, ImmutableArray<RunWindow> windows, string? threshold = null) =>
        Add(Verdict.Invalid, $"{_outages.Describe()}, {what}", RedisOutages.Advice, scenario, InvalidCause.Medium, _outages.Drones, windows, threshold);

    private void AddLostRows(int scenario, string what) => Add(
        Verdict.Invalid,
        $"Orca lost {Names(LostDrones)}, and the other drones ran out of unique rows: {what}.",
        $"{LostAdvice} The rows of a lost drone stay unused, so provide spare rows.",
        loads[scenario].Name,
        InvalidCause.DroneLost,
        LostDrones);

    private void JudgeThresholds()
    {
        foreach (var (planned, threshold) in run.Plan.Thresholds.Zip(thresholds).Where(threshold => !threshold.Second.Passed && !EndedBefore(threshold.First, threshold.Second)))
        {
            // The reason says "It was 30 ms.", and the subject replaces "It".
            var reason = threshold.Reason ?? "";
            var (text, undecided) = reason.StartsWith("It ", StringComparison.Ordinal)
                ? ($"{threshold.Subject}{reason[2..]}", $"'{threshold.Text}' is undecided: it{reason[2..]}")
                : (reason, $"'{threshold.Text}' is undecided. {reason}");
            if (!threshold.Undecided)
            {
                var required = threshold is { Value: not null, Unknown: false } ? $" It must be {Name(planned.Operator)}{Figures.InUnit(threshold.Limit, threshold.Unit)}." : "";
                Add(Verdict.Failed, text + required, wording.Advise(planned, threshold), threshold: threshold.Text);
            }
            else if ((threshold.Unknown || !StatisticText.IsTime(planned.Statistic))
                && loads.Index().Any(load => (planned.Scenario == load.Item.Name || planned.Scenario == JudgedWork.SwarmName) && _outages.Explain(load.Index)))
            {
                AddOutage($"so {undecided}", null, [], threshold.Text);
            }
            else if (_delays.LostDrone)
            {
                Add(Verdict.Invalid, $"Orca lost {Names(LostDrones)}, so {undecided}", LostAdvice, cause: InvalidCause.DroneLost, threshold: threshold.Text);
            }
            else
            {
                AddDelays($"So {undecided}", null, [], [], threshold.Text);
            }
        }

        if (run.Ending.AbortedByThreshold && !_reasons.Exists(reason => reason.Verdict == Verdict.Failed))
        {
            Add(Verdict.Failed, "An aborting threshold ended the run.");
        }
    }

    /// <summary>Whether the run ended before the threshold's scenario was measured.</summary>
    private bool EndedBefore(Threshold planned, ThresholdResult threshold) =>
        threshold.Value is null && EndedEarly && run.Judged.GetSpan(planned.Scenario) == TimeSpan.Zero;

    /// <summary>Whether a threshold limits the errors of a scenario, or of one of its steps.</summary>
    private static bool LimitsErrors(Threshold threshold, string scenario) =>
        (threshold.Scenario == scenario || threshold.Scenario == JudgedWork.SwarmName)
        && threshold.Statistic is { Kind: StatisticKind.Errors } or { Kind: StatisticKind.Count or StatisticKind.Rate, Ok: false };

    private ImmutableArray<string> LostDrones => run.Lost.IsEmpty ? run.Unfinished : run.Lost;

    private string LostAdvice => run.Ending.Outages.Any(outage => LostDrones.Contains(outage.Drone)) ? "Check its connection to Redis, which was interrupted." : "Check the log of the drone.";

    private InvalidCause CauseOfGap => _delays.LostDrone ? InvalidCause.DroneLost : InvalidCause.Generator;

    private ImmutableArray<string> DronesThatMissed(int scenario) =>
    [
        .. run.Members.Where(member => member.Newest is { } newest && run.Totals.FindScenario(newest, scenario) is { Measured.Missed: > 0 })
            .Select(member => member.Key.Drone).Distinct().Order(StringComparer.Ordinal),
    ];

    /// <summary>Adds a problem that the drones caused, after the explanation of their delay.</summary>
    private void AddDelays(string what, string? scenario, ImmutableArray<string> drones, ImmutableArray<RunWindow> windows, string? threshold = null)
    {
        var (cause, advice) = wording.ExplainDelays();
        Add(Verdict.Invalid, cause + what, advice, scenario, InvalidCause.Generator, drones, windows, threshold);
    }

    private void Add(
        Verdict verdict, string text, string? advice = null, string? scenario = null, InvalidCause? cause = null, ImmutableArray<string> drones = default, ImmutableArray<RunWindow> windows = default, string? threshold = null) =>
        _reasons.Add(new()
        {
            Verdict = verdict,
            Text = text,
            Advice = advice,
            Scenario = scenario,
            Cause = cause,
            Threshold = threshold,
            Drones = drones.IsDefault ? [] : drones,
            Windows = windows.IsDefault ? [] : windows,
        });

    private ImmutableArray<RunWindow> WindowsWhere(Func<RunInterval, bool> isWrong)
    {
        var windows = ImmutableArray.CreateBuilder<RunWindow>();
        foreach (var interval in run.Series.Closed.Where(interval => !interval.Correction && interval.To > run.Plan.WarmUp && isWrong(interval)))
        {
            var from = interval.From > run.Plan.WarmUp ? interval.From : run.Plan.WarmUp;
            if (windows.Count > 0 && windows[^1].To == from)
            {
                windows[^1] = windows[^1] with { To = interval.To };
            }
            else
            {
                windows.Add(new(from, interval.To));
            }
        }

        return windows.ToImmutable();
    }

    /// <summary>Whether the next interval contains the arrivals missing in this one, because they started just after its end.</summary>
    private bool StartedInNext(RunInterval interval, int scenario) =>
        Intervals.GetValueOrDefault(interval.To)?.Scenarios[scenario] is { } after
        && interval.Scenarios[scenario] is var figures
        && figures.Arrivals + after.Arrivals >= Limits.Delivered * (figures.ArrivalsAsked + after.ArrivalsAsked);
}
