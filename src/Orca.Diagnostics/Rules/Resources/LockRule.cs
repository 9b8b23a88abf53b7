using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>Threads wait for a lock. By Little's law, the area under their number is the time that it explains.</summary>
internal sealed class LockRule(Instance at) : IRule
{
    // The threads that have to wait near a request, and the share of the own time from which the lock explains any of it.
    private const double LeastWaiters = 0.05, LeastShare = 0.4;

    // The thread that holds the lock is slow too.
    private const double WithHolder = 1.25;

    private readonly double _measured = Math.Min(1, at.Total(Signal.LockWait) / at.OwnLeft);
    private readonly double _seen = at.Stacks.ShareOfOwnTime(ThreadActivity.Locked);
    private readonly bool _holdsPool = HoldsPool(at);

    public string Kind => Kinds.Lock;

    public bool? IsInnocent => at.Max(Signal.LockWait) < Math.Min(Excess.Small, at.Excess.Matters / 2)
        && !at.Stacks.Show(busy => busy.Activity == ThreadActivity.Locked);

    public static double CountWaiters(Instance at) => Math.Max(at.Stacks.Count(ThreadActivity.Locked), at.Mean(Signal.LockWait));

    public static bool HoldsPool(Instance at) => ThreadsRule.IsPoolHeld(at) && CountWaiters(at) > at.Stacks.Count(ThreadActivity.Blocked);

    public double Explain(Piece piece)
    {
        var share = Math.Max(at.Near(Signal.LockWait, piece) >= LeastWaiters ? _measured : 0, _seen);
        var waited = at.IsOwn(piece) && share >= LeastShare ? WithHolder * share * piece.Time : 0;
        return Math.Max(waited, _holdsPool ? at.Queueing(piece) : 0);
    }

    public IFigures Measure(Claim claim)
    {
        var (busy, blocked) = (at.Stacks.Busiest(ThreadActivity.Locked), at.Stacks.Busiest(ThreadActivity.Blocked));
        return new Figures(
            busy?.Method,
            Math.Max(claim.Mean(Signal.LockWait), busy?.Count ?? 0),
            claim.Pieces.Where(piece => piece.Place.IsOwn).Max(piece => (double?)piece.Time),
            at.FindEndpoint(busy),
            Stacks.NameOf(blocked) == Stacks.NameOf(busy) ? blocked?.Call : null,
            _holdsPool ? Pool.Measure(claim) : null);
    }

    private sealed record Figures(string? Method, double Waiters, double? Most, string? Endpoint, string? HeldIn, Pool? Pool) : IFigures
    {
        public Wording Word(string service)
        {
            var most = Most is { } time ? $", for up to {Time(time)}" : "";
            return new(
                [$"Requests waited for a lock in {Method ?? service}: {Count(Waiters, "thread")} on average{most}.", Longest(Endpoint)],
                [HeldIn is [_, ..] ? $"That method also waits in {HeldIn}." : null, Pool?.Word()],
                Signal.LockWait,
                Signal.Threads);
        }
    }
}
