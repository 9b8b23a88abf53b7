#:project ../../src/Orca.Hosting
using System.Threading.Channels;

var queue = Channel.CreateUnbounded<string>();

await LoadTest.Create(args)
    .Queue("shipped", TimeSpan.FromSeconds(10))
    .Scenario("order", Load.Rate(100).For(seconds: 5), (user, ct) => queue.Writer.WriteAsync(user.Stamp("shipped"), ct))
    .Scenario("ship", Load.Users(3).For(seconds: 5), async (user, ct) =>
    {
        // The timer stands for the callback of a broker's client.
        await using var consumer = new Timer(_ =>
        {
            while (queue.Reader.TryRead(out var message))
            {
                user.Received(message);
            }
        }, null, dueTime: 0, period: 20);
        await user.ListenAsync(ct);
    })
    .Threshold("delivery.shipped.p99 < 1s")
    .RunAsync();
