using Orca.Swarm;

namespace Orca.SwarmBench;

/// <summary>Counts the bytes of the registers that <see cref="ReadAsync"/> returns.</summary>
internal sealed class CountingStore(ISwarmStore store) : ISwarmStore
{
    public long Bytes { get; private set; }

    public async ValueTask<Outcome<Dictionary<string, Register>>> ReadAsync(string hash, string[]? names, CancellationToken ct)
    {
        var read = await store.ReadAsync(hash, names, ct);
        Bytes += read.TryGet(out var registers, out _) ? registers.Values.Sum(register => register.Value.Length) : 0;
        return read;
    }

    public ValueTask<Outcome<Register[]>> ReadLaterAsync(string hash, string name, long version, CancellationToken ct) =>
        throw new NotSupportedException();

    public ValueTask<Outcome<StoreReply>> PutAsync(
        string hash, Register[] registers, (string Name, long Version)[] guards, string? channel, CancellationToken ct) =>
        store.PutAsync(hash, registers, guards, channel, ct);

    public ValueTask<IAsyncDisposable> ListenAsync(string channel, AsyncSignal signal, CancellationToken ct) =>
        store.ListenAsync(channel, signal, ct);
}
