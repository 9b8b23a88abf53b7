using Microsoft.AspNetCore.Http;

namespace Orca.Tests;

/// <summary>The members that recorded tests are written with.</summary>
[Trait("Duration", "Slow")]
public sealed class RecordedCallTests
{
    [Fact]
    public async Task Until_ValueThatNeverComes_FailsAtTheLimit()
    {
        var calls = 0;
        await using var site = await Site.StartAsync(context => context.Response.WriteAsJsonAsync(new { calls = ++calls }));

        var result = await site.RunAsync(async (user, ct) =>
        {
            Assert.Equal("3", (await user.Call().Until("calls", "3", everySeconds: 0).GetAsync("/", ct)).Json("calls"));
            var error = await Assert.ThrowsAsync<PageException>(() => user.Call().Until("done", everySeconds: 0).GetAsync("/", ct));
            Assert.Contains("No value 'done'", error.Message);
        });

        Assert.Equal((1, 103), (result.Report!.Totals.Ok, calls));
    }

    [Fact]
    public async Task Unique_LikeAnExample_KeepsItsShape()
    {
        await using var site = await Site.StartAsync(_ => Task.CompletedTask);

        var result = await site.RunAsync((user, _) =>
        {
            var texts = Enumerable.Range(0, 20).Select(_ => user.Unique("Tea ", like: "AB-123 abcdefgh")).ToHashSet();
            Assert.Equal(20, texts.Count);
            Assert.All(texts, text => Assert.Matches("^Tea [A-Z]{2}-[0-9]{3} [a-z]{8}$", text));
            return Task.CompletedTask;
        });

        Assert.Equal(1, result.Report!.Totals.Ok);
    }
}
