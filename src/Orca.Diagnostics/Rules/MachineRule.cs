using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Other processes take the processors that the service lacks.</summary>
internal sealed class MachineRule(Instance at) : IRule
{
    private const double MostShare = 0.5, StarvedThreads = 2;

    private readonly CpuRule _cpu = new(at);
    private readonly bool _computes = at.Stacks.ShareOfOwnTime(ThreadActivity.Running) >= MostShare;

    // Threads that the service's own methods hold are its fault on any machine.
    private readonly bool _holdsPool = ThreadsRule.IsPoolHeld(at) && at.Stacks.Count(busy => busy.Activity != ThreadActivity.Running) > 0;

    // Only a request that got its response tells how long all waited. Without one, any step can be that wait.
    private readonly bool _isStarved = !at.Excess.Has(StepKind.BeforeServer) && at.Mean(Signal.CpuWait) >= StarvedThreads;

    public double Explain(Piece piece) => _holdsPool || GcRule.IsCollecting(at, piece) || !_cpu.IsMachineShort(piece)
        ? 0
        : Math.Max(_cpu.Queueing(piece), _isStarved || (_computes && at.IsOwn(piece)) ? piece.Time : 0);

    // Orca is whichever of its processes watches on that machine: the leader, or a watcher.
    public IFigures Measure(Claim claim) => new Figures(
        claim.Mean(Signal.Cpu), claim.Mean(Signal.OrcaCpu), claim.Mean(Signal.OthersCpu), CpuRule.FindBusyMethod(at));

    private sealed record Figures(double Own, double Orca, double Others, string? Method) : IFigures
    {
        public Wording Word(string service)
        {
            var all = Own + Math.Max(Orca, Others);
            var text = Others == 0
                ? $"The event loop of {service} was saturated, but got only {Share(Own)} of a CPU. "
                    + "Other processes or a limit took the rest, unless it blocks in synchronous I/O."
                : $"The machine was saturated, so these times say little about {service}. Of the CPU time, "
                    + $"it got {Share(Own / all)}, Orca {Share(Orca / all)}, and other processes {Share((Others - Orca) / all)}.";
            return new([text], [Method is null ? null : $"Its busiest method is {Method}."], Signal.Cpu);
        }
    }
}
