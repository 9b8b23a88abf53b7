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
    public async Task Poll_BesideUntil_IsOneStepWithItsWaits()
    {
        var calls = 0;
        await using var site = await Site.StartAsync(context => context.Response.WriteAsJsonAsync(new { calls = ++calls }));

        var result = await LoadTest.Create().Target(site.Origin)
            .Scenario("visit", Load.Users(1, iterations: 1), async (user, ct) =>
            {
                Assert.Equal("3", (await user.Call().Poll("calls", "3", everySeconds: 0.1).GetAsync("/jobs/1", ct)).Json("calls"));
                await user.Call().Until("calls", "5", everySeconds: 0).GetAsync("/old", ct);
            })
            .Threshold("swarm/'Poll /jobs/{id}' min > 150ms").Threshold("swarm/'GET /old' max < 1h")
            .RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal(
            [("GET /old", 2L), ("Poll /jobs/{id}", 1)], result.Report!.Scenarios[0].Measured.Steps.Select(step => (step.Name, step.Ok)));
        Assert.Equal(
            [(true, null), (true, "each call, without the waits of Until")],
            result.Report.Thresholds.Select(one => (one.Passed, one.Note)));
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
