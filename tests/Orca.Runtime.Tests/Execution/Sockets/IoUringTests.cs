using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Orca.Execution.Sockets;

namespace Orca.Tests.Execution.Sockets;

public sealed class IoUringTests : IDisposable
{
    private const int Capacity = 8, Length = 16;
    private const int WouldBlock = -11, BrokenPipe = -32, Reset = -104;

    private static readonly IoUring? Ring = Epoll.IsSupported ? IoUring.TryCreate(Capacity) : null;

    private readonly byte[] _buffers = GC.AllocateArray<byte>(Capacity * Length, pinned: true);
    private readonly (Socket Own, Socket Peer)[] _pairs;

    public IoUringTests()
    {
        Assert.SkipWhen(Ring is null, "This system has no io_uring, or refuses it.");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _pairs = [.. Enumerable.Range(0, Capacity).Select(_ =>
        {
            var own = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            own.Connect(listener.LocalEndpoint);
            return (own, listener.AcceptSocket());
        })];
    }

    public void Dispose()
    {
        foreach (var (own, peer) in _pairs)
        {
            own.Dispose();
            peer.Dispose();
        }
    }

    [Fact]
    public void Run_BatchesOfEverySizeAroundTheRing_GiveEachSocketItsOwnBytes()
    {
        var random = new Random(1);
        for (var round = 0; round < 100; round++)
        {
            var lengths = Enumerable.Range(0, 1 + (round % Capacity)).Select(_ => random.Next(1, Length + 1)).ToArray();
            random.NextBytes(_buffers);
            var sent = lengths.Select((length, i) => _buffers.AsSpan(i * Length, length).ToArray()).ToArray();

            Assert.Equal(lengths, Run([.. lengths.Select((length, i) => Of(_pairs[i].Own, i, sends: true, length))]));
            Array.Clear(_buffers);
            Assert.All(_pairs[..lengths.Length], pair => AwaitEvent(pair.Peer));

            Assert.Equal(lengths, Run([.. lengths.Select((_, i) => Of(_pairs[i].Peer, i, sends: false))]));
            Assert.Equal(sent, lengths.Select((length, i) => _buffers.AsSpan(i * Length, length).ToArray()));
        }
    }

    [Fact]
    public void Run_SomeTransfersFail_GoesOnAndNeverWaits()
    {
        _pairs[1].Peer.Close(0);
        _pairs[2].Peer.Shutdown(SocketShutdown.Send);
        _pairs[3].Own.Shutdown(SocketShutdown.Send);
        _pairs[4].Peer.Send("abc"u8);
        Assert.All([1, 2, 4], i => AwaitEvent(_pairs[i].Own));

        Assert.Equal([WouldBlock, Reset, 0, BrokenPipe, 3], Run([.. Enumerable.Range(0, 5).Select(i => Of(_pairs[i].Own, i, sends: i == 3))]));
    }

    [Fact]
    public void Run_SendsToAPeerThatNeverReads_EndWithWouldBlock()
    {
        var (own, piece) = (_pairs[0].Own, GC.AllocateArray<byte>(1 << 20, pinned: true));
        var send = new Transfer(Sends: true, (int)own.Handle, Marshal.UnsafeAddrOfPinnedArrayElement(piece, 0), piece.Length);

        Assert.Equal(WouldBlock, Enumerable.Range(0, 100).SelectMany(_ => Run([send, send])).First(result => result <= 0));
    }

    private static void AwaitEvent(Socket socket) => Assert.True(socket.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead));

    private static int[] Run(Transfer[] transfers)
    {
        Assert.Equal(transfers.Length, Ring!.Run(transfers));
        return [.. transfers.Select(transfer => transfer.Result)];
    }

    private Transfer Of(Socket socket, int place, bool sends, int length = Length) =>
        new(sends, (int)socket.Handle, Marshal.UnsafeAddrOfPinnedArrayElement(_buffers, place * Length), length);
}
