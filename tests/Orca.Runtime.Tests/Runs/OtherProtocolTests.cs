using System.Text;
using Orca.Runs;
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
    [InlineData(3)]
    public async Task Leader_WithoutAQuorum_NamesTheDroneAndItsVersion(int protocol)
    {
        AddDrone("other", protocol, beats: 60);

        var ended = await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(1) with { JoinTimeout = TimeSpan.FromSeconds(10) });

        var sentence = $"other can't join: it runs Orca {protocol}.0.0 with protocol version {protocol}, and this is Orca {OrcaVersion.Number} with protocol version 2.";
        Assert.EndsWith(sentence, Assert.Single(ended.Problems).What);
        Assert.Single(ended.Report!.Events, told => told.Text == sentence);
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
        Assert.Equal([("current", OrcaVersion.Number, 2), ("old", "1.0.0", 1)], drones.Select(drone => (drone.Drone, drone.Version, drone.V)));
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
    public void ReadRun_AnotherProtocolWithOtherFields_NamesTheVersion() =>
        Assert.StartsWith("The run uses protocol version 3", Workshop.OnlyProblem(SwarmJson.ReadRun(new("run", 1, """{"v":3}"""u8.ToArray()))).What);

    // Shows itself as a drone of 1.0 does: with a counter, and without the store's time.
    private void AddDrone(string name, int protocol, int beats) => _ = _swarm.World.NewProcess(name).Start(async () =>
    {
        for (var beat = 1; beat <= beats; beat++)
        {
            var presence = $$"""{"v":{{protocol}},"drone":"{{name}}","since":"2026-01-02T03:04:05Z","host":"host","version":"{{protocol}}.0.0","counter":{{beat}}}""";
            _swarm.Put(_swarm.Names.Drones, [new(name, beat, Encoding.UTF8.GetBytes(presence))], [], null);
            await Task.Delay(RunTimings.Poll, _swarm.World.Time);
        }
    });
}
