namespace Orca.Results;

/// <summary>The figures of one stage of a scenario's load. An iteration counts in the stage in which it was due.</summary>
public sealed record StageStatistics
{
    /// <summary>Gets the stage's place in the load, from 1.</summary>
    public int Number { get; init; }

    /// <summary>Gets the stage's name, or <see langword="null"/>.</summary>
    public string? Name { get; init; }

    /// <summary>Gets the unit in which the plan has its rate, as <see cref="RunReport.RateUnit"/>.</summary>
    public string? RateUnit { get; init; }

    /// <summary>Gets the planned load for people, such as <c>10 to 30/s</c>, or <c>3 stages</c> if neighbors share the figures.</summary>
    public string Load { get; init; } = "";

    /// <summary>Gets whether a change of the load replaced the planned one for some of this time.</summary>
    public bool Changed { get; init; }

    /// <summary>Gets the run time at the start of the stage, or at the end of the warm-up if that is later.</summary>
    public TimeSpan From { get; init; }

    /// <summary>Gets the run time at the end of the stage, or earlier if the load was stopped or its iterations were done.</summary>
    public TimeSpan To { get; init; }

    /// <summary>Gets the number of iterations that finished.</summary>
    public long Finished { get; init; }

    /// <summary>Gets the number of iterations that failed.</summary>
    public long Failed { get; init; }

    /// <summary>Gets the number of iterations without a time, such as dropped, missed, and interrupted ones.</summary>
    public long Unfinished { get; init; }

    /// <summary>Gets the number of requests that began in the stage.</summary>
    public long Requests { get; init; }

    /// <summary>Gets how many of those requests failed.</summary>
    public long FailedRequests { get; init; }

    /// <summary>Gets how many iterations the target finished per second.</summary>
    public double Rate { get; init; }

    /// <summary>Gets the response times of finished iterations; <see langword="null"/> if there were none.</summary>
    public TimeStatistics? Response { get; init; }

    /// <summary>Gets the response times without the time in which the user only thought; <see langword="null"/> if no user did.</summary>
    public TimeStatistics? Active { get; init; }
}
