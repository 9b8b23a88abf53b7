using Microsoft.Extensions.Time.Testing;
using Orca.Measurement;

namespace Orca.Tests.Measurement;

public sealed class SuspensionProbeTests
{
    [Theory]
    [InlineData(5_000, 20, 5_000)]
    [InlineData(5_000, 2_000, 0)]
    [InlineData(900, 0, 0)]
    public void Probe_AfterAGap_CountsOnlyALongOneWithoutCpuTime(int gap, int used, int suspended)
    {
        var clock = new FakeTimeProvider();
        var processor = TimeSpan.FromSeconds(7);
        var probe = new SuspensionProbe(clock, () => processor);
        probe.Probe(clock.GetTimestamp());

        clock.Advance(TimeSpan.FromMilliseconds(gap));
        processor += TimeSpan.FromMilliseconds(used);
        probe.Probe(clock.GetTimestamp());
        probe.Probe(clock.GetTimestamp());

        Assert.Equal(suspended, probe.Total.TotalMilliseconds);
    }
}
