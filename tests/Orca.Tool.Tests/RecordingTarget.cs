using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Orca.Tests.Tool;

/// <summary>A web server that keeps each request as "method path|type|authorization|body". <c>/fail</c> answers 500, and repeats the authorization.</summary>
internal sealed class RecordingTarget(WebApplication server) : IAsyncDisposable
{
    private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<string> Requests { get; } = [];

    public string Url => server.Urls.Single();

    public bool Fails { get; set; }

    public string? ContentType { get; set; }

    public Task FirstRequest => _first.Task;

    public static async Task<RecordingTarget> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        var server = builder.Build();
        var target = new RecordingTarget(server);
        server.Run(target.AnswerAsync);
        await server.StartAsync(TestContext.Current.CancellationToken);
        return target;
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private async Task AnswerAsync(HttpContext context)
    {
        var (request, fails) = (context.Request, Fails || context.Request.Path == "/fail");
        using var body = new StreamReader(request.Body);
        Requests.Enqueue($"{request.Method} {request.Path}{request.QueryString}|{request.ContentType}|{request.Headers.Authorization}|{await body.ReadToEndAsync()}");
        _first.TrySetResult();
        context.Response.ContentType = ContentType;
        (context.Response.StatusCode, context.Response.Headers.Location) = (fails ? 500 : 200, "/orders/7");
        await context.Response.WriteAsync(fails ? $"Who is {request.Headers.Authorization.ToString().Split(' ')[^1]}?" : """{ "token": "abc", "items": [ { "id": 42 } ] }""");
    }
}
