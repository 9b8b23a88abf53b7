using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Outputs.Files.Page;
using Orca.Plans;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.TestKit;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>The load of a run on three drones, 100/s for 30 s, is changed from outside.</summary>
public sealed class LoadChangeTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly RunPlan Plan = DrivenSwarm.Plan(3, seconds: 30);

    private readonly DrivenSwarm _swarm = new(new Weather(new(1), slowMs: 1, requestLoss: 0, answerLoss: 0, messageLoss: 0));

    public LoadChangeTests() => _swarm.AddDrones(3);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ChangeLoad_RatePauseAndPlanned_AreRunAndReported(bool leaderDies)
    {
        var (_, result, leader) = _swarm.Lead(Plan);
        LoadChange[] changes = [Workshop.Good(await ChangeAtAsync(4.5, "open", "200/s")), Workshop.Good(await ChangeAtAsync(9.5, "swarm", "pause")), Workshop.Good(await ChangeAtAsync(14.5, "open", "planned"))];
        if (leaderDies)
        {
            leader.Kill();
            result = _swarm.StandBy("next").Result;
        }

        var report = Workshop.Good(RunReportJson.Read(RunReportJson.Write(await ReportAsync(result))));

        Assert.Equal(
            [.. Enumerable.Repeat(100, 10), .. Enumerable.Repeat(200, 5), .. Enumerable.Repeat(0, 5), .. Enumerable.Repeat(100, 10)],
            Enumerable.Range(0, 30).Select(second => _swarm.Workers.Starts.Count(start => start.Due.Seconds == second)));
        Assert.All(report.Intervals, interval => Assert.Equal(_swarm.Workers.Starts.Count(start => start.Due >= interval.From && start.Due < interval.To), interval.Total.ArrivalsAsked));
        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.Equal(changes, report.LoadChanges);
        Assert.StartsWith("The load was changed by hand: 200/s from 10s, pause from 15s, planned from 20s.", report.Notes[0]);
        Assert.Single(report.Events, happened => happened.Text == "Each scenario pauses from run time 15 s on. Change 2, by ada.");
        var page = Timeline(report);
        Assert.Equal([10, 15, 20], page["marks"]!.AsArray().Where(mark => $"{mark!["kind"]}" == "loadChanged").Select(mark => (int)mark!["at"]!));
        Assert.Equal(["200/s 10-15", "pause 15-20", "planned 20-30"], page["stages"]![1]!["items"]!.AsArray().Select(item => $"{item!["label"]} {item["from"]}-{item["to"]}"));
    }

    [Fact]
    public async Task ChangeLoad_WhileADroneIsDisconnected_ItStartsNothingOfTheOldLoad()
    {
        var result = _swarm.Lead(Plan).Result;
        RunTo(4.8);
        _swarm.Drones["drone-2"].IsDeaf = true;

        var change = Workshop.Good(await ChangeAtAsync(4.9, "open", "pause"));
        RunTo(20);
        _swarm.Drones["drone-2"].IsDeaf = false;
        var load = (await ReportAsync(result)).Completeness.Scenarios[0];

        Assert.DoesNotContain(_swarm.Workers.Starts, start => start.Due >= change.From);
        Assert.NotEqual(0, load.Missed);
        Assert.Equal((1_000, 1_000), (load.ArrivalsPlanned, load.ArrivalsStarted + load.Missed));
    }

    [Theory]
    [InlineData("50/s", 2_000)]
    [InlineData("400/s", 9_000)]
    public async Task ChangeLoad_ReachesTheStoreAfterItsTime_StartsNothingTwiceAndCountsAll(string rate, long planned)
    {
        var (_, result, leader) = _swarm.Lead(Plan);
        RunTo(4.5);
        leader.BeforeDecision = _ =>
        {
            (leader.BeforeDecision, leader.HeldUp) = (null, TimeSpan.FromSeconds(8));
            _swarm.World.Do(() => leader.HeldUp = TimeSpan.Zero);
            _swarm.World.Time.After(leader.HeldUp, leader.Thaw);
            leader.Freeze();
        };

        Workshop.Good(await ChangeAtAsync(4.5, "open", rate));
        var load = (await ReportAsync(result)).Completeness.Scenarios[0];

        Assert.Equal(100, _swarm.Workers.Starts.Count(start => start.Due.Seconds == 10));
        Assert.Distinct(_swarm.Workers.Starts.Select(start => start.Number));
        Assert.Equal((planned, planned), (load.ArrivalsPlanned, load.ArrivalsStarted + load.Missed));
    }

    [Theory]
    [InlineData("opne", "5/s", "The run has no scenario 'opne'. Did you mean 'open'?")]
    [InlineData("open", "fast", "'fast' isn't a valid load.")]
    [InlineData("open", "5 users", "'open' has no users stage.")]
    [InlineData("closed", "5/s", "'closed' has no rate stage.")]
    [InlineData("mixed", "3 users", "at most the plan's 2 users")]
    [InlineData("swarm", "pause", "'fixed' has a fixed number of iterations")]
    [InlineData("closed", "pause", "'closed' ends after 4s, before the change could apply.")]
    [Trait("Duration", "Slow")]
    public async Task ChangeLoad_Impossible_SaysWhyAndChangesNothing(string scenario, string load, string problem)
    {
        var open = Plan.Scenarios[0];
        var (closed, mixed) = (open with { Name = "closed", Load = [Load.Users(1).For(seconds: 4)] }, open with { Name = "mixed", Load = [Load.Users(2).For(seconds: 1), Load.Rate(1).For(seconds: 20)] });
        var result = _swarm.Lead(Plan with { Scenarios = [open, closed, mixed, open with { Name = "fixed", Load = [Load.Iterations(5, 1).For(seconds: 20)] }] }).Result;

        Assert.Contains(problem, Workshop.OnlyProblem(await ChangeAtAsync(1, scenario, load)).ToString());
        Assert.Empty((await ReportAsync(result)).LoadChanges);
    }

    [Fact]
    public async Task ChangeLoad_WithoutALeader_Expires()
    {
        var leader = _swarm.Lead(Plan).Process;
        RunTo(1);
        leader.Kill();

        Assert.Contains("so it has expired", Workshop.OnlyProblem(await ChangeAtAsync(1, "open", "pause")).What);
        Assert.Equal(3_000, (await ReportAsync(_swarm.StandBy("next").Result)).Totals.Started);
    }

    [Fact]
    public async Task Stop_BeforeAChangeHolds_ReportsTheReasonAndNoChange()
    {
        var result = _swarm.Lead(Plan).Result;
        Workshop.Good(await ChangeAtAsync(1, "open", "pause"));

        _swarm.RequestStop("ada: seen enough");
        var report = await ReportAsync(result);

        Assert.Equal("The run was stopped: ada: seen enough.", report.Sentence.Text);
        Assert.Empty(report.LoadChanges);
    }

    private static JsonNode Timeline(RunReport report)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream))
        {
            json.WriteStartObject();
            PageTimeline.Write(report, [.. report.Intervals], json);
            json.WriteEndObject();
        }

        return JsonNode.Parse(stream.ToArray())!;
    }

    private void RunTo(double seconds) =>
        Assert.True(_swarm.World.Run(() => _swarm.IsAnnounced && _swarm.World.Time.GetUtcNow() >= _swarm.Document.StartTime?.AddSeconds(seconds), Limit));

    private Task<Outcome<LoadChange>> ChangeAtAsync(double seconds, string scenario, string load)
    {
        RunTo(seconds);
        return _swarm.World.RunAsync(_swarm.ChangeLoadAsync(scenario, load), Limit);
    }

    private async Task<RunReport> ReportAsync(Task<RunResult> result) => (await _swarm.World.RunAsync(result, Limit)).Report!;
}
