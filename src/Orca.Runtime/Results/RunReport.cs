using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results;

/// <summary>The report of a run, which every sink receives at the end. Its JSON schema is <c>orca.report/1</c>.</summary>
public sealed record RunReport
{
    /// <summary>The current report schema.</summary>
    public const string CurrentSchema = "orca.report/1";

    /// <summary>Raise it when stored reports need another step to be upgraded.</summary>
    internal const int CurrentRevision = 1;

    /// <summary>Gets the schema of the report. Default: <see cref="CurrentSchema"/>.</summary>
    public string Schema { get; init; } = CurrentSchema;

    /// <summary>Gets the revision of the schema. Orca upgrades a report with a lower one, or with none, when it reads it.</summary>
    public int Revision { get; init; } = CurrentRevision;

    /// <summary>Gets the run ID.</summary>
    public required string RunId { get; init; }

    /// <summary>Gets the plan's name.</summary>
    public string Name { get; init; } = "";

    /// <summary>Gets the swarm's name.</summary>
    public string Swarm { get; init; } = "";

    /// <summary>Gets the user of a host who started the run, or <see langword="null"/>.</summary>
    public string? StartedBy { get; init; }

    /// <summary>Gets the user of a host who stopped the run, or <see langword="null"/>.</summary>
    public string? StoppedBy { get; init; }

    /// <summary>Gets the team that a rule of the host has given the run, or <see langword="null"/>.</summary>
    public string? Team { get; init; }

    /// <summary>Gets what the caller of a host asked for; <see langword="null"/> for other runs, and before 2.8.</summary>
    public StartRequest? Request { get; init; }

    /// <summary>Gets whether the run was a <c>--once</c>, which tries one iteration. It writes no files, so the JSON lacks this.</summary>
    [JsonIgnore]
    public bool IsOnce { get; init; }

    /// <summary>Gets what happened, and what to do about it.</summary>
    public RunSentence Sentence { get; init; } = new("");

    /// <summary>Gets the verdict.</summary>
    public required Verdict Verdict { get; init; }

    /// <summary>Gets the exit code of the process that led the run.</summary>
    public required int ExitCode { get; init; }

    /// <summary>Gets all reasons for the verdict, the decisive ones first; empty if the run passed.</summary>
    public ImmutableArray<VerdictReason> Reasons { get; init; } = [];

    /// <summary>Gets the facts from which the verdict follows, unless the run was aborted; <see langword="null"/> before 3.0.</summary>
    public VerdictFacts? Facts { get; init; }

    /// <summary>Gets the findings that didn't change the verdict, with their codes: the warnings, and then the notes.</summary>
    public ImmutableArray<VerdictReason> Remarks { get; init; } = [];

    /// <summary>Gets why the target was slow, or <see langword="null"/> if there is nothing to say.</summary>
    public Diagnosis? Diagnosis { get; init; }

    /// <summary>Gets notes about the figures that didn't change the verdict, such as how much delay the drones caused.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>Gets when the run was announced, which tells it from others with its ID; <see langword="null"/> before 3.0.</summary>
    public DateTimeOffset? Announced { get; init; }

    /// <summary>Gets the wall-clock time at which the load began, or <see langword="null"/> if it never began.</summary>
    public DateTimeOffset? StartTime { get; init; }

    /// <summary>Gets the wall-clock time at which the run ended.</summary>
    public DateTimeOffset EndTime { get; init; }

    /// <summary>Gets the run time at which the load ended.</summary>
    public TimeSpan RunTime { get; init; }

    /// <summary>Gets the length of the warm-up, which thresholds and totals ignore.</summary>
    public TimeSpan WarmUp { get; init; }

    /// <summary>Gets the length of an interval.</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>Gets the unit in which the plan has most of its rate: <c>min</c>, <c>h</c>, <c>d</c>, or <see langword="null"/>.</summary>
    /// <remarks>It is only for display. All rates of a report are per second.</remarks>
    public string? RateUnit { get; init; }

    /// <summary>Gets the plan in the format of a plan file, including the seed. Secrets appear by name only, and credentials in URLs are redacted.</summary>
    public JsonElement Plan { get; init; } = JsonElement.Parse("{}");

    /// <summary>Gets a hash of the plan's name, scenarios, load, parameters, and HTTP settings. Target, seed, tags, and thresholds don't change it.</summary>
    public string Fingerprint => PlanFingerprint.Of(Plan);

    /// <summary>Gets the changes of the load during the run, in order. The planned load in this report includes them.</summary>
    public ImmutableArray<LoadChange> LoadChanges { get; init; } = [];

    /// <summary>Gets the packages that all drones loaded, the test package first.</summary>
    public ImmutableArray<ReportedPackage> Packages { get; init; } = [];

    /// <summary>Gets what else the run used; <see langword="null"/> in a report from before 2.7.</summary>
    public RunSetup? Setup { get; init; }

    /// <summary>Gets the plan's tags.</summary>
    public ImmutableSortedDictionary<string, string> Tags { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Gets the results of the thresholds, in the order of the plan.</summary>
    public ImmutableArray<ThresholdResult> Thresholds { get; init; } = [];

    /// <summary>Gets the figures of each declared queue; <see langword="null"/> if the plan has none.</summary>
    public ImmutableArray<QueueStatistics>? Queues { get; init; }

    /// <summary>Gets the figures of all scenarios together, excluding the warm-up.</summary>
    public WorkStatistics Totals { get; init; } = new();

    /// <summary>
    /// Gets the requests per second while any scenario ran; <see langword="null"/> if the endpoints' rates add up to it.
    /// </summary>
    public double? RequestRate { get; init; }

    /// <summary>Gets how many requests were traced, including the warm-up; <see langword="null"/> without <c>traces</c>.</summary>
    public long? TracesSent { get; init; }

    /// <summary>Gets the scenarios, in the order of the plan.</summary>
    public ImmutableArray<ScenarioReport> Scenarios { get; init; } = [];

    /// <summary>Gets the mix and the stages of the scenarios with a weight; <see langword="null"/> if there are none.</summary>
    public WorkloadReport? Workload { get; init; }

    /// <summary>Gets the target's queries, calls, exceptions, and bytes; <see langword="null"/> without <c>--count-work</c>.</summary>
    public TargetWork? Work { get; init; }

    /// <summary>Gets the intervals, in order. They add up to the totals and the warm-up.</summary>
    public ImmutableArray<RunInterval> Intervals { get; init; } = [];

    /// <summary>Gets the drones, by rank.</summary>
    public ImmutableArray<DroneReport> Drones { get; init; } = [];

    /// <summary>Gets the figures of each location; <see langword="null"/> if no drone has one.</summary>
    public ImmutableArray<LocationReport>? Locations { get; init; }

    /// <summary>Gets the events, in order.</summary>
    public ImmutableArray<RunEvent> Events { get; init; } = [];

    /// <summary>Gets the custom results that the test attached.</summary>
    public ImmutableArray<AttachmentReport> Attachments { get; init; } = [];

    /// <summary>Gets how much of the planned load was delivered, and which data is missing.</summary>
    public Completeness Completeness { get; init; } = new();

    /// <summary>Gets the folder that the report was written to, or <see langword="null"/>. Not part of the JSON.</summary>
    [JsonIgnore]
    public string? Folder { get; init; }

    /// <summary>Gets links to the results in other places, such as Kibana. Not part of the JSON.</summary>
    [JsonIgnore]
    public ImmutableArray<string> Links { get; init; } = [];

    /// <summary>Gets all measurements, for sinks that need complete histograms; <see langword="null"/> if the report was read from a file.</summary>
    internal IntervalDetail? Detail { get; init; }

    /// <inheritdoc cref="RunIdentity.Of"/>
    internal string Identity => RunIdentity.Of(RunId, Announced);

    /// <summary>Gets the unit for the rate of <see cref="Totals"/>, which is per second unless all scenarios share another.</summary>
    internal string? TotalsUnit => Scenarios.All(scenario => scenario.RateUnit == RateUnit) ? RateUnit : null;

    /// <summary>Gets the run time at which the first warm-up ends. That of a follower counts from its start.</summary>
    internal TimeSpan WarmUpEnd => Scenarios.Select(scenario => scenario.Period)
        .Where(period => period is null || period.MeasuredFrom > period.From).Select(period => period?.MeasuredFrom ?? WarmUp)
        .DefaultIfEmpty(WarmUp).Min();

    /// <summary>Gets the plan's target, or null.</summary>
    internal Uri? Target => Uri.TryCreate(Plan.Target(), UriKind.Absolute, out var address) ? address : null;

    /// <summary>Gets how many drones shared the load, without those that replaced others.</summary>
    internal int Places => Drones.Count(drone => drone.Replaces is null);

    /// <summary>Gets whether some drones were far slower than the others, so that the merged times say little about the target.</summary>
    internal bool HasSlowDrones => Remarks.Any(remark => remark.Code == "drone-slow");

    /// <summary>Gets whether the test is code, and not a URL or a .http file.</summary>
    internal bool HasCode => Plan.Member("parameters").Member(PlanFingerprint.RequestsParameter).ValueKind == JsonValueKind.Undefined;

    /// <summary>Gets the reasons that neither the sentence nor the list of thresholds shows.</summary>
    internal IEnumerable<VerdictReason> FurtherReasons => Reasons.Skip(1).Where(reason => reason.Threshold is null);
}

/// <summary>The verdict on a run. If several apply, the last one in this list wins.</summary>
public enum Verdict
{
    /// <summary>The target met all expectations.</summary>
    Passed,

    /// <summary>The load differed from the planned load, so the run says nothing about the target.</summary>
    Invalid,

    /// <summary>The target broke a threshold, failed too often, or was too slow for the load.</summary>
    Failed,

    /// <summary>The run ended early: no quorum, a failed setup, a stop request.</summary>
    Aborted,
}

/// <summary>A custom result that the test attached.</summary>
/// <param name="Drone">The drone that attached the result.</param>
/// <param name="Scenario">The scenario.</param>
/// <param name="Name">The name of the result.</param>
/// <param name="Value">Any JSON value.</param>
public sealed record AttachmentReport(string Drone, string Scenario, string Name, JsonElement Value);

/// <summary>How much of the planned load was delivered, and which data is missing.</summary>
public sealed record Completeness
{
    /// <summary>Gets the planned and the delivered load of each scenario, in the order of the plan, excluding the warm-up.</summary>
    public ImmutableArray<ScenarioCompleteness> Scenarios { get; init; } = [];

    /// <summary>Gets the number of intervals that lack a drone's measurements or were merged into a wider interval.</summary>
    public int IntervalsMissing { get; init; }

    /// <summary>Gets the drones whose final measurements didn't arrive.</summary>
    public ImmutableArray<string> DronesUnfinished { get; init; } = [];
}

/// <summary>Why the load differed from the planned load.</summary>
public enum InvalidCause
{
    /// <summary>The drones couldn't keep up with the load.</summary>
    Generator,

    /// <summary>No virtual user was free, because the target was slow or the scenario's <c>maxUsers</c> too low.</summary>
    UsersExhausted,

    /// <summary>A drone was lost.</summary>
    DroneLost,

    /// <summary>Drones lost their connection to Redis.</summary>
    Medium,
}

/// <summary>A period of run time.</summary>
/// <param name="From">The start.</param>
/// <param name="To">The end.</param>
public sealed record RunWindow(TimeSpan From, TimeSpan To);

/// <summary>One scenario of a run.</summary>
public sealed record ScenarioReport
{
    /// <summary>Gets the scenario's name.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the test's name.</summary>
    public required string Test { get; init; }

    /// <summary>Gets when it ran, if it follows another scenario or is followed; otherwise <see langword="null"/>.</summary>
    public ScenarioPeriod? Period { get; init; }

    /// <summary>Gets the unit in which the plan has its rate, as <see cref="RunReport.RateUnit"/>.</summary>
    public string? RateUnit { get; init; }

    /// <summary>Gets the figures of the scenario, excluding the warm-up.</summary>
    public required WorkStatistics Measured { get; init; }

    /// <summary>Gets the figures of the warm-up, or <see langword="null"/> if the plan has none.</summary>
    public WorkStatistics? WarmUp { get; init; }

    /// <summary>Gets the figures of each stage; <see langword="null"/> for a single stage, and empty if they weren't measured.</summary>
    public ImmutableArray<StageStatistics>? Stages { get; init; }

    /// <summary>Gets the number of observations that were counted as <c>(other)</c>, because the test used too many names.</summary>
    public long NamesOverCap { get; init; }

    /// <summary>Gets the events of a run with one iteration. They aren't stored.</summary>
    internal ImmutableArray<TranscriptEntry> Transcript { get; init; } = [];
}

/// <summary>One reason for a verdict.</summary>
public sealed record VerdictReason
{
    /// <summary>Gets the verdict that this reason leads to. Another reason can outweigh it.</summary>
    public required Verdict Verdict { get; init; }

    /// <summary>Gets what went wrong.</summary>
    public required string Text { get; init; }

    /// <summary>Gets what to do about it, or <see langword="null"/> if another reason has the same advice.</summary>
    public string? Advice { get; init; }

    /// <summary>Gets the kind of finding, such as <c>stuck-users</c>. Later versions can add codes. Reports before 2.3 have none.</summary>
    public string? Code { get; init; }

    /// <summary>Gets the figures of that kind by name. Times are in milliseconds, and shares from 0 to 1.</summary>
    public ImmutableSortedDictionary<string, double> Figures { get; init; } = ImmutableSortedDictionary<string, double>.Empty;

    /// <summary>Gets the kind of advice, such as <c>look-at-step</c>, or <see langword="null"/>.</summary>
    public string? AdviceCode { get; init; }

    /// <summary>Gets the fault of the swarm that explains it, such as <c>drone-lost</c>, or <see langword="null"/>.</summary>
    public string? Because { get; init; }

    /// <summary>Gets the step, endpoint, check, channel, or kind of error that it points to, or <see langword="null"/>.</summary>
    public string? Subject { get; init; }

    /// <summary>Gets the threshold that the reason is about, as written in the plan, or <see langword="null"/>.</summary>
    public string? Threshold { get; init; }

    /// <summary>Gets why the load differed from the planned load; <see langword="null"/> if it didn't.</summary>
    public InvalidCause? Cause { get; init; }

    /// <summary>Gets the scenario that the reason is about, or <see langword="null"/>.</summary>
    public string? Scenario { get; init; }

    /// <summary>Gets the drones that the reason is about; empty if it isn't about particular drones.</summary>
    public ImmutableArray<string> Drones { get; init; } = [];

    /// <summary>Gets the periods in which the problem occurred; empty if they aren't known.</summary>
    public ImmutableArray<RunWindow> Windows { get; init; } = [];

    /// <summary>Gets whose limit the run has met. Not stored.</summary>
    internal LimitOwner Limit { get; init; }
}

/// <summary>Whose limit a run has met.</summary>
internal enum LimitOwner
{
    Target,

    /// <summary>Its rows, its users, or its time.</summary>
    Test,

    /// <summary>Its open files, ports, threads, memory, or disk.</summary>
    Generator,
}
