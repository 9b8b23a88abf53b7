using Orca.Results;
using Orca.Swarm;
using Orca.TestKit;
using Orca.Tests.Simulation;

namespace Orca.Tests.Swarm;

public sealed class CompressedRunTests
{
    private const int Drones = 12;

    private readonly DrivenSwarm _swarm = new();

    private Register[] Copies => Array.FindAll(_swarm.Copy()[_swarm.Names.Run("run-1")], one => one.Name == CompressedRun.RegisterName);

    [Fact]
    public async Task Drones_OfALargeSwarm_ReadOnlyTheAnnouncementUncompressed()
    {
        var plain = 0;
        _swarm.RegisterRead = (process, register) => plain += process.Name != "leader" && register.Name == "run" ? 1 : 0;

        await PassAsync();

        Assert.Equal(Drones, plain);
        Assert.Equal(_swarm.ReadRun()!.Value.Value.ToArray(), Compression.Decompress(Assert.Single(Copies).Value.Span));
    }

    [Fact]
    public Task Drones_TheCopyIsOutOfDate_ReadTheDocument()
    {
        var written = 0;
        _swarm.Rewrite = one =>
            one is { Name: CompressedRun.RegisterName, Value.IsEmpty: false } && ++written > 2 ? one with { Version = 0 } : one;

        return PassAsync();
    }

    [Fact]
    public Task Drones_TheCopyIsDamaged_ReadTheDocument()
    {
        _swarm.Rewrite = one => one.Name == CompressedRun.RegisterName ? one with { Value = one.Value[..(one.Value.Length / 2)] } : one;

        return PassAsync();
    }

    [Fact]
    public void Fuzz_Decompress_GivesAllBytesOrNone() => Fuzz.Run(100, random =>
    {
        var bytes = random.GetItems("abc{}"u8, random.Next(20_000));
        var compressed = Compression.Compress(bytes);

        Assert.Equal(bytes, Compression.Decompress(compressed));
        Assert.Null(Compression.Decompress(compressed.AsSpan(0, random.Next(compressed.Length))));
    });

    private async Task PassAsync()
    {
        _swarm.AddDrones(Drones);
        var report = (await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(Drones, seconds: 3))).Report!;
        Assert.Equal((Verdict.Passed, 300), (report.Verdict, report.Totals.Ok));
    }
}
