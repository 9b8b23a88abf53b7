namespace Orca.Compare.Rows;

/// <summary>One row of the comparison. It runs its subjects alternately and returns its figures.</summary>
internal sealed record Row(string Name, string Work, Func<RowSettings, Task<IReadOnlyList<Figure>>> RunAsync)
{
    /// <summary>Gets whether the row runs only if you select it by name.</summary>
    public bool IsLong { get; init; }

    public static IReadOnlyList<Row> All { get; } =
    [
        new("empty", "empty iterations, timed and recorded in full, on one core", EngineRows.EmptyAsync),
        new("sleeping", "users that sleep", EngineRows.SleepAsync),
        new("thinking", "100,000 users that think 1 s in a loop, on one core", EngineRows.ThinkAsync),
        new("arrivals", "arrivals until the user's code runs, on one core", EngineRows.ArrivalsAsync),
        new("cost", "64 users request 13 bytes, from the first second on", HttpRows.CostAsync),
        new("tls", "the same with TLS", HttpRows.TlsAsync),
        new("change", "each of --works, in turns with the version of --before", PairedRows.ChangeAsync),
        new("chunks", "JSON of 2 kB in chunks, in turns with the same with a length", PairedRows.ChunksAsync),
        new("token", "a request with a token that Orca renews, in turns with a fixed header", PairedRows.TokenAsync),
        new("grpc-client", "a unary gRPC call, in turns with a bare client", PairedRows.GrpcClientAsync),
        new("first-request", "the time to the first request, and the first second after it", FirstRequestRow.RunAsync),
        new("first-second", "the first second of heavy load on one processor", StartRows.FirstSecondAsync),
        new("cold-drones", "the first second of 150 requests/s from drones that share two processors", StartRows.ColdDronesAsync),
        new("get", "13 bytes again, measured like the following rows", WorkRows.GetAsync),
        new("visit", "a page of 12 kB with a cookie, 40 items parsed from JSON, and a POST of 1 kB", WorkRows.VisitAsync),
        new("download", "200 kB, with orca run URL", WorkRows.DownloadAsync),
        new("gzip", "a page of 12 kB, compressed", WorkRows.GzipAsync),
        new("http2", "13 bytes over HTTP/2 with TLS", WorkRows.Http2Async),
        new("grpc", "a unary gRPC call with TLS", WorkRows.GrpcAsync),
        new("handshake", "13 bytes over a new TLS connection", WorkRows.HandshakeAsync),
        new("openssl", "the same beside a bare HttpClient, also with the OpenSSL of --openssl", WorkRows.OpenSslAsync),
        new("chains", "the same with a validated chain of RSA and of ECDSA, beside k6", TlsRows.ChainsAsync),
        new("first-tls", "the slowest of 20 new HTTPS connections a second, beside k6", TlsRows.SlowestAsync),
        new("crowd", "5,000 HTTPS users who think, each with its own connection, beside k6", BodyRows.CrowdAsync),
        new("bodies", "200 kB of JSON with gzip, uploads of 5 MB, and downloads of 50 MB, beside k6", BodyRows.BodiesAsync),
        new("refused", "1,000 refused connections a second, beside k6", BodyRows.RefusedAsync),
        new("reactor", "13 bytes, beside the same with .NET's sockets", WorkRows.ReactorAsync),
        new("light", "10, 100, and 1,000 requests a second, and 1,000 users who think, beside k6", LightRows.LightAsync),
        new("whole", "whole runs of a URL, a load.cs, a drone, and 100 endpoints, beside k6", WholeRows.RunAsync),
        new("endpoints", "100 endpoints that respond after 1 to 100 ms, in turns with one", SizeRows.EndpointsAsync),
        new("threads", "100 endpoints with the threads of 32 processors", SizeRows.ThreadsAsync),
        new("thresholds", "100 endpoints with a threshold each, for five minutes beside k6", SizeRows.ThresholdsAsync) { IsLong = true },
        new("limits", "1,000 steps and 200 endpoints", SizeRows.LimitsAsync) { IsLong = true },
        new("day", "the memory for reporting 25 hours of 100 endpoints from two drones", SizeRows.DayAsync) { IsLong = true },
        new("drone", "a drone that is idle, and that sends 10 or 100 requests a second", DroneRows.LightAsync),
        new("quota", "50 requests a second from a drone with a tenth of a processor", DroneRows.QuotaAsync) { IsLong = true },
        new("rate", "the highest rate that it keeps, and twice what it can do", FaultRows.RateAsync),
        new("freeze", "a target that stands still for 1 s in 10 s at 2,000/s", FaultRows.FreezeAsync),
        new("blocking", "one user in 17 blocks its thread for 100 ms", FaultRows.BlockingAsync),
        new("connections", "10,000 open connections", FaultRows.ConnectionsAsync),
        new("websocket", "64 users echo 5 bytes, and 5,000 only listen", SocketRows.WebSocketAsync),
        new("addresses", "every request has another address", FaultRows.AddressesAsync),
        new("soak", "resets, cancellations, and half-closed connections, for --seconds", FaultRows.SoakAsync) { IsLong = true },
        new("recording", "recording, snapshots, merging", EngineRows.MeasureAsync),
    ];
}
