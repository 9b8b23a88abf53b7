using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>Measures the state of the drone's process while the load runs.</summary>
internal sealed class DroneHealthProbe
{
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(20);

    private static readonly double Quota = ControlGroup.ReadOwn().Processors ?? 0;

    private readonly TimeProvider _clock;
    private readonly Histogram _delays;
    private readonly SchedulingProbe _probe;
    private readonly BlockedThreadProbe _blocked;
    private readonly SuspensionProbe _suspension;
    private readonly Func<int>? _countOccupied;
    private readonly Lock _readingMachine = new();
    private readonly long _started;
    private readonly TimeSpan _processor;
    private readonly (TimeSpan Busy, TimeSpan Total) _machine;
    private readonly TimeSpan _gcPause;
    private (TimeSpan Busy, TimeSpan Total) _lastMachine;
    private long _due;

    /// <summary>Starts measuring; all figures count from now.</summary>
    /// <param name="precision">The significant digits of the delays.</param>
    /// <param name="clock">The clock.</param>
    /// <param name="queue">Runs a work item where the users run.</param>
    /// <param name="countOccupied">Counts the occupied threads that other users would have to wait for.</param>
    public DroneHealthProbe(int precision, TimeProvider clock, Action<IThreadPoolWorkItem> queue, Func<int>? countOccupied = null)
    {
        (_clock, _countOccupied) = (clock, countOccupied);
        _blocked = new(Environment.ProcessorCount, clock, () => Environment.CpuUsage.TotalTime);
        _suspension = new(clock, () => Environment.CpuUsage.TotalTime);
        _delays = new(precision);
        _probe = new(_delays, Period, clock, queue);
        (_processor, _gcPause, _machine) = (Environment.CpuUsage.TotalTime, GC.GetTotalPauseDuration(), ReadMachine());
        _due = _started = clock.GetTimestamp();
    }

    /// <inheritdoc cref="DroneHealth.SharesProcess"/>
    public bool SharesProcess { get; init; }

    /// <inheritdoc cref="DroneHealth.DelayBeforeLoad"/>
    public TimeSpan DelayBeforeLoad { get; init; }

    public TimeSpan LongestDelay => TimeSpan.FromTicks(_delays.Max / TimeSpan.NanosecondsPerTick);

    /// <summary>Queues one probe in each period, and returns the timestamp by which to call again.</summary>
    /// <remarks>Any call in the first half of a period will do, so the probe seldom has to wake a thread of its own.</remarks>
    public long Advance(long now)
    {
        var period = (long)(Period.TotalSeconds * _clock.TimestampFrequency);
        if (now >= _due)
        {
            _blocked.Probe(now, _countOccupied?.Invoke() ?? 0);
            _suspension.Probe(now);
            _probe.Queue(due: _due + (period / 2));
            _due += period * (1 + ((now - _due) / period));
        }

        return _due + (period / 2);
    }

    /// <summary>Returns the state so far. Thread-safe.</summary>
    public DroneHealth Sample()
    {
        _probe.RecordWaiting();
        var delays = new Histogram(_delays.Precision);
        delays.Add(_delays);
        var machine = ReadMachine();
        return new()
        {
            Processor = Environment.CpuUsage.TotalTime - _processor,
            Elapsed = _clock.GetElapsedTime(_started),
            Processors = Environment.ProcessorCount,
            Quota = Quota,
            MachineBusy = machine.Busy - _machine.Busy,
            MachineTotal = machine.Total - _machine.Total,
            GcPause = GC.GetTotalPauseDuration() - _gcPause,
            WorkingSet = Environment.WorkingSet,
            SchedulingDelay = delays,
            Blocked = _blocked.Count * Period,
            Suspended = _suspension.Total,
            SharesProcess = SharesProcess,
            DelayBeforeLoad = DelayBeforeLoad,
        };
    }

    /// <summary>Returns the machine's processor time since it started; zero on systems other than Linux, which have no file for it.</summary>
    private (TimeSpan Busy, TimeSpan Total) ReadMachine()
    {
        lock (_readingMachine)
        {
            // If the test has used up the file handles of this process, the previous times must do.
            return _lastMachine = KernelFiles.ReadMachine() ?? _lastMachine;
        }
    }
}
