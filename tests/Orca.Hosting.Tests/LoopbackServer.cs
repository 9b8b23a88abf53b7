using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace Orca.Tests.Hosting;

/// <summary>A small HTTP server. By default, it responds to <c>/fail</c> with 500, and to other requests with the number of requests of the same client, which a cookie counts.</summary>
internal sealed class LoopbackServer : IAsyncDisposable
{
    private readonly WebApplication _app;

    public LoopbackServer(RequestDelegate? respond = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(respond ?? RespondAsync);
        _app.Start();
        Address = new(_app.Urls.Single());
    }

    public Uri Address { get; }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static Task RespondAsync(HttpContext context)
    {
        var visits = int.Parse(context.Request.Cookies["visits"] ?? "0") + 1;
        var body = $"Hello {visits}";
        context.Response.StatusCode = context.Request.Path == "/fail" ? 500 : 200;
        context.Response.Headers.SetCookie = $"visits={visits}; Path=/";
        context.Response.ContentLength = body.Length;
        return context.Response.WriteAsync(body);
    }
}
