using Orca.Analysis.Capacity;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>A test, a target with a known capacity, and what must end a search for it.</summary>
internal sealed record SearchCase(string Name, Case Case, CapacityLimit Expected)
{
    public const int Kinds = 8;

    public static SearchCase Draw(int seed)
    {
        var random = new Random(seed);
        var script = new Script("shop", [new RateStage(1, 1, TimeSpan.FromSeconds(1))], [new Get("/a", Handling.Ensure)]);
        var usual = new Case([script], new() { Capacity = random.Next(15, 35), Jitter = 0.01 }) { Drones = random.Next(1, 3) };
        var thinking = usual.With(script => script with { Acts = script.Acts.Add(new Think(1.2, 2)) });
        return (seed % Kinds) switch
        {
            0 => new("a queue", usual, CapacityLimit.Target),
            1 => new("a cache", Feed(usual, new(IsUnique: false, 100_000)), CapacityLimit.Target),
            2 => new("a cache and unique rows", Feed(usual, new(IsUnique: true, 100_000)), CapacityLimit.Target),
            3 => new("think time", thinking, CapacityLimit.Target),
            4 => new("think time and no limit", thinking with { Target = new() }, CapacityLimit.Maximum),
            5 => new("too few rows", Feed(usual, new(IsUnique: true, random.Next(20, 200))), CapacityLimit.Test),
            6 => new("too few users", thinking.With(script => script with { MaxUsers = 16 }) with { Target = new() }, CapacityLimit.Test),
            _ => new("a dead target", usual with { Target = new() { DeadFrom = 0 } }, CapacityLimit.Target),
        };

        static Case Feed(Case usual, Feed feed) =>
            usual.With(script => script with { Feed = feed }) with { Target = usual.Target with { Caches = true } };
    }

    /// <summary>Makes the search, and says what is wrong with it; null if nothing is.</summary>
    public string? FindFault(int seed)
    {
        var run = new OracleRun(Case, seed);
        var rules = Workshop.Good(TrialRules.Create(run.Plan, null, null));
        var trials = new SearchTrials(run.Plan, rules, new(From: 10, Max: 60, TimeSpan.FromSeconds(1)));
        while (trials.Search.Next is { } trial)
        {
            trials.Add(trial, run.Run(trials.CreatePlan(trial), trials.Rows));
        }

        var found = trials.Conclude();
        var fault = FindFault(found) ?? ComparisonCase.FindRepeatedRow(run.Target);
        fault ??= SummaryLaws.FindFault(new CapacityExperimentResult(found, rules));
        return fault is null ? null : $"{Name}: {fault} {found.Sentence}";
    }

    private string? FindFault(CapacityReport found)
    {
        var (capacity, isDead) = (Case.Target.Capacity, Case.Target.DeadFrom == 0);
        var exitCode = Expected == CapacityLimit.Test ? ExitCode.Invalid : isDead ? ExitCode.Failed : ExitCode.Passed;
        var condition = Case.Scripts[0].AllActs.Any(act => act is Think) ? "active.p99 < 1s" : "p99 < 1s";

        // Up to 8% more fit into a long trial before its queue is 1 s long, and a search stops within 5%.
        var isNear = Expected != CapacityLimit.Target || isDead || (double?)found.Rate / capacity is >= 0.95 and <= 1.1;
        return found switch
        {
            _ when (found.Limit, found.ExitCode) != (Expected, exitCode) => $"It ends with {found.Limit} and exit code {found.ExitCode}.",
            _ when !isNear => $"The capacity is {capacity}/s.",
            _ when isDead && found.Trials.Any(trial => trial.Failed < 1) => "A trial shows too few failures.",
            _ when found.Conditions is not [var only] || only != condition => $"Its condition isn't {condition}.",
            _ => null,
        };
    }
}
