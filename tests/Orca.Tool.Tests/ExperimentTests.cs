using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>Comparisons and searches, however they are started.</summary>
public sealed class ExperimentTests : IDisposable
{
    private const string TenIterations = """--set scenarios.requests.load=[{"iterations":10,"users":1,"for":"1m"}]""";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Against_InATest_GivesEachRunNewSinksAndFailsWithTheSentence()
    {
        ConcurrentBag<CountingSink> sinks = [];

        var result = await Create(user => Assert.Equal("old", user.Context.Target!.Host)).Against("test://old/", rounds: 1)
            .Results(leader => leader.AddSink(_ => new CountingSink(sinks))).RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal(Finding.MoreFailures, result.Comparison!.Finding);
        Assert.StartsWith("a fails more often", Assert.Throws<LoadTestFailedException>(result.EnsurePassed).Message);
        Assert.Equal(4, sinks.Distinct().Count());
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Against_Stopped_ComparesTheRunsSoFar()
    {
        using var stop = new CancellationTokenSource();
        var count = 0;

        var result = await Create(_ => stop.CancelAfter(++count > 40 ? 0 : -1)).Against("test://old/", rounds: 50).RunAsync(stop.Token);

        Assert.Equal(ExitCode.Aborted, result.ExitCode);
        Assert.StartsWith("The comparison ended early", result.Comparison!.Notes[0]);
        Assert.Equal("a", result.Comparison.Rows[0].Name);
    }

    [Fact]
    public async Task Against_StoppedInTheWarmUp_HasOnlyTheReason()
    {
        using var stop = new CancellationTokenSource();

        var result = await Create(_ => stop.Cancel()).Against("test://old/").RunAsync(stop.Token);

        Assert.Equal((ExitCode.Aborted, null), (result.ExitCode, result.Comparison));
        Assert.Contains("stopped", Assert.Single(result.Problems).What);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Find_InATestWhoseTargetStaysDown_SaysSo()
    {
        var count = 0;

        var result = await Create(_ => Assert.True(Interlocked.Increment(ref count) < 15)).Find("p99 < 1m", from: 20, trial: TimeSpan.FromMilliseconds(100)).RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal((ExitCode.Failed, CapacityLimit.TargetDown, false), (result.ExitCode, result.Capacity!.Limit, result.Capacity.Confirmed));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_SamePlanAgain_SaysTheP99OfLastTime()
    {
        await using var target = await RecordingTarget.StartAsync();
        _folder.Write("orca-reports/damaged/report.json", """{ "runId": """);
        List<string> outputs = [];
        foreach (var path in "aba")
        {
            outputs.Add((await OrcaHere.RunAsync(_folder.Path, $"run {target.Url}/{path} {TenIterations}".Split(' '))).Output);
        }

        Assert.DoesNotContain("last time", outputs[0] + outputs[1]);
        Assert.Matches(@"p99 [\d.]+ \w+ \([\d.]+ \w+ last time\)", outputs[2]);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_AllFailedNowOrLastTime_SaysNoP99OfLastTime()
    {
        await using var target = await RecordingTarget.StartAsync();
        List<string> outputs = [];
        foreach (var fails in new[] { true, false, true, false })
        {
            target.Fails = fails;
            outputs.Add((await OrcaHere.RunAsync(_folder.Path, $"run {target.Url}/a {TenIterations}".Split(' '))).Output);
        }

        Assert.Equal([false, false, false, true], outputs.Select(output => output.Contains("last time", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("find http://127.0.0.1:1/ --from 50 --max 20", "above its maximum of 20/s")]
    [InlineData("find http://127.0.0.1:1/ --until fast", "'fast' isn't a threshold")]
    [InlineData("find http://127.0.0.1:1/ --rate 5", "has no option '--rate'")]
    [InlineData("run http://127.0.0.1:1/ --against main", "'--against' names no baseline")]
    [InlineData("run http://127.0.0.1:1/ --rounds 5", "'--rounds' is for a comparison")]
    [InlineData("run http://127.0.0.1:1/ --against http://127.0.0.1:2/ --within 5", "isn't a difference")]
    [InlineData("run http://127.0.0.1:1/ --against http://127.0.0.1:2/ --once", "use only one of them")]
    public async Task Series_BadInput_SaysOneLineAndLeavesNothing(string line, string expected)
    {
        var ended = await OrcaHere.RunAsync(_folder.Path, line.Split(' '));

        Assert.Contains(expected, Assert.Single(ended.Error.TrimEnd().Split('\n')));
        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    private LoadTest Create(Action<VirtualUser> iteration) => LoadTest.Create().Target("test://new/")
        .Scenario("a", Load.Iterations(10, users: 1).For(minutes: 1), (user, ct) => Task.Run(() => iteration(user), ct))
        .Plan(plan => plan.Limits(new() { Lateness = TimeSpan.FromSeconds(30), NotStarted = 1, Delivered = 0 }))
        .Results(leader => leader.Services.Configure<OrcaOptions>(options => options.Out = _folder.Path));

    private sealed class CountingSink(ConcurrentBag<CountingSink> ended) : IRunSink
    {
        public string Name => "counting";

        public ValueTask EndAsync(RunReport report, CancellationToken ct)
        {
            ended.Add(this);
            return default;
        }
    }
}
