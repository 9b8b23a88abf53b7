using System.Collections.Immutable;
using Orca.Results;
using Orca.Results.Text;

namespace Orca;

/// <summary>The result of a load test, which <c>RunAsync</c> returns.</summary>
/// <param name="ExitCode">The exit code for the process, see <see cref="Orca.ExitCode"/>.</param>
/// <param name="Report">
/// The report, as in <c>report.json</c>. It's <see langword="null"/> if the run didn't start, or if the test called <c>Against</c>,
/// <c>Find</c>, or <c>FindLeaks</c>, which make several runs.
/// </param>
/// <param name="Problems">What prevented the run, or failed besides the load. Empty if nothing did.</param>
public sealed record LoadTestResult(int ExitCode, RunReport? Report, ImmutableArray<Problem> Problems)
{
    /// <summary>Gets the comparison with a baseline, or <see langword="null"/> if none was asked for.</summary>
    public RunComparison? Comparison { get; init; }

    /// <summary>Gets the result of a search for the highest rate, or <see langword="null"/> if none was asked for.</summary>
    public CapacityReport? Capacity { get; init; }

    /// <summary>Gets the result of a test for leaks, or <see langword="null"/> if none was asked for.</summary>
    public LeakReport? Leaks { get; init; }

    /// <summary>Gets the folder with <c>report.html</c> and <c>summary.md</c>, or <see langword="null"/>.</summary>
    public string? Folder { get => field ?? Report?.Folder; internal init; }

    /// <summary>Gets whether this isn't the run's end: this host has stopped, or lost the run. Ask another one for its ID.</summary>
    public bool IsLedElsewhere { get; init; }

    /// <summary>Gets the answer of a series, ready to be shown.</summary>
    internal Analysis.Experiments.ExperimentResult? Experiment { get; init; }

    /// <summary>Gets the figures of a step, by its name (<c>home</c>) or its scenario and name (<c>browse/home</c>).</summary>
    /// <param name="name">The name.</param>
    /// <exception cref="KeyNotFoundException">The step never ran, or several scenarios have one with this name. The message lists the steps.</exception>
    public StepStatistics Step(string name)
    {
        var steps = (Report?.Scenarios ?? []).SelectMany(scenario => scenario.Measured.Steps.Select(step => (Path: $"{scenario.Name}/{step.Name}", Step: step))).ToList();
        return steps.Where(step => step.Path == name || step.Step.Name == name).ToList() is [var only]
            ? only.Step
            : throw new KeyNotFoundException($"The load test has no step '{name}', or several; it has {(steps.Count == 0 ? "none" : string.Join(", ", steps.Select(step => $"'{step.Path}'")))}.");
    }

    /// <summary>Writes the problems to standard error, except the one that the report begins with.</summary>
    internal void WriteProblems()
    {
        foreach (var problem in Problems.Skip(Report is { StartTime: null } ? 1 : 0))
        {
            Console.Error.WriteLine(problem.ToString());
        }
    }

    /// <summary>Sets the exit code of the process. A run that passed keeps that of an earlier run.</summary>
    internal void SetExitCode()
    {
        if (ExitCode != Orca.ExitCode.Passed)
        {
            Environment.ExitCode = ExitCode;
        }
    }

    /// <summary>Throws if the load test didn't pass, which fails a test in xunit, NUnit, or MSTest. The message says why.</summary>
    /// <returns>This result.</returns>
    /// <exception cref="LoadTestFailedException">The load test didn't pass.</exception>
    public LoadTestResult EnsurePassed() => ExitCode == Orca.ExitCode.Passed
        ? this
        : throw new LoadTestFailedException(string.Join(Environment.NewLine, [
            .. Report is null ? [Experiment?.Sentence ?? "The load test didn't start."] : DiagnosisText.Headlines(Report),
            .. Report?.FurtherReasons.Select(reason => reason.Text) ?? [],
            .. Capacity is null && Leaks is null ? DiagnosisText.Remarks(Report) : Experiment!.Notes,
            .. Problems.Select(problem => problem.ToString()),
            .. Folder is { } folder ? [$"Report: {Path.Combine(folder, "report.html")}"] : Array.Empty<string>()]));
}
