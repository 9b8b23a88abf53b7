using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>The times of some requests, for thresholds such as <c>http.p95</c>. They mean what those of an endpoint do.</summary>
internal sealed class RequestTimes(int precision) : IMeasured<RequestTimes>
{
    /// <inheritdoc cref="EndpointMeasurement.Times"/>
    public Histogram Total = new(precision);

    /// <summary>The part of <see cref="Total"/> that failed.</summary>
    public Histogram NotOk = new(precision);

    /// <summary>One time for each request that isn't <see cref="Broken"/>.</summary>
    public Histogram FirstByte = new(precision);

    /// <inheritdoc cref="HttpMeasurement.Broken"/>
    public long Broken;

    public long Interrupted;

    public static FigureList<RequestTimes> Figures { get; } = new FigureList<RequestTimes>()
        .Histogram(2, static times => ref times.Total)
        .Histogram(3, static times => ref times.NotOk)
        .Histogram(4, static times => ref times.FirstByte)
        .Count(5, static times => ref times.Broken)
        .Count(6, static times => ref times.Interrupted);

    public static RequestTimes Create(int precision) => new(precision);

    public static RequestTimes Sum(IEnumerable<EndpointMeasurement> endpoints, int precision)
    {
        var sum = new RequestTimes(precision);
        foreach (var endpoint in endpoints)
        {
            sum.Total.Add(endpoint.Times);
            sum.NotOk.Add(endpoint.Http.NotOk);
            sum.FirstByte.Add(endpoint.Http.FirstByte);
            sum.Broken += endpoint.Http.Broken;
            sum.Interrupted += endpoint.Http.Cut;
        }

        return sum;
    }

    public void Record(in RequestMeasurement request)
    {
        Broken += request.Status == 0 ? 1 : 0;
        if (request.Failure?.Kind == HttpMeasurement.Interrupted)
        {
            Interrupted++;
            return;
        }

        Total.RecordIfKnown(request.Time);
        NotOk.RecordIfKnown(request.Failure is null ? -1 : request.Time);
        FirstByte.RecordIfKnown(request.Status == 0 ? -1 : request.FirstByte);
    }
}
