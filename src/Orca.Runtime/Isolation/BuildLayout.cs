using Orca.Packages;

namespace Orca.Isolation;

/// <summary>Says where a build puts the files of a test package and its dependencies, from the folder of the test's assembly.</summary>
internal static class BuildLayout
{
    private static readonly string[] BuildFolders = ["build", "buildtransitive"];
    private static readonly string[] NuGetFolders =
        [.. BuildFolders, "analyzers", "buildmultitargeting", "content", "contentfiles", "embed", "lib", "ref", "runtimes", "tools"];

    /// <summary>Chooses the assets that .NET loads. Of several assemblies with one name, that is the latest, as in a build.</summary>
    public static List<InstalledAsset> ChooseAssets(InstalledPackage package, ProcessNeeds needs)
    {
        var common = needs.Common.Where(copy => !(FrameworkPackages.Assemblies.GetValueOrDefault(copy.Name) > copy.Version));
        var latest = needs.Private.Concat(common).Select(assembly => assembly.File).ToHashSet();
        return
        [
            .. package.Assets
                .Where(asset => asset.Asset.Kind is AssetKind.Native or AssetKind.Satellite || latest.Contains(asset.File))
                .DistinctBy(asset => TargetOf(asset.Asset), StringComparer.OrdinalIgnoreCase),
        ];
    }

    public static string TargetOf(LockedAsset asset) =>
        IsForOneRuntime(asset) ? asset.Path
        : asset.Kind == AssetKind.Satellite ? string.Join('/', asset.Path.Split('/')[^2..])
        : Path.GetFileName(asset.Path);

    public static bool IsForOneRuntime(LockedAsset asset) =>
        asset.Kind != AssetKind.Satellite && asset.Path.StartsWith("runtimes/", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a file is an assembly or a native library. A package's folder of native files can have others too.</summary>
    public static bool IsLibrary(string file) =>
        Path.GetExtension(file) is ".dll" or ".so" or ".dylib" || Path.GetFileName(file).Contains(".so.", StringComparison.Ordinal);

    /// <summary>Lists the files that .NET doesn't load. Of several with one target, the first counts.</summary>
    public static IEnumerable<(string Target, string Source)> ListOtherFiles(InstalledPackage package, List<InstalledAsset> loaded)
    {
        var cache = package.Cache;
        var folders = PlatformFiles.Of(package.Lock).Skip(1).ToDictionary(one => one.Id, cache.FolderOf, StringComparer.OrdinalIgnoreCase);
        return ListNeighbors(package, loaded)
            .Concat(ListCopies(package, folders))
            .Concat(folders.Values.SelectMany(ListOwnFolders))
            .Concat(DistributionFiles.List(package, folders.Values));
    }

    // Such as the test's data, and symbols.
    private static IEnumerable<(string, string)> ListNeighbors(InstalledPackage package, List<InstalledAsset> loaded)
    {
        var assemblies = package.Assets.Where(asset => asset.Asset.Kind == AssetKind.Assembly).Select(asset => asset.File);
        var skipped = assemblies.Select(Path.GetFullPath).ToHashSet();
        return loaded.Where(asset => asset.Asset.Kind == AssetKind.Assembly)
            .DistinctBy(asset => Path.GetDirectoryName(asset.File))
            .SelectMany(asset => List(
                Path.GetDirectoryName(asset.File)!,
                asset.Package == package.Lock.Root ? "" : Path.GetDirectoryName(TargetOf(asset.Asset))!))
            .Where(file => !skipped.Contains(file.Source));
    }

    private static IEnumerable<(string, string)> ListCopies(InstalledPackage package, Dictionary<string, string> folders) =>
        from asset in package.Assets
        where asset.Package == package.Lock.Root && Path.GetFileName(asset.File) == PackedLists.Copies
        from copy in File.ReadLines(asset.File).Select(PackageCopy.Parse).OfType<PackageCopy>()
        where folders.ContainsKey(copy.Package) && NupkgValidation.IsSafe(copy.Source) && NupkgValidation.IsSafe(copy.Target)
        let source = Path.Combine(folders[copy.Package], copy.Source)
        where File.Exists(source)
        select (copy.Target, source);

    // A package's build files often copy such a folder, but only the part for the platform that builds. A drone may have another.
    private static IEnumerable<(string, string)> ListOwnFolders(string package)
    {
        var folders = new DirectoryInfo(package).GetDirectories();
        return folders.Any(folder => BuildFolders.Contains(folder.Name.ToLowerInvariant()))
            ? folders.Where(folder => !NuGetFolders.Contains(folder.Name.ToLowerInvariant()))
                .SelectMany(own => List(own.FullName, own.Name))
            : [];
    }

    private static IEnumerable<(string Target, string Source)> List(string folder, string target) => Directory
        .EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Select(file => (Path.Combine(target, Path.GetRelativePath(folder, file)), file));
}
