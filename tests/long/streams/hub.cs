#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false
#:package Microsoft.AspNetCore.SignalR.Protocols.MessagePack@10.0.15
using System.Collections.Concurrent;
using Microsoft.AspNetCore.SignalR;

// A SignalR server that wants the cookie and the token of a login on every request. GET /counts returns its counts, and begins again.
var builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.ClearProviders();
builder.Services.AddSignalR(hubs => hubs.HandshakeTimeout = hubs.ClientTimeoutInterval = TimeSpan.FromMinutes(5)).AddMessagePackProtocol();
var app = builder.Build();
app.MapPost("/login", (HttpResponse response) => response.Cookies.Append("session", "1"));
app.MapGet("/counts", () => Room.Counts.Keys.ToDictionary(key => key, key => Room.Counts.TryRemove(key, out var count) ? count : 0));
app.Use((context, next) =>
{
    var isKnown = context.Request.Cookies.ContainsKey("session") && context.Request.Headers.Authorization == "Bearer token";
    return isKnown || !context.Request.Path.StartsWithSegments("/hub") ? next(context) : Results.Unauthorized().ExecuteAsync(context);
});
app.MapHub<Room>("/hub");
app.Run();

internal sealed class Room : Hub
{
    private static string? _held;

    public static ConcurrentDictionary<string, int> Counts { get; } = new();

    public override Task OnConnectedAsync()
    {
        Add("connected", 1);
        return Task.CompletedTask;
    }

    public override Task OnDisconnectedAsync(Exception? exception)
    {
        Add(exception is null ? "closed" : "broken", 1);
        return Task.CompletedTask;
    }

    public string Echo(string text)
    {
        Count(sent: 1);
        return text;
    }

    public Task Poke()
    {
        Count(sent: 2);
        return Clients.Caller.SendAsync("Poked");
    }

    public IAsyncEnumerable<int> Three()
    {
        Count(sent: 4);
        return AsyncEnumerable.Range(0, 3);
    }

    public Task Join() => Groups.AddToGroupAsync(Context.ConnectionId, "room");

    /// <summary>Loses message 3, repeats message 5, and sends message 7 after message 8.</summary>
    public async Task SayBadly(int number, string text)
    {
        _held = number == 7 ? text : _held;
        foreach (var said in (string[])(number switch { 3 or 7 => [], 5 => [text, text], 8 => [text, _held!], _ => [text] }))
        {
            Add("said", 1);
            await Clients.Group("room").SendAsync("Said", said);
        }
    }

    public Task SayLate(int milliseconds, string text)
    {
        // A timer would be a few milliseconds late.
        Thread.Sleep(milliseconds);
        return Clients.Group("room").SendAsync("Said", text);
    }

    private static void Add(string name, int count) => Counts.AddOrUpdate(name, count, (_, before) => before + count);

    private static void Count(int sent)
    {
        Add("received", 1);
        Add("sent", sent);
    }
}
