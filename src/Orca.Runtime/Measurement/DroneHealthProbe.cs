using System.Globalization;
using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>Measures the state of the drone's process while the load runs.</summary>
internal sealed class DroneHealthProbe : IAsyncDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(20);

    private readonly TimeProvider _clock;
    private readonly Histogram _delays;
    private readonly SchedulingProbe _probe;
    private readonly Lock _readingMachine = new();
    private PeriodicTimer? _timer;
    private Task _loop = Task.CompletedTask;
    private long _started;
    private TimeSpan _processor;
    private (TimeSpan Busy, TimeSpan Total) _machine;
    private (TimeSpan Busy, TimeSpan Total) _lastMachine;
    private TimeSpan _gcPause;

    public DroneHealthProbe(int precision, TimeProvider clock)
        : this(precision, clock, static probe => ThreadPool.UnsafeQueueUserWorkItem(probe, preferLocal: false))
    {
    }

    /// <param name="precision">The significant digits of the delays.</param>
    /// <param name="clock">The clock.</param>
    /// <param name="queue">Runs a work item. Default: the thread pool.</param>
    public DroneHealthProbe(int precision, TimeProvider clock, Action<IThreadPoolWorkItem> queue)
    {
        _clock = clock;
        _delays = new(precision);
        _probe = new(_delays, Period, clock, queue);
    }

    /// <summary>Starts measuring; all figures count from now. Call it once.</summary>
    public void Start()
    {
        if (_timer is not null)
        {
            throw new InvalidOperationException("The health probe has already started.");
        }

        (_processor, _gcPause, _machine) = (Environment.CpuUsage.TotalTime, GC.GetTotalPauseDuration(), ReadMachine());
        _started = _clock.GetTimestamp();
        _timer = new(Period, _clock);
        _loop = ProbeAsync(_timer);
    }

    /// <summary>Returns the state so far. Thread-safe.</summary>
    public DroneHealth Sample()
    {
        var delays = new Histogram(_delays.Precision);
        delays.Add(_delays);
        var machine = ReadMachine();
        return _timer is null
            ? new() { SchedulingDelay = delays, Processors = Environment.ProcessorCount, WorkingSet = Environment.WorkingSet }
            : new()
            {
                Processor = Environment.CpuUsage.TotalTime - _processor,
                Elapsed = _clock.GetElapsedTime(_started),
                Processors = Environment.ProcessorCount,
                Quota = ProcessorQuota.Current,
                MachineBusy = machine.Busy - _machine.Busy,
                MachineTotal = machine.Total - _machine.Total,
                GcPause = GC.GetTotalPauseDuration() - _gcPause,
                WorkingSet = Environment.WorkingSet,
                SchedulingDelay = delays,
            };
    }

    public async ValueTask DisposeAsync()
    {
        _timer?.Dispose();
        await _loop;
    }

    /// <summary>Returns the machine's processor time since it started; zero on systems other than Linux, which have no file for it.</summary>
    private (TimeSpan Busy, TimeSpan Total) ReadMachine()
    {
        const string path = "/proc/stat";
        if (!OperatingSystem.IsLinux() || !File.Exists(path))
        {
            return default;
        }

        // "cpu  user nice system idle iowait irq softirq steal …", in hundredths of a second. User and nice already include the fields after steal.
        lock (_readingMachine)
        {
            try
            {
                var times = File.ReadLines(path).First().Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Take(8)
                    .Select(time => TimeSpan.FromMilliseconds(10 * long.Parse(time, CultureInfo.InvariantCulture))).ToArray();
                var total = times.Aggregate(TimeSpan.Zero, (sum, time) => sum + time);
                _lastMachine = (total - times[3] - times[4], total);
            }
            catch (IOException)
            {
                // The test has used up the file handles of this process. The previous times must do.
            }

            return _lastMachine;
        }
    }

    private async Task ProbeAsync(PeriodicTimer timer)
    {
        var ticks = (long)(Period.TotalSeconds * _clock.TimestampFrequency);
        var last = _started;
        while (await timer.WaitForNextTickAsync())
        {
            _probe.Queue(due: last + ticks);
            last = _clock.GetTimestamp();
        }
    }
}
