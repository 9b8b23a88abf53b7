using Orca.Plans;
using Orca.Results;

namespace Orca.Hosting.Experiments;

/// <summary>Runs the scenarios that an experiment's load follows, once for all its runs.</summary>
internal static class Preparation
{
    /// <summary>Returns the result that ends the experiment, or null after it has handed the report of a pass over.</summary>
    public static async Task<LoadTestResult?> RunAsync(
        RunSpec spec, Func<RunSpec, string, Task<LoadTestResult>> run, ExperimentOutput output, string folder, Action<RunReport> passed)
    {
        var names = string.Join(", ", spec.Plan.Scenarios.Select(scenario => $"'{scenario.Name}'"));
        output.WriteLine($"Running {names} once, before the rest");
        var result = await run(spec, Path.Combine(folder, "before")).ConfigureAwait(false);
        switch (result.Report)
        {
            case null:
                return output.GiveUp(folder, result.ExitCode);
            case { Verdict: Verdict.Passed } report:
                passed(report);
                return null;
            case var report:
                return new(result.ExitCode, null, [new($"{names} didn't pass. {report.Sentence}")]);
        }
    }
}
