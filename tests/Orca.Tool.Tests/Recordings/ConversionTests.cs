namespace Orca.Tests.Tool.Recordings;

public sealed class ConversionTests
{
    private const string Form = "<form method=post action=/notes><input name=title><button>Save</button></form>";

    [Theory]
    [InlineData("""{"a":[{"b":"k3J9x\/Q2m+Z7pL0aV5tB8w=="}]}""", "< A: b", """Json("a[0].b")""")]
    [InlineData("<meta name=t content='k3J9x/Q2m&#x2B;Z7pL0aV5tB8w=='>", "< A: b", """Read("[name='t']", "content")""")]
    [InlineData(@"<script>use('k3J9x\/Q2m\u002BZ7pL0aV5tB8w==')</script>", "< A: b", """Match(@"use\('([^']+)")""")]
    [InlineData("<a href='/go?t=k3J9x%2FQ2m%2BZ7pL0aV5tB8w%3D%3D'>", "< A: b", """Match("t=([^']+)")""")]
    [InlineData("{}", $"< X-Next: {Har.Token}", """Header("X-Next")""")]
    [InlineData("{}", "< Set-Cookie: xsrf=k3J9x%2FQ2m%2BZ7pL0aV5tB8w%3D%3D; path=/", """ReadCookie("xsrf")""")]
    public void Token_InAnyPlaceAndEncoding_IsReadThere(string content, string header, string read)
    {
        var test = new Har().Call("GET /start", content, header).Call("POST /save", "{}", $"X-Token: {Har.Token}").Test;

        Assert.Contains(read, test);
        Assert.DoesNotContain("k3J9x", test);
    }

    [Theory]
    [InlineData("""POST /save {"a":1,"A":2}""", """new Dictionary<string, object?> { ["a"] = 1, ["A"] = 2 }""")]
    [InlineData("""POST /save {"a":null}""", """new Dictionary<string, object?> { ["a"] = null }""")]
    [InlineData("""POST /save {"size":1,"size":2}""", "Json(new { size = 2 })")]
    [InlineData("POST /save abc", """Body("abc", "application/x-www-form-urlencoded")""")]
    [InlineData("POST /save", """Body("", "application/json")""", "Content-Type: application/json")]
    [InlineData("GET /list", """Call().Header("X-Tag", "one, two").GetAsync""", "X-Tag: one", "x-tag: two")]
    public void Call_WithAnUnusualBodyOrHeader_MeansTheSame(string request, string written, params string[] headers) =>
        Assert.Contains(written, new Har().Call(request, "{}", headers).Test);

    [Fact]
    public void ShortValue_WithoutFittingName_StaysAsRecorded() => Assert.Contains(
        """productId = long.Parse(productId), shopId = user.Recorded("shopId", 2), amount = 2 }""",
        new Har().Call("GET /products/best", """{"id":2,"amount":2}""").Call("""POST /cart {"productId":2,"shopId":2,"amount":2}""").Test);

    [Fact]
    public void Account_NamedAdmin_IsReplacedOnlyInItsPlaces()
    {
        var test = Har.LoggedIn("Hi", "admin", "admin").Call("GET /admin/users/admin?role=admin").Test;

        Assert.Contains("""Fill("Name", name).Fill("Password", password)""", test);
        Assert.Contains("/admin/users/{Uri.EscapeDataString(name)}?role=admin", test);
    }

    [Fact]
    public void Login_AfterAMistypedPassword_IsWrittenOnce()
    {
        var test = new Har().Call("""POST /login {"user":"ann","password":"wrong1"}""", """{"ok":false}""")
            .Call("""POST /login {"user":"ann","password":"right1"}""", """{"ok":true}""").Test;

        Assert.Contains("""EnsureJson("ok", "true")""", test);
        Assert.DoesNotContain("false", test);
    }

    [Theory]
    [InlineData("/logout", "async (user, ct) =>\n{\n    var (name, password) = users.Next(user);\n    user.Cookies.Clear();\n")]
    [InlineData("/notes", "async (user, name, ct) =>")]
    public void Login_UnlessTheVisitLogsOut_IsInTheStart(string address, string expected) =>
        Assert.Contains(expected, Har.LoggedIn($"<a href={address}>Go</a>").Page($"GET {address}", "Done").Test);

    [Fact]
    public void Link_InTheOnlyRow_IsFoundByTheStoredText() => Assert.Contains(
        """page.Within($"tr:contains('{title}')").ClickAsync("Edit", ct)""",
        Har.LoggedIn(Form).Page("POST /notes title=Tea", "<table><tr><td>Tea<td><a href=/notes/1>Edit</a>").Page("GET /notes/1", "Tea")
            .Test);

    [Theory]
    [InlineData("<input name=a>", "12.5", "\"12.5\"")]
    [InlineData("<input name=a>", "ann@shop.test", "\"ann@shop.test\"")]
    [InlineData("<input name=a>", "4+March+2026", "\"4 March 2026\"")]
    [InlineData("<input name=a pattern=Tea|Coffee>", "Tea", "\"Tea\"")]
    [InlineData("<select name=a><option>-<option value=7>Large</select>", "7", "\"Large\"")]
    [InlineData("<input name=a type=checkbox value=true><input name=a type=hidden value=false>", "true&a=false", "true")]
    public void Field_ThatTakesNoSuffix_KeepsItsValue(string field, string sent, string written) => Assert.Contains(
        $"""Fill("a", {written})""",
        new Har().Page("GET /", $"<form method=post>{field}<button>Go</button>").Page($"POST / a={sent}", "Hi").Test);

    [Theory]
    [InlineData("GET /a?_=1800000000000", "ToUnixTimeMilliseconds()")]
    [InlineData("PUT /notes/0e984725-c51c-4bf4-9960-e1c80e27aba0 {}", "Guid.NewGuid()")]
    [InlineData("""POST /a data={"id":"0e984725-c51c-4bf4-9960-e1c80e27aba0"}""", "Guid.NewGuid()")]
    [InlineData("GET /auth?code_challenge=a1&code_challenge_method=S256", "code_challenge={pkce.Challenge}&")]
    [InlineData("GET /notes/0e984725-c51c-4bf4-9960-e1c80e27aba0", "As recorded: note id in GET /notes/{id} (line 8)")]
    [InlineData($"GET /a?api_key={Har.Session}", "Credentials without a source: Orca__Secrets__api_key.")]
    [InlineData("POST /a g-recaptcha-response=abc", "A CAPTCHA: POST /a.")]
    [InlineData("POST /a Input.TwoFactorCode=123456", "A second factor: POST /a.")]
    public void Value_WithoutSource_IsMadeOrNamed(string request, string expected) =>
        Assert.Contains(expected, new Har().Call(request).Test);

    [Fact]
    public void RefreshToken_RenewedInAnIteration_IsKeptForTheNext() => Assert.Contains(
        """session["refreshToken"] = refreshReply.Json("refreshToken");""",
        new Har().Call("""POST /login {"user":"ann","password":"x"}""", """{"refreshToken":"a1b2c3d4e5"}""")
            .Call("""POST /refresh {"token":"a1b2c3d4e5"}""", """{"refreshToken":"f6a7b8c9d0"}""").Test);

    [Fact]
    public void Visit_WithPausesPollingAndOtherHosts_KeepsOnlyItsShape()
    {
        var test = new Har().Page("GET /", "Hi").Wait(60).Call("GET /a").Wait(-0.09).Call("GET /b").Call("GET /b").Call("GET /b")
            .Call("POST http://ads.test/seen {}").Add("websocket", "GET ws://shop.test/live", "").Test;

        Assert.Contains("ThinkAsync(TimeSpan.FromSeconds(2.5), TimeSpan.FromSeconds(7.5))", test);
        Assert.Contains("""Task.WhenAll(user.Call().GetAsync("/a", ct), user.Call().GetAsync("/b", ct));""", test);
        Assert.Contains("Left out: 2 repeated calls and 1 request to ads.test.", test);
        Assert.Contains("GET /live. docs/guide/streams.md", test);
    }

    [Theory]
    [InlineData("GET /a?t=1800000000", "GET /a?t=1800000001", "1 call")]
    [InlineData("GET /a?1800000000000", "GET /a?1800000000100", "1 call")]
    [InlineData("GET /a?_=1700000000000", "GET /a?_=1700000000001", "1 call")]
    [InlineData("GET /a?order=1000000001", "GET /a?order=1000000002", "2 calls")]
    public void Calls_ThatDifferInANumber_ArePollingOnlyIfItIsTheTime(string first, string second, string count) =>
        Assert.Contains($"0 pages, {count}.", new Har().Call(first).Call(second).Test);

    [Fact]
    public void Calls_WithBinaryBodies_AreNotPolling()
    {
        string[] headers = ["Content-Type: application/octet-stream", "Content-Length: 1"];

        Assert.Contains("2 calls.", new Har().Call("POST /a \u00AC", "{}", headers).Call("POST /a \u00ED", "{}", headers).Test);
    }

    [Theory]
    [InlineData("www.tea.de", "api.tea.de", "Also sends to")]
    [InlineData("www.tea.co.uk", "api.tea.co.uk", "Also sends to")]
    [InlineData("tea.com.au", "ads.com.au", "Left out")]
    public void Host_OfAnApi_IsKeptOnlyOnTheSameSite(string page, string api, string expected) => Assert.Contains(
        expected, new Har($"http://{page}").Page("GET /", "Hi").Call($"GET http://{api}/a", "{}", $"Origin: http://{page}").Test);

    [Theory]
    [InlineData(@"a\ud83d", "a\uFFFD")]
    [InlineData(@"a\ud83d\ude00", "a\ud83d\ude00")]
    [InlineData(@"a\\ud83d\\ude00", @"a\ud83d\ude00")]
    public void Json_WithSurrogates_LosesOnlyAHalfCharacter(string sent, string written) =>
        Assert.Contains(written, new Har().Call($$"""POST /a {"b":"{{sent}}"}""").Test);

    [Fact]
    public void Change_AfterAnExpectedError_ChecksItsStatus()
    {
        var har = new Har().Page("GET /", Form).Page("POST /notes title=5", "Thanks");
        har.Entries[0]!["response"]!["status"] = 403;

        Assert.Matches(@"(?s)Expect\(403\).*EnsureStatus\(200\)", har.Test);
    }

    [Fact]
    public void Frame_ThatLooksLikeAPage_LeavesTheTabWhereItIs() => Assert.Contains(
        """ClickAsync("Save", ct)""",
        new Har().Page("GET /", $"<iframe src=help></iframe>{Form}").Page("GET /help", "Hi").Page("POST /notes title=5", "Hi").Test);

    [Theory]
    [InlineData("""["Tea"]""", true)]
    [InlineData("[]", false)]
    public void Pause_ShortAndBeforeARead_IsKeptOnlyForAProof(string list, bool isKept) =>
        Assert.Equal(isKept, new Har().Call("""POST /notes {"title":"Tea"}""").Wait(1).Call("GET /notes", list).Test.Contains("Think("));

    [Fact]
    public void Pause_BeforeAClick_IsInItsLine() => Assert.Contains(
        """await page.Think(seconds: 1, upTo: 3).ClickAsync("Go", ct);""",
        new Har().Page("GET /", "<a href=/b>Go</a>").Wait(2).Page("GET /b", "Hi").Test);

    [Fact]
    public void Visit_WithManyCalls_HasThemAllInTheCode()
    {
        var har = new Har().Call("GET /best/products", """{"id":7}""").Wait(4).Call("GET /a").Wait(-0.09).Call("GET /b");
        har = Enumerable.Range(1, 40).Aggregate(har, (rest, page) => rest.Call($"GET /c?page={page}"));
        var test = har.Call("""POST /cart {"productId":7}""").Wait(-0.09).Call("GET /products/7").Test;

        Assert.Matches(@"(?s)/best/products.*await LoadDataAsync\(\);.*WhenAll.*/cart.*/products/\{productId\}.*Task Load", test);
        Assert.Matches(@"(?s)Task LoadDataAsync\(\).*FromSeconds\(6\).*WhenAll.*""/a"".*""/b"".*page=1", test);
        Assert.All(Enumerable.Range(1, 40), page => Assert.Contains($"""await user.Call().GetAsync("/c?page={page}", ct);""", test));
    }

    [Fact]
    public void Text_ThatNeverComesBack_IsNamed() =>
        Assert.Contains("No proof: POST /notes.", Har.LoggedIn(Form).Page("POST /notes title=Tea", "Thanks").Test);

    [Fact]
    public void Form_WhoseAnswerOnlyConfirms_ChecksTheMessage() => Assert.Contains(
        """EnsureText("Saved")""", Har.LoggedIn(Form).Page("POST /notes title=5", "<p class=alert-success>Saved</p>").Test);

    [Fact]
    public void Account_InTheAddressOfACall_IsSentAsBasic() => Assert.Contains(
        """Encoding.UTF8.GetBytes($"{name}:{password}")""", new Har().Call("PROPFIND http://ann:a%2Fb@shop.test/").Test);

    [Theory]
    [InlineData("", true)]
    [InlineData("An older text", false)]
    public void Search_ThatLeadsToAnEditor_IsUniqueOnlyForANewPage(string content, bool isUnique)
    {
        var har = new Har().Page("GET /?q=Tea", "<a href=/edit/tea>Edit</a>")
            .Page("GET /edit/tea", $"<form method=post><textarea name=text>{content}</textarea><button>Save</button>")
            .Page("POST /edit/tea text=Green", "Green");

        Assert.Equal(isUnique, har.Test.Contains("""Unique("Tea")"""));
    }

    [Theory]
    [InlineData("tea.txt", """$"/files/{Uri.EscapeDataString(fileName)}.txt", ct""")]
    [InlineData("tea", "EnsureContent(fileName)")]
    [InlineData("other", "No unique text: POST /files/tea.txt.")]
    public void Name_OnlyInThePath_IsUniqueIfItWasTyped(string typed, string expected) =>
        Assert.Contains(expected, new Har { Typed = [typed] }.Call("POST /files/tea.txt {}").Call("GET /files", """["tea.txt"]""").Test);

    [Fact]
    public void Recording_WithNothingUseful_IsRefused()
    {
        Assert.Contains("Refused: The recording has no response bodies", new Har().Page("GET /", null).Page("POST / a=b", null).Test);
        Assert.Contains("Refused: The recording lacks the WebSocket", new Har().Page("GET /", "Hi").Call("POST /_blazor/negotiate")
            .Test);
    }
}
