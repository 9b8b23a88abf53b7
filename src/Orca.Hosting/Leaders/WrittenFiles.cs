using System.Collections.Concurrent;
using Orca.Isolation;
using Orca.Outputs.Files;
using Orca.Packages;

namespace Orca.Hosting.Leaders;

/// <summary>Collects what a test has written on the drones of this process, and puts it beside the report. Thread-safe.</summary>
internal sealed class WrittenFiles
{
    private readonly ConcurrentQueue<(string Drone, string Folder)> _written = [];

    public void Add(string drone, string folder) => _written.Enqueue((drone, folder));

    /// <summary>Returns the folders that have the files. They stay in the cache if the run has no report, or if moving fails.</summary>
    /// <param name="report">The folder of the run's report, or null.</param>
    /// <param name="drones">The number of the run's drones. Each of several gets a subfolder.</param>
    public List<string> MoveTo(string? report, int drones) =>
    [
        .. from written in _written
           let subfolder = drones > 1 ? ReportFiles.Slug(written.Drone) : ""
           select report is null ? written.Folder : Move(written.Folder, Path.Combine(report, ReportFiles.TestFilesName, subfolder)),
    ];

    // One file at a time, because a folder can't move to another volume.
    private static string Move(string from, string to)
    {
        try
        {
            var files = Directory.GetFiles(from, "*", PackageCache.WithoutLinks);
            foreach (var file in files.Where(file => Path.GetFileName(file) != PackageCache.RunMarker))
            {
                var target = new FileInfo(Path.Combine(to, Path.GetRelativePath(from, file)));
                target.Directory!.Create();
                if (new FileInfo(file).Length == 0)
                {
                    // Also for a socket or a pipe, which can't be copied.
                    target.Create().Dispose();
                }
                else
                {
                    File.Copy(file, target.FullName);
                }
            }

            RunFolder.Remove(from);
            return to;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return from;
        }
    }
}
