using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Measurement;

namespace Orca.Results;

/// <summary>The requests of a scenario to one endpoint, in whatever step they were sent.</summary>
public sealed record EndpointStatistics
{
    /// <summary>Gets the endpoint's name, such as <c>GET /posts/{id}</c>, or <c>(other)</c> for those beyond a scenario's 200.</summary>
    public required string Name { get; init; }

    /// <summary>Gets how many requests the target finished per second.</summary>
    public double Rate { get; init; }

    /// <summary>Gets the requests. Their total times include broken ones up to the failure, and unread ones up to the headers.</summary>
    public required HttpStatistics Http { get; init; }

    /// <summary>Gets the highest known percentile of its times; <see langword="null"/> in intervals, and in reports before 2.2.</summary>
    public double? KnownPercentile { get; init; }

    /// <summary>Gets the mean time that a request spent on opening a connection, in milliseconds.</summary>
    public double Connecting { get; init; }

    /// <summary>Gets the mean time from then on to the response's first byte, in milliseconds. It includes sending the request.</summary>
    public double Waiting { get; init; }

    /// <summary>Gets the mean time from the first byte to the end of the response, in milliseconds.</summary>
    public double Download { get; init; }

    /// <summary>Gets the five slowest requests, the slowest first; empty for the warm-up, and in reports before 2.2.</summary>
    public ImmutableArray<SlowRequest> Slowest { get; init; } = [];

    /// <summary>Gets the durations that the target gave in <c>Server-Timing</c> headers, by name.</summary>
    public ImmutableArray<ServerTiming> ServerTimings { get; init; } = [];

    /// <summary>Gets whether these are requests of other clients that can't fail a run, because they went to another host.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyShown { get; init; }

    /// <summary>Gets the total times.</summary>
    internal TimeStatistics? Times => Http.Total;

    /// <summary>Lists a scenario's endpoints by name. Drones can have kept different ones, so those with the fewest requests may join the rest.</summary>
    internal static ImmutableArray<EndpointStatistics> Create(ScenarioMeasurement set, double seconds, List<string>? names = null) =>
        Create(set.Endpoints, set.Precision, seconds, names);

    internal static ImmutableArray<EndpointStatistics> OfOtherClients(ScenarioMeasurement set, double seconds) =>
        [.. Create(set.OtherClients, set.Precision, seconds, names: null).Select(row => row with { OnlyShown = true })];

    /// <summary>Returns the name of other clients' requests where they stand among the endpoints.</summary>
    internal static string NameOtherClients(string endpoint) => $"{endpoint} (other clients)";

    private static ImmutableArray<EndpointStatistics> Create(
        Dictionary<string, EndpointMeasurement> endpoints, int precision, double seconds, List<string>? names) =>
    [
        .. endpoints.Where(endpoint => endpoint.Value.Http.Requests > 0)
            .OrderBy(endpoint => endpoint.Key == NameTable.OtherName).ThenByDescending(endpoint => endpoint.Value.Http.Requests).ThenBy(endpoint => endpoint.Key, StringComparer.Ordinal)
            .Index()
            .GroupBy(
                one => one.Index < EndpointTable.Cap ? one.Item.Key : NameTable.OtherName, one => one.Item.Value, StringComparer.Ordinal)
            .Where(parts => names?.Contains(parts.Key) != false)
            .OrderBy(parts => parts.Key, StringComparer.Ordinal).Select(parts => Create(parts.Key, parts, precision, seconds)),
    ];

    private static EndpointStatistics Create(string name, IEnumerable<EndpointMeasurement> parts, int precision, double seconds)
    {
        var sum = new EndpointMeasurement(precision);
        foreach (var part in parts)
        {
            EndpointMeasurement.Figures.AddSince(sum, part, null, precision);
        }

        var http = sum.Http;
        return new()
        {
            Name = name,
            Rate = seconds > 0 ? http.Requests / seconds : 0,
            Http = HttpStatistics.Create(http)! with { Total = TimeStatistics.Create(sum.Times) },
            Connecting = http.ConnectingMicroseconds / 1e3 / http.Requests,
            Waiting = http.WaitingMicroseconds / 1e3 / http.Requests,
            Download = http.DownloadMicroseconds / 1e3 / http.Requests,
            Slowest = [.. sum.Slowest.Select(SlowRequest.Create)],
            ServerTimings =
            [
                .. sum.Timings.Where(timing => timing.Value.Times.Count > 0).OrderBy(timing => timing.Key, StringComparer.Ordinal)
                    .Select(timing => new ServerTiming { Name = timing.Key, Times = TimeStatistics.Create(timing.Value.Times)! }),
            ],
        };
    }

    /// <summary>Gets the <see cref="ScenarioReport.RateUnit"/> in a list of all scenarios' endpoints. Not stored.</summary>
    internal string? RateUnit { get; init; }
}

/// <summary>One of the slowest requests of an endpoint.</summary>
public sealed record SlowRequest
{
    /// <summary>Gets how long it took, in milliseconds.</summary>
    public double Time { get; init; }

    /// <summary>Gets the run time at which it was sent; 0 if that was before the load.</summary>
    public TimeSpan At { get; init; }

    /// <summary>Gets the path and the query, with the origin unless that is the target's. Secrets and credentials are masked.</summary>
    public required string Address { get; init; }

    /// <summary>Gets the status code, or <see langword="null"/> if there was no complete response.</summary>
    public int? Status { get; init; }

    /// <summary>Gets the error kind if there was no complete response; otherwise <see langword="null"/>.</summary>
    public string? Error { get; init; }

    /// <summary>Gets the trace ID, or <see langword="null"/> if the request had no <c>traceparent</c>.</summary>
    public string? TraceId { get; init; }

    /// <summary>Gets the address of the trace, or <see langword="null"/> without a trace ID or the plan's <c>traces.link</c>.</summary>
    public string? TraceLink { get; init; }

    /// <summary>Gets the drone that sent it; <see langword="null"/> with a single drone, and before 2.4.</summary>
    public string? Drone { get; init; }

    internal static SlowRequest Create(SlowMeasurement request) => new()
    {
        Time = TimeStatistics.Milliseconds(request.Nanoseconds),
        At = new(request.StartTicks),
        Address = request.Address ?? "",
        Status = request.Status == 0 ? null : (int)request.Status,
        Error = request.Error,
        TraceId = request.TraceId,
        Drone = request.Drone,
    };
}

/// <summary>The durations that an endpoint's responses gave for one name in <c>Server-Timing</c>.</summary>
public sealed record ServerTiming
{
    /// <summary>Gets the name, such as <c>db</c>.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the durations, one for each response that had the name.</summary>
    public required TimeStatistics Times { get; init; }
}

/// <summary>The connections that were opened.</summary>
public sealed record ConnectionStatistics
{
    /// <summary>Gets the number of new connections.</summary>
    public long Count { get; init; }

    /// <summary>Gets the times to look up the host's name; <see langword="null"/> if no connection needed that.</summary>
    public TimeStatistics? Dns { get; init; }

    /// <summary>Gets the times of the TCP handshake.</summary>
    public TimeStatistics? Connect { get; init; }

    /// <summary>Gets the times of the TLS handshake; <see langword="null"/> if no connection had one.</summary>
    public TimeStatistics? Tls { get; init; }

    /// <summary>Gets the phases that occurred, in their order.</summary>
    internal IEnumerable<(string Name, TimeStatistics Times)> Phases =>
        from phase in ((string Name, TimeStatistics? Times)[])[("DNS", Dns), ("connect", Connect), ("TLS", Tls)]
        where phase.Times is not null
        select (phase.Name, phase.Times!);

    internal static ConnectionStatistics? Create(ConnectionMeasurement? connections) => connections is not { Connect.Count: > 0 } ? null : new()
    {
        Count = connections.Connect.Count,
        Dns = TimeStatistics.Create(connections.Dns),
        Connect = TimeStatistics.Create(connections.Connect),
        Tls = TimeStatistics.Create(connections.Tls),
    };
}
