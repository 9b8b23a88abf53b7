using Microsoft.AspNetCore.Http;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class TurboTests
{
    private const string Script = "<script src=/turbo.js></script>";
    private const string Rails = "<meta name=csrf-param content=authenticity_token><meta name=csrf-token content=t>" + Script;

    [Theory]
    [InlineData("<a href=/comments/7 data-turbo-method=delete>Go</a>", "DELETE")]
    [InlineData("<a href=/comments/7?like=1 data-turbo-method=PUT>Go</a>", "PUT")]
    [InlineData("<a href=/comments/7 data-turbo-method=patch>Go</a>", "PATCH")]
    [InlineData("<form action=/comments/7 method=delete><button>Go</button></form>", "DELETE")]
    [InlineData("<form action=/comments/7 method=patch><input name=t value=x><button>Go</button></form>", "PATCH")]
    public async Task Write_OnARailsPageThatRedirectsWith302_ChangesOnlyItsRecordAndKeepsItsEndpoint(string html, string method)
    {
        List<string> changed = [];
        await using var site = await Site.StartAsync(async context =>
        {
            // As Rack does.
            var (request, form) = (context.Request, context.Request.HasFormContentType ? await context.Request.ReadFormAsync() : null);
            var meant = (request.Method == "POST" ? (string?)form?["_method"] : null)?.ToUpperInvariant() ?? request.Method;
            changed.AddRange(meant == "GET" ? [] : [$"{meant} {request.Path}"]);
            if (request.Path == "/comments/7")
            {
                context.Response.Redirect("/articles/3");
                return;
            }

            await context.Response.WriteAsync(request.Path == "/" ? Rails + html : "The article");
        });

        var result = await site.VisitAsync((page, ct) => page.ClickAsync("Go", until: "The article", ct));

        Assert.Equal([$"{method} /comments/7"], changed);
        Assert.Contains($"{method} /comments/{{id}}", result.Report!.Scenarios[0].Measured.Endpoints.Select(endpoint => endpoint.Name));
    }

    [Fact]
    public async Task Frames_OfAPage_LoadWithItAndKeepItsRedirect()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "/home"),
            ("GET /home", "<turbo-frame id=a src=/a>Wait</turbo-frame><turbo-frame id=b src=/b loading=lazy></turbo-frame>"
                + "<dialog><turbo-frame id=c src=/c loading=lazy></turbo-frame></dialog>"),
            ("GET /a", "No<turbo-frame id=a>Cart <turbo-frame id=d src=/d></turbo-frame></turbo-frame>"),
            ("GET /b", "<turbo-frame id=b>Rows <turbo-frame id=e src=/e loading=lazy></turbo-frame></turbo-frame>"),
            ("GET /d", "<turbo-frame id=d>Tea</turbo-frame>"));

        var result = await site.VisitAsync((page, _) =>
        {
            Assert.Equal("Cart Tea Rows", page.EnsureRedirect().Text);
            return Task.CompletedTask;
        });

        var requests = site.Log.Select(each => $"{each.Target} {each.Headers["Turbo-Frame"]}");
        Assert.Equal(["/ ", "/a a", "/b b", "/d d", "/home "], requests.Order(StringComparer.Ordinal));
        Assert.False(result.Report!.Sentence.IsWarning);
    }

    [Theory]
    [InlineData("<h1>Saved</h1>", "/a lacks the turbo-frame 'a'.")]
    [InlineData(null, "404")]
    [InlineData("<head><meta name=turbo-visit-control content=reload></head>", "makes the browser leave for /a.")]
    [InlineData("<turbo-frame id=a><turbo-frame id=a src=/a></turbo-frame></turbo-frame>", "the limit of 100 frames")]
    public async Task Frame_ThatCannotBeShown_FailsItsPage(string? response, string message)
    {
        await using var site = await Site.StartAsync(("GET /", "<turbo-frame id=a src=/a></turbo-frame>"), ("GET /a", response!));

        var result = await site.RunAsync((user, ct) => user.OpenPageAsync("/", ct));

        Assert.Equal(1, result.Report!.Totals.Failed);
        Assert.Contains(message, result.Report.Sentence.Text);
    }

    [Fact]
    public async Task Form_RefusedInAPageThatTurboDrops_Fails()
    {
        const string Form = "<form method=post><input name=t><button>Go</button>";
        await using var site = await Site.StartAsync(("GET /", Script + Form), ("POST /", Form + "<p class=errorlist>Too short"));

        var error = await Assert.ThrowsAsync<FormRefusedException>(
            () => site.VisitAsync((page, ct) => page.ClickAsync("Go", ct)));

        Assert.Contains("'Too short'", error.Message);
    }
}
