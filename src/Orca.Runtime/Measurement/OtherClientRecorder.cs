using System.Collections.Concurrent;

namespace Orca.Measurement;

/// <summary>Records the requests of other clients to other hosts than the target, by endpoint. Thread-safe.</summary>
/// <remarks>
/// A lock for each endpoint costs little beside such a request, and keeps these figures out of the shards of all other tests.
/// </remarks>
internal sealed class OtherClientRecorder(int precision, NameTable errorKinds, Func<string, string> mask, Func<string, string> maskName)
{
    private readonly ConcurrentDictionary<(MeasuredPart Part, int Endpoint), Row> _rows = [];
    private readonly ErrorSamples _samples = new(mask);

    public EndpointTable Endpoints { get; } = new(maskName);

    public void Record(MeasuredPart part, in RequestMeasurement request)
    {
        var kind = request.Failure is null ? -1 : errorKinds.NumberOf(request.Failure.Kind);
        if (request.Failure is { } failure)
        {
            _samples.OfferRequest(part, request.Endpoint, kind, failure);
        }

        var row = _rows.GetOrAdd((part, request.Endpoint), static (_, precision) => new(precision), precision);
        lock (row.Lock)
        {
            row.Record(request, kind);
        }
    }

    public void AddTo(ScenarioMeasurement set, MeasuredPart part)
    {
        foreach (var ((_, endpoint), row) in _rows.Where(row => row.Key.Part == part))
        {
            var sum = set.OtherClients.GetOrAdd(Endpoints.NameOf(endpoint), () => new(precision));
            lock (row.Lock)
            {
                EndpointMeasurement.Figures.AddSince(sum, row.Measured, null, precision);
                foreach (var (kind, count) in row.Errors)
                {
                    var facts = _samples.Find(part, endpoint, kind);
                    sum.Http.Errors.GetOrAdd(errorKinds.NameOf(kind), () => new(0, facts.Text) { Facts = facts }).Count += count;
                }
            }
        }
    }

    private sealed class Row(int precision)
    {
        public Lock Lock { get; } = new();

        public EndpointMeasurement Measured { get; } = new(precision);

        /// <summary>Gets the failed requests by the number of their error kind.</summary>
        public Dictionary<int, long> Errors { get; } = [];

        public void Record(in RequestMeasurement request, int errorKind)
        {
            var http = Measured.Http;
            http.Requests++;
            if (request.Status == 0)
            {
                http.Broken++;
            }
            else
            {
                Count(http.Statuses, request.Status);
                http.FirstByte.Record(request.FirstByte);
            }

            if (request.GrpcStatus is { } code)
            {
                Count(http.GrpcStatuses, code);
            }

            if (request.Failure is not null)
            {
                Count(Errors, errorKind);
            }

            if (request.Failure?.Kind != HttpMeasurement.Interrupted)
            {
                http.Total.Record(request.Time);
                http.NotOk.RecordIfKnown(request.Failure is null ? -1 : request.Time);
            }
        }

        private static void Count(Dictionary<int, long> counts, int key) => counts[key] = counts.GetValueOrDefault(key) + 1;
    }
}
