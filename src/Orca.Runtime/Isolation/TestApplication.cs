using System.Reflection;
using System.Runtime.Loader;
using Orca.Packages;

namespace Orca.Isolation;

/// <summary>Makes a test the application of this process, for the libraries that search the application. That can't be undone.</summary>
internal static class TestApplication
{
    public static void Enter(ApplicationFolder folder, TestPackageContents contents, AssemblyLoadContext context)
    {
        var own = contents.Needs.Private.Concat(contents.Needs.Common)
            .Where(assembly => !PackageLoadContext.IsOfHost(assembly, contents.Needs))
            .Select(assembly => assembly.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);

        // .NET's own assemblies look up names in the default context.
        AssemblyLoadContext.Default.Resolving += (_, name) => own.Contains(name.Name!) ? context.LoadFromAssemblyName(name) : null;
        Assembly.SetEntryAssembly(context.LoadFromAssemblyName(new(contents.MainAssembly)));
        DescribeFiles(folder, own);
        Environment.CurrentDirectory = folder.Folder;
        AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", folder.Folder + Path.DirectorySeparatorChar);
    }

    // The runtime has already read these properties, so they only change for libraries.
    private static void DescribeFiles(ApplicationFolder folder, HashSet<string> own)
    {
        // The application's file is the first, and those of the frameworks follow.
        var frameworks = (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string)?.Split(';').Skip(1) ?? [];
        AppContext.SetData("APP_CONTEXT_DEPS_FILES", string.Join(';', frameworks.Prepend(folder.DepsFile)));

        var files = folder.Assets.ToLookup(asset => asset.Asset.Kind, asset => asset.File);
        var assemblies = files[AssetKind.Assembly].Where(IsOwn).Concat(FrameworkPackages.HostFiles.Where(file => !IsOwn(file)));
        AppContext.SetData("TRUSTED_PLATFORM_ASSEMBLIES", string.Join(Path.PathSeparator, assemblies));

        var natives = files[AssetKind.Native].Select(Path.GetDirectoryName).Distinct();
        var searched = natives.Append(AppContext.GetData("NATIVE_DLL_SEARCH_DIRECTORIES") as string);
        AppContext.SetData("NATIVE_DLL_SEARCH_DIRECTORIES", string.Join(Path.PathSeparator, searched));

        bool IsOwn(string file) => own.Contains(Path.GetFileNameWithoutExtension(file));
    }
}
