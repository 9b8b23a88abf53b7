using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Tests.Oracles;

/// <summary>Draws the case of a seed. Runs are short and small, so that thousands fit into minutes.</summary>
internal sealed partial class CaseGenerator(int seed)
{
    private readonly Random _random = new(seed);
    private int _names;

    public Case Draw() => (seed % 50) switch
    {
        0 => DrawTooFewUsers(),
        25 => DrawInsideWarmUp(),
        35 => DrawBacklogBeforePause(),
        45 => DrawSharedCapacity(),
        _ => DrawAny(),
    };

    // Law 18 needs a run that passes although one scenario ends inside the warm-up. Chance alone rarely draws that.
    private Case DrawInsideWarmUp()
    {
        Script shop = new("shop", DrawLoad(TimeSpan.FromSeconds(10)), [DrawGet()]);
        Script import = new("import", DrawLoad(TimeSpan.FromSeconds(1)), [DrawGet()]);
        return new([shop, import], new() { Latency = Any(0.04, 0.4) }) { Seed = seed, Drones = Any(1, 2, 3), WarmUp = Any(1, 4) };
    }

    // It also needs a target that works off a backlog in a pause.
    private Case DrawBacklogBeforePause()
    {
        var load = new RateStage(10, 10, TimeSpan.FromSeconds(Any(4, 6)));
        Script shop = new("shop", [load, new PauseStage(TimeSpan.FromSeconds(20)), load], [new Get("/home", Handling.Ensure)]);
        return new([shop], new() { Latency = 0.01, Capacity = Any(3, 4.6) }) { Seed = seed, Drones = Any(1, 2, 3) };
    }

    // Law 2 needs a target that holds up the first arrivals with the later ones.
    private Case DrawSharedCapacity()
    {
        var (rate, length) = (Any(4, 10, 20), Any(4, 6, 10));
        Script shop = new("shop", [new RateStage(rate, rate, TimeSpan.FromSeconds(length))], [new Get("/home", Handling.Ensure)]);
        return new([shop], new() { Latency = 0.01, Capacity = rate / Any(0.5, 1.2, 1.6, 2, 2.5, 3, 5), Shares = true })
        {
            Seed = seed,
            Drones = Any(1, 2, 3),
            WarmUp = Any(0, 0, 1, length / 2.0),
        };
    }

    // Law 7 needs users who run out by thinking, on a healthy target. Chance alone draws that less than once in a thousand seeds.
    private Case DrawTooFewUsers()
    {
        var rate = Any(10, 20);
        Script shop = new("shop", [new RateStage(rate, rate, TimeSpan.FromSeconds(6))], [DrawGet(), Any(new Think(1, 1), new(1, 5))]);
        return new([shop with { MaxUsers = 6 }], new() { Latency = Any(0.04, 0.07) }) { Seed = seed, Drones = Any(1, 2, 3) };
    }

    private Case DrawAny()
    {
        var length = Any(4, 6, 10);
        ImmutableArray<Script> scripts = Chance(0.15) ? [DrawScript("shop", length), DrawScript("admin", Any(2, length, length + 3))]
            : [DrawScript("shop", length)];
        return new(scripts, DrawTarget(scripts, length) with { SetsCookies = Chance(0.4) })
        {
            Seed = seed,
            Drones = Any(1, 1, 2, 3),
            WarmUp = Chance(0.3) ? Any(1, 1.5, length / 2.0) : 0,
            Grace = Any(30, 30, 5, 1, 1),
            Timeout = Any(30, 30, 30, 3, 0.5),
            Limits = [.. Enumerable.Range(0, Any(0, 1, 1, 2, 3)).Select(_ => DrawLimit(Any([.. scripts]))).Distinct()],
            Changes = Chance(0.1) ? DrawChanges(scripts[0]) : [],
        };
    }

    private Script DrawScript(string name, int length)
    {
        var load = seed % 7 == 5 ? DrawPauses() : DrawLoad(TimeSpan.FromSeconds(length));
        var iterations = load is [IterationsStage stage] ? (int)stage.Iterations : 15;
        var logsIn = Chance(0.3);
        return new(name, load, DrawIteration())
        {
            MaxUsers = Chance(0.1) ? 6 : 2_000,
            Pace = Chance(0.25) ? Any(0.3, 1, 2.5) : 0,
            LogsIn = logsIn,
            LockedOutEvery = logsIn && Chance(0.25) ? Any(2, 3, 5) : 0,
            SetUp = DrawHook(0.03),
            TearDown = Chance(0.5) ? Hook.Works : DrawHook(0.15),
            Stop = DrawHook(0.1),
            Identity = Chance(0.25) ? Any(Identity.ReadsId, Identity.SetsState, Identity.ReadsCookies) : Identity.None,
            Cookies = Chance(0.2) ? Any(CookieMode.PerUser, CookieMode.PerIteration) : null,
            Feed = Chance(0.25) ? Any(new Feed(false, 20_000), new(true, 20_000), new(true, iterations)) : null,
        };
    }

    private Hook DrawHook(double share) => Chance(share) ? Any(Hook.Works, Hook.Throws, Hook.Hangs) : Hook.None;

    private ImmutableArray<LoadStage> DrawLoad(TimeSpan length)
    {
        var (rate, users, part) = (Any(4, 10, 10, 20), Any(1, 2, 4, 5), length / 2);
        var pause = new PauseStage(TimeSpan.FromSeconds(2));
        return _random.Next(16) switch
        {
            < 5 => [new RateStage(rate, rate, length)],
            5 => [new RateStage(rate, rate, length).Poisson()],
            6 => [Chance(0.7) ? new RateStage(0, rate, length) : new RateStage(rate, 0, length)],
            7 => [new RateStage(rate, rate, part), pause, new RateStage(2, rate, part)],
            < 12 => [new UsersStage(users, users, length)],
            12 => [Chance(0.5) ? new UsersStage(1, users + 1, length) : new UsersStage(users + 1, 0, length)],
            13 => [new UsersStage(users + 2, users + 2, part), new UsersStage(1, 1, part)],
            14 => [new UsersStage(users, users, part), pause, new UsersStage(users, users, part)],
            _ => [new IterationsStage(Any(6, 12, 31), Any(1, 2, 4), 3 * length)],
        };
    }

    // A plan rounds a rate such as 40/min to six decimals.
    private ImmutableArray<LoadStage> DrawPauses()
    {
        var (users, rate) = (Any(0, 0, 0, 1, 4), decimal.Round(Any(40, 80, 100, 200, 300, 640, 1_200) / 60m, 6));
        List<LoadStage> load = [];
        for (var stages = Any(1, 2, 2, 3); stages > 0; stages--)
        {
            var length = TimeSpan.FromSeconds(Any(3, 3, 6, 2));
            load.AddRange(DrawPause());
            load.Add(users > 0 ? new UsersStage(users, users, length) : new RateStage(Any(rate, rate, rate, 0), rate, length));
        }

        return [.. load, .. DrawPause()];

        LoadStage[] DrawPause() => Chance(0.5) ? [new PauseStage(TimeSpan.FromSeconds(Any(1, 2, 6)))] : [];
    }

    private ImmutableArray<LoadChange> DrawChanges(Script script)
    {
        if (script.Load[0] is IterationsStage)
        {
            return [];
        }

        var changed = new LoadChange(
            "1", script.Name, Any("pause", script.IsOpen ? "15/s" : "3 users"), TimeSpan.FromSeconds(1.5), "oracle");
        return Chance(0.5) ? [changed] : [changed, new("2", script.Name, "planned", TimeSpan.FromSeconds(3), "oracle")];
    }

    private ImmutableArray<Act> DrawIteration()
    {
        ImmutableArray<Act> acts = [.. Enumerable.Range(0, Any(1, 1, 2, 2, 3)).SelectMany(_ => DrawPart(depth: 0))];
        acts = Chance(0.15) ? [DrawThink(), .. acts] : acts;
        return Chance(0.1) ? [new Repeat(Any(3, 8)) { Parts = [.. acts, new Think(0.5, 0.5)] }] : acts;
    }

    private IEnumerable<Act> DrawPart(int depth)
    {
        yield return _random.Next(depth < 2 ? 10 : 4) switch
        {
            < 4 => Chance(0.12) ? new Call($"/call{++_names}") : DrawGet(),
            < 9 => new InStep($"step{++_names}") { Parts = [.. DrawPart(depth + 1)] },
            _ => new Together { Parts = [new InStep($"step{++_names}") { Parts = [DrawGet()] }, DrawBranch(depth + 1)] },
        };
        if (Chance(0.2))
        {
            yield return new Check($"check{++_names}", Passes: true);
            if (Chance(0.3))
            {
                yield return new Check($"check{++_names}", Passes: false);
            }
        }

        if (Chance(0.03))
        {
            yield return new Get($"/path{++_names}", Handling.Forget);
        }

        if (Chance(0.15))
        {
            yield return Chance(0.6) ? new Count($"metric{++_names}") : new Fail(Any(2, 5, 40), Chance(0.6));
        }

        if (Chance(depth == 0 ? 0.35 : 0.1))
        {
            yield return DrawThink();
        }
    }

    private Repeat DrawBranch(int depth) => Chance(0.5)
        ? new(Any(1, 3)) { Parts = [new Think(0.03, 0.03), DrawGet()] }
        : new(1) { Parts = [.. DrawPart(depth)] };

    private Get DrawGet() =>
        new($"/path{++_names}", Any(Handling.Ensure, Handling.Ensure, Handling.Ignore, Handling.Ignore, Handling.Expect, Handling.Catch))
        {
            Upgrades = Chance(0.12),
        };

    private Think DrawThink() => Any(new Think(0.2, 0.2), new(1, 1), new(0.5, 2), new(1, 5), new(4, 4));

    private TargetKind DrawTarget(ImmutableArray<Script> scripts, int length)
    {
        var healthy = new TargetKind { Latency = Any(0.04, 0.07, 0.15, 0.15, 0.4), Jitter = Any(0, 0, 0.05) };
        var paths = scripts.SelectMany(script => script.AllActs).OfType<Get>().Select(get => get.Path).DefaultIfEmpty("*").ToArray();
        var from = length * Any(0.13, 0.33, 0.53, 0.87);
        var failing = healthy with { Status = Any(500, 500, 503, 404, 404, 0), FailsEvery = Any(1, 2, 5, 30), FailsAtOnce = Chance(0.3) };
        return _random.Next(16) switch
        {
            < 3 => healthy,
            3 => new() { Latency = Any(0.8, 2.1), Jitter = Any(0, 1) },
            4 or 5 => new() { Latency = 0.01, Capacity = Any(3, 4.6, 9.2, 60) },
            6 => healthy with { Caches = true, Latency = 0.2 },
            7 => healthy with { OutlierEvery = Any(37, 97), Outlier = Any(2, 25) },
            8 => failing with { Failing = "*", FailsFrom = from, FailsTo = from + Any(1, 2, 100) },
            9 or 10 or 11 => failing with { Failing = $"{Any(paths)} {Any(paths)}" },
            12 or 13 => healthy with { FrozenFrom = from },
            14 => healthy with { FrozenFrom = from, FrozenTo = from + Any(1.5, 4) },
            _ => Chance(0.6) ? healthy with { DeadFrom = from } : healthy with { DeadFrom = 0, DeadTo = Any(0.2, 1.2) },
        };
    }

    private Limit DrawLimit(Script script)
    {
        var steps = script.AllActs.OfType<InStep>().Select(step => step.Name);
        var endpoints = script.AllActs.OfType<Get>().Select(get => $"GET {get.Path}").ToList();
        var place = Chance(0.55) ? Any([.. steps, .. endpoints, null]) : null;
        var share = $"< {Any(1, 30, 60, 100)}%";
        return _random.Next(13) switch
        {
            12 when script.LockedOutEvery > 0 => new(script.Name, Reference.Start, "errors", share),
            >= 10 => new(script.Name, place, Any("ok.mean", "ok.p90", "p90"), $"< {Any(100, 500, 20_000)}ms"),
            0 when place is null => Chance(0.5) ? new(script.Name, null, "stuck", share) : new(script.Name, null, "active.p95", "< 500ms"),
            < 3 => new(script.Name, place, Any("p50", "p95", "p99", "mean"), $"< {Any(100, 500, 20_000)}ms", Chance(0.1)),
            < 6 => new(script.Name, place, "errors", share, Chance(0.1)),
            < 8 when endpoints.Count > 0 => new(script.Name, place, "http.errors", share),
            _ => new(script.Name, place, "rate", $"> {Any(1, 3, 9)}/s", Chance(0.3)),
        };
    }

    private bool Chance(double share) => _random.NextDouble() < share;

    private T Any<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
