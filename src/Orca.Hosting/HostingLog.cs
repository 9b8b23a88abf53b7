using Microsoft.Extensions.Logging;

namespace Orca.Hosting;

internal static partial class HostingLog
{
    [LoggerMessage(1800, LogLevel.Critical, "Orca itself failed")]
    public static partial void Broken(ILogger logger, Exception exception);

    [LoggerMessage(1801, LogLevel.Critical, "Drone {Drone} failed and restarts")]
    public static partial void DroneFailed(ILogger logger, string drone, Exception exception);

    [LoggerMessage(1802, LogLevel.Information, "Leader {Leader} stands by for run {Run} and takes it over if its leader is lost")]
    public static partial void Waiting(ILogger logger, string leader, string run);

    [LoggerMessage(1803, LogLevel.Warning,
        "Tests run in the drone's own process, where they can read its environment and secrets, or crash it. {Problem}")]
    public static partial void NotIsolated(ILogger logger, Problem problem);

    [LoggerMessage(1810, LogLevel.Warning, "Disposing the sink {Sink} failed: {Reason}")]
    public static partial void SinkNotDisposed(ILogger logger, string sink, string reason);

    [LoggerMessage(1811, LogLevel.Warning, "Run {Run}: {Problem}")]
    public static partial void RunHadProblem(ILogger logger, string run, Problem problem);

    [LoggerMessage(1812, LogLevel.Warning, "{Sentences}")]
    public static partial void UnusedKeys(ILogger logger, string sentences);

    [LoggerMessage(1815, LogLevel.Error, "A rule of Authorize failed, so it refuses the action {Action} on {Plan}.")]
    public static partial void RuleFailed(ILogger logger, OrcaAction action, string plan, Exception exception);

    [LoggerMessage(1816, LogLevel.Warning, "{Action} of {RunId} by {User} was refused. {Refusal}")]
    public static partial void Refused(ILogger logger, OrcaAction action, string user, string runId, string refusal);

    [LoggerMessage(1817, LogLevel.Error, "A filter of ShowRuns failed for run {RunId}. It hides each run for which it fails.")]
    public static partial void FilterFailed(ILogger logger, string runId, Exception exception);

    [LoggerMessage(1818, LogLevel.Information, "Run {RunId} was handed over. This host takes it, unless another leader does.")]
    public static partial void TakesHandedOver(ILogger logger, string runId);

    [LoggerMessage(1830, LogLevel.Information, "Run {RunId} was deleted by {User}.")]
    public static partial void Deleted(ILogger logger, string runId, string user);

    [LoggerMessage(1831, LogLevel.Warning, "Some of the deleted run {RunId} is left, and Orca keeps trying. {Problem}")]
    public static partial void NotRemoved(ILogger logger, string runId, Problem problem);

    [LoggerMessage(1832, LogLevel.Warning, "Some runs that are older than Orca:KeepRuns are left. {Problem}")]
    public static partial void OldRunsLeft(ILogger logger, Problem problem);

    [LoggerMessage(1833, LogLevel.Information, "Run {RunId} is older than Orca:KeepRuns, so its folder is removed.")]
    public static partial void Expired(ILogger logger, string runId);

    // These are in the dashboard's range, because users' alerts know them by these numbers.
    [LoggerMessage(1902, LogLevel.Warning, "Run {RunId} has lost its leader. This host takes it over, unless another leader does.")]
    public static partial void TakesOver(ILogger logger, string runId);

    [LoggerMessage(1903, LogLevel.Error, "This host can't follow run {RunId}.")]
    public static partial void NotFollowed(ILogger logger, string runId, Exception exception);

    [LoggerMessage(1904, LogLevel.Warning, "Run {RunId}: {Problem}")]
    public static partial void HadProblem(ILogger logger, string runId, Problem problem);
}
