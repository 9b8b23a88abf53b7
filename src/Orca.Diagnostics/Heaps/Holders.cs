using Orca.Analysis.Leaks;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Heaps;

/// <summary>Says which objects can be named as the holder of others, and how.</summary>
internal static class Holders
{
    private const string Provider = "Microsoft.Extensions.DependencyInjection.ServiceProvider";
    private const string Scope = "Microsoft.Extensions.DependencyInjection.ServiceLookup.ServiceProviderEngineScope";
    private const string RootScope = $"{Scope} (root)";

    // These form linked lists, into which all their owners point. A path through such a list says nothing about its entries.
    private static readonly Dictionary<string, string> ListNodes = new()
    {
        ["System.Threading.TimerQueueTimer"] = "a running timer",
        ["System.+CallbackNode"] = "a registration on a CancellationToken",
    };

    private static readonly string[] Plumbing = ["System.Collections.", "System.Threading.", "System.Runtime.", "System.Linq."];

    public static bool IsListNode(string type) => ListNodes.ContainsKey(type);

    /// <summary>Gives the root scopes of service providers their own type, as other scopes can be many. Changes the objects.</summary>
    public static HeapGraph MarkRootScopes(HeapGraph graph)
    {
        var roots = graph.Objects.Index().Where(owner => graph.TypeNames[owner.Item.Type] == Provider)
            .SelectMany(owner => graph.ReferencesOf(owner.Index).ToArray())
            .Where(index => index >= 0 && graph.TypeNames[graph.Objects[index].Type] == Scope).ToList();
        roots.ForEach(index => graph.Objects[index] = graph.Objects[index] with { Type = graph.TypeNames.Length });
        return graph with { TypeNames = [.. graph.TypeNames, RootScope] };
    }

    /// <summary>Names the objects of a type as holders. Returns null if they only pass on what their own holder keeps.</summary>
    /// <param name="type">The type's full name.</param>
    /// <param name="isCommon">Whether it has so many objects that they may be a part of the leak.</param>
    public static string? Name(string type, bool isCommon)
    {
        if (ListNodes.TryGetValue(type, out var node) || isCommon || type.Length == 0 || type.EndsWith("[]", StringComparison.Ordinal))
        {
            return node;
        }

        if (TypeNames.IsAsyncMethod(type))
        {
            return $"a running {TypeNames.Shorten(type)}";
        }

        // .NET's generic types are containers.
        var name = type.Split('`', '[')[0];
        if (name.Split('.') is ["System", _] or [_, ['+', ..]]
            || (name.StartsWith("System.", StringComparison.Ordinal) && type.Contains('`', StringComparison.Ordinal))
            || Array.Exists(Plumbing, prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            return null;
        }

        return name switch
        {
            RootScope => LeakWording.RootProvider,
            Scope => "a scope of the service provider",
            ['<', '>', 'c', ..] => "a closure",
            _ => TypeNames.Shorten(name),
        };
    }

    /// <summary>Names a root as a holder, or returns null. The runtime keeps its own references in arrays with a handle.</summary>
    public static string? Name(HeapRoot root, string type) => root.Kind switch
    {
        RootKind.Static => $"the static field {TargetText.Clean(root.Field!.Split('>')[0].TrimStart('<'))}",
        RootKind.Stack => "a local variable",
        RootKind.Handle when type != "System.Object[]" => "a GCHandle",
        RootKind.Finalizer => "the finalizer queue",
        _ => null,
    };
}
