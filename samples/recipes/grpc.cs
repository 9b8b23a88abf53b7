#:sdk Microsoft.NET.Sdk.Web
#:package Grpc.AspNetCore.HealthChecks@2.85.0
#:package Grpc.Net.Client@2.85.0
#:project ../../src/Orca.Hosting
using Grpc.Health.V1;
using Grpc.HealthCheck;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Server.Kestrel.Core;

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0").ConfigureKestrel(kestrel => kestrel.ConfigureEndpointDefaults(endpoint => endpoint.Protocols = HttpProtocols.Http2));
builder.Logging.ClearProviders();
builder.Services.AddGrpc();
builder.Services.AddSingleton<HealthServiceImpl>();
await using var shop = builder.Build();
shop.MapGrpcService<HealthServiceImpl>();
shop.Services.GetRequiredService<HealthServiceImpl>().SetStatus("", HealthCheckResponse.Types.ServingStatus.Serving);
await shop.StartAsync();

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("health", Load.Rate(200).For(seconds: 5), async (user, ct) =>
    {
        using var channel = GrpcChannel.ForAddress(user.Context.Target!, new() { HttpHandler = user.HttpHandler });
        var client = new Health.HealthClient(channel);
        var deadline = DateTime.UtcNow.AddSeconds(10);
        var answer = await client.CheckAsync(new(), deadline: deadline, cancellationToken: ct);
        user.Check("serving", answer.Status == HealthCheckResponse.Types.ServingStatus.Serving);

        using var watch = client.Watch(new(), deadline: deadline, cancellationToken: ct);
        await watch.ResponseStream.MoveNext(ct);
    })
    .Plan(plan => plan.WarmUp(TimeSpan.FromSeconds(2)))
    .Threshold("health p99 < 100ms")
    .Threshold("health first.p95 < 100ms")
    .RunAsync();
