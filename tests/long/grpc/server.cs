#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false
#:package Grpc.AspNetCore.Server@2.85.0
using System.Text;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

// Does what the words of each request say, as server.cjs does, and prints a line for each call and each word.
var builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.ClearProviders();
builder.WebHost.ConfigureKestrel(kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.Protocols = HttpProtocols.Http2));
builder.Services.AddSingleton<IServiceMethodProvider<Cases>, Cases>().AddGrpc();
var app = builder.Build();

// Kestrel has no limit on a connection's age. REFUSED_STREAM also tells a client to send its call again.
var received = 0;
app.Use(async (context, next) =>
{
    if (context.Request.Path != "/Cases/resent" || Interlocked.Increment(ref received) % 50 != 0)
    {
        await next(context);
        return;
    }

    await context.Request.Body.CopyToAsync(Stream.Null);
    context.Features.GetRequiredFeature<IHttpResetFeature>().Reset(7);
});
app.MapGrpcService<Cases>();
await app.RunAsync();

internal sealed class Cases : IServiceMethodProvider<Cases>
{
    private static readonly Marshaller<string> Text = Marshallers.Create<string>(Encoding.UTF8.GetBytes, Encoding.UTF8.GetString);

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<Cases> context)
    {
        foreach (var name in "frozen ended short refused flooded".Split(' '))
        {
            context.AddServerStreamingMethod<string, string>(
                new(MethodType.ServerStreaming, "Cases", name, Text, Text), [],
                (_, words, replies, call) => FollowAsync(words, call, replies.WriteAsync));
        }

        foreach (var name in "large hedged resent".Split(' '))
        {
            context.AddUnaryMethod<string, string>(new(MethodType.Unary, "Cases", name, Text, Text), [], async (_, words, call) =>
            {
                var reply = "";
                await FollowAsync(words, call, text => Task.FromResult(reply = text));
                return reply;
            });
        }
    }

    private static async Task FollowAsync(string words, ServerCallContext call, Func<string, Task> send)
    {
        foreach (var word in $"call {words}".Split(' '))
        {
            Console.WriteLine($"{call.Method} {word}");
            await (word switch
            {
                "send" => send("tea"),
                "flood" => send(new('x', 5_000_000)),
                "wait" => Task.Delay(3_000, call.CancellationToken),
                "refuse" => throw new RpcException(new(StatusCode.Unavailable, "full")),
                "hang" when call.RequestHeaders.Get("grpc-previous-rpc-attempts") is null => Task.Delay(-1, call.CancellationToken),
                _ => Task.CompletedTask,
            });
        }
    }
}
