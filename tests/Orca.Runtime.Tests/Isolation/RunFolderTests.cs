using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orca.Isolation;
using Orca.Packages;
using Orca.TestKit;

namespace Orca.Tests.Isolation;

public sealed class RunFolderTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Cache => _folder.At("cache");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Close_AnyChanges_KeepsExactlyWhatTheTestHasWritten() => Seeds.Each(0, 40, seed =>
    {
        string[] paths = ["a.txt", "data/a.txt", "data/deep/.b", "out/c.txt", "../results/d.txt", "../../../e.txt"];
        var random = new Random(seed);
        var run = new RunFolder(Cache, $"run/{seed}");
        var packed = _folder.Write("packed", "packed");
        File.SetLastWriteTimeUtc(packed, DateTime.UnixEpoch);
        Array.ForEach(paths[..3], path => run.Copy(packed, path));
        var written = random.GetItems(paths, random.Next(4)).Distinct().Select(path => Path.GetFullPath(path, run.Folder)).ToList();
        foreach (var file in written)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, "change");
        }

        var kept = run.Close();

        var files = kept is null ? [] : Directory.GetFiles(kept, "*", SearchOption.AllDirectories);
        Assert.Equal(written.Order(), files.Where(file => Path.GetFileName(file) != PackageCache.RunMarker).Order());
        Assert.Equal(written.Count > 0,
            Workshop.GetRunFolders(Cache).Any(folder => run.Folder.StartsWith(folder, StringComparison.Ordinal)));
    });

    [Fact]
    public void Close_CacheTakesNoFolder_LeavesNoTemporaryOne()
    {
        _folder.Write($"cache/{PackageCache.Runs}", "");
        var run = new RunFolder(Cache, "run");
        run.Write("data/users.csv", "ann");

        Assert.Null(run.Close());

        Assert.False(Directory.Exists(Path.GetFullPath("../../..", run.Folder)));
    }

    [Fact]
    public void KeepBelow_RunsHaveWrittenTooMuch_RemovesTheOldestThatHasEnded()
    {
        RunFolder[] runs = [Write(), Write(), Write()];
        runs[1].Close();
        runs[2].Close();
        File.SetLastWriteTimeUtc(Path.GetFullPath($"../../../{PackageCache.RunMarker}", runs[1].Folder), DateTime.UnixEpoch);

        Evict(2_500, TimeSpan.FromDays(1));
        Assert.Equal([true, false, true], runs.Select(run => Directory.Exists(run.Folder)));

        // However long ago its test wrote them, the files of a run that has just ended stay.
        runs[0].Close();
        Evict(0, TimeSpan.Zero);
        Assert.Equal([true, false, true], runs.Select(run => Directory.Exists(run.Folder)));

        RunFolder Write()
        {
            var run = new RunFolder(Cache, "run");
            var file = Path.Combine(run.Folder, "ids.txt");
            File.WriteAllBytes(file, new byte[1_000]);
            File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
            return run;
        }

        void Evict(long limit, TimeSpan later)
        {
            using var staging = new StagingFolder(Cache);
            var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow() + later);
            new CacheEviction(new(Cache), clock, NullLogger.Instance).KeepBelow(limit, staging);
        }
    }
}
