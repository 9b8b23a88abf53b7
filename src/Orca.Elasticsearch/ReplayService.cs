using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Hosting;

namespace Orca.Elasticsearch;

/// <summary>Sends the documents that the runs of a runner have left, once the server is back.</summary>
internal sealed class ReplayService(
    IOptions<ElasticsearchOptions> store,
    IOptions<OrcaOptions> host,
    IServiceProviderIsService services,
    TimeProvider clock,
    ILogger<ReplayService> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (FindFolder() is not { } folder)
        {
            return;
        }

        var wasStuck = false;
        while (!stoppingToken.IsCancellationRequested)
        {
            // It skips the file of a run in progress, which is locked.
            var replay = new FolderReplay(store.Value, folder, clock);
            var problem = Directory.Exists(folder) ? await replay.RunAsync(stoppingToken) : null;
            if (replay.Stored > 0 || replay.Rejected.Count > 0)
            {
                logger.Replayed(folder, replay.ToString().ReplaceLineEndings(" "));
            }

            if (problem is not null && !wasStuck)
            {
                logger.NotReplayed(problem);
            }

            wasStuck = problem is not null;
            await Task.Delay(Period, clock, stoppingToken);
        }
    }

    private string? FindFolder()
    {
        try
        {
            // A dashboard alone may only read the store, and its folder may have the documents of other commands.
            var isRunner = services.IsService(typeof(IOrcaRunner)) || host.Value.HandOverRuns;
            return isRunner ? store.Value.GetFolder(host.Value.Out) : null;
        }
        catch (Exception e) when (e is OptionsValidationException or InvalidOperationException)
        {
            // A start reports invalid options.
            return null;
        }
    }
}
