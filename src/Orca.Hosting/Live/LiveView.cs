using System.Collections.Immutable;
using Orca.Results;

namespace Orca.Hosting.Live;

/// <summary>The data that the live view shows at one moment.</summary>
internal sealed record LiveView
{
    public required RunStarted Started { get; init; }

    /// <summary>The time since the common start; negative before it.</summary>
    public TimeSpan Elapsed { get; init; }

    /// <summary>The expected length of the load. It changes when a follower starts.</summary>
    public TimeSpan Length => Last?.Detail?.ExpectedEnd ?? Started.Plan.ExpectedDuration;

    /// <summary>Whether the last stage is over, or the run was asked to stop.</summary>
    public bool Draining { get; init; }

    public RunInterval? Last { get; init; }

    /// <summary>Whether the latest figures are too old, because a drone doesn't report.</summary>
    public bool IsBehind => Last is { } last && !Draining && Elapsed - last.To > 3 * Started.Interval;

    /// <summary>Whether a user has thought. All times leave that out.</summary>
    public bool Thinks { get; init; }

    /// <summary>The response times of each scenario in the last interval in which an iteration finished, including the warm-up.</summary>
    public ImmutableDictionary<string, TimeStatistics> Times { get; init; } = ImmutableDictionary<string, TimeStatistics>.Empty;

    /// <summary>The rates that one interval can't tell, as <see cref="SlowRates"/> has them.</summary>
    public ImmutableDictionary<(string Scenario, string? Step), double?> Rates { get; init; } =
        ImmutableDictionary<(string Scenario, string? Step), double?>.Empty;

    /// <summary>The steps of each scenario that has any. A step that didn't finish in the last interval has only its name, so that the rows stay in place.</summary>
    public ImmutableDictionary<string, StepStatistics[]> Steps { get; init; } = ImmutableDictionary<string, StepStatistics[]>.Empty;

    public ImmutableArray<LivePoint> Course { get; init; } = [];

    public ImmutableHashSet<string> Lost { get; init; } = [];

    /// <summary>The drones that were stopped, if they are among <see cref="Lost"/>.</summary>
    public ImmutableHashSet<string> StoppedDrones { get; init; } = [];

    /// <summary>Events and log lines, the latest last.</summary>
    public ImmutableArray<LiveNote> Notes { get; init; } = [];

    public long Asked { get; init; }

    public long Arrived { get; init; }

    public long Finished { get; init; }

    public long Failed { get; init; }

    public long Requests { get; init; }

    public long FailedRequests { get; init; }

    public long Dropped { get; init; }

    public long Missed { get; init; }
}

/// <summary>A line in the event list: an event of the run, or a line that was written to the console.</summary>
/// <param name="At">The run time; null before the load starts.</param>
/// <param name="Text">The text.</param>
/// <param name="Grave">Whether to highlight it.</param>
internal sealed record LiveNote(TimeSpan? At, string Text, bool Grave);

/// <summary>An interval in the live view's chart.</summary>
/// <param name="At">The run time at its end.</param>
/// <param name="Times">The response times of all scenarios together; null where none finished.</param>
/// <param name="Backlogs">The backlog of each queue.</param>
internal readonly record struct LivePoint(TimeSpan At, TimeStatistics? Times, SeriesValue[]? Backlogs = null);
