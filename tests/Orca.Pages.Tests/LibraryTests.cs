using System.Text;
using Microsoft.AspNetCore.Http;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Tests;

/// <summary>What the generated pages leave out: actions that Orca can't send, those that need no script, and refusals.</summary>
[Trait("Duration", "Slow")]
public sealed class LibraryTests
{
    [Theory]
    [InlineData("<button hx-post=/a hx-prompt=Why>Go</button>", "hx-prompt")]
    [InlineData("<div hx-vals='js:{a: 1}'><button hx-post=/a>Go</button></div>", "hx-vals")]
    [InlineData("<button hx-post=/a hx-headers='js:{a: token()}'>Go</button>", "hx-headers")]
    [InlineData("<button hx-action=/a hx-vals='js:a:1'>Go</button>", "hx-vals, which isn't JSON")]
    [InlineData("<button hx-action=/a hx-vals='a:'>Go</button>", "hx-vals, which is neither JSON nor HCON")]
    [InlineData("<body hx-ext=json-enc><form hx-post=/a><button>Go</button></form>", "'json-enc'")]
    [InlineData("<button hx-post=/a hx-trigger=dblclick>Go</button>", "hx-trigger='dblclick'")]
    [InlineData("<button hx-post=/a hx-trigger='click[ctrlKey]'>Go</button>", "hx-trigger='click[ctrlKey]'")]
    [InlineData("<form hx-post=/a hx-trigger=confirmed><button>Go</button></form>", "hx-trigger='confirmed'")]
    [InlineData("<button hx-post=/a hx-swap=morph>Go</button>", "the swap 'morph'")]
    [InlineData("<button hx-post=/a hx-on::config-request='sign(event)'>Go</button>", "hx-on::config-request")]
    [InlineData("<button hx-post=/a hx-target=#none>Go</button>", "hx-target finds no element")]
    [InlineData("<button hx-post=/a hx-include='a['>Go</button>", "the selector 'a['")]
    [InlineData("<input type=checkbox id=Go hx-post=/a>", "Call Fill for it first")]
    [InlineData("<div hx-get=/a><button hx-delete=/a>Go</button></div>", "an element around it")]
    [InlineData("<meta name=htmx-config content='{\"getCacheBusterParam\":true}'><button hx-get=/a>Go</button>", "getCacheBusterParam")]
    [InlineData("<a href=/a data-method=delete data-remote=true>Go</a>", "data-remote")]
    [InlineData("<a href=/a data-method=post data-params='{\"a\":1}'>Go</a>", "data-params")]
    [InlineData("<a href=/a data-ajax=true data-ajax-method=POST data-ajax-begin=sign>Go</a>", "data-ajax-begin")]
    [InlineData("<a href=/a up-method=delete>Go</a>", "up-method")]
    [InlineData("<form wire:submit=save><input type=password name=p><button>Go</button></form>", "wire:submit")]
    [InlineData("<form @submit.prevent=save><button>Go</button></form>", "@submit.prevent")]
    [InlineData("<form ws-send><button>Go</button></form>", "ws-send")]
    [InlineData("<form onsubmit='save(); return false'><button>Go</button></form>", "onsubmit")]
    public async Task Click_ThatNeedsMoreOfAScript_FailsByNameAndSendsNothing(string html, string name)
    {
        await using var site = await Site.StartAsync(("GET /", html));

        await site.VisitAsync(async (page, ct) =>
            Assert.Contains(name, (await Assert.ThrowsAsync<PageException>(() => page.ClickAsync("Go", ct))).Message));

        Assert.Single(site.Log);
    }

    [Theory]
    [InlineData("<form method=post action=/a hx-post=/a hx-prompt=Why><button>Go</button></form>", "POST /a")]
    [InlineData("<form method=post hx-post=/><button>Go</button></form>", "POST /")]
    [InlineData("<form method=post action=/a/delete hx-delete=/a><button>Go</button></form>", "POST /a/delete")]
    [InlineData("<form method=post action=/a hx-put=/a><input type=hidden name=_method value=put><button>Go</button></form>", "POST /a")]
    [InlineData("<a href=/a hx-get=/a/part>Go</a>", "GET /a")]
    [InlineData("<body hx-boost=true><a href=/a>Go</a>", "GET /a")]
    [InlineData("<div hx-get=/part><a href=/a>Go</a></div>", "GET /a")]
    [InlineData("<div hx-disable><form hx-post=/a><button>Go</button></form></div>", "GET /?")]
    [InlineData("<form method=post action=/a data-ajax=true data-ajax-method=POST><button>Go</button></form>", "POST /a")]
    [InlineData("<form method=post action=/a data-remote=true wire:submit=save><button>Go</button></form>", "POST /a")]
    [InlineData("<a href=/a data-method=get>Go</a>", "GET /a")]
    [InlineData("<a href=/a data-turbo-method=delete data-turbo=false>Go</a>", "GET /a")]
    [InlineData("<form onsubmit='if (bad()) { return false; }'><button>Go</button></form>", "GET /?")]
    public async Task Click_ThatWorksWithoutItsScript_IsANavigationWithoutLibraries(string html, string request)
    {
        await using var site = await Site.StartAsync(context => context.Response.WriteAsync(html));

        await site.VisitAsync((page, ct) => page.ClickAsync("Go", ct), usesLibraries: false);

        var last = site.Log.Last();
        Assert.Equal((2, request, "navigate"), (site.Log.Count, $"{last.Method} {last.Target}", $"{last.Headers["Sec-Fetch-Mode"]}"));
    }

    [Theory]
    [InlineData("<form method=post hx-post=?handler=Save><input name=t><button>Go</button></form>", "POST /?handler=Save t=x")]
    [InlineData("<form method=post action=/ hx-post=/a><input name=t></form>", "POST /a t=x")]
    [InlineData("<form method=post action=/a><input name=t><button hx-put=/b>Go</button></form>", "PUT /b t=x")]
    [InlineData("""
        <script src=/htmx.org@4.0.2></script><meta name=htmx-config content="transitions:true">
        <form hx-post=/a hx-vals="mode:draft n:2"><input name=t></form>
        """, "POST /a t=x&mode=draft&n=2")]
    [InlineData("<input name=t hx-get=/a hx-trigger='keyup changed delay:300ms'>", "GET /a?t=x ")]
    [InlineData("<script src=/htmx.org@1.9.12></script><form hx-delete=/a><input name=t></form>", "DELETE /a t=x")]
    [InlineData("""
        <meta name=htmx-config content='{"antiForgery":{"formFieldName":"k","requestToken":"v"}}'><form hx-post=/a><input name=t></form>
        """, "POST /a t=x&k=v")]
    public async Task Submit_WhereOnlyHtmxKnowsTheRequest_SendsThat(string html, string request)
    {
        await using var site = await Site.StartAsync(context => context.Response.WriteAsync(html));

        await site.VisitAsync((page, ct) => page.Fill("t", "x").SubmitAsync(ct));

        var last = site.Log.Last();
        Assert.Equal((request, "true"), ($"{last.Method} {last.Target} {last.Body}", $"{last.Headers["HX-Request"]}"));
    }

    [Theory]
    [InlineData(200)]
    [InlineData(422)]
    public async Task Form_ThatHtmxGetsBackWithErrors_IsRefused(int status)
    {
        const string Form = "<form hx-post=/a hx-swap=outerHTML><input name=t><button>Go</button>";
        await using var site = await Site.StartAsync(context =>
        {
            var isPost = context.Request.Method == "POST";
            context.Response.StatusCode = isPost ? status : 200;
            return context.Response.WriteAsync(isPost ? Form + "<span class=field-validation-error>Too short</span>" : Form);
        });

        var result = await site.RunAsync(async (user, ct) =>
        {
            var page = await user.OpenPageAsync("/", ct);
            await page.ExpectRefusal().Fill("t", "x").ClickAsync("Go", ct);
            Assert.Equal("Too short", page.Refusal);
            await page.ClickAsync("Go", ct);
        });

        Assert.Equal((1, 1), (result.Step("Go").Ok, result.Step("Go").Failed));
        Assert.Contains("was refused: 'Too short'", result.Report!.Sentence.Text);
    }

    [Theory]
    [InlineData(2, "HX-Trigger", "cartChanged", "/cart")]
    [InlineData(4, "HX-Trigger", "cartChanged", null)]
    [InlineData(2, "HX-Trigger", """{"refresh": {"target": "#list"}}""", "/list")]
    [InlineData(4, "HX-Trigger", """{"refresh": {"target": "#list"}}""", "/list")]
    [InlineData(2, "HX-Trigger-After-Swap", """{"moved": {"target": "#list"}}""", "/cart")]
    [InlineData(2, "HX-Trigger", "refresh, moved", null)]
    [InlineData(4, "HX-Location", "path:/list target:#list", "/list")]
    public async Task Header_OfHtmx_SendsTheRequestThatItAsksFor(int version, string header, string value, string? request)
    {
        await using var site = await Site.StartAsync(context =>
        {
            context.Response.Headers[header] = context.Request.Method == "POST" ? value : null;
            return context.Response.WriteAsync(context.Request.Path != "/" ? "Done" : $"""
                <script src=/htmx.org@{version}.0.0></script><button hx-post=/a>Go</button><p id=list hx-get=/list hx-trigger=refresh></p>
                <p hx-get=/cart hx-trigger='cart-changed from:body, moved from:#list'></p>
                """);
        });

        await site.VisitAsync((page, ct) => page.ClickAsync("Go", ct));

        Assert.Equal(request, site.Log.SkipWhile(each => each.Method != "POST").Skip(1).SingleOrDefault()?.Target);
    }

    [Fact]
    public void Form_WithoutALibrary_IsSentWithoutParsingTheRestOfThePage()
    {
        var rows = string.Concat(Enumerable.Repeat("<p>A <a href=/a data-method=delete>row</a></p>", 2_000));
        var html = Encoding.UTF8.GetBytes($"<div>{rows}</div><form method=post><input name=t><button>Go</button></form>");

        Assert.InRange(Math.Min(Allocated(Submit), Allocated(Submit)), 1, Allocated(page => _ = page.Tree) / 10);

        long Allocated(Action<PageSource> use)
        {
            var page = new PageSource(new("http://shop.example/"), html, "text/html; charset=utf-8");
            var before = GC.GetAllocatedBytesForCurrentThread();
            use(page);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        static void Submit(PageSource page)
        {
            var input = new FormInput();
            input.Fill("t", new Finder(page, input).Field("t"), ["x"]);
            var (tree, button) = new Finder(page, input).Clickable("Go");
            Assert.NotNull(new Actions(tree, input).Click(button, "Go")?.Body);
        }
    }

    [Fact]
    public async Task LogIn_ByHtmxWhoseFormStays_IsNotRefused()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "<form hx-post=/a hx-target=#out><input type=password name=p></form><p id=out>"), ("POST /a", "Welcome"));

        await site.VisitAsync(async (page, ct) =>
        {
            await page.Fill("p", "secret").SubmitAsync(ct);
            page.EnsureText("Welcome");
        });
    }

    [Fact]
    public async Task Swap_IntoAPlaceThatHtmlCannotDescribe_OutlivesTheTree()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "<p id=out></p><div hx-target=#out><b hx-get=/a>A</b> <i hx-get=/b>B</i></div>"),
            ("GET /a", "<div>Saved</div>"), ("GET /b", "<div>Refused</div>"));

        await site.VisitAsync(async (page, ct) =>
        {
            await page.ClickAsync("A", ct);
            GC.Collect();
            await page.ClickAsync("B", ct);
            Assert.Equal("Refused A B", page.Text);
        });
    }

    [Theory]
    [InlineData("<button hx-get=/a>Go</button>", "<p hx-get=/a hx-trigger=load hx-swap=outerHTML>", "100 requests for one action")]
    [InlineData("<a href=/a data-ajax=true data-ajax-method=POST>Go</a>", "show()", "its response, which is JavaScript")]
    [InlineData("<a href=/a data-turbo-method=post>Go</a>", "<turbo-stream action=confetti></turbo-stream>", "the turbo-stream 'confetti'")]
    public async Task Response_ThatOrcaCannotFollow_Fails(string html, string response, string message)
    {
        await using var site = await Site.StartAsync(context =>
        {
            var isPage = context.Request.Path == "/";
            var type = response.StartsWith("<turbo", StringComparison.Ordinal) ? "text/vnd.turbo-stream.html" : "text/javascript";
            context.Response.ContentType = isPage || html.Contains("hx-") ? "text/html" : type;
            return context.Response.WriteAsync(isPage ? html : response);
        });

        await site.VisitAsync(async (page, ct) =>
            Assert.Contains(message, (await Assert.ThrowsAnyAsync<PageException>(() => page.ClickAsync("Go", ct))).Message));
    }
}
