using System.Runtime.InteropServices;

namespace Orca.Swarm;

/// <summary>Keeps the state of a swarm in memory, for a leader and drones in one process.</summary>
internal sealed class InMemorySwarmStore(TimeProvider clock) : ISwarmStore
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Dictionary<string, Register>> _hashes = new(StringComparer.Ordinal);
    private readonly List<Listener> _listeners = [];

    public bool CanLoseData => false;

    public ValueTask<Outcome<StoreReply>> PutAsync(string hash, Register[] registers, (string Name, long Version)[] guards, string? channel, CancellationToken ct)
    {
        lock (_lock)
        {
            var stored = CollectionsMarshal.GetValueRefOrAddDefault(_hashes, hash, out _) ??= new(StringComparer.Ordinal);
            long VersionOf(string name) => stored.TryGetValue(name, out var register) ? register.Version : 0;
            if (Array.TrueForAll(guards, guard => VersionOf(guard.Name) == guard.Version))
            {
                foreach (var register in registers.Where(register => register.Version > VersionOf(register.Name)))
                {
                    if (register.Value.IsEmpty)
                    {
                        stored.Remove(register.Name);
                    }
                    else
                    {
                        stored[register.Name] = register;
                    }
                }
            }

            foreach (var listener in _listeners.Where(listener => listener.Channel == channel))
            {
                listener.Signal.Set();
            }

            return new(new StoreReply(VersionOf("run"), VersionOf(LeaderHeartbeat.RegisterName), clock.GetUtcNow()));
        }
    }

    public ValueTask<Outcome<Dictionary<string, Register>>> ReadAsync(string hash, string[]? names, CancellationToken ct)
    {
        lock (_lock)
        {
            var stored = _hashes.GetValueOrDefault(hash) ?? [];
            return new(new Dictionary<string, Register>(names is null ? stored : stored.Where(register => names.Contains(register.Key)), StringComparer.Ordinal));
        }
    }

    public ValueTask<Outcome<Register[]>> ReadLaterAsync(string hash, string name, long version, CancellationToken ct)
    {
        lock (_lock)
        {
            Register[] later = _hashes.GetValueOrDefault(hash)?.GetValueOrDefault(name) is { } one && one.Version > version ? [one] : [];
            return new(later);
        }
    }

    public ValueTask<IAsyncDisposable> ListenAsync(string channel, AsyncSignal signal, CancellationToken ct)
    {
        var listener = new Listener(this, channel, signal);
        lock (_lock)
        {
            _listeners.Add(listener);
        }

        return new(listener);
    }

    private sealed record Listener(InMemorySwarmStore Store, string Channel, AsyncSignal Signal) : IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            lock (Store._lock)
            {
                Store._listeners.RemoveAll(other => ReferenceEquals(other, this));
            }

            return default;
        }
    }
}
