using Orca.Analysis.Comparing;
using Orca.Hosting.Leaders;
using Orca.Outputs.Console;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Findings;
using Orca.Results.Text;

namespace Orca.Hosting.Experiments;

/// <summary>Runs a baseline and a new build in turn, and shows how they compare.</summary>
/// <param name="Baseline">The baseline's address, the folder of its checkout, or its git revision.</param>
/// <param name="Rounds">How many runs of each side count.</param>
/// <param name="Tolerance">The smallest difference that matters.</param>
internal sealed record ComparisonExperiment(string Baseline, int Rounds, Tolerance Tolerance) : IExperiment
{
    public const int DefaultRounds = 5;

    /// <summary>Counts decide in one round, and a second shows whether the bytes are steady.</summary>
    public const int DefaultRoundsOfCounts = 2;
    public const int MostRounds = 100;

    private const string Uncounted = "uncounted";

    /// <summary>Gets whether the user has chosen the number of rounds.</summary>
    public bool HasGivenRounds { get; init; }

    /// <summary>Gets the file of the test, or null if it has none, as with a URL or a package.</summary>
    public string? TestFile { get; init; }

    /// <summary>Gets the path of the file of accepted rises, or null without a command line.</summary>
    public string? AcceptedFile { get; init; }

    /// <summary>Gets whether to add the rises that it finds to that file.</summary>
    public bool Accepts { get; init; }

    public bool AllowsUnknownQueries { get; init; }

    public bool HasAddress => IsAddress(Baseline);

    public static bool IsAddress(string text) => text.Contains("://", StringComparison.Ordinal) && Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Host.Length > 0;

    public Task<LoadTestResult> RunAsync(RunSpec spec, ITestSource? tests, Func<RunSpec, string, Task<LoadTestResult>> run, ExperimentOutput output)
    {
        var plan = spec.Plan;
        if (plan.Target is null)
        {
            return Task.FromResult(new LoadTestResult(ExitCode.BadInput, null, [new("The plan has no target to compare with the baseline.") { Advice = "Add --target with the address of the new build." }]));
        }

        var other = tests?.Retarget(spec, new(Baseline)) ?? spec with { Plan = plan with { Target = new(Baseline) } };
        output.WriteLine(Redaction.HideCredentials($"Comparing {plan.Target} with the baseline {Baseline}"));
        return RunAsync(plan.Name, plan.ExpectedDuration, new(new UrlSide(other, run), new UrlSide(spec, run)), output);
    }

    /// <summary>Runs all rounds. The first run is expected to take some time, and each later one as long as the last.</summary>
    public async Task<LoadTestResult> RunAsync(string name, TimeSpan expected, SidePair sides, ExperimentOutput output)
    {
        if (sides.Check() is { } unfit)
        {
            return new(ExitCode.BadInput, null, [unfit]);
        }

        if (!ReadTerms(sides.Difference?.Merged).TryGet(out var terms, out var problems)
            || !output.CreateFolder(name, "compare").TryGet(out var folder, out problems))
        {
            return new(ExitCode.BadInput, null, problems);
        }

        var rounds = new ComparisonRounds(Rounds, Tolerance, sides.Baseline.Restarts);
        int? stopped = null;
        while (rounds.Next is { } turn)
        {
            var (side, label) = turn.IsBaseline ? (sides.Baseline, "baseline") : (sides.Candidate, "new");
            var later = (2 * Rounds) + 1 - turn.Number;
            var title = $"{(turn.Round == 0 ? "warm-up" : $"{turn.Round} of {Rounds}"),-8} {label,-9}";
            var running = side.RunAsync(turn, Path.Combine(folder, turn.Round == 0 ? Uncounted : label));
            var result = await output.WatchAsync(title, new(expected * (later + 1)), running).ConfigureAwait(false);
            if (FindEarlyEnd(result, turn, sides) is { } ended)
            {
                return ended;
            }

            var flaw = result.Report is null ? null : rounds.FindFlaw(result.Report);
            if (flaw is not null)
            {
                MoveToUncounted(result, folder);
            }

            if (result.Report is not { Verdict: not Verdict.Aborted } report)
            {
                stopped = result.ExitCode;
                break;
            }

            rounds.Add(report);
            expected = output.LastDuration;
            output.WriteLine($"{title} {flaw ?? Describe(report)}", flaw is null ? new TimeLeft(expected * later) : default);
        }

        if (stopped is not null && !rounds.HasBothSides)
        {
            return output.GiveUp(folder, stopped.Value);
        }

        var (comparison, unsaved) = Conclude(rounds, sides, terms);
        var answer = new ComparisonExperimentResult(comparison);
        var finished = await output.FinishAsync(answer, folder, stopped ?? comparison.ExitCode).ConfigureAwait(false);
        return finished with { Comparison = comparison, Problems = [.. finished.Problems, .. unsaved] };
    }

    public Outcome<CountTerms> ReadTerms(MergedRises? merged = null)
    {
        AcceptedRises? accepted = null;
        return AcceptedFile is null || AcceptedRises.Read(AcceptedFile, merged).TryGet(out accepted, out var problems)
            ? new CountTerms { Accepted = accepted, AllowsUnknownQueries = AllowsUnknownQueries }
            : problems;
    }

    private (RunComparison Comparison, IEnumerable<Problem> Unsaved) Conclude(ComparisonRounds rounds, SidePair sides, CountTerms terms)
    {
        var comparison = sides.Explain(rounds.Conclude(terms));
        var rows = comparison.Work ?? [];
        if (!Accepts || rounds.Next is not null || comparison.Finding != Finding.MoreWork || rows.All(row => row.ToAccept is null))
        {
            return (comparison, []);
        }

        if (!terms.Accepted!.Add(rows).TryGet(out var accepted, out var problems))
        {
            return (comparison, problems);
        }

        comparison = sides.Explain(rounds.Conclude(terms with { Accepted = accepted }));
        return (comparison.Warn($"Orca has written the new limits into {accepted.Path}. Commit that file."), []);
    }

    private static LoadTestResult? FindEarlyEnd(LoadTestResult result, Turn turn, SidePair sides)
    {
        // Only a run shows which service the code of a checkout's test starts.
        if (sides.Check() is { } unfit)
        {
            return new(ExitCode.BadInput, null, [unfit]);
        }

        // Later runs would meet what a crash or a failed teardown has left behind.
        var (exitCode, of) = turn.IsBaseline ? (ExitCode.Invalid, "baseline") : (ExitCode.Failed, "new build");
        if (result.Problems.Any(problem => problem.Code == ProblemCode.ServiceExited))
        {
            return new(exitCode, null, result.Problems);
        }

        if (result.Report is not { Verdict: not Verdict.Aborted } report
            || report.Reasons.FirstOrDefault(reason => reason.Code == PartRules.TearDownFailed) is not { } unclean)
        {
            return null;
        }

        exitCode = report.Verdict == Verdict.Invalid ? ExitCode.Invalid : exitCode;
        return new(exitCode, null, [new($"The comparison ends after a run of the {of}: {unclean.Text}")]);
    }

    // Then 'orca compare' finds the same runs in the folders of both sides.
    private static void MoveToUncounted(LoadTestResult result, string folder)
    {
        if (result.Folder is { } stored)
        {
            var uncounted = Directory.CreateDirectory(Path.Combine(folder, Uncounted));
            Directory.Move(stored, Path.Combine(uncounted.FullName, Path.GetFileName(stored)));
        }
    }

    private static string Describe(RunReport report)
    {
        var (times, active) = report.Totals.Active is null ? (report.Totals.Response, "") : (report.Totals.Active, "active.");
        var failed = report.Scenarios.Max(scenario => Failures.Of(scenario).Worst.Share);
        return $"{active}p50 {Figures.Time(times?.P50),-8} {active}p99 {Figures.Time(times?.P99),-8} {Figures.Percent(failed)} failed";
    }
}
