using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;
using static Orca.Results.Text.Phrases;

namespace Orca.Results.Findings;

/// <summary>The rules about load that was planned and not done.</summary>
internal sealed class LoadRules(RunOutcome run, int scenario)
{
    private readonly ScenarioCompleteness _load = run.Judged.GetLoad(scenario);
    private readonly ScenarioMeasurement _work = run.Totals.Measured[scenario];

    private Dictionary<TimeSpan, RunInterval> Intervals => field ??=
        run.Series.Closed.Where(interval => !interval.Correction).DistinctBy(interval => interval.From)
            .ToDictionary(interval => interval.From);

    private ValidityLimits Limits => run.Plan.Limits;

    public static IEnumerable<RunFinding> LoadMustBeDone(RunOutcome run, Judgement judged) =>
        from violation in judged.Violations
        where violation.Scenario != JudgedWork.SwarmName
        let finding = new LoadRules(run, run.IndexOf(violation.Scenario)).Word(violation.Rule)
        where finding is not null
        select finding with { Scenario = violation.Scenario, Violation = violation };

    public static IEnumerable<RunFinding> SomethingMustBeMeasured(RunOutcome run, Judgement judged)
    {
        if (judged.Find(Rule.NothingMeasured) is not { } violation)
        {
            yield break;
        }

        var finding = new NothingMeasured(HasWarmUp: run.Totals.WarmUp.Any(work => work.Finished > 0)) { Violation = violation };
        yield return finding.HasWarmUp
            ? finding with { Advice = new("shorten-warm-up", "Shorten the warm-up, or make the load longer.") }
            : finding with
            {
                Advice = new("lengthen-load", "Make the load longer, or use fewer users on each drone."),
                Cause = InvalidCause.Generator,
            };
    }

    /// <summary>
    /// Blames the test if its users are too few for their think time alone, or mostly thought or disposed their scopes
    /// and would have sufficed without that.
    /// </summary>
    public static LimitOwner WhoseLimit(RunOutcome run, int scenario, long iterations, int users)
    {
        var work = run.Totals.Measured[scenario];
        if (work.Finished == 0)
        {
            return 2 * work.InterruptedThinking > work.Interrupted ? LimitOwner.Test : LimitOwner.Target;
        }

        var (active, whole) = (work.Active().Mean / 1e9, work.ResponseOk.Plus(work.ResponseFailed).Mean / 1e9);
        var wouldSuffice = iterations * active < users * run.Judged.GetSpan(run.Plan.Scenarios[scenario].Name).TotalSeconds;
        var wasStuck = run.Judged.Stuck.Exists(stuck => stuck.Scenario == run.Plan.Scenarios[scenario].Name);
        var wasMostlyIdle = 2 * active < whole || DisposalRules.IsSlow(work);
        var isOfTest = run.Judged.ThinksTooLong(scenario, iterations, users) || (wasMostlyIdle && wouldSuffice && !wasStuck);
        return isOfTest ? LimitOwner.Test : LimitOwner.Target;
    }

    private RunFinding? Word(Rule rule) => rule switch
    {
        Rule.ArrivalsDropped => NameDisposal(NameLowMaxUsers(WordDropped())),
        Rule.IterationsUnfinished => NameDisposal(WordUnfinished()),
        Rule.NoneFinished when QueueRules.Consumes(run, scenario) => WordNoneFinished() with
        {
            Limit = LimitOwner.Test,
            Fault = "The queue's consumers never returned",
            Advice = QueueRules.ListenWithPoll,
        },
        Rule.NoneFinished => WordNoneFinished(),
        Rule.ArrivalsMissing => WordMissingArrivals(),
        Rule.UserTimeMissing => new MissingUserTime(_load.UserTimePlanned - _load.UserTime, _load.UserTimePlanned, !run.Unfinished.IsEmpty)
        {
            Windows = WindowsWhere((_, figures) => figures.UserTime < Limits.Delivered * figures.UserTimeAsked),
            Drones = DronesThatMissed(),
        },
        Rule.LoadDelayed => DelayRules.WordDelayedLoad(run, scenario),
        _ => null,
    };

    private Shortfall NameDisposal(Shortfall finding) => finding.Limit == LimitOwner.Test && DisposalRules.IsSlow(_work)
        ? finding with { Fault = DisposalRules.Describe(_work), Advice = DisposalRules.SpeedUp }
        : finding;

    // If even the fastest iteration needs more users than the author allows, no queue in the target is needed to explain the drops.
    private DroppedArrivals NameLowMaxUsers(DroppedArrivals finding)
    {
        var plan = run.Plan.Scenarios[scenario];
        var rate = finding.Due / run.Judged.GetSpan(plan.Name).TotalSeconds;
        var isLowered = finding.Users < ScenarioReader.DefaultMaxUsers(plan.Load);
        if (finding.Limit == LimitOwner.Test || !isLowered || rate * _work.ResponseOk.Min / 1e9 <= finding.Users)
        {
            return finding;
        }

        var needed = (long)Math.Ceiling(rate * _work.ResponseOk.Mean / 1e9);
        return finding with
        {
            UsualTime = _work.ResponseOk.Mean / 1e6,
            Advice = finding.Advice! with
            {
                Text = $"Raise 'maxUsers' above {Figures.Count(needed)}, or make the iterations faster.",
                WithoutCode = $"Raise scenarios.{plan.Name}.maxUsers above {Figures.Count(needed)}, or make the target faster.",
            },
        };
    }

    private DroppedArrivals WordDropped()
    {
        var (due, maxUsers) = (_load.ArrivalsStarted + _load.Dropped + _load.Missed, run.Planned[scenario].MaxUsers);
        var limit = WhoseLimit(run, scenario, due, maxUsers);
        return new(_load.Dropped, due, maxUsers)
        {
            Limit = limit,
            Cause = InvalidCause.UsersExhausted,
            Windows = WindowsWhere((_, some) => some.Dropped > Limits.NotStarted * (some.Arrivals + some.Dropped + some.Missed)),
            Advice = limit == LimitOwner.Test
                ? new("raise-max-users", "Raise 'maxUsers' to the rate times an iteration's time.")
                : new("speed-up-or-lower-rate", "Make the target faster, lower the rate, or raise 'maxUsers'.")
                {
                    WithoutCode = $"Make the target faster, lower --rate, or add --set scenarios.{_load.Name}.maxUsers=N.",
                },
        };
    }

    private UnfinishedIterations WordUnfinished()
    {
        var users = run.Plan.Scenarios[scenario].Load.OfType<IterationsStage>().Min(stage => stage.Users);
        var limit = WhoseLimit(run, scenario, _load.IterationsPlanned, users);
        var more = run.Plan.Scenarios[scenario].Load.Any(stage => stage is IterationsStage { IsPerUser: true }) ? "time" : "users or time";
        return new(_load.IterationsFinished ?? 0, _load.IterationsPlanned)
        {
            Limit = limit,
            Advice = limit == LimitOwner.Test
                ? new("extend-stage", $"Give the stage more {more}.")
                : new("speed-up-or-extend-stage", $"Make the target faster, or give the stage more {more}.")
                {
                    WithoutCode = "Make the target faster, or raise --users or --for.",
                },
        };
    }

    private NoneFinished WordNoneFinished()
    {
        var warmUp = run.Totals.WarmUp[scenario];
        var interrupted = _work.Interrupted + warmUp.Interrupted;
        var wereThinking = 2 * (_work.InterruptedThinking + warmUp.InterruptedThinking) > interrupted;
        return new(interrupted)
        {
            Limit = wereThinking ? LimitOwner.Test : LimitOwner.Target,
            Advice = wereThinking
                ? new("lengthen-load-or-grace", "Make the load or the grace period longer than an iteration.")
                : NoneFinished.CheckLog,
        };
    }

    private MissingArrivals WordMissingArrivals()
    {
        var windows = WindowsWhere((interval, figures) =>
            figures.ArrivalsAsked > 0 && figures.Arrivals + figures.Dropped < Limits.Delivered * figures.ArrivalsAsked
                && !StartedInNext(interval));
        return new(_load.Missed, Math.Max(0, _load.ArrivalsUnaccounted), _load.ArrivalsPlanned)
        {
            Windows = windows,
            Drones = DronesThatMissed(),
        };
    }

    private ImmutableArray<string> DronesThatMissed() =>
    [
        .. run.Members
            .Where(member => member.Newest is { } newest && run.Totals.FindScenario(newest, scenario) is { Measured.Missed: > 0 })
            .Select(member => member.Key.Drone).Distinct().Order(StringComparer.Ordinal),
    ];

    private ImmutableArray<RunWindow> WindowsWhere(Func<RunInterval, IntervalFigures, bool> isWrong)
    {
        var windows = ImmutableArray.CreateBuilder<RunWindow>();
        var measured = run.Series.Closed.Where(interval => !interval.Correction && interval.To > run.Plan.WarmUp);
        foreach (var interval in measured.Where(interval => isWrong(interval, interval.Scenarios[scenario])))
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
    private bool StartedInNext(RunInterval interval) =>
        Intervals.GetValueOrDefault(interval.To)?.Scenarios[scenario] is { } after
        && interval.Scenarios[scenario] is var figures
        && figures.Arrivals + after.Arrivals >= Limits.Delivered * (figures.ArrivalsAsked + after.ArrivalsAsked);
}

/// <summary>Load that wasn't done. It fails the run, unless the swarm may have caused it.</summary>
internal abstract record Shortfall(string Code) : RunFinding(Code, Severity.Failed)
{
    /// <summary>Gets the test's fault, if that isn't its think time.</summary>
    public string? Fault { get; init; }

    protected abstract string What { get; }

    protected abstract string FaultOfTest { get; }

    protected virtual string FaultOfTarget => "The target was too slow";

    public override string Describe() =>
        IsOfDrones || (Violation is { IsInDoubt: true } && Limit != LimitOwner.Test)
            ? $"{Capitalize(What)}."
            : $"{(Limit == LimitOwner.Test ? Fault ?? FaultOfTest : FaultOfTarget)}: {What}.";
}

internal sealed record DroppedArrivals(long Dropped, long Due, int Users) : Shortfall("arrivals-dropped")
{
    /// <summary>Gets the mean milliseconds of an iteration, if <c>maxUsers</c> is too low even for the fastest one.</summary>
    public double? UsualTime { get; init; }

    public override (string, double?)[] Values => [("dropped", Dropped), ("arrivals", Due), ("users", Users)];

    protected override string What =>
        $"{Part(Dropped, Due, "arrival")} of '{Scenario}' found "
        + (Users == 1 ? "its only user busy" : $"none of its {Figures.Count(Users)} users free");

    protected override string FaultOfTest => "The test has too few users for its think time";

    protected override string FaultOfTarget =>
        UsualTime is { } time ? $"The test allows too few users for iterations of {Figures.Time(time)}" : base.FaultOfTarget;

    public override (string Text, string? Effect) Word() => Limit == LimitOwner.Test ? (Describe(), Because?.Describe()) : base.Word();
}

internal sealed record UnfinishedIterations(long Finished, long Planned) : Shortfall("iterations-unfinished")
{
    public override (string, double?)[] Values => [("finished", Finished), ("planned", Planned)];

    protected override string What => $"'{Scenario}' finished {Figures.Count(Finished)} of {Figures.Count(Planned, "iteration")} in time";

    protected override string FaultOfTest => "The test has too little time for its think time";
}

internal sealed record NoneFinished(long Interrupted) : Shortfall("none-finished")
{
    public static readonly Advice CheckLog = new(
        "check-log-or-lengthen-load",
        "Check the target's log, or make the load longer than one iteration takes. An iteration can also return when ct is canceled.")
    {
        WithoutCode = "Check the target's log, or make --for longer than one iteration takes.",
    };

    public override (string, double?)[] Values => [("interrupted", Interrupted)];

    protected override string What => $"no iteration of '{Scenario}' finished in the measured time";

    protected override string FaultOfTest => "The load was too short for the test's think time";

    protected override string FaultOfTarget => "The load was too short, or the target too slow";

    public override bool YieldsTo(RunFinding earlier) => earlier.IsReason && earlier.Scenario == Scenario;
}

/// <summary>Load that the drones didn't deliver, which is always a fault of the swarm.</summary>
internal abstract record Undelivered(string Code) : RunFinding(Code, Severity.Invalid)
{
    /// <summary>What is known of load that no snapshot accounts for: it may have reached the target.</summary>
    protected const string AreUnknown = "are missing from the results";

    public override (string Text, string? Effect) Word() => Because!.Explain(Describe());
}

internal sealed record MissingArrivals(long Missed, long Lost, long Planned) : Undelivered("arrivals-missing")
{
    public override (string, double?)[] Values => [("missed", Missed), ("unknown", Lost), ("planned", Planned)];

    public override string Describe() =>
        $"{Part(Missed + Lost, Planned, "arrival")} of '{Scenario}' "
        + (Lost > 0 && Because is not (NoLeader or LostDrones { WereStopped: true }) ? $"{AreUnknown}." : "were not started.");
}

internal sealed record MissingUserTime(TimeSpan Missing, TimeSpan Planned, bool IsUnknown) : Undelivered("user-time-missing")
{
    public override (string, double?)[] Values => [("missing", Missing.TotalMilliseconds), ("planned", Planned.TotalMilliseconds)];

    public override string Describe() => $"{Figures.Number(Missing.TotalSeconds)} of {Figures.Number(Planned.TotalSeconds)} user-seconds "
        + $"({Figures.Percent(Missing / Planned)}) of '{Scenario}' {(IsUnknown ? AreUnknown : "were not delivered")}.";
}

internal sealed record NothingMeasured(bool HasWarmUp) : RunFinding("nothing-measured", Severity.Failed)
{
    public override string Describe() =>
        $"Nothing was measured: {(HasWarmUp ? "all iterations began during the warm-up" : "no iteration was started")}.";

    public override bool YieldsTo(RunFinding earlier) => earlier.IsReason;
}
