using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>Other processes take the processors that the service lacks.</summary>
internal sealed class MachineRule(Instance at) : IRule
{
    private readonly CpuRule _cpu = new(at);
    private readonly bool _computes = at.Stacks.ShareOfOwnTime(ThreadActivity.Running) >= 0.5;

    // Threads that the service's own methods hold are its fault on any machine.
    private readonly bool _holdsPool = ThreadsRule.IsPoolHeld(at) && at.Stacks.Count(busy => busy.Activity != ThreadActivity.Running) > 0;

    public string Kind => Kinds.Machine;

    public double Explain(Piece piece) => _holdsPool || GcRule.IsCollecting(at, piece) || !_cpu.IsMachineShort(piece)
        ? 0
        : Math.Max(_cpu.Queueing(piece), _computes && at.IsOwn(piece) ? piece.Time : 0);

    public IFigures Measure(Claim claim) => new Figures(
        claim.Mean(Signal.Cpu),
        claim.Mean(Signal.OrcaCpu),
        at.View.Has(Signal.MachineBusy) ? Math.Max(0, claim.Mean(Signal.OthersCpu) - claim.Mean(Signal.OrcaCpu)) : null,
        claim.Mean(Signal.DatabaseCpu),
        CpuRule.FindBusyMethod(at));

    // Orca is whichever of its processes watches on that machine: the leader, or a watcher.
    private sealed record Figures(double Own, double Orca, double? Others, double Database, string? Method) : IFigures
    {
        public Wording Word(string service)
        {
            if (Others is not { } others)
            {
                var text = $"The event loop of {service} was full, but got only {Share(Own)} of a processor.";
                return new([text, "Other processes or a limit took the rest, unless it blocks in synchronous I/O."], [], Signal.EventLoop, Signal.Cpu);
            }

            var all = Math.Max(Own + Orca + others, double.Epsilon);
            var shares = $"it got {Share(Own / all)}, Orca {Share(Orca / all)}, and other processes {Share(others / all)}";
            return new(
                [$"The machine was full, so these times say little about {service}.", $"Of the processor time, {shares}."],
                [
                    Method is null ? null : $"Its busiest method is {Method}.",
                    Database >= Excess.Small ? $"A database took {Count(Database, "processor")}." : null,
                ],
                Signal.Cpu);
        }
    }
}

/// <summary>Gives a full machine what is left and doesn't stand out, and the wait before the server if the machine shows in it.</summary>
internal sealed class JitterRule(Instance at) : IRule
{
    // The threads that wait for a processor.
    private const double Short = 0.2;

    public string Kind => Kinds.Machine;

    public double Explain(Piece piece)
    {
        var isExplained = piece.Kind is StepKind.BeforeServer or StepKind.Unknown
            ? at.Mean(Signal.CpuWait, piece) is null or >= Short || piece.Time < Instance.Jitter || at.Excess.CanBeOrca(piece)
            : !at.StandsOut(piece);
        return isExplained && at.Has(piece) && at.IsFull(piece) ? piece.Time : 0;
    }

    public IFigures Measure(Claim claim) => new MachineRule(at).Measure(claim);
}
