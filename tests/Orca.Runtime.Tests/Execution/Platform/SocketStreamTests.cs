using System.Net;
using System.Net.Sockets;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution.Platform;

/// <summary>What .NET's own stream does, the reactor's must do too.</summary>
public abstract class SocketStreamTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(2));
    private readonly List<IDisposable> _opened = [];

    private CancellationToken Limit => _limit.Token;

    public void Dispose()
    {
        _opened.ForEach(opened => opened.Dispose());
        _listener.Dispose();
        _limit.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task ReadAndWrite_MoreThanTheBuffersHold_ArrivesWhole()
    {
        var (stream, peer) = await OpenAsync();
        var (sent, echoed) = (new byte[24 << 20], new byte[24 << 20]);
        new Random(1).NextBytes(sent);
        await using var other = new NetworkStream(peer);

        var writing = stream.WriteAsync(sent, Limit).AsTask();
        var echo = other.CopyToAsync(other, Limit);
        await stream.ReadExactlyAsync(echoed, Limit);
        await writing;
        await stream.DisposeAsync();
        await echo;

        Assert.True(sent.AsSpan().SequenceEqual(echoed));
    }

    [Fact]
    public async Task Read_DataAndEndAtOnce_ReturnsBothAndStillWrites()
    {
        for (var i = 0; i < 100; i++)
        {
            var (stream, peer) = await OpenAsync();
            await peer.SendAsync("abc"u8.ToArray(), Limit);
            peer.Shutdown(SocketShutdown.Send);

            Assert.Equal((3, 0, 0), (await stream.ReadAsync(new byte[9], Limit), await stream.ReadAsync(new byte[9], Limit), await stream.ReadAsync(new byte[9], Limit)));
            await stream.WriteAsync("x"u8.ToArray(), Limit);
            Assert.Equal(1, await peer.ReceiveAsync(new byte[9], Limit));
        }
    }

    [Fact]
    public async Task Read_NoBytes_WaitsForDataAndLeavesIt()
    {
        var (stream, peer) = await OpenAsync();

        var waiting = stream.ReadAsync(Memory<byte>.Empty, Limit).AsTask();
        Assert.False(waiting.IsCompleted);
        await peer.SendAsync("a"u8.ToArray(), Limit);

        Assert.Equal((0, 1), (await waiting, await stream.ReadAsync(new byte[1], Limit)));
        Assert.False(stream.ReadAsync(Memory<byte>.Empty, Limit).AsTask().IsCompleted);
    }

    [Fact]
    public async Task Read_NoBytesBeforeEachRead_ReturnsAllInOrderAndThenTheEnd()
    {
        var (stream, peer) = await OpenAsync();
        var (random, sent, received) = (new Random(1), new byte[30_000], new byte[40_000]);
        random.NextBytes(sent);
        await peer.SendAsync(sent, Limit);
        peer.Shutdown(SocketShutdown.Send);

        var length = 0;
        while (await stream.ReadAsync(Memory<byte>.Empty, Limit) == 0 && await stream.ReadAsync(received.AsMemory(length, random.Next(1, 6000)), Limit) is > 0 and var read)
        {
            length += read;
        }

        Assert.Equal(sent, received[..length]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ReadAndWrite_ManyConnectionsAtOnceWithSomeReset_EachGetsItsOwnAnswers(bool waitsWithNoBytes)
    {
        const int Connections = 200, Rounds = 20;
        List<(Stream Stream, Socket Peer)> pairs = [];
        while (pairs.Count < Connections)
        {
            pairs.Add(await OpenAsync());
        }

        var echoes = pairs.Select((pair, i) => EchoAsync(pair.Peer, resets: i % 10 == 0)).ToArray();
        var answered = await Task.WhenAll(pairs.Select((pair, i) => TalkAsync(pair.Stream, new Random(i))));
        await Task.WhenAll(echoes);

        Assert.Equal(Enumerable.Range(0, Connections).Select(i => i % 10 == 0 ? Rounds / 2 : Rounds), answered);

        async Task EchoAsync(Socket peer, bool resets)
        {
            await using var other = new NetworkStream(peer);
            var buffer = new byte[6000];
            for (var round = 0; round < Rounds; round++)
            {
                await other.ReadExactlyAsync(buffer.AsMemory(0, 2), Limit);
                var length = BitConverter.ToInt16(buffer);
                await other.ReadExactlyAsync(buffer.AsMemory(2, length - 2), Limit);
                if (resets && round == Rounds / 2)
                {
                    peer.Close(0);
                    return;
                }

                await other.WriteAsync(buffer.AsMemory(0, length), Limit);
            }
        }

        async Task<int> TalkAsync(Stream stream, Random random)
        {
            for (var round = 0; round < Rounds; round++)
            {
                var sent = new byte[random.Next(2, 6000)];
                var echoed = new byte[sent.Length];
                random.NextBytes(sent);
                BitConverter.TryWriteBytes(sent, (short)sent.Length);
                try
                {
                    await stream.WriteAsync(sent, Limit).ConfigureAwait(false);
                    Assert.Equal(0, waitsWithNoBytes ? await stream.ReadAsync(Memory<byte>.Empty, Limit).ConfigureAwait(false) : 0);
                    await stream.ReadExactlyAsync(echoed, Limit).ConfigureAwait(false);
                }
                catch (IOException e) when (e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionReset })
                {
                    return round;
                }

                Assert.True(sent.AsSpan().SequenceEqual(echoed));
            }

            return Rounds;
        }
    }

    [Fact]
    public async Task Read_Reset_Throws()
    {
        var (stream, peer) = await OpenAsync();
        var reading = stream.ReadAsync(new byte[9], Limit).AsTask();

        peer.Close(0);

        Assert.Equal(SocketError.ConnectionReset, Assert.IsType<SocketException>((await Assert.ThrowsAsync<IOException>(() => reading)).InnerException).SocketErrorCode);
        await Assert.ThrowsAsync<IOException>(async () => await stream.WriteAsync(new byte[9], Limit));
    }

    [Fact]
    public async Task Read_CanceledAsDataArrives_LosesNothing()
    {
        var (stream, peer) = await OpenAsync();
        var buffer = new byte[1];
        for (var i = 0; i < 200; i++)
        {
            using var cancel = new CancellationTokenSource();
            var reading = stream.ReadAsync(buffer, cancel.Token).AsTask();
            await Task.WhenAll(cancel.CancelAsync(), peer.SendAsync(new[] { (byte)i }, Limit).AsTask());
            if (await Record.ExceptionAsync(() => reading.WaitAsync(Limit)) is { } thrown)
            {
                Assert.Equal(cancel.Token, Assert.IsAssignableFrom<OperationCanceledException>(thrown).CancellationToken);
                await stream.ReadExactlyAsync(buffer, Limit);
            }

            Assert.Equal(i, buffer[0]);
        }
    }

    [Fact]
    public async Task Dispose_WhileAWriteWaits_EndsIt()
    {
        var (stream, _) = await OpenAsync();
        var writing = Task.Run(
            async () =>
            {
                while (true)
                {
                    var pending = stream.WriteAsync(new byte[16 << 20], Limit).AsTask();
                    await (pending.IsCompleted ? default : stream.DisposeAsync());
                    await pending;
                }
            },
            Limit);

        await Assert.ThrowsAsync<IOException>(() => writing);
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await stream.ReadExactlyAsync(new byte[1], Limit));
    }

    [Fact]
    public async Task Connect_NobodyListens_IsRefused()
    {
        using var taken = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        taken.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        Assert.Equal(SocketError.ConnectionRefused, (await Assert.ThrowsAsync<SocketException>(async () => await ConnectAsync((IPEndPoint)taken.LocalEndPoint!))).SocketErrorCode);
    }

    protected abstract ValueTask<Stream> ConnectAsync(IPEndPoint address);

    private async Task<(Stream Stream, Socket Peer)> OpenAsync()
    {
        _listener.Start();
        var (stream, peer) = (await ConnectAsync((IPEndPoint)_listener.LocalEndpoint), await _listener.AcceptSocketAsync(Limit));
        peer.NoDelay = true;
        _opened.AddRange([stream, peer]);
        return (stream, peer);
    }

    public sealed class OfDotNet : SocketStreamTests
    {
        protected override async ValueTask<Stream> ConnectAsync(IPEndPoint address)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            _opened.Add(socket);
            await socket.ConnectAsync(address, Limit);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }

    public sealed class OfReactor : SocketStreamTests
    {
        public OfReactor() => Assert.SkipUnless(Epoll.IsSupported, "The reactor needs Linux.");

        [Theory]
        [InlineData(false)]
        [InlineData(true)]
        public async Task Read_OthersHoldEveryReactorsThread_StillCompletes(bool computes)
        {
            using var release = new ManualResetEventSlim();
            List<Task> holders = [];
            for (var i = 0; i <= 2 * Environment.ProcessorCount; i++)
            {
                var (stream, peer) = await OpenAsync();
                var holding = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
                holders.Add(HoldAsync(stream, holding));
                await peer.SendAsync(new byte[1], Limit);
                Assert.Equal("Orca reactor", await holding.Task.WaitAsync(Limit));
            }

            release.Set();
            await Task.WhenAll(holders);

            async Task HoldAsync(Stream stream, TaskCompletionSource<string?> holding)
            {
                await stream.ReadExactlyAsync(new byte[1], Limit).ConfigureAwait(false);
                holding.SetResult(Thread.CurrentThread.Name);
                while (!release.Wait(computes ? 0 : Timeout.Infinite, Limit))
                {
                }
            }
        }

        protected override async ValueTask<Stream> ConnectAsync(IPEndPoint address) =>
            (await ReactorStream.ConnectAsync(Reactor.Next(), address, null, usesTls: false, Limit)).GetStream();
    }
}
