using System.Reflection;
using System.Runtime.Loader;
using McMaster.NETCore.Plugins.LibraryModel;
using McMaster.NETCore.Plugins.Loader;
using Orca.Packages;

namespace Orca.Isolation;

/// <summary>Creates the load context of a test package from the files that its lock pins.</summary>
internal static class PackageLoadContext
{
    public static AssemblyLoadContext Create(InstalledPackage package, ProcessNeeds needs, bool isCollectible)
    {
        foreach (var asset in package.Assets)
        {
            Verify(asset);
        }

        var assemblies = package.Assets.Where(asset => asset.Asset.Kind == AssetKind.Assembly).ToList();
        var main = assemblies.First(asset => asset.Package == package.Lock.Root);
        var builder = new AssemblyLoadContextBuilder().SetMainAssemblyPath(main.File).IsLazyLoaded(true).AddProbingPath(GetCacheFolder(main));
        if (isCollectible)
        {
            builder.EnableUnloading();
        }

        foreach (var copies in assemblies.GroupBy(asset => Path.GetFileNameWithoutExtension(asset.File), StringComparer.OrdinalIgnoreCase))
        {
            AddAssembly(builder, copies.Key, [.. copies], needs.Common.Any(common => common.Name == copies.Key && HostHas(common)));
        }

        foreach (var native in package.Assets.Where(asset => asset.Asset.Kind == AssetKind.Native).DistinctBy(asset => Path.GetFileNameWithoutExtension(asset.File)))
        {
            builder.AddNativeLibrary(NativeLibrary.CreateFromPackage(native.Package.Id, native.Package.Version.ToLowerInvariant(), native.Asset.Path));
        }

        foreach (var folder in package.Assets.Where(asset => asset.Asset.Kind == AssetKind.Satellite).Select(asset => Path.GetDirectoryName(Path.GetDirectoryName(asset.File))!).Distinct())
        {
            builder.AddResourceProbingPath(folder);
        }

        var context = builder.Build();
        context.Resolving += BundledExtensions.Load;
        return context;
    }

    /// <summary>Adds the newest copy, as NuGet and the SDK do, unless the host shares its own, or the framework has one that's as new.</summary>
    private static void AddAssembly(AssemblyLoadContextBuilder builder, string name, InstalledAsset[] copies, bool isCommon)
    {
        var newest = copies.Length == 1 ? copies[0] : copies.MaxBy(GetVersion)!;
        if (isCommon || SharedAssemblies.All.ContainsKey(name) || (FrameworkPackages.Assemblies.TryGetValue(name, out var framework) && framework >= GetVersion(newest)))
        {
            builder.PreferDefaultLoadContextAssembly(new AssemblyName(name));
        }
        else
        {
            builder
                .PreferLoadContextAssembly(new AssemblyName(name))
                .AddManagedLibrary(ManagedLibrary.CreateFromPackage(newest.Package.Id, newest.Package.Version.ToLowerInvariant(), newest.Asset.Path));
        }
    }

    private static bool HostHas(PackagedAssembly assembly) =>
        Array.Exists(FrameworkPackages.HostFiles, file => Path.GetFileNameWithoutExtension(file) == assembly.Name && AssemblyName.GetAssemblyName(file).Version >= assembly.Version);

    private static Version GetVersion(InstalledAsset assembly) => AssemblyName.GetAssemblyName(assembly.File).Version!;

    // {cache}/{id}/{version}/{path}
    private static string GetCacheFolder(InstalledAsset asset) => Path.GetFullPath(Path.Combine(asset.File[..^asset.Asset.Path.Length], "../.."));

    private static void Verify(InstalledAsset asset)
    {
        if (FileHash.TryOf(asset.File, asset.PackageHash) != asset.Asset.Sha512)
        {
            throw new FileLoadException($"The file {asset.Asset.Path} of {asset.Package} was changed after its installation, so it doesn't match the lock.", asset.File);
        }
    }
}
