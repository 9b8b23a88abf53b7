using Orca.Measurement;

namespace Orca.Results;

/// <summary>The requests for bearer tokens, from before the load to its end. They count in no other metric.</summary>
public sealed record TokenStatistics
{
    /// <summary>Gets how often Orca asked for a token.</summary>
    public long Count { get; init; }

    /// <summary>Gets how often it got none.</summary>
    public long Failed { get; init; }

    /// <summary>Gets the times until it had a token or a failure.</summary>
    public TimeStatistics? Times { get; init; }

    internal static TokenStatistics? Create(TokenMeasurement? tokens) => tokens is { Times.Count: > 0 }
        ? new() { Count = tokens.Times.Count, Failed = tokens.Failed, Times = TimeStatistics.Create(tokens.Times) }
        : null;
}
