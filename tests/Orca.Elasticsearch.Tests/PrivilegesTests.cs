using Microsoft.Extensions.Time.Testing;
using Orca.Elasticsearch;

namespace Orca.Tests.Elasticsearch;

[Trait("Duration", "Slow")]
public sealed class PrivilegesTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task EndAsync_KeyMayNotWriteResults_StoresAllElseWithoutAProblem(bool mayRead)
    {
        var run = new SyntheticRun(drones: 1, steps: 1, intervals: 2);
        var expected = StoreSetting.Expect(run);
        var result = expected.Single(document => document.Value.Contains("\"final\":", StringComparison.Ordinal)).Key;
        await using var server = await FakeElasticsearch.StartAsync();
        server.ForbiddenIndex = mayRead ? null : "orca-results-default";
        server.Fault = (_, _) => new() { Document = id => mayRead && id == result ? 403 : null };
        await using var setting = new StoreSetting(server.Url, new FakeTimeProvider());

        Assert.Empty((await setting.StoreAsync(run)).Problems);

        Assert.Equal([result], expected.Keys.Except(server.Documents.Keys));
        Assert.Empty(setting.Files);
    }

    [Theory]
    [InlineData(null, "forbids the search, so stored runs are missing: give Orca's key 'read' on orca-runs-default.")]
    [InlineData("ApiKey other", "rejects Orca's credentials, so stored runs are missing: set Orca__Elasticsearch__ApiKey.")]
    public async Task ListAsync_Rejected_SaysWhyWithoutTheUser(string? required, string sentence)
    {
        await using var server = await FakeElasticsearch.StartAsync();
        server.ForbiddenIndex = "orca-runs-default";
        server.Authorization = required;
        using var archive = new ElasticsearchArchive(new() { Url = server.Url, ApiKey = "secret" }, "default", new FakeTimeProvider());

        Assert.Equal($"Elasticsearch {sentence}", (await archive.ListAsync(TestContext.Current.CancellationToken)).Problem?.What);
    }
}
