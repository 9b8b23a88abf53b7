using Orca.Plans;

namespace Orca;

/// <content>One total for several scenarios, and their order.</content>
public sealed partial class LoadTest
{
    /// <summary>Sets the total load, which the scenarios with a <see cref="Load.Weight"/> share exactly.</summary>
    /// <param name="stages">The stages, one after the other.</param>
    public LoadTest Workload(params LoadStage[] stages)
    {
        ArgumentNullException.ThrowIfNull(stages);
        return Plan(plan => plan.Workload(stages));
    }

    /// <summary>Lets the scenario or workload that was added last start when another has ended on all drones.</summary>
    /// <param name="scenario">The other scenario, or <c>workload</c>. If it breaks a limit on errors, the run ends and fails.</param>
    public LoadTest StartAfter(string scenario)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        return Plan(plan => plan.StartAfter(scenario));
    }

    /// <summary>Lets the scenario or workload that was added last start some time after the run.</summary>
    /// <param name="delay">The time.</param>
    public LoadTest StartAfter(TimeSpan delay) => StartAfter(DurationText.Format(delay));
}
