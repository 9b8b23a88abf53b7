using System.Collections.Immutable;
using Orca.Analysis.Trends;
using Orca.Plans;
using Orca.Results;
using Orca.Swarm;

namespace Orca.Hosting;

/// <summary>A run in a list.</summary>
/// <param name="Id">The run's ID.</param>
/// <param name="Name">The name of its plan.</param>
/// <param name="State">How far it has come.</param>
public sealed record OrcaRunSummary(string Id, string Name, OrcaRunState State)
{
    /// <summary>Gets when the run was announced or, once it has a report, when its load began.</summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>Gets its place among the runs that wait for drones, from 1, or <see langword="null"/>.</summary>
    public int? PlaceInLine { get; init; }

    /// <summary>Gets the name of the user who started it, or <see langword="null"/>.</summary>
    public string? StartedBy { get; init; }

    /// <summary>Gets the team that a rule has given it, or <see langword="null"/>.</summary>
    public string? Team { get; init; }

    /// <summary>Gets the ID of its test package, or <see langword="null"/> if it has no published one, or that is unknown.</summary>
    public string? Package { get; init; }

    /// <summary>Gets the name of the user who stopped it, once it has ended, or <see langword="null"/>.</summary>
    public string? StoppedBy { get; init; }

    /// <summary>Gets the verdict, or <see langword="null"/> until the run has ended.</summary>
    public Verdict? Verdict { get; init; }

    /// <summary>Gets the first sentence of its report, or <see langword="null"/> if this host hasn't read that.</summary>
    public string? Sentence { get; init; }

    /// <summary>Gets its tags. Empty if this host knows the run only from the swarm's list.</summary>
    public IReadOnlyDictionary<string, string> Tags { get; init; } = ImmutableDictionary<string, string>.Empty;

    internal bool IsInterrupted { get; init; }

    internal string? Target { get; init; }

    /// <inheritdoc cref="RunReport.Announced"/>
    internal DateTimeOffset? Announced { get; init; }

    /// <inheritdoc cref="RunIdentity.Of"/>
    internal string Identity => RunIdentity.Of(Id, Announced);

    internal DateTimeOffset? EndTime { get; init; }

    internal bool IsOfExperiment => Tags.ContainsKey(FeedPositions.Name);

    /// <summary>Gets what the summary knows of the plan.</summary>
    internal RunPlan Outline => new()
    {
        Name = Name,
        Package = new(Package ?? Name, null),
        Target = Uri.TryCreate($"{Target}/", UriKind.Absolute, out var target) && !target.IsFile ? target : null,
        Tags = Tags.ToImmutableSortedDictionary(),
        Scenarios = [],
    };

    internal int? ExitCode => Verdict switch
    {
        null => null,
        Results.Verdict.Passed => Orca.ExitCode.Passed,
        Results.Verdict.Failed => Orca.ExitCode.Failed,
        Results.Verdict.Invalid => Orca.ExitCode.Invalid,
        _ => IsInterrupted ? Orca.ExitCode.Interrupted : Orca.ExitCode.Aborted,
    };

    // A run counts as ended only when it has its result.
    internal static OrcaRunState StateOf(RunPhase phase) => phase switch
    {
        RunPhase.Announcing or RunPhase.Aborted => OrcaRunState.Waiting,
        RunPhase.Starting => OrcaRunState.Preparing,
        _ => OrcaRunState.Running,
    };

    internal static OrcaRunSummary Of(RunSummary stored) => new(stored.Id, stored.Name, OrcaRunState.Ended)
    {
        Time = stored.Time,
        Announced = stored.Announced,
        EndTime = stored.EndTime,
        StartedBy = stored.StartedBy,
        Team = stored.Team,
        Package = stored.Package,
        Target = stored.Target,
        StoppedBy = stored.StoppedBy,
        Verdict = stored.Verdict,
        IsInterrupted = stored.IsInterrupted,
        Sentence = stored.Sentence,
        Tags = stored.Tags,
    };

    internal static OrcaRunSummary Of(RunEntry entry) =>
        new(entry.Run, entry.Name, entry.IsOver ? OrcaRunState.Ended : StateOf(entry.Phase))
        {
            Time = entry.Announced,
            Announced = entry.Announced,
            StartedBy = entry.StartedBy,
            Team = entry.Team,
            Package = entry.Package,
            StoppedBy = entry.StoppedBy,
            Verdict = Enum.TryParse(entry.Verdict, ignoreCase: true, out Verdict verdict) ? verdict : null,
        };
}

/// <summary>How far a run has come.</summary>
public enum OrcaRunState
{
    /// <summary>The run waits for drones.</summary>
    Waiting,

    /// <summary>Its drones set up the test.</summary>
    Preparing,

    /// <summary>Its load is running, or ending.</summary>
    Running,

    /// <summary>It has its result.</summary>
    Ended,
}
