using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Orca.Samples.Target;

/// <summary>A target for load tests: HTTP endpoints and a TCP echo that count every request exactly.</summary>
/// <remarks>All members are thread-safe.</remarks>
public sealed class TargetServer : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly TargetLog _log;
    private readonly FreezeGate _gate;

    private TargetServer(WebApplication app, Uri http, string echo)
    {
        (_app, Http, Echo) = (app, http, echo);
        _log = app.Services.GetRequiredService<TargetLog>();
        _gate = app.Services.GetRequiredService<FreezeGate>();
    }

    /// <summary>Gets the address of the HTTP endpoints, with the actual port.</summary>
    public Uri Http { get; }

    /// <summary>Gets the address of the TCP echo as <c>host:port</c>.</summary>
    public string Echo { get; }

    /// <summary>Starts a target in this process.</summary>
    /// <param name="options">The addresses to listen on. Default: free ports on 127.0.0.1.</param>
    /// <param name="ct">Cancels the start.</param>
    /// <returns>A running target.</returns>
    public static async Task<TargetServer> StartAsync(TargetOptions? options = null, CancellationToken ct = default)
    {
        options ??= new TargetOptions();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(options).AddSingleton(TimeProvider.System).AddSingleton<TargetLog>().AddSingleton<FreezeGate>();
        builder.Services.AddOpenApi();

        var address = IPAddress.TryParse(options.Http.Host.Trim('[', ']'), out var given) ? given : IPAddress.Loopback;

        // Keep the listen options, because Kestrel writes the actual ports to them.
        ListenOptions? http = null, echo = null;
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(address, options.Http.Port, listen => http = listen);
            kestrel.Listen(address, options.EchoPort, listen => (echo = listen).UseConnectionHandler<EchoConnectionHandler>());
        });

        var app = builder.Build();
        try
        {
            ShopEndpoints.Map(app);
            await app.StartAsync(ct);
            return new TargetServer(app, new Uri($"http://{LocalOf(http!)}"), $"{LocalOf(echo!)}");
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    /// <summary>Gets the counts since the start or the last reset.</summary>
    public TargetReading Read() => _log.Read();

    /// <summary>Resets the counts. Running requests still belong to the old ones.</summary>
    public void Reset() => _log.Reset();

    /// <summary>Freezes the whole target. Requests that arrive during the freeze wait until it ends.</summary>
    /// <param name="after">The delay before the freeze.</param>
    /// <param name="duration">The duration of the freeze.</param>
    public void Freeze(TimeSpan after, TimeSpan duration) => _gate.Arm(after, duration);

    /// <summary>Completes when the process receives Ctrl-C or SIGTERM.</summary>
    public Task StoppedAsync() => _app.WaitForShutdownAsync();

    /// <summary>Stops the target and closes its connections.</summary>
    public async ValueTask DisposeAsync()
    {
        using var atOnce = new CancellationTokenSource();
        await atOnce.CancelAsync();
        await _app.StopAsync(atOnce.Token);
        await _app.DisposeAsync();
    }

    // Nothing can connect to 0.0.0.0, but this machine reaches it at 127.0.0.1.
    private static IPEndPoint LocalOf(ListenOptions listen) =>
        listen.IPEndPoint is { } point && point.Address.Equals(IPAddress.Any) ? new(IPAddress.Loopback, point.Port) : listen.IPEndPoint!;
}
