using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results.Profiles;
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

    /// <summary>Returns whether most threads that wait for a lock do so to log an error, which has another cause.</summary>
    public static bool LogsErrors(Instance at)
    {
        return at.Stacks.Paths.Where(Waits).Sum(path => IsOfError(path) ? path.Time : -path.Time) > 0;

        static bool IsOfError(CallPath path) => path.Frames.Any(frame => Has(frame.Name, "Logger"))
            && path.Frames.Any(frame => !frame.IsOwn && (Has(frame.Name, "Error") || Has(frame.Name, "UnhandledException")));

        static bool Has(string name, string word) => name.Contains(word, StringComparison.Ordinal);
    }

    public double Explain(Piece piece) =>
        Math.Max(at.IsOwn(piece) && _share >= LeastShare ? WithHolder * _share * piece.Time : 0, _holdsPool ? at.Queueing(piece) : 0);

    public bool Causes(string kind) => _holdsPool && ThreadsRule.FollowsFromStarvation(at, kind);

    public IFigures Measure(Claim claim)
    {
        var (busy, blocked) = (at.Stacks.Busiest(ThreadActivity.Locked), at.Stacks.Busiest(ThreadActivity.Blocked));
        var heldIn = Stacks.WithoutLine(blocked) == Stacks.WithoutLine(busy) ? blocked?.Call : null;
        var longest = claim.Pieces.Where(at.IsOwn).Max(piece => (double?)piece.Time);
        return new Figures(busy?.Method, CountWaiters(at), longest, at.FindEndpoint(busy), heldIn, _holdsPool ? Pool.Measure(at) : null)
        {
            Details = LogsErrors(at) ? "They were logging errors, so fix those first." : WordHolder() ?? at.Stacks.WordInside(busy),
        };
    }

    private static bool Waits(CallPath path) => path.Frames[^1] == ProfileFrame.LockWait;

    // A lock inside a library says little. The thread that got past the same frame shows what is done under it.
    private string? WordHolder()
    {
        var taker = at.Stacks.Paths.Where(Waits)
            .GroupBy(path => path.Frames.LastOrDefault(frame => frame.IsOwn || frame.Package is not (null or "System.Private.CoreLib")))
            .MaxBy(same => same.Sum(path => path.Time))?.Key;
        var inside = at.Stacks.Paths.Where(path => !Waits(path) && path.Frames.Contains(taker))
            .Select(path => path with { Frames = [.. path.Frames.SkipWhile(frame => frame != taker).Skip(1)] });
        return taker is { IsOwn: false } && HotPath.Of(inside) is { Time: >= Stacks.FewThreads } holder
            ? $"The lock is in {taker.Place}, and its holder was in {holder.Text}."
            : null;
    }

    private sealed record Figures(string? Method, double Waiters, double? Most, string? Endpoint, string? HeldIn, Pool? Pool) : IFigures
    {
        public string? Details { get; init; }

        public Wording Word(string service)
        {
            var most = Most is { } time ? $", for up to {Time(time)}" : "";
            var text = $"Requests waited for a lock in {Method ?? service}: {Count(Waiters, "thread")} on average{most}.";
            var held = HeldIn is [_, ..] ? $"That method also waits in {HeldIn}." : null;
            return new([text, Details, Longest(Endpoint)], [held, Pool?.Word()], Signal.LockWait, Signal.Threads);
        }
    }
}
