using Orca.Hosting.Leaders;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Comparing;
using Orca.Results.Console;

namespace Orca.Hosting.Series;

/// <summary>Runs a baseline and a new build in turn, A B B A, so that whatever changes on the machine affects both.</summary>
/// <param name="Baseline">The baseline's address, or the folder of its checkout.</param>
/// <param name="Rounds">How many runs of each side count.</param>
/// <param name="Tolerance">The smallest difference that matters.</param>
internal sealed record ComparisonSeries(string Baseline, int Rounds, Tolerance Tolerance) : IRunSeries
{
    public const int DefaultRounds = 5;
    public const int MostRounds = 100;

    private const int MostTries = 3;
    private const string Uncounted = "uncounted";

    /// <summary>Runs one side with its feeds at some positions, and stores its report below a folder.</summary>
    public delegate Task<LoadTestResult> RunSide(bool isBaseline, FeedPositions rows, string folder);

    public static bool IsAddress(string text) => text.Contains("://", StringComparison.Ordinal) && Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Host.Length > 0;

    public Task<LoadTestResult> RunAsync(RunPlan plan, ITestSource? tests, Func<RunPlan, string, Task<LoadTestResult>> run, SeriesOutput output)
    {
        if (plan.Target is null)
        {
            return Task.FromResult(new LoadTestResult(ExitCode.BadInput, null, [new("The plan has no target to compare with the baseline.") { Advice = "Add --target with the address of the new build." }]));
        }

        var other = tests?.Retarget(plan, new(Baseline)) ?? plan with { Target = new(Baseline) };
        output.WriteLine(Redaction.HideCredentials($"Comparing {plan.Target} with the baseline {Baseline}"));
        return RunAsync(plan.Name, plan.Duration, (isBaseline, rows, folder) => run(rows.AddTo(isBaseline ? other : plan), folder), output);
    }

    /// <summary>Runs all rounds. Round 0 doesn't count: it warms up both sides, and shows early if they can't be compared.</summary>
    public async Task<LoadTestResult> RunAsync(string name, TimeSpan expected, RunSide run, SeriesOutput output)
    {
        if (!output.CreateFolder(name, "compare").TryGet(out var folder, out var problems))
        {
            return new(ExitCode.BadInput, null, problems);
        }

        List<(Turn Turn, RunReport Report)> done = [];
        var rows = new SeriesRows();
        var (stopped, obstacle) = ((int?)null, (string?)null);
        while (done.Count < 2 * (Rounds + 1) && stopped is null && obstacle is null)
        {
            var turn = new Turn(done.Count, Rounds);
            expected = done.Count == 0 ? expected : output.LastDuration;
            var result = await TakeTurnAsync(turn, folder, expected, rows, run, output).ConfigureAwait(false);
            if (result.Report is { Verdict: not Verdict.Aborted } report)
            {
                done.Add((turn, report));
                obstacle = Comparability.FindDifference(done[0].Report, report)
                    ?? (turn.Round > 0 ? Comparability.FindFlaw(report) : null)
                    ?? (turn.IsBaseline ? Comparability.FindBrokenBaseline([report]) : null);
            }
            else
            {
                stopped = result.ExitCode;
            }
        }

        var isBaseline = done.Where(one => one.Turn.Round > 0).ToLookup(one => one.Turn.IsBaseline, one => one.Report);
        if (stopped is not null && isBaseline.Count < 2)
        {
            return output.GiveUp(folder, stopped.Value);
        }

        var sides = new RunComparison([.. isBaseline[true]], [.. isBaseline[false]], Tolerance);
        var comparison = obstacle is null ? ComparisonJudge.Judge(sides, earlier: []) : ComparisonJudge.Refuse(sides, obstacle);
        comparison = stopped is null ? comparison : comparison with { Notes = [$"The comparison ended early, after {isBaseline.Sum(side => side.Count())} of {2 * Rounds} runs.", .. comparison.Notes] };
        return await output.FinishAsync(new ComparisonAnswer(comparison), folder, stopped ?? comparison.ExitCode).ConfigureAwait(false) with { Comparison = comparison };
    }

    // Repeats a run that says nothing about its target.
    private static async Task<LoadTestResult> TakeTurnAsync(Turn turn, string folder, TimeSpan expected, SeriesRows rows, RunSide run, SeriesOutput output)
    {
        for (var tries = 1; ; tries++)
        {
            if (turn.BeginsRound || tries > 1)
            {
                rows.BeginRound();
            }

            var running = run(turn.IsBaseline, rows.Next, Path.Combine(folder, turn.Round == 0 ? Uncounted : turn.Side));
            var result = await output.WatchAsync(turn.Title, expected * (turn.Later + 1), running).ConfigureAwait(false);
            var flaw = turn.Round > 0 && result.Report is not null ? Comparability.FindFlaw(result.Report) : null;
            if (flaw is not null && result.Folder is { } stored)
            {
                // Then 'orca compare' finds the same runs in the folders of both sides.
                Directory.Move(stored, Path.Combine(folder, Uncounted, Path.GetFileName(stored)));
            }

            if (result.Report is not { Verdict: not Verdict.Aborted } report)
            {
                return result;
            }

            rows.Add(report);
            var (times, failed) = (report.Totals.Response, report.Scenarios.Max(scenario => Failures.Of(scenario).Worst.Share));
            output.WriteLine($"{turn.Title} {flaw ?? $"p50 {Figures.Time(times?.P50),-8} p99 {Figures.Time(times?.P99),-8} {Figures.Percent(failed)} failed"}", flaw is null ? output.LastDuration * turn.Later : default);
            if (flaw is null || tries == MostTries)
            {
                return result;
            }
        }
    }

    private readonly record struct Turn(int Number, int Rounds)
    {
        public int Round => Number / 2;

        public bool BeginsRound => Number % 2 == 0;

        public bool IsBaseline => Number % 4 is 0 or 3;

        public int Later => (2 * Rounds) + 1 - Number;

        public string Side => IsBaseline ? "baseline" : "new";

        public string Title => $"{(Round == 0 ? "warm-up" : $"{Round} of {Rounds}"),-8} {Side,-9}";
    }
}
