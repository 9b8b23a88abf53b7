using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Tests.Execution;
using Orca.Tests.Simulation;

namespace Orca.Tests.Oracles;

/// <summary>The only CPU of a drone, and the way of its requests. Each waits for it three times, as one with a handshake does.</summary>
internal sealed class SimulatedCpu(DrivenDispatcher dispatcher, HttpMessageHandler target, SimulatedTime time, double requestCost)
    : DelegatingHandler(target)
{
    private DroneHealthProbe? _probe;
    private Histogram? _idle;
    private TimeSpan _used;

    /// <summary>Gets whether the work blocks the drone's only thread, and leaves the CPU idle.</summary>
    public bool Blocks { get; init; }

    /// <summary>Takes the drone's probe. Its delays count from a second before the start on, as those of a real drone do.</summary>
    public void Watch(DroneHealthProbe probe, TimeSpan start)
    {
        _probe = probe;
        var wait = start - time.Now - TimeSpan.FromSeconds(1);
        time.CreateTimer(_ => _idle = probe.Sample().SchedulingDelay, null, wait, Timeout.InfiniteTimeSpan);
    }

    public DroneHealth Sample(TimeSpan elapsed) => new()
    {
        SchedulingDelay = _probe!.Sample().SchedulingDelay.Since(_idle!),
        DelayBeforeLoad = _probe.DelayBeforeLoad,
        Processors = 1,
        Elapsed = elapsed,
        Processor = Blocks ? default : _used,
        Blocked = Blocks ? _used : default,
    };

    /// <summary>Waits for the CPU, and then computes for some seconds.</summary>
    public Task ComputeAsync(double seconds)
    {
        var turn = new Turn(this, TimeSpan.FromSeconds(seconds));
        dispatcher.Run(turn);
        return turn.Task;
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        await ComputeAsync(requestCost / 3);
        await ComputeAsync(requestCost / 3);
        var response = await base.SendAsync(request, cancellationToken);
        await ComputeAsync(requestCost / 3);
        return response;
    }

    private void Begin(Turn turn, TimeSpan length)
    {
        if (length == TimeSpan.Zero)
        {
            turn.SetResult();
            return;
        }

        dispatcher.Occupy();
        _used += length;
        time.CreateTimer(_ => dispatcher.Release(turn.SetResult), null, length, Timeout.InfiniteTimeSpan);
    }

    private sealed class Turn(SimulatedCpu cpu, TimeSpan length) : TaskCompletionSource, IThreadPoolWorkItem
    {
        public void Execute() => cpu.Begin(this, length);
    }
}
