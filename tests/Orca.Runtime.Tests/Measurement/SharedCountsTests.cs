using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.TestKit;

namespace Orca.Tests.Measurement;

public sealed class SharedCountsTests
{
    [Theory]
    [InlineData(20, 30, true)]
    [InlineData(21, 29, false)]
    public void Decode_HistogramsWithEqualSumsAndBounds_ShareOnlyEqualCounts(long second, long third, bool areShared)
    {
        var set = new ScenarioMeasurement(3);
        Array.ForEach([10L, 20, 30, 40], set.ResponseOk.Record);
        Array.ForEach([10L, second, third, 40], set.ServiceOk.Record);
        var bytes = SnapshotCodec.Encode(new()
        {
            Header = new("drone", "life", 0, 1, TimeSpan.FromSeconds(1), Final: false),
            Scenarios = [new() { Name = "shop", Measured = set, WarmUp = new(3) }],
            Health = new() { SchedulingDelay = new(3) },
        });

        var decoded = Workshop.Good(SnapshotCodec.Decode(bytes));

        var read = decoded.Scenarios[0].Measured;
        Assert.Equal(areShared, ReferenceEquals(read.ResponseOk.Counts, read.ServiceOk.Counts));
        Assert.Equal(bytes, SnapshotCodec.Encode(decoded));
    }
}
