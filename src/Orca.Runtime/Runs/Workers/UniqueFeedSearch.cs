using System.Reflection;
using System.Runtime.Loader;
using Orca.Execution.Platform;

namespace Orca.Runs.Workers;

/// <summary>Finds out from a test's code whether it can create a unique feed, or split data itself. It may do so at any time.</summary>
internal static class UniqueFeedSearch
{
    private static readonly string? Contract = typeof(DataFeed).Assembly.GetName().Name;

    public static bool FindsAny(Assembly code) => ListCode(code).Any(assembly => Uses(assembly, nameof(DataFeed), nameof(DataFeed.Unique)));

    public static bool FindsDroneIndex(Assembly code) => ListCode(code).Where(assembly => assembly != typeof(UniqueFeedSearch).Assembly)
        .Any(assembly => Uses(assembly, nameof(DroneInfo), $"get_{nameof(DroneInfo.Index)}", nameof(DroneInfo.Deconstruct)));

    private static bool Uses(Assembly assembly, string type, params string[] members) =>
        CompiledCode.FindUses(assembly, members).Contains(type);

    /// <summary>Lists an assembly, those that are loaded beside it, and its libraries.</summary>
    public static IEnumerable<Assembly> ListCode(Assembly code)
    {
        var context = AssemblyLoadContext.GetLoadContext(code) ?? AssemblyLoadContext.Default;
        HashSet<Assembly> libraries = [];
        Add(code);
        return libraries.Union(context.Assemblies.Where(UsesOrca));

        void Add(Assembly? assembly)
        {
            if (assembly is not null && assembly != typeof(UniqueFeedSearch).Assembly && UsesOrca(assembly) && libraries.Add(assembly))
            {
                Array.ForEach(assembly.GetReferencedAssemblies(), name => Add(LoadLibrary(context, name)));
            }
        }
    }

    private static bool UsesOrca(Assembly assembly) =>
        !assembly.IsDynamic && Array.Exists(assembly.GetReferencedAssemblies(), name => name.Name == Contract);

    private static Assembly? LoadLibrary(AssemblyLoadContext context, AssemblyName name)
    {
        try
        {
            return name.Name?.Split('.')[0] is "System" or "Microsoft" ? null : context.LoadFromAssemblyName(name);
        }
        catch (Exception e) when (e is IOException or BadImageFormatException)
        {
            // The test can't call it either.
            return null;
        }
    }
}
