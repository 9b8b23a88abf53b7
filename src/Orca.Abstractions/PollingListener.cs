namespace Orca;

/// <summary>Polls for as long as a user listens.</summary>
internal static class PollingListener
{
    // A poll that is canceled at once could drop the messages that the broker has just handed to it.
    private static readonly TimeSpan TimeForLastPoll = TimeSpan.FromSeconds(0.5);

    public static async ValueTask RunAsync(VirtualUser user, Func<CancellationToken, ValueTask> poll, CancellationToken ct)
    {
        using var over = new CancellationTokenSource(Timeout.InfiniteTimeSpan, user.Context.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, over.Token);
        var listening = ListenAsync(user, over, either.Token);
        try
        {
            while (!listening.IsCompleted)
            {
                var polling = poll(either.Token).AsTask();

                // A function that never waits must not keep the thread from the other users.
                await polling.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            }
        }
        catch (Exception) when (either.IsCancellationRequested)
        {
            // Not every client reports a cancellation with an OperationCanceledException.
        }
        catch (Exception)
        {
            over.Cancel();
            await listening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await listening.ConfigureAwait(false);
    }

    private static async Task ListenAsync(VirtualUser user, CancellationTokenSource over, CancellationToken ct)
    {
        try
        {
            await user.ListenAsync(ct).ConfigureAwait(false);
        }
        finally
        {
            over.CancelAfter(TimeForLastPoll);
        }
    }
}
