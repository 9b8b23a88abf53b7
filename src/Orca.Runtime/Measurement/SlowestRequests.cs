namespace Orca.Measurement;

/// <summary>Keeps the slowest requests of each endpoint of a scenario, after the warm-up. Thread-safe.</summary>
/// <remarks>
/// An ordinary request costs one comparison. While a queue grows, each request is the slowest so far. So an address is masked only if
/// it is still among the slowest when a snapshot is cut.
/// </remarks>
internal sealed class SlowestRequests(ScenarioTexts texts, Func<string, string> mask)
{
    public const int Count = 5;

    private const int MaxAddress = 300;

    private readonly Lock _lock = new();
    private readonly long[] _floors = new long[EndpointTable.Cap + 1];
    private readonly Dictionary<int, List<Candidate>> _kept = [];

    /// <summary>Returns whether a request of so many nanoseconds is among the slowest so far.</summary>
    public bool Wants(int endpoint, long time) => time > Volatile.Read(ref Floor(endpoint));

    /// <param name="endpoint">The number of the endpoint.</param>
    /// <param name="request">The request, without its address.</param>
    /// <param name="address">Gets the address, through the mask that it is given.</param>
    public void Offer(int endpoint, SlowMeasurement request, Func<Func<string, string>, string> address)
    {
        lock (_lock)
        {
            var kept = _kept.TryGetValue(endpoint, out var known) ? known : _kept[endpoint] = [];
            var place = kept.Count;
            while (place > 0 && kept[place - 1].Request.Nanoseconds < request.Nanoseconds)
            {
                place--;
            }

            kept.Insert(place, new(request, address));
            if (kept.Count >= Count)
            {
                kept.RemoveRange(Count, kept.Count - Count);
                Volatile.Write(ref Floor(endpoint), kept[^1].Request.Nanoseconds);
            }
        }
    }

    public void AddTo(ScenarioMeasurement measured)
    {
        List<(int Endpoint, Candidate[] Candidates)> all;
        lock (_lock)
        {
            all = [.. _kept.Select(kept => (kept.Key, kept.Value.ToArray()))];
        }

        foreach (var (number, candidates) in all)
        {
            // Masking can give several endpoints the same name.
            if (measured.Endpoints.TryGetValue(texts.Endpoints.NameOf(number), out var endpoint))
            {
                endpoint.Slowest = SlowMeasurement.Top(endpoint.Slowest.Concat(candidates.Select(candidate => candidate.Finish(mask))));
            }
        }
    }

    private ref long Floor(int endpoint) => ref _floors[Math.Min(endpoint, EndpointTable.Cap)];

    private sealed class Candidate(SlowMeasurement request, Func<Func<string, string>, string> address)
    {
        private volatile Func<Func<string, string>, string>? _address = address;

        public SlowMeasurement Request => request;

        /// <summary>Masks the address once, and lets go of the messages that it was found in.</summary>
        public SlowMeasurement Finish(Func<string, string> mask)
        {
            if (_address is { } find)
            {
                request.Address = NameTable.Shorten(find(mask), MaxAddress);
                request.Error = request.Error is null ? null : NameTable.Shorten(mask(request.Error), NameTable.MostCharacters);
                _address = null;
            }

            return request;
        }
    }
}

/// <summary>One of the slowest requests of an endpoint.</summary>
internal sealed record SlowMeasurement : IMeasured<SlowMeasurement>
{
    public long Nanoseconds;

    /// <summary>The run time at which it was sent, in ticks; 0 if that was before the load.</summary>
    public long StartTicks;

    public string? Address;

    /// <summary>The status code, or 0 if there was no complete response.</summary>
    public long Status;

    /// <summary>The error kind, if there was no complete response.</summary>
    public string? Error;

    public string? TraceId;

    /// <summary>The drone that sent it. The leader of several drones sets it.</summary>
    public string? Drone;

    public static FigureList<SlowMeasurement> Figures { get; } = new FigureList<SlowMeasurement>()
        .Count(2, static request => ref request.Nanoseconds, long.MaxValue)
        .Count(3, static request => ref request.StartTicks, Wire.SnapshotReader.MostTicks)
        .Text(4, static request => ref request.Address)
        .Count(5, static request => ref request.Status, 999)
        .Text(6, static request => ref request.Error)
        .Text(7, static request => ref request.TraceId);

    public static SlowMeasurement Create(int precision) => new();

    /// <summary>Returns the slowest of some requests, the slowest first.</summary>
    public static SlowMeasurement[] Top(IEnumerable<SlowMeasurement> requests)
    {
        // Nearly always, they are the top of one drone already.
        var all = requests.ToArray();
        var isTop = all.Length <= SlowestRequests.Count;
        for (var i = 1; isTop && i < all.Length; i++)
        {
            isTop = all[i - 1].Nanoseconds > all[i].Nanoseconds;
        }

        return isTop ? all :
        [
            .. all.OrderByDescending(request => request.Nanoseconds).ThenBy(request => request.StartTicks)
                .ThenBy(request => request.Address, StringComparer.Ordinal).Take(SlowestRequests.Count),
        ];
    }
}
