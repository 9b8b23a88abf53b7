using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Orca.Plans;

namespace Orca.Tests;

/// <summary>A web server with two origins, which logs what it receives.</summary>
internal sealed class Site(WebApplication app) : IAsyncDisposable
{
    public ConcurrentQueue<Received> Log { get; } = [];

    public string Origin => app.Urls.First();

    public string OtherOrigin => app.Urls.Last();

    /// <summary>Starts a site from pairs such as <c>("GET /", "text")</c>. A text that begins with a slash is a redirect.</summary>
    public static Task<Site> StartAsync(params (string Request, string Answer)[] pages) => StartAsync(context =>
    {
        var answer = Array.Find(pages, page => page.Request == $"{context.Request.Method} {context.Request.Path}").Answer;
        context.Response.StatusCode = answer is null ? 404 : 200;
        if (answer is ['/', ..])
        {
            context.Response.Redirect(answer);
        }

        return context.Response.WriteAsync(answer ?? "");
    });

    public static Task<Site> StartAsync(RequestDelegate answer) => StartAsync(_ => { }, app => app.Run(context =>
    {
        context.Response.ContentType = "text/html; charset=utf-8";
        return answer(context);
    }));

    public static async Task<Site> StartAsync(Action<IServiceCollection> add, Action<WebApplication> map)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        add(builder.Services);
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0", "http://127.0.0.1:0");
        var app = builder.Build();
        var site = new Site(app);
        app.Use(async (context, next) =>
        {
            var (request, target) = (context.Request, context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
            request.EnableBuffering(bufferThreshold: int.MaxValue);
            using var reader = new StreamReader(request.Body, Encoding.Latin1, detectEncodingFromByteOrderMarks: false, leaveOpen: true);
            var headers = new HeaderDictionary(request.Headers.ToDictionary(StringComparer.OrdinalIgnoreCase));
            site.Log.Enqueue(new(request.Method, target, headers, await reader.ReadToEndAsync()));
            request.Body.Position = 0;
            await next(context);
        });
        map(app);
        await app.StartAsync();
        return site;
    }

    // The interval is short, because the leader looks twice in each whether the iterations are done.
    public Task<LoadTestResult> RunAsync(Func<VirtualUser, CancellationToken, Task> visit, int times = 1, HttpSettings? http = null) =>
        LoadTest.Create().Target(Origin).Plan(plan => plan.Http(http ?? new()).Interval(TimeSpan.FromMilliseconds(200)))
            .Scenario("visit", Load.Iterations(times, users: 1).For(minutes: 10), visit)
            .RunAsync(TestContext.Current.CancellationToken);

    /// <summary>Runs one iteration on the first page, and throws what it throws.</summary>
    public async Task<LoadTestResult> VisitAsync(Func<WebPage, CancellationToken, Task> act, bool usesLibraries = true)
    {
        Task? visit = null;
        var result = await RunAsync((user, ct) => visit = OpenAsync(user, ct), http: new() { Libraries = usesLibraries });
        await visit!;
        Assert.Equal(1, result.Report!.Totals.Ok);
        return result;

        async Task OpenAsync(VirtualUser user, CancellationToken ct) => await act(await user.OpenPageAsync("/", ct), ct);
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}

/// <summary>A request, with one character for each byte of its body.</summary>
internal sealed record Received(string Method, string Target, IHeaderDictionary Headers, string Body);
