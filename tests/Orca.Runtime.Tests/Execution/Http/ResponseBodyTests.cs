using System.Net.Http.Json;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orca.Execution.Http;
using Orca.Plans;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Http;

public class ResponseBodyTests
{
    private static readonly HttpSettings ShortTimeout = new() { Timeout = TimeSpan.FromSeconds(3) };

    [Theory]
    [InlineData("windows-1252", "80", "€")]
    [InlineData("cp1252", "80", "€")]
    [InlineData("windows-1251;", "C6", "Ж")]
    [InlineData("\"Shift_JIS\"", "82A0", "あ")]
    [InlineData("ISO-8859-1", "F6", "ö")]
    [InlineData("utf8", "C3B6", "ö")]
    [InlineData("\"no such\"", "C3B6", "ö")]
    [InlineData("utf8mb4", "C3B6", "ö")]
    [InlineData("utf-7", "C3B6", "ö")]
    public async Task Charset_AnyLabel_IsReadWithoutChangingTheHost(string label, string hex, string text)
    {
        var bytes = Convert.FromHexString($"22{hex}22");
        await using var server = await KestrelAsync(async context =>
        {
            context.Response.ContentType = $"application/json; charset={label}";
            await context.Response.Body.WriteAsync(bytes);
        });

        await PassAsync(server.Address(), async (user, ct) =>
        {
            Assert.Equal($"\"{text}\"", await user.Http.GetStringAsync("/", ct));
            Assert.Equal(text, await user.Http.GetFromJsonAsync<string>("/", ct));
            Assert.Equal(bytes, await user.Http.GetByteArrayAsync("/", ct));
        });

        Assert.Throws<ArgumentException>(() => Encoding.GetEncoding("utf8"));
        Assert.Throws<ArgumentException>(() => Encoding.GetEncoding("windows-1252"));
    }

    [Theory]
    [InlineData("X-GZIP", "g", "")]
    [InlineData("deflate", "z", "")]
    [InlineData("deflate", "d", "")]
    [InlineData("gzip, identity, br", "gb", "")]
    [InlineData("none", "", "")]
    [InlineData("gzip", "", "UndecodableBody×1")]
    [InlineData("br", "g", "UndecodableBody×1")]
    [InlineData("zstd", "", "UndecodableBody×1")]
    public async Task ContentEncoding_EachKind_IsDecodedOrFails(string header, string layers, string errors)
    {
        var body = layers.Aggregate("Hello, world"u8.ToArray(), Compress);
        await using var server = await KestrelAsync(async context =>
        {
            context.Response.Headers.ContentEncoding = header;
            await context.Response.Body.WriteAsync(body);
        });
        string? text = null;

        var measured = await RunAsync(server.Address(), async (user, ct) => text = await user.Http.GetStringAsync("/", ct));

        Assert.Equal(errors, measured.Requests().Errors.Text());
        Assert.Equal(errors == "" ? ("Hello, world", body.Length) : (null, 0L), (text, measured.Requests().BytesReceived));
    }

    [Theory]
    [InlineData(500, "500×1", HttpExchange.MaxErrorBody)]
    [InlineData(200, "BodyTooLarge×1", 0)]
    public async Task Body_Endless_EndsAtTheLimit(int status, string errors, int received)
    {
        await using var server = await KestrelAsync(async context =>
        {
            context.Response.StatusCode = status;
            while (!context.RequestAborted.IsCancellationRequested)
            {
                await context.Response.Body.WriteAsync(new byte[60_000]);
            }
        });

        var measured = await RunAsync(server.Address(), (user, ct) =>
        {
            user.Http.MaxResponseContentBufferSize = 2_000_000;
            return user.Http.GetStringAsync("/", ct);
        });

        Assert.Equal((errors, received), (measured.Requests().Errors.Text(), measured.Requests().BytesReceived));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Timeout_EachKindOfResponse_LimitsWhatItShould()
    {
        await using var server = await KestrelAsync(async context =>
        {
            var path = context.Request.Path.Value;
            (context.Response.StatusCode, context.Response.ContentType) = (path == "/error" ? 500 : 200, path == "/events" ? "text/event-stream" : "text/plain");
            for (var i = 0; i < 40; i++)
            {
                await (path == "/mute" || (path == "/events" && i > 0) ? Task.CompletedTask : context.Response.WriteAsync("x"));
                await Task.Delay(path is "/drip" or "/events" ? 100 : Timeout.Infinite, context.RequestAborted);
            }
        });

        var measured = await RunAsync(server.Address(), http: ShortTimeout, run: (user, ct) => Task.WhenAll(
            ((string[])["/stall", "/drip", "/events", "/error"])
            .Select(async path => await (await user.Http.GetStreamAsync(path, ct)).CopyToAsync(Stream.Null, ct))
            .Append(user.Http.GetStringAsync("/drip", ct))
            .Append(new HttpClient(user.HttpHandler).GetAsync(new Uri(server.Address(), "/mute"), ct))));

        Assert.Equal(
            ["GET /drip TimeoutException×1", "GET /error 500×1", "GET /events ", "GET /mute TimeoutException×1", "GET /stall TimeoutException×1"],
            measured.Endpoints.Select(endpoint => $"{endpoint.Key} {endpoint.Value.Http.Errors.Text()}").Order());
        Assert.Equal(40, measured.Endpoints["GET /drip"].Http.BytesReceived);
    }

    [Fact]
    public async Task EventStream_CanceledByTheTest_IsNoFailure()
    {
        await using var server = new LoopbackServer(_ => "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n");

        var measured = await PassAsync(server.Address, async (user, ct) =>
        {
            await using var events = await user.Http.GetStreamAsync("/", ct);
            using var enough = new CancellationTokenSource(10);
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => events.CopyToAsync(Stream.Null, enough.Token));
        });

        Assert.Equal((1, 0), (measured.Requests().Statuses[200], measured.Requests().Failed));
    }
}
