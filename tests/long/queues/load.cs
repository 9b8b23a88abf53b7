#:sdk Orca.Sdk@3.0.0
#:package MQTTnet@5.2.0.1603
#:package RabbitMQ.Client@7.2.2
// docs/guide/queues.md shows the sender and the first two consumers.
using System.Diagnostics;
using System.Net;
using System.Text;
using MQTTnet;
using MQTTnet.Protocol;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

var test = LoadTest.Create(args);
var amqp = test.Parameter("amqp", "");
var port = test.Parameter("mqtt", 0);
var logs = test.Parameter("consumed", "");
var workTime = TimeSpan.FromMilliseconds(test.Parameter("work-ms", 0));
var crashAfter = test.Parameter("crash-after", 0);

test.Queue("shipped", TimeSpan.FromSeconds(10));
test.Scenario("order", Load.Rate(100).For(seconds: 5), async (user, ct) =>
{
    user.Expect(202, 429);
    var stamp = user.Stamp("shipped");
    using var response = await user.Http.PostAsJsonAsync("/orders", new { note = stamp }, ct);
    if (response.StatusCode == HttpStatusCode.TooManyRequests)
    {
        user.Withdraw(stamp);
    }
});

if (port != 0)
{
    test.Scenario("ship", Load.Users(3).For(seconds: 7), async (user, ct) =>
    {
        using var client = new MqttClientFactory().CreateMqttClient();
        client.ApplicationMessageReceivedAsync += message =>
        {
            user.Received(message.ApplicationMessage.ConvertPayloadToString());
            return Task.CompletedTask;
        };
        await client.ConnectAsync(new MqttClientOptionsBuilder().WithTcpServer("127.0.0.1", port).Build(), ct);
        await client.SubscribeAsync("$share/orca/shipped", MqttQualityOfServiceLevel.AtLeastOnce, ct);
        await user.ListenAsync(ct);
    });
}
else if (logs == "")
{
    test.Scenario("ship", Load.Users(3).For(seconds: 5), async (user, ct) =>
    {
        await using var connection = await new ConnectionFactory { Uri = new(amqp) }.CreateConnectionAsync(ct);
        await using var channel = await connection.CreateChannelAsync(cancellationToken: ct);
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.ReceivedAsync += (_, message) =>
        {
            user.Received(message.Body.Span);
            return Task.CompletedTask;
        };
        await channel.BasicConsumeAsync("shipped", autoAck: true, consumer, ct);
        await user.ListenAsync(ct);
    });
}
else
{
    test.Scenario("ship", Load.Users(3).For(seconds: 5),
        start: (user, ct) => ConsumeAsync(user, ct),
        run: (user, _, ct) => user.ListenAsync(ct));
}

await test.RunAsync();

// Logs each message, and takes the work time for it. A crash disconnects with a message that is handled, but not acknowledged.
async Task<IConnection> ConsumeAsync(VirtualUser user, CancellationToken ct)
{
    var factory = new ConnectionFactory { Uri = new(amqp), NetworkRecoveryInterval = TimeSpan.FromSeconds(1) };
    var connection = await factory.CreateConnectionAsync(ct);
    var channel = await connection.CreateChannelAsync(cancellationToken: ct);
    var consumer = new AsyncEventingBasicConsumer(channel);
    var (clock, due, count) = (Stopwatch.StartNew(), TimeSpan.Zero, 0);
    var drone = user.Context.Drone.Index;
    consumer.ReceivedAsync += async (sender, message) =>
    {
        // The next message makes up for a late timer, so the capacity is exact.
        var now = clock.Elapsed;
        due = (now - due < workTime ? due : now) + workTime;
        await Task.Delay(due - now, CancellationToken.None);
        await File.AppendAllLinesAsync($"{logs}-{drone}-{user.Id}", [Encoding.UTF8.GetString(message.Body.Span)], CancellationToken.None);
        user.Received(message.Body.Span);
        if (drone > 0 && ++count == crashAfter)
        {
            // Closing waits for this callback to return.
            _ = connection.AbortAsync(TimeSpan.FromSeconds(1));
            return;
        }

        await channel.BasicAckAsync(message.DeliveryTag, multiple: false, CancellationToken.None);
    };
    await channel.BasicQosAsync(0, prefetchCount: 1, global: false, ct);
    await channel.BasicConsumeAsync("shipped", autoAck: false, consumer, ct);
    return connection;
}
