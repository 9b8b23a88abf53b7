namespace Orca.Runs.Workers;

/// <summary>Runs work with a time limit. Work that ignores its cancellation is abandoned.</summary>
internal static class TimeLimit
{
    private static readonly TimeSpan CancelTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Runs work that returns a problem, or null.</summary>
    public static async Task<Problem?> RunAsync(string what, TimeSpan limit, TimeProvider clock, Func<CancellationToken, Task<Problem?>> work, CancellationToken ct) =>
        (await RunAsync<string>(what, limit, clock, async token => await work(token) is { } problem ? problem : "", ct)).Problems.FirstOrDefault();

    /// <summary>Runs the work. If the time runs out, returns a problem that names <paramref name="what"/>.</summary>
    public static async Task<Outcome<T>> RunAsync<T>(string what, TimeSpan limit, TimeProvider clock, Func<CancellationToken, Task<Outcome<T>>> work, CancellationToken ct)
        where T : class
    {
        using var timer = new CancellationTokenSource(limit, clock);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(ct, timer.Token);
        try
        {
            return await work(linked.Token).WaitAsync(limit + CancelTimeout, clock, ct);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            return new Problem($"{what} was not done within {limit.TotalSeconds:0.#} s.")
            {
                Advice = "Make it faster, or give it more time.",
            };
        }
        finally
        {
            // The wait can end before the cancellation reaches the linked source, which is disposed next.
            if (ct.IsCancellationRequested)
            {
                linked.Cancel();
            }
        }
    }
}
