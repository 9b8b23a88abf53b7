using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Rules.Words;

namespace Orca.Diagnostics.Rules.Resources;

/// <summary>Garbage collection pauses the service.</summary>
internal sealed class GcRule(Instance at) : IRule
{
    /// <summary>The share of the time in pauses that is worth a word.</summary>
    public const double Notable = 0.1;

    // From this share of the time in pauses, requests queue for them.
    private const double Queueing = 0.2;

    // After a pause, the requests that it has held up still have to be served. Own code also takes time to allocate.
    private const double Aftermath = 1.5, Allocating = 2;

    // On a full machine, even a small collection takes long. It takes so many bytes a second, or in the heap, to be the service's fault.
    private const double LeastAllocated = 20e6, LeastHeap = 100e6;

    private const double Growth = 1.5;

    public string Kind => Kinds.Gc;

    public bool? IsInnocent => at.Max(Signal.GcPause) < Math.Min(Excess.Small, at.Excess.Matters / 2);

    public static bool IsInduced(Instance at) => at.View.Reasons.GetValueOrDefault(Signal.GcPause) == "Induced";

    public static bool IsCollecting(Instance at, Piece piece) => at.Mean(Signal.GcPause, piece) >= Queueing && CanMatter(at, piece);

    /// <summary>Returns whether most garbage comes from queries and their rows.</summary>
    public static bool IsOfQueries(Instance at) => !IsInduced(at)
        && at.Stacks.Captures.SelectMany(capture => capture.Allocations).Sum(made => made.IsQuerying ? made.Bytes : -made.Bytes) > 0;

    public static Garbage MeasureGarbage(Claim claim)
    {
        var (at, view) = (claim.At, claim.At.View);
        var type = at.Stacks.Captures.SelectMany(one => one.Allocations).GroupBy(made => made.Type).MaxBy(same => same.Sum(made => made.Bytes));
        var most = type?.Largest(made => made.Method, made => made.Bytes).First();
        var collector = view.Captures.Select(capture => capture.Collector).LastOrDefault(name => name is not null);
        return new(claim.Mean(Signal.GcPause), view.Reasons.GetValueOrDefault(Signal.GcPause), collector, at.FindEndpoint(null), most);
    }

    public double Explain(Piece piece)
    {
        if (!at.Has(piece) || !CanMatter(at, piece))
        {
            return 0;
        }

        var (from, to) = (piece.Request.Start, piece.Request.End);
        var paused = piece.Step.Time * Aftermath * at.View.PausesIn(from, to).Sum(pause => pause.Overlap(from, to)) / piece.Request.Time;
        var allocating = piece.Place.IsOwn ? piece.Step.Time * Allocating * at.Mean(Signal.GcPause, piece) ?? 0 : 0;
        return IsCollecting(at, piece) ? Math.Max(at.Queueing(piece), Math.Max(paused, allocating)) : paused;
    }

    public IFigures Measure(Claim claim) => new Figures(
        MeasureGarbage(claim),
        at.View.PausesIn(claim.From, claim.To).Max(pause => (double?)pause.Length),
        at.View.Min(Signal.Heap, 0, claim.From + Instance.Tick),
        claim.Max(Signal.Heap),
        claim.Mean(Signal.Allocated));

    private static bool CanMatter(Instance at, Piece piece) =>
        IsInduced(at) || !at.IsFull(piece) || at.Near(Signal.Allocated, piece) >= LeastAllocated || at.Near(Signal.Heap, piece) >= LeastHeap;

    private sealed record Figures(Garbage Garbage, double? Longest, double? HeapBefore, double Heap, double Allocated) : IFigures
    {
        public Wording Word(string service)
        {
            var once = Longest is { } longest ? $", up to {Time(longest)} at once" : "";
            var growth = Heap > Growth * HeapBefore ? $"The heap grew from {Bytes(HeapBefore!.Value)} to {Bytes(Heap)}." : null;
            return new(
                [$"Garbage collection paused {service} for {Share(Garbage.Paused)} of the time{once}.", Garbage.Word()],
                [growth, Allocated > 0 ? $"It allocated {Bytes(Allocated)} a second." : null],
                Signal.GcPause,
                Signal.Heap);
        }
    }
}

/// <summary>The share of the time in pauses, the runtime's reason for them, and the code that sets them off.</summary>
internal sealed record Garbage(double Paused, string? Reason, string? Collector, string? Endpoint, Allocation? Most)
{
    public string? Word()
    {
        var most = Most is null ? null : $"It allocates mostly {Code(Most.Type, Most.Method)}.";
        return Reason switch
        {
            "Induced" when Collector is not null => $"It calls GC.Collect in {Collector}.",
            "Induced" => Join("It calls GC.Collect.", Longest(Endpoint), most),
            "AllocLarge" => Join("Large objects set it off.", most),
            _ => most,
        };
    }
}
