using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.TestKit;

namespace Orca.Tests;

public sealed class WebPageTests
{
    private const string Shop = """
        <title> The  shop </title><meta name=token content=t1>
        <header><form action=/search><input name=q placeholder=Search><button>Save</button></form><a href=#>Menu</a></header>
        <main><h1>New <b>or</b>der</h1><p hidden>Thanks</p>
        <form method=post action=/orders/17>
          <label for=t>Title: *</label><input id=t name=title><textarea name=note>Thanks</textarea>
          <label>Size <select name=size><option value=s>Small<option value=l>Large</select></label>
          <label><input type=checkbox name=gift value=true> Gift</label><input type=hidden name=gift value=false>
          <label><input type=radio name=pay value=1 checked> Cash</label><label><input type=radio name=pay value=2> Card</label>
          <input type=date name=day><button name=do value=save>Save</button>
        </form></main>
        <table><tr><td>Tea<td><a href=/items/1>Edit</a><tr><td>Milk<td><a href=items/2>Edit</a></table>
        """;

    [Fact]
    public Task PublicApi_AsBuilt_MatchesSnapshot() => Verify(PublicApi.Of(typeof(WebPage).Assembly));

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Actions_ByWhatAPersonSees_AreSentAndNamedAsSteps()
    {
        await using var site = await Site.StartAsync(
            ("GET /", Shop), ("POST /orders/17", "/"), ("GET /search", "/"), ("GET /items/2", "Milk"));

        var result = await site.VisitAsync(async (page, ct) =>
        {
            Assert.Equal(("The shop", "t1", "New order"), (page.Title, page.Read("meta[name=token]", "content"), page.Read("h1")));
            Assert.Equal([$"{site.Origin}/items/1", $"{site.Origin}/items/2"], page.Within("table").ReadAll("a", "href"));
            page.Fill("Title", "a b").Fill("Size", "Large").Fill("gift", true).Fill("pay", "Card");
            GC.Collect(); // What was filled outlives the tree.
            await page.ClickAsync("Save", ct);
            await page.Fill("Search", "tea").SubmitAsync(ct);
            await page.Within("tr:contains('Milk')").ClickAsync("Edit", ct);
            await page.EnsureText("Milk").GotoAsync("/items/2", ct);
        });

        Assert.Equal("title=a+b&note=Thanks&size=l&gift=true&gift=false&pay=2&day=&do=save", site.Log.ElementAt(1).Body);
        Assert.Equal("/search?q=tea", site.Log.ElementAt(3).Target);
        Assert.Equivalent(new[] { "/", "Save", "Submit /search", "Edit", "/items/{id}" }, StepsOf(result), strict: true);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Actions_ThatCannotBeDone_SayWhatThePageHas()
    {
        await using var site = await Site.StartAsync(("GET /", "/shop"), ("GET /shop", Shop));
        const string Place = "on /shop, where / was redirected.";

        await site.VisitAsync((page, ct) =>
        {
            Fails($"No field 'Name' within 'header' {Place} It has 'q'.", () => page.Within("header").Fill("Name", ""));
            Fails($"No link or button 'Editor' {Place} It has 'Edit', 'Save', and 'Menu'.", () => page.ClickAsync("Editor", ct));
            Fails($"2 links or buttons match 'Edit' {Place} Choose one with Within", () => page.ClickAsync("Edit", ct));
            Fails($"2 forms are {Place}", () => page.SubmitAsync(ct));
            Fails($"No text 'Thanks' {Place} It shows 'New order Title", () => page.EnsureText("Thanks"));
            Fails("The field 'Size' on /shop has no choice 'XL'. It has 'Small' and 'Large'.", () => page.Fill("Size", "XL"));
            Fails("The field 'day' on /shop takes a value such as 2030-12-31, not '1.2.'.", () => page.Fill("day", "1.2."));
            Fails("'Menu' on /shop sends no request without JavaScript", () => page.ClickAsync("Menu", ct));
            Fails("'a[' isn't a CSS selector.", () => page.Read("a["));
            return Task.CompletedTask;
        });

        static void Fails(string start, Func<object> act) =>
            Assert.StartsWith(start, Assert.ThrowsAny<PageException>(() => { _ = act(); }).Message);
    }

    [Theory]
    [InlineData("<p>Tea<p>Sold out", "Since the last action, it shows 'Sold out'.")]
    [InlineData("<p>Tea<p>Tea", "Since the last action, it shows 'Tea'.")]
    [InlineData("", "Since the last action, it has only lost 'Tea'.")]
    [InlineData("<p>Tea", "The last action changed no text. The page shows 'Go Tea'.")]
    [Trait("Duration", "Slow")]
    public async Task EnsureText_AfterAClick_QuotesWhatChangedAndNotTheMenu(string after, string message)
    {
        const string Top = "<nav>Home Downloads</nav><div><a href=/b>Go</a></div>";
        await using var site = await Site.StartAsync(("GET /", Top + "<p>Tea"), ("GET /b", Top + after));

        await site.VisitAsync(async (page, ct) =>
        {
            Assert.EndsWith("It shows 'Go Tea'.", Assert.Throws<MissingTextException>(() => page.EnsureText("Saved")).Message);
            var error = await Assert.ThrowsAsync<MissingTextException>(() => page.ClickAsync("Go", until: "Saved", ct));
            Assert.Equal($"No text 'Saved' on /b. {message}", error.Message);
        });
    }

    [Theory]
    [InlineData("<input type=hidden name=b>", false)]
    [InlineData("<input name=b><button>Go</button>", false)]
    [InlineData("<input name=b>", true)]
    [Trait("Duration", "Slow")]
    public async Task Form_ResetAndSentWithEnter_HasItsDefaultsAndWarnsIfABrowserWouldNot(string others, bool warns)
    {
        await using var site = await Site.StartAsync(("GET /", $"<form><input name=a value=old><input type=reset value=Clear>{others}"));

        var result = await site.VisitAsync(async (page, ct) =>
        {
            await page.Fill("a", "new").ClickAsync("Clear", ct);
            await page.PressAsync("a", "Enter", ct);
        });

        Assert.Equal(("/?a=old&b=", warns), (site.Log.Last().Target, result.Report!.Sentence.Code == "form-blocked"));
    }

    [Theory]
    [InlineData("<a href=\"javascript:__doPostBack('g','Page$2')\">Go</a>", "g&__EVENTARGUMENT=Page%242")]
    [InlineData("<input type=button name=b value=Go onclick=\"javascript:__doPostBack('b','')\">", "b&__EVENTARGUMENT=")]
    [InlineData("""<a href='javascript:W(new WebForm_PostBackOptions("l", "", true, "", "", false, true))'>Go</a>""", "l&__EVENTARGUMENT=")]
    [InlineData("""<button name=b onclick='W(new WebForm_PostBackOptions("b", "", true, "", "", false, false))'>Go""",
        "&__EVENTARGUMENT=&b=")]
    [InlineData("""<select name=s onchange="setTimeout('__doPostBack(\'s\',\'\')', 0)"><option>1<option>2""", "s&__EVENTARGUMENT=&s=2")]
    [Trait("Duration", "Slow")]
    public async Task PostBack_OfWebForms_NamesItsControl(string control, string sent)
    {
        var form = "<form method=post><input type=hidden name=__EVENTTARGET><input type=hidden name=__EVENTARGUMENT>" + control;
        await using var site = await Site.StartAsync(("GET /", form), ("POST /", form));

        await site.VisitAsync((page, ct) => control.Contains("Go") ? page.ClickAsync("Go", ct) : page.Fill("s", "2").SubmitAsync(ct));

        Assert.Equal("__EVENTTARGET=" + sent, site.Log.Last().Body);
    }

    [Theory]
    [InlineData("<meta http-equiv=Refresh content=\"0; URL='/next'\">", "/next")]
    [InlineData("<meta http-equiv=refresh content='1200;url=/next'>", "/")]
    [InlineData("<meta http-equiv=refresh content=3>", "/")]
    [InlineData("<noscript><meta http-equiv=refresh content='0;url=/next'></noscript>", "/")]
    [InlineData("<body onload=document.forms[0].submit()><form method=post action=/next><input type=hidden name=code>", "/next")]
    [InlineData("<form method=post action=/next><input type=hidden name=code><button>Confirm</button>", "/")]
    [Trait("Duration", "Slow")]
    public async Task Open_PageThatMayForward_EndsWhereAVisitorWould(string html, string end)
    {
        await using var site = await Site.StartAsync(("GET /", html), ("GET /next", ""), ("POST /next", ""));
        Uri? address = null;

        await site.VisitAsync((page, _) => Task.FromResult(address = page.Address));

        Assert.Equal(end, address?.AbsolutePath);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Refresh_WithADelay_WaitsAsThinkTimeAndLeavesItsPageReadable()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "<meta http-equiv=refresh content='0;url=/job'>Unseen"),
            ("GET /job", "<meta http-equiv=refresh content='1;url=/done'><p id=job>Job 7</p>"), ("GET /done", "<p>Done</p>"));

        var result = await site.VisitAsync(async (page, ct) =>
        {
            Assert.Equal(("Job 7", "Done"), (page.EnsureText("Job 7").EnsureText("Done").Read("#job"), page.Read("p")));
            Assert.ThrowsAny<PageException>(() => page.EnsureText("Unseen"));
            await page.GotoAsync("/done", ct);
            Assert.ThrowsAny<PageException>(() => page.EnsureText("Job 7"));
        });

        Assert.True(result.Report!.Totals.Service!.Min - result.Step("/").Service!.Max >= 900);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Text_InNoscriptOrAClosedDialog_IsNotShown()
    {
        await using var site = await Site.StartAsync(
            ("GET /", "<noscript><a href=/plain>Plain</a></noscript><dialog>Saved</dialog><dialog open>Refused</dialog>"));

        await site.VisitAsync(async (page, ct) =>
        {
            Assert.Equal("Refused", page.Text);
            await Assert.ThrowsAsync<PageException>(() => page.ClickAsync("Plain", ct));
        });
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Fill_ByALegendOrReadOnly_IsSentAndTheTranscriptSaysSo()
    {
        const string Form = """
            <form method=post><input name=total value=25 readonly>
            <fieldset><legend><b>Delivery:</b></legend><label><input type=radio name=d value=1 checked>Post</label>
            <label><input type=radio name=d value=2>Express</label><input name=note></fieldset></form>
            """;
        await using var site = await Site.StartAsync(("GET /", Form), ("POST /", ""));

        await site.VisitAsync((page, ct) => page.Fill("total", "0").Fill("Delivery", "Express").SubmitAsync(ct));
        var (source, input) = (new PageSource(new(site.Origin), Encoding.UTF8.GetBytes(Form)), new FormInput());
        input.Fill("total", [source.Tree.Controls[0]], ["0"]);

        Assert.Equal("total=0&d=2&note=", site.Log.Last().Body);
        Assert.Equal(
            " with total='0' (read-only, so only a script could fill it), d='1', note=''",
            Entry.Describe(input.ValuesOf(source.Tree.Controls)));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Pages_OverATransport_KeepTheTestsStepsAndExpectations()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseTestServer();
        await using var app = builder.Build();
        app.Run(async context =>
        {
            context.Response.StatusCode = context.Request.Path == "/gone" ? 410 : 200;
            var title = context.Request.HasFormContentType ? context.Request.Form["title"] : context.Request.Query["q"];
            await context.Response.WriteAsync($"{Shop}<a href=/{title}>{title}</a>");
        });
        await app.StartAsync(TestContext.Current.CancellationToken);

        var result = await LoadTest.Create().HttpTransport(app.GetTestServer().CreateHandler)
            .Scenario("write", Load.Iterations(20, users: 4).For(minutes: 1), async (user, ct) =>
            {
                var (page, title) = (await user.OpenPageAsync("/", ct), user.Unique("Note"));
                await user.StepAsync("write", token => page.Fill("Title", title).SubmitAsync(token));
                await page.ClickAsync(title, ct);
                await page.Fill("q", "~é").ClickAsync("Save", ct);
                user.Expect(410);
                await page.EnsureText("~").GotoAsync("/gone", ct);
            }).RunAsync(TestContext.Current.CancellationToken);

        Assert.Equivalent(new[] { "/", "write", "Note{id}", "Save", "/gone" }, StepsOf(result.EnsurePassed()), strict: true);
        Assert.Equal(20, result.Report!.Scenarios[0].Measured.Endpoints.Single(row => row.Name == "GET /{id}").Http.Requests);
    }

    private static string[] StepsOf(LoadTestResult result) => [.. result.Report!.Scenarios[0].Measured.Steps.Select(step => step.Name)];
}
