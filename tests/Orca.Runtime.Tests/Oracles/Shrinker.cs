using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Tests.Oracles;

/// <summary>Makes a case smaller for as long as it shows the same fault.</summary>
internal static class Shrinker
{
    public static Case Shrink(Case run, Func<Case, bool> stillFails)
    {
        while (Smaller(run).FirstOrDefault(stillFails) is { } smaller)
        {
            run = smaller;
        }

        return run;
    }

    private static IEnumerable<Case> Smaller(Case run)
    {
        var hasDeadlines = run.Scripts.SelectMany(script => script.AllActs).Any(act => act is Get { Deadline: not null });
        Case[] plain =
        [
            run with { Drones = Math.Max(1, run.Links.Length) }, run with { WarmUp = 0 }, run with { Grace = 30 },
                run with { Timeout = 30 },
            run with { Changes = [] }, run with { Target = run.Target with { SetsCookies = false } },
            run with { Target = new() { Latency = run.Target.Latency, Hangs = hasDeadlines } },
            run with { Target = run.Target with { Jitter = 0 } },
            run with { Client = ClientKind.UserHttp }, run with { IsOnLoopback = false },
            run with { Target = run.Target with { IsChunked = false } }, run with { Target = run.Target with { BodyTime = 0 } },
            run with { Target = run.Target with { Breaks = Break.None } }, run with { Target = run.Target with { Failing = "" } },
        ];
        var fewerScripts = run.Scripts.Where(_ => run.Scripts.Length > 1).Select(script => run with
        {
            Scripts = run.Scripts.Remove(script),
            Limits = run.Limits.RemoveAll(limit => limit.Scenario == script.Name),
        });
        return plain.Where(smaller => smaller != run)
            .Concat(fewerScripts)
            .Concat(run.Limits.Select(limit => run with { Limits = run.Limits.Remove(limit) }))
            .Concat(run.Scripts.SelectMany(
            script => Smaller(script).Select(smaller => run with { Scripts = run.Scripts.Replace(script, smaller) })));
    }

    private static IEnumerable<Script> Smaller(Script script)
    {
        Script[] plain =
        [
            script with { Pace = 0 }, script with { Feed = null }, script with { MaxUsers = 2_000 },
            script with { LogsIn = false, LockedOutEvery = 0 }, script with { LockedOutEvery = 0 },
            script with { SetUp = Hook.None }, script with { TearDown = Hook.None }, script with { Stop = Hook.None },
            script with { Identity = Identity.None }, script with { Cookies = null },
        ];
        var oneStage = script.Load.Where(stage => script.Load.Length > 1 && stage is not PauseStage)
            .Select(stage => script with { Load = [stage] });

        // A closed user that never waits for the target would keep the simulated clock from moving.
        var fewerActs = Smaller(script.Acts).Select(acts => script with { Acts = acts })
            .Where(smaller => smaller.AllActs.FirstOrDefault(act => act is Get { Handling: not Handling.Forget } or Call or Fail) is Get or Call);
        return plain.Where(smaller => smaller != script).Concat(oneStage).Concat(fewerActs);
    }

    private static IEnumerable<ImmutableArray<Act>> Smaller(ImmutableArray<Act> acts)
    {
        foreach (var (i, act) in acts.Index())
        {
            yield return acts.RemoveAt(i);
            if (!act.Parts.IsEmpty)
            {
                yield return acts.RemoveAt(i).InsertRange(i, act.Parts);
            }

            foreach (var parts in Smaller(act.Parts))
            {
                yield return acts.SetItem(i, act with { Parts = parts });
            }
        }
    }
}
