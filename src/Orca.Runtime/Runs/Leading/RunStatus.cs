using Orca.Plans;
using Orca.Results;
using Orca.Results.Verdicts;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>What a leader knows of its run at a moment.</summary>
internal sealed record RunStatus
{
    public required RunDocument Document { get; init; }

    /// <summary>The version of the document.</summary>
    public required long Version { get; init; }

    public required RunPlan Plan { get; init; }

    public required IReadOnlyDictionary<string, MemberView> Members { get; init; }

    /// <summary>The time since the common start. Zero before the start is known.</summary>
    public TimeSpan RunTime { get; init; }

    /// <summary>The time since the run entered its phase, or a step in it such as the setup for the swarm.</summary>
    public required TimeSpan SinceLastStep { get; init; }

    /// <summary>Whether another leader began the run, so that this one may have seen only the end of the last step.</summary>
    public bool IsTakenOver { get; init; }

    /// <summary>The packages that the leader sends through Redis, or null if none has moved.</summary>
    public TransferStatus? Transfer { get; init; }

    /// <summary>The run's place in line, or null.</summary>
    public LinePlace? Place { get; init; }

    /// <summary>How long ago a run with a queue timeout last waited for the drones of other runs, or null.</summary>
    public TimeSpan? SinceHeldUp { get; init; }

    /// <summary>The time that counts against <c>joinTimeout</c>. It begins again at the run's turn, and as a package arrives.</summary>
    public TimeSpan WaitedForQuorum => new[] { SinceLastStep, Transfer?.Quiet, SinceHeldUp }.Min()!.Value;

    /// <summary>How long the leader has been able to read the store without a longer pause.</summary>
    public required TimeSpan InTouchFor { get; init; }

    /// <summary>The store's clock.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <inheritdoc cref="LeaderOptions.LocalDrones"/>
    public int? LocalDrones { get; init; }

    /// <summary>The drones of the swarm that have another protocol version.</summary>
    public IReadOnlyList<ListedDrone> Mismatched { get; init; } = [];

    /// <summary>The drones of the swarm that work on other runs.</summary>
    public IReadOnlyList<ListedDrone> Busy { get; init; } = [];

    /// <summary>The drones of the swarm, if a replacement may depend on them and the store has listed them; else null.</summary>
    public IReadOnlyList<ListedDrone>? Drones { get; init; }

    /// <summary>An event for each run that has loaded the same target at the same time.</summary>
    public IReadOnlyList<RunEvent> Overlaps { get; init; } = [];

    /// <inheritdoc cref="LeaderView.TestLog"/>
    public IReadOnlyList<TestLogEntry> TestLog { get; init; } = [];

    public StopRequest? Stop { get; init; }

    public IReadOnlyList<LoadRequest> LoadRequests { get; init; } = [];

    /// <summary>The threshold that ends the load because it failed, or null.</summary>
    public string? FailedThreshold { get; init; }

    /// <summary>A follower whose predecessor has ended, or null.</summary>
    public ReadyFollower? Follower { get; init; }

    public bool IsTargetUnreachable { get; init; }

    /// <summary>How the service that Orca had started has exited, or null.</summary>
    public Problem? ServiceExit { get; init; }

    public MemberView? Find(string member) => Members.GetValueOrDefault(member);
}

/// <summary>What a leader knows of a member at a moment.</summary>
/// <param name="Record">What the member says about itself.</param>
/// <param name="Version">The version of that: the member's heartbeat.</param>
/// <param name="Known">How long the leader has known it.</param>
/// <param name="Silence">How long ago the leader saw its last heartbeat.</param>
/// <param name="IsFinal">Whether its final snapshot has arrived.</param>
internal sealed record MemberView(MemberRecord Record, long Version, TimeSpan Known, TimeSpan Silence, bool IsFinal)
{
    public string Name { get; } = MemberRecord.NameOf(Record.Drone, Record.Life);

    /// <summary>The version of its last move to another run, or 0.</summary>
    public long MoveVersion { get; init; }

    public MemberState State => Record.State;

    public bool Leaves => Record.LeavesAtMs is not null;

    /// <summary>Whether its lease has ended. A later life under its name doesn't prove that: both may be running.</summary>
    public bool IsLost => Silence > RunTimings.LostAfter;

    /// <summary>Whether nothing more will come from it. After its final snapshot, a member also says how its teardown went.</summary>
    public bool HasEnded => IsLost || State == MemberState.Failed || (IsFinal && State >= MemberState.Finished);

    /// <summary>Whether nothing but its silence says that it's lost.</summary>
    public bool IsSilent => IsLost && !Leaves && State != MemberState.Failed;
}
