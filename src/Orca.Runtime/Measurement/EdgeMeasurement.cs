using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>
/// The work that crosses the start or the end of the measured time. With it, a count and its time cover the same period.
/// </summary>
internal sealed class EdgeMeasurement(int precision) : IMeasured<EdgeMeasurement>
{
    /// <summary>Parts of iterations are counted in millionths.</summary>
    public const double Whole = 1e6;

    /// <summary>Closed load: the parts of the warm-up's iterations that lie after it.</summary>
    public long IterationsCarried;

    /// <summary>Closed load: the parts of iterations that lie after their user's time.</summary>
    public long IterationsOver;

    /// <summary>Closed load: the same parts of the steps, requests, and metrics of those iterations.</summary>
    public long EventsOver;

    /// <summary>Open load: how long after the end arrivals finished, without their think time, in nanoseconds.</summary>
    public Histogram Overdue = new(precision);

    /// <summary>Open load: the arrivals that were interrupted after the end, also without their think time.</summary>
    public long OverdueCut;

    /// <summary>Fixed iterations: the run times at which the last ones ended, in microseconds.</summary>
    public Histogram LastEnds = new(precision);

    /// <summary>Users stages: the active times of interrupted iterations.</summary>
    public Histogram CutTimes = new(precision);

    /// <summary>Users stages: how much of the measured user time those iterations took.</summary>
    public long CutTicks;

    public static FigureList<EdgeMeasurement> Figures { get; } = new FigureList<EdgeMeasurement>()
        .Count(2, static edges => ref edges.IterationsCarried)
        .Count(3, static edges => ref edges.IterationsOver)
        .Count(4, static edges => ref edges.EventsOver)
        .Histogram(5, static edges => ref edges.Overdue)
        .Count(6, static edges => ref edges.OverdueCut)
        .Parts(7, static edges => edges.Backlogs)
        .Histogram(8, static edges => ref edges.LastEnds)
        .Histogram(9, static edges => ref edges.CutTimes)
        .Count(10, static edges => ref edges.CutTicks, Wire.SnapshotReader.MostTicks);

    /// <summary>Open load: the backlog of the iterations, and of each step, endpoint, and metric, by <see cref="KeyOf"/>.</summary>
    public Dictionary<string, Backlog> Backlogs { get; } = new(StringComparer.Ordinal);

    public static EdgeMeasurement Create(int precision) => new(precision);

    public static string KeyOf(Counted kind, string name) => $"{(int)kind}{name}";
}

/// <summary>What has a rate. Snapshots contain the numbers.</summary>
internal enum Counted
{
    Iterations = 0,
    Step = 1,
    Endpoint = 2,
    Metric = 3,
}

/// <summary>
/// The work of arrivals that wasn't finished at an edge of the measured time, and wouldn't have been without think time.
/// </summary>
internal sealed class Backlog : IMeasured<Backlog>
{
    public long AtStart;

    public long AtEnd;

    /// <summary>What arrivals of the warm-up began after it, which counts as measured.</summary>
    public long Carried;

    public static FigureList<Backlog> Figures { get; } = new FigureList<Backlog>()
        .Count(2, static backlog => ref backlog.AtStart)
        .Count(3, static backlog => ref backlog.AtEnd)
        .Count(4, static backlog => ref backlog.Carried);

    public static Backlog Create(int precision) => new();
}
