
namespace Orca.Results;

/// <summary>An event of a run, which the report shows.</summary>
/// <param name="Kind">The kind of event.</param>
/// <param name="Time">The wall-clock time.</param>
/// <param name="Text">What happened, in one sentence.</param>
public sealed record RunEvent(RunEventKind Kind, DateTimeOffset Time, string Text)
{
    /// <summary>Gets the run time, or <see langword="null"/> before the load begins.</summary>
    public TimeSpan? RunTime { get; init; }

    /// <summary>Gets the drone that the event is about, or <see langword="null"/>.</summary>
    public string? Drone { get; init; }

    /// <summary>Gets what happened, such as <c>load-started</c>. Later versions can add codes. Reports before 2.3 have none.</summary>
    public string? Code { get; init; }

    /// <summary>Gets the threshold that the event is about, as written in the plan, or <see langword="null"/>.</summary>
    public string? Threshold { get; init; }

    /// <summary>Gets the reason that the drone gave, which the text quotes, or <see langword="null"/>.</summary>
    public string? Reason { get; init; }

    /// <summary>Gets the drone whose load <see cref="Drone"/> takes over during the run, or <see langword="null"/>.</summary>
    public string? Replaces { get; init; }

    /// <summary>Gets the machine of a drone that joins during the run, or <see langword="null"/>.</summary>
    public string? Host { get; init; }

    /// <summary>The reason of a drone that isn't lost, but was asked to stop.</summary>
    internal const string AskedToStop = "it was asked to stop";

    /// <summary>Gets the request at which a drone's setup or its users' starts failed, or null. Not stored.</summary>
    internal SeenRequest? Request { get; init; }

    internal bool IsStopOf(string drone) => Kind == RunEventKind.DroneLost && Drone == drone && Reason == AskedToStop;
}

/// <summary>The kinds of events of a run.</summary>
public enum RunEventKind
{
    /// <summary>The run entered a new phase.</summary>
    Phase,

    /// <summary>A drone joined.</summary>
    DroneJoined,

    /// <summary>A drone declined to take part.</summary>
    DroneDeclined,

    /// <summary>The leader excluded a drone before the start.</summary>
    DroneDropped,

    /// <summary>A drone was lost during the load.</summary>
    DroneLost,

    /// <summary>A drone reported a failure.</summary>
    DroneFailed,

    /// <summary>The leader reassigned slots.</summary>
    EpochChanged,

    /// <summary>A threshold failed for the first time.</summary>
    ThresholdFailed,

    /// <summary>A stop was requested.</summary>
    StopRequested,

    /// <summary>Anything else that needs attention.</summary>
    Warning,
}
