namespace Orca;

/// <summary>The action of the step of <see cref="VirtualUser.PollAsync"/>.</summary>
internal sealed class Polling(Func<CancellationToken, ValueTask<bool>> isDone, TimeSpan every, TimeSpan timeout, TimeProvider clock)
{
    public async ValueTask RunAsync(Step step, CancellationToken ct)
    {
        using var limit = new CancellationTokenSource(timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        try
        {
            // The function may ignore its token.
            while (!await isDone(either.Token).AsTask().WaitAsync(either.Token).ConfigureAwait(false))
            {
                await WaitAsync(either.Token).ConfigureAwait(false);
                either.Token.ThrowIfCancellationRequested();
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !ct.IsCancellationRequested)
        {
            throw new PollTimeoutException($"'{step.Name}' wasn't done within {DurationText.Format(timeout)}.");
        }
    }

    // Unlike a canceled Task.Delay, this continues on the thread that cancels it, so the step ends at that moment.
    private async Task WaitAsync(CancellationToken ct)
    {
        var due = new TaskCompletionSource();
        using var timer = clock.CreateTimer(_ => due.SetResult(), null, every, Timeout.InfiniteTimeSpan);
        await due.Task.WaitAsync(ct).ConfigureAwait(false);
    }
}

/// <summary>Has its own error kind, because the target has answered: reports must not take it for the timeout of a request.</summary>
internal sealed class PollTimeoutException(string message) : TimeoutException(message);
