using System.Text.Json;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Tool;

/// <summary>The system's proxy gets the requests of the load, and none of Orca's warm-up. The report names it.</summary>
public sealed class SystemProxyTests
{
    [Theory]
    [InlineData("http://shop.example/a --iterations 2", 2)]
    [InlineData("https://localhost:PORT/ --rate 1000 --for 5s", 0)]
    public async Task Run_ShortOrLongWarmUp_SendsTheProxyOnlyTheLoad(string load, int proxied)
    {
        using var folder = new TempFolder();
        await using var proxy = await RecordingTarget.StartAsync();
        load = load.Replace("PORT", $"{Ports.Free()}", StringComparison.Ordinal);

        var run = await OrcaProcess.RunProgramAsync(
            OrcaProcess.Program, folder.Path, $"run {load} {RunOptionsTests.AnySpeed}".Split(' '),
            ("http_proxy", proxy.Url), ("https_proxy", proxy.Url), ("no_proxy", "localhost"));

        // Nobody listens on that port, so the heavy load ends after a second.
        Assert.Equal(proxied == 0 ? 1 : 0, run.ExitCode);
        Assert.Equal(Enumerable.Repeat("GET /a|||", proxied), proxy.Requests);
    }

    [Theory]
    [InlineData("localhost", 2)]
    [InlineData("*", 0)]
    [InlineData("127.0.0.0/8", 0)]
    public async Task Run_NoProxy_DecidesWhoGetsTheRequestsAndTheNote(string noProxy, int proxied)
    {
        await using var target = await RecordingTarget.StartAsync();
        await using var proxy = await RecordingTarget.StartAsync();

        var report = await RunAsync(target.Url, proxy.Url, noProxy);

        var note = $"Requests went to the machine's proxy {new Uri(proxy.Url).Authority},";
        var isNoted = report.GetProperty("notes").EnumerateArray().Any(each => each.GetString()!.StartsWith(note, StringComparison.Ordinal));
        Assert.Equal((proxied, 2 - proxied, proxied > 0), (proxy.Requests.Count, target.Requests.Count, isNoted));
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task Run_ProxyIsDown_BlamesTheProxy(string scheme)
    {
        var proxy = $"127.0.0.1:{Ports.Free()}";

        var sentence = (await RunAsync($"{scheme}://shop.example/", $"http://{proxy}", noProxy: "localhost")).GetProperty("sentence");

        Assert.StartsWith($"The proxy for shop.example can't be reached ({proxy}: ", sentence.GetProperty("text").GetString());
        Assert.EndsWith("--set http.proxy=none.", sentence.GetProperty("advice").GetString());
    }

    private static async Task<JsonElement> RunAsync(string target, string proxy, string noProxy)
    {
        using var folder = new TempFolder();
        var run = await OrcaProcess.RunProgramAsync(
            OrcaProcess.Program, folder.Path, $"run {target} --iterations 2 --json {RunOptionsTests.AnySpeed}".Split(' '),
            ("http_proxy", proxy), ("https_proxy", proxy), ("no_proxy", noProxy));
        return JsonElement.Parse(run.Output);
    }
}
