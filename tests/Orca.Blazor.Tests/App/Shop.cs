using System.Collections.Concurrent;
using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Orca.Tests.App;

/// <summary>What the server has seen.</summary>
public sealed class Shop(Mode mode) : CircuitHandler
{
    public static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(300);

    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _opened;
    private int _closed;

    public Mode Mode => mode;

    public ConcurrentQueue<string> Logged { get; } = [];

    public ConcurrentQueue<string> Requests { get; } = [];

    public Stream? Download { get; set; }

    /// <summary>Whether a planted delay also waits for <see cref="Release"/>.</summary>
    public bool HoldsDelays { get; set; }

    public int Opened => _opened;

    public int Closed => _closed;

    public Task Released => _released.Task;

    public void Release() => _released.TrySetResult();

    public T Log<T>(T what)
    {
        Logged.Enqueue($"{what}");
        return what;
    }

    /// <summary>Waits for the planted delay. A timer alone can end a little early.</summary>
    public async Task DelayAsync()
    {
        var began = TimeProvider.System.GetTimestamp();
        while (Delay - TimeProvider.System.GetElapsedTime(began) is { Ticks: > 0 } rest)
        {
            await Task.Delay(rest + TimeSpan.FromMilliseconds(1));
        }

        if (HoldsDelays)
        {
            await _released.Task;
        }
    }

    public override Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken) =>
        Task.FromResult(Interlocked.Increment(ref _opened));

    public override Task OnCircuitClosedAsync(Circuit circuit, CancellationToken cancellationToken) =>
        Task.FromResult(Interlocked.Increment(ref _closed));
}

public enum Mode
{
    PerPage,
    Global,
}
