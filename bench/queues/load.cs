#:sdk Orca.Sdk@3.0.0
using System.Collections.Concurrent;

var test = LoadTest.Create(args);
var seconds = test.Parameter("length", 5);
var queue = new ConcurrentQueue<string>();
if (test.Parameter("kind", "queue") == "queue")
{
    test.Queue("shipped", TimeSpan.FromSeconds(10));
}

test.Scenario("order", Load.Rate(50_000).For(seconds: seconds), (user, _) =>
{
    queue.Enqueue(user.Stamp("shipped"));
    return ValueTask.CompletedTask;
});

// The extra second lets the last messages of an undeclared channel arrive.
test.Scenario("ship", Load.Users(1).For(seconds: seconds + 1), async (user, ct) =>
{
    var listening = user.ListenAsync(ct).AsTask();
    while (!listening.IsCompleted)
    {
        while (queue.TryDequeue(out var message))
        {
            user.Received(message);
        }

        await Task.Delay(5, CancellationToken.None);
    }

    await listening;
});
await test.RunAsync();
