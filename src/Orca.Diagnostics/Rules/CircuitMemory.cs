using Orca.Diagnostics.Claims;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Diagnostics.Rules;

/// <summary>Works out the memory of a circuit: the heap after collections under load, less the heap after the circuits closed.</summary>
/// <remarks>
/// The heap before the load would be a worse base, because it lacks all that the first users make a service cache.
/// The result leaves out native memory, such as that of compression, and what closed circuits leak.
/// </remarks>
internal static class CircuitMemory
{
    private const double FewestCircuits = 10, LeastShareOfMost = 0.25, SteadyShare = 0.8, LeastBytes = 4 << 20;

    // Later collections have more of the caches that the base has.
    private const int LatestCollections = 5;

    /// <summary>Returns null for an instance without circuits.</summary>
    public static CircuitCost? Measure(ServiceView service)
    {
        if (service.Max(Signal.Circuits, double.MinValue, double.MaxValue) is not (>= 1 and var most))
        {
            return null;
        }

        var had = $"{service.Name} had up to {Figures.Count((int)most, "circuit")}";
        CircuitCost Unknown(string why) =>
            new() { Service = service.Name, Most = (int)most, Text = $"{had}. Orca can't tell how much memory one retains: {why}." };

        var left = service.Series[Signal.Circuits][^1].Mean;
        if (service.Series.GetValueOrDefault(Signal.HeapAtEnd, []) is not [.., var end])
        {
            return Unknown("it couldn't read the heap after the load");
        }

        if (most - left < FewestCircuits)
        {
            return Unknown($"that takes {FewestCircuits} circuits that are open at once, and closed at the end");
        }

        List<Weighing> Weigh(Signal signal) =>
        [
            .. from collection in service.Series.GetValueOrDefault(signal, [])
               let circuits = CountSteady(service, collection) - left
               where circuits >= Math.Max(FewestCircuits, LeastShareOfMost * (most - left))
               select new Weighing(circuits.Value, collection.Mean - end.Mean),
        ];

        var full = Weigh(Signal.HeapAfterFull);
        var best = full is []
            ? Weigh(Signal.HeapAfterYoung).MinBy(one => one.Each)
            : full.TakeLast(LatestCollections).Median(one => one.Each, _ => 1);
        if (best is null)
        {
            return Unknown("no garbage was collected while their number was steady, so keep the users for longer");
        }

        if (best.Bytes < LeastBytes)
        {
            return Unknown($"closing them freed less than {Words.Bytes(LeastBytes)}");
        }

        var size = full is []
            ? $"at most {Words.Bytes(best.Each)} of its heap. That can include garbage: a longer run with a full collection tells more"
            : $"about {Words.Bytes(best.Each)} of its heap";
        return new()
        {
            Service = service.Name,
            Most = (int)most,
            BytesEach = (long)best.Each,
            IsUpperBound = full is [],
            Text = $"{had}, and each retained {size}.",
        };
    }

    /// <summary>Says if the test had circuits, but no watched service counted them.</summary>
    public static string[] FindGaps(IReadOnlyList<ServiceView> services, RunFigures run) =>
        run.HasCircuits && services.Any(service => service.Has(Signal.Heap)) && !services.Any(service => service.Has(Signal.Circuits))
            ? ["No watched service counted circuits, so their memory is unknown. That needs .NET 10, and tracing a click needs .NET 9."]
            : [];

    // Circuits are counted once a second, so their number at a collection is only known if it hardly changed around it.
    private static double? CountSteady(ServiceView service, Sample collection)
    {
        var (from, to) = (collection.From - Instance.Tick, collection.To);
        var (least, most) = (service.Min(Signal.Circuits, from, to), service.Max(Signal.Circuits, from, to));
        return least >= SteadyShare * most ? (least + most) / 2 : null;
    }

    private sealed record Weighing(double Circuits, double Bytes)
    {
        public double Each => Bytes / Circuits;
    }
}
