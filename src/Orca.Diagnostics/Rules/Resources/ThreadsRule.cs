using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>The service blocks the threads of its pool.</summary>
internal sealed class ThreadsRule(Instance at) : IRule
{
    /// <summary>The work items that make a queue.</summary>
    public const double Queued = 2;

    // The pool is held if so many of its threads wait, and such a share of them: on average, or in one capture.
    private const double LeastHeld = 1.5, LeastShare = 0.4, LeastAtOnce = 4, ShareAtOnce = 0.6;

    // So many work items make a long queue. So many new threads show growth, and twice as many without stacks.
    private const double LongQueue = 10, Growth = 2;

    // Blocked threads explain own code from this share of it if they hold the pool, and else from this.
    private const double LeastIfHeld = 0.5, LeastAlone = 0.75, Missed = 1.25;

    private readonly double _seen = at.Stacks.ShareOfOwnTime(ThreadActivity.Blocked);
    private readonly bool _holdsPool = IsPoolHeld(at) && !LockRule.HoldsPool(at);

    public string Kind => Kinds.Threads;

    // A native call can be a wait.
    public bool? IsInnocent =>
        at.Max(Signal.ThreadQueue) <= Queued && !at.Stacks.Show(busy => busy.Activity == ThreadActivity.Blocked || busy.IsNative);

    /// <summary>Returns whether the pool's threads were held, so that it had to grow or let work wait.</summary>
    public static bool IsPoolHeld(Instance at)
    {
        var pool = Pool.Measure(at.View, at.Excess.From, at.Excess.To);
        if (at.View.Captures.IsEmpty && !at.View.Has(Signal.LockWait))
        {
            return at.Mean(Signal.ThreadQueue) >= Queued && pool.Most - pool.Least >= 2 * Growth;
        }

        // A pool that has grown keeps its threads when they are idle again, so one moment can be enough.
        var held = LockRule.CountWaiters(at) + at.Stacks.Count(ThreadActivity.Blocked);
        var threads = at.Stacks.Captures.Average(capture => (double?)Size(capture)) ?? at.Mean(Signal.Threads);
        var isHeld = held >= Math.Max(LeastHeld, LeastShare * threads) || at.Stacks.Captures.Exists(IsHeldAtOnce);

        // It also counts threads that it has put to rest, even while much work waits and processors are free.
        isHeld |= held >= Math.Max(LeastHeld, 2 * at.Stacks.Count(ThreadActivity.Running))
            && at.Mean(Signal.ThreadQueue) >= LongQueue && at.Mean(Signal.MachineBusy) < Instance.Full;
        return isHeld && (pool.Queued is null or >= Queued || pool.Most - pool.Least >= Growth);

        double Size(StackCapture capture) => at.View.Mean(Signal.Threads, capture.From - Stacks.Margin, capture.To + Stacks.Margin) ?? 0;

        bool IsHeldAtOnce(StackCapture capture) => Math.Max(LeastAtOnce, ShareAtOnce * Size(capture))
            <= capture.Threads.Where(busy => busy.Activity != ThreadActivity.Running).Sum(busy => busy.Count);
    }

    public double Explain(Piece piece)
    {
        var blocked = at.IsOwn(piece) && _seen >= (_holdsPool ? LeastIfHeld : LeastAlone) ? Missed * _seen * piece.Time : 0;
        return Math.Max(blocked, _holdsPool ? at.Queueing(piece) : 0);
    }

    public IFigures Measure(Claim claim)
    {
        var busy = at.Stacks.Busiest(ThreadActivity.Blocked);
        return new Figures(busy, at.FindEndpoint(busy), Pool.Measure(claim));
    }

    private sealed record Figures(BusyThreads? Busy, string? Endpoint, Pool Pool) : IFigures
    {
        public Wording Word(string service)
        {
            var text = Busy is null
                ? $"The thread pool of {service} was starved."
                : $"{Busy.Method} blocks {Count(Busy.Count, "thread")} of the thread pool in {(Busy.Call is [] ? "native code" : Busy.Call)}.";
            return new([text, Longest(Endpoint), Pool.Word()], [], Signal.Threads) { StartsWithName = Busy is not null };
        }
    }
}

/// <summary>The fewest and the most threads of the pool, and the most work items that waited.</summary>
internal sealed record Pool(double? Least, double? Most, double? Queued)
{
    public static Pool Measure(Claim claim) => Measure(claim.At.View, claim.From, claim.To);

    public static Pool Measure(ServiceView view, double from, double to) => new(
        view.Min(Signal.Threads, from - (2 * Instance.Tick), to),
        view.Max(Signal.Threads, from, to + Instance.Tick),
        view.Max(Signal.ThreadQueue, from, to + Instance.Tick));

    public string? Word()
    {
        var size = Most > Least ? $"grew from {Number(Least.Value)} to {Number(Most.Value)} threads" : $"had {Count(Most ?? 0, "thread")}";
        return Most is null ? null : $"The pool {size}{(Queued > 0 ? $", and up to {Count(Queued.Value, "work item")} waited" : "")}.";
    }
}
