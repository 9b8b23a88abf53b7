using Orca.Measurement.Queues;
using Orca.Results.Reporting;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Carries confirmations of queues through the log of a run: from the leader to drones, followers, and later leaders.</summary>
internal sealed class QueueRelay(ISwarmStore store, string log)
{
    private readonly QueueRegisters _registers = new(store, log);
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
        List<Register> registers = receipt is null ? [] : [new(QueueRegisters.Receipt, version, receipt)];
        if (acknowledgment is not null)
        {
            registers.Add(new(QueueRegisters.Acknowledgment, version, acknowledgment));
            registers.Add(new(QueueRegisters.Checkpoint, version, Compression.Compress(checkpoint)));
        }

        await store.PutAsync(log, [.. registers], [], null, ct);
    }

    /// <summary>Gives a ledger the latest checkpoint, if it needs that. Returns false if the store doesn't answer.</summary>
    public async Task<bool> CatchUpAsync(RunLedger ledger, CancellationToken ct) => !ledger.NeedsCheckpoint()
        || await _registers.ReadAsync(
            QueueRegisters.Checkpoint, bytes => ledger.TakeCheckpoint(QueueReceipt.Decode(Compression.Decompress(bytes.Span))), ct);
}
