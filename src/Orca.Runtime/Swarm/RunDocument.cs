using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Packages;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Swarm;

/// <summary>The state of a run: the register <c>run</c>. Only the run's leader changes it, and its drones obey it.</summary>
internal sealed record RunDocument
{
    /// <summary>A swarm has one protocol. A new optional field keeps this number, and any other change raises it.</summary>
    public const int ProtocolVersion = 3;

    public int V { get; init; } = ProtocolVersion;

    public required string Run { get; init; }

    /// <summary>When it was announced.</summary>
    public required DateTimeOffset Announced { get; init; }

    public required string Leader { get; init; }

    /// <summary>Whether its leader has left, so that the next one can take over at once.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsHandedOver { get; init; }

    public RunTerms? Terms { get; init; }

    public required RunPhase Phase { get; init; }

    /// <summary>What the run tests. Once the run is over, it has no secrets.</summary>
    public required EncodedSpec Spec { get; init; }

    public required PackageLock Lock { get; init; }

    /// <summary>Whether the packages come from the leader instead of a feed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LeaderSendsPackages { get; init; }

    /// <summary>The members, once the quorum has joined.</summary>
    public ImmutableArray<RosterEntry> Roster { get; init; } = [];

    /// <summary>Whether each member opens a connection to the target after its setup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ChecksConnections { get; init; }

    /// <summary>Whether idle drones replace lost or stopped members.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TakesSpares { get; init; }

    /// <summary>Why they don't although the plan allows it, or null.</summary>
    public string? NoSpares { get; init; }

    /// <summary>The drones that set up to replace the member with their index, or null. They have no slots yet.</summary>
    public ImmutableArray<RosterEntry>? Spares { get; init; }

    /// <summary>The run time since which no member is active and the run waits for a spare, or null.</summary>
    public double? EmptyFromMs { get; init; }

    /// <summary>The member that runs the setup and the teardown for the swarm.</summary>
    public string? SwarmSetUpBy { get; init; }

    /// <summary>The result of the setup for the swarm, from when it is done until the run is over; else null.</summary>
    public SwarmSetUp? SwarmSetUp { get; init; }

    /// <summary>Where each scenario runs, once the setup for the swarm is done.</summary>
    public ImmutableArray<Placement> Placements { get; init; } = [];

    /// <summary>For each place, how many of its members have retired from the roster; or null if none has.</summary>
    public ImmutableArray<int>? Retired { get; init; }

    /// <summary>Whether all members have finished, so that the teardown for the swarm can run.</summary>
    public bool SwarmTearsDown { get; init; }

    /// <summary>The assignments of slots, by epoch. A run that takes spares drops those that no one needs any more.</summary>
    public ImmutableArray<ShareEntry> Shares { get; init; } = [];

    /// <summary>The shares of the plan's locations as they were rounded at the start, or null.</summary>
    public ImmutableArray<LocationShare>? Locations { get; init; }

    /// <summary>A sentence for each scenario that has too few users for the shares of the plan, or null.</summary>
    public ImmutableArray<string>? ShareWarnings { get; init; }

    /// <summary>All changes of the load so far, in order.</summary>
    public ImmutableArray<LoadChange> Changes { get; init; } = [];

    /// <summary>The ends of the iterations stages that were done early, and the starts of followers.</summary>
    public ImmutableArray<LoadChange> StageEnds { get; init; } = [];

    /// <summary>When the load starts, on the store's clock.</summary>
    public DateTimeOffset? StartTime { get; init; }

    /// <summary>How the load ended early, or null.</summary>
    public EarlyEnd? Ended { get; init; }

    /// <summary>How the teardown of the program that leads the run failed, or null.</summary>
    public PartFailure? TearDownFailure { get; init; }

    /// <summary>Why the run was aborted, or null.</summary>
    public string? Reason { get; init; }

    /// <summary>The user whose request stopped the run, or null.</summary>
    public string? StoppedBy { get; init; }

    /// <summary>The verdict once the run is over, for its entry in the list of runs.</summary>
    public string? Verdict { get; init; }

    /// <summary>The exit code that comes with <see cref="Verdict"/>.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The end in the leader's report, once the run is over.</summary>
    public DateTimeOffset? EndTime { get; init; }

    [JsonIgnore]
    public bool IsOver => Phase is RunPhase.Completed or RunPhase.Aborted;

    [JsonIgnore]
    public IEnumerable<RosterEntry> Active => Roster.Where(entry => entry.State == RosterState.Active);

    /// <summary>Everything in which the load differs from the plan.</summary>
    [JsonIgnore]
    public ImmutableArray<LoadChange> AllChanges => [.. StageEnds, .. Changes];

    /// <summary>Returns the plan without the rest of the stages that were done early.</summary>
    public RunPlan Shorten(RunPlan plan) => plan.After(StageEnds);

    public Outcome<RunPlan> ReadPlan() => Spec.Decode().TryGet(out var spec, out var problems) ? spec.Plan : problems;

    public RosterEntry? Find(string member) => Roster.FirstOrDefault(entry => entry.Member == member);
}

/// <summary>The phases of a run, in order.</summary>
internal enum RunPhase
{
    Announcing,
    Starting,
    Running,
    Draining,
    Completed,
    Aborted,
}

/// <summary>A member of a run.</summary>
/// <param name="Drone">The drone's name.</param>
/// <param name="Life">The life of its process, which changes with each restart.</param>
/// <param name="Host">The name of its machine.</param>
/// <param name="Index">Its number among the drones of the run, from 0.</param>
/// <param name="State">Whether it takes part.</param>
/// <param name="Reason">Why it doesn't, as the end of a sentence that begins with its name.</param>
internal sealed record RosterEntry(string Drone, string Life, string Host, int Index, RosterState State, string? Reason = null)
{
    /// <summary>The name of the register in which it describes itself.</summary>
    [JsonIgnore]
    public string Member { get; } = MemberRecord.NameOf(Drone, Life);

    /// <inheritdoc cref="MemberRecord.Location"/>
    public string? Location { get; init; }

    /// <inheritdoc cref="MemberRecord.Check"/>
    public ConnectionCheck? Check { get; init; }

    /// <summary>The leader's answer if it was asked to stop in a run that takes spares, or null.</summary>
    public Departure? Departure { get; init; }

    /// <summary>Whether it was stopped, and a spare continued its load without a gap.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasHandedOver { get; init; }
}

internal enum Departure
{
    /// <summary>It continues its load while a spare prepares.</summary>
    Asked,

    /// <summary>A spare is ready, or none is in sight.</summary>
    Allowed,
}

internal enum RosterState
{
    /// <summary>It takes part.</summary>
    Active,

    /// <summary>The leader excluded it before the load started.</summary>
    Dropped,

    /// <summary>It was lost, failed, or left during the load. It never returns to this run.</summary>
    Lost,
}

/// <summary>The slots of one member.</summary>
/// <param name="Member">The name of the member's register.</param>
/// <param name="Epoch">The number of the assignment. A later one replaces an earlier one.</param>
/// <param name="FromMs">The run time from which the assignment applies.</param>
/// <param name="Slots">The slots.</param>
internal sealed record ShareEntry(string Member, int Epoch, double FromMs, [property: JsonConverter(typeof(SlotSetConverter))] SlotSet Slots)
{
    /// <inheritdoc cref="Share.Leftovers"/>
    public ImmutableArray<Leftover>? Leftovers { get; init; }

    /// <summary>Whether it has no event: it's a step of a replacement, or all that is left of a reassignment of lost slots.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForSpare { get; init; }
}

/// <summary>A replaced member that the roster no longer has. The register <c>history</c> lists them.</summary>
/// <param name="Entry">Its entry in the roster.</param>
/// <param name="Next">The first share of the member that replaced it.</param>
internal sealed record RetiredMember(RosterEntry Entry, ShareEntry Next);

/// <summary>How the load of a run ended early.</summary>
/// <param name="AtMs">The run time.</param>
/// <param name="Reason">Why, in one sentence.</param>
/// <param name="ByThreshold">Whether an aborting threshold failed.</param>
/// <param name="Interrupted">Whether the user pressed Ctrl-C.</param>
/// <param name="IsDone">Whether all iterations were done.</param>
internal sealed record EarlyEnd(double AtMs, string Reason, bool ByThreshold = false, bool Interrupted = false, bool IsDone = false)
{
    /// <inheritdoc cref="StopRequest.Limit"/>
    public string? Limit { get; init; }
}

/// <summary>Versions of the run document: the leader's term, a random number drawn for that term, and a counter.</summary>
/// <remarks>Because of the random number, two leaders never write the same version. All versions are below 2^53, because Redis scripts calculate with doubles.</remarks>
internal static class RunVersion
{
    private const int CounterBits = 24;
    private const int TermBits = 40;

    /// <summary>Returns the first version of the next term.</summary>
    public static long NextTerm(long version, Random random) => ((GetTerm(version) + 1) << TermBits) + (random.NextInt64(1 << 16) << CounterBits);

    public static long GetTerm(long version) => version >> TermBits;

    /// <summary>Returns the version of a leader's n-th heartbeat, or other register, in its term.</summary>
    public static long Count(long version, long n) => (version >> CounterBits << CounterBits) + n;
}
