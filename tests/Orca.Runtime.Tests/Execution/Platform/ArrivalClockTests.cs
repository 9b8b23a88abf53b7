using System.Net;
using System.Net.Sockets;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution.Platform;

/// <summary>When the bytes of a real socket count as arrived.</summary>
/// <remarks>A pause of the machine may make an arrival later. So each round must not be early, and only one must be exact.</remarks>
[Trait("Duration", "Slow")]
public sealed class ArrivalClockTests : IAsyncLifetime
{
    private const int MostRounds = 200;

    private static readonly TimeSpan Unread = TimeSpan.FromMilliseconds(8);

    private readonly SteppingTime _time = new();
    private Reactor _reactor = null!;
    private ReactorStream _stream = null!;
    private ArrivalClock _clock = null!;
    private Socket _peer = null!;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private static long Now => TimeProvider.System.GetTimestamp();

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(Epoll.IsSupported, "The reactor needs Linux.");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _reactor = new();
        _stream = (ReactorStream)(await ReactorStream.ConnectAsync(_reactor, listener.LocalEndpoint, null, false, Ct)).GetStream();
        _peer = await listener.AcceptSocketAsync(Ct);
        _peer.NoDelay = true;
        _clock = Assert.IsType<ArrivalClock>(_stream.StartClock(_time));
    }

    public ValueTask DisposeAsync()
    {
        _peer?.Dispose();
        return _stream?.DisposeAsync() ?? default;
    }

    [Fact]
    public Task Last_ReactorIsBusy_IsWhenTheBytesArrived() => UntilExactAsync(async () =>
    {
        await _stream.WriteAsync(new byte[1], Ct);
        var reading = _stream.ReadAsync(new byte[100], Ct);
        var answered = new TaskCompletionSource<Answer>(TaskCreationOptions.RunContinuationsAsynchronously);
        _reactor.Post(new Work(() =>
        {
            var answer = Send();
            while (TimeProvider.System.GetElapsedTime(answer.After) < Unread)
            {
                Thread.SpinWait(100);
            }

            answered.SetResult(answer);
        }));
        Assert.Equal(1, await reading);
        return await answered.Task;
    });

    [Fact]
    public Task Last_TwoPartsInOneRead_IsWhenTheSecondArrived() => UntilExactAsync(async () =>
    {
        await _stream.WriteAsync(new byte[1], Ct);
        Send();
        await Task.Delay(Unread, Ct);
        return await ReadLateAsync(Send(), length: 2);
    });

    [Fact]
    public Task Last_WallClockStepsForwardAfterTheArrival_IsWhenTheBytesArrived() => UntilExactAsync(() => StepAsync(0, 20));

    [Fact]
    public Task Last_WallClockStepsBackBeforeTheArrival_IsWhenTheBytesArrived() => UntilExactAsync(() => StepAsync(20, 0));

    // The kernel's stamps have no shift. So a step to 0 comes before the arrival, and one from 0 after it.
    [Theory]
    [InlineData(0, 20)]
    [InlineData(0, -2)]
    [InlineData(0, 3_600_000)]
    [InlineData(0, -3_600_000)]
    [InlineData(-2, 0)]
    [InlineData(20, 0)]
    [InlineData(-3_600_000, 0)]
    [InlineData(3_600_000, 0)]
    public async Task Last_WallClockSteps_IsBetweenTheArrivalAndTheRead(int from, int to)
    {
        for (var round = 0; round < 3; round++)
        {
            var answer = await StepAsync(from, to);

            Assert.InRange(_clock.Last, answer.Before, Now);
        }
    }

    [Fact]
    public async Task Last_BytesArrivedBeforeTheLastWrite_IsWhenTheyWereRead()
    {
        Send();
        await Task.Delay(Unread, Ct);
        await _stream.WriteAsync(new byte[1], Ct);
        var written = Now;

        await _stream.ReadExactlyAsync(new byte[1], Ct);

        Assert.InRange(_clock.Last, written, Now);
    }

    [Fact]
    public async Task Last_PeerEndsTheStream_IsNotBeforeThatEnd()
    {
        await _stream.WriteAsync(new byte[1], Ct);
        await ReadLateAsync(Send());
        var ending = Now;
        _peer.Shutdown(SocketShutdown.Send);

        Assert.Equal(0, await _stream.ReadAsync(new byte[1], Ct));
        Assert.InRange(_clock.Last, ending, Now);
    }

    private async Task UntilExactAsync(Func<Task<Answer>> exchange)
    {
        for (var round = 0; round < MostRounds; round++)
        {
            var answer = await exchange();
            Assert.InRange(_clock.Last, answer.Before, Now);
            if (TimeProvider.System.GetElapsedTime(answer.After, _clock.Last) < Unread / 8)
            {
                return;
            }
        }

        Assert.Fail("The bytes always counted as arrived when they were read.");
    }

    private async Task<Answer> StepAsync(int fromMilliseconds, int toMilliseconds)
    {
        _time.Shift = TimeSpan.FromMilliseconds(fromMilliseconds);
        await _stream.WriteAsync(new byte[1], Ct);

        // A stamp that is too early by the step still lies after the send.
        await Task.Delay(30, Ct);
        var answer = Send();
        _time.Shift = TimeSpan.FromMilliseconds(toMilliseconds);
        return await ReadLateAsync(answer);
    }

    private async Task<Answer> ReadLateAsync(Answer answer, int length = 1)
    {
        await Task.Delay(Unread, Ct);
        await _stream.ReadExactlyAsync(new byte[length], Ct);
        return answer;
    }

    private Answer Send()
    {
        var before = Now;
        _peer.Send(new byte[1]);
        return new(before, Now);
    }

    /// <summary>The timestamps around the peer's send.</summary>
    private sealed record Answer(long Before, long After);

    private sealed class Work(Action run) : IThreadPoolWorkItem
    {
        public void Execute() => run();
    }

    private sealed class SteppingTime : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
