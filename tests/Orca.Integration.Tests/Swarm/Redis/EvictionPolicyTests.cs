using Orca.Swarm.Redis;
using Orca.TestKit.Servers;
using StackExchange.Redis;

namespace Orca.Tests.Swarm.Redis;

public sealed class EvictionPolicyTests
{
    [Theory]
    [InlineData("100mb", "volatile-lru", "volatile-lru")]
    [InlineData("100mb", "noeviction", null)]
    [InlineData("0", "allkeys-lru", null)]
    public async Task FindAsync_RealServer_NamesOnlyAPolicyThatCanDropKeys(string limit, string policy, string? expected)
    {
        await using var server = await RedisServer.StartAsync("--maxmemory", limit, "--maxmemory-policy", policy);
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.PatientAddress);

        Assert.Equal(expected, await EvictionPolicy.FindAsync(client.GetDatabase()));
    }
}
