using Orca.Swarm;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Swarm.Redis;

public sealed class GarnetProtocolTests
{
    // In a host with StackExchange.Redis 3.3, RESP3 would listen on the connection that also publishes, and deadlock Garnet.
    [Fact]
    public async Task Member_ListensAndWrites_UsesOnlyResp2()
    {
        var ct = TestContext.Current.CancellationToken;
        await using var server = await RedisServer.StartGarnetAsync();
        await using var members = new RedisMembers();
        var store = members.Connect(server.Endpoint, options => options.Timeout = TimeSpan.FromSeconds(30));

        await using var listening = await store.ListenAsync("orca:{a}:c", new AsyncSignal(TimeProvider.System), ct);
        Workshop.Good(await store.PutAsync("orca:{a}:hash", [], [], "orca:{a}:c", ct));

        var clients = (await server.CommandAsync("CLIENT", "LIST")).Split('\n');
        var own = clients.Where(client => client.Contains("name=orca-tests", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(own);
        Assert.All(own, client => Assert.Contains("resp=2", client, StringComparison.Ordinal));
    }
}
