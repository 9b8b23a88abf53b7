using System.Net;
using System.Net.Http.Headers;
using Orca.Execution.Http;
using Orca.Plans;

namespace Orca.Tests.Execution.Http;

public class HttpRedirectTests
{
    [Fact]
    public async Task Redirect_ToAnotherAddress_DropsTheAuthorizationHeader()
    {
        await using var other = new LoopbackServer(_ => LoopbackServer.Ok("ok"));
        await using var target = new LoopbackServer(_ => LoopbackServer.Redirect(307, other.Address.ToString()));
        var test = new FakeLoadTest
        {
            Run = async (user, ct) =>
            {
                user.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", "secret");
                await user.Http.GetStringAsync("/", ct);
            },
        };
        await using var engine = RealEngine.Of(test, new Setting { Target = target.Address }, new IterationsStage(1, 1, TimeSpan.FromSeconds(30)));

        await engine.RunUntilAsync(() => engine.Measured.Finished == 1);

        Assert.Equal("Bearer secret", Assert.Single(target.Requests).Header("Authorization"));
        Assert.Null(Assert.Single(other.Requests).Header("Authorization"));
    }

    [Theory]
    [InlineData("https://shop.example/cart", "http://shop.example/cart", true)]
    [InlineData("https://shop.example/cart", "https://shop.example/basket", true)]
    [InlineData("http://shop.example/cart", "https://shop.example/cart", true)]
    [InlineData("http://shop.example/cart", "ftp://shop.example/cart", false)]
    public void Destination_FromOneSchemeToAnother_NeverLeavesHttp(string from, string to, bool expected)
    {
        using var response = new HttpResponseMessage(HttpStatusCode.Found) { Headers = { Location = new Uri(to) } };

        Assert.Equal(expected ? to : null, HttpRedirect.Destination(new(from), response)?.AbsoluteUri);
    }
}
