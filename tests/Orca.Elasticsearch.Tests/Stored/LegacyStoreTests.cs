using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.Elasticsearch.Stored;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

/// <summary>The spool in these tests was left by Orca 1.0, which counted 53 documents in it.</summary>
public sealed class LegacyStoreTests : IDisposable
{
    private readonly TempFolder _spool = new();

    public LegacyStoreTests()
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
        var sources = Segments.SelectMany(File.ReadAllLines).Where(line => line.StartsWith("{\"@timestamp", StringComparison.Ordinal)).Select(line => JsonNode.Parse(line)!.ToJsonString()).ToList();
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

        Assert.Equal($"{path} has format 2, but this Orca reads format 1: update Orca.", (await CreateReplay(server).RunAsync(Ct))!.ToString());
        Assert.True(File.Exists(path));
    }

    [Fact]
    public async Task Store_OldOptions_ReachTheServer()
    {
        await using var server = new FakeElasticsearch { Authorization = "Bearer token" };
        await server.StartListeningAsync();
        var store = Workshop.Good(Orca.Results.Elasticsearch.ElasticsearchStore.Of(new() { Url = server.Url, Kibana = server.Url, KibanaSpace = "load", BearerToken = "token", Namespace = "team" }));
        using var http = store.MakeHttpClient();

        Assert.Contains("Created _data_stream/orca-intervals-team.", Workshop.Good(await store.SetUpAsync("default", Ct)).Done);
        Assert.Contains($"{server.Url}/s/load/app/dashboards#/view/orca-run", Workshop.Good(await store.ImportDashboardsAsync(Ct)).Dashboards);
        Assert.True((await http.GetAsync(server.Url, Ct)).IsSuccessStatusCode);
    }

    [Fact]
    public void Options_RetentionAndSpace_ChangeTemplatesAndAddress()
    {
        var options = new ElasticsearchOptions { Kibana = "http://127.0.0.1/", KibanaSpace = "load", Retention = TimeSpan.FromDays(7), EventRetention = TimeSpan.FromDays(30) };
        var templates = JsonNode.Parse(StoreFiles.Read(StoreFiles.Templates))!.AsObject().ToList();

        templates.ForEach(template => options.SetRetention(template.Key, template.Value!));

        Assert.Equal(["7d", "30d"], templates.Select(template => template.Value!["template"]?["lifecycle"]?["data_retention"]?.ToString()).OfType<string>());
        Assert.Equal("http://127.0.0.1/s/load", options.KibanaAddress);
    }

    private FolderReplay CreateReplay(FakeElasticsearch server) => new(new() { Url = server.Url }, _spool.Path, new FastClock());
}
