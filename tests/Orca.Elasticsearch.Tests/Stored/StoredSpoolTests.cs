using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.Elasticsearch.Stored;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

/// <summary>The spool in these tests was left by Orca 1.0, which counted 53 documents in it.</summary>
public sealed class StoredSpoolTests : IDisposable
{
    private readonly TempFolder _spool = new();

    public StoredSpoolTests()
    {
        Directory.CreateDirectory(_spool.At("run"));
        foreach (var segment in Directory.GetFiles(Repository.PathOf("tests", "Stored", "1.0", "spool")))
        {
            File.Copy(segment, _spool.At("run", Path.GetFileName(segment)));
        }
    }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private string[] Segments => Directory.GetFiles(_spool.At("run"), "*.seg");

    private string MainSegment => _spool.At("run", "run-000001.seg");

    public void Dispose() => _spool.Dispose();

    [Fact]
    public async Task Replay_Spool_StoresEveryDocumentUnchanged()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        var sources = Segments.SelectMany(File.ReadAllLines).Where(line => line.StartsWith("{\"@timestamp", StringComparison.Ordinal))
            .Select(line => JsonNode.Parse(line)!.ToJsonString()).ToList();
        var replay = CreateReplay(server);

        Assert.Null(await replay.RunAsync(Ct));

        // The run's last document replaces its first.
        Assert.Equal(("Stored documents: 53.", 53, 52), (replay.ToString(), sources.Count, server.Documents.Count));
        Assert.Contains("running", Assert.Single(sources.Except(server.Documents.Values)));
        Assert.Empty(Segments);
    }

    [Fact]
    public async Task Replay_ServerRefuses_KeepsTheSpool()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        server.Fault = (_, _) => new() { Status = 403 };

        Assert.Contains("status 403", (await CreateReplay(server).RunAsync(Ct))!.What);

        Assert.Equal(2, Segments.Length);
        Assert.Empty(Directory.GetFiles(_spool.Path));
    }

    [Fact]
    public async Task Replay_RunStillHoldsItsFolder_SkipsIt()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        await using var held = new FileStream(_spool.At("run", "lock"), FileMode.Create, FileAccess.ReadWrite, FileShare.None);
        var replay = CreateReplay(server);

        Assert.Null(await replay.RunAsync(Ct));

        Assert.Equal((_spool.At("run"), 2), (Assert.Single(replay.Skipped).Key, Segments.Length));
    }

    [Fact]
    public async Task Replay_SegmentCutShort_StoresTheRestAndKeepsTheFile()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        File.WriteAllBytes(MainSegment, File.ReadAllBytes(MainSegment)[..^10]);
        var replay = CreateReplay(server);

        Assert.Null(await replay.RunAsync(Ct));

        Assert.Equal(52, replay.Stored);
        Assert.True(File.Exists(Assert.Single(replay.Skipped).Key));
    }

    [Fact]
    public void Read_AnyByteChanged_LosesOnlyItsDocument()
    {
        var (random, whole) = (new Random(1), File.ReadAllBytes(MainSegment));
        var all = LegacySpool.Read(whole, out _).Count;
        for (var i = 0; i < 300; i++)
        {
            byte[] bytes = [.. whole];
            bytes[random.Next(bytes.Length)] ^= (byte)random.Next(1, 256);

            Assert.Equal((all - 1, true), (LegacySpool.Read(bytes, out var damaged).Count, damaged > 0));
        }
    }

    [Fact]
    public async Task Replay_FileOfANewerFormat_IsRefusedAndKept()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        var path = _spool.Write("new" + DocumentFile.Extension, "{\"version\":2}\n");

        Assert.Equal(
            $"{path} has format 2, but this Orca reads format 1: update Orca.", (await CreateReplay(server).RunAsync(Ct))!.ToString());
        Assert.True(File.Exists(path));
    }

    private FolderReplay CreateReplay(FakeElasticsearch server) => new(new() { Url = server.Url }, _spool.Path, new FastClock());
}
