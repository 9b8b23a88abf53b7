using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results.Merging;

/// <summary>Adds up measurements for each scenario, separately for the warm-up and the time after it.</summary>
internal sealed class MeasuredWork
{
    private readonly RunPlan _plan;

    public MeasuredWork(RunPlan plan)
    {
        _plan = plan;
        Measured = [.. plan.Scenarios.Select(_ => new ScenarioMeasurement(plan.Precision))];
        WarmUp = [.. plan.Scenarios.Select(_ => new ScenarioMeasurement(plan.Precision))];
    }

    /// <summary>Creates work from existing measurements, in the order of the plan's scenarios.</summary>
    public MeasuredWork(RunPlan plan, ImmutableArray<ScenarioMeasurement> measured, ImmutableArray<ScenarioMeasurement> warmUp) =>
        (_plan, Measured, WarmUp, IsEmpty) = (plan, measured, warmUp, measured.Concat(warmUp).All(set => set.IsEmpty));

    public ImmutableArray<ScenarioMeasurement> Measured { get; }

    public ImmutableArray<ScenarioMeasurement> WarmUp { get; }

    /// <summary>Gets or sets each location's part of an interval's work. Adding snapshots doesn't change it.</summary>
    public ImmutableArray<LocationWork> Locations { get; set; } = [];

    public bool IsEmpty { get; private set; } = true;

    public IntervalDetail ToDetail() => new(Measured, WarmUp) { Locations = Locations };

    /// <summary>Adds all work of a snapshot.</summary>
    public void Add(Snapshot snapshot) => Add(null, snapshot);

    /// <summary>Adds the work between two snapshots of the same life.</summary>
    public void Add(Snapshot? earlier, Snapshot later)
    {
        for (var i = 0; i < Measured.Length; i++)
        {
            var now = FindScenario(later, i);
            if (now is null)
            {
                continue;
            }

            IsEmpty = false;
            var before = earlier is null ? null : FindScenario(earlier, i);
            Measured[i].AddSince(now.Measured, before?.Measured);
            if (_plan.WarmUp > TimeSpan.Zero)
            {
                WarmUp[i].AddSince(now.WarmUp, before?.WarmUp);
            }
        }
    }

    public void Add(MeasuredWork other)
    {
        IsEmpty &= other.IsEmpty;
        Locations = LocationWork.Sum([.. Locations, .. other.Locations]);
        for (var i = 0; i < Measured.Length; i++)
        {
            Measured[i].Add(other.Measured[i]);
            WarmUp[i].Add(other.WarmUp[i]);
        }
    }

    /// <summary>Finds a scenario of the plan in a snapshot, or returns null.</summary>
    public ScenarioSnapshot? FindScenario(Snapshot snapshot, int index)
    {
        var name = _plan.Scenarios[index].Name;
        if (index < snapshot.Scenarios.Length && snapshot.Scenarios[index].Name == name)
        {
            return snapshot.Scenarios[index];
        }

        return snapshot.Scenarios.FirstOrDefault(scenario => scenario.Name == name);
    }
}
