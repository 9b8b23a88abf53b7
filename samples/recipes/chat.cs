#:sdk Microsoft.NET.Sdk.Web
#:project ../../src/Orca.Hosting
using System.Net.WebSockets;

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var chat = builder.Build();
chat.UseWebSockets();
chat.Map("/chat", async (HttpContext context) =>
{
    using var socket = await context.WebSockets.AcceptWebSocketAsync();
    var buffer = new byte[1024];
    while (await socket.ReceiveAsync(buffer, context.RequestAborted) is { MessageType: not WebSocketMessageType.Close } message)
    {
        await socket.SendAsync(buffer.AsMemory(0, message.Count), message.MessageType, message.EndOfMessage, context.RequestAborted);
    }

    await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, context.RequestAborted);
});
await chat.StartAsync();

await LoadTest.Create(args)
    .Target(chat.Urls.Single())
    .Scenario("chat", Load.Users(50).For(seconds: 5),
        start: (user, ct) => user.ConnectWebSocketAsync("/chat", ct),
        run: async (user, socket, ct) =>
        {
            await socket.SendAsync("hello", ct);
            user.Check("answered", await socket.ReceiveTextAsync(ct) == "hello");
        })
    .Pace("chat", TimeSpan.FromSeconds(0.1))
    .Plan(plan => plan.WarmUp(TimeSpan.FromSeconds(2)))
    .Threshold("chat p99 < 100ms")
    .Threshold("chat checks.answered > 99%")
    .RunAsync();
