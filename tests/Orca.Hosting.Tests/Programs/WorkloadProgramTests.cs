using System.Collections.Concurrent;
using Orca.TestKit;

namespace Orca.Tests.Hosting.Programs;

/// <summary>A program whose workload follows a seed, with the options that change its load.</summary>
public sealed class WorkloadProgramTests
{
    private readonly ConcurrentQueue<string> _done = new();

    [Theory]
    [InlineData("", 4, 6, 2)]
    [InlineData("--iterations 40 --users 4", 4, 30, 10)]
    [InlineData("--once", 1, 1, 1)]
    public async Task Run_LoadOptions_SetTheTotalAndKeepTheMixAndTheOrder(string options, int seeds, int browsed, int bought)
    {
        var result = await RunAsync(options.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal((ExitCode.Passed, options == "--once"), (result.ExitCode, result.Report!.IsOnce));
        Assert.Equal((seeds, browsed, bought), (Count("seed"), Count("browse"), Count("buy")));
        Assert.All(_done.Take(seeds), name => Assert.Equal("seed", name));
    }

    [Fact]
    public async Task Run_SeedFails_FailsWithoutTheWorkload()
    {
        var result = await RunAsync([], seedFails: true);

        Assert.Equal((ExitCode.Failed, 0), (result.ExitCode, Count("browse") + Count("buy")));
        Assert.Contains("no database", result.Report!.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_SeedIsUnfinished_FailsWithoutTheWorkload()
    {
        var result = await RunAsync(["--set", "scenarios.seed.load[0].iterations=1000", "--set", "scenarios.seed.load[0].for=300ms"]);

        Assert.Equal((false, 0), (result.ExitCode == ExitCode.Passed, Count("browse") + Count("buy")));
    }

    [Theory]
    [InlineData("--iterations 40")]
    [InlineData("--rate 40 --for 500ms")]
    public async Task Run_LoadIsReplaced_KeepsTheLimitsOfTheNamedStage(string options)
    {
        var result = await RunAsync(options.Split(' '), change: test => test.Threshold("count < 1 during steady"));

        Assert.Equal(ExitCode.Failed, result.ExitCode);
    }

    [Fact]
    public async Task Run_TwoCallsOfStartAfter_AreRefused() =>
        Assert.Equal(ExitCode.BadInput, (await RunAsync(options: null, change: test => test
            .Scenario("last", Load.Rate(1).For(seconds: 1), (_, _) => NoteAsync("last")).StartAfter("seed").StartAfter("buy"))).ExitCode);

    [Theory]
    [InlineData("target.cpu.mean < 80%")]
    [InlineData("target.connections.max < 90")]
    public async Task Run_LimitOnTheTargetWithoutASource_IsRefusedBeforeTheLoad(string threshold)
    {
        var result = await RunAsync(options: null, change: test => test.TargetMetric("connections", "up").Threshold(threshold));

        Assert.Equal((ExitCode.BadInput, 0), (result.ExitCode, _done.Count));
    }

    private int Count(string scenario) => _done.Count(name => name == scenario);

    // With options, it is a program, which a refusal would end.
    private async Task<LoadTestResult> RunAsync(string[]? options, bool seedFails = false, Action<LoadTest>? change = null)
    {
        using var folder = new TempFolder();
        var test = (options is null ? LoadTest.Create() : LoadTest.Create(["--out", folder.Path, "--quiet", .. options]))
            .Plan(plan => plan.Interval(TimeSpan.FromMilliseconds(200)))
            .Scenario("seed", Load.Iterations(4, users: 2).For(minutes: 1), async (_, ct) =>
            {
                await Task.Delay(50, ct);
                await (seedFails ? throw new InvalidOperationException("no database") : NoteAsync("seed"));
            })
            .Workload(Load.Iterations(8, users: 4).For(minutes: 1).Named("steady"))
            .StartAfter("seed")
            .Scenario("browse", Load.Weight(3), (_, _) => NoteAsync("browse"))
            .Scenario("buy", Load.Weight(1), (_, _) => NoteAsync("buy"));
        change?.Invoke(test);
        return await test.RunAsync(TestContext.Current.CancellationToken);
    }

    private Task NoteAsync(string scenario)
    {
        _done.Enqueue(scenario);
        return Task.CompletedTask;
    }
}
