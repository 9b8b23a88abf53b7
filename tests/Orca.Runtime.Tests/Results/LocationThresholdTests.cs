using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

/// <summary>Thresholds on one location, with real engines in simulated time. Three drones in eu and one in asia share 40/s.</summary>
public sealed class LocationThresholdTests
{
    private static readonly Script Shop =
        new("shop", [Load.Rate(40).For(seconds: 20)], [new InStep("home") { Parts = [new Get("/home", Handling.Ensure)] }]);

    private static readonly Link Near = new(0.01) { Location = "eu" };
    private static readonly Link Far = new(0.25) { Location = "asia" };
    private static readonly Link FailingNear = Near with { Trouble = Trouble.FailingReplica };
    private static readonly Link FailingFar = Far with { Trouble = Trouble.FailingReplica };

    [Theory]
    [InlineData("p95 < 200ms in eu", true, 20)]
    [InlineData("p95 < 200ms in asia", false, 260)]
    [InlineData("shop/home mean < 200ms  IN 'eu' ", true, 20)]
    [InlineData("shop/'GET /home' p99 < 200ms in asia", false, 260)]
    [InlineData("shop rate > 29/s in eu", true, 30)]
    [InlineData("shop rate > 29/s in asia", false, 10)]
    [InlineData("count == 200 in asia", true, 200)]
    [InlineData("dropped < 1% in asia", true, 0)]
    [Trait("Duration", "Slow")]
    public void Judge_TwoLocations_ReadsOnlyItsOwn(string threshold, bool holds, double value)
    {
        var report = Run(With(Near, Far), threshold);

        Assert.Equal(holds ? Verdict.Passed : Verdict.Failed, report.Verdict);
        Assert.Equal(value, report.Thresholds[0].Value!.Value, 0.03 * value);
    }

    [Theory]
    [InlineData("count == 100 during stage 2 in asia")]
    [InlineData("count == 150 in eu during stage 1")]
    [InlineData("max < 100ms in eu during stage 2")]
    public void Judge_StageOfALocation_ReadsOnlyThat(string threshold)
    {
        var stages = With(Near, Far)
            .With(script => script with { Load = [Load.Rate(20).For(seconds: 10), Load.Rate(40).For(seconds: 10)] });

        Assert.Equal(Verdict.Passed, Run(stages, threshold).Verdict);
    }

    [Fact]
    public void Judge_ClosedLoadWithUnevenUsers_FailsTheTargetAndNotTheDrones()
    {
        var closed = With(Near, Far).With(script => script with { Load = [Load.Users(5).For(seconds: 10)] });

        var result = Run(closed, "rate > 4/s in asia").Thresholds[0];

        Assert.Equal((false, false), (result.Passed, result.Undecided));
    }

    [Fact]
    public void Judge_FarLocationBreaksItsLimit_NamesTheLocationAndItsDistance()
    {
        var report = Run(With(Far with { Location = "us" }, Far), "p95 < 200ms in asia");

        var reason = Assert.Single(report.Reasons);
        Assert.Equal(reason.Text, report.Sentence.Text);
        Assert.Matches(@"^p95 in asia was 2\d\d ms\. It must be less than 200 ms\.$", reason.Text);
        Assert.Equal(("allow-for-distance", "d3"), (reason.AdviceCode, Assert.Single(reason.Drones)));
    }

    [Theory]
    [InlineData("p95 < 15ms in eu")]
    [InlineData("rate > 35/s in eu")]
    [InlineData("p95 < 15ms in asia")]
    public void Judge_LimitThatHealthyDronesBreakToo_BlamesNoDrone(string threshold)
    {
        var report = Run(With(Near, FailingFar), threshold);

        var reason = report.Reasons.Single(one => one.Threshold == threshold);
        Assert.Equal((Verdict.Failed, 0), (reason.Verdict, reason.Drones.Length));
    }

    [Theory]
    [InlineData("errors < 1% in eu", "d0")]
    [InlineData("errors < 1% in asia", "d3")]
    public void Judge_DroneThatNeverConnects_LeavesOnlyItsLocationUndecided(string threshold, string drone)
    {
        var refused = drone == "d0"
            ? With(Near with { Trouble = Trouble.Refused }, Far)
            : With(Near, Far with { Trouble = Trouble.Refused });

        var report = Run(refused, threshold, $"errors < 1% in {(drone == "d0" ? "asia" : "eu")}");

        Assert.Equal((Verdict.Invalid, true, true), (report.Verdict, report.Thresholds[0].Undecided, report.Thresholds[1].Passed));
        Assert.Equal([drone], report.Reasons.Single(one => one.Threshold == threshold).Drones);
    }

    [Fact]
    public void Judge_LocationLosesItsDrone_OnlyItsRateIsUndecided()
    {
        var report = Run(With(Near, Far with { Trouble = Trouble.Stopped, At = 5 }), "rate > 9/s in asia", "p99 < 200ms in eu");

        Assert.Equal((true, true), (report.Thresholds[0].Undecided, report.Thresholds[1].Passed));
    }

    [Theory]
    [InlineData("errors <= 100% in asia")]
    [InlineData("shop/home errors <= 100% in asia")]
    [InlineData("http.errors <= 100% in asia")]
    [InlineData("shop/'GET /home' errors <= 100% in asia")]
    [Trait("Duration", "Slow")]
    public void Judge_LimitOnFailures_ExcusesOnlyItsLocation(string threshold)
    {
        var (own, other, both) = (With(Near, FailingFar), With(FailingNear, Far), With(FailingNear, FailingFar));

        Assert.Equal(
            [Verdict.Passed, Verdict.Failed, Verdict.Failed], new[] { own, other, both }.Select(drawn => Run(drawn, threshold).Verdict));
    }

    [Theory]
    [InlineData("stuck <= 100% in asia", false)]
    [InlineData("stuck <= 100% in eu", true)]
    public void Judge_LimitOnStuckUsers_ExcusesOnlyItsLocation(string threshold, bool fails)
    {
        var report = Run(With(Near, Far with { Trouble = Trouble.HangingReplica }) with { Grace = 15, Timeout = 600 }, threshold);

        Assert.Equal(fails, report.Reasons.Any(reason => reason.Code == "stuck-users"));
    }

    [Theory]
    [InlineData("checks > 0% in asia", true)]
    [InlineData("checks > 0%", false)]
    public void Judge_LimitOnChecks_LeavesTheWarningOfOtherLocations(string threshold, bool warns)
    {
        var checking = With(Near, Far).With(script => script with { Acts = [.. script.Acts, new Check("a", true), new Check("b", false)] });

        Assert.Equal(warns, Run(checking, threshold).Remarks.Any(remark => remark.Code == "checks-failed"));
    }

    [Theory]
    [InlineData("p95 < 200ms in asia", true)]
    [InlineData("p95 < 200ms in eu", false)]
    [InlineData("rate > 29/s in eu", false)]
    [InlineData("rate > 29/s in asia", true)]
    [InlineData("p95 < 200ms in mars", true)]
    public void Judge_Aborting_EndsTheRunOnlyForItsLocation(string threshold, bool ends)
    {
        var run = new OracleRun(With(Near, Far));

        var report = run.Run(run.Plan with { Thresholds = [Thresholds.Parse(threshold)[0] with { Abort = true }] });

        Assert.Equal(
            (ends, ends, ends), (report.RunTime.TotalSeconds < 10, report.Thresholds[0].EndedRun, report.Verdict == Verdict.Failed));
    }

    [Fact]
    public void Judge_NoDroneInTheLocation_FailsWithTheNearestName()
    {
        var report = Run(With(Near, Far), "errors < 1% in aisa");

        var reason = Assert.Single(report.Reasons);
        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal("No drone of this run has the location 'aisa'. Did you mean 'asia'?", reason.Text);
        Assert.Equal(TimeSpan.FromSeconds(1), report.Thresholds[0].FirstFailedAt);
    }

    [Fact]
    public void Judge_LocationWithoutSamples_Fails()
    {
        var report = Run(With(Near, Far).With(script => script with { Load = [Load.Users(1).For(seconds: 5)] }), "errors < 1% in asia");

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.StartsWith("'swarm' in asia never occurred", report.Thresholds[0].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_LocationThatThePlanLacks_NamesTheNearest()
    {
        const string Plan = """
            { "locations": { "eu": "70%", "asia": "30%" }, "thresholds": [ "p95 < 1s in asia", "p95 < 1s in Asia" ],
              "scenarios": { "shop": { "load": [ { "rate": 10, "for": "5s" } ] } } }
            """;

        var problem = Assert.Single(PlanFile.Read([new("orca.json", Plan)], new()).Problems);

        Assert.Contains("names the location 'Asia', which the plan doesn't have", problem.What, StringComparison.Ordinal);
        Assert.Equal("Did you mean 'asia'?", problem.Advice);
    }

    [Fact]
    public void ForDrones_ThresholdsOnLocations_ReachOnlyTheirOwnDrones()
    {
        var plan = FakeRun.Plan() with { Thresholds = Thresholds.Parse("errors < 1", "errors < 2 in eu", "errors < 3 in asia") };

        RunPlan[] plans = [plan.ForDroneIn(null), plan.ForDroneIn("asia")];

        Assert.Equal([[1], [1, 3]], plans.Select(one => one.Thresholds.Select(threshold => (int)threshold.Value).ToArray()));
    }

    [Theory]
    [InlineData("p95 < 1s in", "found 'in'.")]
    [InlineData("p95 < 1s in ''", "found 'in '''.")]
    [InlineData("p95 < 1s in west europe", "found 'in west europe'.")]
    [InlineData("p95 < 1s in eu in asia", "found 'in eu in asia'.")]
    [InlineData("p95 < 1s in 'eu", "found 'in 'eu'.")]
    public void Parse_NotOneLocation_SaysHowToWriteIt(string text, string found) => Assert.EndsWith(
        $"expected 'in' and one location, {found}", Assert.Single(ThresholdText.Parse(text).Problems).What, StringComparison.Ordinal);

    [Fact]
    [Trait("Duration", "Slow")]
    public void Parse_AnyName_ComesBackWithItsStageAndLimit()
    {
        var random = new Random(7);
        string[] parts = ["eu", "in", " ", "during", "stage", "2", "'", "<", "=", "/", "%", "ü", "\"", ","];
        for (var i = 0; i < 5_000; i++)
        {
            var name = string.Concat(Enumerable.Range(0, random.Next(1, 8)).Select(_ => parts[random.Next(parts.Length)]));
            var isBare = !name.AsSpan().ContainsAny(' ', '\'') && random.Next(2) == 0;
            var place = $"in {(isBare ? name : $"'{name.Replace("'", "''", StringComparison.Ordinal)}'")}";
            var scope = new[] { place, $"{place} during stage 3", $"during stage 3 {place}" }[i % 3];

            Assert.True(ThresholdText.Parse($"shop p95 < 1 s {scope}").TryGet(out var read, out _), scope);
            Assert.Equal((name, i % 3 == 0 ? null : 3, 1000), (read.Location, read.Stage, read.Value));
            Assert.Equal($"shop p95 {scope}", new ThresholdResult { Text = read.Text, Passed = true }.Subject);
        }
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Parse_AnyWordsAfterTheLimit_NeverDropsThem()
    {
        var random = new Random(8);
        string[] words = ["in", "in", "eu", "during", "stage", "during stage 2", "2", "'", "<", "s"];
        var tails = Enumerable.Range(0, 10_000)
            .Select(_ => string.Join(' ', Enumerable.Range(0, random.Next(1, 5)).Select(_ => words[random.Next(words.Length)])));
        foreach (var tail in tails.Distinct())
        {
            var expected = tail.Split(' ') switch
            {
                ["in", not "'" and var name] => $"/{name}",
                ["in", not "'" and var name, .. var rest] when FindStage(rest) is { } stage => $"{stage}/{name}",
                [.. var rest, "in", not "'" and var name] when FindStage(rest) is { } stage => $"{stage}/{name}",
                var all when FindStage(all) is { } stage => $"{stage}/",
                _ => "rejected",
            };

            var isRead = ThresholdText.Parse($"count < 1 {tail}").TryGet(out var read, out _);
            var found = isRead ? $"{read!.Stage}{read.StageName}/{read.Location}" : "rejected";

            // Two quotes make a name of the words between them.
            Assert.True(found == expected || tail.Count(c => c == '\'') > 1, $"{tail}: {found}");
        }

        static string? FindStage(string[] some) => some switch
        {
            ["during", "stage", "2"] => "2",
            ["during", .. [] or ["stage"], "eu" or "s"] => some[^1],
            _ => null,
        };
    }

    private static Case With(Link first, Link last) =>
        new([Shop], new() { Latency = 0.01 }) { Drones = 4, Links = [first, Near, Near, last] };

    private static RunReport Run(Case drawn, params string[] thresholds)
    {
        var run = new OracleRun(drawn);
        return run.Run(run.Plan with { Thresholds = Thresholds.Parse(thresholds) });
    }
}
