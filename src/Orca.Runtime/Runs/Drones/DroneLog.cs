using Microsoft.Extensions.Logging;
using Orca.Packages;

namespace Orca.Runs.Drones;

internal static partial class DroneLog
{
    [LoggerMessage(1100, LogLevel.Information, "Drone {Drone} is idle in swarm {Swarm}")]
    public static partial void Idle(ILogger logger, string drone, string swarm);

    [LoggerMessage(1101, LogLevel.Information, "Drone {Drone} prepares for run {Run}: {Package}")]
    public static partial void Considering(ILogger logger, string drone, string run, PackageVersion package);

    [LoggerMessage(1102, LogLevel.Warning, "Drone {Drone} declined run {Run}: {Reason}")]
    public static partial void Declined(ILogger logger, string drone, string run, Problem reason);

    [LoggerMessage(1103, LogLevel.Information, "Drone {Drone} joined run {Run} as {Life}")]
    public static partial void Joined(ILogger logger, string drone, string life, string run);

    [LoggerMessage(1104, LogLevel.Information, "Drone {Drone} takes no part in run {Run}: {Reason}")]
    public static partial void NotNeeded(ILogger logger, string drone, string run, string reason);

    [LoggerMessage(1105, LogLevel.Error, "Drone {Drone} failed in run {Run}: {Problem}")]
    public static partial void Failed(ILogger logger, string drone, string run, Problem problem);

    [LoggerMessage(1106, LogLevel.Information, "Drone {Drone} is armed for run {Run}, its clock known within {ErrorMs:0.###} ms")]
    public static partial void Armed(ILogger logger, string drone, string run, double errorMs);

    [LoggerMessage(1107, LogLevel.Information, "Drone {Drone} starts its share of run {Run}: {Slots} of {Total} slots")]
    public static partial void Started(ILogger logger, string drone, string run, int slots, int total);

    [LoggerMessage(1109, LogLevel.Information, "Drone {Drone} has finished run {Run}")]
    public static partial void Finished(ILogger logger, string drone, string run);

    [LoggerMessage(1110, LogLevel.Warning, "Drone {Drone} rejected the document of run {Run}: {Problem}")]
    public static partial void DocumentRefused(ILogger logger, string drone, string run, Problem problem);

    [LoggerMessage(1111, LogLevel.Information, "Drone {Drone} stopped")]
    public static partial void Stopped(ILogger logger, string drone);

    [LoggerMessage(1113, LogLevel.Warning, "Drone {Drone} has no leader any more in run {Run}. Redis keeps its measurements for a leader that resumes the run")]
    public static partial void Unacknowledged(ILogger logger, string drone, string run);

    [LoggerMessage(1119, LogLevel.Information, "Drone {Drone} was asked to stop, and leaves run {Run}: its slots go to the others")]
    public static partial void Leaving(ILogger logger, string drone, string run);

    [LoggerMessage(1140, LogLevel.Information, "Drone {Drone} leaves run {Run} for now, because run {Older} lacks drones")]
    public static partial void Moved(ILogger logger, string drone, string run, string older);

    [LoggerMessage(1150, LogLevel.Information, "Drone {Drone} sets up to replace {Other} in run {Run}")]
    public static partial void Replaces(ILogger logger, string drone, string other, string run);

    [LoggerMessage(1141, LogLevel.Warning, "A running drone on {Host} is named {Name} already, so this one is named {Drone}")]
    public static partial void NameTaken(ILogger logger, string name, string host, string drone);
}
