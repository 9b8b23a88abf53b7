using Orca.Execution;
using Orca.Execution.Tuning;
using Orca.Measurement;
using Orca.Runs.Workers;
using Orca.Tests.Isolation;

namespace Orca.Tests.Execution.Tuning;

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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RunAsync_ForHeavyLoad_FailsNeitherIterationsNorResults(bool usesTls)
    {
        Snapshot? measured = null;

        Assert.Null(await JitWarmup.RunAsync(TimeSpan.FromSeconds(1), usesTls, (plan, snapshot) => ResultsWarmup.RunAsync(plan, measured = snapshot)));

        Assert.All(measured!.Scenarios, scenario => Assert.Equal(0, scenario.Measured.ResponseFailed.Count));
    }
}
