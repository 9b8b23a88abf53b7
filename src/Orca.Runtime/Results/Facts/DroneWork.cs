using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Results.Merging;

namespace Orca.Results.Facts;

/// <summary>What one drone has measured, for its figures in the report and for comparing it with the other drones.</summary>
internal sealed class DroneWork(RunOutcome run, LedgerMember member, ReportedDrone? roster)
{
    // What TCP sends in the first round trip of a response. Each further one carries twice as much.
    private const double FirstWindow = 14_600;

    private readonly Snapshot _newest = member.Newest!;
    private double? _distance;

    public LedgerMember Member => member;

    public string Name => member.Key.Drone;

    public string? Host => roster?.Host;

    public ConnectionCheck? Check => roster?.Check;

    /// <summary>Gets the requests of each step, including the warm-up.</summary>
    public IEnumerable<HttpMeasurement> Requests => Parts.SelectMany(part => part.Requests);

    /// <summary>Gets the shortest time of a TCP handshake in milliseconds, or null. Longer ones have also waited in queues.</summary>
    public double? ConnectTime => Shortest(Parts.Select(part => part.Connections?.Connect), Check?.ConnectMs);

    /// <summary>Gets the round trip to the target in milliseconds; 0 if it is unknown. No response can be quicker.</summary>
    public double Distance => _distance ??= Shortest(Requests.Select(http => http.FirstByte), ConnectTime ?? 0)!.Value;

    /// <summary>Gets the bytes of bodies that it sent and received in a second, until its last response.</summary>
    public double BytesPerSecond =>
        (member.MeasuredTo - member.From).TotalSeconds is > 0 and var seconds
            ? Requests.Sum(http => http.BytesSent + http.BytesReceived) / seconds
            : 0;

    public bool HasGotThrough =>
        Requests.Any() ? Requests.Any(http => http.Statuses.Count > 0) : Parts.Any(part => part.ResponseOk.Count > 0);

    /// <summary>Gets whether it tried, and never had a connection: neither before the load nor during it.</summary>
    public bool NeverConnected => !HasGotThrough && Check is not { Failure: null } && Failures > 0
        && ((Check is not null && ConnectTime is null) || (Requests.Any() && Requests.All(FoundNoConnection)));

    /// <summary>Gets its failed or interrupted requests or, without requests, iterations.</summary>
    public long Failures => Requests.Any()
        ? Requests.Sum(http => http.CountErrors(_ => true))
        : Parts.Sum(part => part.ResponseFailed.Count + part.Interrupted + (part.Starting?.Tried - part.Starting?.Started ?? 0));

    /// <summary>Gets whether it fell silent or crashed. A drone that handed over its load didn't.</summary>
    public bool IsLost => HasOutlivedLoss || (run.HasLost(member) && !_newest.Header.Final);

    /// <summary>Gets whether it was declared lost, and has reported work afterwards.</summary>
    public bool HasOutlivedLoss => run.HasLost(member) && BeforeLoss != _newest;

    /// <summary>Gets the requests that it had to cancel, including the warm-up.</summary>
    public long Unanswered => Requests.Sum(http => http.Cut);

    /// <summary>Gets whether its network may have swallowed more requests than the run can lack. They fail no limit on errors.</summary>
    public bool HasLostRequests => HasOutlivedLoss
        && Unanswered > (1 - run.Plan.Limits.Delivered) * run.Drones.SelectMany(drone => drone.Requests).Sum(http => http.Requests);

    /// <summary>Gets its work up to its loss, or null if it had reported none by then.</summary>
    public Snapshot? BeforeLoss => member.WasLostAtOnce ? null : member.BeforeLoss ?? _newest;

    private IEnumerable<ScenarioMeasurement> Parts =>
        _newest.Scenarios.SelectMany(one => (ScenarioMeasurement[])[one.Measured, one.WarmUp]);

    public static ImmutableArray<string> NamesOf(IEnumerable<DroneWork> drones) =>
        [.. drones.Select(drone => drone.Name).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Returns its measurements of a scenario after the warm-up, or null.</summary>
    public ScenarioMeasurement? Measured(int scenario) => run.Totals.FindScenario(_newest, scenario)?.Measured;

    /// <summary>Returns whether it is in a location. Null stands for all.</summary>
    public bool IsIn(string? location) => location is null || location == member.Location;

    public bool HasNote(string topic) => Parts.Any(part => part.Notes.ContainsKey(topic));

    /// <summary>
    /// Returns the most milliseconds that its distance adds to a request: round trips for handshakes, and for a long body.
    /// </summary>
    public double AllowanceFor(int scenario, HttpMeasurement endpoint)
    {
        var work = Measured(scenario)!;
        var handshakes = (work.Connections?.Connect.Count + (2 * work.Connections?.Tls.Count)) ?? 0;
        var bytes = (double)(endpoint.BytesSent + endpoint.BytesReceived) / endpoint.Requests;
        return 1.25 * Distance * (1 + Math.Log2(1 + (bytes / FirstWindow)) + Math.Min(3, (double)handshakes / endpoint.Requests));
    }

    private static bool FoundNoConnection(HttpMeasurement http) => http.CountErrors(
        kind => !HttpMeasurement.IsUnreachable(kind) && kind is not (HttpMeasurement.Interrupted or HttpMeasurement.NoTunnel)) == 0
        && http.Failed > 0;

    private static double? Shortest(IEnumerable<Histogram?> times, double? other) =>
        times.Where(one => one?.Count > 0).Select(one => (double?)TimeStatistics.Milliseconds(one!.Min)).Append(other).Min();
}
