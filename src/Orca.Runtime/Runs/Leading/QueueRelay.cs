using Orca.Measurement.Queues;
using Orca.Results.Reporting;
using Orca.Runs.Workers;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Carries confirmations of queues through the log of a run: from the leader to drones, followers, and later leaders.</summary>
internal sealed class QueueRelay(ISwarmStore store, string log)
{
    private const string Receipt = "queues";
    private const string Acknowledgment = "queues/acknowledgment";
    private const string Checkpoint = "queues/checkpoint";

    private readonly Dictionary<string, long> _versions = new(StringComparer.Ordinal);
    private int _written;

    /// <summary>Writes what a leader has to confirm, in one step. So the store has the checkpoint for each acknowledgment.</summary>
    public async Task ConfirmAsync(RunLedger ledger, long leaderVersion, CancellationToken ct)
    {
        var (receipt, acknowledgment, checkpoint) = ledger.ConfirmQueues();
        if (receipt is null && acknowledgment is null)
        {
            return;
        }

        var version = RunVersion.Count(leaderVersion, ++_written);
        List<Register> registers = receipt is null ? [] : [new(Receipt, version, receipt)];
        if (acknowledgment is not null)
        {
            registers.Add(new(Acknowledgment, version, acknowledgment));
            registers.Add(new(Checkpoint, version, Compression.Compress(checkpoint)));
        }

        await store.PutAsync(log, [.. registers], [], null, ct);
    }

    /// <summary>Gives a ledger the latest checkpoint, if it needs that. Returns false if the store doesn't answer.</summary>
    public async Task<bool> CatchUpAsync(RunLedger ledger, CancellationToken ct) => !ledger.NeedsCheckpoint()
        || await ReadAsync(Checkpoint, bytes => ledger.TakeCheckpoint(QueueReceipt.Decode(Compression.Decompress(bytes.Span))), ct);

    /// <summary>Gives a drone's worker the receipt and the acknowledgment, if they are new.</summary>
    public async Task PassAsync(ITestWorker worker, CancellationToken ct)
    {
        await ReadAsync(Receipt, worker.TakeReceipt, ct);
        await ReadAsync(Acknowledgment, worker.TakeReceipt, ct);
    }

    private async Task<bool> ReadAsync(string name, Action<ReadOnlyMemory<byte>> take, CancellationToken ct)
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
