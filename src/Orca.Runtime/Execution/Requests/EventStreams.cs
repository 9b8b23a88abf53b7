using System.Net.ServerSentEvents;
using Orca.Execution.Http;
using Orca.Execution.Users;

namespace Orca.Execution.Requests;

/// <summary>Reads the server-sent events of one request, until the server ends them or the plan no longer wants the user.</summary>
/// <remarks>
/// Nothing tells an endless stream from a long answer. So the wait isn't think time, and only a user whose stream doesn't end counts
/// as a listener. If others have ended, the last ones get time to end too.
/// </remarks>
internal sealed class EventStreams
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    // The ticks of the longest stream that the server has ended within the timeout. A lost update does no harm.
    private long _longest = -1;

    public async Task ReadAsync(SimulatedUser user, ResponseBody events, Action<string>? onData, CancellationToken ct)
    {
        var (listener, clock) = (user.Streams.Listener, user.Context.Clock);
        using var closing = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var (began, waiting) = (clock.GetTimestamp(), listener.WaitAsync(thinks: false, ct));
        var reading = onData is null ? events.DrainAsync(closing.Token) : ParseAsync(events, onData, closing.Token);
        await Task.WhenAny(waiting, reading);
        listener.End(failure: null);
        await waiting;

        var rest = TimeSpan.FromTicks(2 * _longest) + Margin - clock.GetElapsedTime(began);
        if (_longest >= 0 && rest > TimeSpan.Zero)
        {
            await EndOf(reading.WaitAsync(rest, clock, ct));
        }

        if (reading.IsCompleted || ct.IsCancellationRequested)
        {
            await reading;
            var length = clock.GetElapsedTime(began);
            _longest = length < user.Http.Timeout ? Math.Max(_longest, length.Ticks) : _longest;
            return;
        }

        listener.Record(reachedEnd: true);
        await closing.CancelAsync();
        await EndOf(reading);
    }

    private static async Task ParseAsync(ResponseBody events, Action<string> onData, CancellationToken ct)
    {
        await foreach (var item in SseParser.Create(await events.OpenAsync(ct)).EnumerateAsync(ct))
        {
            onData(item.Data);
        }
    }

    // Reading the exception marks it as observed.
    private static async Task EndOf(Task task) => _ = (await Task.WhenAny(task)).Exception;
}
