#:sdk Microsoft.NET.Sdk.Web
#:package MassTransit.RabbitMQ@8.5.12
#:package MQTTnet@5.2.0.1603
#:package RabbitMQ.Client@7.2.2
#:package StackExchange.Redis@3.4.35
#:property PublishAot=false
// Answers each order at once, and publishes its note later. The log says what became of each: rejected, accepted, published, or dropped.
using System.Text;
using System.Threading.Channels;
using MassTransit;
using MQTTnet;
using MQTTnet.Protocol;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

var builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
var options = builder.Configuration;
using var log = TextWriter.Synchronized(new StreamWriter(options["log"]!) { AutoFlush = true });
var publish = await (options["client"] switch
{
    "mqtt" => ConnectMqttAsync(),
    "redis" => ConnectRedisAsync(),
    "transit" => ConnectBusAsync(),
    _ => ConnectRabbitAsync(),
});
var outbox = Channel.CreateUnbounded<(string Note, Task Due)>();
var orders = 0;

await using var app = builder.Build();
app.MapPost("/orders", (Order order) =>
{
    if (Interlocked.Increment(ref orders) % options.GetValue("reject-every", int.MaxValue) == 0)
    {
        log.WriteLine($"rejected {order.Note}");
        return Results.StatusCode(429);
    }

    log.WriteLine($"accepted {order.Note}");
    outbox.Writer.TryWrite((order.Note, Task.Delay(100)));
    return Results.Accepted();
});
await await Task.WhenAny(app.RunAsync(), EmptyOutboxAsync());

async Task EmptyOutboxAsync()
{
    await foreach (var (note, due) in outbox.Reader.ReadAllAsync())
    {
        await due;
        while (!await TryPublishAsync(note))
        {
            await Task.Delay(200);
        }
    }
}

async Task<bool> TryPublishAsync(string note)
{
    try
    {
        await publish(note);
        log.WriteLine($"published {note}");
    }
    catch (RabbitMQ.Client.Exceptions.PublishException)
    {
        log.WriteLine($"dropped {note}");
    }
    catch (Exception e) when (e is OperationInterruptedException or OperationCanceledException or IOException or ObjectDisposedException)
    {
        // The broker is down, and the client reconnects by itself.
        return false;
    }

    return true;
}

async Task<Func<string, Task>> ConnectRabbitAsync()
{
    var factory = new ConnectionFactory { Uri = new(options["amqp"]!), NetworkRecoveryInterval = TimeSpan.FromSeconds(1) };
    var connection = await factory.CreateConnectionAsync();
    var channel = await connection.CreateChannelAsync(
        new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));
    await channel.QueueDeleteAsync("shipped");
    await channel.QueueDeclareAsync("shipped", durable: true, exclusive: false, autoDelete: false, new Dictionary<string, object?>
    {
        ["x-max-length"] = options.GetValue("max-length", 100_000),
        ["x-overflow"] = "reject-publish",
    });
    var properties = new BasicProperties { Persistent = options.GetValue("durable", false) };
    return async note => await channel.BasicPublishAsync("", "shipped", mandatory: true, properties, Encoding.UTF8.GetBytes(note));
}

async Task<Func<string, Task>> ConnectMqttAsync()
{
    var client = new MqttClientFactory().CreateMqttClient();
    await client.ConnectAsync(new MqttClientOptionsBuilder().WithTcpServer("127.0.0.1", options.GetValue<int>("mqtt")).Build());
    return note => client.PublishStringAsync("shipped", note, MqttQualityOfServiceLevel.AtLeastOnce);
}

async Task<Func<string, Task>> ConnectRedisAsync()
{
    var connection = await StackExchange.Redis.ConnectionMultiplexer.ConnectAsync(options["broker"]!);
    return note => connection.GetDatabase().StreamAddAsync("shipped", "note", note);
}

async Task<Func<string, Task>> ConnectBusAsync()
{
    var bus = Bus.Factory.CreateUsingRabbitMq(rabbit => rabbit.Host(new Uri(options["amqp"]!)));
    await bus.StartAsync();
    return note => bus.Publish(new Shop.OrderShipped(note));
}

internal sealed record Order(string Note);

namespace Shop
{
    public sealed record OrderShipped(string Note);
}
