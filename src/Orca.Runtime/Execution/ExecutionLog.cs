using Microsoft.Extensions.Logging;

namespace Orca.Execution;

/// <summary>The log events of the engine, 1500 to 1599.</summary>
internal static partial class ExecutionLog
{
    [LoggerMessage(1500, LogLevel.Debug, "Load starts in {Delay} with {Slots} of {Total} slots")]
    public static partial void LoadBegins(ILogger logger, TimeSpan delay, int slots, int total);

    [LoggerMessage(1501, LogLevel.Debug, "Share of epoch {Epoch} applies from {From} with {Slots} of {Total} slots")]
    public static partial void ShareApplied(ILogger logger, int epoch, TimeSpan from, int slots, int total);

    [LoggerMessage(1502, LogLevel.Warning, "Missed {Count} arrivals of scenario {Scenario}: they were already due when this drone got them")]
    public static partial void ArrivalsCameLate(ILogger logger, long count, string scenario);

    [LoggerMessage(1503, LogLevel.Debug, "Load ended at {RunTime}; {Busy} users are still working")]
    public static partial void LoadDrains(ILogger logger, TimeSpan runTime, long busy);

    [LoggerMessage(1504, LogLevel.Warning, "Canceled the iterations of {Busy} users at {RunTime}, because the grace period is over")]
    public static partial void IterationsCutShort(ILogger logger, TimeSpan runTime, long busy);

    [LoggerMessage(1505, LogLevel.Warning, "Abandoned {Count} iterations that did not end when canceled")]
    public static partial void IterationsAbandoned(ILogger logger, int count);

    [LoggerMessage(1506, LogLevel.Information, "{Hook} of scenario {Scenario} failed")]
    public static partial void HookFailed(ILogger logger, Exception exception, string hook, string scenario);

    [LoggerMessage(1507, LogLevel.Error, "The load ends, as its dispatcher failed")]
    public static partial void DispatcherFailed(ILogger logger, Exception exception);

    [LoggerMessage(1508, LogLevel.Debug, "Warming up the engine failed; the first second of load may be slower")]
    public static partial void RehearsalFailed(ILogger logger, Exception exception);

    [LoggerMessage(1510, LogLevel.Information, "An iteration of scenario {Scenario} failed")]
    public static partial void IterationFailed(ILogger logger, Exception exception, string scenario);

    [LoggerMessage(1511, LogLevel.Information, "A callback of a test failed when its iteration was canceled")]
    public static partial void CallbackFailed(ILogger logger, Exception exception);
}
