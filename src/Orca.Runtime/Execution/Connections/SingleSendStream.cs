using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Tasks.Sources;
using Orca.Execution.Platform;

namespace Orca.Execution.Connections;

/// <summary>The stream of an HTTP/1.1 connection. It stops <see cref="SocketsHttpHandler"/> from silently repeating a request.</summary>
/// <remarks>
/// The handler sends a GET up to four times when connections end before an answer, which hides failures and multiplies the load.
/// It repeats after a read of zero bytes, but not after an exception, so this stream throws if a request was written and no answer
/// began. A <see cref="KeepAliveException"/> tells the exchange that it may send the request again.
/// A kept connection that the server closed while it was idle still reads zero bytes: the handler then uses another one.
/// A server may refuse an upload and close before its end (RFC 9112, section 9.5). The handler reads only after its last write, so
/// this stream drops the rest of the request, and reports the failed write only if no answer is there.
/// </remarks>
internal sealed class SingleSendStream(Stream inner, KeepAlive keepAlive, TimeProvider time) : ForwardStream(inner), IValueTaskSource<int>
{
    // A body may have no end.
    private static readonly TimeSpan MaxDropping = TimeSpan.FromSeconds(1);

    private ManualResetValueTaskSourceCore<int> _result;
    private ValueTaskAwaiter<int> _reading;
    private Memory<byte> _buffer;
    private Action? _onRead;
    private volatile State _state;
    private bool _isUsed;
    private bool _wasLastAnswer;
    private long _lastRead;
    private long _sent;
    private IOException? _writeFailure;
    private long _writeFailed;
    private WireTimes? _wire;
    private int _wireNumber;

    private enum State
    {
        Open,
        AwaitsAnswer,
        Upgraded,
        Closed,
    }

    /// <summary>Gets the clock of the socket, or null. With one, this stream fills in each request's <see cref="WireTimes"/>.</summary>
    public ArrivalClock? Clock { get; init; }

    // Each answer waits here once, for which an async method would allocate.
    [SuppressMessage("Reliability", "CA2012", Justification = "OnRead takes the result once.")]
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
    {
        try
        {
            _reading = Inner.ReadAsync(buffer, ct).GetAwaiter();
        }
        catch (Exception e)
        {
            return ValueTask.FromException<int>(Explain(e));
        }

        _result.Reset();
        _buffer = buffer;
        if (_reading.IsCompleted)
        {
            OnRead();
        }
        else
        {
            _reading.UnsafeOnCompleted(_onRead ??= OnRead);
        }

        return new(this, _result.Version);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default)
    {
        try
        {
            Sending(buffer.Span);
            if (_writeFailure is { } failure)
            {
                return time.GetElapsedTime(_writeFailed) < MaxDropping ? default : ValueTask.FromException(Explain(failure));
            }

            // A socket's task calls itself successful even if the write has failed. Only its result tells.
            return EndWriteAsync(Inner.WriteAsync(buffer, ct));
        }
        catch (Exception e)
        {
            return ValueTask.FromException(Explain(e));
        }
    }

    int IValueTaskSource<int>.GetResult(short token) => _result.TakeResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _result.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) => _result.OnCompleted(continuation, state, token, flags);

    private static HttpIOException NoAnswer() => new(HttpRequestError.ResponseEnded, "The server closed the connection without a response.");

    // RFC 9112, section 9.3. The handler would keep such a connection. Python's wsgiref sends its first line alone.
    private static bool EndsConnection(ReadOnlySpan<byte> answer)
    {
        if (!answer.StartsWith("HTTP/1.0"u8))
        {
            return false;
        }

        var head = answer.IndexOf("\r\n\r\n"u8) is >= 0 and var end ? answer[..end] : answer;
        return !Encoding.Latin1.GetString(head).Contains("keep-alive", StringComparison.OrdinalIgnoreCase);
    }

    [SuppressMessage("Usage", "VSTHRD002", Justification = "Called when the task has completed.")]
    private void OnRead()
    {
        var (reading, buffer, read) = (_reading, _buffer, 0);
        (_reading, _buffer) = (default, default);
        Exception? failure;
        try
        {
            read = reading.GetResult();
            failure = read == 0 && !buffer.IsEmpty ? Ended() : null;
        }
        catch (Exception e)
        {
            failure = Broke(e);
        }

        if (failure is not null)
        {
            _result.SetException(failure);
            return;
        }

        _wire?.Received(_wireNumber, Clock!.Last);
        if (read > 0)
        {
            Received(buffer.Span[..read]);
        }

        _result.SetResult(read);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask EndWriteAsync(ValueTask writing)
    {
        try
        {
            await writing;
        }
        catch (IOException e) when (_state != State.Upgraded)
        {
            (_writeFailed, _writeFailure) = (time.GetTimestamp(), e);
        }
    }

    private Exception Explain(Exception failure) => failure is IOException && IsCrossing() ? Crossed() : failure;

    private void Sending(ReadOnlySpan<byte> bytes)
    {
        if (_state == State.Open)
        {
            _sent = time.GetTimestamp();
            var meetsTimeout = _isUsed && (bytes.StartsWith("POST "u8) || bytes.StartsWith("PATCH "u8))
                && keepAlive.IsAboutToClose(time.GetElapsedTime(_lastRead, _sent));
            if (meetsTimeout || (_wasLastAnswer && BeginsRequest(bytes)))
            {
                throw new KeepAliveException(wasSent: false);
            }

            _wire = Clock is null ? null : WireTimes.Current;
            _wireNumber = _wire?.Writing(_sent, isKept: _isUsed) ?? 0;
        }

        if (Interlocked.CompareExchange(ref _state, State.AwaitsAnswer, State.Open) == State.Closed)
        {
            throw _isUsed ? new KeepAliveException(wasSent: false) : NoAnswer();
        }

        // The rest of a body can follow an early answer.
        static bool BeginsRequest(ReadOnlySpan<byte> bytes) =>
            bytes.IndexOfAnyExceptInRange((byte)'A', (byte)'Z') is > 2 and var end && bytes[end] == ' ';
    }

    private void Received(ReadOnlySpan<byte> bytes)
    {
        if (_state == State.AwaitsAnswer)
        {
            if (_isUsed)
            {
                keepAlive.Survived(time.GetElapsedTime(_lastRead, _sent));
            }

            // After "100 Continue", the server has the request, so a close no longer crosses it.
            _isUsed = !bytes.StartsWith("HTTP/1.1 100"u8);
            _wasLastAnswer = EndsConnection(bytes);
            _state = bytes.StartsWith("HTTP/1.1 101"u8) ? State.Upgraded : State.Open;
        }

        _lastRead = time.GetTimestamp();
    }

    private IOException? Ended()
    {
        switch (Interlocked.CompareExchange(ref _state, State.Closed, State.Open))
        {
            case State.AwaitsAnswer:
                return IsCrossing() ? Crossed() : _writeFailure ?? NoAnswer();
            case State.Open when _isUsed:
                keepAlive.Closed(time.GetElapsedTime(_lastRead));
                break;
        }

        return null;
    }

    // The handler can take an idle connection just before its reset arrives. The request must then find it closed.
    private Exception Broke(Exception failure)
    {
        if (failure is IOException)
        {
            Interlocked.CompareExchange(ref _state, State.Closed, State.Open);
        }

        return Explain(failure);
    }

    private bool IsCrossing() => _state == State.AwaitsAnswer && _isUsed && time.GetElapsedTime(_sent) < KeepAlive.MaxCrossing;

    private KeepAliveException Crossed()
    {
        keepAlive.Closed(time.GetElapsedTime(_lastRead, _sent));
        return new(wasSent: true);
    }
}
