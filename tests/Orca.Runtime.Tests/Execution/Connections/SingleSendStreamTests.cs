using System.IO.Pipelines;
using System.Text;
using System.Threading.Tasks.Sources;
using Orca.Execution.Connections;
using Orca.Execution.Platform;

namespace Orca.Tests.Execution.Connections;

public class SingleSendStreamTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    // .NET starts a read to check an idle connection, and then writes. The connection can end in between.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Write_IdleConnectionEndedAfterItsCheck_SaysThatNothingWasSent(bool isReset)
    {
        var answers = new Pipe();
        await using var stream = new SingleSendStream(new Connection(answers.Reader.AsStream()), new(), TimeProvider.System);
        await stream.WriteAsync("GET / HTTP/1.1"u8.ToArray(), Ct);
        await answers.Writer.WriteAsync("HTTP/1.1 204"u8.ToArray(), Ct);
        Assert.Equal(12, await stream.ReadAsync(new byte[100], Ct));

        var check = stream.ReadAsync(new byte[100], Ct).AsTask();
        await answers.Writer.CompleteAsync(isReset ? new IOException("Connection reset by peer.") : null);
        await Task.WhenAny(check);

        var close = await Assert.ThrowsAsync<KeepAliveException>(() => stream.WriteAsync("GET / HTTP/1.1"u8.ToArray(), Ct).AsTask());
        Assert.False(close.WasSent);
    }

    [Theory]
    [InlineData("HTTP/1.0 200 OK\r\nContent-Length: 10\r\n\r\nkeep-alive", true)]
    [InlineData("HTTP/1.0 200 OK\r\n", true)]
    [InlineData("HTTP/1.0 204 OK\r\nConnection: Keep-Alive\r\n\r\n", false)]
    [InlineData("HTTP/1.1 204 OK\r\n\r\n", false)]
    [InlineData("HTTP/1.0 200 OK\r\n\r\n", true, "MKCOL / HTTP/1.1")]
    [InlineData("HTTP/1.0 200 OK\r\n\r\n", true, "GET / HTTP/1.1")]
    [InlineData("HTTP/1.0 413 Too large\r\n\r\n", false, "the rest of a body")]
    public async Task Write_AfterAnAnswer_AvoidsAConnectionThatIsNotKept(string answer, bool isAvoided, string next = "POST / HTTP/1.1")
    {
        var connection = new Connection(new MemoryStream(Encoding.ASCII.GetBytes(answer)));
        await using var stream = new SingleSendStream(connection, new(), TimeProvider.System);
        await stream.WriteAsync("GET / HTTP/1.1"u8.ToArray(), Ct);
        Assert.Equal(answer.Length, await stream.ReadAsync(new byte[100], Ct));

        var failure = await Record.ExceptionAsync(() => stream.WriteAsync(Encoding.ASCII.GetBytes(next), Ct).AsTask());

        Assert.True(isAvoided ? failure is KeepAliveException { WasSent: false } : failure is null);
    }

    [Fact]
    public async Task Write_FailsJustAfterItBegan_StillReadsTheAnswer()
    {
        await using var stream = new SingleSendStream(new ResetSocket("HTTP/1.1 413"u8.ToArray()), new(), TimeProvider.System);

        await stream.WriteAsync("POST / HTTP/1.1"u8.ToArray(), Ct);

        Assert.Equal(12, await stream.ReadAsync(new byte[100], Ct));
    }

    // As in .NET, the status of a write that has ended doesn't show its failure.
    private sealed class ResetSocket(byte[] answer) : ForwardStream(new MemoryStream(answer)), IValueTaskSource
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default) => new(this, 0);

        public ValueTaskSourceStatus GetStatus(short token) => ValueTaskSourceStatus.Succeeded;

        public void GetResult(short token) => throw new IOException("Connection reset by peer.");

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            continuation(state);
    }

    private sealed class Connection(Stream answers) : ForwardStream(answers)
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default) => default;
    }
}
