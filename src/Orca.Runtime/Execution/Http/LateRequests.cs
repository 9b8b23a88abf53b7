namespace Orca.Execution.Http;

/// <summary>Lets the requests end that a user has left behind, before its clients are closed. Thread-safe.</summary>
/// <remarks>Closing a client cancels its requests, which would count as timeouts of a healthy target.</remarks>
internal sealed class LateRequests
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(50);

    private readonly TaskCompletionSource _allClosed = new();

    // The end of the run counts as one, so that the number doesn't reach zero before.
    private int _open = 1;
    private volatile bool _isOver;

    /// <summary>Closes the clients of a user that has stopped, as soon as their requests have ended.</summary>
    public void CloseAfter(UserHttp? http, TimeProvider clock)
    {
        if (http?.FindPending() is not [_, ..] pending)
        {
            http?.Dispose();
            return;
        }

        http.StoppedAt ??= clock.GetTimestamp();
        Interlocked.Increment(ref _open);
        _ = CloseLaterAsync(http, [.. pending.Select(meter => (meter, meter.Pending))], clock);
    }

    /// <summary>Waits until all requests are recorded. The token gives up those that are left.</summary>
    public async Task EndAsync(CancellationToken ct)
    {
        using var ending = ct.Register(GiveUp);
        EndOne();
        await _allClosed.Task;
    }

    public void GiveUp() => _isOver = true;

    // It doesn't wait for further requests, because a background task of the test may never stop sending.
    private async Task CloseLaterAsync(UserHttp http, List<(RequestMeter Meter, HttpRequestMessage? Request)> left, TimeProvider clock)
    {
        try
        {
            while (!_isOver && left.Exists(one => one.Request is not null && one.Meter.Pending == one.Request && !one.Meter.IsStream))
            {
                await Task.Delay(CheckEvery, clock, CancellationToken.None);
            }

            http.FindPending().ForEach(meter => meter.GiveUp());
            http.Dispose();
        }
        finally
        {
            EndOne();
        }
    }

    private void EndOne()
    {
        if (Interlocked.Decrement(ref _open) == 0)
        {
            _allClosed.TrySetResult();
        }
    }
}
