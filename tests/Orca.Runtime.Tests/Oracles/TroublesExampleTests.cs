using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Examples of laws 7 and 19, on the real engine in simulated time.</summary>
public sealed class TroublesExampleTests
{
    private static readonly Link Near = new(0.001);
    private static readonly Link Refused = new(0.001, Trouble.Refused);
    private static readonly Link NoPorts = new(0.001, Trouble.NoPorts) { Delay = 1.6 };
    private static readonly Get Home = new("/home", Handling.Ensure);

    [Fact]
    public void Threshold_QuickFailuresHideADroneWithoutPorts_DoesNotPass()
    {
        var report = Run(Load.Users(3).For(seconds: 10), new("shop", "GET /home", "p95", "< 1500ms"), new(), Near, NoPorts, Refused);

        Assert.Equal((Verdict.Invalid, "generator-limit"), (report.Verdict, report.Sentence.Code));
    }

    [Theory]
    [InlineData("", Verdict.Invalid)]
    [InlineData("*", Verdict.Failed)]
    public void Errors_OfTwoTroubles_AreInDoubtTogetherButNotThoseOfTheTarget(string failing, Verdict verdict)
    {
        var target = new TargetKind { Failing = failing, FailsEvery = 7 };

        var report = Run(Load.Rate(12).For(seconds: 10), new("shop", null, "errors", "< 1%"), target, Near, NoPorts, Refused);

        Assert.Equal(verdict, report.Verdict);
    }

    [Fact]
    public void Threshold_TimeoutsInsideASwampedDrone_IsUndecided()
    {
        var swamped = new Link(0.001, Trouble.NoCpu) { Delay = 6 };

        var report = Run(Load.Rate(8).For(seconds: 10), new("shop", null, "errors", "< 1%"), new(), Near, swamped);

        Assert.Equal((Verdict.Invalid, true), (report.Verdict, report.Thresholds[0].Undecided));
        Assert.All(report.Reasons, reason => Assert.Equal("drones-late", reason.Because));
    }

    [Fact]
    public void Threshold_OfASlowTargetInARunThatEndsBeforeTheTrouble_Fails()
    {
        var report = new OracleRun(new([new("shop", [Load.Rate(12).For(seconds: 10)], [Home])], new() { Latency = 1.6 })
        {
            Drones = 3,
            Links = [Near, Near, new(0.001, Trouble.NoFiles) { At = 5 }],
            Limits = [new("shop", "GET /home", "p95", "< 1500ms", Aborts: true)],
        }).Run();

        Assert.Equal((Verdict.Failed, TimeSpan.FromSeconds(2)), (report.Verdict, report.RunTime));
    }

    [Fact]
    public void Threshold_OfABusyDroneInARunThatEndsAfterASecond_IsUndecided()
    {
        var report = new OracleRun(new([new("shop", [Load.Rate(12).For(seconds: 10)], [Home])], new())
        {
            Drones = 3,
            Links = [Near, Refused, new(0.001, Trouble.NoCpu) { Delay = 0.3 }],
            Limits = [new("shop", null, "errors", "< 1%", Aborts: true), new("shop", "GET /home", "p99", "< 200ms")],
        }).Run();

        Assert.Equal((Verdict.Invalid, TimeSpan.FromSeconds(1), true), (report.Verdict, report.RunTime, report.Thresholds[1].Undecided));
    }

    [Fact]
    public void UserTime_OfALateDroneBesideABusyOne_IsMissing()
    {
        var late = new Link(0.001, Trouble.Late) { At = 3 };
        var busy = new Link(0.001, Trouble.NoCpu) { Delay = 1.6 };

        var report = Run(Load.Users(3).For(seconds: 10), new("shop", null, "errors", "< 1%"), new() { Latency = 0.15 }, Near, late, busy);

        Assert.Equal(Verdict.Invalid, report.Verdict);
        Assert.Contains(report.Reasons, reason => reason.Code == "user-time-missing");
    }

    [Fact]
    public void Starts_AFewFailBesideABusyDrone_FailNoRun()
    {
        Script shop = new("shop", [Load.RampUsers(0, 4).For(seconds: 2), Load.Users(4).For(seconds: 10)], [Home]) { LogsIn = true };
        var target = new TargetKind { Latency = 0.3, Failing = "/login", FailsTo = 1.2 };

        var report = new OracleRun(new([shop], target) { Drones = 2, Links = [Near, new(0.001, Trouble.NoCpu) { Delay = 0.4 }] }).Run();

        Assert.Equal((Verdict.Passed, true), (report.Verdict, report.Sentence.IsWarning));
    }

    [Fact]
    public void Stuck_OnADroneThatGotAnErrorJustBeforeItWasCutOff_IsUndecided()
    {
        var cutOff = new Link(0.001, Trouble.CutOff) { At = 2 };
        var target = new TargetKind { Failing = "*", FailsEvery = 2 };

        var report = Run(Load.Users(3).For(seconds: 10), new("shop", null, "errors", "< 60%"), target, Near, cutOff, Near);

        Assert.Equal((Verdict.Invalid, "drone-lost"), (report.Verdict, Assert.Single(report.Reasons).Code));
    }

    [Theory]
    [InlineData(0.4, 10)]
    [InlineData(0.4, 30)]
    [InlineData(1.6, 10)]
    public void Sentence_TooFewUsersThatThinkOnAnOverloadedMachine_BlamesTheTest(double delay, int seconds)
    {
        Script shop = new("shop", [Load.Rate(5).For(seconds: seconds)], [Home, new Think(3, 3)]) { MaxUsers = 4 };
        var busy = new Link(0.001, Trouble.NoCpu) { Delay = delay };

        var report = new OracleRun(new([shop], new() { Latency = 0.45 }) { Links = [busy] }).Run();

        Assert.StartsWith("The test has too few users for its think time", report.Sentence.Text, StringComparison.Ordinal);
        Assert.Equal((Verdict.Invalid, "raise-max-users"), (report.Verdict, report.Sentence.AdviceCode));
    }

    private static RunReport Run(LoadStage load, Limit limit, TargetKind target, params Link[] links) =>
        new OracleRun(new([new("shop", [load], [Home, new Think(0.1, 0.1)])], target)
        {
            Drones = links.Length,
            Links = [.. links],
            Limits = [limit],
            Timeout = 5,
        }).Run();
}
