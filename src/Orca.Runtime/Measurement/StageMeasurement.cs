using System.Globalization;
using Orca.Measurement.Histograms;
using Orca.Measurement.Wire;

namespace Orca.Measurement;

/// <summary>The iterations that were due in one stage of a load, and the requests that began in it.</summary>
internal class StageMeasurement(int precision) : IMeasured<StageMeasurement>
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
        .Part(20, static stage => ref stage.RequestTimes)
        .Parts(21, static stage => stage.Steps, inSeries: false)
        .Parts(22, static stage => stage.Endpoints, inSeries: false);

    /// <summary>The steps that began in the stage, as far as a threshold on it needs them.</summary>
    public Dictionary<string, StagePart> Steps { get; } = new(StringComparer.Ordinal);

    /// <summary>The same for endpoints.</summary>
    public Dictionary<string, StagePart> Endpoints { get; } = new(StringComparer.Ordinal);

    public Histogram Active() => Response.Since(WithThinking).Plus(WithoutThinking);

    public static StageMeasurement Create(int precision) => new(precision);

    public static string KeyOf(int period) => period.ToString(CultureInfo.InvariantCulture);
}

/// <summary>One step or endpoint in one stage.</summary>
internal sealed class StagePart(int precision) : IMeasured<StagePart>
{
    public Histogram Times = new(precision);

    public long Failed;

    public long Interrupted;

    /// <summary>The requests. Like the next two figures, it is only measured for a threshold such as <c>http.p95</c>.</summary>
    public long Requests;

    public long FailedRequests;

    public RequestTimes? RequestTimes;

    public static FigureList<StagePart> Figures { get; } = new FigureList<StagePart>()
        .Histogram(2, static part => ref part.Times)
        .Count(3, static part => ref part.Failed)
        .Count(4, static part => ref part.Interrupted)
        .Count(5, static part => ref part.Requests)
        .Count(6, static part => ref part.FailedRequests)
        .Part(7, static part => ref part.RequestTimes);

    public static StagePart Create(int precision) => new(precision);

    public void AddRequest(in RequestMeasurement request, bool hasFailed)
    {
        Requests++;
        FailedRequests += hasFailed ? 1 : 0;
        (RequestTimes ??= new(Times.Precision)).Record(request);
    }
}

/// <summary>What one thread has recorded for one stage. Steps and endpoints are kept by number.</summary>
internal sealed class StageShard(int precision) : StageMeasurement(precision)
{
    private StagePart?[] _steps = [];
    private StagePart?[] _endpoints = [];

    public ReadOnlySpan<StagePart?> StepShards => Volatile.Read(ref _steps);

    public ReadOnlySpan<StagePart?> EndpointShards => Volatile.Read(ref _endpoints);

    public StagePart Step(int number) => GetOrAdd(ref _steps, number);

    public StagePart Endpoint(int number) => GetOrAdd(ref _endpoints, number);

    public void MoveValuesTo(StageShard to)
    {
        Figures.MoveValues(this, to, Response.Precision);
        PartShard.Each(StepShards, (step, number) => StagePart.Figures.MoveValues(step, to.Step(number), Response.Precision));
        PartShard.Each(EndpointShards, (one, number) => StagePart.Figures.MoveValues(one, to.Endpoint(number), Response.Precision));
    }

    private StagePart GetOrAdd(ref StagePart?[] parts, int number) =>
        ((uint)number < (uint)parts.Length ? parts[number] : null) ?? PartShard.Put(ref parts, number, new(Response.Precision));
}
