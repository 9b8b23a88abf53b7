using System.Collections.Immutable;
using Orca.Execution.Queues;
using Orca.Execution.Scenarios;
using Orca.Plans;

namespace Orca.Execution.Engine;

/// <summary>Keeps the receivers of queues at work after the load, until no more message is awaited. Called by the dispatcher.</summary>
internal sealed class QueueWait(RunState run, QueueLog log, RunPlan plan, ImmutableArray<ScenarioEngine> scenarios)
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(50);

    private long _checkAt = long.MinValue;

    /// <summary>Gets whether the load may end. Thread-safe.</summary>
    public bool IsOver => log.IsReleased;

    /// <summary>Returns whether a scenario's listeners stay after its end. If senders go on by then, the plan wants them gone.</summary>
    public bool Keeps(ScenarioEngine listeners, TimeSpan at, int epoch) =>
        !IsOver && scenarios.All(other => other.HasListeners || other.End <= listeners.End || other.HasGivenAll(at, epoch));

    /// <summary>Returns the timestamp of the next call.</summary>
    public long Advance(long now, int epoch)
    {
        if (IsOver || (now < _checkAt && !run.IsStopped))
        {
            return IsOver ? long.MaxValue : _checkAt;
        }

        var at = run.Clock.At(now);
        if (run.Lease.WasGranted && !run.Lease.Holds(now))
        {
            log.Receivers.Pause(log.TimeOf(run.Lease.Until), log.TimeOf(now));
        }

        log.IsQuiet = scenarios.All(scenario => scenario.HasGivenAll(at, epoch) || scenario.HasOnlyListeningLeft(at))
            && !scenarios.Any(scenario => scenario.HasSenders);
        if ((log.IsQuiet && log.IsDrained) || run.IsStopped || at >= plan.Duration + plan.QueueTimeout)
        {
            log.IsReleased = true;
            Interlocked.MemoryBarrier();
            foreach (var scenario in scenarios)
            {
                scenario.ReleaseListeners();
            }
        }

        return _checkAt = now + run.Clock.Units(CheckEvery);
    }
}
