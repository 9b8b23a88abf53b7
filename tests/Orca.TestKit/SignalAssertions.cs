using Orca.Swarm;
using Xunit;

namespace Orca.TestKit;

internal static class SignalAssertions
{
    /// <summary>Fails unless the signal is set within a minute. The signal's own wait also returns when its time is up.</summary>
    /// <param name="signal">The listener's signal.</param>
    /// <param name="send">Signals the channel. A subscription can begin late, so this is repeated until the signal is set.</param>
    public static async Task ExpectAsync(this AsyncSignal signal, Func<Task>? send = null)
    {
        var ct = TestContext.Current.CancellationToken;
        var heard = signal.WaitAsync(Timeout.InfiniteTimeSpan, ct).AsTask();
        for (var waits = 0; !heard.IsCompleted; waits++)
        {
            Assert.True(waits < 12, "The signal wasn't set.");
            await (send?.Invoke() ?? Task.CompletedTask);
            await Task.WhenAny(heard, Task.Delay(TimeSpan.FromSeconds(5), ct));
        }

        await heard;
    }
}
