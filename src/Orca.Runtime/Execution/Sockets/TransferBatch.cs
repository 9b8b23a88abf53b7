using System.Runtime.InteropServices;

namespace Orca.Execution.Sockets;

/// <summary>Collects the short sends or receives of a reactor's streams, and makes them together. Only the thread that leads uses it.</summary>
/// <remarks>A stream stays locked until its transfer has ended. Only its own reactor adds it, so no two batches wait for each other.</remarks>
/// <param name="ring">Makes the transfers with one system call. Without it, each takes one.</param>
internal sealed class TransferBatch(IoUring? ring)
{
    public const int Capacity = 32;

    /// <summary>The most bytes of one transfer.</summary>
    public const int MaxLength = 4096;

    // With a whole page between them, the buffers would compete for the same lines of the processor's cache.
    private const int Distance = MaxLength + 256;

    private readonly byte[] _buffers = GC.AllocateUninitializedArray<byte>(Capacity * Distance, pinned: true);
    private readonly Transfer[] _transfers = new Transfer[Capacity];
    private readonly (ReactorStream Stream, Lock Lock)[] _streams = new (ReactorStream, Lock)[Capacity];
    private int _count;

    public void Send(ReactorStream stream, Lock held, int descriptor, ReadOnlySpan<byte> bytes) => bytes.CopyTo(Add(stream, held, sends: true, descriptor, bytes.Length));

    public void Receive(ReactorStream stream, Lock held, int descriptor, int length) => Add(stream, held, sends: false, descriptor, length);

    /// <summary>Makes the transfers, and gives each stream its result.</summary>
    public void Run()
    {
        var transfers = _transfers.AsSpan(0, _count);
        var made = _count > 1 ? ring?.Run(transfers) ?? 0 : 0;
        for (var i = 0; i < transfers.Length; i++)
        {
            var (transfer, (stream, held)) = (transfers[i], _streams[i]);
            var buffer = _buffers.AsSpan(i * Distance, transfer.Length);
            if (transfer.Sends)
            {
                stream.EndSend(i < made ? transfer.Result : SocketCalls.Send(transfer.Descriptor, buffer));
            }
            else
            {
                stream.EndReceive(i < made ? transfer.Result : SocketCalls.Receive(transfer.Descriptor, buffer), buffer);
            }

            held.Exit();
            _streams[i] = default;
        }

        _count = 0;
    }

    private Span<byte> Add(ReactorStream stream, Lock held, bool sends, int descriptor, int length)
    {
        if (_count == Capacity)
        {
            Run();
        }

        held.Enter();
        var start = _count * Distance;
        (_transfers[_count], _streams[_count]) = (new(sends, descriptor, Marshal.UnsafeAddrOfPinnedArrayElement(_buffers, start), length), (stream, held));
        _count++;
        return _buffers.AsSpan(start, length);
    }
}
