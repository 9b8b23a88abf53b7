using Microsoft.Extensions.Logging;
using Orca.Results;
using Orca.Swarm;

namespace Orca.Runs.Leading;

internal static partial class LeaderLog
{
    [LoggerMessage(1000, LogLevel.Information, "Run {Run} is announced, and waits for {Drones}")]
    public static partial void Announced(ILogger logger, string run, string drones);

    [LoggerMessage(1030, LogLevel.Information, "Run {Run}: the leader sends {Id} {Version}, from chunk {Chunk} on")]
    public static partial void SendsPackage(ILogger logger, string run, string id, string version, int chunk);

    /// <summary>Everything that the report also says.</summary>
    [LoggerMessage(EventId = 1021, Message = "Run {Run}: {What}")]
    public static partial void Happened(ILogger logger, LogLevel level, string run, string what);

    [LoggerMessage(1011, LogLevel.Warning, "Run {Run}: Redis has lost data; the leader restores it")]
    public static partial void Restores(ILogger logger, string run);

    [LoggerMessage(1006, LogLevel.Warning, "Run {Run}: a snapshot of member {Member} was rejected: {Problem}")]
    public static partial void SnapshotRefused(ILogger logger, string run, string member, Problem problem);

    [LoggerMessage(1014, LogLevel.Warning, "Run {Run}: the results of the previous leader are incomplete: {Problem}")]
    public static partial void NotRestored(ILogger logger, string run, Problem problem);

    [LoggerMessage(1040, LogLevel.Information, "Run {Run} goes on, and this leader leaves it to the next one")]
    public static partial void HandedOver(ILogger logger, string run);

    [LoggerMessage(1009, LogLevel.Information, "Run {Run} ended: {Verdict}")]
    public static partial void Ended(ILogger logger, string run, Verdict verdict);

    [LoggerMessage(1020, LogLevel.Warning, "Run {Run}: the leader couldn't tell the drones that the run is {Phase}, because Redis doesn't respond. They become idle after leaderTimeout")]
    public static partial void EndUntold(ILogger logger, string run, RunPhase phase);
}
