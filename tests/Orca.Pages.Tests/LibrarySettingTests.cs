using Microsoft.AspNetCore.Http;

namespace Orca.Tests;

/// <summary>Links and forms that also work without their library, which sends them unless <c>http.libraries</c> is false.</summary>
[Trait("Duration", "Slow")]
public sealed class LibrarySettingTests
{
    private const string Turbo = "<script src=/assets/turbo.min-1a2b.js></script>";
    private const string Post = "<form method=post action=/s><button>Go</button></form>";

    [Theory]
    [InlineData("<a href=/cart hx-get=/cart/part>Go</a>", "GET /cart/part")]
    [InlineData($"<turbo-frame id=f>{Post}</turbo-frame>", "POST /s")]
    [InlineData(Turbo + Post, "POST /s")]
    [InlineData("<a href=/s data-turbo-stream>Go</a>", "GET /s")]
    [InlineData("<turbo-frame id=f><a href=/s>Go</a></turbo-frame>", "GET /s")]
    [InlineData("<turbo-frame id=f src=/s></turbo-frame><a href=/a>Go</a>", "GET /s")]
    [InlineData("<form action=plain method=post hx-post=s><input name=t value=x><button>Go</button></form>", "POST /s")]
    [InlineData($"<body hx-boost=true>{Post}", "POST /s")]
    [InlineData("<a href=/s data-ajax=true>Go</a>", "GET /s")]
    [InlineData($"Turbochargers, turbo, and <script src=/turbolinks.js data-turbolinks-track></script>{Post}", null)]
    [InlineData($"{Turbo}<a href=/s>Go</a>", null)]
    [InlineData($"{Turbo}<div data-turbo=false>{Post}</div>", null)]
    [InlineData("<turbo-frame id=f><a href=/s.pdf>Go</a></turbo-frame>", null)]
    [InlineData("<turbo-frame id=f target=_top><a href=/s>Go</a></turbo-frame>", null)]
    [InlineData("<turbo-frame id=f src=/s loading=lazy hidden></turbo-frame><a href=/a>Go</a>", null)]
    [InlineData($"<body hx-boost=true><div hx-boost=false>{Post}</div>", null)]
    [InlineData("<form method=post action=/s hx-post=/check hx-trigger=change><button>Go</button></form>", null)]
    public async Task Run_ByDefault_SendsWhatTheLibrarySends(string html, string? ofLibrary)
    {
        await using var site = await Site.StartAsync(
            context => context.Response.WriteAsync(context.Request.Path == "/" ? html : "<turbo-frame id=f>Done</turbo-frame>"));

        Assert.Equal(ofLibrary, (await ListScriptedAsync(new() { Assets = false })).SingleOrDefault());
        Assert.Empty(await ListScriptedAsync(new() { Assets = false, Libraries = false }));

        async Task<string[]> ListScriptedAsync(Plans.HttpSettings http)
        {
            site.Log.Clear();
            var result = await site.RunAsync(
                async (user, ct) => await (await user.OpenPageAsync("/", ct)).ClickAsync("Go", ct), http: http);
            Assert.False(result.EnsurePassed().Report!.Sentence.IsWarning);
            var scripted = site.Log.Where(each => each.Headers["Sec-Fetch-Mode"] != "navigate");
            return [.. scripted.Select(each => $"{each.Method} {each.Target.Split('?')[0]}")];
        }
    }

    [Fact]
    public async Task Form_ThatTheServerOnlyTakesFromTurbo_GetsItsStream()
    {
        await using var site = await Site.StartAsync(context =>
        {
            if (context.Request.Method == "GET")
            {
                return context.Response.WriteAsync($"{Turbo}{Post}<p id=out>");
            }

            context.Response.StatusCode = $"{context.Request.Headers.Accept}".Contains("turbo-stream") ? 200 : 406;
            context.Response.ContentType = "text/vnd.turbo-stream.html";
            return context.Response.WriteAsync("<turbo-stream action=update target=out><template>Saved</template></turbo-stream>");
        });

        await site.VisitAsync((page, ct) => page.ClickAsync("Go", until: "Go Saved", ct));

        Assert.Contains("turbo-stream", $"{site.Log.Single(each => each.Method == "POST").Headers.Accept}");
    }

    [Fact]
    public async Task Link_BoostedToAProtectedPage_ShowsTheLogIn()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "<body hx-boost=true><a href=/orders>Go</a>"),
            ("GET /orders", "/login?next=/orders"),
            ("GET /login", "<form method=post><input type=password name=p></form>"));

        await site.VisitAsync(async (page, ct) =>
        {
            await page.ClickAsync("Go", ct);
            page.EnsurePath("/login").Fill("p", "sesame");
        });
    }
}
