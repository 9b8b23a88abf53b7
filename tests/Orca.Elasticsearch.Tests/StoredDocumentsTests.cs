using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

public sealed class StoredDocumentsTests
{
    [Theory]
    [InlineData("2.0", 25)]
    [InlineData("2.1", 53)]
    [InlineData("2.2", 370)]
    [InlineData("2.3", 513)]
    [InlineData("2.4", 392)]
    [InlineData("2.5", 395)]
    [InlineData("2.6", 360)]
    [InlineData("2.7", 400)]
    [InlineData("2.8", 368)]
    [Trait("Duration", "Slow")]
    public async Task Replay_UnsentDocuments_StoresEachUnchanged(string release, int documents)
    {
        using var folder = StoredRecord.Copy(release);
        await using var server = await FakeElasticsearch.StartAsync();

        // After the header, actions and documents alternate. The run's last document replaces its first one.
        var unsent = File.ReadLines(Directory.GetFiles(folder.At("unsent")).Single()).Skip(1).Chunk(2)
            .GroupBy(pair => (string)JsonNode.Parse(pair[0])![0]!["_id"]!).ToDictionary(versions => versions.Key, versions => versions.Last()[1]);

        var replay = new FolderReplay(new() { Url = server.Url }, folder.At("unsent"), new FastClock());

        Assert.Null(await replay.RunAsync(TestContext.Current.CancellationToken));
        Assert.Equal(documents, server.Documents.Count);
        Assert.All(unsent, document => Assert.Equal(JsonNode.Parse(document.Value)!.ToJsonString(), JsonNode.Parse(server.Documents[document.Key])!.ToJsonString()));
    }

    [Theory]
    [InlineData("2.1")]
    [InlineData("2.2")]
    [InlineData("2.4")]
    [InlineData("2.5")]
    [InlineData("2.6")]
    public void Templates_OfARelease_KeepEveryFieldAndChangeOnlyWithTheirVersion(string release)
    {
        var current = JsonNode.Parse(StoreFiles.Read(StoreFiles.Templates))!;

        Assert.All(JsonNode.Parse(StoredRecord.Read("templates.json", release))!.AsObject(), template =>
        {
            var (stored, today) = (template.Value!, current[template.Key]!);

            // 'orca elastic setup' replaces only templates of an earlier version.
            Assert.True(
                JsonNode.DeepEquals(stored, today) || (int)today["version"]! > (int)stored["version"]!,
                $"{template.Key} has changed: raise its version.");
            stored["version"] = null;
            Faults.None(StoredRecord.FindLosses(stored, today));
        });
    }
}
