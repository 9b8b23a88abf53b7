using System.Text.Json.Nodes;
using Orca.Measurement.Wire;
using Orca.Packages;
using Orca.Plans;
using Orca.Results;
using Orca.Swarm;
using Orca.TestKit;

namespace Orca.Tests.Released;

/// <summary>What 2.0 stored opens whole, and what a leader or a drone of 2.0 reads is still written.</summary>
public sealed class ReleasedFilesTests
{
    [Fact]
    public void Report_ReadAndWritten_KeepsEveryFigure()
    {
        var stored = JsonNode.Parse(ReleasedRecord.Read("report.json"))!.AsObject();

        var report = Workshop.Good(RunReportJson.Read(ReleasedRecord.Read("report.json")));

        stored.Remove("schema");
        Faults.None(ReleasedRecord.FindLosses(stored, JsonNode.Parse(RunReportJson.Write(report))));
    }

    [Fact]
    public void Lock_ReadAndWritten_KeepsEveryHash()
    {
        var pinned = Workshop.Good(PackageLockFile.Read(ReleasedRecord.PathOf("orca.lock.json")));

        Faults.None(ReleasedRecord.FindLosses(JsonNode.Parse(ReleasedRecord.Read("orca.lock.json")), JsonNode.Parse(PackageLockJson.Write(pinned))));
    }

    // 2.0 rejects a plan with a key that it doesn't know.
    [Fact]
    public void Plan_WithoutNewSettings_IsWrittenAsTheReleaseWroteIt()
    {
        var announced = Workshop.Good(SwarmJson.ReadRun(ReadRegister("run"))).Plan;

        Assert.Equal(announced, PlanFile.Write(ReadPlan(announced)), ignoreLineEndingDifferences: true);
        Assert.Equal(announced, PlanFile.Write(ReadPlan(ReleasedRecord.Read("orca.json")) with { Package = ReadPlan(announced).Package }), ignoreLineEndingDifferences: true);

        static RunPlan ReadPlan(string json) => Workshop.Good(PlanFile.Read([new PlanLayer("orca.json", json)], new()));
    }

    [Fact]
    public void Registers_ReadAndWritten_KeepEveryField() =>
        Faults.None([.. FindLosses<RunDocument>("run"), .. FindLosses<MemberRecord>("member"), .. FindLosses<Presence>("presence"), .. FindLosses<RunEntry>("entry")]);

    [Fact]
    public void Snapshot_ReadAndWritten_KeepsItsVersionAndTheFiguresOfTheReport()
    {
        var stored = File.ReadAllBytes(ReleasedRecord.PathOf("swarm/snapshot.bin"));

        var written = SnapshotCodec.Encode(Workshop.Good(SnapshotCodec.Decode(stored)));

        Assert.Equal(stored[..5], written[..5]);
        var snapshot = Workshop.Good(SnapshotCodec.Decode(written));
        var (warmUp, measured) = (snapshot.Scenarios.Single().WarmUp, snapshot.Scenarios.Single().Measured);
        Assert.Equal(("drone-1", true), (snapshot.Header.Drone, snapshot.Header.Final));
        Assert.Equal((16, 36, 36, 36), (warmUp.Finished, measured.Started, measured.Finished, measured.Checks["not-found"].Passed));
        Assert.Equal((578_233, 14_588_295, 14_431_354, 2_157_002), (measured.ResponseOk.Min, measured.ResponseOk.Max, measured.ServiceOk.Max, measured.Lateness.Max));
        Assert.Equal(["(http)", "home"], measured.Steps.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(["basket", "length", "pages"], measured.Metrics.Keys.Order(StringComparer.Ordinal));
    }

    private static Register ReadRegister(string name) => new(name, 1, File.ReadAllBytes(ReleasedRecord.PathOf($"swarm/{name}.json")));

    private static IEnumerable<string> FindLosses<T>(string name)
        where T : class
    {
        var register = ReadRegister(name);
        return ReleasedRecord.FindLosses(JsonNode.Parse(register.Value.Span), JsonNode.Parse(SwarmJson.Write(SwarmJson.Read<T>(register))));
    }
}
