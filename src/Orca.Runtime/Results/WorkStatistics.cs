using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Measurement;

namespace Orca.Results;

/// <summary>The figures of one scenario, or of all together, either for the warm-up or for the time after it.</summary>
public sealed record WorkStatistics
{
    /// <summary>Gets the number of iterations that were started.</summary>
    public long Started { get; init; }

    /// <summary>Gets the number of iterations that finished.</summary>
    public long Finished { get; init; }

    /// <summary>Gets the number of iterations that passed.</summary>
    public long Ok { get; init; }

    /// <summary>Gets the number of iterations that failed.</summary>
    public long Failed { get; init; }

    /// <summary>
    /// Gets the number of iterations that began in the warm-up and failed after it. The verdict counts them; <see cref="Failed"/> doesn't.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long FailedAfterWarmUp { get; init; }

    /// <summary>
    /// Gets the share of the planned user time in which users were stuck, or of the arrivals that were canceled while stuck, 0 to 1.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double Stuck { get; init; }

    /// <summary>Gets the number of dropped arrivals: no virtual user was free.</summary>
    public long Dropped { get; init; }

    /// <summary>Gets the number of missed arrivals: the drone was too late to start them.</summary>
    public long Missed { get; init; }

    /// <summary>Gets the number of interrupted iterations: they didn't finish before the end of the run.</summary>
    public long Interrupted { get; init; }

    /// <summary>Gets the time that virtual users of <c>users</c> stages were active, added up.</summary>
    public TimeSpan UserTime { get; init; }

    /// <summary>Gets how many iterations the target finished per second.</summary>
    public double Rate { get; init; }

    /// <summary>Gets the time in which <see cref="Finished"/> iterations finish at <see cref="Rate"/>.</summary>
    public TimeSpan Span { get; init; }

    /// <summary>Gets the highest known percentile. Dropped, missed, and interrupted work has no time, and could be slower than all other work. 100 if there was none.</summary>
    public double KnownPercentile { get; init; } = 100;

    /// <summary>Gets the response times of finished iterations, measured from their intended start; <see langword="null"/> if there were none.</summary>
    public TimeStatistics? Response { get; init; }

    /// <summary>Gets the response times without the time in which the user only thought; <see langword="null"/> if no user did.</summary>
    public TimeStatistics? Active { get; init; }

    /// <summary>Gets the service times of finished iterations, measured from their actual start.</summary>
    public TimeStatistics? Service { get; init; }

    /// <summary>Gets the response times of iterations that had passed when they ended.</summary>
    public TimeStatistics? ResponseOk { get; init; }

    /// <summary>Gets the response times of iterations that failed.</summary>
    public TimeStatistics? ResponseFailed { get; init; }

    /// <summary>Gets how late arrivals were started; <see langword="null"/> if there were none.</summary>
    public TimeStatistics? Lateness { get; init; }

    /// <summary>Gets the errors of failed iterations by kind, the most frequent first.</summary>
    public ImmutableArray<ErrorStatistics> Errors { get; init; } = [];

    /// <summary>Gets the steps, by name; empty if these are the figures of all scenarios together.</summary>
    public ImmutableArray<StepStatistics> Steps { get; init; } = [];

    /// <summary>Gets the endpoints, by name; empty for all scenarios together, and for an interval.</summary>
    public ImmutableArray<EndpointStatistics> Endpoints { get; init; } = [];

    /// <summary>
    /// Gets the requests of other HTTP clients than Orca's to other hosts than the target, by endpoint; <see langword="null"/> if there
    /// were none, and for all scenarios together. A report of 2.8 also has those to the target here, timed to the response's headers.
    /// </summary>
    public ImmutableArray<EndpointStatistics>? OtherClients { get; init; }

    /// <summary>Gets the new connections; <see langword="null"/> if there were none.</summary>
    public ConnectionStatistics? Connections { get; init; }

    /// <summary>Gets the requests for tokens; <see langword="null"/> if there were none.</summary>
    public TokenStatistics? Tokens { get; init; }

    /// <summary>Gets the checks, by name.</summary>
    public ImmutableArray<CheckStatistics> Checks { get; init; } = [];

    /// <summary>Gets the custom metrics of the test, by name.</summary>
    public ImmutableArray<MetricStatistics> Metrics { get; init; } = [];

    /// <summary>Gets the streams, by name; <see langword="null"/> if there were none, and for all scenarios together.</summary>
    public ImmutableArray<StreamStatistics>? Streams { get; init; }

    /// <summary>Gets the channels of stamps, by name; <see langword="null"/> if there were none, and for all scenarios together.</summary>
    public ImmutableArray<DeliveryStatistics>? Deliveries { get; init; }

    /// <summary>Gets the users that only listened; <see langword="null"/> if there were none.</summary>
    public ListenerStatistics? Listeners { get; init; }

    /// <summary>Gets the endpoints and, under names that say so, the requests of other clients.</summary>
    internal IEnumerable<EndpointStatistics> EndpointsOfAllClients =>
        Endpoints.Concat((OtherClients ?? []).Select(row => row with { Name = EndpointStatistics.NameOtherClients(row.Name) }));

    /// <summary>Computes the figures from measurements.</summary>
    internal static WorkStatistics Create(ScenarioMeasurement set, TimeSpan span, bool withSteps, bool withBuckets = false)
    {
        var seconds = span.TotalSeconds;
        return new()
        {
            Started = set.Started,
            Finished = set.Finished,
            Ok = set.Passed,
            Failed = set.Failed,
            Dropped = set.Dropped,
            Missed = set.Missed,
            Interrupted = set.Interrupted,
            UserTime = set.UserTime,
            Rate = seconds > 0 ? set.Finished / seconds : 0,
            Span = span,
            FailedAfterWarmUp = set.CarriedFailed,
            Active = set.Thinking is null ? null : TimeStatistics.Create(set.Active(), withBuckets),
            Response = TimeStatistics.Create(set.ResponseOk.Plus(set.ResponseFailed), withBuckets),
            Service = TimeStatistics.Create(set.ServiceOk.Plus(set.ServiceFailed), withBuckets),
            ResponseOk = TimeStatistics.Create(set.ResponseOk),
            ResponseFailed = TimeStatistics.Create(set.ResponseFailed),
            Lateness = TimeStatistics.Create(set.Lateness, withBuckets),
            Errors = ErrorStatistics.Create(set.Errors),
            Steps = withSteps ? [.. ByName(set.Steps).Select(step => StepStatistics.Create(step.Key, step.Value, seconds, withBuckets))] : [],
            Endpoints = withSteps && !withBuckets ? EndpointStatistics.Create(set, seconds) : [],
            OtherClients =
                withSteps && !withBuckets && set.OtherClients.Count > 0 ? EndpointStatistics.OfOtherClients(set, seconds) : null,
            Streams = withSteps && set.Streams.Count > 0 ? StreamStatistics.Create(set, null, seconds) : null,
            Deliveries = withSteps && set.Deliveries.Count > 0 ? DeliveryStatistics.Create(set) : null,
            Connections = ConnectionStatistics.Create(set.Connections),
            Tokens = TokenStatistics.Create(set.Tokens),
            Checks = withSteps ? [.. ByName(set.Checks).Select(check => new CheckStatistics(check.Key, check.Value.Passed, check.Value.Failed))] : [],
            Metrics = withSteps ? [.. ByName(set.Metrics).Select(metric => MetricStatistics.Create(metric.Key, metric.Value, seconds, withBuckets))] : [],
        };
    }

    private static IEnumerable<KeyValuePair<string, T>> ByName<T>(Dictionary<string, T> values) => values.OrderBy(named => named.Key, StringComparer.Ordinal);
}

/// <summary>The figures of one check.</summary>
/// <param name="Name">The check's name.</param>
/// <param name="Passed">How often the check passed.</param>
/// <param name="Failed">How often the check failed.</param>
public sealed record CheckStatistics(string Name, long Passed, long Failed);
