using System.Net.Http.Json;
using MassTransit;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Shop;

public sealed class Startup : ILoadTestStartup
{
    public void ConfigureServices(IServiceCollection services, IConfiguration parameters)
    {
        services.AddMassTransit(bus =>
        {
            bus.DisableUsageTelemetry();
            bus.AddConsumer<OrcaConsumer>();
            bus.UsingRabbitMq((context, rabbit) =>
            {
                rabbit.Host(new Uri(parameters["amqp"]!));
                rabbit.ReceiveEndpoint("orca-shipped", queue =>
                {
                    queue.QueueExpiration = TimeSpan.FromSeconds(10);
                    queue.ConfigureConsumer<OrcaConsumer>(context);
                });
            });
        });
        services.Configure<MassTransitHostOptions>(options => options.WaitUntilStarted = true);
        services.StartHostedServices();
    }
}

public sealed class OrcaConsumer(QueueMeter meter) : IConsumer<OrderShipped>
{
    public Task Consume(ConsumeContext<OrderShipped> context)
    {
        meter.Received(context.Message.Note);
        return Task.CompletedTask;
    }
}

public sealed record OrderShipped(string Note);

[LoadTest("order")]
public sealed class OrderLoadTest : ILoadTest
{
    public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) =>
        await user.Http.PostAsJsonAsync("/orders", new { note = user.Stamp("shipped") }, ct);
}
