using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Laws between a run and a changed one. They need no reference.</summary>
internal static partial class Relations
{
    /// <summary>Gets the relations. Each returns null if it holds, or if it says nothing about a case.</summary>
    public static ImmutableArray<Func<Case, RunReport, Violation?>> All { get; } =
        [SlowerTarget, PassingCheck, OtherThreshold, HealthyScenario, HealthyTarget, NoThinkTime, OtherDrones, LongerBeginning];

    /// <summary>Law 19: a second trouble of the generator never turns invalid into failed or passed.</summary>
    public static Violation? OneTroubleLess(Case run, RunReport report)
    {
        if (!run.HasHardTroubles || report.Verdict == Verdict.Invalid)
        {
            return null;
        }

        // A threshold can end the run before a late drone has missed anything, a drone has run out of files, or all have given up.
        // A milder run can last long enough to meet such a trouble, so it is compared without it.
        var end = report.RunTime.TotalSeconds;
        var met = run with
        {
            Links = [.. run.Links.Select(link => CameTooLate(link) ? new(link.RoundTrip) : link)],
            DronesGiveUpAt = run.DronesGiveUpAt > end ? null : run.DronesGiveUpAt,
        };
        var milder = met.Links.Index().Where(link => link.Item.IsOfGenerator)
            .Select(link => met with { Links = met.Links.SetItem(link.Index, new(link.Item.RoundTrip)) })
            .Concat(met.DronesGiveUpAt is null ? [] : [met with { DronesGiveUpAt = null }]);
        return milder.Select(one => new OracleRun(one).Run()).FirstOrDefault(before => before.Verdict == Verdict.Invalid) is { } invalid
            ? new(19, $"A second trouble turns invalid into {report.Verdict}", $"Before: {invalid.Sentence} After: {report.Sentence}")
            : null;

        bool CameTooLate(Link link) => link.Trouble is Trouble.Late or Trouble.NoFiles && link.At >= end;
    }

    private static Violation? SlowerTarget(Case run, RunReport report)
    {
        // With faults by the clock, a request that comes later can meet a better moment.
        var isTimeless = run.Target is { FailsFrom: 0, FailsTo: >= 1e6, FrozenFrom: >= 1e6, DeadFrom: >= 1e6, OutlierEvery: 0 };
        var failsByPlace = run.Target.Failing == "" || run.Target.FailsEvery == 1;
        var isOpen = run.Scripts.All(script => script is { IsOpen: true, MaxUsers: > 1_000, Feed: null });
        return isTimeless && failsByPlace && isOpen && run is { Grace: 30, Timeout: 30, WarmUp: 0 }
            && run.Limits.All(limit => limit.Statistic != "rate")
            ? StillFails(report, run with { Target = run.Target with { Latency = run.Target.Latency + 0.3 } }, 3, "A slower target passes")
            : null;
    }

    private static Violation? PassingCheck(Case run, RunReport report) =>
        StillFails(report, run.With(script => script with { Acts = [new Check("fine", true), .. script.Acts] }), 5,
            "A passing check excuses a failure");

    private static Violation? OtherThreshold(Case run, RunReport report)
    {
        var idle = new InStep("idle") { Parts = [new Check("fine", true)] };
        var changed = run.With(script => script with { Acts = [idle, .. script.Acts] });
        var limits = run.Scripts.Select(script => new Limit(script.Name, idle.Name, "errors", "< 1%"));
        return StillFails(
            report, changed with { Limits = [.. run.Limits, .. limits] }, 5, "A threshold about something else excuses a failure");
    }

    private static Violation? HealthyScenario(Case run, RunReport report)
    {
        var end = TimeSpan.FromSeconds(run.Scripts.Max(script => script.End) + 5);
        var healthy = new Script("healthy", [new RateStage(10, 10, end)], [new Think(0.1, 0.1)]);

        // A run must measure something, but one scenario may do all its work in the warm-up.
        // A run ends if nothing reaches its target. With a healthy scenario it goes on, and sees the target come back.
        var missedTheReturn = report.RunTime.TotalSeconds < run.Scripts.Max(script => script.End)
            && run.Target is { DeadFrom: 0, DeadTo: < 1e6 };

        // Unique rows are dealt by the planned load, so a scenario can bring some to a drone that only a change gives users.
        var getsOtherRows = run is { Drones: > 1, Changes.IsEmpty: false } && run.Scripts.Any(script => script.Feed is { IsUnique: true });
        return report.Totals is { Started: 0, FailedAfterWarmUp: 0 } || missedTheReturn || getsOtherRows
            ? null
            : StillFails(report, run with { Scripts = [.. run.Scripts, healthy] }, 5, "A healthy scenario hides one that failed");
    }

    private static Violation? HealthyTarget(Case run, RunReport report)
    {
        var sound = run.With(script => script with { LockedOutEvery = 0, TearDown = Hook.Works });
        var changed = sound.With(script => script with { MaxUsers = 2_000, Feed = null, Acts = Without<Fail>(script.Acts) }) with
        {
            Target = new() { Latency = 0.05, Jitter = 0.05 },
            Limits = [.. run.Limits.Where(
                limit => limit.Statistic is "errors" or "stuck" || limit is { Place: not null, Condition: "< 20000ms" })],
            Changes = [],
            Grace = 300,
            WarmUp = 0,
        };
        var result = run.Scripts.Any(script => script.Load[0] is IterationsStage) ? null : new OracleRun(changed).Run();
        return result is null or { Verdict: Verdict.Passed } ? null : new(3, "A healthy target fails", $"{result.Sentence}");
    }

    private static Violation? NoThinkTime(Case run, RunReport report)
    {
        if (run.Target with { Latency = 0, SetsCookies = false } != new TargetKind { Latency = 0 }
            || report.Totals is not { Dropped: 0, Interrupted: 0 })
        {
            return null;
        }

        var before = RequestTimes(report);
        var after = RequestTimes(new OracleRun(run.With(script => script with { Acts = Without<Think>(script.Acts), Pace = 0.5 })).Run());
        var changed = before.Keys.Intersect(after.Keys).FirstOrDefault(name => Math.Abs(before[name] - after[name]) > 0.01);
        return changed is null
            ? null
            : new(8, "Think time changes a request's time", $"{changed}: {before[changed]} and {after[changed]}.");

        static Dictionary<string, double> RequestTimes(RunReport of) => of.Scenarios[0].Measured.Endpoints
            .Where(endpoint => endpoint.Http.FirstByte is not null)
            .ToDictionary(endpoint => endpoint.Name, endpoint => endpoint.Http.FirstByte!.Mean);
    }

    private static Violation? OtherDrones(Case run, RunReport report)
    {
        var other = new OracleRun(run with { Drones = (run.Drones % 3) + 1 }).Run();
        var (before, after) = (Planned(report), Planned(other));
        return other.RunTime != report.RunTime || before == after
            ? null
            : new(2, "The number of drones changes the load", $"{before} and {after}.");

        static string Planned(RunReport of) => string.Join(", ", of.Completeness.Scenarios.Select(load =>
            $"{load.ArrivalsPlanned} {load.ArrivalsStarted + load.Dropped} {load.UserTimePlanned} {load.IterationsPlanned}"));
    }

    private static Violation? LongerBeginning(Case run, RunReport report)
    {
        const double Longer = 60;
        if (run.Scripts is not [{ Load: [UsersStage stage] } script] || stage.From != stage.To || !run.Changes.IsEmpty || run.Grace < 5
            || run.Target is not { FrozenFrom: < 1e6, FrozenTo: >= 1e6, Latency: < 0.2 }
            || script.AllActs.Any(act => act is Think or Fail or Allow))
        {
            return null;
        }

        // A short timeout ends the only wait before it has lasted a second.
        if (run.Timeout < 1 && script.End - run.Target.FrozenFrom < 2)
        {
            return null;
        }

        var longer = script with { Load = [stage with { Duration = stage.Duration + TimeSpan.FromSeconds(Longer) }], Pace = 0.3, Feed = null };
        var changed = run with { Scripts = [longer], Limits = [], Target = run.Target with { FrozenFrom = run.Target.FrozenFrom + Longer } };
        var result = new OracleRun(changed).Run();
        return result.Verdict == Verdict.Passed ? new(3, "A long healthy beginning hides a frozen end", $"{result.Sentence}") : null;
    }

    private static Violation? StillFails(RunReport before, Case changed, int law, string fault) =>
        before.Verdict == Verdict.Failed && new OracleRun(changed).Run() is { Verdict: Verdict.Passed } after
            ? new(law, fault, $"Before: {before.Sentence} After: {after.Sentence}")
            : null;

    private static ImmutableArray<Act> Without<TAct>(ImmutableArray<Act> acts) =>
        [.. acts.Where(act => act is not TAct).Select(act => act with { Parts = Without<TAct>(act.Parts) })];
}
