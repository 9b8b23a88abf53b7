using System.Text;
using Orca.Diagnostics.Heaps;
using Orca.Diagnostics.Watching;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Diagnostics.Heaps;

public sealed class HeapCensusTests
{
    private const string List = "System.Collections.Generic.List`1[Shop.Order]", Timer = "System.Threading.TimerQueueTimer";

    [Fact]
    public void FindGrowth_ListOfASingleton_NamesTheApplicationsTypeAndTheNearestHolder() => Assert.Equal(
        new KeptObjects("Shop.Order", "PriceCache", 100, 100 * 1_024),
        Grow((heap, count) =>
            heap.AddOrders(heap.Add(List, heap.Add("Shop.PriceCache", heap.AddStatic("Shop.Host", "s_host"))), count)));

    // The runtime names a nested type without its outer type, and only the module shows whose it is.
    [Theory]
    [InlineData("System.Collections.Concurrent.ConcurrentDictionary`2[System.Guid,Shop.Order]", "the static field s_orders")]
    [InlineData("System.Diagnostics.SynchronizedList`1[Shop.Order]", "the static field s_orders")]
    [InlineData("Microsoft.Extensions.Caching.Memory.MemoryCache", "MemoryCache")]
    public void FindGrowth_NestedTypesOfDotnet_AreNeitherTypeNorHolder(string owner, string holder)
    {
        var kept = Grow((heap, count) =>
        {
            var tables = heap.Add("Tables[System.Guid,Shop.Order]", heap.AddStatic(owner, "s_orders"));
            for (var i = 0; i < count; i++)
            {
                heap.AddOrders(heap.Add("Node[System.Guid,Shop.Order]", tables), 1);
            }
        });

        Assert.Equal(("Shop.Order", holder), (kept.Type, kept.Holder));
    }

    [Fact]
    public void FindGrowth_StaticList_NamesTheField() => Assert.Equal("the static field History", Grow((heap, count) =>
    {
        var list = heap.AddStatic(List, "<History>k__BackingField");
        heap.Refer(heap.AddRoot("System.Object[]", RootKind.Handle), list);
        heap.AddOrders(list, count);
    }).Holder);

    [Theory]
    [InlineData(Timer, "a running timer")]
    [InlineData("CallbackNode", "a registration on a CancellationToken")]
    [InlineData("System.Collections.Generic.LinkedListNode`1[Shop.Order]", null)]
    public void FindGrowth_PoolPointsIntoLinkedList_IsNotBlamed(string node, string? holder) => Assert.Equal(holder, Grow((heap, count) =>
    {
        var last = heap.Add(node, heap.Add("System.Lazy", heap.Add("System.Lazy", heap.AddRoot("System.Threading.Queue", RootKind.Other))));
        heap.Refer(heap.AddStatic("Data.Pool", "s_pool"), last);
        for (var i = 0; i < count; i++)
        {
            heap.AddOrders(last = heap.Add(node, last), 1);
        }
    }).Holder);

    [Fact]
    public void FindGrowth_DisposablesThatHaveScopes_NamesTheRootProvider()
    {
        const string scope = "Microsoft.Extensions.DependencyInjection.ServiceLookup.ServiceProviderEngineScope";
        var kept = Grow((heap, count) =>
        {
            var root = heap.Add(scope, heap.AddStatic("Microsoft.Extensions.DependencyInjection.ServiceProvider", "s_services"));
            heap.Refer(heap.AddStatic("Shop.Reporter", "s_reporter"), root);
            var disposables = heap.Add(List, root);
            for (var i = 0; i < count; i++)
            {
                heap.Add(scope, heap.Add("Shop.Store", disposables));
            }
        });

        Assert.Equal("Shop.Store", kept.Type);
        Assert.Equal("the root service provider", kept.Holder);
    }

    [Fact]
    public void FindGrowth_ListOnAThreadsStack_NamesALocalVariable() =>
        Assert.Equal("a local variable", Grow((heap, count) => heap.AddOrders(heap.AddRoot(List, RootKind.Stack), count)).Holder);

    [Fact]
    public void FindGrowth_ListBehindOneTimer_DoesNotBlameTimers() =>
        Assert.Null(Grow((heap, count) => heap.AddOrders(heap.Add(List, heap.AddRoot(Timer, RootKind.Other)), count)).Holder);

    [Fact]
    public void FindGrowth_FewObjectsThatPileUp_DoNotHoldThemselves() => Assert.Equal(
        new KeptObjects("Shop.Order", null, 10, 10 * 1_024),
        Grow((heap, count) => heap.AddOrders(heap.AddStatic(List, "Rare"), count / 10)));

    [Theory]
    [InlineData(100, null, 8_000, null)]
    [InlineData(477, null, 80_000, "exceeds 500 MB")]
    [InlineData(100, 200, 8_000, "it is too near")]
    [InlineData(100, 8_000, 500, "would read it is too near")]
    public void RefuseSnapshot_SizesInMiB_SaysWhy(long heap, int? serviceFree, long ownFree, string? why) =>
        Assert.Matches(why ?? "^$", ProcessHeap.RefuseSnapshot(heap << 20, (long?)serviceFree << 20, ownFree << 20) ?? "");

    [Fact]
    public void Fuzz_Reply_IsReadWithPossibleValuesOrNotAtAll()
    {
        var whole = new HeapReply("a1", 2, [new("Shop") { Bytes = 123_456, Kept = [new("Shop.\u001bOrder", null, 5, 99)] }]);
        Assert.Equal(new("Shop. Order", null, 5, 99), HeapReply.Read(whole.Write())!.Heaps.Single().Kept!.Value.Single());

        Fuzz.Run(500, random => Assert.All(
            HeapReply.Read(Encoding.UTF8.GetBytes(Fuzz.Mutate(random, Encoding.UTF8.GetString(whole.Write()))))?.Heaps ?? [],
            heap => Assert.True(heap is { Bytes: >= 0, Service: not null } && (heap.Kept ?? []).All(kept => kept.Type is not null))));
    }

    private static KeptObjects Grow(Action<Heap, int> fill)
    {
        var (before, after) = (new Heap(), new Heap());
        fill(before, 100);
        fill(after, 200);
        return new HeapCensus(Holders.MarkRootScopes(before.Build())).FindGrowth(Holders.MarkRootScopes(after.Build()))[0];
    }

    private sealed class Heap
    {
        private readonly List<(string Type, int Size, List<int> References)> _objects = [];
        private readonly List<HeapRoot> _roots = [];

        public int Add(string type, int? parent, int size = 24)
        {
            _objects.Add((type, size, []));
            if (parent is { } owner)
            {
                Refer(owner, _objects.Count - 1);
            }

            return _objects.Count - 1;
        }

        public void Refer(int from, int to) => _objects[from].References.Add(to);

        public int AddStatic(string type, string field) => AddRoot(type, RootKind.Static, field);

        public int AddRoot(string type, RootKind kind, string? field = null)
        {
            _roots.Add(new(Add(type, null), kind, field));
            return _objects.Count - 1;
        }

        public void AddOrders(int holder, int count)
        {
            for (var i = 0; i < count; i++)
            {
                Add("System.Byte[]", Add("Shop.Order", holder), 1_000);
            }
        }

        public HeapGraph Build()
        {
            string[] types = [.. _objects.Select(one => one.Type).Distinct()];
            var end = 0;
            return new(
                HeapGraph.Qualify([.. types.Select(type => (type, type.StartsWith("Shop.", StringComparison.Ordinal) ? 1UL : 2UL))]),
                _objects.ConvertAll(one => new HeapObject(Array.IndexOf(types, one.Type), one.Size, end += one.References.Count)),
                [.. _objects.SelectMany(one => one.References)],
                [.. _roots.OrderBy(root => root.Kind)],
                Array.Empty<int>().ToLookup(key => key));
        }
    }
}
