using Orca.Execution.Http;

namespace Orca.Tests.Execution.Http;

public sealed class KnownAddressesTests
{
    private readonly KnownAddresses _addresses = new();

    [Fact]
    public void Find_MoreAddressesThanPlaces_KeepsTheFirstAndConfusesNone()
    {
        var first = Assert.IsType<KnownAddress>(Find("http://shop/"));

        Assert.All(Enumerable.Range(0, 5000).Select(i => $"http://shop/?page={i}"), text => Assert.Equal(text, Find(text)?.Address!.AbsoluteUri ?? text));
        Assert.Same(first, Find("http://shop/"));
    }

    [Theory]
    [InlineData("http://shop/a/../b")]
    [InlineData("http://shop/%41")]
    [InlineData("http://shop/a#b")]
    public void Find_AddressThatCanBeSentInTwoWays_IsNotKept(string text) => Assert.Null(Find(text));

    private KnownAddress? Find(string text)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, text);
        return _addresses.Find(request);
    }
}
