using System.Globalization;
using Orca.Measurement.Histograms;
using Orca.Measurement.Wire;

namespace Orca.Measurement;

/// <summary>The iterations that were due in one stage of a load, and the requests that began in it.</summary>
internal sealed class StageMeasurement(int precision) : IMeasured<StageMeasurement>
{
    public Histogram Response = new(precision);

    /// <summary>The response times of the iterations that had think time.</summary>
    public Histogram WithThinking = new(precision);

    /// <summary>The same iterations without their think time.</summary>
    public Histogram WithoutThinking = new(precision);

    public long Failed;

    public long TimedOut;

    public long Interrupted;

    public long Requests;

    public long FailedRequests;

    /// <summary>The work that was done during the stage, whenever it was due, in millionths of iterations.</summary>
    public long Done;

    /// <summary>The arrivals that would have ended after the stage even without their think time.</summary>
    public long Overdue;

    /// <summary>The run time at which the last iteration ended, in ticks.</summary>
    public long LastEnd;

    /// <summary>The requests, or null if no threshold needs their times.</summary>
    public RequestTimes? RequestTimes;

    public static FigureList<StageMeasurement> Figures { get; } = new FigureList<StageMeasurement>()
        .Histogram(2, static stage => ref stage.Response)
        .Histogram(3, static stage => ref stage.WithThinking)
        .Histogram(4, static stage => ref stage.WithoutThinking)
        .Count(5, static stage => ref stage.Failed)
        .Count(6, static stage => ref stage.TimedOut)
        .Count(7, static stage => ref stage.Interrupted)
        .Count(8, static stage => ref stage.Requests)
        .Count(9, static stage => ref stage.FailedRequests)
        .Count(10, static stage => ref stage.Done, long.MaxValue)
        .Count(11, static stage => ref stage.Overdue)
        .Highest(12, static stage => ref stage.LastEnd, SnapshotReader.MostTicks)
        .Part(20, static stage => ref stage.RequestTimes);

    public Histogram Active() => Response.Since(WithThinking).Plus(WithoutThinking);

    public static StageMeasurement Create(int precision) => new(precision);

    public static string KeyOf(int period) => period.ToString(CultureInfo.InvariantCulture);
}
