namespace Orca.Results;

/// <summary>The load and health of one drone in a run. A drone that restarts appears again, with another life.</summary>
public sealed record DroneReport
{
    /// <summary>Gets the drone's ID.</summary>
    public required string Id { get; init; }

    /// <summary>Gets the ID of the drone's life, which changes with each restart.</summary>
    public string Life { get; init; } = "";

    /// <summary>Gets the drone's rank, from 0; <see langword="null"/> if it wasn't part of the run at the start.</summary>
    public int? Rank { get; init; }

    /// <summary>Gets the name of the drone's machine, or <see langword="null"/> if it isn't known.</summary>
    public string? Host { get; init; }

    /// <summary>Gets the drone's location, or <see langword="null"/> if it has none.</summary>
    public string? Location { get; init; }

    /// <summary>Gets the drone's slots at the start, or <see langword="null"/> if it wasn't part of the run then.</summary>
    public string? Slots { get; init; }

    /// <summary>Gets the ID of the drone that it replaced during the load, or <see langword="null"/>.</summary>
    public string? Replaces { get; init; }

    /// <summary>Gets the run time at which its load began; <see langword="null"/> if it was part of the run at the start.</summary>
    public TimeSpan? JoinedAt { get; init; }

    /// <summary>Gets whether the drone was stopped, and another one continued its load without a gap.</summary>
    public bool HandedOver { get; init; }

    /// <summary>Gets the epoch of the drone's last share of the load.</summary>
    public int Epoch { get; init; }

    /// <summary>Gets the drone's part of all started iterations, 0 to 1, including the warm-up.</summary>
    public double Share { get; init; }

    /// <summary>Gets the run time of the drone's last measurements.</summary>
    public TimeSpan MeasuredTo { get; init; }

    /// <summary>Gets whether the drone's final measurements arrived. If not, the report lacks its work after <see cref="MeasuredTo"/>.</summary>
    public bool Finished { get; init; }

    /// <summary>Gets whether the drone was lost during the load.</summary>
    public bool Lost { get; init; }

    /// <summary>Gets the number of iterations that the drone started, including the warm-up.</summary>
    public long Started { get; init; }

    /// <summary>Gets the number of iterations that passed, including the warm-up.</summary>
    public long Ok { get; init; }

    /// <summary>Gets the number of iterations that failed, including the warm-up.</summary>
    public long Failed { get; init; }

    /// <summary>Gets the number of dropped arrivals, including the warm-up.</summary>
    public long Dropped { get; init; }

    /// <summary>Gets the number of missed arrivals, including the warm-up.</summary>
    public long Missed { get; init; }

    /// <summary>Gets the number of interrupted iterations, including the warm-up.</summary>
    public long Interrupted { get; init; }

    /// <summary>
    /// Gets the response times of its iterations, excluding the warm-up; <see langword="null"/> without any, and before 2.4.
    /// </summary>
    public TimeStatistics? Response { get; init; }

    /// <summary>Gets the same times without think time; <see langword="null"/> if no user thought.</summary>
    public TimeStatistics? Active { get; init; }

    /// <summary>Gets the number of its HTTP requests, including the warm-up.</summary>
    public long Requests { get; init; }

    /// <summary>Gets the number of its failed HTTP requests, including the warm-up.</summary>
    public long FailedRequests { get; init; }

    /// <summary>Gets its distance: its quickest TCP handshake, in milliseconds; <see langword="null"/> if it measured none.</summary>
    public double? ConnectTime { get; init; }

    /// <summary>Gets how many bytes of bodies it sent and received per second, up to <see cref="MeasuredTo"/>.</summary>
    public double BytesPerSecond { get; init; }

    /// <summary>Gets the number of processors available to the drone's process.</summary>
    public int Processors { get; init; }

    /// <summary>Gets the share of these processors that the drone's process used, 0 to 1.</summary>
    public double Cpu { get; init; }

    /// <summary>Gets the share of the machine's processors that all programs together used, 0 to 1; <see langword="null"/> if the operating system doesn't report it.</summary>
    public double? MachineCpu { get; init; }

    /// <summary>Gets how long garbage collection paused the drone.</summary>
    public TimeSpan GcPause { get; init; }

    /// <summary>Gets the memory of the drone's process at the end, in bytes.</summary>
    public long WorkingSet { get; init; }

    /// <summary>Gets how late the drone started arrivals, excluding the warm-up; <see langword="null"/> if there were none.</summary>
    public TimeStatistics? Lateness { get; init; }

    /// <summary>Gets how long work waited for a thread of the thread pool; <see langword="null"/> if it wasn't measured.</summary>
    public TimeStatistics? SchedulingDelay { get; init; }
}
