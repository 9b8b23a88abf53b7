using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution.Platform;

/// <summary>What the users of one reactor may do to each other. Each test has a reactor of its own.</summary>
[Trait("Duration", "Slow")]
public sealed class ReactorTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Reactor _reactor;

    public ReactorTests()
    {
        Assert.SkipUnless(Epoll.IsSupported, "The reactor needs Linux.");
        _reactor = new();
        _listener.Start();
    }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task Write_OtherUsersAreReady_LeavesBeforeTheirCodeRuns()
    {
        await using var stream = await ConnectAsync();
        using var peer = await _listener.AcceptSocketAsync(Ct);
        await peer.SendAsync(new byte[1], Ct);
        await stream.ReadExactlyAsync(new byte[1], Ct);
        var hasLeft = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        RunTogether(
            () =>
            {
                stream.Write("GET"u8);
                hasLeft.SetResult(peer.Available == 3 || peer.Poll(TimeSpan.FromMilliseconds(1), SelectMode.SelectRead));
            },
            () => { });

        Assert.True(await hasLeft.Task.WaitAsync(Ct));
    }

    [Fact]
    public async Task Read_ResponseArrivesWhileUsersCompute_GoesBeforeThoseThatWait()
    {
        const int Users = 2000;
        await using var stream = await ConnectAsync();
        using var peer = await _listener.AcceptSocketAsync(Ct);
        var begun = 0;
        var begunBeforeResponse = ReadAsync();

        RunTogether([() => peer.Send(new byte[1]), .. Enumerable.Repeat(Compute, Users)]);

        Assert.InRange(await begunBeforeResponse, 0, Users - 1);

        async Task<int> ReadAsync()
        {
            await stream.ReadExactlyAsync(new byte[1], Ct).ConfigureAwait(false);
            return Interlocked.Exchange(ref begun, -2 * Users);
        }

        void Compute()
        {
            var (computes, began) = (Interlocked.Increment(ref begun) > 0, Stopwatch.GetTimestamp());
            while (computes && Stopwatch.GetElapsedTime(began).TotalMilliseconds < 2)
            {
            }
        }
    }

    [Fact]
    public async Task Read_HandshakesAndAResponseArriveTogether_RunsTheResponseAndThenTheOldestConnectionFirst()
    {
        await using Stream first = await ConnectAsync(usesTls: true), second = await ConnectAsync(usesTls: true);
        await using var open = await ConnectAsync(usesTls: true);
        using Socket ofFirst = await _listener.AcceptSocketAsync(Ct), ofSecond = await _listener.AcceptSocketAsync(Ct);
        using var ofOpen = await _listener.AcceptSocketAsync(Ct);
        ((ReactorStream)open).EndHandshake();
        ConcurrentQueue<(string Name, int Thread)> order = [];

        // If its thread is held up, as on a busy machine, a reactor goes on with a second one. Two threads have no order.
        do
        {
            order.Clear();
            Task[] reads = [ReadAsync(first, "first"), ReadAsync(second, "second"), ReadAsync(open, "response")];
            RunTogether(Send);
            await Task.WhenAll(reads);
        }
        while (order.DistinctBy(work => work.Thread).Count() > 1);

        Assert.Equal(["send", "response", "first", "second"], order.Select(work => work.Name));

        void Send()
        {
            order.Enqueue(("send", Environment.CurrentManagedThreadId));
            Array.ForEach([ofSecond, ofFirst, ofOpen], peer => peer.Send(new byte[1]));
        }

        async Task ReadAsync(Stream stream, string name)
        {
            await stream.ReadExactlyAsync(new byte[1], Ct).ConfigureAwait(false);
            order.Enqueue((name, Environment.CurrentManagedThreadId));
        }
    }

    [Fact]
    public async Task Post_MoreUsersBlockThanItHasThreads_RunsTheRestOnTheThreadPool()
    {
        var release = new TaskCompletionSource();
        List<bool> onPool = [];

        for (var i = 0; i <= Reactor.MaxBlocked; i++)
        {
            var begun = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _reactor.Post(new Work(() =>
            {
                begun.SetResult(Thread.CurrentThread.IsThreadPoolThread);
                Blocking.Wait(release.Task);
            }));
            onPool.Add(await begun.Task.WaitAsync(Ct));
        }

        release.SetResult();
        Assert.Equal([.. Enumerable.Repeat(false, Reactor.MaxBlocked), true], onPool);
    }

    [Fact]
    public async Task Dispose_ConnectionsComeAndGo_LeavesNone()
    {
        var streams = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => ConnectAsync()));
        Assert.Equal(20, _reactor.StreamCount);

        Array.ForEach(streams, stream => stream.Dispose());

        Assert.Equal(0, _reactor.StreamCount);
    }

    [Fact]
    public async Task Dispose_Again_LeavesTheConnectionThatNowHasTheDescriptor()
    {
        var first = await ConnectAsync();
        await first.DisposeAsync();
        await using var second = await ConnectAsync();

        await first.DisposeAsync();

        Assert.Equal(1, _reactor.StreamCount);
    }

    private async Task<Stream> ConnectAsync(bool usesTls = false) =>
        (await ReactorStream.ConnectAsync(_reactor, (IPEndPoint)_listener.LocalEndpoint, null, usesTls, Ct)).GetStream();

    // Posted from the reactor, all are there when it next looks.
    private void RunTogether(params Action[] users) =>
        _reactor.Post(new Work(() => Array.ForEach(users, user => _reactor.Post(new Work(user)))));

    private sealed class Work(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
