using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Threads wait for a lock. By Little's law, the area under their number is the time that it explains.</summary>
internal sealed class LockRule(Instance at) : IRule
{
    private const double LeastShare = 0.4, WithHolder = 1.25;

    private readonly double _share = Math.Max(at.Total(Signal.LockWait) / at.OwnLeft, at.Stacks.ShareOfOwnTime(ThreadActivity.Locked));
    private readonly bool _holdsPool = HoldsPool(at);

    public bool? IsInnocent =>
        at.Max(Signal.LockWait) < Math.Min(Excess.SmallShare, at.Excess.Matters / 2) && CountWaiters(at) < Stacks.FewThreads;

    public static double CountWaiters(Instance at) => Math.Max(at.Stacks.Count(ThreadActivity.Locked), at.Mean(Signal.LockWait));

    public static bool HoldsPool(Instance at) => ThreadsRule.IsPoolHeld(at) && CountWaiters(at) > at.Stacks.Count(ThreadActivity.Blocked);

    public double Explain(Piece piece) =>
        Math.Max(at.IsOwn(piece) && _share >= LeastShare ? WithHolder * _share * piece.Time : 0, _holdsPool ? at.Queueing(piece) : 0);

    public Wording Word(Claim claim, string service)
    {
        var (busy, blocked) = (at.Stacks.Busiest(ThreadActivity.Locked), at.Stacks.Busiest(ThreadActivity.Blocked));
        var heldIn = Stacks.WithoutLine(blocked) == Stacks.WithoutLine(busy) ? blocked?.Call : null;
        var most = claim.Pieces.Where(at.IsOwn).Max(piece => (double?)piece.Time) is { } time ? $", for up to {Time(time)}" : "";
        var text = $"Requests waited for a lock in {busy?.Method ?? service}: {Count(CountWaiters(at), "thread")} on average{most}.";
        var held = heldIn is [_, ..] ? $"That method also waits in {heldIn}." : null;
        var pool = _holdsPool ? Pool.Measure(at).Word() : null;
        return new([text, Longest(at.FindEndpoint(busy))], [held, pool], Signal.LockWait, Signal.Threads);
    }
}
