#:sdk Orca.Sdk@3.0.0
#:package StackExchange.Redis@3.4.35
// docs/guide/queues.md shows the consumer.
using StackExchange.Redis;

var test = LoadTest.Create(args);
var broker = test.Parameter("broker", "");

test.Queue("shipped", TimeSpan.FromSeconds(10));
test.Scenario("order", Load.Rate(100).For(seconds: 5), async (user, ct) =>
{
    using var response = await user.Http.PostAsJsonAsync("/orders", new { note = user.Stamp("shipped") }, ct);
});

test.Scenario("ship", Load.Users(3).For(seconds: 5), async (user, ct) =>
{
    await using var connection = await ConnectionMultiplexer.ConnectAsync(broker);
    var redis = connection.GetDatabase();
    await user.ListenAsync(async token =>
    {
        var entries = await redis.StreamReadGroupAsync("shipped", "orca", $"user-{user.Id}", ">", count: 100);
        foreach (var entry in entries)
        {
            user.Received(entry["note"].ToString());
            await redis.StreamAcknowledgeAsync("shipped", "orca", entry.Id);
        }

        await Task.Delay(entries.Length == 0 ? 10 : 0, token);
    }, ct);
});

await test.RunAsync();
