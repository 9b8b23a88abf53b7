using System.Runtime.InteropServices;
using Orca.Analysis.Leaks;
using Orca.Results;

namespace Orca.Diagnostics.Heaps;

/// <summary>Counts the objects of a snapshot by holder and type, and finds what has grown in a later one.</summary>
/// <remarks>
/// 1. An object's holder is the nearest one on its shortest path from a root that <see cref="Holders"/> can name.
/// 2. The holders that have gained the most bytes are the leaks, and each gets the most telling of the types that grew.
/// 3. A holder is only a guess, so it is named only if the objects would be garbage without it.
/// </remarks>
internal sealed class HeapCensus
{
    public const int MostLeaks = 5;

    private const int CommonFrom = 20, FewestObjects = 5;
    private const double LeastShare = 0.1;
    private const string NoHolder = "";

    private readonly Dictionary<string, Tally> _types = [];
    private readonly Dictionary<(string Holder, string Type), Tally> _held = [];

    public HeapCensus(HeapGraph graph)
        : this(graph, null)
    {
    }

    private HeapCensus(HeapGraph graph, HeapCensus? earlier)
    {
        graph.Objects.ForEach(one => Add(_types, graph.TypeNames[one.Type], one.Size, 0));
        Walk(graph, NameHolders(graph, earlier ?? this), without: null, (one, holder, depth) =>
            Add(_held, (holder, graph.TypeNames[one.Type]), one.Size, depth));
    }

    public List<KeptObjects> FindGrowth(HeapGraph graph)
    {
        var later = new HeapCensus(graph, this);

        // An object with two paths can change its holder, so no holder has gained more of a type than the whole heap has.
        var gains = (
            from held in later._held
            let own = held.Value - _held.GetValueOrDefault(held.Key)
            let all = later._types[held.Key.Type] - _types.GetValueOrDefault(held.Key.Type)
            let gain = new Gain(held.Key.Type, Math.Min(own.Count, all.Count), Math.Min(own.Bytes, all.Bytes), held.Value)
            where gain.Bytes > 0
            group gain by held.Key.Holder into holder
            select (Holder: holder.Key, Bytes: holder.Sum(gain => gain.Bytes), Types: holder.ToList())).ToList();
        var least = LeastShare * gains.Sum(holder => holder.Bytes);
        return
        [
            .. from holder in gains.Where(one => one.Bytes >= least).OrderByDescending(one => one.Bytes).Take(MostLeaks)
               let main = ChooseType(holder.Types)
               where main.Type.Length > 0
               let isProven = holder.Holder != NoHolder && IsSoleHolder(graph, later, holder.Holder, holder.Types, main)
               let count = main.Count < FewestObjects ? 0 : main.Count
               select new KeptObjects(main.Type.Split(HeapGraph.Nested)[^1], isProven ? holder.Holder : null, count, holder.Bytes),
        ];
    }

    // Most bytes are in strings and arrays, but the application's type says whose they are.
    private static Gain ChooseType(List<Gain> gains) =>
        gains.Where(gain => gain.Count >= FewestObjects && Rank(gain.Type) is not null)
            .OrderBy(gain => Rank(gain.Type)).ThenBy(gain => gain.Now.Depth).ThenByDescending(gain => gain.Bytes).FirstOrDefault()
        ?? gains.MaxBy(gain => gain.Bytes)!;

    private static int? Rank(string type) => type switch
    {
        _ when TypeNames.IsAsyncMethod(type) => 2,
        _ when type is "" or [.., '[', ']'] || type.StartsWith("System.", StringComparison.Ordinal) => null,
        _ when type.Split('[')[0].Contains('<', StringComparison.Ordinal) => 2,
        _ => type.StartsWith("Microsoft.", StringComparison.Ordinal) ? 1 : 0,
    };

    // Both snapshots must have the same holders, so the first decides which types are common.
    private string?[] NameHolders(HeapGraph graph, HeapCensus first) =>
    [
        .. from type in graph.TypeNames
           let count = first._types.GetValueOrDefault(type, _types.GetValueOrDefault(type)).Count
           select Holders.Name(type, isCommon: count >= CommonFrom),
    ];

    private bool IsSoleHolder(HeapGraph graph, HeapCensus later, string holder, List<Gain> gains, Gain main)
    {
        // A timer holds a leak only if timers pile up. Any other holder whose own objects pile up is a part of the leak.
        var names = later.NameHolders(graph, this);
        var own = graph.TypeNames.Where((_, type) => names[type] == holder).ToList();
        if (gains.Exists(gain => gain.Count >= FewestObjects && own.Contains(gain.Type)) != own.Exists(Holders.IsListNode))
        {
            return false;
        }

        var left = 0L;
        Walk(graph, names, holder, (one, _, _) => left += graph.TypeNames[one.Type] == main.Type ? one.Size : 0);
        return later._held.Where(held => held.Key.Type == main.Type).Sum(held => held.Value.Bytes) - left >= 0.75 * main.Now.Bytes;
    }

    /// <summary>Visits each live object once, breadth first, with its holder and its distance from that.</summary>
    private static void Walk(HeapGraph graph, string?[] names, string? without, Action<HeapObject, string, int> visit)
    {
        var isSeen = new bool[graph.Objects.Count];
        Queue<(int Index, int Depth, string Holder)> queue = [];
        var roots = graph.Roots
            .Select(root => (root.Object, root.Kind, Name: Holders.Name(root, graph.TypeNames[graph.Objects[root.Object].Type]))).ToList();

        // The runtime also reaches the value of a static field through an array.
        roots.FindAll(root => without is not null && root is { Kind: RootKind.Static } && root.Name == without)
            .ForEach(root => isSeen[root.Object] = true);
        foreach (var kind in roots.Where(root => without is null || root.Name != without).GroupBy(root => root.Kind))
        {
            kind.ToList().ForEach(root => Reach(root.Object, 0, root.Name ?? NoHolder));
            while (queue.TryDequeue(out var next))
            {
                visit(graph.Objects[next.Index], next.Holder, next.Depth);
                foreach (var index in graph.ReferencesOf(next.Index))
                {
                    Reach(index, next.Depth + 1, next.Holder);
                }

                foreach (var index in graph.Dependents[next.Index])
                {
                    Reach(index, next.Depth + 1, next.Holder);
                }
            }
        }

        void Reach(int index, int depth, string holder)
        {
            if (index < 0 || isSeen[index])
            {
                return;
            }

            isSeen[index] = true;
            var own = names[graph.Objects[index].Type];
            if (own is null || own != without)
            {
                queue.Enqueue(own is null ? (index, depth, holder) : (index, 0, own));
            }
        }
    }

    private static void Add<TKey>(Dictionary<TKey, Tally> tallies, TKey key, int bytes, int depth)
        where TKey : notnull
    {
        ref var tally = ref CollectionsMarshal.GetValueRefOrAddDefault(tallies, key, out var exists);
        tally = new(tally.Count + 1, tally.Bytes + bytes, exists ? Math.Min(tally.Depth, depth) : depth);
    }

    private readonly record struct Tally(long Count, long Bytes, int Depth)
    {
        public static Tally operator -(Tally later, Tally earlier) => new(later.Count - earlier.Count, later.Bytes - earlier.Bytes, 0);
    }

    private sealed record Gain(string Type, long Count, long Bytes, Tally Now);
}
