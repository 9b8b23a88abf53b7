using System.Collections.Immutable;

namespace Orca.Results;

/// <summary>The figures of one scenario, or of all together, in one interval.</summary>
public sealed record IntervalFigures
{
    internal static IntervalFigures None { get; } = new() { Name = "swarm" };

    /// <summary>Gets the scenario's name, or <c>swarm</c> for all scenarios together.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the number of virtual users that the plan asks for at the end of the interval.</summary>
    public int UsersAsked { get; init; }

    /// <summary>Gets the number of virtual users that ran on all drones at the end of the interval.</summary>
    public int Users { get; init; }

    /// <summary>Gets the number of arrivals that the plan asks for in the interval.</summary>
    public long ArrivalsAsked { get; init; }

    /// <summary>Gets the number of arrivals that were started.</summary>
    public long Arrivals { get; init; }

    /// <summary>Gets the time that the plan asks virtual users to be active in the interval, added up.</summary>
    public TimeSpan UserTimeAsked { get; init; }

    /// <summary>Gets the time that virtual users were active, added up.</summary>
    public TimeSpan UserTime { get; init; }

    /// <summary>Gets the number of iterations that were started.</summary>
    public long Started { get; init; }

    /// <summary>Gets the number of dropped arrivals: no virtual user was free.</summary>
    public long Dropped { get; init; }

    /// <summary>Gets the number of missed arrivals: the drone was too late to start them.</summary>
    public long Missed { get; init; }

    /// <summary>Gets the number of interrupted iterations: they didn't finish before the end of the run.</summary>
    public long Interrupted { get; init; }

    /// <summary>Gets the number of iterations that passed.</summary>
    public long Ok { get; init; }

    /// <summary>Gets the number of iterations that failed.</summary>
    public long Failed { get; init; }

    /// <summary>Gets the number of finished iterations per second.</summary>
    public double Rate { get; init; }

    /// <summary>Gets the response times of finished iterations, measured from their intended start; <see langword="null"/> if there were none.</summary>
    public TimeStatistics? Response { get; init; }

    /// <summary>
    /// Gets the response times without the time in which the user only thought; <see langword="null"/> until a user has.
    /// </summary>
    public TimeStatistics? Active { get; init; }

    /// <summary>Gets the service times of finished iterations, measured from their actual start; <see langword="null"/> if there were none.</summary>
    public TimeStatistics? Service { get; init; }

    /// <summary>Gets the distribution of the response times; <see langword="null"/> if no iteration finished.</summary>
    public TimeSpread? Spread { get; init; }

    /// <summary>Gets the p99 of how late arrivals were started, in milliseconds; <see langword="null"/> if there were none.</summary>
    public double? LatenessP99 { get; init; }

    /// <summary>Gets the HTTP requests of all steps, without times and errors; <see langword="null"/> if there were none.</summary>
    public HttpStatistics? Http { get; init; }

    /// <summary>Gets the errors of failed iterations by kind, without samples.</summary>
    public ImmutableArray<ErrorStatistics> Errors { get; init; } = [];

    /// <summary>Gets the steps that finished, without errors and HTTP requests.</summary>
    public ImmutableArray<StepStatistics> Steps { get; init; } = [];

    /// <summary>Gets the response times as a compressed HdrHistogram (V2); empty if there were none.</summary>
    internal ReadOnlyMemory<byte> ResponseHistogram { get; init; }

    /// <summary>Gets the service times as a compressed HdrHistogram (V2); empty if there were none.</summary>
    internal ReadOnlyMemory<byte> ServiceHistogram { get; init; }
}
