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
    [InlineData("--rate", "reference/commands.html")]
    [InlineData("http.assets", "reference/plan.html")]
    [InlineData("Log In", "guide/forms.html")]
    [InlineData("\"think time\" users", "guide/write-a-test.html")]
    [InlineData("threshold*", "guide/thresholds.html")]
    public async Task Search_WordsAsTyped_FindsTheirPage(string words, string expected)
    {
        var page = await OpenAsync("index.html");

        await page.FillAsync("#search-query", words);

        await Assertions.Expect(page.Locator($"#search-results a[href*='{expected}']")).ToBeVisibleAsync();
        Assert.Empty(chromium.Complaints);
        Assert.All(chromium.Requests, address => Assert.Equal(Chromium.OtherName, new Uri(address).Host));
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

    private async Task<IPage> OpenAsync(string path)
    {
        var site = Repository.PathOf("artifacts", "site");
        if (!Directory.Exists(site))
        {
            Prerequisite.Missing("The site isn't built. Run .ci/site.");
        }

        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { WebRootPath = site });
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
