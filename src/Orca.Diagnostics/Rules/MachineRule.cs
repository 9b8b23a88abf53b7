using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results.Profiles;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Other processes take the processors that the service lacks.</summary>
internal sealed class MachineRule(Instance at) : IRule
{
    private const double MostShare = 0.5, StarvedThreads = 2, LeastThreads = 0.1;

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
        claim.Mean(Signal.Cpu), claim.Mean(Signal.OrcaCpu), claim.Mean(Signal.OthersCpu), CpuRule.FindBusyMethod(at), WordProfile());

    private string? WordProfile()
    {
        var ran = at.Stacks.Paths.Where(path => path.Spent == Spent.Ran).Sum(path => path.Time);
        if (at.Stacks.Hottest() is not { } hottest || hottest.Time < Math.Max(LeastThreads, Excess.NotableShare * ran))
        {
            return null;
        }

        var (share, inside) = ($"Of the time that it ran, {Share(hottest.Time / ran)} was", hottest.Describe());
        return hottest.Own is { } own
            ? Join($"{share} in {own.Place}.", inside is null ? null : $"Most of that is {inside}.")
            : $"{share} {inside ?? "in libraries"}.";
    }

    private sealed record Figures(double Own, double Orca, double Others, string? Method, string? Profile) : IFigures
    {
        public Wording Word(string service)
        {
            var all = Own + Math.Max(Orca, Others);
            var text = Others == 0
                ? $"The event loop of {service} was saturated, but got only {Share(Own)} of a CPU. "
                    + "Other processes or a limit took the rest, unless it blocks in synchronous I/O."
                : $"The machine was saturated, so these times say little about {service}. Of the CPU time, "
                    + $"it got {Share(Own / all)}, Orca {Share(Orca / all)}, and other processes {Share((Others - Orca) / all)}.";
            return new([text, Profile], [Method is null || Profile is not null ? null : $"Its busiest method is {Method}."], Signal.Cpu);
        }
    }
}
