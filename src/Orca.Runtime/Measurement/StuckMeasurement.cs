using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>The users that were stuck in one step: they made no progress until they were canceled or timed out.</summary>
internal sealed class StuckMeasurement(int precision) : IMeasured<StuckMeasurement>
{
    /// <summary>The run time at which each silence began, in milliseconds.</summary>
    public Histogram Since = new(precision);

    /// <summary>How long waits in this step usually lasted before each silence, in nanoseconds.</summary>
    public Histogram UsualWait = new(precision);

    /// <summary>The time for which the plan wanted the stuck users of <c>users</c> stages.</summary>
    public long UserTicks;

    /// <summary>The users of <c>users</c> stages that were stuck when the last of these stages ended.</summary>
    public long AtEnd;

    /// <summary>The iterations of other stages that were canceled while stuck.</summary>
    public long Canceled;

    public static FigureList<StuckMeasurement> Figures { get; } = new FigureList<StuckMeasurement>()
        .Histogram(2, static stuck => ref stuck.Since)
        .Histogram(3, static stuck => ref stuck.UsualWait)
        .Count(4, static stuck => ref stuck.UserTicks, Wire.SnapshotReader.MostTicks)
        .Count(5, static stuck => ref stuck.AtEnd)
        .Count(6, static stuck => ref stuck.Canceled);

    public static StuckMeasurement Create(int precision) => new(precision);
}
