using System.Text.Json.Nodes;
using Orca.Hosting.HttpFiles;
using Orca.Hosting.Sources;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using static Orca.TestKit.NightlyRuns;

namespace Orca.Tests.Tool;

public sealed class HistoryCommandTests : IDisposable
{
    private static readonly RunSetup Setup = new() { OrcaVersion = "2.7.0", Drones = 1, Processors = 2, Requests = "first" };

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(16, ExitCode.Invalid, "Too few runs to find a change: 7 valid runs of main. Orca needs 8 for that, and 10 to pass a check.")]
    [InlineData(18, ExitCode.Invalid, "has too few runs: a pass needs 10.")]
    [InlineData(19, ExitCode.Passed, "No lasting change in 10 valid runs of main.")]
    [InlineData(20, ExitCode.Failed, "FAILED: shop/step 03 became slower within the last 5 runs.")]
    [InlineData(22, ExitCode.Failed, "ms, between commits c0de0017 and c0de0018.")]
    [InlineData(23, ExitCode.Passed, "shop/step 03 became slower on Mar 18: p50 3")]
    public async Task Check_NightByNight_FailsOnlyWhileTheChangeIsRecent(int last, int exitCode, string text)
    {
        Write(10, last);

        await AssertAsync(exitCode, text, Name, "--check");
        await AssertAsync(ExitCode.Passed, "nightly (https://shop.test)");
    }

    [Theory]
    [InlineData(24, ExitCode.Failed)]
    [InlineData(26, ExitCode.Passed)]
    public async Task Check_StepOfEveryThirdNight_FailsWhenTheChangeIsFound(int last, int exitCode)
    {
        Write(10, last);
        Write(19, 20, run => run with { Scenarios = [] });
        Write(22, 23, run => run with { Scenarios = [] });

        await AssertAsync(exitCode, "became slower on Mar 18", "--check");
        await AssertAsync(ExitCode.Passed, $"\"runsSince\": {last - 17}", "--json");
    }

    [Fact]
    public async Task Json_ChangeWithOtherDronesAndVersions_HasOneChangeThatNamesThem()
    {
        Write(10, 17, run => run with { Setup = Setup, Packages = [new("a", "1.0.0", "")] });
        Write(18, 22, run => run with { Setup = Setup with { OrcaVersion = "2.8.0", Drones = 2 }, Packages = [new("a", "2.0.0", "")] });

        var change = Assert.Single((await ReadHistoriesAsync())[0]!["changes"]!.AsArray())!;

        Assert.Equal((GetCommit(17), GetCommit(18)), ($"{change["lastBefore"]!["commit"]}", $"{change["firstAfter"]!["commit"]}"));
        Assert.Equal(
            [SlowStep, "GET /page-3", "shop", "all scenarios"], change["metrics"]!.AsArray().Select(metric => $"{metric!["name"]}").Distinct());
        Assert.Equal(
            ["package 1.0.0 → 2.0.0", "1 drone with 2 CPUs → 2 drones with 2 CPUs", "Orca 2.7.0 → 2.8.0"],
            change["differences"]!.AsArray().GetValues<string>());
    }

    [Fact]
    public async Task Check_SlowRunsOfAnotherBranchOrInvalid_FindsNoChange()
    {
        Write(8, 17);
        Write(18, 28, run => run with { Tags = run.Tags.SetItem("branch", "idea") });
        await AssertAsync(ExitCode.Passed, "No lasting change in 10 valid runs of main.", "--check", "--branch", "main");
        await AssertAsync(ExitCode.Invalid, "left out 11 later runs with another branch", "--check");
        await AssertAsync(ExitCode.Passed, "No lasting change in 11 valid runs of idea.", "--check", "--branch", "idea");

        Write(29, 32, run => run with { Verdict = Verdict.Invalid });
        await AssertAsync(ExitCode.Invalid, "The latest run of nightly, night-32, can't be compared: invalid.", "--check");
    }

    [Theory]
    [InlineData(23, ExitCode.Passed, "Warning: The compared runs of nightly end with night-17.")]
    [InlineData(48, ExitCode.Invalid, "INCONCLUSIVE: The compared runs of nightly end with night-17.")]
    public async Task Check_RunsWithoutTheBranchFollow_IsUndecidedOnceANightIsOverdue(int hours, int exitCode, string text)
    {
        Write(8, 17);
        Write(17, 17, run => run with { RunId = "later", StartTime = run.StartTime!.Value.AddHours(hours), Tags = run.Tags.Clear() });

        await AssertAsync(exitCode, text, "--check");
    }

    [Theory]
    [InlineData(1, Verdict.Passed, ExitCode.Passed, "PASSED")]
    [InlineData(1, Verdict.Invalid, ExitCode.Invalid, "The latest run of a variant of nightly, night-14, can't be compared: invalid.")]
    [InlineData(9, Verdict.Passed, ExitCode.Invalid, "nightly (rate 10) has too few runs")]
    public async Task Check_VariantThatRunsFirst_MustBeJudgedToo(int firstNight, Verdict last, int exitCode, string text)
    {
        Write(firstNight, 13);
        Write(14, 14, run => run with { Verdict = last });
        Write(1, 14, run => run with { RunId = $"{run.RunId}b", StartTime = run.EndTime, Plan = CreatePlan(rate: 20) });

        await AssertAsync(exitCode, text, "--check");
    }

    [Fact]
    public async Task Check_PullRequestOnTheWeekendAfterTwoRunsEachNight_Passes()
    {
        foreach (var monday in (int[])[1, 8])
        {
            Write(monday, monday + 4);
            Write(monday, monday + 4, run => run with { RunId = $"{run.RunId}b", StartTime = run.EndTime });
        }

        Write(14, 14, run => run with { Tags = run.Tags.SetItem("branch", "idea") });

        await AssertAsync(ExitCode.Passed, "PASSED", "--check");
    }

    [Fact]
    public async Task Check_OneRunByHandWithAnotherRate_Passes()
    {
        Write(1, 14);
        Write(13, 13, run => run with { RunId = "by-hand", StartTime = run.EndTime, Plan = CreatePlan(rate: 20) });

        await AssertAsync(ExitCode.Passed, "PASSED", "--check");
    }

    [Fact]
    public async Task Check_RunsBeginToFailWithTheSameMetrics_Fails()
    {
        Write(1, 10);
        Write(11, 14, run => run with { Verdict = Verdict.Failed });

        await AssertAsync(ExitCode.Failed, "✗ The runs began to fail on Mar 11: failed runs 0% → 100%", "--check");
    }

    [Fact]
    public async Task Check_OneRunOfMasterFollowsThoseOfMain_SaysHowToChoose()
    {
        Write(10, 21);
        Write(22, 22, run => run with { Tags = run.Tags.SetItem("branch", "master") });

        await AssertAsync(ExitCode.Invalid, "Its runs of other branches don't count: choose one with --branch.", "--check");
    }

    [Fact]
    public async Task Check_SeveralTests_NamesEachThatFails()
    {
        Write(10, 21);
        Write(10, 21, run => run with { RunId = $"{run.RunId}b", Name = "weekly" });

        await AssertAsync(ExitCode.Failed, "shop/step 03 became slower in nightly", "--check");
        await AssertAsync(ExitCode.Failed, "shop/step 03 became slower in weekly", "--check");
    }

    [Fact]
    public async Task Check_AnotherVariantRanLast_FailsOnlyWhileBothRun()
    {
        Write(10, 21);
        Write(10, 21, Other);
        await AssertAsync(ExitCode.Failed, "nightly (rate 20)", "--check");

        Write(21, 21, run => Other(run) with { RunId = "retry", StartTime = run.EndTime.AddHours(6) });
        await AssertAsync(ExitCode.Failed, "FAILED: shop/step 03 became slower", "--check");

        Write(22, 23, Other);
        await AssertAsync(ExitCode.Passed, "nightly (rate 10) no longer runs", "--check");

        static RunReport Other(RunReport run) =>
            Make(1) with { RunId = $"{run.RunId}b", StartTime = run.EndTime, Plan = CreatePlan(rate: 20) };
    }

    [Theory]
    [InlineData(15, ExitCode.Invalid, "can't read 1 recent report")]
    [InlineData(2, ExitCode.Passed, "PASSED")]
    public async Task Check_DamagedReport_IsUndecidedIfItIsRecent(int night, int exitCode, string text)
    {
        Write(1, 15);
        var file = _folder.Write($"orca-reports/night-{night}/report.json", "{ \"sch");
        File.SetLastWriteTimeUtc(file, Make(night).EndTime.UtcDateTime);

        await AssertAsync(exitCode, text, "--check");
    }

    [Fact]
    public async Task Check_RetryLongAfterRunsInQuickSuccession_StillFailsForTheOtherVariant()
    {
        var start = Make(1).StartTime!.Value;
        foreach (var round in Enumerable.Range(10, 12))
        {
            Write(round, round, run => run with { StartTime = start.AddMinutes(2 * round) });
            Write(1, 1, run =>
                run with { RunId = $"b{round}", StartTime = start.AddMinutes((2 * round) + 1), Plan = CreatePlan(rate: 20) });
        }

        Write(1, 1, run => run with { RunId = "retry", StartTime = start.AddHours(5), Plan = CreatePlan(rate: 20) });

        await AssertAsync(ExitCode.Failed, "FAILED: shop/step 03 became slower", "--check");
    }

    [Theory]
    [InlineData(6, 21, ExitCode.Failed, "FAILED: shop/step 03 became slower in nightly (")]
    [InlineData(17, 21, ExitCode.Invalid, "has too few runs")]
    [InlineData(2, 15, ExitCode.Passed, "PASSED")]
    [InlineData(22, 33, ExitCode.Passed, "nightly (https://shop.test) no longer runs")]
    public async Task Check_PackageOrTeamWasRenamed_JudgesTheNewOne(int renamed, int last, int exitCode, string text)
    {
        Func<RunReport, string, RunReport>[] renames =
        [
            (run, name) => run with { Packages = [new(name, "1.0.0", "hash")] },
            (run, name) => run with { Team = name },
        ];
        foreach (var rename in renames)
        {
            Write(1, renamed - 1, run => rename(run, "old"));
            Write(renamed, last, run => rename(run, "new"));

            await AssertAsync(exitCode, text, Name, "--check");
            await AssertAsync(exitCode, text, "--check");
        }
    }

    [Theory]
    [InlineData("nihgtly", "no runs of the test 'nihgtly'. Did you mean 'nightly'?")]
    [InlineData("--branch release", "no runs of the branch 'release'. It has runs of 'main'.")]
    [InlineData("--out other", "No finished runs found in the folder 'other'.")]
    [InlineData("--elastic nowhere", "nowhere")]
    public async Task Check_BadInput_SaysWhy(string arguments, string text)
    {
        Write(1, 1);

        await AssertAsync(ExitCode.BadInput, text, ["--check", .. arguments.Split(' ')]);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Check_StoreIsAway_NeverPasses()
    {
        string[] arguments = ["--check", "--elastic", $"http://127.0.0.1:{Ports.Free()}"];
        await AssertAsync(ExitCode.BadInput, "can't reach Elasticsearch", arguments);

        Write(1, 10);
        await AssertAsync(ExitCode.Invalid, "can't reach Elasticsearch", arguments);
    }

    [Fact]
    public async Task Histories_RequestsUnknownThenKnownThenChanged_ContinueAndThenSplit()
    {
        Write(8, 12);
        Write(13, 17, run => run with { Setup = Setup });
        Write(18, 21, run => run with { Setup = Setup with { Requests = "second" } });

        Assert.Equal(
            ["requests as of Mar 18, 02:00:00 UTC: 4 []", "requests as of Mar 8, 02:00:00 UTC: 10 []"],
            (await ReadHistoriesAsync()).Select(history => $"{history!["variant"]}: {history["runs"]} {history["changes"]}"));
    }

    [Theory]
    [InlineData("/items", "/export", false)]
    [InlineData("take=10", "take=5000", false)]
    [InlineData("POST", "PUT", false)]
    [InlineData("small", "large", false)]
    [InlineData("hunter", "rotated", true)]
    [InlineData("5000", "6000", true)]
    [InlineData("\n", "\r\n", true)]
    public void Requests_FileIsEdited_KeepTheFingerprintAndChangeTheirHashOnlyWithTheWork(string from, string to, bool isSame)
    {
        const string Text = "### list\nPOST http://localhost:5000/items?take=10&token=hunter1\nAuthorization: Bearer hunter2\n\n"
            + "{ \"size\": \"small\",\n\"password\": \"hunter3\" }";

        var (before, after) = (Read(Text), Read(Text.Replace(from, to, StringComparison.Ordinal)));

        Assert.Equal(before.Names, after.Names);
        Assert.Equal(isSame, before.Contents == after.Contents);

        (string? Names, string? Contents) Read(string text)
        {
            var run = Workshop.Good(RequestRun.ReadFile(new HttpFile(_folder.Write("a.http", text)), null, []));
            var spec = Workshop.Good(run.BuildSpec(new()));
            return (spec.Plan.Parameters[PlanFingerprint.RequestsParameter].Text, spec.RequestsHash);
        }
    }

    private void Write(int first, int last, Func<RunReport, RunReport>? change = null)
    {
        foreach (var report in Enumerable.Range(first, last - first + 1).Select(night => Make(night)).Select(change ?? (run => run)))
        {
            _folder.Write($"orca-reports/{report.RunId}/report.json", RunReportJson.Write(report));
        }
    }

    private async Task<JsonArray> ReadHistoriesAsync() =>
        JsonNode.Parse((await OrcaHere.RunAsync(_folder.Path, "history", "--json")).Output)!["histories"]!.AsArray();

    private async Task AssertAsync(int exitCode, string text, params string[] arguments)
    {
        var ended = await OrcaHere.RunAsync(_folder.Path, ["history", .. arguments]);
        Assert.Contains(text, ended.Output + ended.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, ended.ExitCode);
    }
}
