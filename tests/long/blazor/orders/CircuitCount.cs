using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Orders;

/// <summary>Counts circuits. One that loses its connection without a goodbye stays open for three minutes.</summary>
public sealed class CircuitCount : CircuitHandler
{
    private int _opened;
    private int _closed;

    /// <summary>Builds the application, and lets it answer /circuits.</summary>
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        var count = new CircuitCount();
        builder.Services.AddSingleton<CircuitHandler>(count);
        var app = builder.Build();
        app.MapGet("/circuits", () => new { Opened = count._opened, Open = count._opened - count._closed });
        return app;
    }

    public override Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken) =>
        Task.FromResult(Interlocked.Increment(ref _opened));

    public override Task OnCircuitClosedAsync(Circuit circuit, CancellationToken cancellationToken) =>
        Task.FromResult(Interlocked.Increment(ref _closed));
}
