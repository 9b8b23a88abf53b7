using System.Collections.Immutable;

namespace Orca.Results;

/// <summary>What the drones of one location measured, excluding the warm-up. Its times come from their merged histograms.</summary>
public sealed record LocationReport
{
    /// <summary>Gets the location's name.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the IDs of all drones that worked there, also for a part of the run.</summary>
    public ImmutableArray<string> Drones { get; init; } = [];

    /// <summary>Gets the share of the load that its drones got at the start, from 0 to 1.</summary>
    public double PlannedShare { get; init; }

    /// <summary>Gets its share of the iterations that were started, from 0 to 1.</summary>
    public double Share { get; init; }

    /// <summary>Gets the number of HTTP requests.</summary>
    public long Requests { get; init; }

    /// <summary>Gets the number of HTTP requests that failed.</summary>
    public long FailedRequests { get; init; }

    /// <summary>Gets the quickest TCP handshake of its drones in milliseconds, or <see langword="null"/>.</summary>
    public double? ConnectTime { get; init; }

    /// <summary>Gets the figures of all scenarios together.</summary>
    public WorkStatistics Totals { get; init; } = new();

    /// <summary>Gets the scenarios with their steps and endpoints, in the order of the plan.</summary>
    public ImmutableArray<ScenarioReport> Scenarios { get; init; } = [];
}

/// <summary>What the drones of one location did in one interval, in all scenarios.</summary>
public sealed record LocationFigures
{
    /// <summary>Gets the location's name.</summary>
    public required string Name { get; init; }

    /// <summary>Gets whether these are the figures of the warm-up. An interval can have both kinds.</summary>
    public bool IsWarmUp { get; init; }

    /// <summary>Gets the number of iterations that finished.</summary>
    public long Finished { get; init; }

    /// <summary>Gets the number of iterations that failed.</summary>
    public long Failed { get; init; }

    /// <summary>Gets the number of HTTP requests.</summary>
    public long Requests { get; init; }

    /// <summary>Gets the number of HTTP requests that failed.</summary>
    public long FailedRequests { get; init; }

    /// <summary>Gets the response times of iterations, with their histogram; <see langword="null"/> if none finished.</summary>
    public TimeStatistics? Response { get; init; }
}
