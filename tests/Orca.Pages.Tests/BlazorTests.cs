using Orca.Tests.Witnessed;

namespace Orca.Tests;

[Trait("Duration", "Slow")]
public sealed class BlazorTests
{
    [Fact]
    public async Task Clicks_OnARealServer_RequestWhatChromiumRequests()
    {
        await using var site = await BlazorCase.ServeAsync(script: "");

        await site.VisitAsync(async (page, ct) =>
        {
            foreach (var (click, text, requests) in BlazorCase.Visits)
            {
                await page.GotoAsync("/", ct);
                site.Log.Clear();
                await page.Fill("title", BlazorCase.Title).ClickAsync(click, ct);
                page.EnsureText(text);
                Assert.Equal(requests.Order(), BlazorCase.Logged(site).Order());
            }

            await page.GotoAsync("/weather", ct);
            Assert.Equal("Sunny", page.Text);
        });
    }

    [Theory]
    [InlineData("Throws", "/throws failed while it was streamed: 'There was an unhandled exception")]
    [InlineData("Lacks", "/lacks was streamed, and ended as not found.")]
    public async Task StreamedPage_ThatFailsAfterStatus200_FailsTheStep(string link, string message)
    {
        await using var site = await BlazorCase.ServeAsync(script: "");
        List<string> messages = [];

        await site.RunAsync(async (user, ct) =>
        {
            var page = await user.OpenPageAsync("/", ct);
            messages.Add((await Assert.ThrowsAnyAsync<PageException>(() => page.ClickAsync(link, ct))).Message);
            messages.Add((await Assert.ThrowsAnyAsync<PageException>(() => page.GotoAsync(link.ToLowerInvariant(), ct))).Message);
            user.Expect(404, 500);
            await page.GotoAsync(link.ToLowerInvariant(), ct);
            messages.Add(message);
        });

        Assert.Equal(3, messages.Count(each => each.StartsWith(message, StringComparison.Ordinal)));
    }
}
