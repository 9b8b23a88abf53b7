namespace Orca.Tests.Oracles;

/// <summary>How one drone reaches the target and Redis. Times are in seconds.</summary>
internal sealed record Link(double RoundTrip = 0, Trouble Trouble = Trouble.None)
{
    /// <summary>Gets when the drone is cut off or stopped, runs out of files, or learns of the start.</summary>
    public double At { get; init; }

    /// <summary>Gets how long a drone that lacks ports or CPU time holds up a request.</summary>
    public double Delay { get; init; }

    /// <summary>Gets the run time before which its first connection isn't open.</summary>
    public double ConnectsAt { get; init; } = -1e6;

    public string? Location { get; init; }

    public bool Connects => Trouble is not (Trouble.Refused or Trouble.Firewall);

    /// <summary>Gets whether its trouble is the generator's. Orca can't tell a narrow link from a slow replica.</summary>
    public bool IsOfGenerator => Trouble is not (Trouble.None or Trouble.Narrow or Trouble.FailingReplica or Trouble.HangingReplica);
}

internal enum Trouble
{
    None,

    /// <summary>Its link carries two answers in a second.</summary>
    Narrow,

    Refused,

    /// <summary>Its packets vanish.</summary>
    Firewall,

    /// <summary>A balancer sends it to a replica that answers 500.</summary>
    FailingReplica,

    HangingReplica,

    /// <summary>It reaches neither the target nor Redis for ten seconds, and is declared lost.</summary>
    CutOff,

    /// <summary>It is asked to stop, and hands its load over.</summary>
    Stopped,

    Late,

    /// <summary>All its requests fail, and three seconds later it ends the load.</summary>
    NoFiles,

    /// <summary>Every other request fails, and the others wait for a port.</summary>
    NoPorts,

    /// <summary>Its CPU is saturated, so each answer waits for a thread.</summary>
    NoCpu,
}

/// <summary>A request as its drone's network saw it. Without a response, the status is 0.</summary>
internal sealed record Trip(double Sent)
{
    public int Status { get; set; }

    public bool MetLimit { get; init; }

    public double Ended { get; set; }
}

/// <summary>The network between one drone and the target. It keeps a log.</summary>
internal sealed class SimulatedLink(Link link, SimulatedTarget target, TimeProvider clock) : HttpMessageHandler
{
    public const double CutFor = 10;

    /// <summary>The error that stands for a limit. The real exceptions would have the engine look at this whole process.</summary>
    public const HttpRequestError AtLimit = HttpRequestError.ConfigurationLimitExceeded;

    private const double Forever = 1e6;

    private readonly HttpMessageInvoker _server = new(link.Trouble switch
    {
        Trouble.FailingReplica => new SimulatedTarget(new() { Failing = "*" }, clock) { Start = 0 },
        Trouble.HangingReplica => new SimulatedTarget(new() { FrozenFrom = 0 }, clock) { Start = 0 },
        _ => target,
    });

    private double _busyUntil = double.MinValue;

    public Link Link => link;

    public List<Trip> Log { get; } = [];

    private double Now => clock.GetElapsedTime(target.Start!.Value).TotalSeconds;

    private bool IsDown => link.Trouble == Trouble.Firewall || (link.Trouble == Trouble.CutOff && Now >= link.At);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
    {
        var lacksPort = link.Trouble == Trouble.NoPorts && Now >= 0 && Log.Count % 2 == 1;
        var trip = new Trip(Now) { MetLimit = lacksPort || (link.Trouble == Trouble.NoFiles && Now >= link.At) };
        Log.Add(trip);
        try
        {
            if (trip.MetLimit)
            {
                await WaitAsync(0.05, ct);
                throw new HttpRequestException(AtLimit, $"{link.Trouble}");
            }

            await WaitAsync(IsDown ? Forever : Math.Max(0, Now < 0 ? 0 : link.ConnectsAt - Now) + (link.RoundTrip / 2), ct);
            if (link.Trouble == Trouble.Refused)
            {
                await WaitAsync(0.05, ct);
                throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");
            }

            var response = await _server.SendAsync(request, ct);
            _busyUntil = Math.Max(_busyUntil, Now) + (link.Trouble == Trouble.Narrow ? 0.5 : 0);
            await WaitAsync(IsDown ? Forever : _busyUntil - Now + (link.RoundTrip / 2) + link.Delay, ct);
            trip.Status = (int)response.StatusCode;
            return response;
        }
        finally
        {
            trip.Ended = Now;
        }
    }

    // A canceled delay would continue on the thread pool.
    private async Task WaitAsync(double seconds, CancellationToken ct)
    {
        var due = new TaskCompletionSource();
        using var timer = clock.CreateTimer(_ => due.TrySetResult(), null, TimeSpan.FromSeconds(seconds), Timeout.InfiniteTimeSpan);
        using var canceling = ct.Register(() => due.TrySetCanceled(ct));
        await due.Task;
    }
}
