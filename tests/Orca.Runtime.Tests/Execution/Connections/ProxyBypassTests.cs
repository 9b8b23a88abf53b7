using System.Net;
using Orca.Execution.Connections;

namespace Orca.Tests.Execution.Connections;

public sealed class ProxyBypassTests
{
    private static readonly WebProxy Proxy = new("http://proxy.example:3128");

    [Theory]
    [InlineData("*", "shop.example", true)]
    [InlineData("a.example, *", "10.1.2.3", true)]
    [InlineData("10.0.0.0/8", "10.1.2.3", true)]
    [InlineData("10.0.0.1/8", "10.1.2.3", true)]
    [InlineData("10.0.0.0/8", "11.1.2.3", false)]
    [InlineData("10.0.0.0/8", "shop.example", false)]
    [InlineData("10.0.0.0/8", "[fd00::1]", false)]
    [InlineData("localhost,fd00::1", "[fd00::1]", true)]
    [InlineData("fd00::1", "[fd00::2]", false)]
    [InlineData("fd00::/8", "[fd00::2]", true)]
    public void GetProxy_FormThatCurlKnows_SendsDirectlyAsCurlDoes(string noProxy, string host, bool isDirect)
    {
        var (proxy, address) = (ProxyBypass.Create(Proxy, noProxy)!, new Uri($"http://{host}:8080/"));

        Assert.Equal((isDirect, isDirect ? null : Proxy.Address), (proxy.IsBypassed(address), proxy.GetProxy(address)));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("localhost,.example,127.0.0.1,shop:8080,,10.0.0.0/99")]
    public void Create_NoSuchForm_LeavesTheChoiceToDotNet(string? noProxy) => Assert.Null(ProxyBypass.Create(Proxy, noProxy));
}
