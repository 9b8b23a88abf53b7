using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Dashboard.Access;
using Orca.Hosting;
using Orca.Hosting.Leaders;

namespace Orca.Dashboard;

/// <summary>Serves the page of <c>--live</c> for the runs of this process, which come one after another.</summary>
internal sealed class LiveServer(TimeProvider clock, ILoggerFactory loggers) : IRunWatcher, IAsyncDisposable
{
    // How long the process waits at its end for tabs to get the report.
    private static readonly TimeSpan Farewell = TimeSpan.FromSeconds(2);

    private WebApplication? _app;

    // Without a desktop, the system could start a text browser in this terminal.
    private static bool HasDesktop => !Console.IsErrorRedirected
        && (!OperatingSystem.IsLinux() || Array.Exists(["DISPLAY", "WAYLAND_DISPLAY", "BROWSER"], name => Environment.GetEnvironmentVariable(name) is { Length: > 0 }));

    public async Task WatchAsync(OrcaRun run)
    {
        var isFirst = _app is null;
        _app ??= await StartAsync();
        var (page, guard) = ($"{_app.Urls.First()}/runs/{run.Id}?token=", _app.Services.GetRequiredService<AccessGuard>());
        var board = _app.Services.GetRequiredService<RunBoard>();
        board.Follow(board.Add(run));
        await Console.Error.WriteLineAsync($"Live: {page}{guard.Token}");
        if (isFirst && HasDesktop)
        {
            Hosting.Commands.ReportPage.Browse(page + guard.CreateTicket());
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _app, null) is { } app)
        {
            using var limit = new CancellationTokenSource(Farewell, clock);
            await app.Services.GetRequiredService<RunEndpoints>().Feed.WaitForPollersAsync();
            await app.StopAsync(limit.Token);
            await app.DisposeAsync();
        }
    }

    private async Task<WebApplication> StartAsync()
    {
        var builder = DashboardServer.CreateBuilder("http://127.0.0.1:0");
        builder.Services.AddSingleton(clock).AddSingleton(loggers).AddSingleton<IHostLifetime, NoSignals>();
        builder.Services.AddSingleton<AccessGuard>().AddSingleton<RunBoard>().AddSingleton<RunEndpoints>();
        var app = builder.Build();
        app.Services.GetRequiredService<RunEndpoints>().Map(new(app, app.Services.GetRequiredService<AccessGuard>()));
        await app.StartAsync();
        return app;
    }

    /// <summary>Leaves Ctrl-C to the leader, so that the page shows how the run ends.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
