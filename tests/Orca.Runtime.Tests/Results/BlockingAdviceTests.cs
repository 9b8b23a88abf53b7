using Orca.Packages;

namespace Orca.Tests.Results;

public class BlockingAdviceTests
{
    private const string Blocks = "Check the test for code that blocks a thread, such as .Result or Thread.Sleep.";
    private const string HeldUp = "Run again, or on a quieter machine.";

    [Theory]
    [InlineData("Acme.Tests", 0, HeldUp)]
    [InlineData("Acme.Tests", 0.01, HeldUp)]
    [InlineData("Acme.Tests", 0.03, Blocks)]
    [InlineData(BuiltInPackage.Id, 0.5, HeldUp)]
    public void Diagnose_LateWithFreeProcessors_BlamesTheTestOnlyForBlockedThreads(string package, double blocked, string advice)
    {
        var threshold = Thresholds.That("pay p99 < 100ms", Thresholds.Percentile(99), "<", 100);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 200, 10)) with { Thresholds = [threshold] }, drones: 2, package: package);
        run.Drones[1].BlockedShare = blocked;
        for (var second = 1; second <= 10; second++)
        {
            run.Drones[0].Iterate(100, late: 300);
            run.Drones[1].Iterate(100, late: 300);
            run.Report(second);
        }

        Assert.EndsWith(advice, run.Finish(10).Sentence.Advice, StringComparison.Ordinal);
    }
}
