using System.Runtime.InteropServices;
using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Heaps;

/// <summary>A snapshot of a heap: the type, size, and references of each object. The runtime sends none of their contents.</summary>
/// <param name="TypeNames">The name of each type.</param>
/// <param name="Objects">The objects. Their references follow each other in <paramref name="References"/>.</param>
/// <param name="References">The index of each object that is referred to, or -1.</param>
/// <param name="Roots">The objects that the runtime keeps alive. Those with the best names come first.</param>
/// <param name="Dependents">The values that a <c>ConditionalWeakTable</c> keeps alive with each key.</param>
internal sealed record HeapGraph(
    string[] TypeNames, List<HeapObject> Objects, int[] References, HeapRoot[] Roots, ILookup<int, int> Dependents)
{
    /// <summary>Stands for the unknown outer type in the name of a nested type.</summary>
    public const string Nested = ".+";

    private static readonly string[] Frameworks = ["System", "Microsoft"];

    public ReadOnlySpan<int> ReferencesOf(int index) =>
        References.AsSpan((index == 0 ? 0 : Objects[index - 1].ReferencesEnd)..Objects[index].ReferencesEnd);

    /// <summary>Reads the session of a snapshot. Returns null if events are missing. Blocks.</summary>
    public static HeapGraph? Read(Stream stream)
    {
        using var source = new EventPipeEventSource(stream);
        var reader = new Reader(source.Clr);
        source.Process();
        return source.EventsLost == 0 ? reader.Build() : null;
    }

    /// <summary>Marks the nested types of .NET's own modules, as in <c>System.+Node</c>.</summary>
    /// <remarks>The runtime names a nested type without its namespace and its outer type, so it would pass for the application's.</remarks>
    public static string[] Qualify(List<(string Name, ulong Module)> types)
    {
        // An application's module can have a generated type in one of these namespaces.
        var owners = types.GroupBy(type => type.Module, type => RootOf(type.Name)).ToDictionary(
            module => module.Key,
            module => Array.Find(Frameworks, root => 10 * module.Count(own => own == root) >= module.Count()));
        return
        [
            .. from type in types
               let owner = type.Name.Length > 0 && RootOf(type.Name) is null ? owners[type.Module] : null
               select TargetText.Clean(owner is null ? type.Name : $"{owner}{Nested}{type.Name}", 500),
        ];

        static string? RootOf(string type) => type.Split('[')[0].Split('.') is [var root, _, ..] ? root : null;
    }

    private sealed class Reader
    {
        private readonly Dictionary<ulong, int> _types = [];
        private readonly Dictionary<ulong, (string Name, ulong Module)> _typeNames = [];
        private readonly List<HeapObject> _objects = [];
        private readonly List<ulong> _addresses = [], _references = [];
        private readonly List<(ulong Address, RootKind Kind, string? Field)> _roots = [];
        private readonly List<(ulong Key, ulong Value)> _dependents = [];
        private int _referenceCount;
        private bool _isComplete;

        public Reader(Microsoft.Diagnostics.Tracing.Parsers.ClrTraceEventParser events)
        {
            events.TypeBulkType += data =>
                Each(data.Count, i => _typeNames[data.Values(i).TypeID] = (data.Values(i).TypeName, data.Values(i).ModuleID));
            events.GCBulkNode += data => Each(data.Count, i => Add(data.Values(i)));
            events.GCBulkEdge += data => Each(data.Count, i => _references.Add(data.Values(i).Target));
            events.GCBulkRootEdge += data => Each(data.Count, i => Add(data.Values(i)));
            events.GCBulkRootStaticVar += data =>
                Each(data.Count, i => _roots.Add((data.Values(i).ObjectID, RootKind.Static, data.Values(i).FieldName)));
            events.GCBulkRootConditionalWeakTableElementEdge += data =>
                Each(data.Count, i => _dependents.Add((data.Values(i).GCKeyNodeID, data.Values(i).GCValueNodeID)));

            // A session that another tool starts meanwhile would make the runtime send the heap again.
            events.GCRestartEEStop += _ => _isComplete = _objects.Count > 0;
        }

        public HeapGraph? Build()
        {
            if (!_isComplete || _referenceCount != _references.Count)
            {
                return null;
            }

            int[] indexes = [.. Enumerable.Range(0, _addresses.Count)];
            CollectionsMarshal.AsSpan(_addresses).Sort(indexes.AsSpan());
            var roots = _roots.Select(root => new HeapRoot(Find(root.Address), root.Kind, root.Field)).Where(root => root.Object >= 0);
            return new(
                Qualify([.. _types.OrderBy(type => type.Value).Select(type => _typeNames.GetValueOrDefault(type.Key, ("", 0UL)))]),
                _objects,
                [.. _references.Select(Find)],
                [.. roots.OrderBy(root => root.Kind)],
                _dependents.ToLookup(pair => Find(pair.Key), pair => Find(pair.Value)));

            int Find(ulong address) => _addresses.BinarySearch(address) is >= 0 and var at ? indexes[at] : -1;
        }

        private void Each(int count, Action<int> take)
        {
            for (var i = 0; i < count && !_isComplete; i++)
            {
                take(i);
            }
        }

        private void Add(GCBulkNodeValues node)
        {
            _types.TryAdd(node.TypeID, _types.Count);
            _referenceCount += (int)node.EdgeCount;
            _objects.Add(new(_types[node.TypeID], (int)node.Size, _referenceCount));
            _addresses.Add(node.Address);
        }

        private void Add(GCBulkRootEdgeValues root)
        {
            if (!root.GCRootFlag.HasFlag(GCRootFlags.WeakRef))
            {
                var kind = root.GCRootKind switch
                {
                    GCRootKind.Stack => RootKind.Stack,
                    GCRootKind.Handle => RootKind.Handle,
                    GCRootKind.Finalizer => RootKind.Finalizer,
                    _ => RootKind.Other,
                };
                _roots.Add((root.RootedNodeAddress, kind, null));
            }
        }
    }
}

internal readonly record struct HeapObject(int Type, int Size, int ReferencesEnd);

/// <summary>An object that the runtime keeps alive. It names a static field, but not the field's class.</summary>
internal readonly record struct HeapRoot(int Object, RootKind Kind, string? Field = null);

internal enum RootKind
{
    Static,
    Stack,
    Other,
    Handle,
    Finalizer,
}
