using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;

namespace Orca.Hosting.Watchers;

/// <summary>Runs the watcher of this host until the host stops. Its failure ends only a host that is Orca's own.</summary>
internal sealed class WatcherService(
    IOptions<OrcaOptions> configured,
    IEnumerable<ISwarmConnector> connectors,
    DiagnosticsPackage package,
    MemberLoops loops,
    OptionsCheck check,
    ILogger<WatcherService> logger) : BackgroundService
{
    private const string Member = "watcher";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (check.Problems is [var invalid, ..])
        {
            Fail(invalid);
            return;
        }

        try
        {
            loops.Start(Member);
            var loaded = await package.LoadAsync(configured.Value, stoppingToken).ConfigureAwait(false);
            if (!loaded.TryGet(out var diagnostics, out var problems))
            {
                Fail(problems[0]);
                return;
            }

            await diagnostics.WatchAsync(configured.Value, connectors.Last(), logger, stoppingToken).ConfigureAwait(false);
            loops.End(Member);
        }
        catch (Exception e) when (!stoppingToken.IsCancellationRequested && !configured.Value.OwnsProcess)
        {
            Fail(new($"Orca itself failed: {e}"));
        }
    }

    private void Fail(Problem problem)
    {
        loops.Fail(Member, problem.What);
        WatcherLog.Failed(logger, problem);
    }
}

internal static partial class WatcherLog
{
    [LoggerMessage(1820, LogLevel.Information, "Watcher {Watcher} for {Processes} waits for a run with --diagnose in swarm {Swarm}")]
    public static partial void Waiting(ILogger logger, string watcher, string processes, string swarm);

    [LoggerMessage(1821, LogLevel.Warning, "The watcher looks again at the start of each run. {Problem}")]
    public static partial void NotFound(ILogger logger, Problem problem);

    [LoggerMessage(1822, LogLevel.Information, "Watcher {Watcher} watches for a run")]
    public static partial void Began(ILogger logger, string watcher);

    [LoggerMessage(1823, LogLevel.Information, "Watcher {Watcher} has stopped watching, because {Reason}")]
    public static partial void Ended(ILogger logger, string watcher, string reason);

    [LoggerMessage(1824, LogLevel.Critical, "The watcher has stopped. {Problem}")]
    public static partial void Failed(ILogger logger, Problem problem);
}
