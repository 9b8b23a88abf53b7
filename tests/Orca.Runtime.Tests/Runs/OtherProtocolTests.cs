using System.Text;
using System.Text.Json.Nodes;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.TestKit;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>Leaders and drones of different protocol versions can't work together, and say so.</summary>
public sealed class OtherProtocolTests
{
    private readonly Trace _trace = new();
    private readonly DrivenSwarm _swarm;

    public OtherProtocolTests() => _swarm = new(log: _trace);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    public async Task Leader_WithoutAQuorum_NamesTheDroneAndItsVersion(int protocol)
    {
        AddDrone("other", protocol, beats: 60);

        var ended = await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(1) with { JoinTimeout = TimeSpan.FromSeconds(10) });

        var sentence = $"other can't join: it runs Orca {protocol}.0.0 with protocol version {protocol}, "
            + $"and this is Orca {OrcaVersion.Number} with protocol version 3.";
        Assert.EndsWith(sentence, Assert.Single(ended.Problems).What);
        Assert.Single(ended.Report!.Events, told => told.Text == sentence);
    }

    [Theory]
    [InlineData(0, 1, true)]
    [InlineData(1, 2, true)]
    [InlineData(1, 3, false)]
    public void Leader_QuorumLacksOnlyDronesOfOrca2_EndsWithoutItsJoinTimeout(int own, int quorum, bool ends)
    {
        AddDrone("other", protocol: 2, beats: 60);
        _swarm.AddDrones(own);

        var result = _swarm.Lead(DrivenSwarm.Plan(quorum) with { JoinTimeout = TimeSpan.FromMinutes(2) }).Result;

        Assert.Equal(ends, _swarm.World.Run(() => result.IsCompleted, TimeSpan.FromSeconds(10)));
    }

    [Theory]
    [InlineData("eu", "protocol version 2")]
    [InlineData("asia", "No drone joined in location 'asia' within 30 s")]
    public async Task Leader_DroneOfOrca2InALocation_IsTheCauseOnlyIfThePlanNeedsThatOne(string wanted, string cause)
    {
        AddDrone("other", protocol: 2, beats: 60, area: "eu");
        var plan = DrivenSwarm.Plan(1) with { Locations = [new(wanted, 1)], JoinTimeout = TimeSpan.FromSeconds(30) };

        var result = _swarm.Lead(plan).Result;

        Assert.Equal(wanted == "eu", _swarm.World.Run(() => result.IsCompleted, TimeSpan.FromSeconds(10)));
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(1));
        Assert.Contains(cause, Assert.Single(ended.Problems).What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task GetDrones_OfTwoProtocols_ListsThoseThatAreAlive()
    {
        _swarm.AddDrone("current");
        AddDrone("old", protocol: 1, beats: 60);
        AddDrone("killed", protocol: 1, beats: 1);
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(3));

        var listing = _swarm.World.NewProcess("person").Start(() => new SwarmOverview(_swarm.Store, _swarm.Names).GetDronesAsync(_swarm.World.Time, CancellationToken.None));

        var drones = Workshop.Good(await _swarm.World.RunAsync(listing, TimeSpan.FromSeconds(10)));
        Assert.Equal(
            [("current", OrcaVersion.Number, 3), ("old", "1.0.0", 1)], drones.Select(drone => (drone.Drone, drone.Version, drone.V)));
    }

    [Fact]
    public void Drone_RunOfAnotherProtocol_LogsItOnce()
    {
        _swarm.AddDrones(1);
        _swarm.Put(_swarm.Names.Runs, [new("old", 1, """{"v":1,"type":"index","run":"old","phase":"announcing"}"""u8.ToArray())], [], null);

        _swarm.World.Run(() => false, TimeSpan.FromSeconds(10));

        Assert.Single(_trace.ToString().Split('\n'), line => line.Contains("The run uses protocol version 1"));
    }

    [Fact]
    public void ReadRun_AnotherProtocolWithOtherFields_NamesTheVersion() => Assert.StartsWith(
        "The run uses protocol version 4", Workshop.OnlyProblem(SwarmJson.ReadRun(new("run", 1, """{"v":4}"""u8.ToArray()))).What);

    [Fact]
    public void ReadRun_ValueWithoutAVersionOrAPhase_IsNotBlamedOnAProtocol() => Assert.StartsWith(
        "The run document isn't valid", Workshop.OnlyProblem(SwarmJson.ReadRun(new("run", 1, "{}"u8.ToArray()))).What);

    // Orca 2 takes a value without a version for its own.
    [Fact]
    public void Registers_OfADroneAndARun_HaveTheVersion()
    {
        _swarm.AddDrones(1);
        _swarm.Lead(DrivenSwarm.Plan(1, seconds: 10));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count > 0, TimeSpan.FromMinutes(1)));

        var stored = _swarm.Copy();

        Assert.All([_swarm.Names.Drones, _swarm.Names.Runs], key =>
            Assert.Equal(3, (int?)JsonNode.Parse(Assert.Single(stored[key]).Value.Span)!["v"]));
    }

    [Fact]
    public async Task Run_BehindAWaitingRunOfOrca2_GetsTheDroneAndIsAloneInLine()
    {
        AnnounceAsOrca2();
        _swarm.AddDrones(1);

        var line = await AskAsync(swarm => swarm.GetLineAsync([], CancellationToken.None));
        var ended = await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(1, seconds: 2));

        Assert.Equal((0, 0), (Workshop.Good(line).WaitingRuns, Workshop.Good(line).WantedDrones));
        Assert.Equal(200, ended.Report!.Totals.Finished);
        Assert.Single(_trace.ToString().Split('\n'), logged => logged.Contains(OfOrca2));
    }

    [Fact]
    public async Task Overview_RunOfOrca2_IsNotListedAndTakesNoRequest()
    {
        AnnounceAsOrca2();

        var runs = await AskAsync(swarm => swarm.GetRunsAsync(CancellationToken.None));
        var stop = await AskAsync(swarm => swarm.StopAsync("old", "ada", CancellationToken.None));
        var change = await AskAsync(swarm => swarm.ChangeLoadAsync("old", "swarm", "pause", "ada", _swarm.World.Time, default));

        Assert.Empty(Workshop.Good(runs));
        Assert.Equal((OfOrca2, OfOrca2), (stop?.What, Workshop.OnlyProblem(change).What));
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "Run run-1 already exists. ")]
    public async Task Leader_WithTheIdOfARunOfOrca2_EndsAndLeavesItsDocument(bool standsBy, string beginning)
    {
        var document = """{"v":2,"run":"run-1","phase":"Running"}"""u8.ToArray();
        _swarm.Put(_swarm.Names.Run("run-1"), [new("run", 1, document)], [], null);

        var result = standsBy ? _swarm.StandBy("standby").Result : _swarm.Lead(DrivenSwarm.Plan(1)).Result;
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromSeconds(5));

        Assert.Equal((ExitCode.BadInput, beginning + OfOrca2), (ended.ExitCode, Assert.Single(ended.Problems).What));
        Assert.Equal(document, Assert.Single(_swarm.Copy()[_swarm.Names.Run("run-1")]).Value.ToArray());
    }

    private static string OfOrca2 => $"The run uses protocol version 2, and this is Orca {OrcaVersion.Number} with protocol version 3.";

    private Task<T> AskAsync<T>(Func<SwarmOverview, Task<T>> ask) => _swarm.World.RunAsync(
        _swarm.World.NewProcess("person").Start(() => ask(new(_swarm.Store, _swarm.Names))), TimeSpan.FromSeconds(10));

    // Its entry and its place in line have today's fields, but no version.
    private void AnnounceAsOrca2()
    {
        var now = _swarm.World.Time.GetUtcNow();
        var (earlier, later) = (now.AddMinutes(-1), now.AddYears(1));
        Put(_swarm.Names.Runs, new RunEntry("old", "old", "leader", RunPhase.Announcing, earlier, earlier) { HandsOver = true });
        Put(_swarm.Names.Line, new RunDemand("old", "old", RunPhase.Announcing, earlier, later, later, Drones: 1));

        void Put<T>(string key, T value)
        {
            var fields = JsonNode.Parse(SwarmJson.Write(value))!.AsObject();
            Assert.True(fields.Remove("v"));
            _swarm.Put(key, [new("old", 1, Encoding.UTF8.GetBytes(fields.ToJsonString()))], [], null);
        }
    }

    // Shows itself as a drone of 1.0 does: with a counter, and without the store's time.
    private void AddDrone(string name, int protocol, int beats, string area = "") => _ = _swarm.World.NewProcess(name).Start(async () =>
    {
        for (var beat = 1; beat <= beats; beat++)
        {
            var presence = $$"""{"v":{{protocol}},"drone":"{{name}}","since":"2026-01-02T03:04:05Z","host":"host","location":"{{area}}","version":"{{protocol}}.0.0","counter":{{beat}}}""";
            _swarm.Put(_swarm.Names.Drones, [new(name, beat, Encoding.UTF8.GetBytes(presence))], [], null);
            await Task.Delay(RunTimings.Poll, _swarm.World.Time);
        }
    });
}
