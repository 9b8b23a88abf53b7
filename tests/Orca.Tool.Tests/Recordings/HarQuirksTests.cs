using System.Text;
using System.Text.Json.Nodes;
using Orca.Tool.Recordings.Reading;

namespace Orca.Tests.Tool.Recordings;

public sealed class HarQuirksTests
{
    private const string FormType = "Content-Type: application/x-www-form-urlencoded";

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Read_BodyAtTheEndOfItsRedirects_GivesTheSameTest(int redirects)
    {
        var har = new Har()
            .Page("GET /", "<form method=post action=/0><input name=u><input name=pwd type=password><button>Go</button></form>")
            .Page("POST /0 u=ann&pwd=S3cret", "", FormType, "Content-Length: 16", "< Location: /1");
        for (var hop = 1; hop < redirects; hop++)
        {
            har.Page($"GET /{hop}", "", $"< Location: /{hop + 1}");
        }

        var expected = har.Page($"GET /{redirects}", "Welcome").Test;
        var post = har.Entries[1]!["request"]!;
        har.Entries[^1]!["request"]!["postData"] = new JsonObject { ["mimeType"] = "", ["text"] = $"{post["postData"]!["text"]}" };
        post.AsObject().Remove("postData");

        Assert.Contains("a log-in", expected);
        Assert.Equal(expected, har.Test);
    }

    [Theory]
    [InlineData("GET", "cache-storage", 1)]
    [InlineData("GET", "http-cache", 1)]
    [InlineData("POST", "fallback-code", 1)]
    [InlineData("GET", "network", 2)]
    [InlineData("GET", null, 1)]
    [InlineData("POST", null, 2)]
    public void Read_ResponseOfAServiceWorker_StaysOnlyIfTheServerSentIt(string method, string? source, int steps)
    {
        var har = new Har().Page("GET /", "Hi").Call($"{method} /notes");
        if (source is null)
        {
            har.Entries[1]!["_fetchType"] = "Service Worker";
        }
        else
        {
            MarkAsOfWorker(har.Entries[1]!, source);
        }

        Assert.Equal(steps, SelectorTests.Select(har).Steps.Count);
    }

    [Fact]
    public void Read_WriteThatAServiceWorkerPassedOn_IsSentOnce()
    {
        var har = new Har().Call("POST /notes {}").Wait(-0.09).Call("POST /notes {}", "{}", "Cookie: a=b").Call("POST /notes {}");
        MarkAsOfWorker(har.Entries[0]!, "network");

        Assert.Equal([1, 0], SelectorTests.Select(har).Steps.Select(step => step.Request.Cookies.Count));
    }

    [Theory]
    [InlineData(2_000_000, true)]
    [InlineData(1 << 20, false)]
    public void Read_ResponseShorterThanItsSize_IsNamed(int size, bool isCut)
    {
        var har = new Har().Page("GET /", "Hi").Call("GET /all", """[{"id":4711},""".PadRight(1 << 20)).Call("GET /notes/4711");
        har.Entries[1]!["response"]!["content"]!["size"] = size;

        Assert.Equal(isCut, har.Test.Contains("A response that the browser cut short: GET /all."));
        Assert.Equal(isCut, SelectorTests.Select(har).Steps[1].Response.Content is null);
    }

    [Theory]
    [InlineData("Content-Length: 7")]
    [InlineData("Accept-Language: en")]
    public void Read_BytesDecodedAsUtf8_AsksForAFile(string header)
    {
        var damaged = Encoding.UTF8.GetString([0x08, 0x96, 0x01, 0x12, 0x02, 0xC3, 0xA9]);

        var test = new Har().Call($"POST /a {damaged}", "{}", "Content-Type: application/x-protobuf", header).Test;

        Assert.Contains("Uploads: body1.bin for POST /a.", test);
    }

    [Fact]
    public void Read_FileWithAComment_GivesTheSameTest()
    {
        var har = new Har().Page("GET /", "Hi");

        Assert.Equal(har.Test, Har.Convert(Encoding.UTF8.GetBytes($"// From staging\n{har.Text}")));
    }

    [Fact]
    public void Read_ReplacementCharacterThatWasSent_StaysText() =>
        Assert.Equal("a\uFFFD", BodyOf("POST /a a\uFFFD", "Content-Type: text/plain", "Content-Length: 4")!.Text);

    [Fact]
    public void Read_RequestWithoutText_TellsEmptyFromMissing()
    {
        const string Json = "Content-Type: application/json";

        Assert.Null(BodyOf("POST /a"));
        Assert.Null(BodyOf("GET /a", Json));
        Assert.Equal(new RequestBody("application/json"), BodyOf("POST /a", Json, "Content-Length: 0"));
        Assert.True(BodyOf("POST /a", Json, "Content-Length: 9")!.IsMissing);
        Assert.True(BodyOf($"POST /a [{new string('1', 1 << 20)}", Json, "Content-Length: 2000000")!.IsMissing);
        Assert.False(BodyOf("POST /a --b--\r\n", "Content-Type: multipart/form-data; boundary=b")!.IsMissing);
        Assert.True(BodyOf("POST /a", "Content-Type: multipart/form-data; boundary=b")!.IsMissing);
    }

    [Theory]
    [InlineData("", true, false)]
    [InlineData("application/x-amz-json-1.1", true, false)]
    [InlineData("Application/Problem+JSON; charset=utf-8", true, false)]
    [InlineData("application/x-www-form-urlencoded", true, false)]
    [InlineData("text/vnd.turbo-stream.html", true, false)]
    [InlineData("text/event-stream", true, true)]
    [InlineData("application/x-ndjson", true, true)]
    [InlineData("application/json;stream=watch", true, true)]
    [InlineData("application/pdf; name=json", false, false)]
    [InlineData("application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", false, false)]
    public void MediaType_OfAResponse_SaysWhetherItsBodyIsKept(string type, bool isText, bool isEndless) =>
        Assert.Equal((isText, isEndless), (MediaType.IsText(type), MediaType.IsEndless(type)));

    private static RequestBody? BodyOf(string request, params string[] headers) =>
        SelectorTests.Select(new Har().Call(request, "{}", headers)).Steps[0].Request.Body;

    private static void MarkAsOfWorker(JsonNode entry, string source) =>
        (entry["response"]!["_fetchedViaServiceWorker"], entry["response"]!["_serviceWorkerResponseSource"]) = (true, source);
}
