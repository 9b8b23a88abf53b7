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

    [Fact]
    public void ShortValue_WithoutFittingName_StaysAsRecorded() => Assert.Contains(
        "new { productId = long.Parse(productId), shopId = 2, amount = 2 }",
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
    [InlineData("/logout", "user.Cookies.Clear();")]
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
    [InlineData("<input name=a maxlength=10>", "Tea", "\"Tea\"")]
    [InlineData("<select name=a><option>-<option value=7>Large</select>", "7", "\"Large\"")]
    [InlineData("<input name=a type=checkbox value=true><input name=a type=hidden value=false>", "true&a=false", "true")]
    public void Field_ThatTakesNoSuffix_KeepsItsValue(string field, string sent, string written) => Assert.Contains(
        $"""Fill("a", {written})""",
        new Har().Page("GET /", $"<form method=post>{field}<button>Go</button>").Page($"POST / a={sent}", "Hi").Test);

    [Theory]
    [InlineData("GET /a?_=1800000000000", "ToUnixTimeMilliseconds()")]
    [InlineData("PUT /notes/0e984725-c51c-4bf4-9960-e1c80e27aba0 {}", "Guid.NewGuid()")]
    [InlineData("GET /notes/0e984725-c51c-4bf4-9960-e1c80e27aba0", "No source: a part of the path in GET /notes/{id} (line 8)")]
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

        Assert.Contains("ThinkAsync(TimeSpan.FromSeconds(5))", test);
        Assert.Contains("""Task.WhenAll(user.Call().GetAsync("/a", ct), user.Call().GetAsync("/b", ct));""", test);
        Assert.Contains("Left out: 2 repeated calls and 1 request to ads.test.", test);
        Assert.Contains("GET /live. docs/guide/streams.md", test);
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
    [InlineData("tea.txt", """$"/files/{Uri.EscapeDataString(nameInPath)}.txt", ct""")]
    [InlineData("tea", "EnsureContent(nameInPath)")]
    [InlineData("other", "No unique text: POST /files/tea.txt.")]
    public void Name_OnlyInThePath_IsUniqueIfItWasTyped(string typed, string expected) =>
        Assert.Contains(expected, new Har { Typed = [typed] }.Call("POST /files/tea.txt {}").Call("GET /files", """["tea.txt"]""").Test);

    [Fact]
    public void Recording_WithNothingUseful_IsRefused()
    {
        Assert.Contains("Refused: The recording has no response bodies", new Har().Page("GET /", null).Page("POST / a=b", null).Test);
        Assert.Contains("Refused: The application uses an interactive", new Har().Page("GET /", "Hi").Call("POST /_blazor/negotiate")
            .Test);
    }
}
