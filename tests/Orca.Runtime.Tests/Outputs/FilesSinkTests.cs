using Orca.Outputs.Files;
using Orca.Results;
using Orca.Tests.Results;

namespace Orca.Tests.Outputs;

public sealed class FilesSinkTests : IDisposable
{
    private readonly string _root = Path.Combine(Path.GetTempPath(), $"orca-files-{Guid.NewGuid():n}");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        if (Directory.Exists(_root))
        {
            Directory.Delete(_root, recursive: true);
        }
    }

    private static ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, string root) => new FilesSink(root).StoreAsync(report, Token);

    [Fact]
    public void CreateFolder_GeneratedRunId_HasOneTime() => Assert.Equal(
        Path.Combine(_root, "19700101-000009-load-a1b2"),
        ReportFiles.CreateFolder(DateTimeOffset.UnixEpoch.AddSeconds(9), "load", "19700101-000007-a1b2", _root));

    [Fact]
    public async Task WriteAsync_Report_CreatesSeparateFolder()
    {
        var report = SampleReport.Make();

        Assert.True((await StoreAsync(report, _root)).TryGet(out var stored, out _));

        Assert.Equal(Path.Combine(_root, "20260301-120000-checkout-under-load-run-1"), stored.Folder);
        Assert.Equal(["report.json"], Directory.GetFileSystemEntries(stored.Folder!).Select(Path.GetFileName));
        var json = await File.ReadAllTextAsync(Path.Combine(stored.Folder!, "report.json"), Token);
        Assert.Equal(RunReportJson.Write(report), json);
        Assert.Single(Directory.GetFileSystemEntries(_root));
    }

    [Fact]
    public async Task WriteAsync_SameRunAgain_CreatesAnotherFolder()
    {
        var report = SampleReport.Make();
        await StoreAsync(report, _root);

        Assert.True((await StoreAsync(report, _root)).TryGet(out var second, out _));

        Assert.EndsWith("-run-1-2", second.Folder, StringComparison.Ordinal);
        Assert.Equal(2, Directory.GetDirectories(_root).Length);
    }

    [Theory]
    [InlineData("leader-changed", "unfinished.json", 1)]
    [InlineData("leader-changed", "report.json", 2)]
    [InlineData("drone-lost", "unfinished.json", 2)]
    public async Task EndAsync_BesideAFolderOfTheSameRun_TakesInOnlyWhatALostLeaderLeft(string code, string file, int folders)
    {
        var report = SampleReport.Make() with { Events = [new(RunEventKind.Warning, default, "It happened.") { Code = code }] };
        var earlier = ReportFiles.CreateFolder(report.StartTime!.Value, report.Name, report.RunId, _root);
        await File.WriteAllTextAsync(Path.Combine(earlier, file), "earlier", Token);

        await new FilesSink(_root).EndAsync(report, Token);

        Assert.Equal(folders, Directory.GetDirectories(_root).Length);
        Assert.Contains("earlier", Directory.GetFiles(_root, file, SearchOption.AllDirectories).Select(File.ReadAllText));
    }

    [Fact]
    public async Task WriteAsync_FolderIsFile_ReturnsProblem()
    {
        await File.WriteAllTextAsync(_root, "", Token);
        try
        {
            Assert.False((await StoreAsync(SampleReport.Make(), Path.Combine(_root, "deep"))).TryGet(out _, out var problems));
            Assert.Contains("Can't write results to folder", problems[0].What, StringComparison.Ordinal);

            var found = await new FilesSink(Path.Combine(_root, "deep")).CheckAsync(Token);
            Assert.Contains("is a file", found!.What, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(_root);
        }
    }

    [Fact]
    public async Task CheckAsync_NewFolder_CreatesNoFiles()
    {
        Assert.Null(await new FilesSink(Path.Combine(_root, "a", "b")).CheckAsync(Token));
        Assert.False(Directory.Exists(_root));

        Directory.CreateDirectory(_root);
        Assert.Null(await new FilesSink(_root).CheckAsync(Token));
        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    [Fact]
    public async Task EndAsync_StoredReport_UsesSameFolder()
    {
        var sink = new FilesSink(_root);
        var report = SampleReport.Make();
        Assert.True((await sink.StoreAsync(report, Token)).TryGet(out var stored, out _));

        await sink.EndAsync(stored, Token);

        Assert.Single(Directory.GetDirectories(_root));
        var summary = await File.ReadAllTextAsync(Path.Combine(stored.Folder!, "summary.md"), Token);
        Assert.StartsWith("❌ **Failed.** 15 of 485 iterations", summary, StringComparison.Ordinal);
        Assert.Contains("| ❌ | checkout/pay errors &lt; 0.5% | 3.33% |  |", summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task EndAsync_ReportNotStored_WritesAllFiles()
    {
        await new FilesSink(_root).EndAsync(SampleReport.Make(), Token);

        Assert.Equal(
            [
                "browse.response.hlog", "browse.service.hlog", "browse.steps.hlog", "checkout.response.hlog", "checkout.service.hlog", "checkout.steps.hlog",
                "import.response.hlog", "import.service.hlog", "intervals.csv", "junit.xml", "report.html", "report.json",
                "series.csv", "summary.md",
            ],
            Directory.GetFiles(Assert.Single(Directory.GetDirectories(_root))).Select(Path.GetFileName).Order());
    }

    [Fact]
    public async Task WriteAsync_NamesWithSpecialCharacters_StayInFolder()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 1, 1)) with { Name = "../../etc/ÄÖ: ☃" });
        Assert.True((await StoreAsync(run.Finish(1) with { RunId = "../x" }, _root)).TryGet(out var stored, out _));

        Assert.Equal(_root, Path.GetDirectoryName(stored.Folder));
        Assert.Equal("20260301-120000-etc-x", Path.GetFileName(stored.Folder));
    }
}
