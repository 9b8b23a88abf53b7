namespace Orca.Swarm;

/// <summary>What leader and drones share: hashes of registers, such as one hash for each run.</summary>
/// <remarks>
/// The later version of a register stays, whoever writes it, however often. So a lost, repeated, late, or reordered call changes nothing, and
/// whoever has a later version than the store simply writes it again. Failures are values: no call throws or waits forever if the store is away.
/// </remarks>
internal interface ISwarmStore
{
    /// <summary>Gets whether the store can forget a write, as Redis does in a restart or a failover.</summary>
    bool CanLoseData => true;

    /// <summary>In one step: writes the registers that are later than the stored ones, but only if all guards still have their version.</summary>
    /// <param name="hash">The name of the hash. It expires 24 hours after the last write.</param>
    /// <param name="registers">The registers. One with an empty value removes the stored one.</param>
    /// <param name="guards">Names of registers, and the versions that they must still have; 0 for one that doesn't exist.</param>
    /// <param name="channel">A channel to signal, or null.</param>
    /// <param name="ct">Cancels waiting for the answer.</param>
    ValueTask<Outcome<StoreReply>> PutAsync(string hash, Register[] registers, (string Name, long Version)[] guards, string? channel, CancellationToken ct);

    /// <summary>Reads the registers of a hash by name: all, or those with the given names.</summary>
    ValueTask<Outcome<Dictionary<string, Register>>> ReadAsync(string hash, string[]? names, CancellationToken ct);

    /// <summary>Reads all registers of a hash. A store may spare itself sending one that the caller has in the stored version.</summary>
    ValueTask<Outcome<Dictionary<string, Register>>> ReadAgainAsync(string hash, Register known, CancellationToken ct) =>
        ReadAsync(hash, null, ct);

    /// <summary>Reads one register, but only if it's later than a version.</summary>
    ValueTask<Outcome<Register[]>> ReadLaterAsync(string hash, string name, long version, CancellationToken ct);

    /// <summary>Sets <paramref name="signal"/> whenever someone signals the channel, until disposed. Signals can get lost, so also read the store regularly.</summary>
    ValueTask<IAsyncDisposable> ListenAsync(string channel, AsyncSignal signal, CancellationToken ct);
}

/// <summary>A named value with a version.</summary>
internal readonly record struct Register(string Name, long Version, ReadOnlyMemory<byte> Value);

/// <summary>The store's answer to a write.</summary>
/// <param name="Run">The version of the register <c>run</c> after the write, or 0.</param>
/// <param name="Leader">The version of the register <c>leader</c> after the write, or 0.</param>
/// <param name="Time">The store's clock.</param>
internal sealed record StoreReply(long Run, long Leader, DateTimeOffset Time);
