using System.Text;
using Orca.Tool.Recordings.Reading;
using Orca.Tool.Recordings.Selecting;

namespace Orca.Tests.Tool.Recordings;

public sealed class SelectorTests
{
    private const string Turbo = "Accept: text/html, application/xhtml+xml";
    private const string Whole = "<!doctype html><p>Hi";

    internal static Visit Select(Har har)
    {
        Assert.True(HarReader.Read(Encoding.UTF8.GetBytes(har.Text)).TryGet(out var recording, out _));
        Assert.True(Selector.Select(recording, wanted: null).TryGet(out var visit, out _));
        return visit;
    }

    [Fact]
    public void Select_EqualWrites_KeepsEach()
    {
        var har = new Har();
        for (var count = 0; count < 3; count++)
        {
            har.Call("""POST /cart/add {"product":7}""", """{"ok":true}""");
        }

        Assert.Equal(3, Select(har).Steps.Count);
    }

    [Theory]
    [InlineData("""{"query":"query Books($n: Int) { books { id } }","variables":{"n":1}}""", false)]
    [InlineData("""[{"query":"{ me { id } }"},{"query":"# All\nfragment F on B { id } query { books { ...F } }"}]""", false)]
    [InlineData("""[{"query":"{ me { id } }"},{"query":"mutation { add { id } }"}]""", true)]
    [InlineData("""{"query":"fragment F on B { id } mutation Add { add { ...F } }"}""", true)]
    [InlineData("""{"query":"{ tea }","title":"My search"}""", true)]
    [InlineData("""{"query":"query tea"}""", true)]
    public void Select_PostedGraphQl_WritesUnlessItHasOnlyQueries(string body, bool writes) =>
        Assert.Equal(writes, Select(new Har().Call($"POST /graphql {body}")).Steps[0].Request.Writes);

    [Fact]
    public void Select_PolledJob_KeepsTheLastResponseAndItsHistory()
    {
        var har = new Har().Call("POST /exports {}").Call("GET /job", "[10]").Call("GET /job", "[10]").Call("GET /job", "[60]")
            .Call("GET /job", """{"fileId":6161}""").Call("GET /job", """{"fileId":6161}""").Call("GET /files/6161");

        var steps = Select(har).Steps;

        Assert.Equal(["{}", """{"fileId":6161}""", "{}"], steps.Select(step => step.Content));
        Assert.Equal(["[10]", "[60]"], steps[1].Polls.Select(poll => poll.Content));
        Assert.DoesNotContain("6161", har.Test);
    }

    [Fact]
    public void Select_PollThatAnotherCallCanHaveUsed_KeepsIt()
    {
        var har = new Har().Call("GET /job", "[1]").Call("GET /job", "[7]").Call("GET /parts/7").Call("GET /job", "[8]");

        Assert.Equal(["[7]", "{}", "[8]"], Select(har).Steps.Select(step => step.Content));
    }

    [Theory]
    [InlineData("X-Sec-Purpose: prefetch")]
    [InlineData("Sec-Purpose: prefetch;prerender")]
    [InlineData("Purpose: prefetch")]
    public void Select_Prefetches_KeepsOnlyThePageThatWasOpened(string mark)
    {
        const string FromHome = "Referer: http://shop.test/";
        var har = new Har().Page("GET /", Whole)
            .Add("fetch", "GET /new", Whole, Turbo, mark, FromHome)
            .Add("fetch", "GET /about", Whole, Turbo, mark, FromHome)
            .Add("fetch", "GET /new", Whole, Turbo, mark, FromHome)
            .Add("fetch", "POST /notes title=Tea", Whole, Turbo, "Referer: http://shop.test/new");

        var visit = Select(har);

        Assert.Equal(["GET /", "GET /new", "POST /notes"], visit.Steps.Where(step => step.IsPage).Select(step => $"{step}"));
        Assert.Equal(["Left out: 2 prefetched pages."], visit.Notes);
    }

    [Fact]
    public void Name_RouteInTheQuery_HasThatRoute() =>
        Assert.Equal("GET /api.php/lists", $"{Select(new Har().Call("GET /api.php?path=/lists&sort=0")).Steps[0]}");

    [Fact]
    public void Select_FrameOfTurbo_IsACallWithItsHeader()
    {
        var har = new Har().Page("GET /", Whole).Add("fetch", "GET /cart", Whole, Turbo, "Turbo-Frame: cart");

        Assert.False(Select(har).Steps[1].IsPage);
        Assert.Contains("""Header("Turbo-Frame", "cart")""", har.Test);
    }

    [Fact]
    public void Select_FrameThatLoadsWithItsPage_IsPartOfThatPage()
    {
        const string Form = "<form method=post action=/notes data-turbo-frame=_top><input name=title><button>Save</button></form>";
        var har = new Har().Page("GET /", "<!doctype html><turbo-frame id=new src=/new></turbo-frame>")
            .Add("fetch", "GET /new", $"<turbo-frame id=new>{Form}</turbo-frame>", Turbo, "Turbo-Frame: new")
            .Add("fetch", "POST /notes title=Tea", Whole, Turbo, "X-Turbo-Request-Id: 1");

        Assert.Equal(["GET /", "POST /notes"], Select(har).Steps.Select(step => $"{step}"));
        Assert.DoesNotContain("Libraries", har.Test);
        Assert.Contains("""ClickAsync("Save", ct)""", har.Test);
    }
}
