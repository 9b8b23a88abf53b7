namespace Orca.Swarm;

/// <summary>A background loop. Disposing it cancels the loop and waits for its end.</summary>
internal sealed class OwnedLoop : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _loop;

    public OwnedLoop(Func<CancellationToken, Task> loop) => _loop = loop(_stopping.Token);

    public async ValueTask DisposeAsync()
    {
        // CancelAsync would continue on the thread pool instead of the caller's context.
        _stopping.Cancel();
        try
        {
            await _loop;
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The loop ends this way.
        }

        _stopping.Dispose();
    }
}
