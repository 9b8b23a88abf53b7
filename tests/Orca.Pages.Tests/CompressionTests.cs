using System.Runtime.CompilerServices;
using Orca.Pages.Html;
using Orca.TestKit;

namespace Orca.Tests;

public sealed class CompressionTests
{
    [Fact]
    public void Fuzz_Compress_KeepsTheBytes() => Fuzz.Run(50, random =>
    {
        var bytes = new byte[random.Next(1 << random.Next(10, 20))];
        random.NextBytes(bytes.AsSpan(0, random.Next(2) == 0 ? bytes.Length : random.Next(bytes.Length + 1)));
        var page = new PageBytes(bytes.ToArray());
        for (var round = 0; round < 2; round++)
        {
            page.Compress();
            Assert.True(page.Span.SequenceEqual(bytes));
        }
    });

    [Fact]
    public void Compress_LargePage_LetsGoOfItsBytes()
    {
        var (page, bytes) = CreatePage();

        page.Compress();
        GC.Collect();

        Assert.False(bytes.IsAlive);
        Assert.Equal(60_000, page.Span.Length);
    }

    [Theory]
    [InlineData(0.01, 0)]
    [InlineData(1, 1)]
    [Trait("Duration", "Slow")]
    public async Task Think_BetweenTwoFields_CompressesAfterASecondAndSendsBoth(double seconds, int expected)
    {
        var text = string.Concat(Enumerable.Repeat("<p>Grüner Tee</p>", 1000));
        var form = "<form method=post><input name=a><input name=b><button>Save</button></form>";
        await using var site = await Site.StartAsync(("GET /", text + form), ("POST /", "Saved"));
        var compressions = 0;

        var result = await site.RunAsync(async (user, ct) =>
        {
            var page = (await user.OpenPageAsync("/", ct)).Fill("a", "1");
            Assert.NotNull(user.PageMeter.BeforeLongThinking);
            user.PageMeter.BeforeLongThinking += () => compressions++;
            await user.ThinkAsync(TimeSpan.FromSeconds(seconds));
            Assert.Equal(text + form, page.Content);
            await page.Fill("b", "2").ClickAsync("Save", ct);
        });

        Assert.Equal((1, expected, "a=1&b=2"), (result.Report!.Totals.Ok, compressions, site.Log.Last().Body));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (PageBytes Page, WeakReference Bytes) CreatePage()
    {
        var bytes = new byte[60_000];
        return (new(bytes), new(bytes));
    }
}
