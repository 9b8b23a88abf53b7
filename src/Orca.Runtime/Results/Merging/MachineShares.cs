using Orca.Measurement;

namespace Orca.Results.Merging;

/// <summary>The shares of a machine's CPU time that all programs and one drone have used, each 0 to 1.</summary>
internal readonly record struct MachineShares(double All, double Own)
{
    /// <summary>Returns null if the drone's system doesn't tell.</summary>
    public static MachineShares? Of(DroneHealth health) =>
        health.MachineShare is { } all ? new(all, health.Processor / health.MachineTotal) : null;

    /// <summary>Returns the mean in which the other has this weight, 0 to 1.</summary>
    public MachineShares Blend(MachineShares other, double weight) =>
        new(double.Lerp(All, other.All, weight), double.Lerp(Own, other.Own, weight));
}
