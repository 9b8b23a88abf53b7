using System.Buffers.Text;
using System.Net;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Web;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Plans;
using Orca.Runs.Workers.Child;

namespace Orca.Tests.Plans;

public sealed class SecretMaskTests
{
    private static readonly Func<string, string>[] Encoders =
    [
        text => text,
        Uri.EscapeDataString,
        text => HttpUtility.UrlEncode(text),
        text => WebUtility.HtmlEncode(text),
        text => JsonEncodedText.Encode(text).Value,
        text => JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value.Replace("/", "\\/", StringComparison.Ordinal),
    ];

    // «» marks what is hidden.
    [Theory]
    [InlineData("> Authorization: Bearer «x»\n> Proxy-Authorization: «abc»\n> Accept: */*")]
    [InlineData("> Cookie: a=«b»; csrftoken=«c=»; d=«e»\n< Set-Cookie: sessionid=«b»; Path=/; HttpOnly")]
    [InlineData("> X-Auth-Key: «k»\n> DD-APPLICATION-KEY: «k»\n> Authentication: «k»\n> X-Api-Key: «k»\n> X-CSRFToken: «t»\n< Access-Control-Allow-Credentials: true\n< Vary: Cookie")]
    [InlineData("GET http://«u:p@ss»@host/a@b?code=«c»&page=2&access_token=«t» → 302 /login?next=/")]
    [InlineData("postgres://«u:pa/s#s»@db/x and http://host:80/a@b and '«u:pw»@host'")]
    [InlineData("> username=me&password=«a%26b+c»&user%5Bpassword%5D=«d»&password2=«e»")]
    [InlineData("""{"accessToken": "«a\"b»","tokenType":"Bearer","code":"E1","otp":«123»,"password":"«cut»""")]
    [InlineData("""{"body":"{\"password\":\"«a»\",\"n\":1}","url":"http://host","mail":"a@b"}""")]
    [InlineData("""mutation ($password: String!) { login(name: "me", password: "«a\"b»", otp:"«1»") { token } }""")]
    [InlineData("""{"query":"{ login(password: \"«a»\", n: \"b\") a(pwd: \u0022«c»\u0022, n: \u0022d\u0022) }"}""")]
    [InlineData("'Host=x;Password=«a b&c=d»' is wrong")]
    [InlineData("Pwd=«a b»;User ID=me;Password='«a;b»';AccountKey=«a/b==»;Port=1")]
    [InlineData("redis:6379,password=«p»,ssl=true")]
    [InlineData("""<input name="csrfmiddlewaretoken" value="«t»"><Password>«p»</Password>""")]
    [InlineData("> Content-Disposition: form-data; name=password\n> \n> «p»\n> --end")]
    [InlineData("«eyJhbGciOiJIUzI1NiJ9.e30.abc» has expired; '--api-key «k»' isn't valid")]
    [InlineData("""Unexpected token: <. Bearer authentication failed. bypass=1 {"password":["is required"]}""")]
    [InlineData("POST https://hooks.test/T01/«Zx9Qm2Lp7Vt4Rk8Wn3Yb»/send?a=1 → 302 /done/«Zx9Qm2Lp7Vt4Rk8Wn3Yb».json")]
    [InlineData("GET /«bot12:AAHdqTcvCH1vGWJxfSeofSAs0K5PALD»/send, Cannot GET /keys(«Zx9Qm2Lp7Vt4Rk8Wn3Yb»), wss://h/«Zx9Qm2Lp7Vt4Rk8Wn3Yb».")]
    [InlineData("GET /orders/17/3fa85f64-«5717-4562-b3fc-2c963f66afa6»/acme.shop.v1.Orders2024 wrote /tmp/Zx9Qm2Lp7Vt4Rk8Wn3Yb/a.txt")]
    [InlineData("GET /api/getTop10Products/SpringSale2024Shop/GetCustomerOrders2024V2/Annual_Report_2024_Final")]
    public void Hide_CredentialsByPlace_HidesOnlyThem(string marked)
    {
        var parts = marked.Split('«', '»');
        var expected = string.Concat(parts.Select((part, i) => i % 2 == 0 ? part : "***"));

        Assert.Equal(expected, SecretMask.None.Hide(string.Concat(parts)));
        Assert.Equal(expected, SecretMask.None.Hide(expected));
    }

    [Fact]
    public void Hide_RandomSecretsEscapedOrCut_LeavesNothingOfThem()
    {
        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            var secret = RandomSecret(random);
            var mask = new SecretMask([secret]);
            var encoded = Encoders[i % Encoders.Length](secret);

            Assert.Equal("a%20b (***) c", mask.Hide($"a%20b ({encoded}) c"));
            Assert.Equal("(***)", mask.Hide($"({Encoders[random.Next(Encoders.Length)](encoded)})"));
            Assert.Equal("(***…)", mask.Hide($"({encoded[..random.Next(3, encoded.Length)]}…)"));
        }
    }

    [Fact]
    public void Hide_Base64AtAnyAlignment_LeavesOnlyItsNeighbors()
    {
        var random = new Random(2);
        for (var i = 0; i < 300; i++)
        {
            var secret = RandomSecret(random) + string.Concat(Enumerable.Repeat("😀ü", random.Next(2) * random.Next(300)));
            var bytes = Encoding.UTF8.GetBytes("me:xy"[..(3 + (i % 3))] + secret + "!!"[..random.Next(3)]);

            Assert.All(
                [Convert.ToBase64String(bytes), Base64Url.EncodeToString(bytes), Uri.EscapeDataString(Convert.ToBase64String(bytes))],
                text => Assert.Matches(@"^bWU\w{0,3}\*\*\*\w{0,3}(=|%3D)*$", new SecretMask([secret]).Hide(text)));
        }
    }

    [Theory]
    [InlineData("password=")]
    [InlineData("://a:")]
    [InlineData("cookie: ")]
    [InlineData("token\":\"\\")]
    [InlineData("<token>%25…")]
    [InlineData(" ")]
    [Trait("Duration", "Slow")]
    public void Hide_LongRepeatedText_Ends(string part) =>
        Assert.EndsWith("***", new SecretMask(["S3cret"]).Hide(string.Concat(Enumerable.Repeat(part, 20_000)) + "\nS3cret"), StringComparison.Ordinal);

    [Fact]
    public void For_Plan_KnowsItsCredentialsButKeepsWordsAndNamesOfThresholds()
    {
        var builder = new RunPlanBuilder("plan").Scenario("a", Load.Users(1).For(seconds: 1)).Target("http://u:One%231@host/?code=Second2").Threshold("a/shop p95 < 1s")
            .Parameter("db", "Host=x;Password=Third3").Parameter("login:password", "Fourth4").Parameter("pwd", "admin").Secret("user", "user")
            .Http(new() { Proxy = "http://u:Fifth5@proxy:1", Headers = new Dictionary<string, string> { ["Authorization"] = "Bearer Sixth6", ["X-Tenant"] = "Acme-1" } });
        Assert.True(builder.Build().TryGet(out var plan, out _));

        var mask = SecretMask.For(new(plan), _ => "shop");

        Assert.Equal("*** *** *** *** *** /admin", mask.Hide("u:One#1 Second2 Third3 Fourth4 shop /admin"));
        Assert.Equal("*** *** Acme-1", mask.Hide("Fifth5 Sixth6 Acme-1"));
        Assert.Equal("shop", mask.Hide("shop"));
        Assert.Equal("""{"***":["***",1.50,null],"token":"***"}""", mask.HideInJson("""{"Third3":["Fourth4",1.50,null],"token":"t"}"""));
        Assert.DoesNotMatch("One%|Second2|Third3|Fourth4|Fifth5|Sixth6|admin", PlanFile.WriteRedacted(plan));
    }

    [Theory]
    [InlineData("http://u:pa#ss@localhost:1", "'http://***@localhost:1'", "Escape")]
    [InlineData("http://u:p a/ss@localhost:1", "'http://***@localhost:1'", "Escape")]
    [InlineData("u:pass@localhost:1", "'***@localhost:1'", "Include the scheme")]
    public void Read_TargetWithUnescapedPassword_HidesItAndSaysWhatToDo(string target, string shown, string advice)
    {
        var problem = PlanTexts.Problem(PlanTexts.With($"\"target\": \"{target}\""));

        Assert.StartsWith(shown, problem.What, StringComparison.Ordinal);
        Assert.StartsWith(advice, problem.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TestOutput_LineIsCutInASecret_HidesItsStart()
    {
        var output = new TestOutput("run-1", NullLogger.Instance) { Mask = new(["S3cret-value"]) };
        using var written = new MemoryStream(Encoding.UTF8.GetBytes(new string('x', 495) + "S3cret-value\n"));

        await output.ReadAsync(written, isError: true, TestContext.Current.CancellationToken);

        Assert.Equal([new string('x', 495) + "***"], output.GetLastLines());
    }

    private static string RandomSecret(Random random) => $"S3c{random.GetString("abnuXY0259 +/=&%\"\\'<>?#@ö€", random.Next(2, 30))}z";
}
