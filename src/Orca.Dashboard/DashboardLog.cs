using Microsoft.Extensions.Logging;

namespace Orca.Dashboard;

internal static partial class DashboardLog
{
    [LoggerMessage(1900, LogLevel.Warning, "The dashboard has neither a token nor an authorization policy. "
        + "Open it on this machine, without a proxy: {Path}?token={Token} "
        + "Keep this token secret: it can run code, also through a tunnel or a proxy that the dashboard can't recognize.")]
    public static partial void RandomToken(ILogger logger, string path, string token);

    [LoggerMessage(1901, LogLevel.Information, "Run {RunId}: {User} {Action}")]
    public static partial void Commanded(ILogger logger, string runId, string user, string action);

    [LoggerMessage(1905, LogLevel.Warning, "Orca:Dashboard:{Key} has no effect, because {Reason}.")]
    public static partial void UnusedKey(ILogger logger, string key, string reason);
}
