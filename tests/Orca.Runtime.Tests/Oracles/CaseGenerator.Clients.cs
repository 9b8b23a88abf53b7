using System.Collections.Immutable;
using Orca.Execution.Users;

namespace Orca.Tests.Oracles;

/// <summary>Draws the client of a case, and the faults that clients meet in different ways.</summary>
internal sealed partial class CaseGenerator
{
    /// <summary>Adds that to a case. It takes its numbers from a stream of their own, so a seed keeps the rest of its case.</summary>
    public static Case WithClient(Case run) => new CaseGenerator((int)SeededRandom.Mix((ulong)run.Seed, 28)).DrawClient(run);

    private Case DrawClient(Case run)
    {
        run = run with { Client = Any([.. ScriptedClient.Kinds]) };

        // The other cases are made for one law each, which further faults would hide.
        if (!run.Links.IsEmpty || run.Seed % 50 is 0 or 25 or 35 or 45)
        {
            return run;
        }

        run = run with { IsOnLoopback = Chance(0.15), Target = DrawBodies(run) };
        run = Chance(0.12) ? WithSecondCall(run) : run;
        var (returnsErrors, isKeyRevoked) = (Chance(0.35), Chance(0.04));
        run = returnsErrors || isKeyRevoked ? run.With(script => script with { Acts = Change(script.Acts, ReturnErrors) }) : run;
        run = isKeyRevoked ? run with { Target = new() { Failing = "*", Status = 401, Hangs = run.Target.Hangs } } : run;
        var allowed = Any("timeout", "no-response");
        var mayMiss = run.Target is { Hangs: true } or { Status: 0 } or { Breaks: not Break.None } or { FrozenFrom: < 1e6 };
        run = Chance(mayMiss ? 0.25 : 0.03) ? run.With(script => script with { Acts = [new Allow(allowed), .. script.Acts] }) : run;
        return Chance(0.1) ? WithLateFailure(run) : run;

        // An SDK neither throws for a status nor for a missing response.
        static Act[] ReturnErrors(Get get) =>
            [get.Handling is Handling.Ensure or Handling.Ignore ? get with { Handling = Handling.Catch } : get];
    }

    private TargetKind DrawBodies(Case run)
    {
        var target = run.Target;
        if (Chance(target.Failing == "" ? 0.08 : 0.35))
        {
            var paths = run.Scripts.SelectMany(script => script.AllActs).OfType<Get>().Select(get => get.Path).DefaultIfEmpty("*");
            target = target.Failing == "" ? target with { Failing = Any([.. paths]), FailsEvery = Any(1, 2, 5) } : target;
            target = target with { Status = 500, Breaks = Any(Break.BeforeHeaders, Break.InBody, Break.InBody) };
        }

        target = Chance(0.12) ? target with { BodyTime = Any(0.03, 0.33, 2.03) } : target;

        // Orca limits the silence in a body of unknown length on the machine's clock.
        return target with { IsChunked = (target.BodyTime > 0 || target.Breaks == Break.InBody) && run.Timeout >= 30 && Chance(0.5) };
    }

    // As with SOAP or GraphQL, two calls share an address. The target never answers one of them.
    private Case WithSecondCall(Case run)
    {
        var gets = run.Scripts[0].AllActs.OfType<Get>().Where(get => get is { Upgrades: false, Handling: not Handling.Forget }).ToArray();
        if (gets.Length == 0)
        {
            return run;
        }

        var first = Any(gets);
        var second = new Get(first.Path, Any(Handling.Catch, Handling.Catch, Handling.Ignore)) { Deadline = Any(0.27, 1.31) };
        Act[] both = Chance(0.7) ? [first, second] : [second, first];
        return run.With(script => script with { Acts = Change(script.Acts, get => ReferenceEquals(get, first) ? both : [get]) }) with
        {
            Target = run.Target with { Hangs = true },
        };
    }

    // A request that nobody awaits fails after its step or its iteration has ended.
    private Case WithLateFailure(Case run)
    {
        var last = run.Scripts[0].AllActs.OfType<Get>().LastOrDefault();
        var beacon = new Get("/beacon", Handling.Forget) { Deadline = Any<double?>(null, null, 0.27, 1.31) };
        var target = beacon.Deadline is not null ? run.Target with { Hangs = true }
            : run.Target.Failing == "*" ? run.Target
            : run.Target with { Failing = $"{run.Target.Failing} {beacon.Path}" };
        return (run with { Target = target })
            .With(script => script with { Acts = Change(script.Acts, get => ReferenceEquals(get, last) ? [get, beacon] : [get]) });
    }

    private static ImmutableArray<Act> Change(ImmutableArray<Act> acts, Func<Get, Act[]> change) =>
        [.. acts.SelectMany(act => act is Get get ? change(get) : [act with { Parts = Change(act.Parts, change) }])];
}
