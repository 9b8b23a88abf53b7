using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using static Orca.Diagnostics.Claims.Words;

namespace Orca.Diagnostics.Rules;

/// <summary>Garbage collection pauses the service.</summary>
internal sealed class GcRule(Instance at) : IRule
{
    private const double QueueingShare = 0.2, WithAftermath = 1.5, WithAllocating = 2, NotableGrowth = 1.5;
    private const double LeastBytesPerSecond = 20e6, LeastHeapBytes = 100e6, LeastPausedShare = 0.05;

    public bool? IsInnocent => at.Max(Signal.GcPause) < Math.Min(Excess.SmallShare, at.Excess.Matters / 2);

    public static bool IsInduced(Instance at) => at.View.Reasons.GetValueOrDefault(Signal.GcPause) == "Induced";

    public static bool IsCollecting(Instance at, Piece piece) => at.Mean(Signal.GcPause, piece) >= QueueingShare && CanMatter(at, piece);

    public static bool IsCausedByQueries(Instance at) => !IsInduced(at)
        && at.Stacks.Captures.SelectMany(capture => capture.Allocations).Sum(made => made.IsQuerying ? made.Bytes : -made.Bytes) > 0;

    public static Garbage MeasureGarbage(Claim claim)
    {
        var types = claim.At.Stacks.Captures.SelectMany(capture => capture.Allocations).GroupBy(made => made.Type);
        var most = types.MaxBy(type => type.Sum(made => made.Bytes))?.Largest(made => made.Method, made => made.Bytes).First();
        var collector = claim.At.View.Captures.Select(capture => capture.Collector).LastOrDefault(name => name is not null);
        return new(claim.Mean(Signal.GcPause), claim.At.View.Reasons.GetValueOrDefault(Signal.GcPause), collector, most);
    }

    public double Explain(Piece piece)
    {
        // After a pause, the requests that it has held up still have to be served.
        var (from, to) = (piece.Request.Start, piece.Request.End);
        var paused = WithAftermath * at.View.PausesIn(from, to).Sum(pause => pause.Overlap(from, to)) / piece.Request.Time;

        // Any long wait includes some pauses, but it would have lasted as long without them.
        paused = paused < LeastPausedShare ? 0 : paused;
        var allocating = at.IsOwn(piece) ? WithAllocating * at.Mean(Signal.GcPause, piece) ?? 0 : 0;
        var queued = IsCollecting(at, piece) ? Math.Max(at.Queueing(piece), allocating * piece.Step.Time) : 0;
        return at.Has(piece) && CanMatter(at, piece) ? Math.Max(queued, paused * piece.Step.Time) : 0;
    }

    public IFigures Measure(Claim claim) => new Figures(
        MeasureGarbage(claim),
        at.View.PausesIn(claim.From, claim.To).Max(pause => (double?)pause.Length),
        (at.View.Min(Signal.Heap, 0, claim.From + Instance.Tick) ?? 0, claim.Max(Signal.Heap)),
        claim.Mean(Signal.Allocated));

    // On a full machine, even a small collection takes long, because it needs all threads to stop.
    private static bool CanMatter(Instance at, Piece piece) => IsInduced(at) || !at.IsFull(piece)
        || at.Near(Signal.Allocated, piece) >= LeastBytesPerSecond || at.Near(Signal.Heap, piece) >= LeastHeapBytes;

    private sealed record Figures(Garbage Garbage, double? Pause, (double From, double To) Heap, double Allocated) : IFigures
    {
        public Wording Word(string service)
        {
            var once = Pause is { } longest ? $", up to {Time(longest)} at once" : "";
            var growth = Heap.To > NotableGrowth * Heap.From ? $"The heap grew from {Bytes(Heap.From)} to {Bytes(Heap.To)}." : null;
            string?[] text = [$"Garbage collection paused {service} for {Share(Garbage.Paused)} of the time{once}.", Garbage.Word()];
            return new(text, [growth, Allocated > 0 ? $"It allocated {Bytes(Allocated)} a second." : null], Signal.GcPause, Signal.Heap);
        }
    }
}

/// <summary>The share of the time in pauses, the runtime's reason for them, and the code that sets them off.</summary>
internal sealed record Garbage(double Paused, string? Reason, string? Collector, Allocation? Most)
{
    public string? Word() => (Reason, Most is null ? null : $"It allocates mostly {Code(Most.Type, Most.Method)}.") switch
    {
        ("Induced", var most) => Collector is null ? Join("It calls GC.Collect.", most) : $"It calls GC.Collect in {Collector}.",
        ("AllocLarge", var most) => Join("Large objects set it off.", most),
        (_, var most) => most,
    };
}
