using Orca.Swarm;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Swarm.Redis;

/// <summary>The contract over a server. Each member has its own connection.</summary>
public abstract class RedisStoreContract(RedisServerFixture fixture) : SwarmStoreContract
{
    private readonly RedisMembers _members = new();
    private RedisServer _server = null!;

    public override async ValueTask InitializeAsync()
    {
        _server = await fixture.GetAsync();
        Assert.Equal("+OK", await _server.CommandAsync("FLUSHALL"));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _members.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task ReadAgain_KnownVersion_DoesNotSendItsValue()
    {
        var (store, ct) = (Connect(), TestContext.Current.CancellationToken);
        await store.PutAsync("orca:{again}", [new("run", 2, "stored"u8.ToArray())], [], null, ct);

        var read = Workshop.Good(await store.ReadAgainAsync("orca:{again}", new("run", 2, "known"u8.ToArray()), ct));

        Assert.Equal("known"u8, read["run"].Value.Span);
    }

    // These tests check results, not speed, so a busy machine gets enough time.
    private protected override ISwarmStore Connect() => _members.Connect(
        _server.Endpoint,
        options => options.Timeout = TimeSpan.FromSeconds(30));
}
