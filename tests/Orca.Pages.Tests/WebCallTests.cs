using System.Text;
using Microsoft.AspNetCore.Http;
using Orca.Tests.Witnessed;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class WebCallTests
{
    [Fact]
    public async Task SendAsync_FromASharedCall_SendsItsHeadersAndOnlyItsOwnBody()
    {
        await using var site = await Site.StartAsync(("PUT /a", "<img src=/b.png>"), ("GET /a", "Hi"));

        var result = await site.RunAsync(async (user, ct) =>
        {
            var api = user.Call().Header("X-Token", "t");
            await api.Json(new { Title = "Tea" }).Header("Content-Type", "text/plain").SendAsync("PUT", "/a", ct);
            await Task.WhenAll(api.GetAsync("/a", ct), api.GetAsync("/a", ct));
        });

        Assert.Equal((1, 2), (result.Step("PUT /a").Ok, result.Step("GET /a").Ok));
        Assert.Equal(
            [$$"""PUT|t|text/plain|{{site.Origin}}|{"Title":"Tea"}""", "GET|t|||", "GET|t|||"],
            site.Log.Select(got => $"{got.Method}|{got.Headers["X-Token"]}|{got.Headers.ContentType}|{got.Headers.Origin}|{got.Body}"));
    }

    [Theory]
    [InlineData("utf8mb4", "utf-8", "C3A9", "é")]
    [InlineData("\"no such\"", "utf-8", "C3A9", "é")]
    [InlineData("shift-jis", "utf-8", "93FA", "日")]
    [InlineData("ks_c_5601-1987", "utf-8", "C7D1", "한")]
    public async Task Page_WithAnyCharset_IsReadAsInABrowser(string label, string meta, string hex, string expected)
    {
        await using var site = await Site.StartAsync(async context =>
        {
            context.Response.ContentType = $"text/html; charset={label}";
            await context.Response.WriteAsync($"<meta charset={meta}><p>");
            await context.Response.Body.WriteAsync(Convert.FromHexString(hex));
        });

        await site.VisitAsync((page, _) =>
        {
            Assert.Equal(expected, page.Read("p"));
            return Task.CompletedTask;
        });
    }

    [Fact]
    public async Task Call_ResponseWithAnUnknownCharset_IsReadAsUtf8()
    {
        await using var site = await Site.StartAsync(context =>
        {
            context.Response.ContentType = "application/json; charset=utf8mb4";
            return context.Response.WriteAsync("""{"name":"thé"}""");
        });
        string? name = null;

        var result = await site.RunAsync(async (user, ct) => name = (await user.Call().SendAsync("GET", "/", ct)).Json("name"));

        Assert.Equal((1, "thé"), (result.Report!.Totals.Ok, name));
    }

    [Fact]
    public async Task Body_WithACharsetOrNoType_IsSentAsDeclared()
    {
        await using var site = await Site.StartAsync(("PUT /", "Hi"));

        await site.RunAsync(async (user, ct) =>
        {
            await user.Call().Body("é", "text/xml; charset=latin1").SendAsync("PUT", "/", ct);
            await user.Call().Header("Content-Type", "a/b; charset=latin1").Form(("v", "é")).SendAsync("PUT", "/", ct);
            await user.Call().Body("a", "").SendAsync("PUT", "/", ct);
            await user.Call().File("meta", null, "{}"u8.ToArray(), "a/b").SendAsync("PUT", "/", ct);
        });

        Assert.Equal([("é", 1), ("v=%E9", 1), ("a", 0)], site.Log.Take(3).Select(got => (got.Body, got.Headers.ContentType.Count)));
        Assert.Contains("name=\"meta\"\r\nContent-Type: a/b\r\n\r\n{}", site.Log.Last().Body);
    }

    [Fact]
    public async Task Call_OfAPage_NamesThatPage()
    {
        await using var site = await Site.StartAsync(context => context.Response.WriteAsync("Hi"));
        var (other, headers) = (site.OtherOrigin, new Dictionary<string, string> { ["Accept-Language"] = "de" });

        await site.RunAsync(VisitAsync, http: new() { Headers = headers });

        Assert.Equal(
            [
                "||de|Dest=document Mode=navigate Site=none User=?1",
                $"{other}|{other}/login?a|de|Dest=empty Mode=cors Site=same-origin",
                $"{other}|{other}/|de|Dest=empty Mode=cors Site=same-site",
                "http://app.example|http://app.example/|de|Dest=empty Mode=cors Site=cross-site",
                $"|{site.Origin}/|de|Dest=empty Mode=cors Site=same-origin",
            ],
            site.Log.Select(got => $"{got.Headers.Origin}|{got.Headers.Referer}|{got.Headers.AcceptLanguage}|{FormCase.FetchOf(got)}"));

        async Task VisitAsync(VirtualUser user, CancellationToken ct)
        {
            var page = await user.OpenPageAsync(other + "/login?a", ct);
            await page.Call().SendAsync("POST", other + "/api", ct);
            await page.Call().GetAsync("/api", ct);
            await user.Call().From("http://app.example/page").SendAsync("POST", "/api", ct);
            await user.Call().GetAsync("/api", ct);
        }
    }

    [Theory]
    [InlineData("application/x-amz-json-1.1", null, "{}", 1, true)]
    [InlineData("application/json", "attachment", "{}", 1, true)]
    [InlineData("application/jwt", null, "a.b.c", 1, true)]
    [InlineData("application/zip", null, "PK\u0003\u0004", 1, false)]
    [InlineData("text/csv", "attachment", "0123456789", 1_000_001, false)]
    public async Task GetAsync_OfADownload_KeepsItIfItIsText(string type, string? disposition, string text, int times, bool isKept)
    {
        await using var site = await Site.StartAsync(async context =>
        {
            (context.Response.ContentType, context.Response.Headers.ContentDisposition) = (type, disposition);

            // In Wine, Kestrel loses a single write of megabytes.
            foreach (var part in Encoding.UTF8.GetBytes(new StringBuilder().Insert(0, text, times).ToString()).Chunk(64 * 1024))
            {
                await context.Response.Body.WriteAsync(part, context.RequestAborted);
            }
        });
        string? content = null;

        var result = await site.RunAsync(async (user, ct) => content = (await user.Call().GetAsync("/", ct)).Content);

        Assert.True(result.Report!.Totals.Ok == 1, result.Report.Sentence.Text);
        Assert.Equal(isKept ? text : "", content);
    }

    [Fact]
    public async Task GetAsync_RedirectedToALogin_FailsTheIteration()
    {
        await using var site = await Site.StartAsync(("GET /a", "/login"), ("GET /login", "<input type=password>"));

        var result = await site.RunAsync((user, ct) => user.Call().GetAsync("/a", ct));

        Assert.Equal(0, result.Step("GET /a").Ok);
    }

    [Fact]
    public async Task Values_OfAResponse_AreReadOrFail()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "/middle?code=a%2Bb"), ("GET /middle", "/notes/7#state=s"),
            ("GET /notes/7", """{"ok":false,"a.b":[{"id":1,"title":"Tea"},{"id":2,"title":"Caf\u00e9"}]}"""));

        await site.VisitAsync((page, _) =>
        {
            Assert.Equal(["a+b", "s", "1", "2"],
                [page.Query("code"), page.Query("state"), page.Json("['a.b'][0].id"), page.Json("['a.b'][*].id", "Café")]);
            Assert.Equal("Café", page.EnsurePath("/notes/*").EnsureContent("Café").EnsureJson("ok", "false").Match("(Caf[^\"]+)"));
            Func<object>[] missing =
            [
                () => page.Json("['a.b'][*].id", "Milk"), () => page.Query("x"), () => page.Header("X"), () => page.Match("(x)"),
                () => page.EnsurePath("/*"), () => page.EnsureContent("Milk"), () => page.EnsureJson("ok", "true"),
                () => page.EnsureStatus(201),
            ];
            Assert.All(missing, read => Assert.Throws<PageException>(read));
            return Task.CompletedTask;
        });
    }
}
