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

    public IFigures Measure(Claim claim)
    {
        var (busy, blocked) = (at.Stacks.Busiest(ThreadActivity.Locked), at.Stacks.Busiest(ThreadActivity.Blocked));
        var heldIn = Stacks.WithoutLine(blocked) == Stacks.WithoutLine(busy) ? blocked?.Call : null;
        var longest = claim.Pieces.Where(at.IsOwn).Max(piece => (double?)piece.Time);
        return new Figures(busy?.Method, CountWaiters(at), longest, at.FindEndpoint(busy), heldIn, _holdsPool ? Pool.Measure(at) : null);
    }

    private sealed record Figures(string? Method, double Waiters, double? Most, string? Endpoint, string? HeldIn, Pool? Pool) : IFigures
    {
        public Wording Word(string service)
        {
            var most = Most is { } time ? $", for up to {Time(time)}" : "";
            var text = $"Requests waited for a lock in {Method ?? service}: {Count(Waiters, "thread")} on average{most}.";
            var held = HeldIn is [_, ..] ? $"That method also waits in {HeldIn}." : null;
            return new([text, Longest(Endpoint)], [held, Pool?.Word()], Signal.LockWait, Signal.Threads);
        }
    }
}
