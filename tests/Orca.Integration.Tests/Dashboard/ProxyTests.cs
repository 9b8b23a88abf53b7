using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Orca.Outputs.Files;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Results;
using Orca.Tests.Runs;
using static Microsoft.Playwright.Assertions;

namespace Orca.Tests.Dashboard;

/// <summary><c>orca dashboard</c> behind nginx, as docs/guide/dashboard.md shows it, and with the probes of deploy.</summary>
[Collection(MachineAlone.Name)]
public sealed class ProxyTests(Chromium browser) : DashboardSetting, IClassFixture<Chromium>
{
    private const string Token = "0123456789abcdef";
    private const string Documented = "documented";

    // It removes the path, replaces Host, and adds no header.
    private const string Bare = "location /orca/ { proxy_pass http://127.0.0.1:6722/; }";

    private readonly int _port = Ports.Free();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Documented)]
    [InlineData(Bare)]
    public async Task Dashboard_BehindNginxUnderAPath_ShowsStartsAndStopsRunsAndSurvivesARestart(string block)
    {
        await new FilesSink(Path.Combine(Shop.Folder, "orca-reports")).EndAsync(RichReport.Make(30), Ct);
        var dashboard = StartDashboard("--token", Token);
        await dashboard.GetAddressAsync();
        await using var proxy = await StartProxyAsync(block);
        var root = $"http://{Chromium.OtherName}:{proxy.Port}/orca/";
        var page = await browser.NewPageAsync();

        await page.GotoAsync($"{root.TrimEnd('/')}?token={Token}");
        Assert.Equal(root, page.Url);
        var cookie = Assert.Single(await page.Context.CookiesAsync());
        Assert.Equal(("/orca", false), (cookie.Path, cookie.Value.Contains(Token, StringComparison.Ordinal)));
        await AssertAccessibleAsync(page, "proxy-history");
        await page.ClickAsync("#past th[scope=row] a");
        await page.UntilAsync("document.documentElement.dataset.ready");
        await Expect(page.Locator(".plot canvas")).ToHaveCountAsync(8);

        await page.ClickAsync("text=Start a run");
        await page.FillAsync("#start-package", Target);
        await page.FillAsync("#start-load", "5/s");
        await page.FillAsync("#start-for", "4m");
        await page.Keyboard.PressAsync("Enter");
        await ReachAsync(page, 4);
        await AssertAccessibleAsync(page, "proxy-live");
        await page.ClickAsync("#ask-stop");
        await page.FillAsync("#reason", "seen enough");
        await page.Keyboard.PressAsync("Enter");
        await page.UntilAsync("document.documentElement.dataset.ready");
        await Expect(page.Locator("h1")).ToContainTextAsync("seen enough");
        Assert.Single(browser.Requests, url => url.Contains("/events", StringComparison.Ordinal));

        await dashboard.KillAsync();
        dashboard = StartDashboard("--token", Token);
        await dashboard.GetAddressAsync();
        await page.ClickAsync("nav a");
        await Expect(page.Locator("#past .verdict")).ToHaveCountAsync(2);
        var sent = browser.Requests.Skip(1).Where(url => url.StartsWith("http", StringComparison.Ordinal));
        Assert.All(sent, url => Assert.StartsWith(root, url, StringComparison.Ordinal));
        Assert.Empty(browser.Complaints);

        await dashboard.KillAsync();
        await StartDashboard("--token", $"new-{Token}").GetAddressAsync();
        await Expect(page.Locator("h1")).ToContainTextAsync("Your sign-in has ended.");
        await page.ReloadAsync();
        await Expect(page.Locator("h1")).ToContainTextAsync("the token has changed");
    }

    [Theory]
    [InlineData(Documented)]
    [InlineData("location /orca/ { proxy_pass http://127.0.0.1:6722; proxy_http_version 1.0; }")]
    [InlineData("location /orca/ { proxy_pass http://127.0.0.1:6722; proxy_http_version 1.1; proxy_set_header Host $host; }")]
    public async Task RandomToken_ThroughNginx_IsRejectedWithAdvice(string block)
    {
        var printed = new Uri(await StartDashboard().GetAddressAsync());
        await using var proxy = await StartProxyAsync(block);
        using var direct = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var proxied = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        proxied.DefaultRequestHeaders.Host = Chromium.OtherName;

        using var response = await proxied.GetAsync($"http://127.0.0.1:{proxy.Port}{printed.PathAndQuery}", Ct);

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Contains("not through a proxy. Set Orca__Dashboard__Token", await response.Content.ReadAsStringAsync(Ct));
        Assert.Contains("Start a run", await direct.GetStringAsync(printed, Ct), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("compose/compose.yaml")]
    [InlineData("kubernetes/base/dashboard.yaml")]
    public async Task Probe_OfAManifest_SucceedsOnlyWhileTheDashboardRuns(string manifest)
    {
        var script = Find(Repository.PathOf(["deploy", .. manifest.Split('/')]), @"bash, -c, '(.+)'\]")
            .Replace("6722", $"{_port}", StringComparison.Ordinal);
        var dashboard = StartDashboard();
        await dashboard.GetAddressAsync();

        Assert.Equal(0, await ProbeAsync());
        await dashboard.KillAsync();
        Assert.Equal(1, await ProbeAsync());

        async Task<int> ProbeAsync()
        {
            var start = new ProcessStartInfo(Installed.Program("bash"), ["-c", script]) { RedirectStandardError = true };
            using var probe = Process.Start(start)!;
            await probe.WaitForExitAsync(Ct);
            return probe.ExitCode;
        }
    }

    private static string Find(string file, string pattern) =>
        Assert.Single(Regex.Matches(File.ReadAllText(file), pattern)).Groups[1].Value;

    private RunningOrca StartDashboard(params string[] more)
    {
        var command = Find(Repository.PathOf("docs", "guide", "dashboard.md"), @"\norca (dashboard .*--path \S+)").Split(' ');
        return Start([.. command, "--listen", $"http://127.0.0.1:{_port}", .. more]);
    }

    private Task<NginxServer> StartProxyAsync(string block)
    {
        block = block == Documented ? Find(Repository.PathOf("docs", "guide", "dashboard.md"), "```nginx([^`]+)```") : block;
        return NginxServer.StartAsync(block.Replace(":6722", $":{_port}", StringComparison.Ordinal));
    }
}
