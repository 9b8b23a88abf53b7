using Orca.Execution.Warmup;
using Orca.Measurement;
using Orca.Runs.Workers;
using Orca.Tests.Isolation;

namespace Orca.Tests.Execution.Warmup;

[CollectionDefinition(DisableParallelization = true)] // Its load takes all processors.
[Trait("Duration", "Slow")]
public sealed class JitWarmupTests
{
    [Fact]
    public async Task OnceAsync_CalledTwice_RunsOnceWithoutFailure()
    {
        using var log = new LogCapture();
        var first = JitWarmup.OnceAsync(log);
        var second = JitWarmup.OnceAsync(log);

        await first.WaitAsync(TestContext.Current.CancellationToken);

        Assert.Same(first, second);
        Assert.Empty(log.Lines);
    }

    [Fact]
    public async Task RunAsync_WithoutTime_StillFinishesIterationsOfEachKind()
    {
        Snapshot? measured = null;

        Assert.Null(await JitWarmup.RunAsync(TimeSpan.Zero, ended: all => measured = all));

        Assert.Equal([true, true], measured!.Scenarios.Select(scenario => scenario.Measured.ResponseOk.Count > 0));
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, false)]
    [InlineData(true, true, true)]
    [InlineData(false, false, false, true)]
    public async Task RunAsync_ForHeavyLoad_FailsNeitherIterationsNorResults(
        bool usesTls, bool usesHttp2, bool usesJson, bool hasOnlyUsers = false)
    {
        var work = new WarmupWork(usesTls, usesHttp2, usesJson, hasOnlyUsers);
        Snapshot? measured = null;
        static bool HasSucceeded(ScenarioSnapshot scenario) => scenario.Measured.ResponseOk.Count > 0;

        // The warm-up ends by the clock, and a busy machine may have finished no iteration by then.
        for (var seconds = 1; seconds <= 32 && measured?.Scenarios.All(HasSucceeded) != true; seconds *= 2)
        {
            Assert.Null(await JitWarmup.RunAsync(TimeSpan.FromSeconds(seconds), work, ResultsWarmup.RunAsync, all => measured = all));
            Assert.All(measured!.Scenarios, scenario => Assert.Equal(0, scenario.Measured.ResponseFailed.Count));
        }

        Assert.Equal(hasOnlyUsers ? [true] : [true, true], measured!.Scenarios.Select(HasSucceeded));
    }
}
