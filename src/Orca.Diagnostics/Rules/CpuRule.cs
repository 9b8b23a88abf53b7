using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>The service computes: it fills its processors, its quota, or its event loop, or a request computes for too long.</summary>
internal sealed class CpuRule(Instance at) : IRule
{
    private const double FullProcessors = 0.8, FullLoop = 0.85, LeastCpuOfFullLoop = 0.5, ParallelUse = 1.5;
    private const double LackingThreads = 0.7, MostShare = 0.6, Half = 0.5, LargeShare = 0.35;

    private readonly bool _hasBusyMethod = FindBusyMethod(at) is not null;
    private readonly bool _computes = Computes(at), _computesTooLong = ComputesTooLong(at);
    private readonly double _processors =
        new[] { Signal.CpuLimit, Signal.Processors }.Min(one => at.View.Max(one, 0, at.Excess.To)) is > 0 and var most ? most : double.NaN;

    // The most of the excess in its own code that the service can have computed, or waited for a processor.
    private readonly double _computing = Math.Min(1, (at.Excess.To - at.Excess.From) / at.OwnLeft * Math.Max(
        at.Stacks.Count(ThreadActivity.Running), Math.Max(at.Mean(Signal.Cpu) + at.Mean(Signal.CpuWait), at.Mean(Signal.EventLoop))));

    // Where the machine is unknown, any flat use can be the limit of a container.
    public bool? IsInnocent => at.View.Has(Signal.MachineBusy) && at.Max(Signal.Cpu) < MostShare * Math.Min(_processors, ParallelUse)
        && at.Total(Signal.Cpu) + at.Total(Signal.CpuWait) + at.Total(Signal.Throttled) < Excess.SmallShare * at.Excess.Total;

    /// <summary>Returns the method of the service that takes much of its processor time, other than for queries, or null.</summary>
    public static string? FindBusyMethod(Instance at) => at.Stacks.Busiest(ThreadActivity.Running) is { IsQuerying: false } busy
        && busy.Count >= Math.Max(Stacks.FewThreads, LargeShare * at.Stacks.Count(ThreadActivity.Running)) ? busy.Method : null;

    public double Explain(Piece piece)
    {
        var own = at.IsOwn(piece) ? piece.Time : 0;
        return piece switch
        {
            _ when _computesTooLong => Math.Max(own, at.Queueing(piece)),
            _ when GcRule.IsCollecting(at, piece) => 0,
            _ when IsOutOfCpu(piece) => Math.Max(_computing * own, Queueing(piece)),
            _ => _computes && !IsMachineShort(piece) ? own : 0,
        };
    }

    // A full event loop also sends a call and reads its response late, which looks like time before the called service.
    public double Queueing(Piece piece) =>
        piece.Place is { Kind: StepKind.BeforeServer, IsCalled: true } && IsLoopFull(piece) && piece.Request.IsIn(at.View)
            ? piece.Time
            : at.Queueing(piece);

    public bool IsMachineShort(Piece piece) => (LacksProcessors(piece) || IsLoopFull(piece)) && !IsOutOfCpu(piece);

    // Overload fills any lock, as its holder waits for a processor too. Work under a lock of the service can't use more than one.
    public bool Causes(string kind) => kind == Kinds.Lock && _hasBusyMethod
        && (at.Mean(Signal.Cpu) >= ParallelUse || at.Stacks.Busiest(ThreadActivity.Locked) is { IsOfLibrary: true })
        && at.Excess.Whole.Where(at.Has).Where(IsOutOfCpu).Size() >= MostShare * at.Excess.Whole.Where(at.Has).Size();

    public IFigures Measure(Claim claim)
    {
        var busy = at.Stacks.Busiest(ThreadActivity.Running);
        var garbage = claim.Mean(Signal.GcPause) >= Excess.SmallShare ? GcRule.MeasureGarbage(claim) : null;

        // A library that works without the application on its stack, as a renderer does, spreads over many methods.
        var library = at.Stacks.Hottest() is { Own: null } hottest && hottest.Time >= (busy?.Count ?? 0) ? hottest.Describe() : null;
        busy = library is null ? busy : null;
        var inside = library is null ? at.Stacks.WordInside(busy) : $"The largest part is {library}.";
        return new Figures(claim.Mean(Signal.Cpu), _processors, claim.Mean(Signal.EventLoop), busy, at.FindEndpoint(busy), garbage)
        {
            Inside = inside,
        };
    }

    // At a low rate, stacks meet few requests. The processor time then has to cover most of their own time.
    private static bool Computes(Instance at)
    {
        var own = at.Requests.Sum(request => request.Weight * at.OwnTime(request)) / (at.Excess.To - at.Excess.From);
        var isCovered = at.Mean(Signal.Cpu) >= MostShare * own && at.Stacks.Busiest(ThreadActivity.Running)?.Count >= LargeShare * own;
        return isCovered || at.Stacks.ShareOfOwnTime(ThreadActivity.Running) >= MostShare;
    }

    // Waiting for a processor adds nothing to the processor time of a request, so that shows what the request takes at best.
    private static bool ComputesTooLong(Instance at)
    {
        var (own, paused) = (at.Excess.Whole.FindAll(at.IsOwn), at.Mean(Signal.GcPause));
        if (own is [] || paused >= Half || GcRule.IsInduced(at) || ThreadsRule.IsPoolHeld(at))
        {
            return false;
        }

        var endpoint = own.Largest(piece => piece.Request.Endpoint).Key;
        var share = at.Stacks.Busiest(ThreadActivity.Running)?.Count / at.Stacks.Count(ThreadActivity.Running);
        var each = share * (1 - paused) * at.Total(Signal.Cpu) / at.Requests.Where(one => one.Endpoint == endpoint).Sum(one => one.Weight);
        return at.Stacks.ShareOfOwnTime(ThreadActivity.Running) >= Half && share >= Half && each >= at.Excess.Matters;
    }

    // On a full machine, the service has to be the main user, or with its replicas a large one that has a busy method.
    private bool IsOutOfCpu(Piece piece)
    {
        var (used, others) = (at.Mean(Signal.Cpu, piece), at.Mean(Signal.OthersCpu, piece));
        var together = at.All.Where(one => one.Service == at.View.Service)
            .Sum(one => one.Mean(Signal.Cpu, piece.Request.Start, piece.Request.End));
        var isLimited = used >= FullProcessors * _processors || at.IsThrottled(piece);
        var fillsMachine = LacksProcessors(piece) && (used > others || (_hasBusyMethod && together > others / 2));
        return isLimited || fillsMachine || (IsLoopFull(piece) && used is null or >= LeastCpuOfFullLoop);
    }

    private bool IsLoopFull(Piece piece) => at.Mean(Signal.EventLoop, piece) >= FullLoop;

    private bool LacksProcessors(Piece piece) => at.IsFull(piece) && at.Mean(Signal.CpuWait, piece) is null or >= LackingThreads;

    private sealed record Figures(double Used, double Of, double Loop, BusyThreads? Busy, string? Endpoint, Garbage? Garbage) : IFigures
    {
        public string? Inside { get; init; }

        public Wording Word(string service)
        {
            var share = Used > 0 && Of > 0 ? $", with {Share(Used / Of)} of its {Count(Of, "CPU")}" : "";
            var loop = $"The event loop of {service} was busy {Share(Loop)} of the time.";
            string?[] text =
            [
                Loop > 0 ? loop : $"{service} spent the time computing{share}.",
                Busy is null ? null : $"Its busiest method is {Code(Busy.Method, Busy.Call)}.",
                Inside,
                Longest(Endpoint),
                Garbage is null ? null : Join($"Garbage collection paused it for {Share(Garbage.Paused)} of the time.", Garbage.Word()),
                Loop > 0 && Used == 0 ? "That includes any wait for a CPU. Send the metric process.cpu.time to separate the two." : null,
            ];
            var threads = Busy is null ? null : $"On average, {Count(Busy.Count, "thread")} ran in that method.";
            return new(text, [threads], Loop > 0 ? Signal.EventLoop : Signal.Cpu) { StartsWithName = Loop == 0 };
        }
    }
}
