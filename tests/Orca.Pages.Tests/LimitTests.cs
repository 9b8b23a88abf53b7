using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Pages.Forms;
using Orca.Pages.Html;
using Orca.TestKit;
using Orca.Tests.Witnessed;

namespace Orca.Tests;

// These measure the memory and the processor time of the whole process.
[CollectionDefinition(DisableParallelization = true)]
[Collection(typeof(LimitTests))]
public sealed class LimitTests
{
    [Theory]
    [InlineData("", "text#", 10_000_000, "10 MB for a page")]
    [InlineData("", "<div>", 100_000, "1,000 nested tags")]
    [InlineData("", "<div></x>", 100_000, "1,000 nested tags")]
    [InlineData("", "<template>", 100_000, "1,000 nested tags")]
    [InlineData("", "<img src=#.png>", 100_000, "1,000 assets")]
    [InlineData("<a", " a#", 100_000, "1,000 attributes in one tag")]
    [InlineData("", "<br a=#>", 700_000, "50 MB of memory for its elements", 5)]
    [InlineData("<meta http-equiv=refresh content=0>", "", 0, "20 refreshes in a row")]
    [Trait("Duration", "Slow")]
    public async Task Page_BeyondALimit_FailsOnlyItsIteration(string start, string part, int times, string limit, int seconds = 1)
    {
        var block = Encoding.ASCII.GetBytes(
            string.Concat(Enumerable.Range(100_000, 100_000).Select(number => part.Replace("#", $"{number}"))));
        await using var site = await Site.StartAsync(async context =>
        {
            await context.Response.WriteAsync(context.Request.Path == "/" ? "fine" : start);
            for (var i = 0; i < times && context.Request.Path != "/" && !context.RequestAborted.IsCancellationRequested; i += 100_000)
            {
                await context.Response.Body.WriteAsync(block);
            }
        });
        List<TimeSpan> starts = [];

        var result = await site.RunAsync(times: 3, visit: async (user, ct) =>
        {
            starts.Add(Environment.CpuUsage.UserTime);
            (await user.OpenPageAsync(starts.Count == 2 ? "/huge" : "/", ct)).EnsureText("fine");
        });

        TestContext.Current.TestOutputHelper!.WriteLine($"{limit}: {(starts[2] - starts[1]).TotalMilliseconds:0} ms of processor time");
        Assert.Equal((2, 1), (result.Report!.Totals.Ok, result.Report.Totals.Failed));
        Assert.Contains($"/huge exceeds the limit of {limit}.", result.Report.Sentence.Text);
        Assert.InRange((starts[2] - starts[1]).TotalSeconds, 0, seconds);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Page_Of60KilobytesThatWasReadAndFilled_KeepsLittleMore()
    {
        var html = "<form><input name=a></form>" + string.Concat(Enumerable.Repeat("<p><a href=/x>Some tea</a></p>", 2_000));
        await using var site = await Site.StartAsync(("GET /", html));
        List<WebPage> kept = [];
        await site.RunAsync(times: 9, visit: async (user, ct) =>
            kept.Add((await user.OpenPageAsync("/", ct)).EnsureText("tea").Fill("a", "b")));

        // The heap's growth would include the pooled buffers of each new thread, so this measures what a page frees.
        List<long> sizes = [];
        while (kept.Count > 0)
        {
            var before = GC.GetTotalMemory(forceFullCollection: true);
            kept.RemoveAt(0);
            sizes.Add(before - GC.GetTotalMemory(forceFullCollection: true));
        }

        Assert.InRange(sizes.Order().ElementAt(4), html.Length / 2, 150_000);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Text_ThatLooksLikeMarkup_StaysTextInEveryFile()
    {
        using var folder = new TempFolder();
        await using var site = await Site.StartAsync(("GET /", "&lt;/script>&lt;img src=x> \u001b[2J [shout](x)\n::error::y"));

        var result = await LoadTest.Create().Target(site.Origin)
            .Results(results => results.Services.Configure<OrcaOptions>(options => options.Out = folder.Path))
            .Scenario("read", Load.Iterations(1, users: 1).For(minutes: 1), async (user, ct) =>
            {
                (await user.OpenPageAsync("/", ct)).EnsureText("Welcome");
            }).RunAsync(TestContext.Current.CancellationToken);

        Assert.Contains("It shows '</script><img src=x> [2J [shout](x) ::error::y'", result.Report!.Sentence.Text);
        Assert.All(["*.html", "*.md", "*.xml"], pattern =>
        {
            var text = File.ReadAllText(Directory.GetFiles(folder.Path, pattern, SearchOption.AllDirectories).Single());
            Assert.Contains("shout", text);
            Assert.DoesNotContain("<img src=x>", text);
        });
    }

    [Fact]
    public void Fuzz_MutatedPages_AreSubmittedOrExplained()
    {
        string[] samples =
        [
            .. File.ReadLines(FormCase.Record).Select(line => JsonSerializer.Deserialize<FormCase>(line)!.Html),
            "<picture><source media='(min-width: 5em)' srcset='a 1w, b 2x' sizes='(max-width: 1px) 5vw, 2px'><img src=c>",
            "<select name=a><option>1</label><b>2</b></select><label><div></label><b>Name</b><input name=b>",
            "<a id=go href=//d:1/?e>",
        ];
        Fuzz.Run(1_000, random =>
        {
            var failure = Record.Exception(() =>
            {
                var page = new PageSource(new("http://localhost/"), Encoding.UTF8.GetBytes(Fuzz.Mutate(random, samples)));
                Assert.Equal(Describe(page.Tree), Describe(page.FormTree));
                var (tree, button) = new Finder(page, new()).Clickable("go");
                Assert.Null(new Actions(tree, new()).Click(button, "go")?.Posted?.FindRefusal(page, isRetry: false));
            });

            Assert.True(failure is null or PageException, failure?.ToString());
        });

        static IEnumerable<string> Describe(PageTree tree) => tree.Controls.Select(control =>
            $"{string.Join(',', control.Names)} {tree.Forms.IndexOf(control.Form!)} {control.IsDisabled} {control.Element.TextContent}");
    }
}
