using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using McMaster.NETCore.Plugins.Loader;
using Orca.Packages;

namespace Orca.Isolation;

/// <summary>
/// Creates the load context of a test. .NET finds its assemblies, native libraries, and satellites by the folder's .deps.json.
/// </summary>
internal static class PackageLoadContext
{
    public static AssemblyLoadContext Create(InstalledPackage package, ApplicationFolder folder, ProcessNeeds needs, bool isCollectible)
    {
        var builder = new AssemblyLoadContextBuilder().SetMainAssemblyPath(folder.MainFile).IsLazyLoaded(true);
        if (isCollectible)
        {
            builder.EnableUnloading();
        }

        foreach (var assembly in needs.Private.Concat(needs.Common))
        {
            _ = IsOfHost(assembly, needs)
                ? builder.PreferDefaultLoadContextAssembly(new AssemblyName(assembly.Name))
                : builder.PreferLoadContextAssembly(new AssemblyName(assembly.Name));
        }

        var context = builder.Build();
        context.Resolving += BundledExtensions.Load;
        context.ResolvingUnmanagedDll += (_, name) => File.Exists(folder.MainFile) ? 0 : LoadFromCache(package, name);
        return context;
    }

    /// <summary>Whether the test gets the process's copy of an assembly instead of its package's.</summary>
    public static bool IsOfHost(PackagedAssembly assembly, ProcessNeeds needs) =>
        needs.Common.Contains(assembly) && ProcessNeeds.GetHostVersion(assembly.Name)?.Major >= assembly.Version.Major;

    // A finalizer can make its first native call after the run, when its files are gone. Its exception would end the process.
    private static nint LoadFromCache(InstalledPackage package, string name)
    {
        string[] names = [name, $"lib{name}"];
        var file = package.Assets.Where(asset => asset.Asset.Kind == AssetKind.Native).Select(asset => asset.File)
            .FirstOrDefault(file => names.Contains(Path.GetFileName(file)) || names.Contains(Path.GetFileNameWithoutExtension(file)));
        return file is not null && NativeLibrary.TryLoad(file, out var handle) ? handle : 0;
    }
}
