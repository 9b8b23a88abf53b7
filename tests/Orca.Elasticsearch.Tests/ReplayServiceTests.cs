using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

[Trait("Duration", "Slow")]
public sealed class ReplayServiceTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Runner_StoreIsBack_SendsWhatARunHasLeft()
    {
        await using var server = await FakeElasticsearch.StartAsync();
        await using var setting = new StoreSetting(server.Url, TimeProvider.System);
        var run = new SyntheticRun(drones: 1, steps: 1, intervals: 3);
        server.Authorization = "ApiKey unknown";
        await setting.StoreAsync(run);
        var log = new LogLines();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.AddProvider(log);
        builder.AddOrcaRunner(orca => orca.Out = setting.Folder).AddElasticsearch(store => store.Url = server.Url);
        using var host = builder.Build();

        await host.StartAsync(Ct);
        await AwaitAsync("This host keeps trying");
        Assert.Empty(server.Documents);
        server.Authorization = null;
        await AwaitAsync("Sent what earlier runs had left");
        await host.StopAsync(Ct);

        Assert.Equal(StoreSetting.Expect(run), server.Documents);
        Assert.Empty(setting.Files);

        async Task AwaitAsync(string words)
        {
            for (var polls = 0; !log.All.Any(line => line.Contains(words, StringComparison.Ordinal)); polls++)
            {
                Assert.True(polls < 1200, $"The log never said: {words}");
                await Task.Delay(100, Ct);
            }
        }
    }
}
