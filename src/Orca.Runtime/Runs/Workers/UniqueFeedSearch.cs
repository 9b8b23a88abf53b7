using System.Reflection;
using System.Runtime.Loader;
using Orca.Execution.Warmup;

namespace Orca.Runs.Workers;

/// <summary>Finds out whether a test can create a unique feed. It may do so at any time, so this reads its code.</summary>
internal static class UniqueFeedSearch
{
    private static readonly string? Contract = typeof(DataFeed).Assembly.GetName().Name;

    /// <summary>Searches an assembly, those that are loaded beside it, and its libraries.</summary>
    public static bool FindsAny(Assembly code)
    {
        var context = AssemblyLoadContext.GetLoadContext(code) ?? AssemblyLoadContext.Default;
        HashSet<Assembly> libraries = [];
        Add(code);
        return libraries.Union(context.Assemblies.Where(UsesOrca)).Any(assembly => CompilerWait.Calls(assembly, [nameof(DataFeed.Unique)]));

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
