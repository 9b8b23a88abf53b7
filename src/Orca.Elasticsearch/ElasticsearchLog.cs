using Microsoft.Extensions.Logging;

namespace Orca.Elasticsearch;

/// <summary>What storing a run logs. Most is informational, because what remains of a problem appears once, after the run.</summary>
internal static partial class ElasticsearchLog
{
    [LoggerMessage(1710, LogLevel.Information, "Elasticsearch at {Address} can't store documents now: {Failure}. The run continues, and its documents wait in {Path}")]
    public static partial void StoreAway(this ILogger logger, string address, string failure, string path);

    [LoggerMessage(1711, LogLevel.Information, "Elasticsearch at {Address} stores documents again")]
    public static partial void StoreBack(this ILogger logger, string address);

    [LoggerMessage(1712, LogLevel.Information, "Elasticsearch at {Address} can't be used: {Reason}. The run continues, and its documents stay in {Path}")]
    public static partial void StoreRefuses(this ILogger logger, string address, string reason, string path);

    [LoggerMessage(1713, LogLevel.Information, "Elasticsearch rejected document {Id} of {Index} with status {Status}, {Reason}. Rejected documents are in {Path}")]
    public static partial void DocumentRefused(this ILogger logger, string id, string index, int status, string reason, string path);

    [LoggerMessage(1720, LogLevel.Warning, "Kibana won't show this run's final metrics, because Orca can't create or write to {Index}. "
        + "Run 'orca elastic setup', and give the key for runs 'index', 'auto_configure', and 'read' on it")]
    public static partial void ResultsSkipped(this ILogger logger, string index);

    [LoggerMessage(1721, LogLevel.Information, "Sent what earlier runs had left in {Folder}. {Result}")]
    public static partial void Replayed(this ILogger logger, string folder, string result);

    [LoggerMessage(1722, LogLevel.Warning, "{Problem} This host keeps trying.")]
    public static partial void NotReplayed(this ILogger logger, Problem problem);
}
