using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Microsoft.Playwright;
using Orca.TestKit;
using Orca.Tests.Results;

namespace Orca.Tests.Docs;

/// <summary>The built manual in Chromium, served over plain HTTP as on an intranet. The part <c>site</c> of CI runs these.</summary>
public sealed class ManualSiteTests(Chromium chromium) : IClassFixture<Chromium>, IAsyncDisposable
{
    private WebApplication? _server;

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? default;

    [Theory]
    [InlineData("--rate", "guide/load.html")]
    [InlineData("http.assets", "reference/plan.html")]
    [InlineData("Log In", "guide/logins.html")]
    [InlineData("\"think time\" users", "guide/write-a-test.html")]
    [InlineData("threshold*", "guide/thresholds.html")]
    [InlineData("How do I schedule nightly runs?", "guide/load.html#schedule-a-run")]
    [InlineData("(how many injectors?)", "guide/swarm.html#how-many-drones-do-i-need")]
    [InlineData("'--quorum=3'", "guide/swarm.html")]
    [InlineData("VirtualUser.StepAsync()", "api/Orca.VirtualUser.html")]
    [InlineData("FeedExhausted", "api/Orca.DataFeedExhaustedException.html")]
    public async Task Search_WordsAsTyped_FindsTheirPage(string words, string expected)
    {
        var page = await OpenAsync("index.html");

        await page.FillAsync("#search-query", words);

        await Assertions.Expect(page.Locator($"#search-results a[href*='{expected}']").First).ToBeVisibleAsync();
        Assert.Empty(chromium.Complaints);
        Assert.All(chromium.Requests, address => Assert.Equal(Chromium.OtherName, new Uri(address).Host));
    }

    [Fact]
    public async Task Search_FirstResult_OpensAtItsHeading()
    {
        var page = await OpenAsync("index.html");
        await page.FillAsync("#search-query", "leave out the warm-up");

        var opened = await page.Context.RunAndWaitForPageAsync(() => page.Locator("#search-results .item-title a").First.ClickAsync());

        await Assertions.Expect(opened.Locator("h2:target")).ToHaveTextAsync("Leave out the warm-up");
        await Assertions.Expect(opened.Locator("h2:target")).ToBeInViewportAsync();
    }

    [Theory]
    [InlineData("how many injectors")]
    [InlineData("how many load generators")]
    public async Task Search_SynonymOfOneWordOrTwo_ListsItsSectionFirst(string words)
    {
        var page = await OpenAsync("index.html");

        await page.FillAsync("#search-query", words);

        await Assertions.Expect(page.Locator("#search-results .item-title a").First).ToContainTextAsync("How many drones do I need");
    }

    [Fact]
    public async Task Search_OnAPhone_FitsItsWidth()
    {
        var page = await OpenAsync("index.html");
        await page.FillAsync("#search-query", "OrcaRunnerExtensions");
        await page.Locator("#search-results .sr-item").First.WaitForAsync();

        await page.SetViewportSizeAsync(360, 740);

        Assert.Equal(360, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
    }

    [Fact]
    public void Search_EachSection_HasAnAnchorOfItsPage()
    {
        var sections = JsonNode.Parse(File.ReadAllText(Path.Combine(FindSite(), "sections.json")))!.AsArray();

        var anchors = sections.Select(section => $"{section!["href"]}".Split('#')).Where(parts => parts.Length == 2).ToList();

        Assert.NotEmpty(anchors);
        Assert.All(anchors, parts => Assert.Contains($" id=\"{parts[1]}\"", File.ReadAllText(Path.Combine(FindSite(), parts[0]))));
    }

    [Fact]
    public async Task Copy_WithoutTheClipboardApi_CopiesTheExample()
    {
        var page = await OpenAsync("guide/forms.html");
        var block = page.Locator("article pre").First;
        var example = await block.Locator("code").TextContentAsync();
        Assert.False(await page.EvaluateAsync<bool>("isSecureContext"));

        await block.HoverAsync();
        await block.Locator(".code-action").ClickAsync();
        await page.SetContentAsync("<textarea></textarea>");
        await page.PressAsync("textarea", "ControlOrMeta+V");

        Assert.Equal(example!.Trim(), (await page.InputValueAsync("textarea")).Trim());
    }

    private static string FindSite()
    {
        var site = Repository.PathOf("artifacts", "site");
        if (!Directory.Exists(site))
        {
            Prerequisite.Missing("The site isn't built. Run .ci/site.");
        }

        return site;
    }

    private async Task<IPage> OpenAsync(string path)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { WebRootPath = FindSite() });
        builder.Logging.ClearProviders();
        _server = builder.Build();
        _server.Urls.Add("http://127.0.0.1:0");
        _server.UseStaticFiles();
        await _server.StartAsync(TestContext.Current.CancellationToken);

        var page = await chromium.NewPageAsync();
        await page.GotoAsync(new UriBuilder(_server.Urls.Single()) { Host = Chromium.OtherName, Path = path }.ToString());
        return page;
    }
}
