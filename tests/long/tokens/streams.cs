#:sdk Orca.Sdk@3.0.0
#:package Orca.SignalR@3.0.0
#:package Grpc.HealthCheck@2.85.0
#:package Grpc.Net.Client@2.85.0
using Grpc.Health.V1;
using Grpc.Net.Client;
using Microsoft.AspNetCore.SignalR.Client;

await LoadTest.Create(args)
    .Target("http://localhost:5490/")
    .Scenario("sockets", Load.Rate(2).For(seconds: 5), async (user, ct) =>
    {
        await using var socket = await user.ConnectWebSocketAsync("/socket", ct);
        await using var hub = await user.ConnectHubAsync("/hub", ct);
        await hub.InvokeAsync<string>("Echo", "tea", ct);
    })
    .Scenario("grpc", Load.Rate(2).For(seconds: 5), async (user, ct) =>
    {
        using var channel = GrpcChannel.ForAddress(user.Context.Target!, new() { HttpHandler = user.HttpHandler });
        await new Health.HealthClient(channel).CheckAsync(new(), cancellationToken: ct);
    })
    .RunAsync();
