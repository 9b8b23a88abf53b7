using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

public sealed class ReleasedDocumentsTests
{
    [Fact]
    public async Task Replay_UnsentDocuments_StoresEachUnchanged()
    {
        using var folder = ReleasedRecord.Copy();
        await using var server = await FakeElasticsearch.StartAsync();

        // After the header, actions and documents alternate. The run's last document replaces its first one.
        var unsent = File.ReadLines(Directory.GetFiles(folder.At("unsent")).Single()).Skip(1).Chunk(2)
            .GroupBy(pair => (string)JsonNode.Parse(pair[0])![0]!["_id"]!).ToDictionary(versions => versions.Key, versions => versions.Last()[1]);

        Workshop.Good(await ElasticsearchStore.ReplayAsync(new() { Url = server.Url }, folder.At("unsent"), TestContext.Current.CancellationToken));

        Assert.Equal(25, server.Documents.Count);
        Assert.All(unsent, document => Assert.Equal(JsonNode.Parse(document.Value)!.ToJsonString(), JsonNode.Parse(server.Documents[document.Key])!.ToJsonString()));
    }
}
