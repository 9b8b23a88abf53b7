using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results.Merging;

/// <summary>The work in the intervals of earlier leaders. It is subtracted from the next interval, so that no work is in two intervals.</summary>
/// <remarks>
/// Usually, an interval's work is the difference between two snapshots of each drone. A leader that took over only has the later snapshot,
/// so it subtracts the merged intervals from the merged snapshots instead. The result is exact, because counts, sums, and buckets are.
/// </remarks>
internal sealed class RestoredWork(RunPlan plan)
{
    private MeasuredWork _unmatched = new(plan);

    /// <summary>The restored work that hasn't been found in any snapshot yet.</summary>
    public MeasuredWork Unmatched => _unmatched;

    public void Add(MeasuredWork work) => _unmatched.Add(work);

    /// <summary>Subtracts the restored work. What belongs to drones that haven't reported yet is kept, and subtracted later.</summary>
    public MeasuredWork SubtractFrom(MeasuredWork work)
    {
        var measured = ImmutableArray.CreateBuilder<ScenarioMeasurement>(work.Measured.Length);
        var warmUp = ImmutableArray.CreateBuilder<ScenarioMeasurement>(work.Measured.Length);
        var unmatched = (Measured: ImmutableArray.CreateBuilder<ScenarioMeasurement>(work.Measured.Length), WarmUp: ImmutableArray.CreateBuilder<ScenarioMeasurement>(work.Measured.Length));
        for (var i = 0; i < work.Measured.Length; i++)
        {
            measured.Add(work.Measured[i].Since(_unmatched.Measured[i]));
            warmUp.Add(work.WarmUp[i].Since(_unmatched.WarmUp[i]));
            unmatched.Measured.Add(SubtractMatched(_unmatched.Measured[i], work.Measured[i]));
            unmatched.WarmUp.Add(SubtractMatched(_unmatched.WarmUp[i], work.WarmUp[i]));
        }

        var locations = LocationWork.Except(work.Locations, _unmatched.Locations);
        _unmatched = new(plan, unmatched.Measured.MoveToImmutable(), unmatched.WarmUp.MoveToImmutable())
        {
            Locations = LocationWork.Except(_unmatched.Locations, work.Locations),
        };
        return new(plan, measured.MoveToImmutable(), warmUp.MoveToImmutable()) { Locations = locations };
    }

    private static ScenarioMeasurement SubtractMatched(ScenarioMeasurement unmatched, ScenarioMeasurement work)
    {
        var left = unmatched.Since(work);
        foreach (var (name, metric) in left.Metrics)
        {
            // A counter can decrease, so it was subtracted completely.
            if (metric.Kind == MetricKind.Counter && work.Metrics.GetValueOrDefault(name) is { Kind: MetricKind.Counter })
            {
                metric.Count = 0;
            }
        }

        return left;
    }
}
