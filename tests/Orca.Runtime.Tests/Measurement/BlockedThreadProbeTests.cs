using Microsoft.Extensions.Time.Testing;
using Orca.Measurement;

namespace Orca.Tests.Measurement;

public class BlockedThreadProbeTests
{
    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData(new[] { 2, 2, 2, 2 }, 0.1, 3)]
    [InlineData(new[] { 1, 1, 1, 1 }, 0.1, 3)]
    [InlineData(new[] { 1, 1, 1, 1 }, 1, 0)]
    [InlineData(new[] { 9, 9, 9, 9 }, 1.9, 0)]
    [InlineData(new[] { 2, 0, 2, 0 }, 0.1, 0)]
    [InlineData(new[] { 0, 0, 0, 0 }, 0, 0)]
    public void Probe_OccupiedThreads_CountOnlyIfTheyStayAndDoNotCompute(int[] occupied, double processorsUsed, int expected)
    {
        var began = _clock.GetTimestamp();
        var probe = new BlockedThreadProbe(processors: 2, _clock, () => processorsUsed * _clock.GetElapsedTime(began));
        foreach (var threads in occupied)
        {
            _clock.Advance(DroneHealthProbe.Period);
            probe.Probe(_clock.GetTimestamp(), threads);
        }

        Assert.Equal(expected, probe.Count);
    }

    [Fact]
    public void Probe_AfterTheProcessStoodStill_CountsOnce()
    {
        var probe = new BlockedThreadProbe(processors: 2, _clock, () => TimeSpan.Zero);
        probe.Probe(_clock.GetTimestamp(), occupiedThreads: 2);
        _clock.Advance(TimeSpan.FromSeconds(5));
        probe.Probe(_clock.GetTimestamp(), occupiedThreads: 2);

        Assert.Equal(1, probe.Count);
    }
}
