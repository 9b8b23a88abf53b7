using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Orca.Tests.Tool.Recordings;

/// <summary>A server that answers requests, written as "METHOD address body", by a function. It records a visit to itself.</summary>
internal sealed class SmallApp : IAsyncDisposable
{
    private readonly WebApplication _server;
    private readonly Lock _lock = new();

    private SmallApp(WebApplication server, Func<string, Reply> answer) => (_server, Answer) = (server, answer);

    public Func<string, Reply> Answer { get; set; }

    /// <summary>Gets the requests that came over the network.</summary>
    public List<string> Log { get; } = [];

    public List<Dictionary<string, string>> Headers { get; } = [];

    public string Url => _server.Urls.Single();

    public static async Task<SmallApp> StartAsync(Func<string, Reply> answer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = new SmallApp(builder.Build(), answer);
        app._server.Run(app.AnswerAsync);
        await app._server.StartAsync(TestContext.Current.CancellationToken);
        return app;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <summary>Returns the recording of some calls.</summary>
    public Har Record(params string[] requests)
    {
        var har = new Har(Url);
        foreach (var request in requests)
        {
            var reply = Answer(request);
            har.Call(request, reply.Body).Entries[^1]!["response"]!["status"] = reply.Status;
        }

        return har;
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var sent = context.Request;
        using var reader = new StreamReader(sent.Body);
        var request = $"{sent.Method} {sent.Path}{sent.QueryString} {await reader.ReadToEndAsync(context.RequestAborted)}".TrimEnd();
        Reply reply;
        lock (_lock)
        {
            Log.Add(request);
            Headers.Add(sent.Headers.ToDictionary(header => header.Key, header => $"{header.Value}"));
            reply = Answer(request);
        }

        (context.Response.StatusCode, context.Response.Headers.Location) = (reply.Status, reply.Location);
        context.Response.ContentType = reply.Body is ['<', ..] ? "text/html; charset=utf-8" : "application/json";
        await context.Response.WriteAsync(reply.Body, context.RequestAborted);
    }

    internal sealed record Reply(string Body, int Status = 200, string? Location = null)
    {
        public static implicit operator Reply(string body) => new(body);
    }
}
