#:sdk Orca.Sdk@3.0.0
using System.Collections.Concurrent;

var test = LoadTest.Create(args);
var delay = test.Parameter("delay", 0);
var seconds = test.Parameter("length", 20);
var queue = new ConcurrentQueue<(string Stamp, long Due)>();
test.Queue("shipped", TimeSpan.FromSeconds(delay + 15));
test.Scenario("order", Load.Rate(2_000).For(seconds: seconds), (user, _) =>
{
    queue.Enqueue((user.Stamp("shipped"), Environment.TickCount64 + (1_000 * delay)));
    return ValueTask.CompletedTask;
});

// Each of the eight drones has one receiver, for the messages that this drone has sent.
test.Scenario("ship", Load.Users(8).For(seconds: seconds), async (user, ct) =>
{
    var listening = user.ListenAsync(ct).AsTask();
    while (!listening.IsCompleted)
    {
        while (queue.TryPeek(out var next) && next.Due <= Environment.TickCount64 && queue.TryDequeue(out next))
        {
            user.Received(next.Stamp);
        }

        await Task.Delay(10, CancellationToken.None);
    }

    await listening;
});
await test.RunAsync();
