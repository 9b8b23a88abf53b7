using Microsoft.AspNetCore.Http;
using Orca.Plans;
using Orca.Tests.Witnessed;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class AssetTests
{
    [Fact]
    public async Task Assets_MostlyMissing_ShareOneRowAndFailNothing()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "<img src=a.png><img src=b.png><script src=c.js></script>"), ("GET /c.js", ""));

        var result = await site.RunAsync((user, ct) => user.OpenPageAsync("/", ct), times: 3);

        var report = result.EnsurePassed().Report!;
        Assert.Equal(
            [("(assets)", 9L, 0L), ("GET /", 3, 0)],
            report.Scenarios[0].Measured.Endpoints.Select(row => (row.Name, row.Http.Requests, row.Http.Failed)).Order());
        Assert.Contains("Missing assets, which fail nothing: /a.png (404), /b.png (404).", report.Notes);
        Assert.False(report.Sentence.IsWarning, report.Sentence.Text);
    }

    [Theory]
    [InlineData(429, 429, 2)]
    [InlineData(200, 503, 1)]
    [InlineData(200, 401, 1)]
    [InlineData(200, 403, 1)]
    [InlineData(403, 403, 0)]
    [InlineData(200, 404, 0)]
    public async Task Asset_ThatIsRefused_IsAFailedRequest(int first, int second, int failed)
    {
        Queue<int> statuses = new([first, second]);
        await using var site = await Site.StartAsync(context =>
        {
            context.Response.StatusCode = context.Request.Path == "/" ? 200 : statuses.Dequeue();
            return context.Response.WriteAsync($"<script src=a.js?{statuses.Count}></script>");
        });

        var result = await site.RunAsync((user, ct) => user.OpenPageAsync("/", ct), times: 2);

        var assets = result.Report!.Scenarios[0].Measured.Endpoints.Single(row => row.Name == "(assets)").Http;
        Assert.Equal((2, failed), (assets.Requests, assets.Failed));
    }

    [Theory]
    [InlineData(CookieMode.PerUser, true, false, 1)]
    [InlineData(CookieMode.PerUser, true, true, 3)]
    [InlineData(CookieMode.PerIteration, true, false, 3)]
    [InlineData(CookieMode.PerUser, false, false, 0)]
    public async Task Cache_OverThreeIterations_EndsWithTheCookies(CookieMode cookies, bool assets, bool clears, int requests)
    {
        await using var site = await Site.StartAsync(AssetCase.AnswerAsync);

        var result = await site.RunAsync(VisitAsync, times: 3, new() { Cookies = cookies, Assets = assets });

        result.EnsurePassed();
        Assert.Equal(requests, site.Log.Count(request => request.Target == "/a/fresh.js"));

        async Task VisitAsync(VirtualUser user, CancellationToken ct)
        {
            await user.OpenPageAsync("/", ct);
            if (clears)
            {
                user.Cookies.Clear();
            }
        }
    }

    [Fact]
    public async Task Assets_OnAnotherOrigin_AreNotRequestedEvenByRedirect()
    {
        await using var other = await Site.StartAsync();
        await using var site = await Site.StartAsync(
            ("GET /", $"<img src={other.Origin}/a.png><img src=b.png>"), ("GET /b.png", other.Origin["http:".Length..]));

        await site.VisitAsync((_, _) => Task.CompletedTask);

        Assert.Equal((2, 0), (site.Log.Count, other.Log.Count));
    }

    [Fact]
    public async Task Assets_Many_LoadSixAtATime()
    {
        var (open, isOver, six) = (0, false, new TaskCompletionSource());
        await using var site = await Site.StartAsync(async context =>
        {
            if (context.Request.Path == "/")
            {
                await context.Response.WriteAsync(string.Concat(Enumerable.Range(0, 30).Select(number => $"<img src={number}.png>")));
                return;
            }

            _ = Interlocked.Increment(ref open) switch { 6 => six.TrySetResult(), > 6 => isOver = true, _ => false };
            await six.Task;
            await Task.Delay(20, context.RequestAborted);
            Interlocked.Decrement(ref open);
        });

        var result = await site.VisitAsync((_, _) => Task.CompletedTask);

        Assert.False(isOver);
        Assert.Equal(31, result.Step("/").Http!.Requests);
    }
}
