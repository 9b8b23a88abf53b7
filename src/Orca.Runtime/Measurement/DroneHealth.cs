using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>The state of a drone's process, cumulative since its load began.</summary>
internal sealed record DroneHealth
{
    /// <summary>Gets the processor time of the process.</summary>
    public TimeSpan Processor { get; init; }

    /// <summary>Gets the time since the load began.</summary>
    public TimeSpan Elapsed { get; init; }

    /// <summary>Gets how many processors the process may use.</summary>
    public int Processors { get; init; }

    /// <summary>Gets the limit of the process's container, in processors; 0 without one.</summary>
    public double Quota { get; init; }

    /// <summary>Gets how much processor time the process may use, in processors.</summary>
    public double Allowed => Quota > 0 ? Math.Min(Quota, Processors) : Processors;

    /// <summary>Gets the processor time of all programs on the machine; zero if unknown.</summary>
    public TimeSpan MachineBusy { get; init; }

    /// <summary>Gets the processor time that the machine had, idle time included; zero if unknown.</summary>
    public TimeSpan MachineTotal { get; init; }

    public TimeSpan GcPause { get; init; }

    /// <summary>Gets the memory of the process, in bytes.</summary>
    public long WorkingSet { get; init; }

    /// <summary>Gets how long work items waited for a thread, in nanoseconds, measured every 20 ms.</summary>
    public required Histogram SchedulingDelay { get; init; }

    /// <summary>Gets the longest such wait while the first users started, which they do before the load.</summary>
    public TimeSpan DelayBeforeLoad { get; init; }

    /// <summary>Gets whether the process is a host's, whose CPU time can also be that of the target.</summary>
    public bool SharesProcess { get; init; }

    /// <summary>Gets for how long threads that run users were blocked, measured every 20 ms.</summary>
    public TimeSpan Blocked { get; init; }

    /// <summary>Gets for how long the process didn't run at all, in pauses of a second or more.</summary>
    public TimeSpan Suspended { get; init; }

    /// <summary>Gets the share of its processors that the process used, 0 to 1.</summary>
    public double ProcessorShare => Elapsed > TimeSpan.Zero && Processors > 0 ? Processor / Elapsed / Allowed : 0;

    /// <summary>Gets the share of the machine's processors that all programs used, 0 to 1; null if unknown.</summary>
    public double? MachineShare => MachineTotal > TimeSpan.Zero ? MachineBusy / MachineTotal : null;

    /// <summary>Returns this state with the CPU usage of another, both the process's and the machine's.</summary>
    public DroneHealth WithUsageOf(DroneHealth other) => this with
    {
        Processor = other.Processor,
        Elapsed = other.Elapsed,
        MachineBusy = other.MachineBusy,
        MachineTotal = other.MachineTotal,
    };

    /// <summary>Returns the change since an earlier state of the same drone.</summary>
    public DroneHealth Since(DroneHealth earlier) => this with
    {
        Processor = Counts.Since(Processor, earlier.Processor),
        Elapsed = Counts.Since(Elapsed, earlier.Elapsed),
        MachineBusy = Counts.Since(MachineBusy, earlier.MachineBusy),
        MachineTotal = Counts.Since(MachineTotal, earlier.MachineTotal),
        GcPause = Counts.Since(GcPause, earlier.GcPause),
        Blocked = Counts.Since(Blocked, earlier.Blocked),
        Suspended = Counts.Since(Suspended, earlier.Suspended),
        SchedulingDelay = SchedulingDelay.Since(earlier.SchedulingDelay),
    };
}
