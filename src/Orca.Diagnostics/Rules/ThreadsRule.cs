using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>The service blocks the threads of its pool.</summary>
internal sealed class ThreadsRule(Instance at) : IRule
{
    private const double ShortQueue = 2, LongQueue = 10, NewThreads = 4, LeastHeldThreads = 1.5, LeastHeldShare = 0.4;
    private const double LeastShare = 0.5, WithUnsampled = 1.25;

    private readonly double _share = at.Stacks.ShareOfOwnTime(ThreadActivity.Blocked);
    private readonly bool _holdsPool = IsPoolHeld(at) && !LockRule.HoldsPool(at);

    // A native call can be a wait.
    public bool? IsInnocent => at.Max(Signal.ThreadQueue) <= ShortQueue
        && at.Stacks.Count(busy => busy.Activity == ThreadActivity.Blocked || busy.IsNative) < Stacks.FewThreads;

    /// <summary>Returns whether the pool's threads were held. Without stacks, its queue and its growth have to tell.</summary>
    public static bool IsPoolHeld(Instance at)
    {
        var pool = Pool.Measure(at);
        if (at.View.Captures.IsEmpty && !at.View.Has(Signal.LockWait))
        {
            return at.Mean(Signal.ThreadQueue) >= ShortQueue && pool.Most - pool.Least >= NewThreads;
        }

        // The pool also counts threads that it has put to rest. So behind a long queue, it is enough that most busy ones wait.
        var working = Math.Max(at.Stacks.Count(ThreadActivity.Running), at.Mean(Signal.CpuWait));
        var held = LockRule.CountWaiters(at) + at.Stacks.Count(ThreadActivity.Blocked);
        var isMost = held >= LeastHeldShare * at.Mean(Signal.Threads) || (at.Mean(Signal.ThreadQueue) >= LongQueue && held >= 2 * working);
        return isMost && held >= LeastHeldThreads;
    }

    /// <summary>Returns whether what a kind claims follows from a starved pool: a query or a call needs a thread to end.</summary>
    public static bool FollowsFromStarvation(Instance at, string kind) => at.Mean(Signal.ThreadQueue) >= LongQueue && kind switch
    {
        Kinds.DatabasePool or Kinds.SlowQuery =>
            at.Stacks.Busiest(ThreadActivity.Blocked) is not { IsQuerying: true } && AreFastAtBest(at, StepKind.Query),
        Kinds.HttpPool or Kinds.Downstream => AreFastAtBest(at, StepKind.Call),
        _ => false,
    };

    public bool Causes(string kind) => _holdsPool && FollowsFromStarvation(at, kind);

    public double Explain(Piece piece)
    {
        var isBlocked = at.IsOwn(piece) && _share >= LeastShare;
        return Math.Max(isBlocked ? WithUnsampled * _share * piece.Time : 0, _holdsPool ? at.Queueing(piece) : 0);
    }

    public IFigures Measure(Claim claim)
    {
        var busy = at.Stacks.Busiest(ThreadActivity.Blocked);
        return new Figures(busy, at.FindEndpoint(busy), Pool.Measure(at), at.Stacks.WordInside(busy));
    }

    // A step that is too slow even at its best is a separate cause.
    private static bool AreFastAtBest(Instance at, StepKind kind)
    {
        var times = at.Excess.WithCold.SelectMany(request => request.Steps).ToLookup(step => step.Place, step => step.Time);
        return at.Excess.Whole.Where(piece => piece.Kind == kind && at.Has(piece)).DistinctBy(piece => piece.Place)
            .All(piece => times[piece.Place].Min() - Usual(piece) < at.Excess.Matters);

        static double Usual(Piece piece) => piece.Step.Time - piece.Time;
    }

    private sealed record Figures(BusyThreads? Busy, string? Endpoint, Pool Pool, string? Inside) : IFigures
    {
        public Wording Word(string service)
        {
            var text = Busy is var (_, method, call, threads)
                ? $"{method} blocks {Count(threads, "thread")} of the thread pool in {(call is [] ? "native code" : call)}."
                : $"The thread pool of {service} was starved.";
            return new([text, Inside, Longest(Endpoint), Pool.Word()], [], Signal.Threads) { StartsWithName = Busy is not null };
        }
    }
}

/// <summary>The fewest and the most threads of the pool, and the most work items that waited.</summary>
internal sealed record Pool(double? Least, double? Most, double? Queued)
{
    public static Pool Measure(Instance at) => new(
        at.View.Min(Signal.Threads, at.Excess.From - Instance.Tick, at.Excess.To), at.Max(Signal.Threads), at.Max(Signal.ThreadQueue));

    public string? Word()
    {
        var size = Most > Least ? $"grew from {Number(Least.Value)} to {Number(Most.Value)} threads" : $"had {Count(Most ?? 0, "thread")}";
        return Most is null ? null : $"The pool {size}{(Queued > 0 ? $", and up to {Count(Queued.Value, "work item")} waited" : "")}.";
    }
}
