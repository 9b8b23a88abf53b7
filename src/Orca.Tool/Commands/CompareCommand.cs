using System.CommandLine;
using Orca.Analysis.Comparing;
using Orca.Hosting.Commands;
using Orca.Hosting.Experiments;
using Orca.Results;
using Orca.Results.Counts;
using Orca.Results.Statistics;
using Orca.Tool.Reports;

namespace Orca.Tool.Commands;

/// <summary><c>orca compare</c>: compares stored runs.</summary>
internal sealed class CompareCommand : ToolCommand
{
    private readonly Argument<string> _baseline = new("baseline") { Description = "The runs of the baseline: a run's folder, a folder of runs, or a run ID. Separate several with commas." };
    private readonly Argument<string> _candidate = new("new") { Description = "The runs of the new build, written in the same way." };

    public CompareCommand()
        : base(
            "compare",
            "Says whether stored runs are slower than those of a baseline, or do more work, such as database queries. "
                + "To make the runs too, use 'orca run --against'.",
            "orca compare reports/main reports/branch",
            "orca compare 20260102-030405-a1b2,20260102-030505-c3d4 reports/branch --within 5% --json")
    {
        Arguments.Add(_baseline);
        Arguments.Add(_candidate);
        this.AddOptions(ExperimentOptions.Within, ExperimentOptions.AllowUnknownQueries);
        this.AddOptions(RunOptions.Out, RunOptions.Quiet, RunOptions.Open, RunOptions.Json);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var (output, options) = (new CommandOutput(parsed.Has(RunOptions.Json)), CommandHost.ReadOutputOptions(parsed));
        var shown = new ExperimentOutput(options, TimeProvider.System);
        if (!(await ReportList.ReadAsync(parsed.GetValue(_baseline)!, options.Out, ct).ConfigureAwait(false)).TryGet(out var baseline, out var problems)
            || !(await ReportList.ReadAsync(parsed.GetValue(_candidate)!, options.Out, ct).ConfigureAwait(false)).TryGet(out var candidate, out problems)
            || !shown.CreateFolder(candidate[0].Name, "compare").TryGet(out var folder, out problems))
        {
            return output.Problems(problems);
        }

        var earlier = Permutation.Suffices(baseline.Count, candidate.Count) ? [] : await ReportList.ReadEarlierAsync(baseline, candidate, ct).ConfigureAwait(false);
        if (CountTerms.FindQueryGap([.. baseline, .. candidate]) is null)
        {
            OptionUses.Warn(parsed, "these runs have no unknown queries", ExperimentOptions.AllowUnknownQueries);
        }

        var sides = new RunComparison([.. baseline], [.. candidate], ExperimentOptions.ReadTolerance(parsed));
        var terms = new CountTerms { AllowsUnknownQueries = parsed.Has(ExperimentOptions.AllowUnknownQueries) };
        var comparison = ComparisonJudge.Judge(sides, earlier, inTurn: false, terms);
        var result =
            await shown.FinishAsync(new ComparisonExperimentResult(comparison), folder, comparison.ExitCode).ConfigureAwait(false);
        result.WriteProblems();
        return CommandHost.Show(result, parsed, output).ExitCode;
    }
}
