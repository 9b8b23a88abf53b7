namespace Orca.Swarm;

/// <summary>The registers in the log of a run with which its leader confirms the events of queues.</summary>
internal sealed class QueueRegisters(ISwarmStore store, string log)
{
    public const string Receipt = "queues";
    public const string Acknowledgment = "queues/acknowledgment";
    public const string Checkpoint = "queues/checkpoint";

    private readonly Dictionary<string, long> _versions = new(StringComparer.Ordinal);

    /// <summary>Passes on the value of a register if it is new. Returns false if the store doesn't answer.</summary>
    public async Task<bool> ReadAsync(string name, Action<ReadOnlyMemory<byte>> take, CancellationToken ct)
    {
        var read = await store.ReadLaterAsync(log, name, _versions.GetValueOrDefault(name), ct);
        if (!read.TryGet(out var later, out _))
        {
            return false;
        }

        if (later is [var register])
        {
            _versions[name] = register.Version;
            take(register.Value);
        }

        return true;
    }
}
