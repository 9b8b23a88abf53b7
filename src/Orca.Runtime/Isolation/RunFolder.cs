using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Orca.Packages;

namespace Orca.Isolation;

/// <summary>The folder in which a test starts, for one run on one drone. After the run, only what the test has written remains.</summary>
/// <remarks>
/// The test's folder lies three levels down, as that of a build does, so a path such as <c>../results</c> stays with the run too.
/// If the drone is killed, everything remains until the cache needs the space.
/// </remarks>
internal sealed partial class RunFolder
{
    private readonly DirectoryInfo _root;
    private readonly FileStream _inUse;
    private readonly Dictionary<string, (long Length, DateTime Written)> _packed = [];

    /// <param name="cache">The package cache. If it is read-only, the folder is among the temporary files.</param>
    /// <param name="name">What the folder's name begins with.</param>
    public RunFolder(string cache, string name)
    {
        try
        {
            PrivateFolder.Create(cache);
            var unique = $"{NotInFileName().Replace(name, "-")}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
            _root = Directory.CreateDirectory(Path.Combine(cache, PackageCache.Runs, unique));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _root = Directory.CreateTempSubdirectory("orca-");
        }

        File.WriteAllBytes(Marker, []);
        _inUse = new(Marker, FileMode.Open, FileAccess.Read, FileShare.Read);
        Folder = _root.CreateSubdirectory(Path.Combine("run", "bin", "test")).FullName;
    }

    /// <summary>Gets the folder of the test's assembly.</summary>
    public string Folder { get; }

    private string Marker => Path.Combine(_root.FullName, PackageCache.RunMarker);

    /// <summary>Gives the test its own copy of a file, unless it has one with that path.</summary>
    public void Copy(string source, string target) => Add(target, file => File.Copy(source, file));

    /// <summary>Does the same for a library, which no test changes. A hard link takes neither time nor space.</summary>
    /// <remarks>A link only works within one volume. On Windows, a loaded file would block the cache's copy.</remarks>
    public void Link(string source, string target) => Add(target, file =>
    {
        if (OperatingSystem.IsWindows() || CreateLink(source, file) != 0)
        {
            File.Copy(source, file);
        }
    });

    public void Write(string target, string text) => Add(target, file => File.WriteAllText(file, text));

    /// <summary>Removes the files that the test hasn't changed. Returns the folder that has the others, or null.</summary>
    public string? Close()
    {
        try
        {
            var byIsAsPacked = _root.GetFiles("*", PackageCache.WithoutLinks).ToLookup(IsAsPacked);
            var written = byIsAsPacked[false].Where(file => file.FullName != Marker).ToList();
            if (written.Count == 0)
            {
                _inUse.Dispose();
                Try(() => _root.Delete(recursive: true));
                return null;
            }

            RemovePacked(byIsAsPacked[true]);

            // The cache never removes what was just used, so the files are still there when the run is told of them.
            Try(() => File.SetLastWriteTimeUtc(Marker, TimeProvider.System.GetUtcNow().UtcDateTime));
            return FindFolderOf(written);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The test has removed its folder, or a process that it has started is still changing it.
            return Directory.Exists(Folder) ? Folder : null;
        }
        finally
        {
            _inUse.Dispose();
        }
    }

    /// <summary>Removes all that is left of a run, by the folder that <see cref="Close"/> has returned.</summary>
    public static void Remove(string kept)
    {
        for (var folder = new DirectoryInfo(kept); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, PackageCache.RunMarker)))
            {
                Try(() => folder.Delete(recursive: true));
                return;
            }
        }
    }

    private static void Try(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // On Windows, a process holds the files that it has loaded. The cache removes them later.
        }
    }

    private void Add(string target, Action<string> create)
    {
        var file = new FileInfo(Path.GetFullPath(target, Folder));
        if (Path.Exists(file.FullName))
        {
            return;
        }

        file.Directory!.Create();
        create(file.FullName);
        _packed[file.FullName] = (file.Length, file.LastWriteTimeUtc);
    }

    private bool IsAsPacked(FileInfo file) =>
        _packed.TryGetValue(file.FullName, out var packed) && packed == (file.Length, file.LastWriteTimeUtc);

    private void RemovePacked(IEnumerable<FileInfo> packed)
    {
        foreach (var file in packed)
        {
            Try(file.Delete);
        }

        var innerFirst = _root.GetDirectories("*", PackageCache.WithoutLinks).OrderByDescending(folder => folder.FullName.Length);
        foreach (var folder in innerFirst.Where(folder => !folder.EnumerateFileSystemInfos().Any()))
        {
            Try(folder.Delete);
        }
    }

    private string FindFolderOf(List<FileInfo> files)
    {
        var folder = Folder;
        while (!files.TrueForAll(file => file.FullName.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal)))
        {
            folder = Path.GetDirectoryName(folder)!;
        }

        return folder;
    }

    [GeneratedRegex("(?<=.{100}).+|[^A-Za-z0-9_-]+")]
    private static partial Regex NotInFileName();

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int CreateLink(string source, string target);
}
