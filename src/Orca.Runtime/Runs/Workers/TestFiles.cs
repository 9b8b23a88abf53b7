using Microsoft.Extensions.Logging;
using Orca.Isolation;
using Orca.Packages;

namespace Orca.Runs.Workers;

/// <summary>A drone's folder for the test of one run. Disposing keeps what the test has written, and says where.</summary>
internal sealed class TestFiles(RunFolder folder, WorkerAssignment assignment, PackageOptions packages, TimeProvider clock, ILogger logger)
    : IDisposable
{
    public string Folder => folder.Folder;

    public static Outcome<TestFiles> Create(
        InstalledPackage package,
        TestPackageContents contents,
        WorkerAssignment assignment,
        PackageOptions packages,
        TimeProvider clock,
        ILogger logger) =>
        ApplicationFolder.Create(package, contents, $"{assignment.RunId}-{assignment.Drone}").TryGet(out var folder, out var problems)
            ? new TestFiles(folder, assignment, packages, clock, logger)
            : problems;

    public void Dispose()
    {
        if (folder.Close() is not { } written)
        {
            return;
        }

        if (assignment.WroteFiles is { } take)
        {
            take(written);
        }
        else
        {
            WorkerLog.FilesKept(logger, assignment.RunId, written);
        }

        try
        {
            using var staging = new StagingFolder(packages.CacheFolder);
            new CacheEviction(new(packages.CacheFolder), clock, logger).KeepBelow(packages.CacheBytes, staging);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Nothing is evicted from a read-only cache.
        }
    }
}
