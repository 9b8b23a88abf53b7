using Orca.Packages;

namespace Orca.Isolation;

/// <summary>The files of a test and its libraries in a folder, where a build puts them.</summary>
internal sealed class ApplicationFolder
{
    private readonly InstalledPackage _package;
    private readonly TestPackageContents _contents;
    private readonly List<InstalledAsset> _loaded;

    public ApplicationFolder(string folder, InstalledPackage package, TestPackageContents contents)
    {
        Folder = folder;
        _package = package;
        _contents = contents;
        _loaded = BuildLayout.ChooseAssets(package, contents.Needs);
    }

    public string Folder { get; }

    /// <summary>Gets the path of the assembly that stands for the application.</summary>
    public string MainFile => Path.Combine(Folder, $"{_contents.MainAssembly}.dll");

    public string DepsFile => Path.ChangeExtension(MainFile, ".deps.json");

    /// <summary>Gets the assets that .NET loads, each with its file in this folder.</summary>
    public IEnumerable<InstalledAsset> Assets =>
        _loaded.Select(asset => asset with { File = Path.GetFullPath(BuildLayout.TargetOf(asset.Asset), Folder) });

    /// <summary>Compares the files of a package with its lock, and lays them out in a new folder for a run.</summary>
    public static Outcome<RunFolder> Create(InstalledPackage package, TestPackageContents contents, string name)
    {
        if (package.Assets.FirstOrDefault(asset => FileHash.TryOf(asset.File, asset.PackageHash) != asset.Asset.Sha512) is { } changed)
        {
            var file = $"{changed.Asset.Path} of {changed.Package}";
            return new Problem($"The file {file} was changed after its installation, so it doesn't match the lock.")
            {
                Where = package.Folder,
                Advice = "Run again: Orca then installs the package again.",
            };
        }

        RunFolder? run = null;
        try
        {
            run = new(package.Cache.Folder, name);
            new ApplicationFolder(run.Folder, package, contents).Fill(run);
            return run;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            run?.Close();
            return CacheProblems.Describe($"Creating a folder for {package.Lock.Root} in the package cache", package.Cache.Folder, e);
        }
    }

    // Of several files with one path, the first counts.
    private void Fill(RunFolder run)
    {
        run.Write(DepsFile, DependencyFile.DescribeApplication(_package, _contents, _loaded));
        foreach (var asset in _loaded)
        {
            Action<string, string> add = BuildLayout.IsLibrary(asset.File) ? run.Link : run.Copy;
            add(asset.File, BuildLayout.TargetOf(asset.Asset));
        }

        foreach (var (target, source) in BuildLayout.ListOtherFiles(_package, _loaded))
        {
            run.Copy(source, target);
        }
    }
}
