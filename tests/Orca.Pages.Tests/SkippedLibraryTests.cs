using Microsoft.AspNetCore.Http;

namespace Orca.Tests;

/// <summary>Links and forms that work without their library: the report warns just when <c>http.libraries</c> changes a request.</summary>
[Trait("Duration", "Slow")]
public sealed class SkippedLibraryTests
{
    private const string Turbo = "<script src=/assets/turbo.min-1a2b.js></script>";
    private const string Post = "<form method=post action=/s><button>Go</button></form>";
    private const string Sent = "'Go' on / was sent as without JavaScript, but ";

    [Theory]
    [InlineData($"<turbo-frame id=f>{Post}</turbo-frame>", $"{Sent}Turbo sends POST /s with the header Turbo-Frame and an Accept header")]
    [InlineData(Turbo + Post, $"{Sent}Turbo sends POST /s with an Accept header for streams.")]
    [InlineData("<a href=/s data-turbo-stream>Go</a>", $"{Sent}Turbo sends GET /s with an Accept header for streams.")]
    [InlineData("<turbo-frame id=f><a href=/s>Go</a></turbo-frame>", $"{Sent}Turbo sends GET /s with the header Turbo-Frame.")]
    [InlineData(
        "<turbo-frame id=f src=/s></turbo-frame><a href=/a>Go</a>", "The test didn't load the frame 'f' on /, which Turbo gets from /s.")]
    [InlineData(
        """<form action=plain method=post hx-post=s hx-vals='{"mode":"draft"}'><input name=t value=x><button>Go</button></form>""",
        $"{Sent}htmx sends POST /s with the header HX-Request and the value 'mode'.")]
    [InlineData($"<body hx-boost=true>{Post}", $"{Sent}htmx sends POST /s with the header HX-Request and the header HX-Boosted.")]
    [InlineData("<a href=/s data-ajax=true>Go</a>", $"{Sent}jQuery's data-ajax sends GET /s with the header X-Requested-With.")]
    [InlineData($"Turbochargers, turbo, and <script src=/turbolinks.js data-turbolinks-track></script>{Post}", null)]
    [InlineData($"{Turbo}<a href=/s>Go</a>", null)]
    [InlineData($"{Turbo}<div data-turbo=false>{Post}</div>", null)]
    [InlineData("<turbo-frame id=f><a href=/s.pdf>Go</a></turbo-frame>", null)]
    [InlineData("<turbo-frame id=f target=_top><a href=/s>Go</a></turbo-frame>", null)]
    [InlineData("<turbo-frame id=f src=/s loading=lazy hidden></turbo-frame><a href=/a>Go</a>", null)]
    [InlineData($"<body hx-boost=true><div hx-boost=false>{Post}</div>", null)]
    [InlineData("<form method=post action=/s hx-post=/check hx-trigger=change><button>Go</button></form>", null)]
    public async Task Run_WithoutTheSetting_WarnsOnceIfThatChangesARequest(string html, string? warning)
    {
        await using var site = await Site.StartAsync(
            context => context.Response.WriteAsync(context.Request.Path == "/" ? html : "<turbo-frame id=f>Done</turbo-frame>"));

        var (plain, plainRequests) = await RunAsync(usesLibraries: false);
        var (scripted, scriptedRequests) = await RunAsync(usesLibraries: true);

        Assert.All(plainRequests, request => Assert.EndsWith("navigate", request));
        Assert.Equal(warning is null, plainRequests.SequenceEqual(scriptedRequests));
        Assert.Equal((warning is not null, false), (plain.IsWarning, scripted.IsWarning));
        Assert.StartsWith(warning ?? "", plain.Text);
        Assert.Equal(warning is null ? 0 : 1, plain.Text.Split(" on /").Length - 1);
        Assert.Equal(warning is not null, $"{plain}".Contains("--set http.libraries=true"));

        async Task<(Results.RunSentence, string[])> RunAsync(bool usesLibraries)
        {
            site.Log.Clear();
            var result = await site.RunAsync(
                async (user, ct) => await (await user.OpenPageAsync("/", ct)).ClickAsync("Go", ct),
                times: 2,
                http: new() { Libraries = usesLibraries, Assets = false });
            string[] requests = [.. site.Log.Select(each => $"{each.Target} {each.Headers["Sec-Fetch-Mode"]}")];
            return (result.EnsurePassed().Report!.Sentence, requests);
        }
    }

    [Fact]
    public async Task Form_ThatTheServerOnlyTakesFromTurbo_FailsWithTheWarningOrGetsItsStream()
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

        var plain = await site.RunAsync(async (user, ct) => await (await user.OpenPageAsync("/", ct)).ClickAsync("Go", ct));
        await site.VisitAsync((page, ct) => page.ClickAsync("Go", until: "Go Saved", ct), usesLibraries: true);

        Assert.Equal(1, plain.Report!.Totals.Failed);
        Assert.Contains("Turbo", Assert.Single(plain.Report.Remarks, remark => remark.Code == "library-skipped").Text);
        Assert.Matches("returned 406.*Turbo.*http.libraries", plain.Report.Sentence.ToString());
    }

    [Fact]
    public async Task Link_BoostedToAProtectedPage_ShowsTheLogIn()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "<body hx-boost=true><a href=/orders>Go</a>"),
            ("GET /orders", "/login?next=/orders"),
            ("GET /login", "<form method=post><input type=password name=p></form>"));

        await site.VisitAsync(usesLibraries: true, act: async (page, ct) =>
        {
            await page.ClickAsync("Go", ct);
            page.EnsurePath("/login").Fill("p", "sesame");
        });
    }
}
