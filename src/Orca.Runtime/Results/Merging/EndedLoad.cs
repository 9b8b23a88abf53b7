using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results.Merging;

/// <summary>The merged measurements of a load that has ended, before the run has a verdict.</summary>
internal sealed record EndedLoad(RunPlan Plan, DateTimeOffset StartTime, RunEnding Ending, MeasuredWork Totals)
{
    /// <summary>Gets the intervals that closed during the load.</summary>
    public IReadOnlyList<RunInterval> Earlier { get; init; } = [];

    /// <summary>Gets the intervals that closed with its end. No sink has them yet.</summary>
    public List<RunInterval> Last { get; init; } = [];

    public IEnumerable<RunInterval> Intervals => Earlier.Concat(Last);

    public ScenarioMeasurement? FindScenario(string name) =>
        Totals.Measured.Where((_, index) => Plan.Scenarios[index].Name == name).FirstOrDefault();
}
