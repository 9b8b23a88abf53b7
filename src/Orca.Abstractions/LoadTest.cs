using System.Net.WebSockets;
using System.Runtime.CompilerServices;

namespace Orca;

/// <summary>A load test that keeps a state for each user, passes it to each method, and disposes it with the user.</summary>
/// <typeparam name="TState">The state of a user. The items of a tuple are disposed, the last one first. A WebSocket is closed
/// first.</typeparam>
public abstract class LoadTest<TState> : ILoadTest
{
    /// <inheritdoc cref="ILoadTest.SetUpAsync"/>
    public virtual ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct) => default;

    /// <summary>Creates a user's state. Called once per user, and again if it returns after a stop.</summary>
    /// <param name="user">The user.</param>
    /// <param name="ct">Canceled when the run is stopped and its grace period has passed.</param>
    protected abstract ValueTask<TState> StartUserAsync(VirtualUser user, CancellationToken ct);

    /// <summary>Runs one iteration.</summary>
    /// <param name="user">The user.</param>
    /// <param name="state">The user's state.</param>
    /// <param name="ct">Canceled when the plan no longer wants the user and the grace period has passed.</param>
    protected abstract ValueTask RunAsync(VirtualUser user, TState state, CancellationToken ct);

    /// <summary>Says goodbye for a user. Called once for each user that started, before its state is disposed.</summary>
    /// <param name="user">The user.</param>
    /// <param name="state">The user's state.</param>
    /// <param name="ct">Canceled when the run's grace period has passed.</param>
    protected virtual ValueTask StopUserAsync(VirtualUser user, TState state, CancellationToken ct) => default;

    /// <inheritdoc cref="ILoadTest.TearDownAsync"/>
    public virtual ValueTask TearDownAsync(LoadTestContext context, CancellationToken ct) => default;

    async ValueTask ILoadTest.StartUserAsync(VirtualUser user, CancellationToken ct) =>
        user.State = await StartUserAsync(user, ct).ConfigureAwait(false);

    ValueTask ILoadTest.RunAsync(VirtualUser user, CancellationToken ct) =>
        RunAsync(user, (TState)user.State!, ct);

    async ValueTask ILoadTest.StopUserAsync(VirtualUser user, CancellationToken ct)
    {
        if (user.State is not TState state)
        {
            return;
        }

        try
        {
            await StopUserAsync(user, state, ct).ConfigureAwait(false);
        }
        finally
        {
            await DisposeAsync(state).ConfigureAwait(false);
        }
    }

    private static async ValueTask DisposeAsync(object? state)
    {
        switch (state)
        {
            case WebSocket socket:
                await CloseAsync(socket).ConfigureAwait(false);
                break;
            case IAsyncDisposable disposable:
                await disposable.DisposeAsync().ConfigureAwait(false);
                break;
            case IDisposable disposable:
                disposable.Dispose();
                break;
            case ValueType and ITuple items:
                for (var i = items.Length - 1; i >= 0; i--)
                {
                    await DisposeAsync(items[i]).ConfigureAwait(false);
                }

                break;
            default:
                break;
        }
    }

    // As a browser does when its tab is closed. Disposing alone would look like a lost connection to the server.
    private static async ValueTask CloseAsync(WebSocket socket)
    {
        using var disposing = socket;
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(500), TimeProvider.System);
        try
        {
            if (socket.State is WebSocketState.Open or WebSocketState.CloseReceived)
            {
                await socket.CloseAsync(WebSocketCloseStatus.EndpointUnavailable, null, limit.Token).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The server is gone or silent, which the iterations have shown.
        }
    }
}
