using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>The requests that one thread has recorded for one step or endpoint. Errors and statuses are kept by number.</summary>
internal sealed class HttpShard(int precision) : HttpMeasurement(precision)
{
    private Histogram?[] _timings = [];

    /// <summary>Gets an endpoint's durations from <c>Server-Timing</c>, by the number of their name.</summary>
    public ReadOnlySpan<Histogram?> Timings => Volatile.Read(ref _timings);

    public CountsByNumber StatusCodes { get; } = new();

    public CountsByNumber GrpcCodes { get; } = new();

    public CountsByNumber ErrorKinds { get; } = new();

    public void Record(in RequestMeasurement request)
    {
        Requests++;
        Resent += request.IsResent ? 1 : 0;
        BytesSent += request.BytesSent;
        if (request.Status == 0)
        {
            Broken++;
            return;
        }

        BytesReceived += request.BytesReceived;
        BytesDecompressed += request.BytesDecompressed;
        StatusCodes.Count(request.Status);
        if (request.GrpcStatus is { } code)
        {
            GrpcCodes.Count(GrpcStatus.Normalize(code));
        }

        FirstByte.RecordIfKnown(request.FirstByte);
        Total.RecordIfKnown(request.Total);
        Waited.RecordIfKnown(request.Waited);
        ByKernel += request.IsByKernel ? 1 : 0;
    }

    public Histogram Timing(int name) =>
        (name < _timings.Length ? _timings[name] : null) ?? PartShard.Put(ref _timings, name, new(Total.Precision));

    /// <inheritdoc cref="PartShard.MoveValuesTo"/>
    public void MoveValuesTo(HttpShard to)
    {
        Figures.MoveValues(this, to, Total.Precision);
        PartShard.Each(Timings, (times, name) => times.MoveTo(to.Timing(name)));
    }

    /// <summary>Records what only endpoints have: the phases, and a time for the requests that broke or weren't read.</summary>
    public void RecordPhases(in RequestMeasurement request)
    {
        var headers = Math.Max(0, request.FirstByte >= 0 ? request.FirstByte : request.Total);
        var connecting = Math.Clamp(request.Connecting, 0, headers);
        ConnectingMicroseconds += Microseconds(connecting);
        WaitingMicroseconds += Microseconds(headers - connecting);
        DownloadMicroseconds += Microseconds(Math.Max(0, request.Total - headers));
        if (request is { Failure.Kind: not Interrupted })
        {
            NotOk.RecordIfKnown(request.Time);
        }

        if (request.Total < 0 || request is { Status: 0, Failure: null or { Kind: not Interrupted } })
        {
            Total.RecordIfKnown(request.Time);
        }

        Unread += request.IsUnread ? 1 : 0;

        static long Microseconds(long nanoseconds) => (nanoseconds + 500) / 1_000;
    }
}
