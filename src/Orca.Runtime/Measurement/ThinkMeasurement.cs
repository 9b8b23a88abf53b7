using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>
/// The times of the iterations that had think time. Those of all others are their active times too, and cost nothing more.
/// </summary>
internal sealed class ThinkMeasurement(int precision) : IMeasured<ThinkMeasurement>
{
    public Histogram ResponseOk = new(precision);

    public Histogram ResponseFailed = new(precision);

    /// <summary>The response times without the time in which the user only thought.</summary>
    public Histogram ActiveOk = new(precision);

    public Histogram ActiveFailed = new(precision);

    public static FigureList<ThinkMeasurement> Figures { get; } = new FigureList<ThinkMeasurement>()
        .Histogram(2, static think => ref think.ResponseOk)
        .Histogram(3, static think => ref think.ResponseFailed)
        .Histogram(4, static think => ref think.ActiveOk)
        .Histogram(5, static think => ref think.ActiveFailed);

    public static ThinkMeasurement Create(int precision) => new(precision);
}
