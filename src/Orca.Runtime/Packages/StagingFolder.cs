namespace Orca.Packages;

/// <summary>A temporary folder on the cache's volume to prepare packages in. If its process is killed, the next one removes it.</summary>
internal sealed class StagingFolder : IDisposable
{
    public const string Parent = ".staging";

    private readonly FileStream _lock;
    private int _files;

    public StagingFolder(string cache)
    {
        PrivateFolder.Create(cache);
        Sweep(cache);
        Folder = Path.Combine(cache, Parent, Guid.NewGuid().ToString("n"));
        Directory.CreateDirectory(Path.Combine(cache, Parent));
        // The file is locked before the folder exists, and until it's removed. So a folder whose file isn't locked is left from a killed process.
        _lock = Lock(Folder);
        Directory.CreateDirectory(Folder);
    }

    public string Folder { get; }

    /// <summary>Removes the folders of killed processes.</summary>
    public static void Sweep(string cache)
    {
        var parent = Path.Combine(cache, Parent);
        foreach (var folder in Directory.Exists(parent) ? Directory.GetDirectories(parent) : [])
        {
            try
            {
                using var unused = Lock(folder);
                Directory.Delete(folder, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It's in use, or another process is removing it.
            }
        }
    }

    /// <summary>A new path for a file or folder.</summary>
    public string NewPath(string extension = "") => Path.Combine(Folder, Interlocked.Increment(ref _files) + extension);

    public void Dispose()
    {
        try
        {
            Directory.Delete(Folder, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A file is in use. Sweep removes the rest later.
        }

        _lock.Dispose();
    }

    private static FileStream Lock(string folder) =>
        new(folder + ".lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 1, FileOptions.DeleteOnClose);
}
