using Orca.Diagnostics.Model;
using Orca.Results.Profiles;
using static Orca.Tests.Diagnostics.Rules.ImaginedRun;

namespace Orca.Tests.Diagnostics.Rules;

/// <summary>What whole stacks add to a cause.</summary>
public sealed class ProfiledCausesTests
{
    private static readonly ProfileFrame Save = new("Orders.Save", "Orders.cs:7", IsOwn: true);
    private static readonly ProfileFrame Sink = new("ConsoleSink.Emit", Package: "Serilog.Sinks.Console");
    private static readonly ProfileFrame Logger = new("Logger.Log", Package: "Microsoft.Extensions.Logging");

    [Fact]
    public void Diagnose_ThreadsWaitForTheLockOfSqlite_NamesItAndWhatRanMeanwhile()
    {
        var run = new ImaginedRun
        {
            Stacks = [new(ThreadActivity.Blocked, Save.Place, "DbContext.SaveChanges", 8)],
            Paths = [new([Save, ProfileFrame.DatabaseLockWait], Spent.Blocked, 8), new([new("Job.Run", IsOwn: true)], Spent.Ran, 1)],
        };

        var cause = Assert.Single(run.Slow(Query, 0.5).Slow(Before, 0.4).With((Signal.ThreadQueue, 20)).Diagnose().Causes);

        Assert.Equal("database-lock", cause.Kind);
        Assert.Matches(@"^Requests waited for SQLite's write lock in Orders\.Save \(Orders\.cs:7\).*Job\.Run was busy", cause.Text);
    }

    [Theory]
    [InlineData("CommandLogger.CommandErrorAsync", "slow-query")]
    [InlineData("CommandLogger.CommandExecuted", "lock")]
    public void Diagnose_SlowQueryAndALockInTheLog_BlamesTheLockUnlessItLogsErrors(string logging, string kind)
    {
        var run = new ImaginedRun
        {
            Stacks = [new(ThreadActivity.Locked, Sink.Name, "Monitor.Enter", 20) { IsOfLibrary = true }],
            Paths =
            [
                new([new(logging, Package: "EF"), Logger, Sink, ProfileFrame.LockWait], Spent.Blocked, 20),
                new([Logger, Sink, new("ConsolePal.Write", Package: "System.Console")], Spent.Ran, 1),
            ],
        };

        var causes = run.Slow(Query, 0.4).Slow(After, 1).With((Signal.LockWait, 20), (Signal.Threads, 22)).Diagnose().Causes;

        Assert.Equal(kind, causes[0].Kind);
        Assert.Equal(kind == "lock", causes.Any(cause => cause.Text.Contains("holder was in ConsolePal.Write", StringComparison.Ordinal)));
    }

    [Fact]
    public void Diagnose_FullMachine_AlsoSaysWhereTheServiceRan()
    {
        var run = new ImaginedRun { Paths = [new([new("Renderer.RenderBatch", Package: "Components")], Spent.Ran, 1)] };

        var cause = Assert.Single(run.Slow(Before, 0.5).OnFullMachine(waiting: 3).Diagnose().Causes);

        Assert.Equal("machine", cause.Kind);
        Assert.EndsWith("100% was rendering, in Renderer.RenderBatch (Components).", cause.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Diagnose_HealthyRun_HasAProfileWithTheTimeOfEachRequest()
    {
        var diagnosis = new ImaginedRun { Paths = [new([Save], Spent.Ran, 0.1)], HasIntervals = true }.Diagnose();

        var profile = Assert.Single(diagnosis.Profiles!);
        Assert.Empty(diagnosis.Causes);
        Assert.Equal(("request", 6), (profile.Per, profile.Count));
        Assert.Equal(0.1 * 1000 / Rate, Assert.Single(profile.Calls).Ran, 1e-3);
    }
}
