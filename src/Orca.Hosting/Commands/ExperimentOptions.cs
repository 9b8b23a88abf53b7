using System.CommandLine;
using Orca.Hosting.Experiments;
using Orca.Results;
using Orca.Results.Counts;

namespace Orca.Hosting.Commands;

/// <summary>The options that turn a run into an experiment. They mean the same for the orca command and for a program.</summary>
internal static class ExperimentOptions
{
    /// <summary>The command of the tool, and the first argument of a program, that starts a search.</summary>
    public const string Find = "find";

    public const string FindDescription =
        "Finds the highest throughput that the target sustains. The search overloads the target, at rates up to --max.";

    /// <summary>The same for a test for leaks.</summary>
    public const string Leaks = "leaks";

    public const string LeaksDescription = "Looks for a memory leak in the .NET service under test. It forces garbage collections there, "
        + "and pauses the service for two heap snapshots if it suspects a leak.";

    public static readonly CommandOption Against = new(
        "--against",
        "baseline",
        "Compare with a baseline: its URL, the folder of another checkout, or, with --service, a git revision such as main.")
    {
        IsPrivate = true,
    };

    public static readonly CommandOption Rounds = new("--rounds", "n", "How many runs of each build --against compares. A result about latency needs at least 4. Default: 5. With --count-work: 2, or 1 if Orca starts both.")
    {
        Check = CommandOption.Between(1, ComparisonExperiment.MostRounds, "isn't a number of rounds. Write 1 to 100."),
    };

    public static readonly CommandOption Within = new("--within", "share|time", "The smallest difference that matters in a comparison. Can be repeated, to set both. Default: 10% and 1ms.")
    {
        Check = text => Change(new(), text) is null ? "isn't a difference. Write a share such as 5%, or a time such as 2ms." : null,
    };

    public static readonly CommandOption Accept = new(
        "--accept", null, "Accept the counts that have risen: write their limits into a file beside the test, such as shop.accepted.txt.");

    public static readonly CommandOption AllowUnknownQueries = new(
        CountTerms.AllowOption, null, "If Orca can't count the queries, as with Dapper on SQLite, compare the other counts.");

    public static readonly CommandOption Until = new(
        "--until",
        "conditions",
        "The thresholds that a rate must meet, such as \"p99 < 200ms, errors < 0.1%\". Can be repeated. Default: the plan's thresholds. "
            + "If none limits latency, also p99 < 1s without think time.");
    public static readonly CommandOption Scenario = new("--scenario", "name", "The scenario to run, if the plan has several.");
    public static readonly CommandOption From = new("--from", "rate", "The first rate. Default: 10/s.") { Check = RunOptions.Rate.Check };
    public static readonly CommandOption Max = new("--max", "rate", "The rate that the search never exceeds. Default: 10,000/s.") { Check = RunOptions.Rate.Check };
    public static readonly CommandOption For = new("--for", "time", "How long each rate is measured. Orca confirms the result in a run that is 12 times as long. Default: 5s.") { Check = RunOptions.For.Check };

    public static readonly CommandOption Iterations =
        new("--iterations -n", "n", "The iterations of each scenario in a round. Default: enough to send 500 requests, or to last 10 s.")
        {
            Check = RunOptions.Iterations.Check,
        };

    public static readonly CommandOption Users =
        new("--users", "n", "How many virtual users share the iterations. Default: the scenario's users, or 4 if it has a rate.")
        {
            Check = RunOptions.Users.Check,
        };

    public static readonly CommandOption[] LeakRounds = [Iterations, Users];
    public static readonly CommandOption[] Counts = [Accept, AllowUnknownQueries];
    public static readonly CommandOption[] Comparison = [Against, Rounds, Within, .. Counts, .. ServiceOptions.Baseline];
    public static readonly CommandOption[] Search = [Until, Scenario, From, Max, For];

    private static Problem NoBaseline => new("'--against' names no baseline.")
    {
        Advice = "Write its address, such as http://localhost:5001/, or give 'orca run' the folder of a checkout that has the same test. "
            + "For a git revision, add --service with the project to build.",
    };

    /// <summary>Lists all options of a command. Any other than a search or a test for leaks is a run that may be a comparison.</summary>
    public static CommandOption[] List(string command) => command switch
    {
        Find => [.. Search, .. RunOptions.All.Except([.. RunOptions.Load, RunOptions.Scenario, RunOptions.Once])],
        Leaks =>
        [
            .. LeakRounds,
            .. RunOptions.All.Except([.. RunOptions.Load, .. RunOptions.Diagnosis, RunOptions.Once]),
            RunOptions.DiagnoseProcess,
            RunOptions.DiagnoseRedis,
        ],
        _ => [.. RunOptions.All, .. Comparison],
    };

    /// <summary>Checks that valid options fit each other, and the experiment that a program's code asks for.</summary>
    public static Problem? Check(ParseResult parsed, IExperiment? inCode, bool startsService) =>
        parsed.Get(Against) is { } baseline && !ComparisonExperiment.IsAddress(baseline) && !startsService ? NoBaseline
        : parsed.Has(Against) && parsed.Has(RunOptions.Once) ? new("'--once' runs one iteration, and '--against' many runs: use only one of them.")
        : !parsed.Has(Against) && inCode is not ComparisonExperiment && Array.Find(Comparison, parsed.Has) is { } stray ? new($"'{stray.Name}' is for a comparison: add --against with the baseline.")
        : null;

    /// <summary>Reads the experiment that valid options ask for, or null. They override a program's code.</summary>
    public static IExperiment? Read(ParseResult parsed, IExperiment? inCode, string? testFile = null)
    {
        if (parsed.CommandResult.Command.Name == Find)
        {
            return ReadSearch(parsed, inCode as CapacityExperiment);
        }

        if (parsed.CommandResult.Command.Name == Leaks
            || (inCode is LeakExperiment && !parsed.Has(RunOptions.Once) && !parsed.Has(Against)))
        {
            return ReadLeaks(parsed, inCode as LeakExperiment);
        }

        var comparison = inCode as ComparisonExperiment;
        var baseline = parsed.Get(Against) ?? comparison?.Baseline;
        var experiment = baseline is null ? inCode : ReadComparison(parsed, baseline, testFile, comparison);
        return parsed.Has(RunOptions.Once) ? null : experiment;
    }

    public static ComparisonExperiment ReadComparison(ParseResult parsed, string baseline, string? testFile, ComparisonExperiment? inCode = null) =>
        new(baseline,
            parsed.Get(Rounds) is { } rounds ? CommandOption.Read<int>(rounds) : inCode?.Rounds ?? CountRounds(parsed),
            ReadTolerance(parsed, inCode?.Tolerance))
        {
            HasGivenRounds = parsed.Has(Rounds) || inCode?.HasGivenRounds == true,
            TestFile = testFile,
            AcceptedFile = Path.ChangeExtension(Path.GetRelativePath(".", testFile ?? "orca"), ".accepted.txt"),
            Accepts = parsed.Has(Accept),
            AllowsUnknownQueries = parsed.Has(AllowUnknownQueries),
        };

    // The comparison of two checkouts leaves the option to their tests.
    private static int CountRounds(ParseResult parsed) => parsed.Tokens.Any(token => token.Value == RunOptions.CountWork.Name)
        ? ComparisonExperiment.DefaultRoundsOfCounts
        : ComparisonExperiment.DefaultRounds;

    public static Tolerance ReadTolerance(ParseResult parsed, Tolerance? inCode = null) => parsed.GetAll(Within).Aggregate(inCode ?? new(), (tolerance, text) => Change(tolerance, text)!);

    private static CapacityExperiment ReadSearch(ParseResult parsed, CapacityExperiment? search)
    {
        return new(
            parsed.Has(Until) ? string.Join(", ", parsed.GetAll(Until)) : search?.Until,
            parsed.Get(Scenario) ?? search?.Scenario,
            ReadRate(From) ?? search?.From,
            ReadRate(Max) ?? search?.Max,
            parsed.Get(For) is { } time ? CommandOption.Read<TimeSpan>(time) : search?.Length);

        decimal? ReadRate(CommandOption option) => ValueText.TryParseRate(parsed.Get(option) ?? "", out var rate, out _) ? rate : null;
    }

    // A program that calls FindLeaks has the options of a run.
    private static LeakExperiment ReadLeaks(ParseResult parsed, LeakExperiment? inCode) => new(
        (parsed.Get(Iterations) ?? parsed.Get(RunOptions.Iterations)) is { } count ? CommandOption.Read<long>(count) : inCode?.Iterations,
        (parsed.Get(Users) ?? parsed.Get(RunOptions.Users)) is { } users ? CommandOption.Read<int>(users) : inCode?.Users);

    private static Tolerance? Change(Tolerance tolerance, string text) => text.Trim() switch
    {
        [.. var number, '%'] when ValueText.TryParse(number, out decimal percent, out _) && percent >= 0 => tolerance with { Share = (double)(percent / 100) },
        [.., 's'] when DurationText.TryParse(text, out var time) && time >= TimeSpan.Zero => tolerance with { Time = time },
        _ => null,
    };
}
