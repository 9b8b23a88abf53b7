using System.Collections.Concurrent;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Orca.Tests;

/// <summary>Notes a server's pages and the frames of its circuits, as Chrome's export has them.</summary>
internal sealed class Wiretap
{
    private readonly ConcurrentQueue<object> _entries = [];

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public void Use(WebApplication app) => app.UseWebSockets().Use((context, next) => context switch
    {
        { WebSockets.IsWebSocketRequest: true } => context.Request.Query.ContainsKey("tapped") ? next(context) : RelayAsync(context),
        _ => context.Request.Path.StartsWithSegments("/_blazor") ? next(context) : CopyAsync(context, next),
    });

    public byte[] ToHar() => JsonSerializer.SerializeToUtf8Bytes(new { log = new { entries = _entries } });

    private static string AddressOf(HttpRequest request, string scheme) => $"{scheme}://{request.Host}{request.Path}{request.QueryString}";

    private async Task CopyAsync(HttpContext context, RequestDelegate next)
    {
        using var copy = new MemoryStream();
        var (began, body) = (Now, context.Response.Body);
        context.Response.Body = copy;
        await next(context);
        var content = new { mimeType = context.Response.ContentType, text = Encoding.UTF8.GetString(copy.ToArray()) };
        var headers = context.Request.Headers.Select(header => new { name = header.Key, value = $"{header.Value}" }).ToList();
        _entries.Enqueue(new
        {
            startedDateTime = began,
            request = new { method = context.Request.Method, url = AddressOf(context.Request, "http"), headers },
            response = new { status = context.Response.StatusCode, content },
        });
        await body.WriteAsync(copy.ToArray());
    }

    private async Task RelayAsync(HttpContext context)
    {
        ConcurrentQueue<object> frames = [];
        var url = AddressOf(context.Request, "ws");
        _entries.Enqueue(new { startedDateTime = Now, request = new { method = "GET", url }, _webSocketMessages = frames });
        using var server = new ClientWebSocket();
        await server.ConnectAsync(new($"{url}&tapped"), context.RequestAborted);
        using var client = await context.WebSockets.AcceptWebSocketAsync();
        await Task.WhenAny(PassAsync(client, server, "send"), PassAsync(server, client, "receive"));

        // A small buffer cuts long messages into several frames.
        async Task PassAsync(WebSocket from, WebSocket to, string type)
        {
            var buffer = new byte[1_000];
            while (await from.ReceiveAsync(buffer.AsMemory(), default) is { MessageType: not WebSocketMessageType.Close } part)
            {
                frames.Enqueue(new { type, time = (Now - DateTimeOffset.UnixEpoch).TotalSeconds, opcode = 2, data = buffer[..part.Count] });
                await to.SendAsync(buffer.AsMemory(0, part.Count), part.MessageType, part.EndOfMessage, default);
            }
        }
    }
}
