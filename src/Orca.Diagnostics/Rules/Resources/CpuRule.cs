using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>The service computes: it fills its processors, its quota, or its event loop, or a request computes for too long.</summary>
internal sealed class CpuRule(Instance at) : IRule
{
    /// <summary>The share of its processors that fills them.</summary>
    public const double Full = 0.8;

    // An event loop also counts as busy while it waits for a processor, so it needs this much of one.
    private const double FullLoop = 0.85, LeastCpuOfLoop = 0.5;

    // The threads that wait for a processor on a machine that lacks them, and those that are worth a word.
    private const double Lacking = 0.7, Waiting = 0.5;

    // A busy method has so many threads, and this share of the service's processor time.
    private const double LeastThreads = 0.25, LeastShare = 0.4;

    // The shares of a whole that are most of it, and a large part of it.
    private const double Most = 0.6, Much = 0.35;

    // Work under one lock can't use so many processors.
    private const double Parallel = 1.5;

    private readonly double _processors = CountProcessors(at);
    private readonly bool _hasBusyMethod = FindBusyMethod(at) is not null;
    private readonly bool _computes = Computes(at);
    private readonly bool _computesTooLong = ComputesTooLong(at);

    // The most of the excess in its own code that the service can have computed, or waited for a processor.
    private readonly double _computing = Math.Min(1, (at.Excess.To - at.Excess.From) / at.OwnLeft * Math.Max(
        at.Stacks.Count(ThreadActivity.Running), Math.Max(at.Mean(Signal.Cpu) + at.Mean(Signal.CpuWait), at.Mean(Signal.EventLoop))));

    public string Kind => Kinds.Cpu;

    public bool? IsInnocent
    {
        get
        {
            // On another machine, a flat use can be the limit of a container.
            var signal = at.View.Has(Signal.EventLoop) ? Signal.EventLoop : Signal.Cpu;
            var (mean, most) = (at.Mean(signal), at.Max(signal) ?? double.PositiveInfinity);
            var canBeLimited = !at.View.Has(Signal.MachineBusy) && mean >= Math.Max(Excess.Small / 2, Full * most);
            var waits = at.Mean(Signal.CpuWait) >= Waiting || at.Mean(Signal.Throttled) >= Excess.Small;
            return !canBeLimited && !waits && most < Most * double.MinNumber(_processors, at.View.Has(Signal.Processors) ? Parallel : 1)
                && at.Total(signal) < Excess.Small * at.Excess.Total;
        }
    }

    /// <summary>Returns the method that takes much of the service's processor time, other than by starting I/O, or null.</summary>
    public static string? FindBusyMethod(Instance at) => at.Stacks.Busiest(ThreadActivity.Running) switch
    {
        { IsQuerying: false } busy when busy.Count >= Math.Max(LeastThreads, LeastShare * at.Mean(Signal.Cpu))
            && !busy.Call.EndsWith("Async", StringComparison.Ordinal)
            && (!busy.IsOfLibrary || busy.Count >= at.Stacks.Count(ThreadActivity.Running) / 2) => busy.Method,
        _ => null,
    };

    public double Explain(Piece piece)
    {
        var own = at.IsOwn(piece) ? piece.Time : 0;
        if (_computesTooLong)
        {
            return Math.Max(own, at.Queueing(piece));
        }

        if (GcRule.IsCollecting(at, piece))
        {
            return 0;
        }

        if (IsOutOfCpu(piece))
        {
            return Math.Max(_computing * own, Queueing(piece));
        }

        var hasOtherReason = IsMachineShort(piece) || at.Mean(Signal.GcPause, piece) > GcRule.Notable;
        return _computes && !hasOtherReason ? own : 0;
    }

    /// <summary>Returns the seconds that wait for a processor. A full event loop also sends a call, and reads its response, late.</summary>
    public double Queueing(Piece piece) =>
        piece.Place is { Kind: StepKind.BeforeServer, IsCalled: true } && IsLoopFull(piece) && piece.Request.IsIn(at.View)
            ? piece.Time
            : at.Queueing(piece);

    /// <summary>Returns whether the service lacks processors that others take.</summary>
    public bool IsMachineShort(Piece piece) => (LacksProcessors(piece) || IsLoopFull(piece)) && !IsOutOfCpu(piece);

    // Overload fills any lock, as its holder waits for a processor too.
    public bool Causes(string kind) => kind == Kinds.Lock && _hasBusyMethod
        && (at.Mean(Signal.Cpu) >= Parallel || at.Stacks.Busiest(ThreadActivity.Locked) is { IsOfLibrary: true })
        && at.Excess.Whole.Where(at.Has).Where(IsOutOfCpu).Size() >= Most * at.Excess.Whole.Where(at.Has).Size();

    public IFigures Measure(Claim claim)
    {
        var busy = at.Stacks.Busiest(ThreadActivity.Running);
        var loop = at.View.Has(Signal.EventLoop) ? claim.Mean(Signal.EventLoop) : (double?)null;
        var garbage = claim.Mean(Signal.GcPause) >= GcRule.Notable ? GcRule.MeasureGarbage(claim) : null;
        return new Figures(claim.Mean(Signal.Cpu), _processors, claim.Mean(Signal.CpuWait), loop, busy, at.FindEndpoint(busy), garbage);
    }

    private static double CountProcessors(Instance at) =>
        new[] { Signal.CpuLimit, Signal.Processors }.Min(signal => at.View.Max(signal, 0, at.Excess.To)) is > 0 and var count ? count : double.NaN;

    // At a low rate, stacks meet few requests. The processor time then has to cover most of their own time.
    private static bool Computes(Instance at)
    {
        var own = at.Requests.Sum(request => request.Weight * at.OwnTime(request)) / (at.Excess.To - at.Excess.From);
        var isCovered = at.Mean(Signal.Cpu) >= Most * own && at.Stacks.Busiest(ThreadActivity.Running)?.Count >= Much * own;
        var hasCpuTime = !at.View.Has(Signal.Cpu) || at.Total(Signal.Cpu) >= LeastThreads * at.OwnLeft;
        return isCovered || (hasCpuTime && at.Stacks.ShareOfOwnTime(ThreadActivity.Running) >= Most);
    }

    // Waiting for a processor adds nothing to the processor time of a request, so that shows what the request takes at best.
    private static bool ComputesTooLong(Instance at)
    {
        var inside = at.Excess.Whole.FindAll(piece => at.Has(piece) && piece.Kind != StepKind.BeforeServer);
        var (own, paused) = (inside.FindAll(at.IsOwn), at.Mean(Signal.GcPause));
        var hasOtherReason = paused >= 0.5 || GcRule.IsInduced(at) || ThreadsRule.IsPoolHeld(at);
        if (own is [] || own.Size() < Much * inside.Size() || hasOtherReason)
        {
            return false;
        }

        var (endpoint, running) = (own.Largest(piece => piece.Request.Endpoint).Key, at.Stacks.Count(ThreadActivity.Running));
        var share = at.Stacks.Busiest(ThreadActivity.Running)?.Count / running;
        var each = share * (1 - paused) * at.Total(Signal.Cpu) / at.Requests.Where(one => one.Endpoint == endpoint).Sum(one => one.Weight);

        // A request that awaits in between queues for a thread, behind the others that compute.
        var fillsPool = running >= CountProcessors(at) && at.Mean(Signal.ThreadQueue) >= ThreadsRule.Queued;
        return (fillsPool || at.Stacks.ShareOfOwnTime(ThreadActivity.Running) >= 0.5) && share >= 0.5 && each >= at.Excess.Matters;
    }

    // On a full machine, the service has to be the main user, or with its replicas a large one that has a busy method.
    private bool IsOutOfCpu(Piece piece)
    {
        var (used, others) = (at.Mean(Signal.Cpu, piece), at.Mean(Signal.OthersCpu, piece));
        var isLarge = _hasBusyMethod && at.Replicas.Sum(one => one.Mean(Signal.Cpu, piece.Request.Start, piece.Request.End)) > others / 2;
        var isLimited = used >= Full * _processors || at.Mean(Signal.Throttled, piece) >= Container.Throttling;
        return isLimited || (IsLoopFull(piece) && used is null or >= LeastCpuOfLoop) || (LacksProcessors(piece) && (used > others || isLarge));
    }

    private bool IsLoopFull(Piece piece) => at.Mean(Signal.EventLoop, piece) >= FullLoop;

    private bool LacksProcessors(Piece piece) => at.IsFull(piece) && at.Mean(Signal.CpuWait, piece) is null or >= Lacking;

    private sealed record Figures(
        double Used, double Processors, double Ready, double? Loop, BusyThreads? Busy, string? Endpoint, Garbage? Garbage) : IFigures
    {
        public Wording Word(string service)
        {
            var share = Used > 0 && Processors > 0 ? $", with {Share(Used / Processors)} of its {Count(Processors, "processor")}" : "";
            string?[] text =
            [
                Loop is { } loop ? $"The event loop of {service} was busy {Share(loop)} of the time." : $"{service} spent the time computing{share}.",
                Busy is null ? null : $"Its busiest method is {Code(Busy.Method, Busy.Call)}.",
                Longest(Endpoint),
                Garbage is null ? null : Join($"Garbage collection paused it for {Share(Garbage.Paused)} of the time.", Garbage.Word()),
                Loop > 0 && Used == 0
                    ? "On a full machine, that includes waiting for a processor. Send the metric process.cpu.time to tell."
                    : null,
            ];
            string?[] evidence =
            [
                Busy is null ? null : $"On average, {Count(Busy.Count, "thread")} ran in that method.",
                Ready >= Waiting ? $"On average, {Count(Ready, "thread")} waited for a processor." : null,
            ];
            return new(text, evidence, Loop is null ? Signal.Cpu : Signal.EventLoop) { StartsWithName = Loop is null };
        }
    }
}
