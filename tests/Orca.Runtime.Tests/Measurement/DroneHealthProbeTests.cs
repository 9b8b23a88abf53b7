using Microsoft.Extensions.Time.Testing;
using Orca.Measurement;
using Orca.Measurement.Histograms;

namespace Orca.Tests.Measurement;

public class DroneHealthProbeTests
{
    private static readonly TimeSpan _period = DroneHealthProbe.Period;

    private readonly FakeTimeProvider _clock = new();
    private readonly Queue<IThreadPoolWorkItem> _pool = new();

    [Fact]
    public void Execute_AfterADelay_RecordsTheDelay()
    {
        var delays = new Histogram(4);
        var probe = new SchedulingProbe(delays, _period, _clock, _pool.Enqueue);
        _clock.Advance(_period);
        probe.Queue(due: _clock.GetTimestamp());
        _clock.Advance(TimeSpan.FromMilliseconds(3));
        _pool.Dequeue().Execute();

        Assert.Equal((1, 3_000_000), (delays.Count, delays.Max));
    }

    [Fact]
    public void Execute_AfterManyPeriods_CountsTheSkippedProbes()
    {
        var delays = new Histogram(4);
        var probe = new SchedulingProbe(delays, _period, _clock, _pool.Enqueue);
        probe.Queue(due: _clock.GetTimestamp());
        for (var i = 0; i < 50; i++)
        {
            _clock.Advance(_period);
            probe.Queue(due: _clock.GetTimestamp());
        }

        Assert.Single(_pool).Execute();

        Assert.Equal((50, 1_000_000_000, 20_000_000), (delays.Count, delays.Max, delays.Min));
    }

    [Fact]
    public void Sample_WhileTheProbeStillWaits_HasItsDelayAndCountsEachPeriodOnce()
    {
        var health = new DroneHealthProbe(4, _clock, _pool.Enqueue);
        health.Advance(_clock.GetTimestamp());
        foreach (var seconds in (int[])[1, 2, 3])
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            var delays = health.Sample().SchedulingDelay;
            Assert.Equal((50 * seconds, seconds * 1_000_000_000L), (delays.Count, delays.Max));
        }

        _clock.Advance(TimeSpan.FromSeconds(1));
        _pool.Dequeue().Execute();

        Assert.Equal(200, health.Sample().SchedulingDelay.Count);
    }

    [Fact]
    public void Queue_LateByMoreThanAPeriod_CountsTheDelayOfTheTimer()
    {
        var delays = new Histogram(4);
        var probe = new SchedulingProbe(delays, _period, _clock, _pool.Enqueue);
        var due = _clock.GetTimestamp();
        _clock.Advance(TimeSpan.FromMilliseconds(70));
        probe.Queue(due);
        _pool.Dequeue().Execute();
        Assert.Equal((3, 70_000_000), (delays.Count, delays.Max));

        // The delay that the previous probe has recorded doesn't count again.
        probe.Queue(due);
        _pool.Dequeue().Execute();
        Assert.Equal((4, 0), (delays.Count, delays.Min));
    }

    [Fact]
    public void Queue_SlightlyLate_CountsNothing()
    {
        var delays = new Histogram(4);
        var probe = new SchedulingProbe(delays, _period, _clock, _pool.Enqueue);
        var due = _clock.GetTimestamp();
        _clock.Advance(TimeSpan.FromMilliseconds(8));
        probe.Queue(due);
        _pool.Dequeue().Execute();

        Assert.Equal((1, 0), (delays.Count, delays.Max));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(9)]
    [InlineData(1000)]
    public void Advance_CalledAsAskedOrMoreOften_QueuesOneProbeInEachPeriod(int otherCallsEvery)
    {
        var probe = new DroneHealthProbe(3, _clock, item => item.Execute());
        var began = _clock.GetTimestamp();
        while (_clock.GetElapsedTime(began) < 50 * _period)
        {
            var now = _clock.GetTimestamp();
            _clock.Advance(TimeSpan.FromMilliseconds(Math.Min(otherCallsEvery, _clock.GetElapsedTime(now, probe.Advance(now)).TotalMilliseconds)));
        }

        var health = probe.Sample();
        Assert.Equal((50, 0), (health.SchedulingDelay.Count, health.SchedulingDelay.Max));
        Assert.Equal(_clock.GetElapsedTime(began), health.Elapsed);
        Assert.True(health.Processors > 0 && health.WorkingSet > 0 && health.Processor >= TimeSpan.Zero && health.GcPause >= TimeSpan.Zero);
    }

    [Fact]
    public void Advance_AfterTheProcessStoodStill_CountsThatTimeOnce()
    {
        var probe = new DroneHealthProbe(4, _clock, item => item.Execute());
        var asked = probe.Advance(_clock.GetTimestamp());
        _clock.Advance(_clock.GetElapsedTime(_clock.GetTimestamp(), asked) + (50 * _period));
        probe.Advance(_clock.GetTimestamp());
        probe.Advance(_clock.GetTimestamp());

        Assert.Equal((1 + 50, 1_000_000_000), (probe.Sample().SchedulingDelay.Count, probe.Sample().SchedulingDelay.Max));
    }

    [Fact]
    public void Since_EarlierState_ReturnsTheDifference()
    {
        var earlier = new DroneHealth
        {
            Processor = TimeSpan.FromSeconds(1), Elapsed = TimeSpan.FromSeconds(2), GcPause = TimeSpan.FromMilliseconds(5),
            Processors = 2, WorkingSet = 10, SchedulingDelay = MeasuredValues.Recorded([5, 6]),
        };
        var later = new DroneHealth
        {
            Processor = TimeSpan.FromSeconds(4), Elapsed = TimeSpan.FromSeconds(4), GcPause = TimeSpan.FromMilliseconds(7),
            Processors = 2, WorkingSet = 30, SchedulingDelay = MeasuredValues.Recorded([5, 6, 700]),
        };

        var since = later.Since(earlier);
        Assert.Equal((TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(2)), (since.Processor, since.Elapsed, since.GcPause));
        Assert.Equal((2, 30, 1, 700), (since.Processors, since.WorkingSet, since.SchedulingDelay.Count, since.SchedulingDelay.Max));
    }
}
