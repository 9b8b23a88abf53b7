using System.Text;
using Orca.Swarm;
using Orca.TestKit;

namespace Orca.Tests.Swarm;

/// <summary>What every store of a swarm must do. Each implementation derives its tests from this class.</summary>
public abstract class SwarmStoreContract : IAsyncLifetime
{
    private const string Hash = "orca:{contract}:hash";

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    /// <summary>Connects another member to the same swarm.</summary>
    private protected abstract ISwarmStore Connect();

    public virtual ValueTask InitializeAsync() => default;

    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return default;
    }

    [Fact]
    public async Task Put_LaterAndEarlierVersions_KeepsTheLaterOne()
    {
        var (first, second) = (Connect(), Connect());
        await PutAsync(first, At("a", 2, "two"), At("b", 1, "one"));
        await PutAsync(second, At("a", 1, "one"), At("b", 2, "two"), At("c", 5, "five"));
        await PutAsync(first, At("c", 5, "other"));

        var registers = await ReadAsync(second);

        Assert.Equal(["a=two (2)", "b=two (2)", "c=five (5)"], registers.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("a", 1, "two (2)")]
    [InlineData("a", 2, "")]
    [InlineData("none", 0, "")]
    public async Task ReadLater_ThanAVersion_ReturnsOnlyALaterOne(string name, long version, string expected)
    {
        var store = Connect();
        await PutAsync(store, At("a", 2, "two"));

        var later = Workshop.Good(await store.ReadLaterAsync(Hash, name, version, Ct));

        Assert.Equal(expected, string.Concat(later.Select(one => $"{Encoding.UTF8.GetString(one.Value.Span)} ({one.Version})")));
    }

    [Theory]
    [InlineData("a", 1, "one")]
    [InlineData("a", 2, "two")]
    [InlineData("a", 3, "three")]
    [InlineData("none", 2, "two")]
    public async Task ReadAgain_WhateverTheCallerKnows_ReturnsWhatIsStored(string name, long version, string value)
    {
        var store = Connect();
        await PutAsync(store, At("a", 2, "two"), At("b", 2, "other"));

        var read = Workshop.Good(await store.ReadAgainAsync(Hash, At(name, version, value), Ct));

        Assert.Equal(
            ["a=two (2)", "b=other (2)"],
            read.Values.Select(one => $"{one.Name}={Encoding.UTF8.GetString(one.Value.Span)} ({one.Version})").Order());
    }

    [Fact]
    public async Task Put_LargeVersions_AreExact()
    {
        var (store, largest) = (Connect(), (1L << 53) - 1);
        await PutAsync(store, At("run", largest - 1, "a"));

        Assert.Equal(largest, (await PutAsync(store, At("run", largest, "b"))).Run);
        Assert.Equal([$"run=b ({largest})"], await ReadAsync(store));
    }

    [Fact]
    public async Task Put_WithGuards_WritesOnlyIfAllHaveTheirVersion()
    {
        var store = Connect();
        await PutAsync(store, At("a", 3, "a"));

        await PutAsync(store, [At("b", 1, "no")], ("a", 2));
        await PutAsync(store, [At("b", 1, "no")], ("a", 3), ("none", 1));
        Assert.Equal(["a=a (3)"], await ReadAsync(store));

        await PutAsync(store, [At("b", 1, "yes")], ("a", 3), ("none", 0));
        Assert.Equal(["a=a (3)", "b=yes (1)"], (await ReadAsync(store)).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Put_AnyRegister_AnswersWithVersionsAndTime()
    {
        var store = Connect();
        await PutAsync(store, At("run", 7, "r"), At("leader", 8, "l"));
        await PutAsync(store, At("m", 3, "m"));

        var reply = await PutAsync(store, At("m", 5, "m"));

        Assert.Equal((7, 8), (reply.Run, reply.Leader));
        var empty = await PutAsync(store);
        Assert.Equal((7, 8), (empty.Run, empty.Leader));
        Assert.InRange(empty.Time - reply.Time, TimeSpan.Zero, TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Put_EmptyValue_RemovesTheRegister()
    {
        var store = Connect();
        await PutAsync(store, At("a", 1, "a"), At("b", 1, "b"));

        await PutAsync(store, At("a", 1, ""), At("b", 2, ""));

        Assert.Equal(["a=a (1)"], await ReadAsync(store));
    }

    [Fact]
    public async Task Read_Names_ReturnsThoseThatExist()
    {
        var store = Connect();
        await PutAsync(store, At("a", 1, "a"), At("b", 2, "b"), At("c", 3, "c"));

        Assert.Equal(["c=c (3)", "a=a (1)"], await ReadAsync(store, "c", "none", "a"));
        Assert.Empty(await ReadAsync(store, "none"));
    }

    [Fact]
    public async Task Listen_ChannelIsSignaled_SetsTheSignalUntilDisposed()
    {
        var (store, heard, other) = (Connect(), new AsyncSignal(TimeProvider.System), new AsyncSignal(TimeProvider.System));
        var listening = await Connect().ListenAsync("orca:{contract}:c", heard, Ct);
        await using var elsewhere = await Connect().ListenAsync("orca:{contract}:other", other, Ct);

        async Task SignalAsync() => Assert.True((await store.PutAsync(Hash, [], [], "orca:{contract}:c", Ct)).TryGet(out _, out _));

        await heard.ExpectAsync(SignalAsync);
        await listening.DisposeAsync();
        await SignalAsync();

        Assert.False(heard.WaitAsync(TimeSpan.FromHours(1), Ct).IsCompleted);
        Assert.False(other.WaitAsync(TimeSpan.FromHours(1), Ct).IsCompleted);
    }

    [Fact]
    public async Task Put_ManyMembersAtOnce_OneGuardedWriteWins()
    {
        var stores = Enumerable.Range(1, 8).Select(_ => Connect()).ToList();
        var version = 0L;
        for (var round = 1; round <= 100; round++)
        {
            var replies = await Task.WhenAll(stores.Select((store, i) => PutAsync(store, [At("run", (10 * round) + i, $"{i}")], ("run", version))));

            version = Assert.Single(replies.Select(reply => reply.Run).Distinct());
        }
    }

    private static Register At(string name, long version, string value) => new(name, version, Encoding.UTF8.GetBytes(value));

    private static Task<StoreReply> PutAsync(ISwarmStore store, params Register[] registers) => PutAsync(store, registers, []);

    private static async Task<StoreReply> PutAsync(ISwarmStore store, Register[] registers, params (string, long)[] guards)
    {
        Assert.True((await store.PutAsync(Hash, registers, guards, null, Ct)).TryGet(out var reply, out var problems), string.Join(' ', problems));
        return reply;
    }

    private static async Task<string[]> ReadAsync(ISwarmStore store, params string[] names)
    {
        Assert.True((await store.ReadAsync(Hash, names.Length == 0 ? null : names, Ct)).TryGet(out var registers, out var problems), string.Join(' ', problems));
        return [.. (names.Length == 0 ? registers.Keys : names.Where(registers.ContainsKey)).Select(name => $"{name}={Encoding.UTF8.GetString(registers[name].Value.Span)} ({registers[name].Version})")];
    }
}
