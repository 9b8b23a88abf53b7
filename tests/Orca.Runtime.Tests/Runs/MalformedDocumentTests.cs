using System.Text;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>If someone else overwrites a run document or a snapshot with something invalid, Orca ignores that, and writes it again.</summary>
public sealed class MalformedDocumentTests
{
    private readonly Trace _trace = new();
    private readonly DrivenSwarm _swarm;

    public MalformedDocumentTests() => _swarm = new(log: _trace);

    [Theory]
    [InlineData("128:0+2*64", "128:0,0")]
    [InlineData("\"roster\":[", "\"roster\":7,\"more\":[")]
    [InlineData("{\"v\":3", "{\"v\":4")]
    [InlineData("{", "")]
    public async Task WhileRunning_IsIgnored_AndTheRunContinues(string part, string malformed)
    {
        _swarm.AddDrones(2);
        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(2, seconds: 10));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 300, TimeSpan.FromMinutes(1)));

        var valid = Encoding.UTF8.GetString(SwarmJson.Write(_swarm.Document));
        Assert.Contains(part, valid, StringComparison.Ordinal);
        var at = valid.IndexOf(part, StringComparison.Ordinal);
        var body = Encoding.UTF8.GetBytes(valid[..at] + malformed + valid[(at + part.Length)..]);
        await _swarm.Store.PutAsync(_swarm.Names.Run("run-1"), [new("run", 77L << 40, body)], [], null, TestContext.Current.CancellationToken);
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2));

        Assert.Empty(_swarm.Broken);
        Assert.Equal(1_000, ended.Report!.Totals.Finished);
        Assert.Equal(78, _swarm.Term);
    }

    [Fact]
    public async Task WhileThereIsNoLeader_AnotherStillTakesOver()
    {
        _swarm.AddDrones(2);
        var (_, _, leader) = _swarm.Lead(DrivenSwarm.Plan(2, seconds: 10));
        var (result, _) = _swarm.StandBy("standby");
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 300, TimeSpan.FromMinutes(1)));

        leader.Kill();
        await _swarm.Store.PutAsync(_swarm.Names.Run("run-1"), [new("run", 77L << 40, "noise"u8.ToArray())], [], null, TestContext.Current.CancellationToken);
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2));

        Assert.Equal(1_000, ended.Report!.Totals.Finished);
    }

    [Fact]
    public async Task InPlaceOfASnapshot_IsLoggedOnce_AndAllMeasurementsCount()
    {
        _swarm.AddDrones(2);
        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(2, seconds: 10));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 300, TimeSpan.FromMinutes(1)));

        await _swarm.Store.PutAsync(_swarm.Names.Snapshots("run-1"), [new("member/drone-1.life-1", 1L << 50, "noise"u8.ToArray())], [], null, TestContext.Current.CancellationToken);
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2));

        Assert.Equal(1_000, ended.Report!.Totals.Finished);
        Assert.Single(_trace.ToString().Split('\n'), line => line.Contains("a snapshot of member member/drone-1.life-1 was rejected", StringComparison.Ordinal));
    }
}
