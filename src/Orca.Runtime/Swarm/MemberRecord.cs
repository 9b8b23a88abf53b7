using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Plans.Schedule;

namespace Orca.Swarm;

/// <summary>What a drone says about itself in a run: the register <c>member/{drone}.{life}</c>. Its version is the drone's heartbeat.</summary>
internal sealed record MemberRecord
{
    public required string Drone { get; init; }

    public required string Life { get; init; }

    /// <summary>When this life began, in milliseconds of the store's clock.</summary>
    public required long Since { get; init; }

    public required string Host { get; init; }

    /// <summary>The name of its location, or null.</summary>
    public string? Location { get; init; }

    public required MemberState State { get; init; }

    /// <summary>The run time at which it ends its load because it was asked to stop, or null. The others take over its slots from then on.</summary>
    public double? LeavesAtMs { get; init; }

    /// <summary>The run time at which it ended its load because it had no leader, or null.</summary>
    public double? GaveUpAtMs { get; init; }

    /// <summary>What it found when it connected to the target before the load, or null if it didn't try.</summary>
    public ConnectionCheck? Check { get; init; }

    /// <summary>The iterations that it leaves to the others when it was asked to stop, or null.</summary>
    public ImmutableArray<Leftover>? Leftovers { get; init; }

    /// <summary>Why it declined or failed, or is armed although its users couldn't start.</summary>
    public string? Reason { get; init; }

    /// <summary>The request behind <see cref="Reason"/>, or null.</summary>
    public SeenRequest? Request { get; init; }

    /// <summary>What failed outside its iterations, once it has finished.</summary>
    public ImmutableArray<PartFailure>? Failures { get; init; }

    /// <summary>The run for which it has declined this one for now, or null.</summary>
    public string? MovesTo { get; init; }

    /// <summary>The result of the setup for the swarm, if this member ran it and the run document doesn't have it yet.</summary>
    public SwarmSetUp? SwarmSetUp { get; init; }

    /// <summary>True if it came during the load and offers to replace a member, false if it no longer does, and else null.</summary>
    public bool? IsSpare { get; init; }

    /// <summary>The member for whose place it has set up as a spare, or null.</summary>
    public string? Replaces { get; init; }

    /// <summary>True if it was asked to stop, and asks the leader whether to wait for a spare; else null.</summary>
    public bool? IsStopping { get; init; }

    /// <summary>The newest share that the test's process has taken, or null if it has only its first.</summary>
    public TakenShare? Taken { get; init; }

    /// <summary>Why its host can't give the test a separate process, or null.</summary>
    public string? NotIsolated { get; init; }

    /// <summary>True if its setup waits for .NET's optimizing compiler, or null.</summary>
    public bool? WaitsForCompiler { get; init; }

    /// <summary>Warnings about the services of the tests, or null.</summary>
    public string[]? Warnings { get; init; }

    /// <summary>The run time at this heartbeat, once the start is known.</summary>
    public double? RunTimeMs { get; init; }

    /// <summary>The number of the latest snapshot that the store has.</summary>
    public long Snapshot { get; init; }

    /// <summary>The version of the run document for which it has nothing left to do, or 0.</summary>
    public long DoneAt { get; init; }

    /// <summary>For each scenario, how many of its iterations stages it has finished, or null.</summary>
    public ImmutableArray<int>? BlocksDone { get; init; }

    /// <summary>The version of the run document for which <see cref="BlocksDone"/> holds, or null.</summary>
    public long? BlocksDoneAt { get; init; }

    /// <summary>When it couldn't reach the store for longer than its lease lasts, or null.</summary>
    public ImmutableArray<AwayTime>? Away { get; init; }

    /// <summary>Returns the name of a member's register.</summary>
    public static string NameOf(string drone, string life) => $"{Prefix}{drone}.{life}";

    public const string Prefix = "member/";

    /// <summary>Begins the name of a register that changes when a member moves to another run.</summary>
    public const string MovePrefix = "moved/";
}

/// <summary>Confirms that a member starts nothing against the share of an epoch after a run time.</summary>
internal sealed record TakenShare(int Epoch, double AtMs);

/// <summary>The run times between which the store took none of a member's heartbeats.</summary>
internal readonly record struct AwayTime(double FromMs, double ToMs);

/// <summary>How far a member has come. Later states replace earlier ones.</summary>
internal enum MemberState
{
    Joined,
    Declined,
    SwarmSetUp,
    Armed,
    Failed,
    Finished,
    SwarmTornDown,
}

/// <summary>A drone of the swarm, whether it takes part in a run or not. Its version is the time on the store's clock in milliseconds.</summary>
/// <param name="Drone">The drone's name.</param>
/// <param name="Life">The life of its process, which changes with each restart.</param>
/// <param name="Since">When this life began, in milliseconds of the store's clock.</param>
/// <param name="Host">The name of its machine.</param>
/// <param name="Version">The version of Orca that it runs.</param>
/// <param name="Run">The run that it works on, or null.</param>
internal sealed record Presence(string Drone, string Life, long Since, string Host, string Version, string? Run = null)
{
    /// <summary>The version of the protocol, which <see cref="ListedDrone"/> reads.</summary>
    public int V => RunDocument.ProtocolVersion;

    /// <inheritdoc cref="MemberRecord.Location"/>
    public string? Location { get; init; }
}

/// <summary>The part of a <see cref="Presence"/> that all versions of the protocol share. A later version must keep it, so that this one can name its drones.</summary>
/// <param name="Drone">The drone's name.</param>
/// <param name="Host">The name of its machine.</param>
/// <param name="Version">The version of Orca that it runs.</param>
/// <param name="Run">The run that it works on, or null.</param>
/// <param name="V">The version of its protocol. Drones of version 2 don't write it.</param>
internal sealed record ListedDrone(string Drone, string Host, string Version, string? Run = null, int V = 2)
{
    /// <inheritdoc cref="Presence.Life"/>
    public string? Life { get; init; }

    /// <inheritdoc cref="MemberRecord.Location"/>
    public string? Location { get; init; }

    /// <summary>Why it can't take part in the runs of this Orca, or null if it can.</summary>
    public string? Mismatch => V == RunDocument.ProtocolVersion
        ? null
        : $"{Drone} can't join: it runs Orca {Version} with protocol version {V}, and this is Orca {OrcaVersion.Number} with protocol version {RunDocument.ProtocolVersion}.";

    /// <summary>Describes a drone of this process.</summary>
    public static ListedDrone Own(string drone, string host, string? run) =>
        new(drone, host, OrcaVersion.Number, run, RunDocument.ProtocolVersion);
}

/// <summary>The part of a run's entry, its place in line, and its document that all versions of the protocol share.</summary>
/// <param name="V">The version of the protocol. In version 2, only the document has it.</param>
/// <param name="Phase">The name of the run's phase.</param>
internal sealed record RunHeader(int? V = null, string? Phase = null)
{
    /// <summary>Why this Orca can't take part in the run, or null if it can. A value without a version and a phase is no run.</summary>
    [JsonIgnore]
    public Problem? Mismatch => (V ?? (Phase is null ? null : 2)) is { } protocol and not RunDocument.ProtocolVersion
        ? SwarmJson.OtherVersion(protocol)
        : null;
}

/// <summary>A run in the list of recent runs.</summary>
/// <param name="Run">The run ID.</param>
/// <param name="Name">The plan's name.</param>
/// <param name="Leader">The leader's name.</param>
/// <param name="Phase">The run's phase.</param>
/// <param name="Announced">When the run was announced. Drones take part in the oldest announced run first.</param>
/// <param name="Changed">When the run entered its phase.</param>
/// <param name="Verdict">The verdict, once the run is over.</param>
internal sealed record RunEntry(string Run, string Name, string Leader, RunPhase Phase, DateTimeOffset Announced, DateTimeOffset Changed, string? Verdict = null)
{
    /// <summary>The version of the protocol, which <see cref="RunHeader"/> reads.</summary>
    public int V => RunDocument.ProtocolVersion;

    /// <summary>The locations in which the run wants a spare drone, with null for none; or null if it wants no drone.</summary>
    public string?[]? Vacancies { get; init; }

    /// <summary>The plan's target as <c>host:port</c>, or null.</summary>
    public string? Target { get; init; }

    /// <inheritdoc cref="RunTerms.StartedBy"/>
    public string? StartedBy { get; init; }

    /// <inheritdoc cref="RunTerms.Team"/>
    public string? Team { get; init; }

    /// <summary>The ID of the test package.</summary>
    public string? Package { get; init; }

    /// <inheritdoc cref="RunDocument.StoppedBy"/>
    public string? StoppedBy { get; init; }

    /// <inheritdoc cref="RunTerms.HandsOver"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HandsOver { get; init; }

    public int? ExitCode { get; init; }

    [JsonIgnore]
    public bool IsOver => Phase is RunPhase.Completed or RunPhase.Aborted;
}

/// <summary>A warning or an error that a test has logged: a register <c>logged/…</c>.</summary>
/// <param name="Drone">The drone's name.</param>
/// <param name="IsError">Whether it's worse than a warning.</param>
/// <param name="Text">The message, without secrets.</param>
internal sealed record TestLogEntry(string Drone, bool IsError, string Text)
{
    public const string Prefix = "logged/";
}

/// <summary>Asks a run's leader to end the load. From another process, it's a register <c>request/{random ID}</c>.</summary>
/// <param name="Reason">Who asks, and why.</param>
/// <param name="Interrupted">Whether it was Ctrl-C.</param>
internal sealed record StopRequest(string Reason, bool Interrupted = false)
{
    public const string Prefix = "request/";

    public string Reason { get; } = Credentials.Hide(Reason);

    /// <summary>The user that a host has authenticated, or null.</summary>
    public string? By { get; init; }

    /// <summary>The error kind of the limit that a drone has met, or null.</summary>
    public string? Limit { get; init; }

    /// <summary>The last request of a program's setup that failed, or null.</summary>
    public SeenRequest? Request { get; init; }

    /// <summary>Returns what follows "The run was stopped". A host puts the user's name before the reason.</summary>
    public string Explain() => By is not null && Reason.StartsWith($"{By}: ", StringComparison.Ordinal) ? $" by {Reason}" : $": {Reason}";
}

/// <summary>Asks a run's leader to change the load: the register <c>load/{ID}</c>.</summary>
/// <param name="Id">A random ID, which the change in the run document repeats.</param>
/// <param name="Scenario">The scenario's name, or <c>swarm</c> for all.</param>
/// <param name="Load">The load, as the user wrote it.</param>
/// <param name="By">Who asks, and why.</param>
/// <param name="Asked">The time of the request on the store's clock.</param>
internal sealed record LoadRequest(string Id, string Scenario, string Load, string By, DateTimeOffset Asked)
{
    public const string Prefix = "load/";

    public string By { get; } = Credentials.Hide(By);

    /// <summary>How many changes by hand may precede it, or null for any number.</summary>
    public int? After { get; init; }
}
