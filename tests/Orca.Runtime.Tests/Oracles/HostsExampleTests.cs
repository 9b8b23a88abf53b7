using Orca.Outputs.Views;
using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Examples of laws 16 and 17 with their sentences, on the real engine in simulated time.</summary>
public sealed class HostsExampleTests
{
    private static readonly Link Near = new(0.001);
    private static readonly Limit Errors = new("shop", null, "errors", "< 1%");
    private static readonly Limit Time = new("shop", null, "p95", "< 200ms");

    [Theory]
    [InlineData(nameof(Trouble.Refused), Verdict.Invalid, "check-drone-network",
        "'shop errors < 1%' is undecided: it was 33.3%. All 40 failures were on drone d2, which never connected")]
    [InlineData(nameof(Trouble.Firewall), Verdict.Invalid, "check-drone-network",
        "'shop errors < 1%' is undecided: it was 33.3%. All 40 failures were on drone d2, which never connected")]
    [InlineData(nameof(Trouble.FailingReplica), Verdict.Failed, "check-drone",
        "All 40 failures of GET /home were on drone d2. The other 2 drones had none. GET /home returned 500")]
    [InlineData(nameof(Trouble.HangingReplica), Verdict.Failed, "check-drone-link", "All 40 slow requests to GET /home were on drone d2")]
    [InlineData(nameof(Trouble.Narrow), Verdict.Failed, "check-drone-link", "All 40 slow requests to GET /home were on drone d2")]
    [InlineData(nameof(Trouble.CutOff), Verdict.Invalid, "check-lost-drone",
        "'shop errors < 1%' is undecided: it was 16.7%. Orca lost drone d2 after 2s. The failures there from then on may be those of its")]
    [InlineData(nameof(Trouble.Stopped), Verdict.Passed, null, "The threshold 'shop errors < 1%' passed at 12/s")]
    public void Sentence_OneOfThreeDronesHasTrouble_NamesIt(string trouble, Verdict verdict, string? advice, string start)
    {
        var report = Run(Shop(Near, Near, new(0.001, Enum.Parse<Trouble>(trouble)) { At = 3 }) with { Limits = [Errors] });

        Assert.StartsWith(start, $"{report.Sentence}", StringComparison.Ordinal);
        Assert.Equal((verdict, advice), (report.Verdict, report.Sentence.AdviceCode));
    }

    [Fact]
    public void Verdict_RequestsOfACutOffDroneHangUntilItIsReplaced_IsInvalid()
    {
        var report = Run(Shop(Near, Near, new(0.001, Trouble.CutOff) { At = 3 }) with { Timeout = 60, Limits = [Errors] });

        Assert.Equal((Verdict.Invalid, "check-lost-drone"), (report.Verdict, report.Sentence.AdviceCode));
        Assert.Contains("requests may never have reached it", $"{report.Sentence}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(6, Verdict.Invalid, "drone-behind")]
    [InlineData(60, Verdict.Passed, null)]
    public void Verdict_ArrivalsWaitInTheNarrowLinkOfOneDrone_IsInvalidUnlessTheyFinish(int grace, Verdict verdict, string? reason)
    {
        var shop = Shop(Near, Near, new(0.001, Trouble.Narrow) { At = 2 })
            .With(script => script with { LogsIn = true, Load = [Load.Rate(9).For(seconds: 14)] });

        var report = Run(shop with { Grace = grace, Timeout = 90, Limits = [] });

        Assert.Equal((verdict, reason), (report.Verdict, report.Reasons.SingleOrDefault()?.Code));
        Assert.All(report.Reasons, one => Assert.Equal(["d2"], one.Drones));
    }

    [Fact]
    public void Verdict_TheGraceCutsArrivalsAlikeOnASlowDroneAndTheOthers_Passes()
    {
        var shop = Shop(Near, Near, new(0.001) { Delay = 0.12 }).With(script => script with
        {
            Load = [Load.Rate(45).For(seconds: 10)],
            Acts = [new Get("/home", Handling.Ensure), new Get("/export", Handling.Ensure)],
        });

        var report = Run(shop with { Target = new() { SlowPath = "/export", OutlierEvery = 1, Outlier = 3 }, Grace = 2 });

        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.Superset(new HashSet<string?> { "drone-slow", "grace-cut" }, report.Remarks.Select(remark => remark.Code).ToHashSet());
    }

    [Theory]
    [InlineData("< 50ms", Verdict.Invalid)]
    [InlineData("< 500ms", Verdict.Passed)]
    public void Threshold_UsersWaitForAThreadOutsideTheirRequests_MustHoldWithThatWait(string limit, Verdict verdict)
    {
        var shop = Shop(new Link(0.001, Trouble.NoCpu) { Delay = 0.1 })
            .With(script => script with { Load = [Load.Users(3).For(seconds: 10)] });

        Assert.Equal(verdict, Run(shop with { Limits = [new("shop", null, "http.p99", limit)] }).Verdict);
    }

    [Theory]
    [InlineData("max", "< 400ms", Verdict.Failed)]
    [InlineData("mean", "< 40ms", Verdict.Failed)]
    [InlineData("mean", "< 100ms", Verdict.Passed)]
    public void Threshold_OneRequestHangsPastTheGrace_CountsItAlsoOnADroneWithSmallDelays(string statistic, string limit, Verdict verdict)
    {
        var shop = Shop(new Link(0.001, Trouble.NoCpu) { Delay = 0.005 })
            .With(script => script with { Load = [Load.Rate(20).For(seconds: 6)] });
        var run = new OracleRun(shop with
        {
            Target = new() { OutlierEvery = 101, Outlier = 100 },
            Limits = [new("shop", null, statistic, limit)],
            Grace = 5,
            Timeout = 30,
        });

        // A raised bound leaves the simulated drone's full CPU out of the verdict.
        Assert.Equal(verdict, run.Run(run.Plan with { Limits = new() { Lateness = TimeSpan.FromMilliseconds(3) } }).Verdict);
    }

    [Theory]
    [InlineData("count", "> 6", Verdict.Failed)]
    [InlineData("rate", "> 600/s", Verdict.Invalid)]
    public void Threshold_ABusyDroneHasDoneAllIterations_DoubtsTheirRateButNotTheirCount(string statistic, string limit, Verdict verdict)
    {
        var shop = Shop(new Link(0.001, Trouble.NoCpu) { Delay = 0.1 })
            .With(script => script with { Load = [Load.Iterations(6, users: 1).For(seconds: 10)] });

        Assert.Equal(verdict, Run(shop with { Limits = [new("shop", null, statistic, limit)] }).Verdict);
    }

    [Fact]
    public void Threshold_OnlyAFarDroneBreaksIt_FailsAndNamesTheDistance()
    {
        var report = Run(Shop(Near, Near, Near, Near, new(0.25)) with { Limits = [Time] });

        Assert.Equal((Verdict.Failed, "drone-far", "allow-for-distance"),
            (report.Verdict, report.Sentence.Code, report.Sentence.AdviceCode));
        Assert.Equal("Drone d4 is 250 ms from the target, and the nearest one 1 ms. Each request of a drone takes at least that long.",
            report.Sentence.Text);
        Assert.Null(report.Diagnosis);
    }

    [Fact]
    public void Outliers_OfTheTargetBesideAFarDrone_AreStillFound()
    {
        var report = Run(Shop(Near, Near, new(0.08)) with { Target = new() { OutlierEvery = 11, Outlier = 2.5 } });

        Assert.Equal("outliers", report.Diagnosis?.First?.Kind);
    }

    [Fact]
    public void Threshold_QuickFailuresOfADroneHideASlowTarget_DoesNotPass()
    {
        var shop = Shop(Near, Near, new(0.001, Trouble.Refused)).With(script => script with { Load = [Load.Users(3).For(seconds: 10)] });

        var report = Run(shop with { Target = new() { Latency = 3 }, Limits = [Time] });

        Assert.Equal((Verdict.Invalid, "drone-unreachable"), (report.Verdict, report.Sentence.Code));
    }

    [Fact]
    public void Failures_OfAllRequestsThatGotThrough_BelongToNoDrone()
    {
        var report = Run(Shop(Near, Near, new(0.001, Trouble.Firewall)) with { Target = new() { Failing = "*" } });

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.DoesNotContain(report.Reasons.Concat(report.Remarks), finding => finding.Code == "drone-failures");
    }

    [Fact]
    public void Failures_OfTheTargetBesideADroneThatNeverConnected_StillFailTheRun()
    {
        var report = Run(Shop(Near, Near, new(0.001, Trouble.Refused)) with { Target = new() { Failing = "*", FailsEvery = 7 } });

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Contains("on drone d2, which never connected", $"{report.Sentence}");
    }

    [Theory]
    [InlineData(nameof(Trouble.Refused), 7, "check-drone-network")]
    [InlineData(nameof(Trouble.Firewall), 7, "check-drone-network")]
    [InlineData(nameof(Trouble.Refused), 1, "check-log")]
    public void Advice_TargetFailsBesideADroneThatNeverConnected_FitsTheMostFrequentError(string trouble, int every, string advice)
    {
        TargetKind target = new() { Failing = "*", FailsEvery = every };
        var shop = Shop(Near, Near, new(0.001, Enum.Parse<Trouble>(trouble))) with { Target = target };

        RunReport[] reports = [Run(shop), Run(shop with { Limits = [Errors] })];

        Assert.All(reports, report => Assert.Equal((Verdict.Failed, advice), (report.Verdict, report.Sentence.AdviceCode)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Advice_EveryTenthRequestHitsTheSameDrone_SaysThatTheTargetMayBeTheCause(bool fails)
    {
        TargetKind target = fails ? new() { Failing = "*", FailsEvery = 10 } : new() { OutlierEvery = 10, Outlier = 0.8 };

        var periodic = Run(Shop(Near, Near) with { Target = target, Limits = [Errors, Time] });
        var ofOneDrone = Run(Shop(Near, new(0.001, fails ? Trouble.FailingReplica : Trouble.Narrow)) with { Limits = [Errors, Time] });

        Assert.Matches("^All 8 .* were on drone d.*A periodic fault of the target", $"{periodic.Sentence}");
        Assert.DoesNotContain("periodic", $"{ofOneDrone.Sentence}", StringComparison.Ordinal);
    }

    [Fact]
    public void Failures_WhileOnlyOneDroneHasUsers_AreNotItsTrouble()
    {
        Script ramp = new("shop", [Load.Users(1).For(seconds: 5), Load.Users(2).For(seconds: 5)], [new Get("/home", Handling.Ignore)]);

        var report = Run(Shop(Near, Near) with { Scripts = [ramp], Target = new() { Failing = "*", FailsTo = 3 } });

        Assert.Equal((Verdict.Failed, "iterations-failed"), (report.Verdict, report.Sentence.Code));
        Assert.DoesNotContain(report.Remarks, remark => !remark.Drones.IsEmpty);
    }

    [Fact]
    public void Target_IsLocalhostOfOtherMachines_SaysWhoseItIs()
    {
        var run = new OracleRun(Shop(new(0, Trouble.Refused), Near));

        var report = run.Run(run.Plan with { Target = new("http://localhost:5000/") });

        Assert.Equal("On each drone, localhost is its own machine, and drone d0 runs on 'host0'. "
            + "Use --target with an address that the drones can reach.", report.Sentence.Advice);
    }

    [Fact]
    public void Figures_OfEachDrone_ShowItsDistanceAndItsErrors()
    {
        var report = Run(Shop(Near, new(0.08), new(0.25, Trouble.FailingReplica)));

        Assert.Equal([21, 100, 270], report.Drones.Select(drone => Math.Round(drone.Response!.Mean)));
        Assert.Equal([(40, 0, 1), (40, 0, 80), (40, 40, 250)],
            report.Drones.Select(one => (one.Requests, one.FailedRequests, one.ConnectTime)));
        Assert.Equal("d2", Assert.Single(report.Scenarios[0].Measured.Errors).Drone);
        Assert.Equal(3, DroneTables.Times(report).Select(ShownIn.Console).Rows.Length);
    }

    [Fact]
    public void Table_MoreRequestsFailThanIterations_ShowsTheFailedRequests()
    {
        var run = Shop(Near, Near)
            .With(script => script with { Acts = [new Get("/home", Handling.Ignore), new Get("/pay", Handling.Ignore)] });

        var table = DroneTables.Times(Run(run with { Target = new() { Failing = "*", Status = 401 } })).Select(ShownIn.Console);

        Assert.Contains(table.Columns, column => column.Name == "failed requests");
    }

    [Fact]
    public void Tables_OfAThousandDrones_ShowTheMostUnusual()
    {
        var report = Run(Shop(Near, Near));
        var drones = Enumerable.Range(0, 1_000).Select(i => report.Drones[0] with { Id = $"d{i}" }).ToArray();
        drones[500] = drones[500] with { Response = drones[500].Response! with { P95 = 900 } };
        drones[700] = drones[700] with { Lost = true };

        var table = DroneTables.Times(report with { Drones = [.. drones] }).Select(ShownIn.Page);

        Assert.Equal(["d700 (lost)", "d500"], table.Rows.Take(2).Select(row => row.Cells[0]!.Text));
        Assert.Equal(30, table.Rows.Length);
        Assert.Contains(table.Notes, note =>
            note.Text!.StartsWith("These are the most unusual of 1,000 drones.", StringComparison.Ordinal));
    }

    [Fact]
    public void Remarks_NarrowLinkBesideOutliersOfAllDrones_NameItsDrone()
    {
        var run = Shop(Near, Near, new(0.001, Trouble.Narrow)) with { Target = new() { OutlierEvery = 4, Outlier = 0.4 }, Timeout = 30 };

        var slow = Assert.Single(Run(run).Remarks, remark => remark.Code == "drone-slow");

        Assert.Contains("on drone d2", slow.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Remarks_AllDronesFailAndOneSooner_CallNoDroneSlow()
    {
        var run = Shop(Near, new(0.001, Trouble.FailingReplica), new(0.25)) with { Target = new() { Latency = 0.15, Failing = "*" } };

        var report = Run(run);

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.DoesNotContain(report.Reasons.Concat(report.Remarks), finding => finding.Code == "drone-slow");
    }

    [Fact]
    public void Reasons_TearDownThrowsOnADroneThatNeverConnected_NameBoth()
    {
        var run = Shop(Near, Near, new(0.001, Trouble.Refused)).With(script => script with { TearDown = Hook.Throws });

        var report = Run(run);

        Assert.Equal(Verdict.Invalid, report.Verdict);
        Assert.Equal(["drone-unreachable", "teardown-failed"], report.Reasons.Select(reason => reason.Code));
    }

    [Fact]
    public void Reasons_TearDownThrowsBesideADroneThatNeverConnected_NameTheirOwnDrones()
    {
        var run = Shop(new(0.001, Trouble.Refused), Near, Near).With(script => script with { TearDown = Hook.Throws });

        var drones = Run(run).Reasons.ToDictionary(reason => reason.Code!, reason => reason.Drones);

        Assert.NotEqual(Assert.Single(drones["drone-unreachable"]), Assert.Single(drones["teardown-failed"]));
    }

    private static Case Shop(params Link[] links) =>
        new([new("shop", [Load.Rate(4 * links.Length).For(seconds: 10)], [new Get("/home", Handling.Ensure)])], new())
        {
            Drones = links.Length,
            Links = [.. links],
            Timeout = 5,
        };

    private static RunReport Run(Case run) => new OracleRun(run).Run();
}
