using System.Globalization;
using Microsoft.Extensions.Time.Testing;
using Orca.Execution.Logins;
using Orca.Plans;
using Orca.TestKit;
using Orca.Tests.Execution.Http;

namespace Orca.Tests.Execution.Logins;

public class CookieJarTests
{
    private static readonly Uri Page = new("https://www.shop.test/cart/items");

    private readonly FakeTimeProvider _time = new(new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly CookieJar _jar;

    public CookieJarTests() => _jar = new(_time, Page);

    [Theory]
    [InlineData("a=1,2,3", "", "a=1,2,3")]
    [InlineData(" a b = \"x y\"=z ; Version=1; Port", "", "a b=\"x y\"=z")]
    [InlineData("$a=|b|=c", "", "$a=")]
    [InlineData("a=1", "/cart", "a=1")]
    [InlineData("a=1", "/carts", null)]
    [InlineData("a=1; Path=x", "/", null)]
    [InlineData("a=1; path=/x; PATH=/other", "/other/page", "a=1")]
    [InlineData("a=1; Path=/|b=1|c=1|b=2", "", "b=2; c=1; a=1")]
    [InlineData("a=1|b=1; Domain=.SHOP.test", "//x.www.shop.test:8/cart", "b=1")]
    [InlineData("a=1; Domain=hop.test|b=1; Domain=test|c=1; Domain=x.www.shop.test", "", null)]
    [InlineData("a=1; Secure|b=1", "http://www.shop.test/cart", "b=1")]
    [InlineData("__Host-a=1; Secure|__Secure-b=1|__Host-c=1; Secure; Path=/", "", "__Host-c=1")]
    [InlineData("a=1|a=; Max-Age=0|b=1; Max-Age=-1|c=1; Max-Age=x|d=1; Max-Age=99999999999999999999", "", "c=1; d=1")]
    [InlineData("a=1; Max-Age=9; Expires=Thu, 01 Jan 1970 00:00:00 GMT", "", "a=1")]
    [InlineData("a=1; Expires=31 Feb 1999 00:00:00|b=1; Expires=1 Feb 1999 00:00:00", "", "a=1")]
    public void HeaderFor_AfterSetCookie_FollowsTheRfc(string headers, string address, string? expected)
    {
        Array.ForEach(headers.Split('|'), header => _jar.Keep(header, Page));

        Assert.Equal(expected, _jar.HeaderFor(new(Page, address)));
    }

    [Fact]
    public void ParseDate_RandomDatesInEachForm_ReadsThem()
    {
        var random = new Random(6265);
        string[] forms = ["r", "dddd, dd-MMM-yy HH:mm:ss 'GMT'", "ddd MMM  d HH:mm:ss yyyy", "ddd, dd MMM yyyy HH:mm:ss 'UTC'", "d MMMM yyyy H:m:s '+0000'"];
        for (var i = 0; i < 1000; i++)
        {
            var date = DateTimeOffset.FromUnixTimeSeconds(random.Next());
            Assert.All(forms, form => Assert.Equal(date, SetCookie.ParseDate(date.ToString(form, CultureInfo.InvariantCulture))));
        }
    }

    [Fact]
    public void Fuzz_Attributes_NeverChangeTheValueOrReachAnotherSite()
    {
        string[] pieces = [";", "=", " ", ",", "\"", ".", "/", "-", ":", "\r", "ö", ";Domain=", ";Path=", ";Expires=", ";Max-Age=", "test", "shop.test", "0", "31 ", "9999 ", "feb ", "1:2:3 "];
        var (kept, all) = (0, 0);
        Fuzz.Run(10_000, random =>
        {
            var pair = $"a={random.GetString("x=,\"\\ö%", random.Next(8))}";
            _jar.Clear();
            _jar.Keep($"{pair};{string.Concat(random.GetItems(pieces, random.Next(12)))}", Page);

            Assert.Equal(pair, _jar.HeaderFor(Page) ?? pair);
            Assert.Null(_jar.HeaderFor(new("https://myshop.test/cart/items")));
            kept += _jar.HeaderFor(Page) is null ? 0 : 1;
            all++;
        });

        Assert.InRange(kept, all / 2, all - 1);
    }

    [Fact]
    public void Fuzz_MutatedHeader_IsIgnoredOrSentOnlyToItsSite() => Fuzz.Run(5000, random =>
    {
        var header = Fuzz.Mutate(random, "id=a1; Domain=.shop.test; Path=/cart; Secure", "a=\"x y\"; Expires=Wed, 09 Jun 2021 10:18:14 GMT", "__Host-b=2; Max-Age=60; Path=/; Secure; HttpOnly");
        _jar.Clear();
        _jar.Keep(header, Page);

        Assert.Null(_jar.HeaderFor(new("https://myshop.test/cart/items")));
        if (_jar.HeaderFor(Page) is { } sent)
        {
            Assert.Equal(header.Split(';')[0].Split('=', 2).Select(part => part.Trim(' ', '\t')), sent.Split('=', 2));
            Assert.DoesNotMatch("[\r\n\0]", sent);
        }
    });

    [Fact]
    public void Keep_BeyondLimitsOrLifetime_ForgetsCookies()
    {
        for (var i = 0; i <= CookieJar.MaxPerDomain; i++)
        {
            _jar.Keep($"c{i}=1; Max-Age=5", Page);
        }

        Assert.Equal("it has more than 4096 bytes", _jar.Keep($"a={new string('x', 4096)}", Page));
        Assert.Equal((null, "1"), (_jar.Get("c0"), _jar.Get("c1")));
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Null(_jar.HeaderFor(Page));
    }

    [Theory]
    [InlineData(CookieMode.PerUser, "own=é; city=Köln")]
    [InlineData(CookieMode.PerIteration, "own=é")]
    public async Task Cookies_NextIteration_AreSentByteForByte(CookieMode mode, string expected)
    {
        await using var server = new LoopbackServer(_ => LoopbackServer.Ok("", "Set-Cookie: city=Köln; Secure\r\nSet-Cookie: far=1; Domain=shop.test\r\n"));

        var measured = await HttpRun.RunAsync(server.Address, http: new() { Cookies = mode }, iterations: 2, start: async (user, _) => user.Cookies.Set("own", "é"), run: async (user, ct) =>
        {
            await user.Http.GetAsync("/", ct);
            Assert.Equal("Köln", user.Cookies.Get("city"));
        });

        Assert.Equal(CookieJar.ToBytes(expected), server.Requests[1].Header("Cookie"));
        Assert.Contains("because it is for the domain shop.test", measured.Notes["cookie"].Sample);
    }
}
