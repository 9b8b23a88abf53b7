using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>How much of some times passed while the drone was congested.</summary>
internal sealed class DelayMeasurement(int precision) : IMeasured<DelayMeasurement>
{
    /// <summary>The shortest delay that is kept. A saturated drone has one for each request, and nearly all are shorter.</summary>
    public const long Shortest = 1_000_000;

    /// <summary>The nanoseconds, of those that had at least a millisecond.</summary>
    public Histogram Times = new(precision);

    public static FigureList<DelayMeasurement> Figures { get; } = new FigureList<DelayMeasurement>()
        .Histogram(2, static delays => ref delays.Times);

    public static DelayMeasurement Create(int precision) => new(precision);

    public static void Record(ref DelayMeasurement? delays, long time, int precision)
    {
        if (time >= Shortest)
        {
            (delays ??= new(precision)).Times.Record(time);
        }
    }
}
