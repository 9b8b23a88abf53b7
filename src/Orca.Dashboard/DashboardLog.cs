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

    [LoggerMessage(1902, LogLevel.Warning, "Run {RunId} has lost its leader. The dashboard takes it over, unless another leader does.")]
    public static partial void TakesOver(ILogger logger, string runId);

    [LoggerMessage(1903, LogLevel.Error, "The dashboard can't follow run {RunId}.")]
    public static partial void NotFollowed(ILogger logger, string runId, Exception exception);

    [LoggerMessage(1904, LogLevel.Warning, "Run {RunId}: {Problem}")]
    public static partial void HadProblem(ILogger logger, string runId, Problem problem);

    [LoggerMessage(1905, LogLevel.Warning, "Orca:Dashboard:{Key} has no effect, because {Reason}.")]
    public static partial void UnusedKey(ILogger logger, string key, string reason);
}
